# A patch for Rook's Namespace in east. It sets the range of global IPs, and enables rook-clusterset with the migration suspended.
metadata:
  annotations:
    rook-clusterset.io/cidr: 10.200.1.0/24
  labels:
    rook-clusterset.io/enabled: "true"
    rook-clusterset.io/migrate: "false"
