apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  annotations:
    # The PVC survives an uninstall, including the one with which Flux retries a failed installation.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 128Mi
