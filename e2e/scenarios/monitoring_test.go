package scenarios_test

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
)

// TestMonitoring lets Prometheus scrape the replicas while a cluster is migrated. Each panel of the shipped dashboard
// must show something, and each shipped rule must evaluate.
func TestMonitoring(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	prometheus := startPrometheus(t)
	c.migrate()

	for query, title := range dashboard(t, c.Namespace) {
		c.waitUntil(title+" has shown something: "+query, func() bool {
			var answer struct{ Result []any }
			getData(t, prometheus+"/api/v1/query?query="+url.QueryEscape("count_over_time(("+query+")[1h:1s])"),
				&answer)
			return len(answer.Result) > 0
		})
	}
	c.waitUntil("all rules are evaluated", func() bool {
		var answer struct {
			Groups []struct {
				Rules []struct{ Name, Health, LastError string }
			}
		}
		getData(t, prometheus+"/api/v1/rules", &answer)
		for _, group := range answer.Groups {
			for _, rule := range group.Rules {
				require.Empty(t, rule.LastError, rule.Name)
				if rule.Health != "ok" {
					return false
				}
			}
		}
		return len(answer.Groups) == 3
	})
}

// getData reads the data of an answer of Prometheus.
func getData(t *testing.T, address string, into any) {
	t.Helper()
	response, err := http.Get(address)
	require.NoError(t, err)
	defer response.Body.Close()
	answer := struct{ Data any }{into}
	require.NoError(t, json.NewDecoder(response.Body).Decode(&answer))
	require.Equal(t, http.StatusOK, response.StatusCode, address)
}

// startPrometheus starts Prometheus with the shipped rules, and returns its URL when it is ready.
func startPrometheus(t *testing.T) string {
	t.Helper()
	programs, err := assets.Prometheus(t.Context())
	require.NoError(t, err)
	reader, err := shared.Plane.MetricsReader(t.Context())
	require.NoError(t, err)
	dir := t.TempDir()
	write := func(name string, content any) string {
		text, isText := content.([]byte)
		if !isText {
			text, err = yaml.Marshal(content)
			require.NoError(t, err)
		}
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
		return filepath.Join(dir, name)
	}
	text, err := os.ReadFile("../../manifests/monitoring/prometheus-rule.yaml")
	require.NoError(t, err)
	var rule struct{ Spec any }
	require.NoError(t, yaml.Unmarshal(text, &rule))
	var targets []string
	for _, replica := range shared.Replicas {
		targets = append(targets, strings.TrimSuffix(strings.TrimPrefix(replica.MetricsURL(), "https://"), "/metrics"))
	}
	config := write("prometheus.yaml", map[string]any{
		"global":     map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files": []string{write("rules.yaml", rule.Spec)},
		"scrape_configs": []any{map[string]any{
			"job_name": "rook-clusterset-metrics", "scheme": "https", "honor_labels": true,
			"authorization":  map[string]any{"credentials": reader.Token},
			"tls_config":     map[string]any{"ca_file": write("ca.crt", reader.CA), "server_name": reader.ServerName},
			"static_configs": []any{map[string]any{"targets": targets}},
		}},
	})
	port, err := controlplane.FreePort(t.Context())
	require.NoError(t, err)
	address := fmt.Sprintf("127.0.0.1:%d", port)
	prometheus, err := process.Start(dir, "prometheus", filepath.Join(programs, "prometheus"), nil,
		"--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, prometheus.Stop(os.Kill)) })
	waitUntil(t, "Prometheus is ready", func() bool {
		require.NoError(t, prometheus.Ended())
		response, err := http.Get("http://" + address + "/-/ready")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	return "http://" + address
}

// dashboard returns the title of each panel by its query, as Grafana sends it for a namespace.
func dashboard(t *testing.T, namespace string) map[string]string {
	t.Helper()
	text, err := os.ReadFile("../../manifests/monitoring/dashboard.json")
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
			titles[strings.NewReplacer("$namespace", namespace, "$__rate_interval", "1m").
				Replace(target.Expr)] = panel.Title
		}
	}
	require.NotEmpty(t, titles, fmt.Sprint(d))
	return titles
}

func TestAccessToMetrics(t *testing.T) {
	shared.enter(t, 1)
	kubeconfig, err := shared.Plane.ServiceAccountKubeconfig(t.Context(), controlplane.Namespace, "rook-clusterset")
	require.NoError(t, err)
	own, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	reader, err := shared.Plane.MetricsReader(t.Context())
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		authorization string
		tlsVersion    uint16
		status        int
	}{
		"without credentials":              {"", tls.VersionTLS13, http.StatusUnauthorized},
		"with a password":                  {"Basic cm9vazpyb29r", tls.VersionTLS13, http.StatusUnauthorized},
		"by a ServiceAccount without role": {"Bearer " + own.BearerToken, tls.VersionTLS13, http.StatusForbidden},
		"by a ServiceAccount with role":    {"Bearer " + reader.Token, tls.VersionTLS13, http.StatusOK},
		"with an old version of TLS":       {"Bearer " + reader.Token, tls.VersionTLS12, 0},
		// The filter of controller-runtime takes the refusal of the API server for an error of its own.
		"with an unknown token": {"Bearer unknown", tls.VersionTLS13, http.StatusInternalServerError},
	} {
		t.Run(name, func(t *testing.T) {
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, shared.Replicas[0].MetricsURL(),
				http.NoBody)
			require.NoError(t, err)
			request.Header.Set("Authorization", tc.authorization)
			config := &tls.Config{InsecureSkipVerify: true, MaxVersion: tc.tlsVersion}
			response, err := (&http.Transport{TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(request)
			if tc.status == 0 {
				require.ErrorContains(t, err, "protocol version")
				return
			}
			require.NoError(t, err)
			defer response.Body.Close()
			require.Equal(t, tc.status, response.StatusCode)
		})
	}
}
