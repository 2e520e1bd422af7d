package manifests

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// series has the values of each series in the notation of promtool, one for each minute.
type series map[string]string

const (
	scraped   = `up{job="rook-clusterset-metrics"}`
	reachable = "rook_clusterset_webhook_reachable"

	// These values change after the first minute.
	appears     = "_ 1x90"
	dropsToZero = "1 0x90"
)

func unhealthyCluster(state string) series {
	return series{fmt.Sprintf(`rook_clusterset_cluster_state{class="unhealthy",state=%q}`, state): appears}
}

func unhealthyDaemon(state string) series {
	return series{fmt.Sprintf(`rook_clusterset_daemon_state{class="unhealthy",state=%q}`, state): appears}
}

func refusals(reason string) series {
	return series{fmt.Sprintf(`rook_clusterset_admissions_total{action="refused",reason=%q}`, reason): "0 10+1x90"}
}

// alertCauses has each problem that the manager's rules report. The problem begins after one minute.
var alertCauses = []struct {
	alert, cause, severity string
	delay                  time.Duration
	problem                series
}{
	{"ManagerUnhealthy", "down", "critical", 5 * time.Minute, series{scraped: dropsToZero}},
	{"ManagerUnhealthy", "webhook_unreachable", "critical", 5 * time.Minute, series{reachable: dropsToZero}},
	{
		"ManagerUnhealthy", "no_leader", "critical", 5 * time.Minute,
		series{`leader_election_master_status{name="rook-clusterset-exporter"}`: dropsToZero},
	},
	{
		"ManagerUnhealthy", "certificate_expires", "critical", 5 * time.Minute,
		series{"rook_clusterset_certificate_expiry_timestamp_seconds": "1209630x90"},
	},
	{"MonsUnreachable", "mons_unreachable", "critical", time.Minute, unhealthyCluster("mons_unreachable")},
	{"MonsUnreachable", "quorum_endangered", "critical", time.Minute, unhealthyCluster("quorum_endangered")},
	{"MonsUnreachable", "address_drifted", "critical", 5 * time.Minute, unhealthyDaemon("address_drifted")},
	{
		"MonsUnreachable", "move_stuck", "critical", 2 * time.Minute,
		series{`rook_clusterset_migration_step_timestamp_seconds{reason="no_quorum"}`: appears},
	},
	{"ClusterUnhealthy", "range_invalid", "warning", 15 * time.Minute, unhealthyCluster("range_invalid")},
	{"ClusterUnhealthy", "daemons_unhealthy", "warning", 5 * time.Minute, unhealthyDaemon("no_answer")},
	{"ClusterUnhealthy", "migration_stuck", "warning", 15 * time.Minute, unhealthyCluster("migration_stuck")},
	{"RookBlocked", "rook_blocked", "critical", time.Minute, unhealthyCluster("rook_blocked")},
	{"RookBlocked", "repeated_rejections", "warning", 15 * time.Minute, refusals("export_not_valid")},
	{
		"PeerTokenOutdated", "", "warning", 15 * time.Minute,
		series{`rook_clusterset_condition{type="PeersUpToDate",reason="PeerTokenOutdated"}`: dropsToZero},
	},
	{
		"ExportsInDisabledNamespace", "", "warning", time.Hour,
		series{"rook_clusterset_exports_in_disabled_namespace": appears},
	},
	{"InternalError", "", "warning", 0, refusals("internal_fault")},
}

func TestEachCauseFiresAloneWithItsSeverityAfterItsDelay(t *testing.T) {
	if testing.Short() {
		t.Skip("downloads promtool")
	}
	const firing = `count by (alertname, cause, severity) (ALERTS{alertstate="firing"})`
	var tests []map[string]any
	for _, c := range alertCauses {
		all := series{scraped: "1x91", reachable: "1x91"}
		maps.Copy(all, c.problem)
		var input []map[string]string
		for name, values := range all {
			input = append(input, map[string]string{"series": name, "values": values})
		}
		labels := fmt.Sprintf(`{alertname="RookClusterset%s", severity=%q`, c.alert, c.severity)
		if c.cause != "" {
			labels += fmt.Sprintf(", cause=%q", c.cause)
		}
		tests = append(tests, map[string]any{
			"name": c.alert + " " + c.cause, "interval": "1m", "input_series": input,
			"promql_expr_test": []map[string]any{
				{"expr": firing, "eval_time": c.delay.String()},
				{
					"expr": firing, "eval_time": (c.delay + time.Minute).String(),
					"exp_samples": []map[string]any{{"labels": labels + "}", "value": 1}},
				},
			},
		})
	}
	testCases, err := yaml.Marshal(map[string]any{"rule_files": []string{"rules.yaml"}, "tests": tests})
	require.NoError(t, err)
	testAlertRules(t, "", testCases)
}

// Prometheus doesn't notice if two rules write the same series, but Alertmanager would take them for one alert.
func TestNoTwoRulesOfAnAlertHaveTheSameCause(t *testing.T) {
	type identity struct{ alert, cause any }
	var seen []identity
	_, rules := alertRules(t, "")
	for _, rule := range rules {
		id := identity{rule["alert"], rule["labels"].(map[string]any)["cause"]}
		require.NotContains(t, seen, id)
		seen = append(seen, id)
	}
}
