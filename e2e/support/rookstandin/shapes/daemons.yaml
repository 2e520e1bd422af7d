{{- /* The Deployments of Rook's daemons, as a YAML flow. */ -}}

{{define "owned" -}}
  ownerReferences: [{apiVersion: ceph.rook.io/v1, kind: CephCluster, name: {{quote .c.Name}}, uid: {{quote .c.UID}}, blockOwnerDeletion: true}]
{{- end}}
{{define "controlled" -}}
  ownerReferences: [{
    apiVersion: ceph.rook.io/v1, kind: CephCluster, name: {{quote .c.Name}}, uid: {{quote .c.UID}}, blockOwnerDeletion: true, controller: true,
  }]
{{- end}}

{{define "daemonSelector" -}}
  app: rook-ceph-{{.type}}, rook_cluster: {{quote .c.Namespace}}, ceph_daemon_id: {{quote .id}}, {{.type}}: {{quote .id}},
{{- end}}
{{define "daemonLabels" -}}
  {{template "daemonSelector" .}} ceph_daemon_type: {{.type}}, app.kubernetes.io/name: ceph-{{.type}},
  app.kubernetes.io/instance: {{quote .id}}, app.kubernetes.io/component: cephclusters.ceph.rook.io,
  app.kubernetes.io/part-of: {{quote .c.Name}}, app.kubernetes.io/managed-by: rook-ceph-operator,
  app.kubernetes.io/created-by: rook-ceph-operator, rook.io/operator-namespace: {{quote .c.OperatorNamespace}},
{{- end}}
{{define "versions"}}rook-version: {{.c.Release}}, ceph-version: {{quote .c.CephVersion}},{{end}}

{{define "monSelector" -}}
  {{template "daemonSelector" .}} mon_cluster: {{quote .c.Namespace}}, {{if .canary}}mon_canary: "true",{{end}}
{{- end}}
{{define "monLabels" -}}
  {{template "daemonLabels" .}} mon_cluster: {{quote .c.Namespace}},
  {{if .canary}}mon_canary: "true",{{else if .c.Release.AtLeast 15 7}}mon_daemon: "true",{{end}}
{{- end}}

{{define "mgrSelector"}}{{template "daemonSelector" .}} instance: {{quote .id}},{{end}}
{{define "mgrLabels"}}{{template "daemonLabels" .}} instance: {{quote .id}}, mgr_role: active,{{end}}

{{define "osdLabels" -}}
  {{template "daemonLabels" .}} ceph-osd-id: {{quote .id}}, failure-domain: {{quote .node}}, device-class: hdd,
  portable: "false", topology-location-root: default, topology-location-host: {{quote (dashed .node)}},
  {{if .c.Release.AtLeast 12 0}}osd-store: bluestore,{{end}}
  {{/* Up to 1.18, the first update removes the device type. */ -}}
  {{if or (.c.Release.AtLeast 19 0) (and (.c.Release.AtLeast 15 0) (not .updated))}}device-type: hdd,{{end}}
  {{if .c.Release.AtLeast 16 0}}encrypted: "false",{{end}}
{{- end}}

{{define "field"}}{name: {{index . 0}}, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: {{index . 1}}}}}{{end}}
{{define "resource"}}{name: {{index . 0}}, valueFrom: {resourceFieldRef: {resource: {{index . 1}}, divisor: "0"}}}{{end}}
{{define "secret"}}{name: {{index . 0}}, valueFrom: {secretKeyRef: {name: rook-ceph-config, key: {{index . 1}}}}}{{end}}
{{define "podIP"}}{{template "field" list "ROOK_POD_IP" "status.podIP"}}{{end}}
{{define "requests"}}resources: {requests: {cpu: 50m, memory: 1Gi}, limits: {memory: 2Gi}}{{end}}
{{define "privileged"}}securityContext: {privileged: true, capabilities: {drop: [NET_RAW]}}{{end}}
{{define "image"}}image: {{quote .c.Spec.CephVersion.Image}}, imagePullPolicy: IfNotPresent{{end}}

