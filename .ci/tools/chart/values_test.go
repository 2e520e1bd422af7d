package chart

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

const (
	deployment        = "Deployment/rook-clusterset"
	defaultNamespaces = "--rook-namespaces=rook-ceph"
	defaultFallback   = "--fallback-cidr=242.0.0.0/8"
)

// YAML would read two of the names as a number and a boolean.
func TestNamespacesSetTheFlagTheRoleBindingsAndTheSelectors(t *testing.T) {
	names := []any{"ceph-a", "123", "true"}
	found := rendered(t, `namespaces: [ceph-a, "123", "true"]`)
	require.Equal(t, []any{"manager", "--rook-namespaces=ceph-a,123,true", defaultFallback}, found.manager(t, "args"))
	var bound []any
	for key, object := range found {
		require.NotEqual(t, "Namespace", object["kind"])
		if strings.HasPrefix(key, "RoleBinding/rook-clusterset-writer") {
			bound = append(bound, found.at(t, key, "metadata", "namespace"))
		}
	}
	require.ElementsMatch(t, names, bound)
	byName := func(operator string) map[string]any {
		return map[string]any{"key": "kubernetes.io/metadata.name", "operator": operator, "values": names}
	}
	require.Contains(t, found.at(t, "ValidatingAdmissionPolicy/rook-clusterset-other-namespaces",
		"spec", "matchConstraints", "namespaceSelector", "matchExpressions"), byName("NotIn"))
	for _, h := range found.at(t, "MutatingWebhookConfiguration/rook-clusterset", "webhooks").([]any) {
		if hook := h.(map[string]any); hook["name"] != "heartbeat.rook-clusterset.io" {
			require.Contains(t, hook["namespaceSelector"].(map[string]any)["matchExpressions"], byName("In"))
		}
	}
}

func TestFlagsAreGivenToTheManager(t *testing.T) {
	found := rendered(t,
		`{flags: {global-cidr: [242.0.0.0/16, 242.1.0.0/16], dns-without-cluster-id: false, max-held: 1000000}}`)
	require.Equal(
		t, []any{
			"manager", defaultNamespaces, defaultFallback,
			"--dns-without-cluster-id=false", "--global-cidr=242.0.0.0/16,242.1.0.0/16",
			"--max-held=1000000",
		}, found.manager(t, "args"))
}

func TestTheImageIsNamedByItsDigestWhereThereIsOne(t *testing.T) {
	const digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	require.Equal(t, "mirror.example/rook-clusterset:v9",
		rendered(t, `{image: {repository: mirror.example/rook-clusterset, tag: v9}}`).manager(t, "image"))
	require.Equal(t, "mirror.example/rook-clusterset@"+digest,
		rendered(t, `{image: {repository: mirror.example/rook-clusterset, tag: v9, digest: "`+digest+`"}}`).manager(t,
			"image"))
}

func TestAParentChartSetsTheRegistryAndItsSecrets(t *testing.T) {
	for repository, want := range map[string]string{
		"ghcr.io/rook-clusterset/rook-clusterset": "mirror.example:5000/rook-clusterset/rook-clusterset:v9",
		"localhost/rook-clusterset":               "mirror.example:5000/rook-clusterset:v9",
		"rook-clusterset/rook-clusterset":         "mirror.example:5000/rook-clusterset/rook-clusterset:v9",
	} {
		require.Equal(t, want,
			rendered(t,
				`{global: {imageRegistry: "mirror.example:5000"}, image: {tag: v9, repository: `+repository+
					`}}`).manager(t, "image"))
	}
	found := rendered(t,
		`{global: {imagePullSecrets: [mirror, {name: other}]}, imagePullSecrets: [{name: mirror}, {name: own}]}`)
	require.Equal(t,
		[]any{map[string]any{"name": "mirror"}, map[string]any{"name": "other"}, map[string]any{"name": "own"}},
		found.at(t, deployment, "spec", "template", "spec", "imagePullSecrets"),
		"the API server rejects a name that occurs twice")
	require.Equal(t, rendered(t, ""), rendered(t, `{global: {imageRegistry: null, imagePullSecrets: null}}`))
}

