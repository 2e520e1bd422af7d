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
			found := rendered(t, balancer(delegated, c.entry))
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
			found := rendered(t, example[2])
			require.Contains(t, fmt.Sprint(found.manager(t, "args")), "--load-balancer-annotation=")
		})
	}
}

func TestRangeValuesBecomeFlags(t *testing.T) {
	found := rendered(t, `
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
	require.Contains(t, rendered(t, balancer(delegated, local)).manager(t, "args"),
		"--load-balancer-traffic-policy=Local")
}

func TestFallbackAndTheRightToWriteTheStatusOfServices(t *testing.T) {
	const own, off = "\nfallback: {cidrs: [243.0.0.0/16]}", "\nfallback: {enabled: false}"
	for name, c := range map[string]struct {
		values, fallback string
		mayWriteStatus   bool
	}{
		"the defaults":                  {"", "242.0.0.0/8", true},
		"another range of Globalnet":    {own, "243.0.0.0/16", true},
		"turned off":                    {off, "", false},
		"turned off despite a range":    {"fallback: {enabled: false, cidrs: [243.0.0.0/16]}", "", false},
		"routed":                        {balancer(ranges), "", true},
		"routed, and turned off":        {balancer(ranges) + off, "", true},
		"delegated":                     {balancer(delegated), "", false},
		"delegated, and with Globalnet": {balancer(delegated) + own, "243.0.0.0/16", true},
	} {
		t.Run(name, func(t *testing.T) {
			found := rendered(t, c.values)
			rules := fmt.Sprint(found.at(t, "ClusterRole/rook-clusterset-writer", "rules"))
			require.Equal(t, c.mayWriteStatus, strings.Contains(rules, "services/status"))
			variables := fmt.Sprint(found.at(t, "ValidatingAdmissionPolicy/rook-clusterset-services", "spec"))
			if c.fallback == "" {
				require.NotContains(t, fmt.Sprint(found.manager(t, "args")), "--fallback-cidr")
				require.Contains(t, variables, "expression:false name:inFallbackRanges")
				return
			}
			require.Contains(t, found.manager(t, "args"), "--fallback-cidr="+c.fallback)
			require.Contains(t, variables, "'"+c.fallback+"'")
		})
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
			_, err := install(t, chartDir, namespace, c.values)
			require.ErrorContains(t, err, c.says)
		})
	}
}
