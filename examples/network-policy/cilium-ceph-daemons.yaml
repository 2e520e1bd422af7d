# With Cilium, apply this beside ceph-daemons.yaml, or beside your own policies for the Rook namespace. Cilium doesn't match nodes by
# ipBlock, so those policies shut out the peer and the CSI driver of other nodes. Don't apply it in a namespace without other policies,
# because it would close the remaining ports of the daemons. See docs/set-up/range.md#cilium.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: allow-rook-clusterset
  namespace: rook-ceph
spec:
  endpointSelector:
    matchExpressions:
      - key: app
        operator: In
        values: [rook-ceph-mon, rook-ceph-osd, rook-ceph-mgr, rook-ceph-mds]
  ingress:
    # A peer that enters through another node only matches world. To restrict the peers, use the source-ranges annotation.
    - fromEntities: [cluster, world]
      toPorts:
        - ports:
            - {protocol: TCP, port: "3300"}
            - {protocol: TCP, port: "6789"}
            - {protocol: TCP, port: "6800"}
            - {protocol: TCP, port: "6801"}
