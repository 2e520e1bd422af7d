{{- if include "rook-clusterset.manager" . }}
# While the webhook holds a write of Rook, the write occupies a seat of its priority level in the API server. rook-clusterset has its own
# level, because its requests end these holds and must not queue behind them.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: rook-clusterset
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  type: Limited
  limited:
    # The controllers of Kubernetes have 40 (workload-high). With 10, each request of rook-clusterset waited for 0.4 s while 200 OSDs
    # were created. Seats are not lent, because a held write would occupy them until its hold ends.
    nominalConcurrencyShares: 30
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing:
        queues: 8
        handSize: 2
        queueLengthLimit: 100
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: rook-clusterset
  labels:
    {{- include "rook-clusterset.labels" . | nindent 4 }}
spec:
  priorityLevelConfiguration:
    name: rook-clusterset
  # This must be less than 9000, the value of the FlowSchema service-accounts.
  matchingPrecedence: 900
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            namespace: {{ .Release.Namespace }}
            name: rook-clusterset
      resourceRules:
        - apiGroups: ["*"]
          resources: ["*"]
          verbs: ["*"]
          clusterScope: true
          namespaces: ["*"]
      nonResourceRules:
        - nonResourceURLs: ["*"]
          verbs: ["*"]
{{- end }}
