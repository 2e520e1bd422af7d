{{- if include "rook-clusterset.manager" . }}
{{- include "rook-clusterset.validate" . }}
{{- include "rook-clusterset.validate-ranges" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset
  namespace: {{ .Release.Namespace }}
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
      # Without a replica, Rook cannot create mons and OSDs.
      priorityClassName: {{ . }}
      {{- end }}
      # 10 s for preStop, and up to 30 s in which the manager stops.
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
        # There is no runAsUser, because OpenShift sets its own. The image has user 65532.
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: {{ include "rook-clusterset.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - manager
            - --rook-namespaces={{ join "," .Values.namespaces }}
            {{- with .Values.ports }}
            {{- if ne (int .webhook) 9443 }}
            - --webhook-port={{ .webhook }}
            {{- end }}
            {{- if ne (int .metrics) 8082 }}
            - --metrics-bind-address=:{{ .metrics }}
            {{- end }}
            {{- if ne (int .health) 8081 }}
            - --health-probe-bind-address=:{{ .health }}
            {{- end }}
            {{- end }}
            {{- if .Values.webhookClientCA }}
            - --webhook-client-ca=/var/run/rook-clusterset/webhook-client-ca/ca.crt
            {{- end }}
            {{- range include "rook-clusterset.range-flags" . | fromYamlArray }}
            - {{ quote . }}
            {{- end }}
            {{- range $flag, $value := .Values.flags }}
            - --{{ $flag }}={{ kindIs "slice" $value | ternary (join "," $value) (toJson $value | trimAll "\"") }}
            {{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            # A failed connection to a daemon is reported with the node from which it was made.
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            # The heap grows by half before the next collection, instead of doubling.
            - name: GOGC
              value: "50"
            # The process mostly waits. With a thread for each core of the node, it needs more CPU time and more memory.
            - name: GOMAXPROCS
              value: "1"
            # Near the memory limit, Go collects garbage more often, so that the container is not killed.
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
                  # Without a divisor, the API server stores "0", and Argo CD never considers the Deployment synced.
                  divisor: "1"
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
          # It does not check the certificate or the API server, because a restart would not solve such a problem.
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          # It checks the certificate, the caches and the CA in the webhook configuration.
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # API servers still call the replica until all nodes have the new endpoints.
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
        # The Secret is not optional. So the pod waits until cert-manager has issued the certificate.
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