func TestADisabledChartHasNoObjects(t *testing.T) {
	found, err := install(t, chartDir, namespace,
		`{enabled: false, createNamespace: true, monitoring: {enabled: true}, networkPolicy: {enabled: true, `+
			`apiServers: [10.0.0.0/28]}}`,
		"admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
	require.NoError(t, err)
	require.Empty(t, found)
}

func TestASingleReplicaKeepsNoNodeFromBeingDrained(t *testing.T) {
	found := rendered(t, `{replicas: 1}`)
	require.EqualValues(t, 1, found.at(t, deployment, "spec", "replicas"))
	require.NotContains(t, found, "PodDisruptionBudget/rook-clusterset")
	require.Contains(t, rendered(t, `{replicas: 3}`), "PodDisruptionBudget/rook-clusterset")
}

func TestOnTheHostNetworkEachReplicaHasANodeAndItsPorts(t *testing.T) {
	found := rendered(t,
		`{hostNetwork: true, createNamespace: true, ports: {webhook: 10443, metrics: 10444, health: 10445}}`)
	pod := []string{"spec", "template", "spec"}
	require.Equal(t, true, found.at(t, deployment, append(pod, "hostNetwork")...))
	require.Equal(t, "ClusterFirstWithHostNet", found.at(t, deployment, append(pod, "dnsPolicy")...), "DNS is a source")
	require.Equal(t, map[string]any{"maxUnavailable": float64(1), "maxSurge": float64(0)},
		found.at(t, deployment, "spec", "strategy", "rollingUpdate"))
	require.Equal(t,
		[]any{
			"manager", defaultNamespaces, "--webhook-port=10443", "--metrics-bind-address=:10444",
			"--health-probe-bind-address=:10445", defaultFallback,
		},
		found.manager(t, "args"))
	ports := map[string]any{}
	for _, port := range found.manager(t, "ports").([]any) {
		ports[port.(map[string]any)["name"].(string)] = port.(map[string]any)["containerPort"]
	}
	require.Equal(t, map[string]any{"webhook": float64(10443), "metrics": float64(10444), "health": float64(10445)},
		ports)
	require.Equal(t, "privileged",
		found.at(t, "Namespace/rook-clusterset", "metadata", "labels", "pod-security.kubernetes.io/enforce"))
}

func TestExtraLabelsAreOnEveryObjectAndOnThePodsAndSelectNothing(t *testing.T) {
	found := rendered(
		t, `{extraLabels: {team: storage}, createNamespace: true, networkPolicy: {enabled: true, apiServers: `+
			`[10.0.0.0/28]}, agent: {enabled: false}}`)
	require.Len(t, found, len(shipped(t))+1)
	for key := range found {
		require.Equal(t, "storage", found.at(t, key, "metadata", "labels", "team"), key)
		require.Equal(t, "rook-clusterset", found.at(t, key, "metadata", "labels", "app.kubernetes.io/name"), key)
	}
	require.Equal(t, "storage", found.at(t, deployment, "spec", "template", "metadata", "labels", "team"))
	require.Equal(t, map[string]any{"app.kubernetes.io/name": "rook-clusterset"},
		found.at(t, deployment, "spec", "selector", "matchLabels"))
}

func TestTheNetworkPolicyLetsTheAPIServersIn(t *testing.T) {
	found := rendered(t, `{networkPolicy: {enabled: true, apiServers: [10.0.0.0/28, 10.0.1.0/28]}}`)
	ingress := found.at(t, "NetworkPolicy/rook-clusterset", "spec", "ingress").([]any)
	require.Equal(t, []any{
		map[string]any{"ipBlock": map[string]any{"cidr": "10.0.0.0/28"}},
		map[string]any{"ipBlock": map[string]any{"cidr": "10.0.1.0/28"}},
	}, ingress[0].(map[string]any)["from"])
}

func TestTheCAOfClientCertificatesIsMounted(t *testing.T) {
	found := rendered(t, `{webhookClientCA: api-servers}`)
	require.Contains(t, found.manager(t, "args"),
		"--webhook-client-ca=/var/run/rook-clusterset/webhook-client-ca/ca.crt")
	require.Contains(t, found.manager(t, "volumeMounts"), map[string]any{
		"name": "webhook-client-ca", "mountPath": "/var/run/rook-clusterset/webhook-client-ca", "readOnly": true,
	})
	require.Contains(t, found.at(t, deployment, "spec", "template", "spec", "volumes"),
		map[string]any{"name": "webhook-client-ca", "configMap": map[string]any{"name": "api-servers"}})
}

func TestMonitoringIsWhatThePrometheusOperatorReads(t *testing.T) {
	found := rendered(
		t, `{monitoring: {enabled: true, labels: {release: stack}, prometheus: {namespace: metrics, serviceAccount: `+
			`stack}}}`)
	monitor, rule := &monitoringv1.ServiceMonitor{}, &monitoringv1.PrometheusRule{}
	for key, into := range map[string]any{
		"ServiceMonitor/rook-clusterset": monitor, "PrometheusRule/rook-clusterset": rule,
	} {
		require.Equal(t, "stack", found.at(t, key, "metadata", "labels", "release"))
		text, err := yaml.Marshal(found[key])
		require.NoError(t, err)
		require.NoError(t, yaml.UnmarshalStrict(text, into), "a field that does not exist is an error")
	}
	require.Equal(t,
		found.at(t, "Service/rook-clusterset-metrics", "metadata", "labels", "app.kubernetes.io/component"),
		monitor.Spec.Selector.MatchLabels["app.kubernetes.io/component"])
	require.Len(t, rule.Spec.Groups, 3)
	require.Equal(t, []any{map[string]any{"kind": "ServiceAccount", "namespace": "metrics", "name": "stack"}},
		found.at(t, "RoleBinding/rook-clusterset-prometheus", "subjects"))
	dashboard, err := os.ReadFile("../../../manifests/chart/files/dashboard.json")
	require.NoError(t, err)
	require.Equal(t, string(dashboard),
		found.at(t, "ConfigMap/rook-clusterset-dashboard", "data", "rook-clusterset.json"))
}

func TestTheServiceMonitorScrapesPlainHTTPWithoutCredentials(t *testing.T) {
	found := rendered(t, `{monitoring: {enabled: true}}`)
	text, err := yaml.Marshal(found["ServiceMonitor/rook-clusterset"])
	require.NoError(t, err)
	monitor := &monitoringv1.ServiceMonitor{}
	require.NoError(t, yaml.UnmarshalStrict(text, monitor))
	require.Equal(t, []monitoringv1.Endpoint{{Port: "metrics", Interval: "30s", HonorLabels: true}},
		monitor.Spec.Endpoints)
}

func TestWhereAndHowPodsAreScheduled(t *testing.T) {
	found := rendered(
		t, `{priorityClassName: storage, affinity: {nodeAffinity: {}}, topologySpreadConstraints: [], extraEnv: `+
			`[{name: GODEBUG, value: b}], nodeSelector: {storage: "true"}, tolerations: [{key: storage, operator: `+
			`Exists}], imagePullSecrets: [{name: mirror}], resources: {limits: {memory: 1Gi}}}`)
	pod := []string{"spec", "template", "spec"}
	require.Equal(t, map[string]any{"kubernetes.io/os": "linux", "storage": "true"},
		found.at(t, deployment, append(pod, "nodeSelector")...))
	require.Equal(t, []any{map[string]any{"key": "storage", "operator": "Exists"}},
		found.at(t, deployment, append(pod, "tolerations")...))
	require.Equal(t, []any{map[string]any{"name": "mirror"}},
		found.at(t, deployment, append(pod, "imagePullSecrets")...))
	require.Equal(t, "storage", found.at(t, deployment, append(pod, "priorityClassName")...))
	require.NotContains(t, found, "ResourceQuota/rook-clusterset", "only system priority classes need it")
	require.Equal(t, map[string]any{"nodeAffinity": map[string]any{}},
		found.at(t, deployment, append(pod, "affinity")...))
	require.NotContains(t, found.at(t, deployment, pod...), "topologySpreadConstraints")
	require.Contains(t, found.manager(t, "env"), map[string]any{"name": "GODEBUG", "value": "b"})
	require.Equal(t, map[string]any{
		"requests": map[string]any{"cpu": "50m", "memory": "64Mi"}, "limits": map[string]any{"memory": "1Gi"},
	}, found.manager(t, "resources"))
}

func TestPodsCanHaveNoPriorityClass(t *testing.T) {
	for _, values := range []string{`{priorityClassName: null}`, `{priorityClassName: ""}`} {
		found := rendered(t, values)
		require.NotContains(t, found.at(t, deployment, "spec", "template", "spec"), "priorityClassName", values)
		require.NotContains(t, found, "ResourceQuota/rook-clusterset", values)
	}
}

func TestServiceMonitorAndRulesHaveTheirOwnSwitches(t *testing.T) {
	for name, kinds := range map[string][]string{
		"serviceMonitor": {
			"ServiceMonitor/rook-clusterset", "Role/rook-clusterset-prometheus",
			"RoleBinding/rook-clusterset-prometheus",
		},
		"prometheusRule": {"PrometheusRule/rook-clusterset"},
	} {
		without, alone := rendered(t, withoutAgent+`monitoring: {enabled: true}`), rendered(t, withoutAgent)
		for _, kind := range kinds {
			require.Contains(t, without, kind)
			alone[kind] = without[kind]
			delete(without, kind)
		}
		require.Equal(t, without, rendered(t, withoutAgent+`monitoring: {enabled: true, `+name+`: {enabled: false}}`))
		require.Equal(t, alone, rendered(t, withoutAgent+`monitoring: {`+name+`: {enabled: true}}`))
	}
}

func TestPlainManifestsHaveAllMonitoringObjects(t *testing.T) {
	plain := rendered(t, "")
	for _, name := range []string{"monitoring.yaml", "agent-monitoring.yaml"} {
		maps.Copy(plain, parse(t, manifest(t, name)))
	}
	require.Equal(t, rendered(t, "monitoring: {enabled: true}"), plain)
}

func TestNetworkPolicyCoversAllPorts(t *testing.T) {
	const policy = "NetworkPolicy/rook-clusterset"
	found := rendered(t, `{networkPolicy: {enabled: true, apiServers: [192.0.2.1/32]}}`)
	require.Equal(t, found.at(t, deployment, "spec", "selector"), found.at(t, policy, "spec", "podSelector"))
	var ports, opened []any
	for _, port := range found.manager(t, "ports").([]any) {
		ports = append(ports, port.(map[string]any)["name"])
	}
	for _, item := range found.at(t, policy, "spec", "ingress").([]any) {
		rule := item.(map[string]any)
		for _, port := range rule["ports"].([]any) {
			name := port.(map[string]any)["port"]
			opened = append(opened, name)
			require.Equal(t, name == "health", rule["from"] == nil, "only health is open to all clients: %s", name)
		}
	}
	require.ElementsMatch(t, ports, opened)
}

func TestLabelsAndAnnotationsOfPods(t *testing.T) {
	found := rendered(
		t, `{extraLabels: {team: storage}, podLabels: {team: ceph}, podAnnotations: {a.b/c: "true"}, serviceAccount: `+
			`{annotations: {d.e/f: g}}}`)
	template := []string{"spec", "template", "metadata"}
	require.Equal(t, "storage", found.at(t, deployment, "metadata", "labels", "team"))
	require.Equal(t, "ceph", found.at(t, deployment, append(template, "labels", "team")...))
	require.Equal(t, map[string]any{"a.b/c": "true", "kubectl.kubernetes.io/default-container": "manager"},
		found.at(t, deployment, append(template, "annotations")...))
	require.Equal(t, map[string]any{"d.e/f": "g"},
		found.at(t, "ServiceAccount/rook-clusterset", "metadata", "annotations"))
}

func TestABadValueIsRefusedInWordsThatNameIt(t *testing.T) {
	for name, test := range map[string]struct{ values, says string }{
		"a value that does not exist":      {`{replica: 3}`, `'replica' not allowed`},
		"no namespace":                     {`{namespaces: []}`, `at '/namespaces': minItems`},
		"a namespace twice":                {`{namespaces: [a, a]}`, `at '/namespaces'`},
		"two namespaces in one name":       {`{namespaces: ["a,b"]}`, `at '/namespaces/0'`},
		"namespaces as a flag":             {`{flags: {rook-namespaces: [a]}}`, `'rook-namespaces' not allowed`},
		"no replica":                       {`{replicas: 0}`, `at '/replicas': minimum: got 0, want 1`},
		"replicas that are no number":      {`{replicas: two}`, `at '/replicas': got string, want integer`},
		"more replicas than the quota has": {`{replicas: 16}`, `at '/replicas': maximum: got 16, want 15`},
		"a flag that does not exist": {
			`{flags: {hodl: 20s}}`, `at '/flags': additional properties 'hodl' not allowed`,
		},
		"a hold that the API server outlasts": {
			`{flags: {hold: 26s}}`, `at '/flags/hold': '26s' does not match pattern`,
		},
		"a range that is an address": {
			`{flags: {global-cidr: [242.0.0.1]}}`, `at '/flags/global-cidr/0': '242.0.0.1' does not match pattern`,
		},
		"a digest that is none": {`{image: {digest: abc}}`, `at '/image/digest': 'abc' does not match pattern`},
		"a port that is none":   {`{ports: {webhook: 70000}}`, `at '/ports/webhook': maximum: got 70,000, want 65,535`},
		"two ports that are one": {
			`{ports: {webhook: 8082}}`,
			`ports.webhook (8082), ports.metrics (8082) and ports.health (8081) must differ`,
		},
		"memory that is no quantity": {
			`{resources: {limits: {memory: lots}}}`, `at '/resources/limits/memory': 'lots' does not match pattern`,
		},
		"a label that the Services select by": {`{extraLabels: {app.kubernetes.io/name: mine}}`, `at '/extraLabels'`},
		"a variable that the chart sets": {
			`{extraEnv: [{name: GOMEMLIMIT, value: 1GiB}]}`, `at '/extraEnv/0/name'`,
		},
		"the chart's setting of the garbage collector": {
			`{extraEnv: [{name: GOGC, value: "9"}]}`, `at '/extraEnv/0/name'`,
		},
		"a label that enables a namespace": {
			`{extraLabels: {rook-clusterset.io/enabled: "true"}}`, `at '/extraLabels'`,
		},
		"a label that no API server takes": {`{extraLabels: {team: "no spaces"}}`, `at '/extraLabels/team'`},
		"a network policy without API servers": {
			`{networkPolicy: {enabled: true}}`, `networkPolicy.apiServers is empty`,
		},
		"a network policy without effect": {
			`{hostNetwork: true, networkPolicy: {enabled: true, apiServers: [10.0.0.0/8]}}`,
			`networkPolicy.enabled has no effect with hostNetwork`,
		},
		"monitoring.enabled that is a string": {
			`{monitoring: {enabled: "yes"}}`, `at '/monitoring/enabled': got string, want null or boolean`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := install(t, chartDir, namespace, test.values)
			require.ErrorContains(t, err, test.says)
		})
	}
}

