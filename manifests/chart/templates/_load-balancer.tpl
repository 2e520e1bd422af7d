{{- /* Returns the annotations of a delegated Service as JSON. README.md says which presets were tested. */}}
{{- define "rook-clusterset.load-balancer-annotations" }}
{{- $presets := dict
  "metallb" (dict "metallb.io/loadBalancerIPs" "{ip}")
  "cilium" (dict "lbipam.cilium.io/ips" "{ip}")
  "calico" (dict "projectcalico.org/loadBalancerIPs" "[\"{ip}\"]")
  "kube-vip" (dict "kube-vip.io/loadbalancerIPs" "{ip}" "kube-vip.io/allow-reconcile-without-endpoints" "true")
  "gke-internal" (dict "networking.gke.io/load-balancer-type" "Internal")
  "azure-internal" (dict
    "service.beta.kubernetes.io/azure-load-balancer-internal" "true"
    "service.beta.kubernetes.io/azure-load-balancer-ipv4" "{ip}") }}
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
{{- include "rook-clusterset.validate-preset" . }}
{{- end }}
{{- end }}

{{- /* Fails if the load balancer of the preset cannot serve the Services. The argument is the value loadBalancer. */}}
{{- define "rook-clusterset.validate-preset" }}
{{- $local := eq .externalTrafficPolicy "Local" }}
{{- if and (eq .preset "kube-vip") $local }}
{{- fail "with externalTrafficPolicy=Local, kube-vip gives no address to a Service without pods, so no daemon could start: set loadBalancer.externalTrafficPolicy=Cluster" }}
{{- end }}
{{- if and (eq .preset "cilium") (eq .class "io.cilium/l2-announcer") $local }}
{{- fail "on layer 2, Cilium can announce an address from a node without the daemon, and with externalTrafficPolicy=Local this node drops the traffic: set loadBalancer.externalTrafficPolicy=Cluster" }}
{{- end }}
{{- /* Annotations can redirect the probe, but only for ports that they name, and the ports of an OSD are configurable. */}}
{{- if and (eq .preset "azure-internal") (not $local) }}
{{- fail "with externalTrafficPolicy=Cluster, Azure probes the node ports of a Service, but the Services of the daemons have none: set loadBalancer.externalTrafficPolicy=Local" }}
{{- end }}
{{- if and (eq .preset "azure-internal") .class }}
{{- fail "Azure ignores a Service that has a class: remove loadBalancer.class" }}
{{- end }}
{{- /* The classes of MetalLB and kube-vip are configurable. */}}
{{- $classesByPreset := dict
  "cilium" (list "io.cilium/bgp-control-plane" "io.cilium/l2-announcer")
  "calico" (list "calico")
  "gke-internal" (list "networking.gke.io/l4-regional-internal") }}
{{- $classes := get $classesByPreset .preset | default list }}
{{- if and .class $classes (not (has .class $classes)) }}
{{- fail (printf "the load balancer of the preset %s ignores Services of the class %s: remove loadBalancer.class, or set it to %s" .preset .class (join " or " $classes)) }}
{{- end }}
{{- /* For IPv6, GKE does not accept spec.loadBalancerIP, and Azure sends the traffic to node ports. */}}
{{- if has .preset (list "gke-internal" "azure-internal") }}
{{- range .cidrs }}
{{- if contains ":" . }}
{{- fail (printf "the preset %s supports only IPv4: remove %s from loadBalancer.cidrs, or use loadBalancer.mode=routed without a preset" $.preset .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
