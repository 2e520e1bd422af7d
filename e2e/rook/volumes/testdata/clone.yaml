# A clone, and the PVC that it is made from, which has opted out.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: clone}
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 64Mi}}
  dataSource: {kind: PersistentVolumeClaim, name: template}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: template, labels: {rook-clusterset.io/protect: "false"}}
spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
