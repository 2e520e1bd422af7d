{{- /* These objects exist only during `helm uninstall`, which stops if the Job fails. */}}
{{- define "rook-clusterset.uninstall-check-metadata" -}}
name: rook-clusterset-uninstall-check
labels:
  {{- include "rook-clusterset.labels" . | nindent 2 }}
annotations:
  helm.sh/hook: pre-delete
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if and .Values.enabled (dig "enabled" true (default dict .Values.uninstallCheck)) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace }}
  {{- include "rook-clusterset.uninstall-check-metadata" . | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "rook-clusterset.uninstall-check-metadata" . | nindent 2 }}
rules:
  - apiGroups: [ceph.rook.io]
    resources: [cephclusters]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [list]
  - apiGroups: [rook-clusterset.io]
    resources: [monmoves]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "rook-clusterset.uninstall-check-metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rook-clusterset-uninstall-check
subjects:
  - kind: ServiceAccount
    name: rook-clusterset-uninstall-check
    namespace: {{ .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  namespace: {{ .Release.Namespace }}
  {{- include "rook-clusterset.uninstall-check-metadata" . | nindent 2 }}
    helm.sh/hook-weight: "1"
    # The log has the cause, and how to override the check.
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 180
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels:
        {{- /* With the name of the replicas, the Services and the PodDisruptionBudget would select this pod. */}}
        {{- $own := dict "app.kubernetes.io/name" "rook-clusterset-uninstall-check" }}
        {{- include "rook-clusterset.labels-with" (list . (merge $own .Values.podLabels)) | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: rook-clusterset-uninstall-check
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with include "rook-clusterset.image-pull-secrets" . }}
      imagePullSecrets:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: check
          image: {{ include "rook-clusterset.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # The wait is for API servers that do not know the new binding yet.
          args: [check, --uninstall, --helm-hook, --wait=4s]
          {{- with .Values.extraEnv }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
{{- end }}
