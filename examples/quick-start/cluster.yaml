# A new Ceph cluster. It takes every empty disk on every node.
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata:
  name: my-cluster
  namespace: rook-ceph
spec:
  cephVersion:
    image: quay.io/ceph/ceph:v20.2.4
  dataDirHostPath: /var/lib/rook
  mon:
    count: 3
  mgr:
    count: 2
  network:
    connections:
      # Plain routes don't protect the traffic between the sites. Encryption needs Linux 5.11 or later on the nodes.
      encryption:
        enabled: true
  security:
    cephx:
      csi:
        # Linux before 7.0 needs this key type. Ceph then warns with AUTH_INSECURE_*.
        keyType: aes
  storage:
    useAllNodes: true
    useAllDevices: true
