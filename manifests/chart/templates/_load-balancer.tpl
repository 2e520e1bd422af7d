{{- /* Returns the annotations of a delegated Service as JSON. */}}
{{- define "rook-clusterset.load-balancer-annotations" }}
{{- $presets := dict "metallb" (dict "metallb.io/loadBalancerIPs" "{ip}") }}
{{- with .Values.loadBalancer }}
{{- toJson (mergeOverwrite dict (get $presets .preset | default dict) .annotations) }}
{{- end }}
{{- end }}

{{- /* Returns the flags for the values loadBalancer and fallback, as a YAML list. */}}
{{- define "rook-clusterset.load-balancer-flags" }}
{{- $flags := list }}
{{- $annotations := include "rook-clusterset.load-balancer-annotations" . | fromJson }}
{{- with .Values.loadBalancer }}
{{- with .cidrs }}
{{- $flags = append $flags (print "--load-balancer-cidr=" (join "," .)) }}
{{- end }}
{{- if eq .mode "delegated" }}
{{- $flags = append $flags "--load-balancer-mode=delegated" }}
{{- end }}
{{- with .class }}
{{- $flags = append $flags (print "--load-balancer-class=" .) }}
{{- end }}
{{- range $key, $value := $annotations }}
{{- $flags = append $flags (printf "--load-balancer-annotation=%s=%s" $key $value) }}
{{- end }}
{{- if eq .externalTrafficPolicy "Local" }}
{{- $flags = append $flags "--load-balancer-traffic-policy=Local" }}
{{- end }}
{{- with .podCIDRs }}
{{- $flags = append $flags (print "--pod-cidr=" (join "," .)) }}
{{- end }}
{{- end }}
{{- with .Values.fallback.cidrs }}
{{- $flags = append $flags (print "--fallback-cidr=" (join "," .)) }}
{{- end }}
{{- toYaml $flags }}
{{- end }}

{{- /* Returns a CEL expression that is true if all addresses of the Service are in the given ranges. */}}
{{- define "rook-clusterset.address-in" }}
{{- if . }}
{{- printf "variables.addresses.all(a, isIP(a) && '%s'.split(',').exists(r, cidr(r).containsIP(a)))" (join "," .) | quote }}
{{- else }}
{{- quote "false" }}
{{- end }}
{{- end }}

{{- define "rook-clusterset.validate-load-balancer" }}
{{- if and (or .Values.loadBalancer.cidrs .Values.fallback.cidrs) (semverCompare "<1.31.0-0" .Capabilities.KubeVersion.Version) }}
{{- fail "loadBalancer.cidrs and fallback.cidrs need Kubernetes 1.31 or later, because a policy compares addresses with ranges: upgrade Kubernetes, or remove them" }}
{{- end }}
{{- with .Values.loadBalancer }}
{{- $local := eq .externalTrafficPolicy "Local" }}
{{- if and (not .cidrs) (or (eq .mode "delegated") .podCIDRs) }}
{{- fail "loadBalancer.cidrs is empty, so the other values of loadBalancer have no effect: set the ranges that namespaces may use" }}
{{- end }}
{{- if and (eq .mode "routed") (or .preset .class .annotations $local) }}
{{- fail "loadBalancer.preset, class, annotations and externalTrafficPolicy=Local are only for a load balancer of the cluster: set loadBalancer.mode=delegated, or remove them" }}
{{- end }}
{{- if eq .class "rook-clusterset.io/routed" }}
{{- fail "loadBalancer.class rook-clusterset.io/routed belongs to the routed mode: set the class of your load balancer, or none" }}
{{- end }}
{{- end }}
{{- end }}
