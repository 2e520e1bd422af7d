package manifests

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

// libraryMetrics are the metrics of libraries that the rules and the dashboard use.
var libraryMetrics = []string{
	"leader_election_master_status", "process_cpu_seconds_total", "process_resident_memory_bytes",
}

var (
	metricName = regexp.MustCompile(
		`\b(?:rook_clusterset|leader_election|process|go|workqueue|controller_runtime)_[a-z_]+\b`)
	histogramSuffix = regexp.MustCompile(`_(bucket|sum|count)$`)
)

// runbookPage explains all alerts.
const runbookPage = "operate/monitoring.md"

// runbooks has the prefix of the manager's and the agent's files in the chart, and their heading in runbookPage.
var runbooks = map[string]string{"": "Alerts for global IPs", "agent-": "Alerts for volumes"}

// alertRules returns the spec of a PrometheusRule, which is a valid rule file, and its alerts.
func alertRules(t *testing.T, prefix string) (text []byte, alerts []map[string]any) {
	t.Helper()
	file, err := os.ReadFile("chart/files/" + prefix + "prometheus-rule.yaml")
	require.NoError(t, err)
	var object struct {
		Spec struct {
			Groups []struct {
				Name  string           `json:"name"`
				Rules []map[string]any `json:"rules"`
			} `json:"groups"`
		} `json:"spec"`
	}
	require.NoError(t, yaml.Unmarshal(file, &object))
	for _, group := range object.Spec.Groups {
		alerts = append(alerts, group.Rules...)
	}
	require.NotEmpty(t, alerts)
	text, err = yaml.Marshal(object.Spec)
	require.NoError(t, err)
	return text, alerts
}

// registeredMetrics returns the names of all metrics in the code of the product.
func registeredMetrics(t *testing.T) []string {
	t.Helper()
	names := slices.Clone(libraryMetrics)
	require.NoError(t, filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := strings.HasPrefix(entry.Name(), ".") && path != ".."
		isSkipped := entry.Name() == "e2e" || isHidden
		if entry.IsDir() && isSkipped {
			return filepath.SkipDir
		}
		if filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				if value, err := strconv.Unquote(literal.Value); err == nil && value != "" &&
					metricName.FindString(value) == value {
					names = append(names, value)
				}
			}
			return true
		})
		return nil
	}))
	return names
}

// panel has the fields of a panel of Grafana that the tests read.
type panel struct {
	Title, Type string
	Targets     []struct {
		Expr    string
		Instant bool
	}
	FieldConfig struct {
		Defaults struct {
			Thresholds struct{ Steps []threshold }
		}
	}
}

// threshold is the color of the values from Value on. The first one has no value.
type threshold struct {
	Color string
	Value float64
}

// panels returns the panels of all dashboards.
func panels(t *testing.T) (found []panel) {
	t.Helper()
	for prefix := range runbooks {
		text, err := os.ReadFile("chart/files/" + prefix + "dashboard.json")
		require.NoError(t, err)
		var dashboard struct{ Panels []panel }
		require.NoError(t, json.Unmarshal(text, &dashboard))
		require.NotEmpty(t, dashboard.Panels)
		found = append(found, dashboard.Panels...)
	}
	return found
}

// queries returns the queries of all dashboards.
func queries(t *testing.T) (found []string) {
	t.Helper()
	for _, p := range panels(t) {
		for _, target := range p.Targets {
			found = append(found, target.Expr)
		}
	}
	return found
}

func TestNoDataIsNotGreen(t *testing.T) {
	for _, p := range panels(t) {
		if p.Type != "stat" {
			continue
		}
		t.Run(p.Title, func(t *testing.T) {
			steps := p.FieldConfig.Defaults.Thresholds.Steps
			require.NotEmpty(t, steps, "the default color of Grafana is green")
			require.Equal(t, "red", steps[0].Color, "Grafana shows no data in the first color")
			require.True(t, p.Targets[0].Instant, "a query over a range shows the last value before an outage")
			if slices.Contains(steps, threshold{Color: "green", Value: 0}) {
				require.NotContains(t, p.Targets[0].Expr, "vector(0)")
			}
		})
	}
}

