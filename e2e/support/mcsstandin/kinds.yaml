# The kinds of Submariner and of the About API. They take any content.
items:
- metadata: {name: globalingressips.submariner.io}
  spec:
    group: submariner.io
    scope: Namespaced
    names: {plural: globalingressips, singular: globalingressip, kind: GlobalIngressIP, listKind: GlobalIngressIPList}
    versions:
    - {name: v1, served: true, storage: true, subresources: {status: {}}, schema: &loose {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
- metadata: {name: submariners.submariner.io}
  spec:
    group: submariner.io
    scope: Namespaced
    names: {plural: submariners, singular: submariner, kind: Submariner, listKind: SubmarinerList}
    versions:
    - {name: v1alpha1, served: true, storage: true, subresources: {status: {}}, schema: *loose}
- metadata: {name: clusters.submariner.io}
  spec:
    group: submariner.io
    scope: Namespaced
    names: {plural: clusters, singular: cluster, kind: Cluster, listKind: ClusterList}
    versions:
    - {name: v1, served: true, storage: true, schema: *loose}
- metadata: {name: endpoints.submariner.io}
  spec:
    group: submariner.io
    scope: Namespaced
    names: {plural: endpoints, singular: endpoint, kind: Endpoint, listKind: EndpointList}
    versions:
    - {name: v1, served: true, storage: true, schema: *loose}
- metadata: {name: gateways.submariner.io}
  spec:
    group: submariner.io
    scope: Namespaced
    names: {plural: gateways, singular: gateway, kind: Gateway, listKind: GatewayList}
    versions:
    - {name: v1, served: true, storage: true, schema: *loose}
- metadata: {name: clusterglobalegressips.submariner.io}
  spec:
    group: submariner.io
    scope: Cluster
    names: {plural: clusterglobalegressips, singular: clusterglobalegressip, kind: ClusterGlobalEgressIP, listKind: ClusterGlobalEgressIPList}
    versions:
    - {name: v1, served: true, storage: true, subresources: {status: {}}, schema: *loose}
- metadata:
    name: clusterproperties.about.k8s.io
    annotations: {api-approved.kubernetes.io: "unapproved, a stand-in for tests"}
  spec:
    group: about.k8s.io
    scope: Cluster
    names: {plural: clusterproperties, singular: clusterproperty, kind: ClusterProperty, listKind: ClusterPropertyList}
    versions:
    - {name: v1alpha1, served: true, storage: true, schema: *loose}
