# With these values, the chart contains the same objects as install.yaml and agent.yaml, except for the Namespace. Since Kubernetes 1.36, it
# also contains those of keep-addresses.yaml: the policies that keep addresses and move a mon.

# A parent chart can use this value as the condition of the dependency. With false, the chart contains no objects.
enabled: true

# The manager is the two pods that give Ceph's daemons their global IPs. It comes with a webhook, CRDs and policies.
manager:
  # With false, the chart only installs the volume agent, and doesn't need cert-manager.
  enabled: true

# The volume agent keeps the PVCs of labelled namespaces mirrored to another cluster. It doesn't need global IPs.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/use/protect.md#install-the-volume-agent
agent:
  # Set it to false if you only need global IPs, or if the agent is installed separately.
  enabled: true
  # By default, `kubectl rook-clusterset connect` gives the agent its pools and its Ceph key. With a list such as [replicapool], the chart
  # creates the key, and the agent only looks after these pools.
  pools: []
  # Only with pools. The pools that their StorageClasses name in the dataPool parameter, such as erasure-coded ones.
  dataPools: []
  # The namespace of the CephCluster. The agent runs there, because it mounts Secrets that Rook writes. By default, an agent stays where it
  # is, and a new one goes to the entry of namespaces that has the CephCluster. If rook-ceph is one of several that have one, or with pools,
  # it goes to rook-ceph. If the chart can't tell, as with several namespaces under Argo CD, it asks you to set this value.
  namespace: ""
  # The agent uses Ceph's libraries from this image. Set it to spec.cephVersion.image of your CephCluster.
  cephImage: quay.io/ceph/ceph:v20.2.4
  # How often the agent looks at the volumes. The most is 2m, because the alert VolumeAgentMissing expects frequent rounds.
  period: 30s
  # How many volumes may make their first copy at the same time.
  maxFirstCopies: 3
  verify:
    # How long after a verification the next one of the same copy is due.
    interval: 168h
    # How many bytes a verification may read per second.
    rate: 20Mi
  # Repairs a copy that differs from its volume. With false, the agent only reports it.
  repair: true
  # With 200 volumes, the agent needs at most 160 MiB, and 15m of CPU while nothing changes. The limit is about three times as much, because
  # the agent also lists the other PVCs and the pods of the cluster.
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi
  priorityClassName: ""
  nodeSelector:
    kubernetes.io/os: linux
  tolerations: []
  affinity: {}
  # Use this if only the nodes can reach the Ceph daemons of both clusters. The agent then needs port 8080 of its node.
  hostNetwork: false
  # Ceph's image would run as root without this. Set it to null on OpenShift, which assigns a user itself.
  runAsUser: 65532

# The namespaces of your CephClusters, and that of Rook's operator if it is another one. rook-clusterset can only write there. They must
# exist before you install the chart, and nothing happens in them until they have the label rook-clusterset.io/enabled=true.
namespaces: [rook-ceph]

# Parent charts share these values between all charts.
global:
  # Replaces the registry in image.repository and agent.cephImage, for example registry.example.
  imageRegistry: ""
  # Names of Secrets, in addition to imagePullSecrets.
  imagePullSecrets: []

image:
  repository: ghcr.io/rook-clusterset/rook-clusterset
  # By default, this is the appVersion of the chart.
  tag: ""
  # For example sha256:... It overrides the tag.
  digest: ""
  pullPolicy: IfNotPresent
# For example [{name: registry}].
imagePullSecrets: []

# The number of the manager's pods. With one, there is no PodDisruptionBudget, because it would block the drain of the node. While that pod restarts, Rook cannot
# create mons and OSDs.
replicas: 2

# Do not set a CPU limit, because it would delay API requests. For measurements, see
# https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/reference/testing.md
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi

# Without the manager, Rook cannot create mons and OSDs, so evict other pods first. With "" or null, the pods have no priority class.
priorityClassName: system-cluster-critical
nodeSelector:
  kubernetes.io/os: linux
tolerations: []
affinity: {}
# Spreads the pods over the nodes that can run them, and if possible over zones. If only one node can run them, it gets both.
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    # With ScheduleAnyway, the scheduler would ignore this constraint on nodes that lack the zone label of the next one.
    whenUnsatisfiable: DoNotSchedule
    # Don't wait for a node that is cordoned or down, or has another taint that the pods don't tolerate.
    nodeTaintsPolicy: Honor
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: rook-clusterset
    # Without this, a rolling update also counts the old pods.
    matchLabelKeys: [pod-template-hash]
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: rook-clusterset
    matchLabelKeys: [pod-template-hash]

