{{- /* controller-gen writes the file from api/v1alpha1. */}}
{{- if include "rook-clusterset.manager" . }}
{{- $crd := .Files.Get "files/rook-clusterset.io_cephclusteraddresses.yaml" | fromYaml }}
{{- $_ := set $crd.metadata "labels" (include "rook-clusterset.labels" . | fromYaml) }}
{{ toYaml $crd }}
{{- end }}
