package scenarios_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

const (
	monitoringDir = "../../manifests/chart/files/"
	// shortFor replaces the time for which each alert is pending. A migration takes longer.
	shortFor = "10s"
	// speedup divides the ranges of the rules. The shortest one still has two scrapes.
	speedup        = 30
	scrapeInterval = "2s"
)

// prometheus is the URL of a Prometheus that scrapes the replicas.
type prometheus string

// get reads the data of an answer of the API.
func (p prometheus) get(t *testing.T, path string, into any) {
	t.Helper()
	response, err := http.Get(string(p) + "/api/v1/" + path)
	require.NoError(t, err)
	defer response.Body.Close()
	answer := struct{ Data any }{into}
	require.NoError(t, json.NewDecoder(response.Body).Decode(&answer))
	require.Equal(t, http.StatusOK, response.StatusCode, path)
}

// query returns the labels of each series of the result.
func (p prometheus) query(t *testing.T, expression string) (series []map[string]string) {
	t.Helper()
	var answer struct {
		Result []struct{ Metric map[string]string }
	}
	p.get(t, "query?query="+url.QueryEscape(expression), &answer)
	for _, result := range answer.Result {
		series = append(series, result.Metric)
	}
	return series
}

// waitFor waits until the expression has a result.
func (p prometheus) waitFor(t *testing.T, expression string) {
	t.Helper()
	waitUntil(t, "Prometheus has "+expression, func() bool { return len(p.query(t, expression)) > 0 })
}

// waitForScrapes waits until Prometheus has scraped both replicas after this call.
func (p prometheus) waitForScrapes(t *testing.T) {
	t.Helper()
	p.waitFor(t, fmt.Sprintf("count(timestamp(up) > %d and up == 1) == 2", time.Now().Unix()+1))
}

// waitForRules waits until Prometheus has evaluated each rule after this call.
func (p prometheus) waitForRules(t *testing.T) {
	t.Helper()
	began := time.Now()
	waitUntil(t, "all rules are evaluated", func() bool {
		var answer struct {
			Groups []struct {
				Rules []struct {
					Name, LastError string
					LastEvaluation  time.Time
				}
			}
		}
		p.get(t, "rules", &answer)
		for _, group := range answer.Groups {
			for _, rule := range group.Rules {
				require.Empty(t, rule.LastError, rule.Name)
				if rule.LastEvaluation.Before(began) {
					return false
				}
			}
		}
		return len(answer.Groups) > 0
	})
}

// shortenedRules returns the shipped rules with shortFor and speedup.
func shortenedRules(t *testing.T) any {
	t.Helper()
	file, err := os.ReadFile(monitoringDir + "prometheus-rule.yaml")
	require.NoError(t, err)
	text := regexp.MustCompile(`(?m)^( +for:) \w+$`).ReplaceAllString(string(file), "$1 "+shortFor)
	text = regexp.MustCompile(`\[\d+[mh]]`).ReplaceAllStringFunc(text, func(found string) string {
		duration, err := time.ParseDuration(strings.Trim(found, "[]"))
		require.NoError(t, err)
		return fmt.Sprintf("[%.0fs]", duration.Seconds()/speedup)
	})
	var rule struct{ Spec any }
	require.NoError(t, yaml.Unmarshal([]byte(text), &rule))
	return rule.Spec
}

// startPrometheus starts Prometheus with the shortened rules, and returns when it is ready.
func startPrometheus(t *testing.T, w *world.World) prometheus {
	t.Helper()
	programs, err := assets.Prometheus(t.Context())
	require.NoError(t, err)
	dir := t.TempDir()
	write := func(name string, content any) string {
		text, err := yaml.Marshal(content)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
		return filepath.Join(dir, name)
	}
	var targets []string
	for _, replica := range w.Replicas {
		targets = append(targets, replica.MetricsAddress())
	}
	config := write("prometheus.yaml", map[string]any{
		"global":     map[string]any{"scrape_interval": scrapeInterval, "evaluation_interval": "1s"},
		"rule_files": []string{write("rules.yaml", shortenedRules(t))},
		"scrape_configs": []any{map[string]any{
			"job_name": "rook-clusterset-metrics", "honor_labels": true,
			"static_configs": []any{map[string]any{"targets": targets}},
		}},
	})
	port, err := controlplane.FreePort(t.Context())
	require.NoError(t, err)
	address := fmt.Sprintf("127.0.0.1:%d", port)
	started, err := process.Start(dir, "prometheus", filepath.Join(programs, "prometheus"), nil,
		"--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, started.Stop(os.Kill)) })
	waitUntil(t, "Prometheus is ready", func() bool {
		require.NoError(t, started.Ended())
		response, err := http.Get("http://" + address + "/-/ready")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	return prometheus("http://" + address)
}