func TestTheChartInstallsIntoAnyNamespace(t *testing.T) {
	found, err := install(t, chartDir, "storage",
		`{monitoring: {enabled: true}, networkPolicy: {enabled: true, apiServers: [10.0.0.0/8]}}`)
	require.NoError(t, err)
	encoded, err := json.Marshal(found)
	require.NoError(t, err)
	for _, form := range []string{
		`"namespace":"%s"`, "system:serviceaccount:%s:", "rook-clusterset-webhook.%s.svc", `"%s/rook-clusterset`,
	} {
		require.Contains(t, string(encoded), fmt.Sprintf(form, "storage"))
		require.NotContains(t, string(encoded), fmt.Sprintf(form, namespace))
	}
}

func TestTheChartIsADependencyWithACondition(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "Chart.yaml"), []byte(`
apiVersion: v2
name: storage
version: 0.1.0
dependencies: [{name: rook-clusterset, version: ">=0.1.0-0", condition: rook-clusterset.enabled}]
`), 0o600))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "charts"), 0o700))
	pack(t, filepath.Join(dir, "charts"))
	found, err := install(t, dir, namespace, `{global: {cluster: east}, rook-clusterset: {enabled: true}}`)
	require.NoError(t, err)
	require.Equal(t, rendered(t, ""), found)
	found, err = install(t, dir, namespace, `{rook-clusterset: {enabled: false}}`)
	require.NoError(t, err)
	require.Empty(t, found)
}
