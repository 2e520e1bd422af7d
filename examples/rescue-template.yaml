# A temporary pod that runs the kubectl plugin in the cluster that has survived a disaster, with the permissions for a forced failover and a rebind.
# Fill in the two images before you apply it, and delete these objects afterwards. The steps are in
# https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/use/disaster.md#fail-over-without-the-plugin
apiVersion: v1
kind: ServiceAccount
metadata: {name: rook-clusterset-rescue, namespace: rook-ceph}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: rook-clusterset-rescue}
rules:
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, create, patch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments]
    verbs: [list, patch]
  - apiGroups: [replication.storage.openshift.io]
    resources: [volumereplications]
    verbs: [list]
  - {apiGroups: [""], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: rook-clusterset-rescue}
roleRef: {kind: ClusterRole, name: rook-clusterset-rescue}
subjects:
  - {kind: ServiceAccount, name: rook-clusterset-rescue, namespace: rook-ceph}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: rook-clusterset-rescue, namespace: rook-ceph}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create]}
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [rook-clusterset-volume-locks]
    verbs: [get, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: rook-clusterset-rescue, namespace: rook-ceph}
roleRef: {kind: Role, name: rook-clusterset-rescue}
subjects: [{kind: ServiceAccount, name: rook-clusterset-rescue}]
---
apiVersion: v1
kind: Pod
metadata: {name: rook-clusterset-rescue, namespace: rook-ceph}
spec:
  serviceAccountName: rook-clusterset-rescue
  terminationGracePeriodSeconds: 1
  securityContext: {runAsUser: 65532}
  volumes: [{name: work, emptyDir: {}}]
  initContainers:
    - name: copy
      image: CLUSTERSET_IMAGE
      args: [agent, --copy-to=/mnt/rook-clusterset]
      volumeMounts: [{name: work, mountPath: /mnt}]
  containers:
    - name: shell
      image: TOOLBOX_IMAGE
      volumeMounts: [{name: work, mountPath: /mnt}]
      env: [{name: KUBECONFIG, value: /mnt/kubeconfig}]
      readinessProbe: {exec: {command: [test, -s, /mnt/kubeconfig]}}
      command:
        - sh
        - -c
        - |
          account=/var/run/secrets/kubernetes.io/serviceaccount
          host=$KUBERNETES_SERVICE_HOST
          case $host in *:*) host="[$host]" ;; esac
          cat > /mnt/kubeconfig <<END
          contexts: [{name: west, context: {cluster: west, user: pod}}]
          users: [{name: pod, user: {tokenFile: $account/token}}]
          clusters:
            - name: west
              cluster:
                server: https://$host:$KUBERNETES_SERVICE_PORT
                certificate-authority: $account/ca.crt
          END
          exec sleep infinity
