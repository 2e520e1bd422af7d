package status

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

// Each moment of each case is a namespace of its own, whose metrics do not change for longer than any alert waits.
func TestOnlyAnUnhealthyStateFiresAnAlert(t *testing.T) {
	if testing.Short() {
		t.Skip("needs promtool")
	}
	var series, firing []map[string]any
	for _, c := range stateCases() {
		first, later := c.moments()
		for when, m := range map[string]moment{"first": first, "later": later} {
			if !m.isWatched() {
				continue
			}
			m.Diagnosis.Namespace = fmt.Sprintf("case: %s, %s", c.name, when)
			series = append(series, m.inputSeries(t)...)
			if m.want == unhealthy {
				firing = append(firing,
					map[string]any{"labels": fmt.Sprintf("{namespace=%q}", m.Diagnosis.Namespace), "value": 1})
			}
		}
	}
	shipped, err := os.ReadFile("../../manifests/chart/files/prometheus-rule.yaml")
	require.NoError(t, err)
	var rule struct{ Spec map[string]any }
	require.NoError(t, yaml.Unmarshal(shipped, &rule))
	dir := t.TempDir()
	for name, content := range map[string]any{
		"rules.yaml": rule.Spec,
		"test.yaml": map[string]any{
			"rule_files": []string{"rules.yaml"}, "evaluation_interval": "4m",
			"tests": []map[string]any{{
				"interval": "4m", "input_series": series,
				"promql_expr_test": []map[string]any{{
					"expr":      `count by (namespace) (ALERTS{alertstate="firing",namespace=~"case: .*"})`,
					"eval_time": "80m", "exp_samples": firing,
				}},
			}},
		},
	} {
		text, err := yaml.Marshal(content)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	programs, err := assets.Prometheus(t.Context())
	require.NoError(t, err)
	promtool := exec.CommandContext(t.Context(), filepath.Join(programs, "promtool"), "test", "rules", "test.yaml")
	promtool.Dir = dir
	out, err := promtool.CombinedOutput()
	require.NoError(t, err, "each unhealthy case must fire one alert, and no other case any:\n%s", out)
}

// inputSeries returns the metrics in the format of promtool.
func (m moment) inputSeries(t *testing.T) (all []map[string]any) {
	t.Helper()
	for _, labels := range m.series(t) {
		var pairs []string
		for name, value := range labels {
			if name != "__value__" {
				pairs = append(pairs, fmt.Sprintf("%s=%q", name, value))
			}
		}
		all = append(all,
			map[string]any{"series": "{" + strings.Join(pairs, ",") + "}", "values": labels["__value__"] + "x20"})
	}
	return all
}
