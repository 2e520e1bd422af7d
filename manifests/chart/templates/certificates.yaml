{{- if include "rook-clusterset.manager" . }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: rook-clusterset-selfsigned
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: rook-clusterset-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: rook-clusterset-ca
  secretName: rook-clusterset-ca
  duration: 87600h
  renewBefore: 8760h
  privateKey:
    algorithm: ECDSA
    size: 256
    # A renewed CA keeps its key, so that existing serving certificates remain valid. With a new key, the API server would reject each
    # replica until the kubelet has updated the Secret in its pod.
    rotationPolicy: Never
  usages: [cert sign, crl sign, digital signature]
  issuerRef:
    name: rook-clusterset-selfsigned
    kind: Issuer
    group: cert-manager.io
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: rook-clusterset-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  ca:
    secretName: rook-clusterset-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: rook-clusterset-serving
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  secretName: rook-clusterset-serving-cert
  dnsNames: [rook-clusterset-webhook.{{ .Release.Namespace }}.svc]
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  usages: [digital signature, server auth]
  issuerRef:
    name: rook-clusterset-ca
    kind: Issuer
    group: cert-manager.io
{{- end }}
