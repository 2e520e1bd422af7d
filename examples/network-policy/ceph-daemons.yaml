# An example for a Rook namespace that already denies incoming connections by default. Don't apply it in any other namespace,
# where it would isolate the daemons from every client that it doesn't list. See docs/set-up/migration.md#network-policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allow-rook-clusterset
  namespace: rook-ceph
spec:
  podSelector:
    matchExpressions:
      - key: app
        operator: In
        values: [rook-ceph-mon, rook-ceph-osd, rook-ceph-mgr, rook-ceph-mds]
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {protocol: TCP, port: 3300}
        - {protocol: TCP, port: 6789}
        - {protocol: TCP, port: 6800, endPort: 6801}
      from:
        # The manager connects to the pod IPs and the ClusterIPs of the daemons.
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: rook-clusterset
          podSelector:
            matchLabels:
              app.kubernetes.io/name: rook-clusterset
        # kube-proxy masquerades every connection to a global IP, so the manager and all other clients then arrive from an address of a
        # node. Replace this example with your node network, and add the address that each node has in the pod network.
        - ipBlock:
            cidr: 192.0.2.0/24
