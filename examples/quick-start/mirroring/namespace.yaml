# The namespace of the example application. It has to exist in both clusters.
apiVersion: v1
kind: Namespace
metadata:
  name: dr-demo
