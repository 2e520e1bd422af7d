# The pool doesn't list its peer. `kubectl rook-clusterset connect` adds that, and both tools keep it.
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata:
  name: mirrored
  namespace: rook-ceph
spec:
  replicated:
    size: 3
  mirroring:
    enabled: true
    mode: image
---
apiVersion: ceph.rook.io/v1
kind: CephRBDMirror
metadata:
  name: mirror
  namespace: rook-ceph
spec:
  count: 1