{{define "containerEnv" -}}
  {name: CONTAINER_IMAGE, value: {{quote .c.Spec.CephVersion.Image}}},
  {{template "field" list "POD_NAME" "metadata.name"}},
  {{template "field" list "POD_NAMESPACE" "metadata.namespace"}},
  {{template "field" list "NODE_NAME" "spec.nodeName"}},
  {{template "resource" list "POD_MEMORY_LIMIT" "limits.memory"}},
  {{template "resource" list "POD_MEMORY_REQUEST" "requests.memory"}},
  {{template "resource" list "POD_CPU_LIMIT" "limits.cpu"}},
  {{template "resource" list "POD_CPU_REQUEST" "requests.cpu"}},
  {name: CEPH_USE_RANDOM_NONCE, value: "true"}
{{- end}}

{{define "daemonEnv" -}}
  {{template "containerEnv" .}},
  {{if .c.Spec.Network.Connections}}{name: ROOK_MSGR2, value: msgr2_{{.c.Spec.RequireMsgr2}}_encryption_false_compression_false},{{end}}
  {{template "secret" list "ROOK_CEPH_MON_HOST" "mon_host"}},
  {{template "secret" list "ROOK_CEPH_MON_INITIAL_MEMBERS" "mon_initial_members"}}
{{- end}}

{{define "logFlags" -}}
  --default-log-to-stderr=true, --default-err-to-stderr=true, --default-mon-cluster-log-to-stderr=true,
  "--default-log-stderr-prefix=debug ", --default-log-to-file=false, --default-mon-cluster-log-to-file=false,
{{- end}}

{{define "daemonFlags" -}}
  "--fsid={{.fsid}}", --keyring=/etc/ceph/keyring-store/keyring, {{template "logFlags"}}
  --mon-host=$(ROOK_CEPH_MON_HOST), --mon-initial-members=$(ROOK_CEPH_MON_INITIAL_MEMBERS),
  "--id={{.id}}", --setuser=ceph, --setgroup=ceph, {{template "bindFlags" .}}
{{- end}}

{{define "bindFlags" -}}
  {{if .c.Spec.Network.DualStack}}--ms-bind-ipv4=true, --ms-bind-ipv6=true,
  {{- else if eq .c.Spec.Network.IPFamily "IPv4"}}--ms-bind-ipv4=true, --ms-bind-ipv6=false,
  {{- else if eq .c.Spec.Network.IPFamily "IPv6"}}--ms-bind-ipv4=false, --ms-bind-ipv6=true,{{end}}
{{- end}}

{{define "dataDir"}}/var/lib/ceph/{{.type}}/ceph-{{.id}}{{end}}

{{define "keyring" -}}
  rook-ceph-{{if eq .type "mon"}}mons{{else if eq .type "osd"}}admin{{else}}mgr-{{.id}}{{end}}-keyring
{{- end}}

{{define "mounts" -}}
  volumeMounts: [
    {name: rook-config-override, readOnly: true, mountPath: /etc/ceph},
    {name: {{template "keyring" .}}, readOnly: true, mountPath: {{if eq .type "osd"}}/etc/ceph/admin-keyring-store/{{else}}/etc/ceph/keyring-store/{{end}}},
    {name: rook-ceph-log, mountPath: /var/log/ceph},
    {name: rook-ceph-crash, mountPath: /var/lib/ceph/crash},
    {name: ceph-daemons-sock-dir, mountPath: /run/ceph},
    {name: ceph-daemon-data, mountPath: {{template "dataDir" .}}},
    {{if eq .backing "device"}}{name: run-udev, mountPath: /run/udev}, {name: devices, mountPath: /dev},{{end}}
  ]
{{- end}}

{{define "hostPath"}}{name: {{index . 0}}, hostPath: {path: {{quote (index . 1)}}, type: DirectoryOrCreate}}{{end}}

{{define "volumes" -}}
  {name: rook-config-override, projected: {defaultMode: 0o644, sources: [
    {configMap: {name: rook-config-override, items: [{key: config, path: ceph.conf, mode: 0o444}]}},
  ]}},
  {name: {{template "keyring" .}}, secret: {secretName: {{template "keyring" .}}, defaultMode: 0o644}},
  {name: ceph-admin-secret, secret: {
    secretName: rook-ceph-mon, defaultMode: 0o644, optional: true, items: [{key: ceph-secret, path: secret.keyring}],
  }},
  {{template "hostPath" list "rook-ceph-log" (print .c.Spec.DataDirHostPath "/" .c.Namespace "/log")}},
  {{template "hostPath" list "rook-ceph-crash" (print .c.Spec.DataDirHostPath "/" .c.Namespace "/crash")}},
  {{template "hostPath" list "ceph-daemons-sock-dir" (print .c.Spec.DataDirHostPath "/exporter")}}
{{- end}}

