# Generated from manifests/chart by `go generate`. Do not edit.
# Component for an overlay of the base, since Kubernetes 1.31. The overlay names the ranges once, separated by commas:
#
#   configMapGenerator:
#     - {name: rook-clusterset-load-balancer, literals: [cidrs=192.0.2.0/24]}
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  # Only kustomize reads the ConfigMap, so it is not installed.
  - target: {kind: ConfigMap, name: rook-clusterset-load-balancer}
    patch: |
      - op: add
        path: /metadata/annotations/config.kubernetes.io~1local-config
        value: "true"
  - target: {kind: ClusterRole, name: rook-clusterset-writer}
    patch: |
      - op: add
        path: /rules/-
        value:
          apiGroups:
          - ""
          resources:
          - services/status
          verbs:
          - patch
  - target: {kind: Deployment, name: rook-clusterset}
    patch: |
      - op: test
        path: /spec/template/spec/containers/0/name
        value: manager
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --range-cidr=RANGES
  - target: {kind: ValidatingAdmissionPolicy, name: rook-clusterset-services}
    patch: |
      - op: test
        path: /spec/variables/2/name
        value: inAllowedRanges
      - op: replace
        path: /spec/variables/2/expression
        value: variables.addresses.all(a, isIP(a) && 'RANGES'.split(',').exists(r, cidr(r).containsIP(a)))
replacements:
  - source: {kind: ConfigMap, name: rook-clusterset-load-balancer, fieldPath: data.cidrs}
    targets:
      - select: {kind: Deployment, name: rook-clusterset}
        fieldPaths: ["spec.template.spec.containers.0.args.[=--range-cidr=RANGES]"]
        options: {delimiter: "=", index: 1}
      - select: {kind: ValidatingAdmissionPolicy, name: rook-clusterset-services}
        fieldPaths: ["spec.variables.2.expression"]
        options: {delimiter: "'", index: 1}
