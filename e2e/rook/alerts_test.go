package rook_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const prometheusAddress = "127.0.0.1:9090"

// prometheusConfig takes the file with the rules and a scrape configuration. Like the ServiceMonitors, it keeps the
// labels of the metrics.
const prometheusConfig = `
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [%s]
scrape_configs: [{honor_labels: true, %s}]
`

// prometheus scrapes the volume agent or the manager of one cluster.
type prometheus struct {
	terminal rig.Terminal
	cluster  *rig.Cluster
	programs string
}

// scrapeAgent starts a Prometheus with the agent's rules, but shorter delays.
func scrapeAgent(c *rig.Cluster, t rig.Terminal) prometheus {
	shipped := t.Read("manifests/chart/files/agent-prometheus-rule.yaml")
	require.Contains(t.Pt, shipped, "> 24 * 3600")
	shortened := strings.Replace(shipped, "24 * 3600", "120", 1)
	shortened = regexp.MustCompile(`for: \w+`).ReplaceAllString(shortened, "for: 15s")
	address := t.Run("kubectl --context " + c.ID + " -n rook-ceph get service scraped -o jsonpath={.spec.clusterIP}")
	p := startPrometheus(c, t, shortened,
		`job_name: agent, static_configs: [{targets: ["`+address+`:8080"], labels: {namespace: rook-ceph}}]`)
	p.waitFor("rook_clusterset_agent_last_round_timestamp_seconds > 0")
	return p
}

// scrapeManager starts a Prometheus with the manager's rules as they are shipped.
func scrapeManager(c *rig.Cluster, t rig.Terminal) prometheus {
	kubectl := "kubectl --context " + c.ID + " -n rook-clusterset "
	targets := t.Run(kubectl + `get pods -l app.kubernetes.io/name=rook-clusterset ` +
		`-o jsonpath='{range .items[*]}"{.status.podIP}:8082",{end}'`)
	p := startPrometheus(c, t, t.Read("manifests/chart/files/prometheus-rule.yaml"),
		"job_name: rook-clusterset-metrics, static_configs: [{targets: ["+targets+"]}]")
	p.waitFor("rook_clusterset_cluster_state")
	return p
}

// startPrometheus runs Prometheus on the node until the point ends, given the manifest of a PrometheusRule.
func startPrometheus(c *rig.Cluster, t rig.Terminal, manifest, scrapeConfig string) prometheus {
	ctx, pt := t.Ctx, t.Pt
	var rule struct{ Spec any }
	require.NoError(pt, yaml.Unmarshal([]byte(manifest), &rule))
	t.Write("rules.yaml", string(rig.Need(yaml.Marshal(rule.Spec))(pt)))
	config := "prometheus-" + c.ID + ".yaml"
	t.Write(config, fmt.Sprintf(prometheusConfig, "rules.yaml", scrapeConfig))

	programs := rig.Need(assets.Prometheus(ctx))(pt)
	server := c.Node.Command(ctx, filepath.Join(programs, "prometheus"), "--web.listen-address="+prometheusAddress,
		"--config.file="+filepath.Join(t.Dir, config), "--storage.tsdb.path="+pt.TempDir())
	require.NoError(pt, server.Start())
	pt.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	return prometheus{t, c, programs}
}

func (p prometheus) query(expression string) (string, error) {
	out, err := p.cluster.Node.Command(p.terminal.Ctx, filepath.Join(p.programs, "promtool"), "query", "instant",
		"http://"+prometheusAddress, expression).Output()
	return strings.TrimSpace(string(out)), err
}

// waitFor waits until an expression has a result.
func (p prometheus) waitFor(expression string) {
	began, pt := time.Now(), p.terminal.Pt
	require.NoError(pt, rig.Until(p.terminal.Ctx, func() error {
		time.Sleep(3 * time.Second)
		found, err := p.query(expression)
		if err == nil && found == "" {
			err = fmt.Errorf("Prometheus in %s has no result for %s", p.cluster.ID, expression)
		}
		return err
	}))
	pt.Notef("%s, after %.0fs: %s", p.cluster.ID, time.Since(began).Seconds(), expression)
}

// firing returns the selector of an alert about a PVC in the namespace shop.
func firing(alert, claim string) string {
	return fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing", namespace="shop", persistentvolumeclaim=%q}`,
		alert, claim)
}

// inState returns the selector of a PVC in the namespace shop that has a state.
func inState(claim, state string) string {
	return fmt.Sprintf(`rook_clusterset_volume_state{namespace="shop", persistentvolumeclaim=%q, state=%q}`,
		claim, state)
}
