{{- /* Returns the annotations of a delegated Service as JSON. */}}
{{- define "rook-clusterset.load-balancer-annotations" }}
{{- $presets := dict "metallb" (dict "metallb.io/loadBalancerIPs" "{ip}") }}
{{- with .Values.range }}
{{- toJson (mergeOverwrite dict (get $presets .preset | default dict) .annotations) }}
{{- end }}
{{- end }}

{{- /* Returns the flags for the values range and fallback, as a YAML list. */}}
{{- define "rook-clusterset.range-flags" }}
{{- $flags := list }}
{{- $annotations := include "rook-clusterset.load-balancer-annotations" . | fromJson }}
{{- with .Values.range }}
{{- with .cidrs }}
{{- $flags = append $flags (print "--range-cidr=" (join "," .)) }}
{{- end }}
{{- if eq .mode "delegated" }}
{{- $flags = append $flags "--range-mode=delegated" }}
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

{{- /* Returns the IP family of a range, followed by its network bits. A range covers another one if its result is a prefix of the other's. */}}
{{- define "rook-clusterset.range-bits" }}
{{- $address := first (splitList "/" .) }}
{{- $bits := "" }}
{{- if contains ":" $address }}
{{- $missing := sub 8 (len (compact (splitList ":" $address))) }}
{{- range compact (splitList ":" (replace "::" (print ":" (repeat (int (max $missing 0)) "0:")) $address)) }}
{{- $bits = printf "%s%016b" $bits (int (print "0x" .)) }}
{{- end }}
{{- else }}
{{- range splitList "." $address }}
{{- $bits = printf "%s%08b" $bits (atoi .) }}
{{- end }}
{{- end }}
{{- printf "%d/%s" (len $bits) (trunc (atoi (last (splitList "/" .))) $bits) }}
{{- end }}

{{- /* `helm template` doesn't see the cluster, so this only stops an installation or an upgrade. */}}
{{- define "rook-clusterset.validate-ranges-in-use" }}
{{- range $namespace := ternary list .Values.namespaces (not (empty .Values.fallback.cidrs)) }}
{{- range (lookup "v1" "Service" $namespace "").items }}
{{- if eq (dig "labels" "app" "" .metadata) "rook-clusterset-fallback" }}
{{- fail (printf "the fallback Service %s/%s serves an address that a daemon advertises, but the value fallback.cidrs is empty: set the value again" $namespace .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- $range := dig "annotations" "rook-clusterset.io/cidr" "" .metadata }}
{{- if and (eq (dig "labels" "rook-clusterset.io/enabled" "" .metadata) "true") (regexMatch "^[0-9a-fA-F.:]+/[0-9]+$" $range) }}
{{- $isAllowed := false }}
{{- range $.Values.range.cidrs }}
{{- $isAllowed = or $isAllowed (hasPrefix (include "rook-clusterset.range-bits" .) (include "rook-clusterset.range-bits" $range)) }}
{{- end }}
{{- if not $isAllowed }}
{{- fail (printf "namespace %s is enabled and has the range %s, but the value range.cidrs doesn't cover that range, so Rook couldn't replace a mon or add an OSD: add the range to the value. If no daemon uses the range, correct the namespace's annotation rook-clusterset.io/cidr or set it to an empty string instead" .metadata.name $range) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rook-clusterset.validate-ranges" }}
{{- if and (or .Values.range.cidrs .Values.fallback.cidrs) (semverCompare "<1.31.0-0" .Capabilities.KubeVersion.Version) }}
{{- fail "range.cidrs and fallback.cidrs need Kubernetes 1.31 or later, because a policy compares addresses with ranges: upgrade Kubernetes, or remove them" }}
{{- end }}
{{- with .Values.range }}
{{- $local := eq .externalTrafficPolicy "Local" }}
{{- if and (not .cidrs) (or (eq .mode "delegated") .podCIDRs) }}
{{- fail "range.cidrs is empty, so the other values of range have no effect: set the ranges that namespaces may use" }}
{{- end }}
{{- if and (eq .mode "routed") (or .preset .class .annotations $local) }}
{{- fail "range.preset, class, annotations and externalTrafficPolicy=Local are only for a load balancer of the cluster: set range.mode=delegated, or remove them" }}
{{- end }}
{{- if eq .class "rook-clusterset.io/routed" }}
{{- fail "range.class rook-clusterset.io/routed belongs to the routed mode: set the class of your load balancer, or none" }}
{{- end }}
{{- end }}
{{- end }}
