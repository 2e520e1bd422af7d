# What Submariner writes, as templates of what Export and announcement know.
{{define "GlobalIngressIP"}}
apiVersion: submariner.io/v1
kind: GlobalIngressIP
metadata:
  name: {{.Name}}
  namespace: {{.Namespace}}
  labels: {submariner-io/originatingNamespace: {{json .Namespace}}}
spec: {target: ClusterIPService, serviceRef: {name: {{json .Name}}}}
{{with .Allocation -}}
status:
  allocatedIP: {{if $.Allocated.IsValid}}{{json $.Allocated}}{{else}}null{{end}}
  conditions: {{json .}}
{{end}}
{{end}}

{{define "InternalService"}}
apiVersion: v1
kind: Service
metadata:
  name: {{internal .Name}}
  namespace: {{.Namespace}}
  labels: {submariner.io/exportedServiceRef: {{json .Name}}}
  finalizers: [submariner.io/globalnet-internal-service]
spec:
  selector: {{json .Spec.Selector}}
  ports: {{json .Spec.Ports}}
  externalIPs: [{{json .External}}]
  {{if .PublishNotReady}}publishNotReadyAddresses: true{{end}}
{{end}}

{{define "ClusterImport"}}
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: {{.Name}}-{{.Namespace}}-{{.Cluster}}
  namespace: submariner-operator
  labels: {{json .SourceLabels}}
  annotations: {lighthouse.submariner.io/publish-not-ready-addresses: "{{.Spec.PublishNotReadyAddresses}}"}
spec: {type: {{.Type}}, sessionAffinity: {{or .Spec.SessionAffinity "None"}}, ips: {{json .ImportIPs}}, ports: {{json .ImportPorts}}}
status: {clusters: [{cluster: {{json .Cluster}}}]}
{{end}}

{{define "AggregatedImport"}}
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: {{.Name}}
  namespace: {{.Namespace}}
  annotations: {{json .Aggregation}}
spec: {type: {{.Type}}, sessionAffinity: {{or .Spec.SessionAffinity "None"}}, ips: null, ports: {{json .ImportPorts}}}
status: {clusters: {{json .Clusters}}}
{{end}}

{{define "BrokerImport"}}
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: {{.Name}}-{{.Namespace}}
  namespace: submariner-k8s-broker
  annotations:
    lighthouse.submariner.io/sourceNamespace: {{json .Namespace}}
    multicluster.kubernetes.io/service-name: {{json .Name}}
{{range $name, $value := .Aggregation}}    {{$name}}: {{json $value}}
{{end -}}
spec: {type: {{.Type}}, sessionAffinity: {{or .Spec.SessionAffinity "None"}}, ips: null, ports: {{json .ImportPorts}}}
status: {clusters: {{json .Clusters}}}
{{end}}

{{define "EndpointSlice"}}
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  generateName: {{.Name}}-
  namespace: {{.Namespace}}
  labels: {{json .SliceLabels}}
  annotations:
    lighthouse.submariner.io/globalnet-enabled: "false"
    lighthouse.submariner.io/publish-not-ready-addresses: "{{.Spec.PublishNotReadyAddresses}}"
addressType: IPv4
endpoints: [{addresses: {{json .Advertised}}, conditions: {ready: {{.Ready}}}}]
ports: {{json .ImportPorts}}
{{end}}

{{define "endpoint"}}
  backend: libreswan
  cable_name: submariner-cable-{{.ClusterID}}-192-168-0-1
  cluster_id: {{.ClusterID}}
  hostname: gateway-{{.ClusterID}}
  nat_enabled: false
  private_ip: 192.168.0.1
  public_ip: ""
  subnets: {{if .GlobalCIDR.IsValid}}[{{.GlobalCIDR}}]{{else}}[10.96.0.0/16, 10.244.0.0/16]{{end -}}
{{end}}

{{define "Announcement"}}
apiVersion: submariner.io/v1alpha1
kind: Submariner
metadata: {name: submariner, namespace: submariner-operator}
spec:
  broker: k8s
  brokerK8sApiServer: broker.example:6443
  brokerK8sRemoteNamespace: submariner-k8s-broker
  cableDriver: libreswan
  ceIPSecDebug: false
  ceIPSecIKEPort: 500
  ceIPSecNATTPort: 4500
  ceIPSecPSK: ""
  clusterCIDR: ""
  clusterID: {{.Own.ClusterID}}
  clustersetIPCIDR: 243.0.0.0/20
  colorCodes: blue
  debug: false
  globalCIDR: {{json .Own.GlobalCIDR}}
  namespace: submariner-operator
  natEnabled: false
  repository: quay.io/submariner
  serviceCIDR: ""
  serviceDiscoveryEnabled: true
  version: {{.Version}}
status:
  clusterCIDR: 10.244.0.0/16
  clusterID: {{.Own.ClusterID}}
  colorCodes: blue
  globalCIDR: {{json .Own.GlobalCIDR}}
  natEnabled: false
  networkPlugin: generic
  serviceCIDR: 10.96.0.0/16
{{range .Members}}
---
apiVersion: submariner.io/v1
kind: Cluster
metadata:
  name: {{.ClusterID}}
  namespace: submariner-operator
  {{- if ne .ClusterID $.Own.ClusterID}}
  labels: {submariner-io/clusterID: {{.ClusterID}}}
  {{- end}}
spec:
  cluster_id: {{.ClusterID}}
  cluster_cidr: [10.244.0.0/16]
  service_cidr: [10.96.0.0/16]
  global_cidr: [{{if .GlobalCIDR.IsValid}}{{.GlobalCIDR}}{{end}}]
  color_codes: [blue]
---
apiVersion: submariner.io/v1
kind: Endpoint
metadata: {name: {{.ClusterID}}-submariner-cable-{{.ClusterID}}-192-168-0-1, namespace: submariner-operator}
spec:
  backend_config: {natt-discovery-port: "4490", udp-port: "4500"}
{{- template "endpoint" .}}
{{end}}
---
apiVersion: submariner.io/v1
kind: Gateway
metadata:
  name: gateway-{{.Own.ClusterID}}
  namespace: submariner-operator
{{if .Gateway.IsValid}}  annotations: {submariner.io/globalIp: {{.Gateway}}}
{{end -}}
status:
  haStatus: active
  statusFailure: ""
  version: v{{.Version}}
  localEndpoint: {{json (endpoint .Own)}}
  connections:
{{range .Peers}}  - {status: connected, statusMessage: "", endpoint: {{json (endpoint .)}}}
{{end}}
{{if .Egress}}
---
apiVersion: submariner.io/v1
kind: ClusterGlobalEgressIP
metadata: {name: cluster-egress.submariner.io}
spec: {numGlobalIPs: {{len .Egress}}}
status:
  allocatedIPs: {{json .Egress}}
  conditions: [{type: Allocated, status: "True", reason: Success, message: Allocated {{len .Egress}} global IP(s), lastTransitionTime: {{json .Now}}}]
{{end}}
{{end}}
