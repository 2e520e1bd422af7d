package scenarios_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// monitoredOptions have the default hold. With a short one, a slow machine rejects daemons, which fires a true alert.
func monitoredOptions() world.Options {
	options := defaultOptions()
	options.Args = []string{"--hold=20s"}
	return options
}

const (
	// firedAlerts has the alerts that have fired since the first scrape. Before it, the manager counts as down.
	firedAlerts = `count by (alertname, cause) (count_over_time((ALERTS{alertstate="firing"} and on () up)[1h:1s]))`

	heartbeatsArrive = "sum(rook_clusterset_webhook_reachable) == 2"
	heartbeatsFail   = "count(rook_clusterset_webhook_reachable == 0) == 2"
)

// TestMonitoring lets Prometheus scrape the replicas, and evaluate the shipped rules with shorter durations.
func TestMonitoring(t *testing.T) {
	monitored.endWith(t)
	c := monitored.newNamespace(t, 1, true)
	p := startPrometheus(t, c.World)
	p.waitFor(t, heartbeatsArrive)

	c.step("counters start at 0", func(t *testing.T) {
		p.waitFor(t, `rook_clusterset_admissions_total{reason="internal_fault"} == 0`)
		p.waitFor(t, `rook_clusterset_reloads_total == 0`)
	})
	c.runUsualOperations()
	c.step("no alert is pending, and none has fired", func(t *testing.T) {
		p.waitForScrapes(t)
		// A condition that lasts fires its alert, so this only waits for the end of short ones.
		c.waitUntil("no alert is pending", func() bool {
			p.waitForRules(t)
			require.Empty(t, p.query(t, firedAlerts))
			return len(p.query(t, "ALERTS")) == 0
		})
	})
	c.step("each panel of the dashboard has shown something", func(t *testing.T) {
		for query, title := range dashboard(t) {
			require.NotEmpty(t, p.query(t, "count_over_time(("+query+")[1h:1s])"), title)
		}
	})
	c.step("a wrong CA fires one alert", func(t *testing.T) {
		c.trustAnotherCA(c.webhooks())
		p.waitFor(t, firedAlerts)
		want := map[string]string{
			"alertname": "RookClustersetManagerUnhealthy", "cause": "webhook_unreachable", "severity": "critical",
		}
		require.Equal(t, []map[string]string{want},
			p.query(t, `count by (alertname, cause, severity) (ALERTS{alertstate="firing"})`))
		require.NoError(t, c.World.ApplyManifests(t.Context()))
		p.waitFor(t, heartbeatsArrive)
	})
	c.step("the heartbeat fails without new connections, as with a NetworkPolicy", func(t *testing.T) {
		c.World.Plane.Serve()
		p.waitFor(t, heartbeatsFail)
		c.World.Plane.Serve(c.World.Replicas...)
		p.waitFor(t, heartbeatsArrive)
	})
	c.step("the heartbeat fails without the webhook configuration", func(t *testing.T) {
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), c.webhooks()))
		p.waitFor(t, heartbeatsFail)
	})
}

// runUsualOperations creates a cluster, fails a mon over, migrates a second cluster, and runs check ten times.
func (c *cluster) runUsualOperations() {
	c.createRookDeployment()
	c.createCephCluster()
	c.startOperator()
	c.step("Rook creates a cluster", func(*testing.T) {
		c.waitForRook()
		c.waitForGlobalIPs(3)
	})
	c.step("Rook replaces a failed mon", func(*testing.T) {
		c.Ceph.Kill("b")
		c.waitUntil("Rook has removed the mon", func() bool { return !c.knowsMon("b") })
		c.waitForGlobalIPs(3)
	})
	newCluster(c.t, c.World, monitored.nextNamespace(c.t), false).migrate()
	c.step("check runs ten times", func(t *testing.T) {
		for range 10 {
			report, _ := c.check("-n", c.Namespace, "--dns-server="+c.World.MCS.DNSAddr())
			require.Contains(t, fmt.Sprint(report), "in a dry run, it rejected an OSD")
		}
	})
}

// dashboard returns the title of each panel by its query, as Grafana sends it for all namespaces.
func dashboard(t *testing.T) map[string]string {
	t.Helper()
	text, err := os.ReadFile(monitoringDir + "dashboard.json")
	require.NoError(t, err)
	var d struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	require.NoError(t, json.Unmarshal(text, &d))
	titles := map[string]string{}
	for _, panel := range d.Panels {
		for _, target := range panel.Targets {
			titles[strings.NewReplacer("$namespace", ".*", "$__rate_interval", "1m").
				Replace(target.Expr)] = panel.Title
		}
	}
	require.NotEmpty(t, titles, fmt.Sprint(d))
	return titles
}
