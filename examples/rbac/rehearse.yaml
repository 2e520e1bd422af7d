# What volume rehearse and volume end-rehearsal need in the standby cluster, in addition to the permissions for the
# other volume commands. See docs/reference/security.md.
#
# A ClusterRoleBinding lets a user create pods in every namespace. To avoid that, prepare the namespace of the rehearsal
# yourself, and bind this role there with a RoleBinding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: rook-clusterset-rehearse}
rules:
  # The test of the isolation.
  - {apiGroups: [""], resources: [pods], verbs: [create, get, list, delete]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
  # These are only needed for namespaces that the command creates.
  - {apiGroups: [""], resources: [namespaces], verbs: [create]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [create]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], resourceNames: [no-egress], verbs: [patch]}