{{define "chown" -}}
  {name: chown-container-data-dir, command: [chown],
   args: [--verbose, --recursive, "ceph:ceph", /var/log/ceph, /var/lib/ceph/crash, /run/ceph, {{if or (ne .type "osd") (eq .backing "file")}}{{template "dataDir" .}}{{end}}],
   {{template "image" .}}, {{template "mounts" .}}, {{template "privileged"}}, {{template "requests"}}}
{{- end}}

{{define "probes" -}}
  {{if not (index .c.Spec.HealthCheck.StartupProbe .type).Disabled}}startupProbe: {
    {{template "probe" .}}, failureThreshold: {{if eq .type "osd"}}720{{else}}6{{end}},
  },{{end}}
  {{if not (index .c.Spec.HealthCheck.LivenessProbe .type).Disabled}}livenessProbe: {
    {{template "probe" .}}, failureThreshold: 3,
  },{{end}}
{{- end}}
{{define "probe" -}}
  exec: {command: [env, -i, sh, -c,
    "\noutp=\"$(ceph --admin-daemon /run/ceph/ceph-{{.type}}.{{.id}}.asok {{if eq .type "mon"}}mon_{{end}}status 2>&1)\"\nrc=$?\n\
    if [ $rc -ne 0 ]; then\n\techo \"ceph daemon health check failed with the following output:\"\n\
    \techo \"$outp\" | sed -e 's/^/> /g'\n\texit $rc\nfi\n",
  ]}, initialDelaySeconds: 10, timeoutSeconds: 5, periodSeconds: 10
{{- end}}

{{define "logCollector" -}}
  {{if .c.Spec.LogCollector.Enabled}}{name: log-collector, command: [/bin/bash, -x, -e, -m, -c,
     "CEPH_CLIENT_ID=ceph-{{.type}}.{{.id}}\nPERIODICITY=daily\nLOG_ROTATE_CEPH_FILE=/etc/logrotate.d/ceph\nwhile true; do\n\
     \  logrotate --verbose \"$LOG_ROTATE_CEPH_FILE\"\n  sleep 15m\ndone\n",
   ], tty: true, stdin: true, {{template "image" .}},
   volumeMounts: [{name: rook-config-override, readOnly: true, mountPath: /etc/ceph}, {name: rook-ceph-log, mountPath: /var/log/ceph}],
   {{template "privileged"}}, {{template "requests"}}}{{end}}
{{- end}}

{{define "restarts" -}}
  restartPolicy: Always, securityContext: {},
  {{if .c.Spec.HostNetwork}}dnsPolicy: ClusterFirstWithHostNet,{{end}}
  {{if .c.Spec.LogCollector.Enabled}}shareProcessNamespace: true,{{end}}
{{- end}}

{{define "mon"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-mon-{{.id}}{{if .canary}}-canary{{end}}, {{template "controlled" .}},
  labels: { {{template "monLabels" .}} {{template "versions" .}} },
}
spec: {replicas: 1, strategy: {type: Recreate}, selector: {matchLabels: { {{template "monSelector" .}} }}, template: {
  metadata: {
    namespace: {{quote .c.Namespace}}, name: rook-ceph-mon-{{.id}}{{if .canary}}-canary{{end}}, labels: { {{template "monLabels" .}} },
  },
  spec: {
    {{if not .canary}}initContainers: [
      {{template "chown" .}},
      {name: init-mon-fs, command: [ceph-mon], args: [{{template "daemonFlags" .}} "--public-addr={{.publicIP}}", --mkfs],
       {{template "image" .}}, {{template "mounts" .}}, {{template "privileged"}}, env: [{{template "daemonEnv" .}}], {{template "requests"}}},
    ],{{end}}
    containers: [
      {name: mon,
       {{if not .canary}}command: [ceph-mon], args: [{{template "monArgs" .}}], {{template "probes" .}}
       {{- else if or (.c.Release.AtLeast 18 5) (and (.c.Release.AtLeast 17 9) (not (.c.Release.AtLeast 18 0)))}}args: [{{template "monArgs" .}}],
       command: [/bin/bash, -c, "trap 'exit' SIGTERM\nwhile true; do sleep 1; done"],
       {{- else}}command: [sleep], args: ["3600"],{{end}}
       {{template "image" .}}, {{template "mounts" .}}, {{template "privileged"}}, {{template "requests"}},
       ports: [
         {name: tcp-msgr2, containerPort: 3300, protocol: TCP},
         {{if ne .port 3300}}{name: tcp-msgr1, containerPort: {{.port}}, protocol: TCP},{{end}}
       ],
       env: [{{template "daemonEnv" .}}, {{template "podIP"}}], workingDir: /var/log/ceph},
      {{template "logCollector" .}}
    ],
    volumes: [
      {{template "volumes" .}},
      {{if .placed}}{{template "hostPath" list "ceph-daemon-data" (print .c.Spec.DataDirHostPath "/mon-" .id "/data")}},{{end}}
    ],
    {{with .node}}nodeSelector: {kubernetes.io/hostname: {{quote .}}},{{end}}
    tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 5}],
    {{if .c.Release.AtLeast 14 0}}serviceAccountName: rook-ceph-default,{{end}}
    {{if .c.Spec.HostNetwork}}hostNetwork: true,{{end}}
    {{template "restarts" .}}
  },
}}
{{end}}

