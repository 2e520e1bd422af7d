package rook

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// networkOf returns what the plugin reads from a ceph.conf, and asserts that the manager's cache gives the same.
func networkOf(t *testing.T, conf string) (n Network) {
	t.Helper()
	full := &corev1.ConfigMap{Namespace: "rook-ceph", Name: OverrideName, Data: map[string]string{overrideKey: conf}}
	n.Add(Settings{Override: full})
	trimmed := TrimSettings(full)
	var cached Network
	cached.Add(Settings{Override: trimmed})
	require.Equal(t, n, cached, "%q", conf)
	require.Less(t, len(trimmed.Data[overrideKey]), 4*MaxText)
	return n
}

func TestMonHostIsFoundAsCephReadsIt(t *testing.T) {
	var crowd strings.Builder
	for i := range 500 {
		fmt.Fprintf(&crowd, "[a%d]\nms_bind_port_min = 1\n[osd.%d]\ncluster_addr = 10.0.0.1\n", i, i)
	}
	for name, c := range map[string]struct{ conf, want string }{
		"names of Services":    {"[global]\nmon_host = rook-ceph-mon-a.rook-ceph.svc:3300\n", "mon_host in [global]"},
		"address vectors":      {"[global]\nmon host=[v2:10.96.0.1:3300,v1:10.96.0.1:6789]", "mon host in [global]"},
		"a dash":               {"[client]\n\tmon-host\t= 10.96.0.1\n", "mon-host in [client]"},
		"several blanks":       {"[client.admin] # ours\n mon \t host = 10.96.0.1", "mon host in [client.admin]"},
		"the override":         {"[mon]\nmon_host_override = 10.96.0.1", "mon_host_override in [mon]"},
		"no section":           {"mon_host = 10.96.0.1", "mon_host in [global]"},
		"a file from Windows":  {"\uFEFF[osd]\r\nmon_host = \\\r\n  10.96.0.1\r\n", "mon_host in [osd]"},
		"a continued name":     {"[global]\nmon_\\\nhost = 10.96.0.1", "mon_host in [global]"},
		"after a comment":      {"[global]\n# C:\\\nmon_host = 10.96.0.1", "mon_host in [global]"},
		"a long value":         {"[global]\nmon_host = " + strings.Repeat("10.96.0.1,", 1000), "mon_host in [global]"},
		"after many options":   {crowd.String() + "[zone]\nmon_host = a", "mon_host in [zone]"},
		"cleared elsewhere":    {"[client]\nmon_host = a\n[global]\nmon_host =", "mon_host in [client]"},
		"an odd section":       {"[`a`\x1b\\#]\nmon_host = a", `mon_host in ["'a'`},
		"a long section":       {"[" + strings.Repeat("x", 9000) + "]\nmon_host = a", "xxx...] of ConfigMap"},
		"comments":             {"[global]\n# mon_host = a\n  ; mon_host = b\nmon_host = # c\n", ""},
		"cleared later":        {"[global]\nmon_host = a\n[osd]\nx = 1\n[global]\nmon host = \"\"\n", ""},
		"part of a value":      {"[global]\nlog_file = a \\\nmon_host = b\n", ""},
		"options of that kind": {"[global]\nmon_hostname = a\nmon_initial_members = a\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			found := networkOf(t, c.conf).MonHost
			require.Equal(t, c.want == "", found == "", found)
			require.Contains(t, found, c.want)
			require.Less(t, len(found), 200)
			require.NotContains(t, found, "\x1b")
		})
	}
}

func TestMonHostIsFoundInTheCephCluster(t *testing.T) {
	for spec, want := range map[string]string{
		"cephConfig: {global: {mon host: 10.96.0.1}}":                   "mon host in spec.cephConfig.global",
		"cephConfigFromSecret: {client: {mon_host: {name: s, key: k}}}": "mon_host in spec.cephConfigFromSecret.client",
		"annotations: {all: {mon_host: a}}":                             "",
	} {
		full, kept := &unstructured.Unstructured{}, &unstructured.Unstructured{Object: map[string]any{}}
		require.NoError(t, yaml.Unmarshal([]byte("spec: {"+spec+"}"), &full.Object))
		KeepOptions(kept, full)
		require.Equal(t, want, ReadNetwork(full).MonHost)
		require.Equal(t, want, ReadNetwork(kept).MonHost)
	}
}

func TestTheLayoutOfACephConfDoesNotChangeItsMeaning(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // The test has to be repeatable.
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	for range 500 {
		var plain, styled strings.Builder
		for range random.IntN(8) {
			section := pick("global", "mon", "osd", "osd.1", "mds", "client")
			name := pick("mon host", "public network", "cluster network", "ms bind port min", "ms bind ipv4", "fsid")
			value := pick("", "6800", "6900", "false", "10.0.0.0/8")
			fmt.Fprintf(&plain, "[%s]\n%s=%s\n", section, name, value)
			end := func() string { return pick("", " ", " # x = 1", "; [mgr] \\") + pick("\n", "\r\n", "\n\n") }
			blank, quote := pick("", " ", "\t", " \\\n ", "\\\r\n"), pick("", `"`, "'")
			styled.WriteString("[" + section + "]" + end() + blank + name + blank + "=" + blank +
				quote + value + quote + end())
		}
		require.Equal(t, networkOf(t, plain.String()), networkOf(t, styled.String()), "%q", styled.String())
	}
}
