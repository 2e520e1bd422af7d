# With Cilium, apply this beside the chart's NetworkPolicy. Cilium doesn't match nodes by ipBlock, so that policy alone
# keeps API servers on other nodes from calling the webhook. See docs/set-up/range.md#cilium.
# It only opens the webhook's port, so the chart's NetworkPolicy still restricts the metrics to Prometheus's namespace.
apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata:
  name: allow-rook-clusterset
  namespace: rook-clusterset
spec:
  endpointSelector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  ingress:
    # An API server that runs on a node can appear with the identity of that node.
    - fromEntities: [kube-apiserver, host, remote-node]
      toPorts:
        - ports:
            - {protocol: TCP, port: webhook}
