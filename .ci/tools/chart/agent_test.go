package chart

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

const (
	agentDeployment = "Deployment/rook-clusterset-agent"
	withPools       = "agent: {pools: [replicapool]}\n"
	withoutAgent    = "agent: {enabled: false}\n"
	withoutManager  = "manager: {enabled: false}\n"
)

func manifest(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("../../../manifests/" + name)
	require.NoError(t, err)
	return text
}

// agentPod returns the spec of the agent's pod, with its init container and its container.
func (o objects) agentPod(t *testing.T) (pod, initContainer, container map[string]any) {
	t.Helper()
	pod = o.at(t, agentDeployment, "spec", "template", "spec").(map[string]any)
	return pod, pod["initContainers"].([]any)[0].(map[string]any), pod["containers"].([]any)[0].(map[string]any)
}

func TestTheAgentAloneIsItsManifest(t *testing.T) {
	// The release may be in Rook's namespace, which an uninstallation must not delete.
	found, err := install(t, chartDir, "rook-ceph", withoutManager+"createNamespace: true",
		"admissionregistration.k8s.io/v1/MutatingAdmissionPolicy")
	require.NoError(t, err)
	require.Equal(t, parse(t, manifest(t, "agent.yaml")), found)
	for key := range found {
		require.Regexp(t, `/(rook-clusterset-(agent|standby-claims)|standbyclaims\.rook-clusterset\.io)$`, key,
			"it doesn't belong to the agent")
	}
}

func TestTheAgentAndTheManagerShareNoObject(t *testing.T) {
	const monitored = "monitoring: {enabled: true}\n"
	want, agent := rendered(t, monitored+withoutAgent), rendered(t, monitored+withPools+withoutManager)
	for key := range agent {
		require.NotContains(t, want, key, "two releases can't own the same object")
	}
	maps.Copy(want, agent)
	require.Equal(t, want, rendered(t, monitored+withPools))
}

func TestADisabledChartHasNoAgent(t *testing.T) {
	require.Empty(t, rendered(t, withPools+"enabled: false\nmonitoring: {enabled: true}"))
	require.Empty(t, rendered(t, withoutManager+"enabled: false"))
}

// `helm upgrade --reuse-values` doesn't add the values that are new in a chart.
func TestMissingValuesKeepTheManager(t *testing.T) {
	require.Equal(t, rendered(t, ""), rendered(t, `{manager: null, agent: {enabled: null}}`))
	require.Equal(t, rendered(t, withoutAgent), rendered(t, `{manager: null, agent: null}`))
}

func TestAnAgentWithoutPoolsStartsWithoutAKey(t *testing.T) {
	for values, hasPools := range map[string]bool{"": false, withPools: true} {
		found := rendered(t, values)
		pod, _, container := found.agentPod(t)
		_, hasUser := found["CephClient/rook-clusterset-agent"]
		require.Equal(t, hasPools, hasUser)
		require.Equal(t, hasPools, strings.Contains(fmt.Sprint(container["args"]), "--pool"))
		require.Equal(t, !hasPools, strings.Contains(fmt.Sprint(found["Role/rook-clusterset-agent"]), "cephclients"))
		local := pod["volumes"].([]any)[2].(map[string]any)["projected"].(map[string]any)["sources"].([]any)
		for _, source := range local {
			require.Equal(t, !hasPools, source.(map[string]any)["secret"].(map[string]any)["optional"] == true)
		}
	}
}

func TestTheNamespaceOfTheAgent(t *testing.T) {
	// `helm upgrade --reuse-values` has these values from a chart in which the agent needed pools.
	const reused = "agent: {enabled: null, namespace: rook-ceph}"
	for values, want := range map[string]string{
		"namespaces: [storage]":                                "storage",
		"namespaces: [storage]\n" + withPools:                  "rook-ceph",
		"namespaces: [storage]\nagent: {namespace: rook-ceph}": "rook-ceph",
		"namespaces: [storage]\n" + reused:                     "storage",
		"namespaces: [a, b]\nagent: {namespace: b}":            "b",
	} {
		require.Equal(t, want, rendered(t, values).at(t, agentDeployment, "metadata", "namespace"), values)
	}
	require.Equal(t, rendered(t, withoutAgent+"namespaces: [a, b]"), rendered(t, "namespaces: [a, b]"))
}

func TestMonitoringIsInstalledWhereItsKindsAreServed(t *testing.T) {
	withKinds := func(values string) objects {
		found, err := install(t, chartDir, namespace, values,
			"monitoring.coreos.com/v1/PrometheusRule", "monitoring.coreos.com/v1/ServiceMonitor")
		require.NoError(t, err)
		return found
	}
	require.Equal(t, rendered(t, "monitoring: {enabled: true}"), withKinds(""))
	require.Equal(t, rendered(t, ""), withKinds("monitoring: {enabled: false}"))
	require.NotContains(t, rendered(t, ""), "PrometheusRule/rook-clusterset")
	require.NotContains(t, withKinds("monitoring: {serviceMonitor: {enabled: false}}"),
		"ServiceMonitor/rook-clusterset")
}

func TestTheKeyOfTheAgentOnlyOpensItsPools(t *testing.T) {
	found := rendered(t, `agent: {pools: [fast, slow], dataPools: [erasure, slow]}`)
	require.Equal(t, map[string]any{
		"mon": "profile rbd",
		"osd": "profile rbd pool=fast, profile rbd pool=slow, profile rbd pool=erasure",
		"mgr": "profile rbd pool=fast, profile rbd pool=slow",
	}, found.at(t, "CephClient/rook-clusterset-agent", "spec", "caps"))
}