// The Prometheus of OpenShift gives each series the namespace of the pod, and renames the label of the metric.
func TestEachGroupingByNamespaceWorksOnOpenShift(t *testing.T) {
	var rules []byte
	for prefix := range runbooks {
		spec, _ := alertRules(t, prefix)
		rules = append(rules, spec...)
	}
	text := strings.Join(strings.Fields(string(rules)+strings.Join(queries(t), " ")), " ")
	groupings := regexp.MustCompile(`(by|on) \(namespace[^)]*\)`).FindAllString(text, -1)
	require.NotEmpty(t, groupings)
	for _, grouping := range groupings {
		require.Contains(t, grouping, "exported_namespace")
	}
	require.NotContains(t, text, "{{ $labels.namespace }}")
}

func TestAlertsAndDashboardUseExactlyTheRegisteredMetrics(t *testing.T) {
	names := registeredMetrics(t)
	require.Contains(t, names, "rook_clusterset_admissions_total")
	expressions := queries(t)
	for prefix := range runbooks {
		_, alerts := alertRules(t, prefix)
		for _, alert := range alerts {
			expressions = append(expressions, alert["expr"].(string))
		}
	}
	used := map[string]bool{}
	for _, expression := range expressions {
		for _, name := range metricName.FindAllString(expression, -1) {
			if !slices.Contains(names, name) {
				name = histogramSuffix.ReplaceAllString(name, "")
			}
			require.Contains(t, names, name, expression)
			used[name] = true
		}
	}
	for _, name := range names {
		require.True(t, used[name], "neither an alert nor the dashboard uses %s", name)
	}
}

func TestEachAlertHasARunbookAndATest(t *testing.T) {
	for prefix, heading := range runbooks {
		t.Run(prefix+"rules", func(t *testing.T) { testRunbooks(t, prefix, heading) })
	}
}

func testRunbooks(t *testing.T, prefix, heading string) {
	t.Helper()
	page, err := os.ReadFile("../docs/" + runbookPage)
	require.NoError(t, err)
	_, text, _ := strings.Cut(string(page), "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	testCases, err := os.ReadFile("testdata/" + prefix + "rules_test.yaml")
	require.NoError(t, err)
	var named []string
	_, alerts := alertRules(t, prefix)
	for _, alert := range alerts {
		name := alert["alert"].(string)
		named = append(named, name)
		require.Contains(t, text, "\n### "+name+"\n")
		require.Contains(t, string(testCases), "- alertname: "+name+"\n", "no test case in which the alert fires")
		require.Contains(t, []any{"critical", "warning"}, alert["labels"].(map[string]any)["severity"], name)
		if cause, isFixed := alert["labels"].(map[string]any)["cause"].(string); isFixed {
			_, section, _ := strings.Cut(text, "\n### "+name+"\n")
			section, _, _ = strings.Cut(section, "\n### ")
			require.Contains(t, section, "`"+cause+"`", "the runbook of %s doesn't explain a cause", name)
		}
		annotations := alert["annotations"].(map[string]any)
		runbook := runbookPage + "#" + strings.ToLower(name)
		if name == "VolumePeerUnreachable" {
			// Whoever is on call shouldn't have to follow a second link in a disaster.
			runbook = "use/disaster.md"
		}
		require.Equal(t, "https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/"+runbook,
			annotations["runbook_url"])
		require.NotEmpty(t, annotations["summary"], name)
		require.NotEmpty(t, annotations["description"], name)
	}
	for _, section := range regexp.MustCompile(`(?m)^### (\w+)$`).FindAllStringSubmatch(text, -1) {
		require.Contains(t, named, section[1], "the runbook has no alert")
	}
}

func TestAlertRules(t *testing.T) {
	if testing.Short() {
		t.Skip("downloads promtool")
	}
	for prefix := range runbooks {
		t.Run(prefix+"rules", func(t *testing.T) {
			testCases, err := os.ReadFile("testdata/" + prefix + "rules_test.yaml")
			require.NoError(t, err)
			testAlertRules(t, prefix, testCases)
		})
	}
}

// testAlertRules lets promtool check the rules and run the test cases.
func testAlertRules(t *testing.T, prefix string, testCases []byte) {
	t.Helper()
	programs, err := assets.Prometheus(t.Context())
	require.NoError(t, err)
	dir := t.TempDir()
	text, _ := alertRules(t, prefix)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rules.yaml"), text, 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "rules_test.yaml"), testCases, 0o600))
	for _, args := range [][]string{
		{"check", "rules", "--lint-fatal", "rules.yaml"}, {"test", "rules", "rules_test.yaml"},
	} {
		promtool := exec.CommandContext(t.Context(), filepath.Join(programs, "promtool"), args...)
		promtool.Dir = dir
		out, err := promtool.CombinedOutput()
		require.NoError(t, err, string(out))
	}
}
