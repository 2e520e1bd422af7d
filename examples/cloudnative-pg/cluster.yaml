# A PostgreSQL database with one replica, which docs/use/operators.md fails over. It doesn't name a namespace, so that a
# rehearsal can use it too.
apiVersion: v1
kind: Secret
metadata:
  name: db-password
type: kubernetes.io/basic-auth
# Both sites need the same password. Choose your own, and keep it wherever you keep your other Secrets.
stringData:
  username: app
  password: change-me
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: db
spec:
  instances: 2
  storage:
    size: 1Gi
    storageClass: mirrored
  bootstrap:
    initdb:
      database: app
      owner: app
      secret: {name: db-password}