{{define "monArgs" -}}
  {{template "daemonFlags" .}} --foreground, "--public-addr={{.publicIP}}", "--setuser-match-path={{template "dataDir" .}}/store.db",
  {{$portToo := and (eq .port 3300) (.c.Release.AtLeast 14 3) -}}
  {{if $portToo}}--ms-bind-msgr1=false,{{end}}
  {{/* With msgr2 only, the port is needed, or the mon also listens on the other one. */ -}}
  {{if .c.Spec.HostNetwork}}
  {{- else if or (not $portToo) .c.Spec.Network.DualStack}}--public-bind-addr=$(ROOK_POD_IP),
  {{- else if eq .c.Spec.Network.IPFamily "IPv6"}}"--public-bind-addr=[$(ROOK_POD_IP)]:3300",
  {{- else}}"--public-bind-addr=$(ROOK_POD_IP):3300",{{end}}
{{- end}}

{{define "mgr"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-mgr-{{.id}}, {{template "controlled" .}},
  labels: { {{template "mgrLabels" .}} {{template "versions" .}} },
}
spec: {replicas: 1, strategy: {type: Recreate}, selector: {matchLabels: { {{template "mgrSelector" .}} }}, template: {
  metadata: {namespace: {{quote .c.Namespace}}, name: rook-ceph-mgr-{{.id}}, labels: { {{template "mgrLabels" .}} }},
  spec: {
    initContainers: [{{template "chown" .}}],
    containers: [
      {name: mgr, command: [ceph-mgr], args: [
         {{template "daemonFlags" .}} --client-mount-uid=0, --client-mount-gid=0, --foreground, --public-addr=$(ROOK_POD_IP),
       ],
       image: {{quote .c.Spec.CephVersion.Image}}, {{template "mounts" .}}, {{template "requests"}}, {{template "probes" .}}
       ports: [
         {name: mgr, containerPort: 6800, protocol: TCP}, {name: http-metrics, containerPort: 9283, protocol: TCP},
         {name: dashboard, containerPort: 7000, protocol: TCP},
       ],
       env: [
         {{template "daemonEnv" .}},
         {name: ROOK_OPERATOR_NAMESPACE, value: {{quote .c.OperatorNamespace}}}, {name: ROOK_CEPH_CLUSTER_CRD_VERSION, value: v1},
         {name: ROOK_CEPH_CLUSTER_CRD_NAME, value: {{quote .c.Name}}},
         {name: CEPH_ARGS, value: "--mon-host $(ROOK_CEPH_MON_HOST) --keyring /etc/ceph/keyring-store/keyring"}, {{template "podIP"}},
       ], workingDir: /var/log/ceph},
    ],
    volumes: [{{template "volumes" .}}, {name: ceph-daemon-data, emptyDir: {}}],
    {{if .c.Release.AtLeast 14 0}}serviceAccountName: rook-ceph-mgr,{{end}}
    {{if .c.Spec.HostNetwork}}hostNetwork: true,{{end}}
  },
}}
{{end}}

{{define "volumeEnv" -}}
  {name: CEPH_VOLUME_DEBUG, value: "1"}, {name: CEPH_VOLUME_SKIP_RESTORECON, value: "1"}, {name: DM_DISABLE_UDEV, value: "1"}
{{- end}}
{{define "monHostEnv" -}}
  {{template "secret" list "ROOK_CEPH_MON_HOST" "mon_host"}}, {name: CEPH_ARGS, value: -m $(ROOK_CEPH_MON_HOST)}
{{- end}}
{{define "block" -}}
  {{if eq .backing "file"}}{{template "dataDir" .}}/block{{else}}/dev/vdb{{end}}
{{- end}}

{{define "osdEnv" -}}
  {name: ROOK_NODE_NAME, value: {{quote .node}}}, {name: ROOK_CLUSTER_ID, value: {{quote .c.UID}}}, {name: ROOK_CLUSTER_NAME, value: {{quote .c.Name}}},
  {{template "field" list "ROOK_PRIVATE_IP" "status.podIP"}}, {{template "field" list "ROOK_PUBLIC_IP" "status.podIP"}},
  {name: ROOK_MON_ENDPOINTS, valueFrom: {configMapKeyRef: {name: rook-ceph-mon-endpoints, key: data}}},
  {name: ROOK_CONFIG_DIR, value: /var/lib/rook}, {name: ROOK_CEPH_CONFIG_OVERRIDE, value: /etc/rook/config/override.conf},
  {name: ROOK_CRUSHMAP_ROOT, value: default}, {name: ROOK_CRUSHMAP_HOSTNAME, value: {{quote .node}}},
  {{template "volumeEnv"}}, {name: ROOK_OSDS_PER_DEVICE, value: "1"}, {{template "containerEnv" .}},
  {name: ROOK_OSD_RESTART_INTERVAL, value: "0"}, {name: ROOK_OSD_UUID, value: {{.uuid}}}, {name: ROOK_OSD_ID, value: {{quote .id}}},
  {{template "monHostEnv"}},
  {name: ROOK_BLOCK_PATH, value: {{template "block" .}}}, {name: ROOK_CV_MODE, value: raw}, {name: ROOK_OSD_DEVICE_CLASS, value: hdd},
  {{if .c.Release.AtLeast 19 0}}{name: ROOK_OSD_CRUSH_DEVICE_CLASS, value: hdd},{{end}}
  {{template "podIP"}}
{{- end}}

{{define "inOSD"}}{{template "image" .}}, {{template "privileged"}}, {{template "requests"}}{{end}}

{{define "activateDevice" -}}
  "\nset -o errexit\nset -o pipefail\nset -o nounset\nset -o xtrace\n\nOSD_ID=\"$ROOK_OSD_ID\"\nCV_MODE=raw\nDEVICE=\"$ROOK_BLOCK_PATH\"\n\
  OSD_LIST=\"$(mktemp)\"\nceph-volume raw list \"$DEVICE\" > \"$OSD_LIST\"\ncat \"$OSD_LIST\"\n\
  ceph-volume raw activate --device \"$DEVICE\" --no-systemd --no-tmpfs\n",
{{- end}}
{{/* Like Rook's script for devices, but for a file. Incomplete data is deleted first. */}}
{{define "activateFile" -}}
  "\nset -o errexit\nset -o pipefail\nset -o nounset\nset -o xtrace\n\nOSD_DATA_DIR=/var/lib/ceph/osd/ceph-\"$ROOK_OSD_ID\"\n\
  ceph -n client.admin auth get-or-create osd.\"$ROOK_OSD_ID\" mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *'\
  \ -k /etc/ceph/admin-keyring-store/keyring > /tmp/keyring\n\
  [ -s \"$OSD_DATA_DIR\"/ready ] || rm -rf \"${OSD_DATA_DIR:?}\"/*\n\
  mv /tmp/keyring \"$OSD_DATA_DIR\"/keyring\n\
  [ -s \"$OSD_DATA_DIR\"/ready ] || ceph-osd --id \"$ROOK_OSD_ID\" --fsid \"$1\" --mkfs --no-mon-config\
  \ --osd-uuid \"$ROOK_OSD_UUID\" --bluestore-block-size=\"$2\"\n", --, {{quote .fsid}}, "4294967296",
{{- end}}

{{define "osd"}}
metadata: {
  namespace: {{quote .c.Namespace}}, name: rook-ceph-osd-{{.id}}, {{template "controlled" .}}, annotations: { {{template "osdAnnotations" .}} },
  labels: { {{template "osdLabels" .}} {{template "versions" .}} },
}
spec: {replicas: 1, strategy: {type: Recreate}, selector: {matchLabels: {
  app: rook-ceph-osd, rook_cluster: {{quote .c.Namespace}}, ceph-osd-id: {{quote .id}},
}}, template: {
  metadata: {
    namespace: {{quote .c.Namespace}}, name: rook-ceph-osd-{{.id}}, labels: { {{template "osdLabels" .}} }, annotations: {
      {{template "osdAnnotations" .}} {{if .c.Release.AtLeast 18 0}}cephx-status: '{"keyGeneration":0,"keyCephVersion":""}',{{end}}
    },
  },
  spec: {
    hostIPC: true,
    initContainers: [
      {name: activate, command: [/bin/bash, -c, {{if eq .backing "file"}}{{template "activateFile" .}}{{else}}{{template "activateDevice"}}{{end}}],
       env: [
         {{template "volumeEnv"}}, {{template "monHostEnv"}},
         {name: ROOK_BLOCK_PATH, value: {{template "block" .}}}, {name: ROOK_METADATA_DEVICE}, {name: ROOK_WAL_DEVICE},
         {name: ROOK_OSD_ID, value: {{quote .id}}}, {{if eq .backing "file"}}{name: ROOK_OSD_UUID, value: {{.uuid}}},{{end}}
       ], {{template "mounts" .}}, {{template "inOSD" .}}},
      {name: expand-bluefs, command: [ceph-bluestore-tool], args: [bluefs-bdev-expand, --path, {{template "dataDir" .}}],
       {{template "mounts" .}}, {{template "inOSD" .}}},
      {{if .c.Release.AtLeast 18 0}}{name: cephx-keyring-update, command: [/bin/bash, -c, "\nset -o errexit\ntrue\n"],
       env: [{{template "secret" list "ROOK_CEPH_MON_HOST" "mon_host"}}, {name: CEPH_ARGS, value: --mon-host=$(ROOK_CEPH_MON_HOST)}],
       {{template "mounts" .}}, {{template "inOSD" .}}},{{end}}
      {{template "chown" .}},
    ],
    containers: [
      {name: osd, command: [ceph-osd], args: [
         --foreground, --id, {{quote .id}}, --fsid, {{quote .fsid}}, --setuser, ceph, --setgroup, ceph,
         {{quote (print "--crush-location=root=default host=" (dashed .node))}}, {{template "logFlags"}}
         {{if not .c.Spec.HostNetwork}}--ms-learn-addr-from-peer=false,{{end}} {{template "bindFlags" .}}
         {{with .exported}}"--public-addr={{.}}", --public-bind-addr=$(ROOK_POD_IP), --cluster-addr=$(ROOK_POD_IP),{{end}}
       ],
       {{template "mounts" .}}, {{template "inOSD" .}}, {{template "probes" .}}
       {{if .exported}}ports: [
         {name: osd-port-v2, containerPort: 6800, protocol: TCP},
         {{if not .c.Spec.RequireMsgr2}}{name: osd-port-v1, containerPort: 6801, protocol: TCP},{{end}}
       ],{{end}}
       envFrom: [{configMapRef: {name: rook-ceph-osd-env-override, optional: true}}],
       env: [{{template "osdEnv" .}}], workingDir: /var/log/ceph},
      {{template "logCollector" .}}
    ],
    volumes: [
      {{template "volumes" .}}, {{template "hostPath" list "ceph-daemon-data" (print .c.Spec.DataDirHostPath "/" .c.Namespace "/osd" .id)}},
      {{if eq .backing "device"}}{name: run-udev, hostPath: {path: /run/udev}}, {name: devices, hostPath: {path: /dev}},{{end}}
    ],
    nodeSelector: {kubernetes.io/hostname: {{quote .node}}},
    serviceAccountName: rook-ceph-osd,
    {{if .c.Spec.HostNetwork}}hostNetwork: true,{{end}}
    {{template "restarts" .}}
  },
}}
{{end}}
{{define "osdAnnotations"}}{{range $key, $value := .c.Spec.Annotations.OSD}}{{quote $key}}: {{quote $value}}, {{end}}{{end}}