func TestValuesBecomeTheFlagsOfTheAgent(t *testing.T) {
	_, _, container := rendered(t, `agent: {pools: [fast, slow], dataPools: [erasure], namespace: ceph, period: 1m, `+
		`maxFirstCopies: 1, verify: {interval: 24h, rate: 1Gi}, repair: false}`).agentPod(t)
	require.Equal(t, []any{
		"agent", "--namespace=ceph", "--pool=fast", "--pool=slow", "--period=1m", "--max-first-copies=1",
		"--verify-interval=24h", "--verify-rate=1Gi", "--repair=false",
	}, container["args"])

	_, _, container = rendered(t, withPools).agentPod(t)
	require.Contains(t, container["args"], "--repair=true", "a restart of rbd-mirror is enough to damage a copy")
}

func TestTheAgentInstallsIntoAnyNamespace(t *testing.T) {
	text, err := yaml.Marshal(
		rendered(t, withoutManager+"agent: {pools: [a], namespace: storage}\nmonitoring: {enabled: true}"))
	require.NoError(t, err)
	require.NotRegexp(t, `(namespace: |namespace=|serviceaccount:)rook-c`, string(text))
	require.Contains(t, string(text), "system:serviceaccount:storage:rook-clusterset-agent")
}

func TestWhereAndHowTheAgentRuns(t *testing.T) {
	pod, initContainer, container := rendered(t, `
global: {imageRegistry: mirror.example, imagePullSecrets: [mirror]}
image: {tag: v9}
podLabels: {team: ceph}
agent:
  pools: [a]
  cephImage: quay.io/ceph/ceph:v19
  hostNetwork: true
  runAsUser: null
  priorityClassName: storage
  tolerations: [{key: storage, operator: Exists}]
  resources: {limits: {memory: 1Gi}}`).agentPod(t)
	require.Equal(t, "mirror.example/rook-clusterset/rook-clusterset:v9", initContainer["image"])
	require.Equal(t, "mirror.example/ceph/ceph:v19", container["image"])
	require.Equal(t, []any{map[string]any{"name": "mirror"}}, pod["imagePullSecrets"])
	require.Equal(t, true, pod["hostNetwork"])
	require.Equal(t, "storage", pod["priorityClassName"])
	require.Equal(t, []any{map[string]any{"key": "storage", "operator": "Exists"}}, pod["tolerations"])
	require.NotContains(t, pod["securityContext"], "runAsUser", "OpenShift assigns the user")
	require.Equal(t, map[string]any{"memory": "1Gi"}, container["resources"].(map[string]any)["limits"])
}

func TestTheMonitoringOfTheAgentIsThatOfTheManifests(t *testing.T) {
	found := rendered(t, withPools+"monitoring: {enabled: true, labels: {release: stack}}")
	monitor, rule := &monitoringv1.ServiceMonitor{}, &monitoringv1.PrometheusRule{}
	for key, into := range map[string]any{
		"ServiceMonitor/rook-clusterset-agent": monitor, "PrometheusRule/rook-clusterset-agent": rule,
	} {
		require.Equal(t, "stack", found.at(t, key, "metadata", "labels", "release"))
		text, err := yaml.Marshal(found[key])
		require.NoError(t, err)
		require.NoError(t, yaml.UnmarshalStrict(text, into), "a field that does not exist is an error")
	}
	const service = "Service/rook-clusterset-agent"
	require.True(t, monitor.Spec.Endpoints[0].HonorLabels, "an alert needs the namespace of the PVC")
	for name, value := range monitor.Spec.Selector.MatchLabels {
		require.Equal(t, value, found.at(t, service, "metadata", "labels", name))
	}
	require.Subset(t, found.at(t, agentDeployment, "spec", "template", "metadata", "labels"),
		found.at(t, service, "spec", "selector"))
	require.Equal(t, string(manifest(t, "chart/files/agent-dashboard.json")),
		found.at(t, "ConfigMap/rook-clusterset-agent-dashboard", "data", "rook-clusterset-volumes.json"))
}

func TestTheMonitoringOfTheAgentFollowsTheSwitches(t *testing.T) {
	found := rendered(t, withPools+"monitoring: {prometheusRule: {enabled: true}}")
	require.Contains(t, found, "PrometheusRule/rook-clusterset-agent")
	require.NotContains(t, found, "ServiceMonitor/rook-clusterset-agent")
	require.NotContains(t, rendered(t, withoutAgent+"monitoring: {enabled: true}"),
		"PrometheusRule/rook-clusterset-agent", "without an agent, VolumeAgentMissing would always fire")
}

func TestABadValueOfTheAgentIsRefused(t *testing.T) {
	for name, test := range map[string]struct{ values, says string }{
		"nothing to install":           {withoutManager + withoutAgent, "are both false"},
		"nowhere to install":           {withoutManager + "namespaces: [a, b]", "set agent.namespace"},
		"rook-ceph would be a guess":   {"namespaces: [storage, rook-ceph]", "set agent.namespace"},
		"data pools without pools":     {`agent: {dataPools: [ec]}`, "pass --data-pool to connect"},
		"a pool that widens the key":   {`agent: {pools: ["a, allow *"]}`, `at '/agent/pools/0'`},
		"a pool that isn't in a list":  {`agent: {pools: replicapool}`, `at '/agent/pools'`},
		"an interval in days":          {`agent: {verify: {interval: 7d}}`, `at '/agent/verify/interval'`},
		"rounds that look like a halt": {`agent: {period: 10m}`, `at '/agent/period'`},
		"the user root":                {`agent: {runAsUser: 0}`, `at '/agent/runAsUser'`},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := install(t, chartDir, namespace, test.values)
			require.ErrorContains(t, err, test.says)
		})
	}
}
