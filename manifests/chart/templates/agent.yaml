{{- if and .Values.enabled (not (include "rook-clusterset.manager" .)) }}
{{- include "rook-clusterset.validate-without-manager" . }}
{{- end }}
{{- if include "rook-clusterset.agent" . }}
{{- include "rook-clusterset.validate-agent" . }}
{{- $agent := .Values.agent }}
{{- $namespace := include "rook-clusterset.agent-namespace" . }}
{{- if $agent.pools }}
# Rook creates this Ceph user, and stores its key in the Secret rook-ceph-client-rook-clusterset-agent.
apiVersion: ceph.rook.io/v1
kind: CephClient
metadata:
  name: rook-clusterset-agent
  namespace: {{ quote $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  caps:
    mon: profile rbd
    osd: {{ include "rook-clusterset.rbd-caps" (concat $agent.pools (default list $agent.dataPools)) }}
    # The mgr keeps the snapshot schedules.
    mgr: {{ include "rook-clusterset.rbd-caps" $agent.pools }}
---
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset-agent
  namespace: {{ quote $namespace }}
  labels:
    {{- include "rook-clusterset.agent-labels" . | nindent 4 }}
spec:
  # The agent has no leader election, so an update stops the old pod first.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset-agent
  template:
    metadata:
      labels:
        {{- include "rook-clusterset.agent-labels-with" (list . (default dict .Values.podLabels)) | nindent 8 }}
      annotations:
        {{- toYaml (merge dict .Values.podAnnotations (dict "kubectl.kubernetes.io/default-container" "agent")) | nindent 8 }}
    spec:
      serviceAccountName: rook-clusterset-agent
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- with include "rook-clusterset.image-pull-secrets" . }}
      imagePullSecrets:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with $agent.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- if $agent.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" "affinity" }}
      {{- with get $agent $field }}
      {{ $field }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- with $agent.runAsUser }}
        # Ceph's image would run as root. Remove both IDs on OpenShift, which assigns its own.
        runAsUser: {{ int64 . }}
        runAsGroup: {{ int64 . }}
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The agent needs Ceph's libraries, so the program copies itself to where Ceph's image can run it.
        - name: copy
          image: {{ include "rook-clusterset.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - agent
            - --copy-to=/agent/rook-clusterset
          resources:
            {{- toYaml $agent.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: program
              mountPath: /agent
      containers:
        - name: agent
          image: {{ include "rook-clusterset.in-registry" (list . $agent.cephImage) }}
          imagePullPolicy: IfNotPresent
          command: [/agent/rook-clusterset]
          args:
            - agent
            - --namespace={{ $namespace }}
            {{- range $agent.pools }}
            - --pool={{ . }}
            {{- end }}
            - --period={{ $agent.period }}
            - --max-first-copies={{ int64 $agent.maxFirstCopies }}
            - --verify-interval={{ $agent.verify.interval }}
            - --verify-rate={{ $agent.verify.rate }}
            - --repair={{ $agent.repair }}
          ports:
            - name: metrics
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /healthz
              port: metrics
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /healthz
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            {{- toYaml $agent.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: program
              mountPath: /agent
              readOnly: true
            - name: local
              mountPath: /etc/agent/local
              readOnly: true
            - name: peer
              mountPath: /etc/agent/peer
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: program
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        {{- if $agent.pools }}
        # These Secrets aren't optional, so the pod waits until Rook has created the key.
        {{- else }}
        # The agent idles until `kubectl rook-clusterset connect` has created its CephClient. The kubelet then adds the key to the running pod.
        {{- end }}
        - name: local
          projected:
            sources:
              - secret:
                  name: rook-ceph-client-rook-clusterset-agent
                  {{- if not $agent.pools }}
                  optional: true
                  {{- end }}
                  items:
                    - key: userID
                      path: userID
                    - key: userKey
                      path: userKey
              - secret:
                  name: rook-ceph-config
                  {{- if not $agent.pools }}
                  optional: true
                  {{- end }}
                  items:
                    - key: mon_host
                      path: mon_host
        # `kubectl rook-clusterset connect` writes this Secret, and the kubelet then adds its files to the running pod.
        - name: peer
          secret:
            secretName: rook-clusterset-agent-peer
            optional: true
{{- end }}
