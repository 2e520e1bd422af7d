{{- define "rook-clusterset.labels" }}
{{- include "rook-clusterset.labels-with" (list . dict) }}
{{- end }}

{{- /* Returns the labels of all objects, together with others. No label may occur twice, because kustomize rejects such objects. */}}
{{- define "rook-clusterset.labels-with" }}
{{- $root := first . }}
{{- $own := dict "app.kubernetes.io/name" "rook-clusterset" "app.kubernetes.io/version" $root.Chart.AppVersion }}
{{- toYaml (merge dict (last .) $root.Values.extraLabels $own) }}
{{- end }}

{{- /*
Returns "true" if the chart contains the manager and everything else that global IPs need. Only an explicit false removes them, because
the value is missing after `helm upgrade --reuse-values` from a chart that didn't have it.
*/}}
{{- define "rook-clusterset.manager" }}
{{- if and .Values.enabled (ne (toString (.Values.manager).enabled) "false") }}true{{ end }}
{{- end }}

{{- /* Takes the root and the name of an image, and returns the name with global.imageRegistry as its registry. */}}
{{- define "rook-clusterset.in-registry" }}
{{- $name := last . }}
{{- with (first .).Values.global.imageRegistry }}
{{- $name = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $name "") }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "rook-clusterset.image" }}
{{- $repository := include "rook-clusterset.in-registry" (list . .Values.image.repository) }}
{{- with .Values.image.digest }}
{{- printf "%s@%s" $repository . }}
{{- else }}
{{- printf "%s:%s" $repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}

{{- /* Parent charts write global.imagePullSecrets as names or as objects. */}}
{{- define "rook-clusterset.image-pull-secrets" }}
{{- $secrets := list }}
{{- range concat (default list .Values.global.imagePullSecrets) .Values.imagePullSecrets }}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) }}
{{- end }}
{{- with uniq $secrets }}
{{- toYaml . }}
{{- end }}
{{- end }}

{{- /*
Takes the root and a kind of the Prometheus operator. Returns "true" if monitoring.enabled is true, or if it isn't set and the cluster
serves that kind.
*/}}
{{- define "rook-clusterset.monitoring" }}
{{- $enabled := (first .).Values.monitoring.enabled }}
{{- $isServed := (first .).Capabilities.APIVersions.Has (print "monitoring.coreos.com/v1/" (last .)) }}
{{- if kindIs "bool" $enabled | ternary $enabled $isServed }}true{{ end }}
{{- end }}

{{- /* Returns "true" if a part of the monitoring is enabled: by its own switch, or else by monitoring.enabled. */}}
{{- define "rook-clusterset.monitoring-part" }}
{{- $monitoring := (first .).Values.monitoring }}
{{- $default := include "rook-clusterset.monitoring" (list (first .) (title (last .))) }}
{{- if dig (last .) "enabled" $default $monitoring }}true{{ end }}
{{- end }}

{{- /* Returns "true" if the chart contains that part of the monitoring for the manager. */}}
{{- define "rook-clusterset.monitors" }}
{{- if include "rook-clusterset.manager" (first .) }}{{ include "rook-clusterset.monitoring-part" . }}{{ end }}
{{- end }}

{{- /* Returns "true" if the chart contains the MutatingAdmissionPolicies. `helm template` does not know the kinds of the cluster. */}}
{{- define "rook-clusterset.mutating-policies" }}
{{- $served := .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" }}
{{- if and (include "rook-clusterset.manager" .) (or $served (.Values.keepAddresses).force) }}true{{ end }}
{{- end }}

{{- define "rook-clusterset.validate" }}
{{- /* `helm template` doesn't see the cluster, so this only stops an installation or an upgrade. */}}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- if and (eq (dig "labels" "rook-clusterset.io/enabled" "" .metadata) "true") (not (has .metadata.name $.Values.namespaces)) }}
{{- fail (printf "namespace %s is enabled but isn't in the value namespaces, so its daemons would lose their global IPs: add it to the value, or first roll it back and set its label rook-clusterset.io/enabled to false" .metadata.name) }}
{{- end }}
{{- end }}
{{- include "rook-clusterset.validate-ranges-in-use" . }}
{{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.apiServers) }}
{{- fail "networkPolicy.apiServers is empty, so Rook could not create mons and OSDs: set the ranges from which API servers reach pods" }}
{{- end }}
{{- if and .Values.networkPolicy.enabled .Values.hostNetwork }}
{{- fail "networkPolicy.enabled has no effect with hostNetwork: disable it, and restrict the port with the firewall of the nodes" }}
{{- end }}
{{- with .Values.ports }}
{{- if ne 3 (len (uniq (list (int .webhook) (int .metrics) (int .health)))) }}
{{- fail (printf "ports.webhook (%v), ports.metrics (%v) and ports.health (%v) must differ: change one of them" .webhook .metrics .health) }}
{{- end }}
{{- end }}
{{- end }}
