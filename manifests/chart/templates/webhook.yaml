{{- if include "rook-clusterset.manager" . }}
# Except for the heartbeat, the webhooks only match objects with addresses of daemons, in namespaces that the installation names and
# that are enabled. Pods and ReplicaSets are not matched.
# Objects without a suitable label are matched by their name, which a request with generateName does not have.
#
# An update that changes no address does not need a webhook, so Rook can also write it while no replica runs. Mons are compared as sets,
# because Rook writes them in random order. keep-addresses.yaml restores the addresses of existing daemons before these conditions.
#
# The cost of such a comparison is the product of the two sizes, and the API server rejects the write if it exceeds a limit. So a text that
# is unchanged is not compared, and one that is too long is sent without a comparison.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: rook-clusterset
  labels:
    {{- include "rook-clusterset.guard-labels" . | nindent 4 }}
  annotations:
    # The CA comes from the Secret of the serving certificate, so both always match.
    cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/rook-clusterset-serving
    # AKS adds expressions to the namespaceSelector of each webhook without this annotation.
    admissions.enforcer/disabled: "true"
webhooks:
  # timeoutSeconds must be longer than --hold (20 s), for which a new daemon waits for its global IP.
  - name: deployments.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-deployment
        port: 443
    rules:
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [deployments]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: &enabled
      matchExpressions:
        - key: rook-clusterset.io/enabled
          operator: In
          values: ["true"]
        - key: kubernetes.io/metadata.name
          operator: In
          values: {{ toJson .Values.namespaces }}
    objectSelector:
      matchExpressions:
        - key: app
          operator: In
          values: [rook-ceph-mds, rook-ceph-mgr, rook-ceph-mon, rook-ceph-osd]
    matchConditions:
      - name: pod-network
        expression: "!object.spec.template.spec.?hostNetwork.orValue(false)"
      # kubectl-rook-ceph works on a stopped mon or OSD in a copy of its Deployment, which keeps the labels but only sleeps. The webhook would
      # let it pass, and `mons restore-quorum` creates it when the last good mon is already stopped. Older releases call it debug.
      - name: not-maintenance
        expression: "!object.metadata.?name.orValue('').matches('^rook-ceph-(mon|osd)-.+-(maintenance|debug)$')"
      # An update is sent if it changes the annotation "asked", except to next-update or by removing another value. It is also sent if it
      # changes the address flags. So labels, annotations and the updates of a daemon at its pod IP need no replica. exists() binds a name
      # to a value.
      - name: address-can-change
        expression: >-
          request.operation == 'CREATE' ? !(object.metadata.labels.app in ['rook-ceph-mds', 'rook-ceph-mgr']) :
          [[object, oldObject].map(o, o.metadata.?annotations[?'rook-clusterset.io/asked'].orValue(''))
          ].exists(asked, asked[0] != asked[1] && (asked[1] == 'next-update' || !(asked[0] in ['', 'next-update']))) ||
          [[object, oldObject].map(o, (o.spec.template.spec.containers + o.spec.template.spec.?initContainers.orValue([]))
            .filter(c, c.name in ['mds', 'mgr', 'mon', 'osd', 'init-mon-fs'])
            .map(c, c.?args.orValue([]).filter(a, a.matches('^--(public|cluster)[-_]') &&
              (!(c.name in ['mds', 'mgr']) || a.matches('^--public-addr=[0-9a-f:]')))))
          ].exists(flags, flags[0] != flags[1])
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can create the Service and the ServiceExport of a new daemon.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  - name: mon-endpoints.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-mon-endpoints
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mon-endpoints
        expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
      # Rook never writes white space, quotes or an empty entry, and can't read them either.
      - name: mons-differ
        expression: >-
          object.?data[?'data'].orValue('').matches('[^]0-9A-Za-z_=:.,[-]|^,|,,|,$') ||
          ['data', 'csi-cluster-config-json'].map(key, [object, oldObject].map(o, o.?data[?key].orValue('')))
          .exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||
            [texts.map(text, text.replace(',', '"').split('"').filter(mon, mon.matches('.:[0-9]+$')))
            ].exists(mons, !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can store the endpoints of the first mon, and the status of CephClusterAddresses.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  # Rook creates the mon endpoints at each reconcile, and updates them if they exist. The first list is empty, and a mon is added by an
  # update. So without a replica, a creation does no harm.
  - name: created-mon-endpoints.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-mon-endpoints
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mon-endpoints
        expression: has(request.name) && request.name == 'rook-ceph-mon-endpoints'
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    # The webhook can store the endpoints of the first mon, and the status of CephClusterAddresses.
    sideEffects: NoneOnDryRun
    timeoutSeconds: 30
    admissionReviewVersions: [v1]
  - name: ceph-config.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-ceph-config
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [secrets]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: ceph-config
        expression: has(request.name) && request.name == 'rook-ceph-config'
      # The update is sent if mon_host has an entry that the stored one lacks. _mon-host.tpl in the chart explains the expression.
      - name: mons-differ
        expression: >-
          request.operation == 'CREATE' ||
          [[object, oldObject].map(o, o.?data[?'mon_host'].orValue(''))
          ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 2048) ||
            [texts.map(text, {{ include "rook-clusterset.cel.bits-of-base64" "text" }})
              .map(bits, {{ include "rook-clusterset.cel.mon-host-entries" "bits" }})
            ].exists(mons, !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: active-mons.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-active-mons
        port: 443
    rules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        resources: [endpointslices]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: active-mons
        expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4', 'rook-ceph-active-mons-ipv6']
      - name: mons-differ
        expression: >-
          [[object, oldObject].map(o, optional.ofNonZeroValue(o.endpoints).orValue([]))
          ].exists(e, e.exists(endpoints, endpoints.size() > 5) ||
            !e[0].all(now, now.addresses.all(a, e[1].exists(before, a in before.addresses))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Like the mon endpoints, which Rook writes before, they are created at each reconcile.
  - name: created-active-mons.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-active-mons
        port: 443
    rules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        resources: [endpointslices]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: active-mons
        expression: has(request.name) && request.name in ['rook-ceph-active-mons-ipv4', 'rook-ceph-active-mons-ipv6']
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: csi-config.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-csi-config
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: csi-config
        expression: has(request.name) && request.name == 'rook-ceph-csi-config'
      # Rook creates it with an empty list at each start.
      - name: mons-differ
        expression: >-
          [[object, oldObject].map(o, o == null ? '' : o.?data[?'csi-cluster-config-json'].orValue(''))
          ].exists(texts, texts[0] != texts[1] && (texts.exists(text, text.size() > 32768) ||
            [texts.map(text, text.findAll('[^"]+:[0-9]+"'))
            ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1], mons[0]))))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  - name: ceph-connections.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-ceph-connection
        port: 443
    rules:
      - apiGroups: [csi.ceph.io]
        # The webhook only reads one field, which all versions have.
        apiVersions: ["*"]
        resources: [cephconnections]
        operations: [CREATE, UPDATE]
        scope: Namespaced
    namespaceSelector: *enabled
    matchConditions:
      - name: mons-differ
        expression: >-
          request.operation == 'CREATE' ||
          [[object, oldObject].map(o, o.?spec.?monitors.orValue([]))
          ].exists(mons, mons.exists(list, list.size() > 500) || !sets.contains(mons[1], mons[0]))
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Rook requests a ClusterIP only for a lost Service. If it is a global IP and no replica runs, the API server rejects the Service.
  - name: mon-services.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-mon-service
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [services]
        operations: [CREATE]
        scope: Namespaced
    namespaceSelector: *enabled
    objectSelector:
      matchLabels:
        app: rook-ceph-mon
    matchConditions:
      - name: requests-address
        expression: has(object.spec.clusterIP)
    failurePolicy: Ignore
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
  # Each replica tests with a dry run whether the API server can call the webhook, for the alert RookClustersetManagerUnhealthy. With
  # Fail, the replica gets the cause of a failed call. No write that is stored matches.
  - name: heartbeat.rook-clusterset.io
    clientConfig:
      service:
        name: rook-clusterset-webhook
        namespace: {{ .Release.Namespace }}
        path: /mutate-heartbeat
        port: 443
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps]
        operations: [UPDATE]
        scope: Namespaced
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}
    objectSelector:
      matchLabels:
        rook-clusterset.io/heartbeat: sent
    matchConditions:
      - name: dry-run
        expression: request.dryRun
    failurePolicy: Fail
    matchPolicy: Equivalent
    reinvocationPolicy: IfNeeded
    sideEffects: None
    timeoutSeconds: 10
    admissionReviewVersions: [v1]
{{- end }}
