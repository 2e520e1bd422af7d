package proof_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

const prometheusAddress = "127.0.0.1:9090"

// prometheusConfig scrapes Rook's exporter on the host network, and adds the label that its ServiceMonitor would.
const prometheusConfig = `
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [rules.yaml]
scrape_configs:
  - job_name: rook-ceph-exporter
    static_configs: [{targets: ["127.0.0.1:9926"], labels: {namespace: rook-ceph}}]
`

// startPrometheus gives a Prometheus on the node the shipped rules, with a limit of 150 s and without their delays. It
// returns a function that runs a query, and ends with the point.
func (c *cluster) startPrometheus(t terminal) func(query string) (string, error) {
	ctx, pt := t.ctx, t.pt
	shipped := string(need(os.ReadFile(moduleRoot + "/manifests/volumes/prometheus-rule.yaml"))(pt))
	require.Contains(pt, shipped, "> 30 * 60")
	shortened := strings.Replace(shipped, "30 * 60", "150", 1)
	shortened = regexp.MustCompile(`for: \w+`).ReplaceAllString(shortened, "for: 15s")
	var rule struct{ Spec any }
	require.NoError(pt, yaml.Unmarshal([]byte(shortened), &rule))
	t.write("rules.yaml", string(need(yaml.Marshal(rule.Spec))(pt)))
	t.write("prometheus.yaml", prometheusConfig)

	programs := need(assets.Prometheus(ctx))(pt)
	server := c.node.Command(ctx, filepath.Join(programs, "prometheus"), "--web.listen-address="+prometheusAddress,
		"--config.file="+filepath.Join(t.dir, "prometheus.yaml"), "--storage.tsdb.path="+pt.TempDir())
	require.NoError(pt, server.Start())
	pt.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	return func(query string) (string, error) {
		out, err := c.node.Command(ctx, filepath.Join(programs, "promtool"), "query", "instant",
			"http://"+prometheusAddress, query).Output()
		return strings.TrimSpace(string(out)), err
	}
}

func (p *proof) alertOnOldCopies(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	router, query := t.on(p.routerOf(p.east)), p.west.startPrometheus(t)
	waitFor := func(expression string) {
		began := time.Now()
		require.NoError(pt, until(ctx, func() error {
			time.Sleep(2 * time.Second)
			found, err := query(expression)
			if err == nil && found == "" {
				err = fmt.Errorf("Prometheus has no result for %s", expression)
			}
			return err
		}))
		pt.logf("after %.0fs: %s", time.Since(began).Seconds(), expression)
	}
	t.run("kubectl rook-clusterset volume protect east west data --interval 1m")
	ofData := fmt.Sprintf(`{image=%q}`, p.data.image)
	waitFor("changes(ceph_rbd_mirror_snapshot_image_local_timestamp" + ofData + "[10m]) >= 2")
	require.Empty(pt, need(query("last_over_time(ALERTS"+ofData+"[10m])"))(pt), "while the link works")

	router.run("iptables -w -P FORWARD DROP")
	waitFor(fmt.Sprintf(`ALERTS{alertname="VolumeCopyOld", alertstate="firing", image=%q}`, p.data.image))
	p.westCeph.kubectl(ctx, pt, "delete", "pod", "-l", "app="+mirrorLabels["app"], "--grace-period=1")
	waitFor(`ALERTS{alertname="VolumeMirrorStopped", alertstate="firing"}`)
	_, err := t.tryPages("connect")
	require.ErrorContains(pt, err, "addresses don't answer")

	router.run("iptables -w -P FORWARD ACCEPT")
	waitFor(`ceph_rbd_mirror_snapshot_image_local_timestamp` + ofData + ` unless on (image) ALERTS ` +
		`unless on () ALERTS{alertname="VolumeMirrorStopped"}`)

	t.run("kubectl rook-clusterset volume failover east west --all")
	waitFor("absent_over_time(ceph_rbd_mirror_snapshot_image_local_timestamp[20s])")
	require.Empty(pt, need(query("ALERTS"))(pt), "after all volumes have moved here")
}
