// Package prometheus runs a real Prometheus on this machine, with our rules. It reaches the pods through the API
// server, so it only needs the context of a terminal.
package prometheus

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// AgentService is the name of the Service that ExposeAgent creates.
const AgentService = "clusterset-test-agent"

// config takes the file with the rules, the job and its targets. Like the ServiceMonitors, it keeps the labels of the
// metrics.
const config = `
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [%s]
scrape_configs: [{honor_labels: true, job_name: %s, static_configs: [%s]}]
`

// Server scrapes the volume agent or the manager of one cluster, until the step ends.
type Server struct {
	terminal                   rig.Terminal
	context, address, programs string
}

// ExposeAgent creates the Service through which OfAgent finds the current pod.
func ExposeAgent(t rig.Terminal, context string) {
	t.Run("kubectl --context " + context + " -n rook-ceph expose deployment/rook-clusterset-agent --port=8080 --name=" +
		AgentService)
}

// OfAgent starts a Prometheus with the agent's rules, but shorter delays.
func OfAgent(t rig.Terminal, context string) Server {
	shipped := t.Read("manifests/chart/files/agent-prometheus-rule.yaml")
	require.Contains(t.T, shipped, "> 24 * 3600")
	shortened := strings.Replace(shipped, "24 * 3600", "120", 1)
	shortened = regexp.MustCompile(`for: \w+`).ReplaceAllString(shortened, "for: 15s")
	s := start(t, context, shortened, "agent", rig.CephNamespace, "services/"+AgentService+":8080")
	s.WaitFor("rook_clusterset_agent_last_round_timestamp_seconds > 0")
	return s
}

// OfManager starts a Prometheus with the manager's rules as they are shipped.
func OfManager(t rig.Terminal, context string) Server {
	pods := t.Run("kubectl --context " + context + " -n rook-clusterset get pods " +
		"-l app.kubernetes.io/name=rook-clusterset -o jsonpath='{range .items[*]}pods/{.metadata.name}:8082 {end}'")
	s := start(t, context, t.Read("manifests/chart/files/prometheus-rule.yaml"), "rook-clusterset-metrics",
		"rook-clusterset", strings.Fields(pods)...)
	s.WaitFor("rook_clusterset_cluster_state")
	return s
}

// start takes the manifest of a PrometheusRule, and the objects to scrape with their ports.
func start(t rig.Terminal, context, manifest, job, namespace string, objects ...string) Server {
	st, inStep := t.T, t
	inStep.Ctx = st.Context()
	var rule struct{ Spec any }
	require.NoError(st, yaml.Unmarshal([]byte(manifest), &rule))
	rules, file := "rules-"+context+".yaml", "prometheus-"+context+".yaml"
	t.Write(rules, string(rig.Need(yaml.Marshal(rule.Spec))(st)))

	proxy := freePort(st)
	inStep.Start(fmt.Sprintf("exec kubectl --context %s proxy --port %d --accept-paths '/proxy/metrics$'", context,
		proxy))
	var targets []string
	for _, object := range objects {
		targets = append(targets, fmt.Sprintf(`{targets: ["127.0.0.1:%d"], labels: {namespace: %s, instance: %q, `+
			`__metrics_path__: "/api/v1/namespaces/%[2]s/%[3]s/proxy/metrics"}}`, proxy, namespace, object))
	}
	t.Write(file, fmt.Sprintf(config, rules, job, rig.Join(targets)))

	s := Server{t, context, fmt.Sprint("127.0.0.1:", freePort(st)), rig.Need(assets.Prometheus(t.Ctx))(st)}
	server := exec.CommandContext(inStep.Ctx, filepath.Join(s.programs, "prometheus"),
		"--web.listen-address="+s.address, "--config.file="+filepath.Join(t.Dir, file),
		"--storage.tsdb.path="+st.TempDir())
	require.NoError(st, server.Start())
	st.Cleanup(func() { _ = server.Wait() })
	return s
}

func freePort(st rig.T) int {
	listener := rig.Need(net.Listen("tcp", "127.0.0.1:0"))(st)
	defer func() { _ = listener.Close() }()
	return listener.Addr().(*net.TCPAddr).Port
}

// Query returns the result of an expression, which is empty if it has none.
func (s Server) Query(expression string) (string, error) {
	out, err := exec.CommandContext(s.terminal.Ctx, filepath.Join(s.programs, "promtool"), "query", "instant",
		"http://"+s.address, expression).Output()
	return strings.TrimSpace(string(out)), err
}

// WaitFor waits until an expression has a result.
func (s Server) WaitFor(expression string) {
	began, st := time.Now(), s.terminal.T
	require.NoError(st, s.terminal.Until(func() error {
		time.Sleep(3 * time.Second)
		found, err := s.Query(expression)
		if err == nil && found == "" {
			err = fmt.Errorf("the query in %s has no result: %s", s.context, expression)
		}
		return err
	}))
	st.Notef("%s, after %.0fs: %s", s.context, time.Since(began).Seconds(), expression)
}

// Firing returns the selector of an alert about a PVC.
func Firing(alert, namespace, claim string) string {
	return fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing", namespace=%q, persistentvolumeclaim=%q}`,
		alert, namespace, claim)
}

// InState returns the selector of a PVC that has a state.
func InState(namespace, claim, state string) string {
	return fmt.Sprintf(`rook_clusterset_volume_state{namespace=%q, persistentvolumeclaim=%q, state=%q}`,
		namespace, claim, state)
}
