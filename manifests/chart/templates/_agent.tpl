{{- /* Returns "true" if the chart contains the volume agent. */}}
{{- define "rook-clusterset.agent" }}
{{- if and .Values.enabled (.Values.agent).pools }}true{{ end }}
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
{{- if not (include "rook-clusterset.agent" .) }}
{{- fail "manager.enabled is false and agent.pools is empty, so there is nothing to install: name the mirrored pools in agent.pools, or uninstall the release" }}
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
