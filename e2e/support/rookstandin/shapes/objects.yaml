{{- /* Rook's other objects, as a YAML flow, and the JSON texts in them. */ -}}

{{define "monService"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-mon-{{.id}}, {{template "owned" .}}, labels: { {{template "monLabels" .}} },
}
spec: {
  type: ClusterIP, selector: { {{template "monSelector" .}} }, ports: [
    {{if ne .port 3300}}{name: tcp-msgr1, port: {{.port}}, targetPort: {{.port}}, protocol: TCP},{{end}}
    {name: tcp-msgr2, port: 3300, targetPort: 3300, protocol: TCP},
  ],
  {{with .c.Spec.Network.IPFamily}}ipFamilies: [{{.}}],{{end}}
  {{if .c.Spec.Native}}publishNotReadyAddresses: true,{{end}}
  {{with .clusterIP}}clusterIP: {{quote .}},{{end}}
}
{{end}}

{{define "osdService"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-osd-{{.id}}, {{template "owned" .}}, labels: { {{template "osdLabels" .}} },
}
spec: {selector: {app: rook-ceph-osd, ceph-osd-id: {{quote .id}}}, ports: [
  {{if not .c.Spec.RequireMsgr2}}{name: osd-port-v1, port: 6801, targetPort: 6801, protocol: TCP},{{end}}
  {name: osd-port-v2, port: 6800, targetPort: 6800, protocol: TCP},
]}
{{end}}

{{define "serviceExport"}}
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceExport
metadata: {namespace: {{quote .c.Namespace}}, name: {{.name}}, {{template "owned" .}}}
{{end}}

{{define "endpoints"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-mon-endpoints, finalizers: [ceph.rook.io/disaster-protection], {{template "controlled" .}},
}
data: {
  data: {{quote .data}}, maxMonId: "{{.maxMonID}}", mapping: {{quote (print "{\"node\":" (json .mapping) "}")}}, outOfQuorum: {{quote .outOfQuorum}},
  csi-cluster-config-json: {{quote .csi}}, {{if .c.Release.AtLeast 17 0}}externalMons: "",{{end}}
}
{{end}}

{{define "activeMons"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-active-mons-{{.family}}, {{template "controlled" .}},
  labels: {kubernetes.io/service-name: rook-ceph-active-mons},
}
addressType: {{if eq .family "ipv4"}}IPv4{{else}}IPv6{{end}}
endpoints: [{addresses: {{json .addresses}}}]
ports: [
  {name: tcp-msgr2, port: 3300, protocol: TCP}, {{if .msgr1}}{name: tcp-msgr1, port: 6789, protocol: TCP},{{end}}
]
{{end}}

{{define "config"}}
metadata: {namespace: {{quote .c.Namespace}}, name: rook-ceph-config, {{template "controlled" .}}}
type: kubernetes.io/rook
stringData: {mon_host: {{quote .hosts}}, mon_initial_members: {{quote .members}}}
{{end}}

{{define "identity"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-mon, finalizers: [ceph.rook.io/disaster-protection], {{template "controlled" .}},
}
type: kubernetes.io/rook
data: {
  fsid: {{base64 .c.UID}}, ceph-username: {{base64 "client.admin"}}, ceph-secret: {{base64 .adminKey}}, mon-secret: {{base64 .monKey}},
}
{{end}}

{{define "admin" -}}
  [client.admin]\n\tkey = {{.adminKey}}\n\
  \tcaps mds = \"allow *\"\n\tcaps mon = \"allow *\"\n\tcaps osd = \"allow *\"\n\tcaps mgr = \"allow *\"\n
{{- end}}
{{define "monsKeyring"}}
metadata: {namespace: {{quote .c.Namespace}}, name: rook-ceph-mons-keyring, {{template "controlled" .}}}
type: kubernetes.io/rook
stringData: {keyring: "[mon.]\n\tkey = {{.monKey}}\n\tcaps mon = \"allow *\"\n\n{{template "admin" .}}"}
{{end}}
{{define "adminKeyring"}}
metadata: {namespace: {{quote .c.Namespace}}, name: rook-ceph-admin-keyring, {{template "controlled" .}}}
type: kubernetes.io/rook
stringData: {keyring: "{{template "admin" .}}"}
{{end}}
{{define "mgrKeyring"}}
metadata: {namespace: {{quote .c.Namespace}}, name: rook-ceph-mgr-{{.id}}-keyring, {{template "controlled" .}}}
type: kubernetes.io/rook
stringData: {keyring: "[mgr.{{.id}}]\n\tkey = {{.key}}\n\tcaps mon = \"allow profile mgr\"\n\tcaps mds = \"allow *\"\n\tcaps osd = \"allow *\"\n"}
{{end}}

{{define "peerToken"}}
metadata: {namespace: {{quote .c.Namespace}}, name: {{quote (print "cluster-peer-token-" .c.Name)}}, {{template "controlled" .}}}
type: kubernetes.io/rook
data: {cluster: {{base64 .c.Namespace}}, token: {{base64 (base64 .token)}}}
{{end}}
{{define "token" -}}
  {"fsid":{{quote .fsid}},"client_id":"rbd-mirror-peer","key":{{quote .key}},"mon_host":{{quote .endpoints}},"namespace":{{quote .c.Namespace}}}
{{- end}}

{{define "configOverride"}}
metadata: {namespace: {{quote .c.Namespace}}, name: rook-config-override, {{template "controlled" .}}}
data: {config: ""}
{{end}}

{{define "csiConfig"}}
metadata: {namespace: {{quote .operatorNamespace}}, name: rook-ceph-csi-config}
data: {csi-cluster-config-json: "[]"}
{{end}}
{{define "csiConfigJSON" -}}
  [{"clusterID":{{quote .c.Namespace}},"monitors":{{json .monitors}},
  {{- ""}}"cephFS":{"netNamespaceFilePath":"","subvolumeGroup":"",{{if .c.Release.AtLeast 18 0}}"radosNamespace":"",{{end -}}
  "kernelMountOptions":"","fuseMountOptions":""},
  {{- ""}}"rbd":{"netNamespaceFilePath":"","radosNamespace":""{{if .c.Release.AtLeast 18 0}},"mirrorDaemonCount":0{{end}}},"nfs":{"netNamespaceFilePath":""},
  {{- ""}}"readAffinity":{"enabled":false,"crushLocationLabels":null},"namespace":{{quote .namespace}}}]
{{- end}}

{{define "cephConnection"}}
apiVersion: csi.ceph.io/v1
kind: CephConnection
metadata: {namespace: {{quote .c.OperatorNamespace}}, name: {{quote .c.Namespace}}}
spec: {monitors: {{json .monitors}}}
{{end}}
{{define "clientProfile"}}
apiVersion: csi.ceph.io/v1
kind: ClientProfile
metadata: {namespace: {{quote .c.OperatorNamespace}}, name: {{quote .c.Namespace}}}
spec: {
  cephConnectionRef: {name: {{quote .c.Namespace}}},
  cephFs: {cephCsiSecrets: {controllerPublishSecret: {name: rook-csi-cephfs-provisioner, namespace: {{quote .c.Namespace}}}}},
  rbd: {cephCsiSecrets: {controllerPublishSecret: {name: rook-csi-rbd-provisioner, namespace: {{quote .c.Namespace}}}}},
}
{{end}}

{{define "prepareReport"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-osd-{{.place}}-status, {{template "controlled" .}},
  labels: {app: rook-ceph-osd, status: provisioning, node: {{quote .place}}},
}
data: {status: {{quote .status}}}
{{end}}
{{define "prepareStatus" -}}
  {"osds":{{with .osds}}[{{.}}]{{else}}null{{end}},
  {{- ""}}"status":{{quote .status}},"pvc-backed-osd":false,"message":{{quote .message}}}
{{- end}}
{{define "preparedOSD" -}}
  {"id":{{.id}},"cluster":"ceph","uuid":"{{.uuid}}","device-part-uuid":"","device-class":"hdd",
  {{- ""}}"lv-path":"/dev/loop{{.id}}","metadata-path":"","wal-path":"","skip-lv-release":true,
  {{- ""}}"location":{{quote (print "root=default host=" (dashed .node))}},"lv-backed-pv":false,"lv-mode":"raw","store":"bluestore",
  {{- ""}}"topologyAffinity":"","encrypted":false,"exportService":false,"nodeName":"","pvcName":""
  {{- if .c.Release.AtLeast 15 0}},"device-type":"hdd"{{end}}{{if .c.Release.AtLeast 18 0}},"cephxStatus":{}{{end}}}
{{- end}}
