package rook_test

import (
	"fmt"
	"os"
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

// prometheusConfig takes the address of the agent. Like the ServiceMonitor, it keeps the agent's own labels.
const prometheusConfig = `
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [%s]
scrape_configs:
  - job_name: agent
    honor_labels: true
    static_configs: [{targets: ["%s:8080"], labels: {namespace: rook-ceph}}]
`

// prometheus scrapes the volume agent of one cluster.
type prometheus struct {
	terminal rig.Terminal
	cluster  *rig.Cluster
	programs string
}

// startPrometheus gives a Prometheus on the node the shipped rules with shorter delays. It ends with the point.
func startPrometheus(c *rig.Cluster, t rig.Terminal) prometheus {
	ctx, pt := t.Ctx, t.Pt
	shipped := string(rig.Need(os.ReadFile(rig.ModuleRoot + "/manifests/agent-monitoring/prometheus-rule.yaml"))(pt))
	require.Contains(pt, shipped, "> 24 * 3600")
	shortened := strings.Replace(shipped, "24 * 3600", "120", 1)
	shortened = regexp.MustCompile(`for: \w+`).ReplaceAllString(shortened, "for: 15s")
	var rule struct{ Spec any }
	require.NoError(pt, yaml.Unmarshal([]byte(shortened), &rule))
	t.Write("rules.yaml", string(rig.Need(yaml.Marshal(rule.Spec))(pt)))
	address := t.Run("kubectl --context " + c.ID + " -n rook-ceph get service scraped -o jsonpath={.spec.clusterIP}")
	config := "prometheus-" + c.ID + ".yaml"
	t.Write(config, fmt.Sprintf(prometheusConfig, "rules.yaml", address))

	programs := rig.Need(assets.Prometheus(ctx))(pt)
	server := c.Node.Command(ctx, filepath.Join(programs, "prometheus"), "--web.listen-address="+prometheusAddress,
		"--config.file="+filepath.Join(t.Dir, config), "--storage.tsdb.path="+pt.TempDir())
	require.NoError(pt, server.Start())
	pt.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	p := prometheus{t, c, programs}
	p.waitFor("rook_clusterset_agent_last_round_timestamp_seconds > 0")
	return p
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
