{{- /* Returns the annotations of a delegated Service as JSON. */}}
{{- define "rook-clusterset.load-balancer-annotations" }}
{{- $presets := dict "metallb" (dict "metallb.io/loadBalancerIPs" "{ip}") }}
{{- with .Values.range }}
{{- toJson (mergeOverwrite dict (get $presets .preset | default dict) .annotations) }}
{{- end }}
{{- end }}

{{- /* Returns the ranges of fallback Services as a JSON list, which is empty if they are off. */}}
{{- define "rook-clusterset.fallback-ranges" }}
{{- $ranges := list }}
{{- if ne (toString .Values.fallback.enabled) "false" }}
{{- $ranges = .Values.fallback.cidrs | default (ternary (list "242.0.0.0/8") list (empty .Values.range.cidrs)) }}
{{- end }}
{{- toJson $ranges }}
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
{{- with include "rook-clusterset.fallback-ranges" . | fromJsonArray }}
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

{{- /* Takes a list of ranges and one more range, and returns "true" if an entry of the list covers that range. */}}
{{- define "rook-clusterset.covers" }}
{{- $inner := include "rook-clusterset.range-bits" (last .) }}
{{- $isCovered := false }}
{{- range first . }}
{{- $isCovered = or $isCovered (hasPrefix (include "rook-clusterset.range-bits" .) $inner) }}
{{- end }}
{{- if $isCovered }}true{{ end }}
{{- end }}

{{- /* `helm template` doesn't see the cluster, so this only stops an installation or an upgrade. */}}
{{- define "rook-clusterset.validate-ranges-in-use" }}
{{- $fallback := include "rook-clusterset.fallback-ranges" . | fromJsonArray }}
{{- range $namespace := .Values.namespaces }}
{{- range (lookup "v1" "Service" $namespace "").items }}
{{- $address := dig "annotations" "rook-clusterset.io/address" "" .metadata }}
{{- if and (eq (dig "labels" "app" "" .metadata) "rook-clusterset-fallback") (regexMatch "^[0-9a-fA-F.:]+$" $address) }}
{{- if not (include "rook-clusterset.covers" (list $fallback (print $address "/" (ternary 128 32 (contains ":" $address))))) }}
{{- fail (printf "the fallback Service %s/%s keeps a daemon reachable at %s, but these values don't allow fallback Services for that address: set fallback.cidrs to a list that covers it, and leave fallback.enabled on" $namespace .metadata.name $address) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range (lookup "v1" "Namespace" "" "").items }}
{{- $range := dig "annotations" "rook-clusterset.io/cidr" "" .metadata }}
{{- if and (eq (dig "labels" "rook-clusterset.io/enabled" "" .metadata) "true") (regexMatch "^[0-9a-fA-F.:]+/[0-9]+$" $range) }}
{{- if not (include "rook-clusterset.covers" (list $.Values.range.cidrs $range)) }}
{{- fail (printf "namespace %s is enabled and has the range %s, but the value range.cidrs doesn't cover that range, so Rook couldn't replace a mon or add an OSD: add the range to the value. If no daemon uses the range, correct the namespace's annotation rook-clusterset.io/cidr or set it to an empty string instead" .metadata.name $range) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rook-clusterset.validate-ranges" }}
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
