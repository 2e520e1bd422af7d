package chart

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Entries of the value range.
const (
	ranges    = "cidrs: [10.200.0.0/16]"
	delegated = ranges + ", mode: delegated"
	local     = "externalTrafficPolicy: Local"
)

func balancer(entries ...string) string { return "range: {" + strings.Join(entries, ", ") + "}" }

// withRanges renders the chart for the oldest Kubernetes that supports ranges.
func withRanges(t *testing.T, values string) objects {
	t.Helper()
	found, err := installOn(t, "31", chartDir, namespace, values)
	require.NoError(t, err)
	return found
}

func TestAnnotationsBecomeFlags(t *testing.T) {
	for name, c := range map[string]struct {
		entry string
		want  map[string]string
	}{
		"the preset": {"preset: metallb", map[string]string{"metallb.io/loadBalancerIPs": "{ip}"}},
		"annotations without a preset": {
			`annotations: {example.com/ips: '["{ip}"]', example.com/internal: "true"}`,
			map[string]string{"example.com/ips": `["{ip}"]`, "example.com/internal": "true"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			found := withRanges(t, balancer(delegated, c.entry))
			args := []any{
				"manager", defaultNamespaces, "--range-cidr=10.200.0.0/16", "--range-mode=delegated",
			}
			for key, value := range c.want {
				args = append(args, "--load-balancer-annotation="+key+"="+value)
			}
			require.ElementsMatch(t, args, found.manager(t, "args"))
		})
	}
}

func TestChartAcceptsTheDocumentedExamples(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(chartDir, "../../docs/set-up/range.md"))
	require.NoError(t, err)
	examples := regexp.MustCompile("#### (.+)\n\n```yaml\n([^`]+)```").FindAllStringSubmatch(string(page), -1)
	require.NotEmpty(t, examples)
	for _, example := range examples {
		t.Run(example[1], func(t *testing.T) {
			found := withRanges(t, example[2]+"  mode: delegated\n  "+ranges)
			require.Contains(t, fmt.Sprint(found.manager(t, "args")), "--load-balancer-annotation=")
		})
	}
}

func TestRangeValuesBecomeFlags(t *testing.T) {
	found := withRanges(t, `
range:
  cidrs: [10.200.0.0/16, "fd00:200::/48"]
  mode: delegated
  preset: metallb
  class: example.com/balancer
  annotations: {metallb.io/loadBalancerIPs: "{ip}/32", example.com/note: "a, b: 'c' # d"}
  podCIDRs: [10.244.0.0/16, 10.245.0.0/16]
fallback: {cidrs: [242.0.0.0/16]}
flags: {hold: 25s}`)
	require.Equal(t, []any{
		"manager",
		defaultNamespaces,
		"--range-cidr=10.200.0.0/16,fd00:200::/48",
		"--range-mode=delegated",
		"--load-balancer-class=example.com/balancer",
		"--load-balancer-annotation=example.com/note=a, b: 'c' # d",
		"--load-balancer-annotation=metallb.io/loadBalancerIPs={ip}/32",
		"--pod-cidr=10.244.0.0/16,10.245.0.0/16",
		"--fallback-cidr=242.0.0.0/16",
		"--hold=25s",
	}, found.manager(t, "args"))
	require.Contains(t, withRanges(t, balancer(delegated, local)).manager(t, "args"),
		"--load-balancer-traffic-policy=Local")
}

func TestOnlyAnEnabledFeatureAddsRights(t *testing.T) {
	const status = "[patch] [services/status]"
	const fallback = "fallback: {cidrs: [242.0.0.0/16]}"
	rules := func(found objects) []any {
		return found.at(t, "ClusterRole/rook-clusterset-writer", "rules").([]any)
	}
	byDefault := rules(rendered(t, ""))
	for name, c := range map[string]struct {
		values string
		want   []string
	}{
		"no ranges":              {"{range: {cidrs: []}, fallback: {cidrs: []}}", nil},
		"routed":                 {balancer(ranges), []string{status}},
		"delegated":              {balancer(delegated), nil},
		"fallback":               {fallback, []string{status}},
		"delegated and fallback": {balancer(delegated) + "\n" + fallback, []string{status}},
	} {
		t.Run(name, func(t *testing.T) {
			found := rules(withRanges(t, c.values))
			require.Equal(t, byDefault, found[:len(byDefault)])
			var added []string
			for _, r := range found[len(byDefault):] {
				rule := r.(map[string]any)
				added = append(added, fmt.Sprint(rule["verbs"], rule["resources"]))
			}
			require.Equal(t, c.want, added)
		})
	}
}

// Kubernetes 1.30 rejects a policy that uses the functions.
func TestOnlyRangesNeedTheFunctionsForAddresses(t *testing.T) {
	const functions = `\b(cidr|isCIDR|ip|isIP)\(`
	require.NotRegexp(t, functions, fmt.Sprint(rendered(t, "")))
	for _, feature := range []string{"range", "fallback"} {
		values := feature + ": {" + ranges + "}"
		require.Regexp(t, functions, fmt.Sprint(withRanges(t, values)))
		_, err := install(t, chartDir, namespace, values)
		require.ErrorContains(t, err, "need Kubernetes 1.31 or later")
	}
}

func TestWrongRangeValuesAreRejected(t *testing.T) {
	const onlyDelegated = "set range.mode=delegated"
	for name, c := range map[string]struct{ values, says string }{
		"an address as the range":      {balancer("cidrs: [10.200.0.1]"), "at '/range/cidrs/0'"},
		"a name as the fallback range": {"fallback: {cidrs: [global]}", "at '/fallback/cidrs/0'"},
		"an unknown mode":              {balancer(ranges, "mode: bgp"), "at '/range/mode'"},
		"an unknown preset":            {balancer(delegated, "preset: aws"), "at '/range/preset'"},
		"a class with a space":         {balancer(delegated, "class: a b"), "at '/range/class'"},
		"the routed class":             {balancer(delegated, "class: rook-clusterset.io/routed"), "the routed mode"},
		"a key with a space": {
			balancer(delegated, "annotations: {a b: c}"), "at '/range/annotations'",
		},
		"an annotation of the manager": {
			balancer(delegated, "annotations: {rook-clusterset.io/address: a}"), "at '/range/annotations'",
		},
		"delegated without ranges":    {balancer("mode: delegated"), "range.cidrs is empty"},
		"pod networks without ranges": {balancer("podCIDRs: [10.244.0.0/16]"), "range.cidrs is empty"},
		"routed with a preset":        {balancer(ranges, "preset: metallb"), onlyDelegated},
		"routed with a class":         {balancer(ranges, "class: a"), onlyDelegated},
		"routed with annotations":     {balancer(ranges, "annotations: {a: b}"), onlyDelegated},
		"routed with Local":           {balancer(ranges, local), onlyDelegated},
		"a range as a flag, without its policy": {
			"flags: {range-cidr: [10.200.0.0/16]}", "'range-cidr' not allowed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := installOn(t, "31", chartDir, namespace, c.values)
			require.ErrorContains(t, err, c.says)
		})
	}
}
