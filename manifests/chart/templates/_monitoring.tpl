{{- /*
Takes the root and "rule" or "serviceMonitor". Returns the labels for objects of that kind as JSON: monitoring.labels, or else those that
a Prometheus of the cluster selects. kube-prometheus-stack, for example, only loads what has the label of its release. `helm template`
doesn't see the cluster, and the check "alerts" then says which labels are missing.
*/}}
{{- define "rook-clusterset.monitoring-labels" }}
{{- $root := first . }}
{{- $labels := $root.Values.monitoring.labels | default dict | deepCopy }}
{{- if and (not $labels) ($root.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/Prometheus") }}
{{- $selector := include "rook-clusterset.prometheus" $root | fromJson | dig (print (last .) "Selector") dict }}
{{- range $selector.matchExpressions }}
{{- if eq .operator "In" }}
{{- $_ := set $labels .key (first .values) }}
{{- else if eq .operator "Exists" }}
{{- $_ := set $labels .key "true" }}
{{- end }}
{{- end }}
{{- $labels = merge (default dict $selector.matchLabels) $labels }}
{{- end }}
{{- toJson $labels }}
{{- end }}

{{- /*
Returns the spec of the Prometheus that is to load our rules and monitors, as JSON. Both have to be in the same one. The more namespaces
a Prometheus looks at, the better: without a selector it only has its own, and with an empty selector it has all.
*/}}
{{- define "rook-clusterset.prometheus" }}
{{- $best := dict }}
{{- $widest := 0 }}
{{- range (lookup "monitoring.coreos.com/v1" "Prometheus" "" "").items }}
{{- if and (hasKey .spec "ruleSelector") (hasKey .spec "serviceMonitorSelector") }}
{{- $reach := hasKey .spec "ruleNamespaceSelector" | ternary (empty .spec.ruleNamespaceSelector | ternary 3 2) 1 }}
{{- if gt $reach $widest }}
{{- $best = .spec }}
{{- $widest = $reach }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $best }}
{{- end }}
