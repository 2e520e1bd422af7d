{{- /*
These parts of a CEL expression split mon_host of Secret rook-ceph-config into one entry for each mon:

  [v2:242.0.0.1:3300,v1:242.0.0.1:6789],[v2:242.0.0.2:3300,v1:242.0.0.2:6789]

Rook writes the entries in random order at each reconcile. If each such write needed the webhook, Rook could not reconcile while no replica
runs. But CEL sees the values of a Secret in base64, and Kubernetes gives it no function to decode that. The entries are only compared, so
any encoding in which they can be split will do. Base64 itself does not, because its characters overlap the bytes. Bits do.
docs/decisions/007-compare-mon-host-in-cel.md has the alternatives.
*/}}

{{- /* Returns an expression for the bits of the base64 text in the named variable, as a string of 0 and 1. Each character has six. */}}
{{- define "rook-clusterset.cel.bits-of-base64" }}
{{- $alphabet := "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/" }}
{{- $digits := list }}
{{- range list 32 16 8 4 2 1 }}
{{- $digits = append $digits (printf "string(sextet / %d %% 2)" .) }}
{{- end }}
{{- printf "%s.split('').filter(c, c != '=').map(c, '%s'.indexOf(c)).map(sextet, %s).join('')" . $alphabet (join " + " $digits) }}
{{- end }}

{{- /*
Returns an expression for the entries in the named variable, which has the bits of mon_host. The bits after the last whole byte are padding.
With "]," before the text and ",[" after it, the separator "],[" surrounds every entry, so an entry is the same at each position.
*/}}
{{- define "rook-clusterset.cel.mon-host-entries" }}
{{- $close := printf "%08b" 0x5d }}{{/* ] */}}
{{- $comma := printf "%08b" 0x2c }}{{/* , */}}
{{- $open := printf "%08b" 0x5b }}{{/* [ */}}
{{- $bytes := printf "%s.substring(0, %s.size() / 8 * 8)" . . }}
{{- printf "('%s%s' + %s + '%s%s').split('%s%s%s')" $close $comma $bytes $comma $open $close $comma $open }}
{{- end }}
