package manager

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
)

// The chart has its own values for these flags, or its objects define them.
var notOfTheChart = []string{
	"namespace", "cert-dir", "webhook-port", "webhook-client-ca", "metrics-bind-address",
	"health-probe-bind-address",
	// These have values of their own, because the policies need them too.
	"rook-namespaces", "range-cidr", "range-mode", "load-balancer-class", "load-balancer-annotation",
	"load-balancer-traffic-policy", "pod-cidr", "fallback-cidr",
	// Only tests use these.
	"connect-to-daemons", "pprof-bind-address",
}

func TestChartHasEachFlagOfTheManager(t *testing.T) {
	ofCluster := pflag.NewFlagSet("", pflag.ContinueOnError)
	cmdline.AddKubeconfigFlags(ofCluster)
	want := map[string]string{}
	Command("").Flags().VisitAll(func(f *pflag.Flag) {
		if ofCluster.Lookup(f.Name) == nil {
			want[f.Name] = map[string]string{
				"bool": "boolean", "int": "integer", "stringSlice": "array",
			}[f.Value.Type()]
		}
	})
	for _, name := range notOfTheChart {
		require.Contains(t, want, name)
		delete(want, name)
	}

	var schema struct {
		Properties struct {
			Flags struct {
				Properties map[string]struct {
					Type string `json:"type"`
				} `json:"properties"`
			} `json:"flags"`
		} `json:"properties"`
	}
	text, err := os.ReadFile("../../manifests/chart/values.schema.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &schema))
	got := map[string]string{}
	for name, property := range schema.Properties.Flags.Properties {
		// The schema of a string can have values or a pattern.
		if property.Type == "string" {
			property.Type = ""
		}
		got[name] = property.Type
	}
	require.Equal(t, want, got)
}
