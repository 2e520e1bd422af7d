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
  - target: {kind: ClusterRole, name: rook-clusterset}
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
        value: --load-balancer-cidr=RANGES
  - target: {kind: ValidatingAdmissionPolicy, name: rook-clusterset-load-balancers}
    patch: |
      - op: test
        path: /spec/variables/22/name
        value: inLoadBalancerRanges
      - op: replace
        path: /spec/variables/22/expression
        value: '''RANGES''.split('','').exists(r, cidr(r).containsIP(variables.address))'
      - op: test
        path: /spec/variables/24/name
        value: inNamespaceRange
      - op: replace
        path: /spec/variables/24/expression
        value: '[variables.namespaceAnnotations[?''rook-clusterset.io/cidr''].orValue('''').trim()].all(r,
          isCIDR(r) ? cidr(r).containsIP(variables.address) : r != '''' && variables.begins)'
      - op: test
        path: /spec/variables/25/name
        value: hasNamespaceSourceRanges
      - op: replace
        path: /spec/variables/25/expression
        value: |-
          variables.begins && (size(variables.namespaceSourceRanges) == 0 ||
            variables.namespaceSourceRanges.exists(r, !isCIDR(r))) ||
          [[dyn(variables.sourceRanges), dyn(variables.namespaceSourceRanges)].map(l, l.map(r, string(cidr(r).masked())))].all(l, l[0].all(r, r in l[1]) && l[1].all(r, r in l[0]))
replacements:
  - source: {kind: ConfigMap, name: rook-clusterset-load-balancer, fieldPath: data.cidrs}
    targets:
      - select: {kind: Deployment, name: rook-clusterset}
        fieldPaths: ["spec.template.spec.containers.0.args.[=--load-balancer-cidr=RANGES]"]
        options: {delimiter: "=", index: 1}
      - select: {kind: ValidatingAdmissionPolicy, name: rook-clusterset-load-balancers}
        fieldPaths: ["spec.variables.22.expression"]
        options: {delimiter: "'", index: 1}
