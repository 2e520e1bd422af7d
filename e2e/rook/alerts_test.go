package rook_test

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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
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
func startPrometheus(c *rig.Cluster, t rig.Terminal) func(query string) (string, error) {
	ctx, pt := t.Ctx, t.Pt
	shipped := string(rig.Need(os.ReadFile(rig.ModuleRoot + "/manifests/volumes/prometheus-rule.yaml"))(pt))
	require.Contains(pt, shipped, "> 30 * 60")
	shortened := strings.Replace(shipped, "30 * 60", "150", 1)
	shortened = regexp.MustCompile(`for: \w+`).ReplaceAllString(shortened, "for: 15s")
	var rule struct{ Spec any }
	require.NoError(pt, yaml.Unmarshal([]byte(shortened), &rule))
	t.Write("rules.yaml", string(rig.Need(yaml.Marshal(rule.Spec))(pt)))
	t.Write("prometheus.yaml", prometheusConfig)

	programs := rig.Need(assets.Prometheus(ctx))(pt)
	server := c.Node.Command(ctx, filepath.Join(programs, "prometheus"), "--web.listen-address="+prometheusAddress,
		"--config.file="+filepath.Join(t.Dir, "prometheus.yaml"), "--storage.tsdb.path="+pt.TempDir())
	require.NoError(pt, server.Start())
	pt.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	return func(query string) (string, error) {
		out, err := c.Node.Command(ctx, filepath.Join(programs, "promtool"), "query", "instant",
			"http://"+prometheusAddress, query).Output()
		return strings.TrimSpace(string(out)), err
	}
}

func (p *part) alertOnOldCopies(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	router, query := t.On(p.routerOf(p.East)), startPrometheus(p.West, t)
	waitFor := func(expression string) {
		began := time.Now()
		require.NoError(pt, rig.Until(ctx, func() error {
			time.Sleep(2 * time.Second)
			found, err := query(expression)
			if err == nil && found == "" {
				err = fmt.Errorf("Prometheus has no result for %s", expression)
			}
			return err
		}))
		pt.Notef("after %.0fs: %s", time.Since(began).Seconds(), expression)
	}
	t.Run("kubectl rook-clusterset volume protect east west data --interval 1m")
	ofData := fmt.Sprintf(`{image=%q}`, p.Data.Image)
	waitFor("changes(ceph_rbd_mirror_snapshot_image_local_timestamp" + ofData + "[10m]) >= 2")
	require.Empty(pt, rig.Need(query("last_over_time(ALERTS"+ofData+"[10m])"))(pt), "while the link works")

	router.Run("iptables -w -P FORWARD DROP")
	waitFor(fmt.Sprintf(`ALERTS{alertname="VolumeCopyOld", alertstate="firing", image=%q}`, p.Data.Image))
	p.WestCeph.Kubectl(ctx, pt, "delete", "pod", "-l", "app="+rig.MirrorLabels["app"], "--grace-period=1")
	waitFor(`ALERTS{alertname="VolumeMirrorStopped", alertstate="firing"}`)
	_, err := t.TryPages("connect")
	require.ErrorContains(pt, err, "addresses don't answer")

	router.Run("iptables -w -P FORWARD ACCEPT")
	waitFor(`ceph_rbd_mirror_snapshot_image_local_timestamp` + ofData + ` unless on (image) ALERTS ` +
		`unless on () ALERTS{alertname="VolumeMirrorStopped"}`)

	t.Run("kubectl rook-clusterset volume failover east west --all")
	waitFor("absent_over_time(ceph_rbd_mirror_snapshot_image_local_timestamp[20s])")
	require.Empty(pt, rig.Need(query("ALERTS"))(pt), "after all volumes have moved here")
}
