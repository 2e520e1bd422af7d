apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: mirrored
  namespace: rook-ceph
spec:
  failureDomain: host
  replicated:
    size: 3
  mirroring:
    enabled: true
    # Ceph only mirrors the volumes that you protect.
    mode: image
