# A namespace for a rehearsal. Its pods can't open connections, provided that your network plugin enforces NetworkPolicies.
apiVersion: v1
kind: Namespace
metadata:
  name: dr-rehearsal
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: no-egress
  namespace: dr-rehearsal
spec:
  podSelector: {}
  policyTypes: [Egress]
