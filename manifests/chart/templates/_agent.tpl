{{- /*
Returns "true" unless the values turn the volume agent off. Only an explicit false does, because the value is missing after
`helm upgrade --reuse-values` from a chart that didn't have it.
*/}}
{{- define "rook-clusterset.wants-agent" }}
{{- if and .Values.enabled (ne (toString (.Values.agent).enabled) "false") }}true{{ end }}
{{- end }}

{{- /* Returns "true" if the chart contains the volume agent. If it is wanted but has no namespace, NOTES.txt says what to do. */}}
{{- define "rook-clusterset.agent" }}
{{- if and (include "rook-clusterset.wants-agent" .) .Values.agent (include "rook-clusterset.agent-namespace" .) }}true{{ end }}
{{- end }}

{{- /* Returns the namespace of the agent that the cluster has, if any. `helm template` doesn't see the cluster. */}}
{{- define "rook-clusterset.installed-agent-namespace" }}
{{- with (lookup "rbac.authorization.k8s.io/v1" "ClusterRoleBinding" "" "rook-clusterset-agent").subjects }}
{{- (first .).namespace }}
{{- end }}
{{- end }}

{{- /* Returns the namespace of the agent, or nothing if agent.namespace is empty and several namespaces are equally likely. */}}
{{- define "rook-clusterset.agent-namespace" }}
{{- $agent := .Values.agent }}
{{- /* `helm upgrade --reuse-values` keeps the default of a chart that didn't have agent.enabled yet, although nobody has chosen it. */}}
{{- $isOldDefault := and (not (hasKey $agent "enabled")) (eq (toString $agent.namespace) "rook-ceph") (not $agent.pools) }}
{{- if and $agent.namespace (not $isOldDefault) }}
{{- $agent.namespace }}
{{- else }}
{{- include "rook-clusterset.installed-agent-namespace" . | default (include "rook-clusterset.likely-agent-namespace" .) }}
{{- end }}
{{- end }}

{{- define "rook-clusterset.likely-agent-namespace" }}
{{- $withCeph := list }}
{{- if .Capabilities.APIVersions.Has "ceph.rook.io/v1/CephCluster" }}
{{- range .Values.namespaces }}
{{- if (lookup "ceph.rook.io/v1" "CephCluster" . "").items }}
{{- $withCeph = append $withCeph . }}
{{- end }}
{{- end }}
{{- end }}
{{- /* An agent with a list of pools has always been in rook-ceph by default, and would lose its key if it moved. */}}
{{- if or .Values.agent.pools (has "rook-ceph" $withCeph) }}
{{- print "rook-ceph" }}
{{- else if eq (len (default .Values.namespaces $withCeph)) 1 }}
{{- first (default .Values.namespaces $withCeph) }}
{{- else if and (has "rook-ceph" .Values.namespaces) (not (lookup "v1" "Namespace" "" "kube-system")) }}
{{- /* rook-ceph may only have Rook's operator. But it may also have an agent, which Argo CD would prune if we left it out. */}}
{{- fail "the chart is rendered without access to the cluster, so it can't tell which of your namespaces has the CephCluster: set agent.namespace to that namespace, or set agent.enabled=false if you only need global IPs" }}
{{- end }}
{{- end }}

{{- define "rook-clusterset.validate-agent" }}
{{- if and .Values.agent.dataPools (not .Values.agent.pools) }}
{{- fail "agent.dataPools has no effect without agent.pools, because the connect command then gives the agent its pools and data pools: remove the value and pass --data-pool to connect, or set agent.pools too" }}
{{- end }}
{{- /* A cluster can only have one agent, because some of its objects have no namespace. */}}
{{- range list (include "rook-clusterset.installed-agent-namespace" .) (include "rook-clusterset.agent-namespace" .) | compact | uniq }}
{{- with (lookup "apps/v1" "Deployment" . "rook-clusterset-agent").metadata }}
{{- $release := dig "annotations" "meta.helm.sh/release-name" "" . }}
{{- $releaseNamespace := dig "annotations" "meta.helm.sh/release-namespace" "" . }}
{{- $page := "https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/operations.md#upgrade-a-separately-installed-volume-agent" }}
{{- if not $release }}
{{- fail (printf "namespace %s already has a volume agent that wasn't installed with Helm: set agent.enabled=false to keep it as it is, or move it into this release as described in %s" .namespace $page) }}
{{- else if or (ne $release $.Release.Name) (ne $releaseNamespace $.Release.Namespace) }}
{{- fail (printf "namespace %s already has a volume agent, which belongs to the Helm release %s/%s: set agent.enabled=false to keep it there, or move it into this release as described in %s" .namespace $releaseNamespace $release $page) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Takes the root and more labels. The agent has a name of its own, so that nothing that selects the manager's pods finds it. */}}
{{- define "rook-clusterset.agent-labels-with" }}
{{- include "rook-clusterset.labels-with" (list (first .) (merge (dict "app.kubernetes.io/name" "rook-clusterset-agent") (last .))) }}
{{- end }}

{{- define "rook-clusterset.agent-labels" }}
{{- include "rook-clusterset.agent-labels-with" (list . dict) }}
{{- end }}

{{- /* Returns the Ceph capabilities for using RBD in a list of pools. */}}
{{- define "rook-clusterset.rbd-caps" }}
{{- $caps := list }}
{{- range uniq . }}
{{- $caps = append $caps (printf "profile rbd pool=%s" .) }}
{{- end }}
{{- join ", " $caps }}
{{- end }}

{{- define "rook-clusterset.validate-without-manager" }}
{{- if not (include "rook-clusterset.wants-agent" .) }}
{{- fail "manager.enabled and agent.enabled are both false, so there is nothing to install: enable one of them, or uninstall the release" }}
{{- else if not (include "rook-clusterset.agent" .) }}
{{- fail "manager.enabled is false and the chart can't tell where the volume agent belongs, so there is nothing to install: set agent.namespace to the namespace of your CephCluster" }}
{{- end }}
{{- /* A manager from another release or from the plain manifests isn't affected. `helm template` doesn't see the cluster. */}}
{{- $manager := lookup "apps/v1" "Deployment" .Release.Namespace "rook-clusterset" }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $manager) .Release.Name }}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- if eq (dig "labels" "rook-clusterset.io/enabled" "" .metadata) "true" }}
{{- fail (printf "namespace %s is enabled, so its daemons would lose their global IPs without the manager: keep manager.enabled=true, or first roll the namespace back and set its label rook-clusterset.io/enabled to false" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
