apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads}
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: {{ .Values.size }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: db
          image: busybox:stable
          command: [tail, -f, /dev/null]
          volumeMounts: [{name: data, mountPath: /volumes/data}, {name: uploads, mountPath: /volumes/uploads}]
      volumes: [{name: uploads, persistentVolumeClaim: {claimName: uploads}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
