apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  annotations:
    # Neither tool deletes the PVC, even if it disappears from Git.
    kustomize.toolkit.fluxcd.io/prune: disabled
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  storageClassName: mirrored
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 128Mi
