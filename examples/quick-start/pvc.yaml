apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
