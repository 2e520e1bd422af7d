apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-clusterset
  namespace: rook-clusterset
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: rook-clusterset
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rook-clusterset
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: rook-clusterset
      automountServiceAccountToken: true
      enableServiceLinks: false
      # Without a replica, Rook cannot create mons and OSDs. availability.yaml has the quota for this class.
      priorityClassName: system-cluster-critical
      # 10 s for preStop, and up to 30 s in which the manager stops.
      terminationGracePeriodSeconds: 45
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          # A cluster with one node also gets both replicas.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: rook-clusterset
          # Without this, a rolling update also counts the old replicas.
          matchLabelKeys: [pod-template-hash]
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: rook-clusterset
          matchLabelKeys: [pod-template-hash]
      securityContext:
        # There is no runAsUser, because OpenShift sets its own. The image has user 65532.
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: rook-clusterset
          imagePullPolicy: IfNotPresent
          args: [manager]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The memory profile is not used. Without it, the process needs 1 MiB less.
            - name: GODEBUG
              value: memprofilerate=0
            # The process mostly waits. With a thread for each core of the node, it needs more CPU time and more memory.
            - name: GOMAXPROCS
              value: "1"
            # Near the memory limit, Go collects garbage more often, so that the container is not killed.
            - name: GOMEMLIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
          ports:
            - name: webhook
              containerPort: 9443
            - name: metrics
              containerPort: 8443
            - name: health
              containerPort: 8081
          # It does not check the certificate or the API server, because a restart would not solve such a problem.
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
          # Checks the certificate, the caches and the CA in the webhook configuration.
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
            requests:
              cpu: 50m
              memory: 64Mi
            # There is no CPU limit, because a throttled webhook delays API requests.
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: certs
              mountPath: /var/run/rook-clusterset/certs
              readOnly: true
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