# Global IPs from a range of your own, without Submariner. This can expose Ceph, so a namespace must enable it too, with the annotation
# rook-clusterset.io/cidr.
range:
  # Ranges inside which a namespace may have its range, for example [10.200.0.0/16]. Without a range, the provider is off.
  cidrs: []
  # routed: rook-clusterset writes the status of the Services, and you route the range from the peer to any nodes.
  # delegated: the load balancer of the cluster serves the addresses.
  mode: routed
  # Only for delegated. Set it to metallb to get the annotation for MetalLB. For another load balancer, set annotations instead.
  # For examples, see https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/range.md
  preset: ""
  # Only for delegated. The loadBalancerClass of the Services. Without it, the default load balancer of the cluster serves them.
  class: ""
  # Only for delegated. Annotations of each Service, which override those of the preset. {ip} in a value becomes the address. If no value
  # contains {ip}, spec.loadBalancerIP requests the address.
  annotations: {}
  # Cluster, or Local for delegated. With Local, daemons see the addresses of clients, and each Service has a node port for health checks.
  externalTrafficPolicy: Cluster
  # The pod networks, if spec.podCIDRs of the nodes does not have them. Ranges must not overlap them, and source ranges must include them.
  podCIDRs: []

# With Submariner, fallback Services keep a daemon reachable inside this cluster if Globalnet no longer serves its address.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/submariner.md#fallback-services
fallback:
  # With false, there are no fallback Services, whatever cidrs says.
  enabled: true
  # The ranges in which they may serve addresses. An empty list stands for Globalnet's default pool, 242.0.0.0/8. If range.cidrs is set, an
  # empty list turns fallback Services off instead, because the range provider doesn't need them.
  cidrs: []

# The two MutatingAdmissionPolicies of keep-addresses.yaml. One keeps the addresses of daemons while the manager is down, and the other moves a
# mon. The chart contains them if Helm sees that the cluster serves their kind, which is the case since Kubernetes 1.36.
keepAddresses:
  # Includes both policies even if Helm does not see their kind, as with `helm template`. An older cluster rejects them.
  force: false

# Flags of `rook-clusterset manager` without the leading dashes, for example {log-level: debug, global-cidr: [242.0.0.0/16]}.
flags: {}
# Environment variables of the manager, for example [{name: HTTPS_PROXY, value: "http://proxy.example:3128"}].
extraEnv: []

# Labels for all objects and pods.
extraLabels: {}
podLabels: {}
podAnnotations: {}
serviceAccount:
  annotations: {}

# Use this if the control plane cannot reach pods. Each manager pod then needs its own node.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/install.md
hostNetwork: false
# With hostNetwork, these are ports of the node. The API servers must reach the port webhook.
ports:
  webhook: 9443
  metrics: 8082
  health: 8081

# Name of a ConfigMap whose key ca.crt has the CA for client certificates of API servers. If an API server has no such
# certificate, Rook cannot create mons and OSDs.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/reference/security.md
webhookClientCA: ""

# Only lets the API servers reach the webhook, and only namespaces with the label rook-clusterset.io/reads-metrics=true reach the metrics.
networkPolicy:
  enabled: false
  # Ranges from which the API servers reach pods, for example 10.0.0.0/28. With a wrong range, Rook cannot create mons and OSDs.
  apiServers: []

# ServiceMonitor, PrometheusRule and dashboard, for the manager and for the volume agent. The first two need the CRDs of the Prometheus
# operator.
# See https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/operate/monitoring.md
monitoring:
  # By default, they are installed if Helm sees these CRDs, which `helm template` doesn't. Set it to true or false to decide yourself.
  enabled: null
  # With {enabled: true} or {enabled: false}, one of them is installed or omitted, whatever monitoring.enabled says.
  serviceMonitor: {}
  prometheusRule: {}
  # Labels with which Prometheus selects ServiceMonitors and rules, for example {release: kube-prometheus-stack}. By default, Helm takes
  # them from the selectors of the cluster's Prometheus, which `helm template` and Argo CD can't see.
  labels: {}
  # ServiceAccount of Prometheus. It gets the right to find the pods.
  prometheus:
    namespace: monitoring
    serviceAccount: prometheus-k8s

# Adds the Namespace to the objects, for `helm template` and Argo CD. With `helm install`, use --create-namespace instead. Without the
# manager, nothing runs in that namespace, so this value has no effect.
createNamespace: false
