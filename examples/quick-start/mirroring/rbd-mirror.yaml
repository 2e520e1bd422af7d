# Ceph's mirror daemon, which pulls data from the other site. One is enough for all pools.
apiVersion: ceph.rook.io/v1
kind: CephRBDMirror
metadata:
  name: mirror
  namespace: rook-ceph
spec:
  count: 1
