{{- /* manifests/base/deployment.yaml in the repository has the reasons for the fixed settings. */}}
{{- if .Values.enabled }}
{{- include "rook-clusterset.validate" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  strategy:
    type: RollingUpdate
    rollingUpdate:
      # On the host network, an additional replica might find no node with free ports.
      maxUnavailable: {{ .Values.hostNetwork | ternary 1 0 }}
      maxSurge: {{ .Values.hostNetwork | ternary 0 1 }}
  template:
    metadata:
      labels:
        {{- include "rook-clusterset.labels-with" (list . .Values.podLabels) | nindent 8 }}
      annotations:
        {{- toYaml (merge dict .Values.podAnnotations (dict "kubectl.kubernetes.io/default-container" "manager")) | nindent 8 }}
    spec:
      serviceAccountName: rook-clusterset
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with include "rook-clusterset.image-pull-secrets" . }}
      imagePullSecrets:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      terminationGracePeriodSeconds: 45
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      # Without this, pods on the host network cannot resolve clusterset.local.
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: {{ include "rook-clusterset.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - manager
            {{- with .Values.ports }}
            {{- if ne (int .webhook) 9443 }}
            - --webhook-port={{ .webhook }}
            {{- end }}
            {{- if ne (int .metrics) 8443 }}
            - --metrics-bind-address=:{{ .metrics }}
            {{- end }}
            {{- if ne (int .health) 8081 }}
            - --health-probe-bind-address=:{{ .health }}
            {{- end }}
            {{- end }}
            {{- if .Values.webhookClientCA }}
            - --webhook-client-ca=/var/run/rook-clusterset/webhook-client-ca/ca.crt
            {{- end }}
            {{- range $flag, $value := .Values.flags }}
            - --{{ $flag }}={{ kindIs "slice" $value | ternary (join "," $value) (toJson $value | trimAll "\"") }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: GODEBUG
              value: memprofilerate=0
            - name: GOMAXPROCS
              value: "1"
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: webhook
              containerPort: {{ .Values.ports.webhook }}
            - name: metrics
              containerPort: {{ .Values.ports.metrics }}
            - name: health
              containerPort: {{ .Values.ports.health }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep:
                seconds: 10
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certs
              mountPath: /var/run/rook-clusterset/certs
              readOnly: true
            {{- if .Values.webhookClientCA }}
            - name: webhook-client-ca
              mountPath: /var/run/rook-clusterset/webhook-client-ca
              readOnly: true
            {{- end }}
      volumes:
        - name: certs
          secret:
            secretName: rook-clusterset-serving-cert
            items:
              - key: tls.crt
                path: tls.crt
              - key: tls.key
                path: tls.key
        {{- with .Values.webhookClientCA }}
        - name: webhook-client-ca
          configMap:
            name: {{ . }}
        {{- end }}
{{- end }}
