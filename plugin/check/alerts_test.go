package check

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

func TestCheckFailsIfNoPrometheusSelectsTheAlerts(t *testing.T) {
	const (
		// What kube-prometheus-stack has by default.
		stack = `ruleSelector: {matchLabels: {release: stack}}, serviceMonitorSelector: {matchLabels: {release: stack}},
  ruleNamespaceSelector: {}, serviceMonitorNamespaceSelector: {}`
		everything = `ruleSelector: {}, serviceMonitorSelector: {}`
	)
	for name, c := range map[string]struct {
		specs         []string
		rule, monitor string
		want          outcome.Verdict
		says          string
	}{
		"no Prometheus":         {rule: "{}", monitor: "{}"},
		"nothing is installed":  {specs: []string{stack}, want: outcome.Warning, says: "aren't installed"},
		"the default selectors": {[]string{stack}, "{}", "{}", outcome.Failure, `selector "release=stack"`},
		"the release's label":   {[]string{stack}, "{release: stack}", "{release: stack}", outcome.OK, "selects"},
		"only the rules":        {[]string{stack}, "{release: stack}", "{}", outcome.Failure, "monitoring.labels"},
		"rules without monitor": {[]string{stack}, "{release: stack}", "", outcome.OK, "selects"},
		"the second one fits":   {[]string{stack, everything}, "{}", "{}", outcome.OK, "rook-ceph/b selects"},
		"no rule selector":      {[]string{"serviceMonitorSelector: {}"}, "{}", "{}", outcome.Failure, "ruleSelector"},
		"rules and metrics in different ones": {
			[]string{"serviceMonitorSelector: {}", "ruleSelector: {}"}, "{}", "{}", outcome.Failure, "never fire",
		},
		"other namespaces": {
			[]string{everything + ", ruleNamespaceSelector: {matchLabels: {team: a}}"},
			"{}", "{}", outcome.Failure, "ruleNamespaceSelector",
		},
	} {
		t.Run(name, func(t *testing.T) {
			objects := map[string]string{}
			for i, spec := range c.specs {
				name := string(rune('a' + i))
				objects[name] = `{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: ` + name +
					`}, spec: {` + spec + `}}`
			}
			for kind, set := range map[string]string{ruleKind: c.rule, monitorKind: c.monitor} {
				if set != "" {
					objects[kind] = `{apiVersion: monitoring.coreos.com/v1, kind: ` + kind +
						`, metadata: {name: rook-clusterset-agent, labels: ` + set + `}}`
				}
			}
			env := NewEnv(withAgent(t, objects, ""))
			report := slices.DeleteFunc(runWithoutManager(t.Context(), &env),
				func(r Result) bool { return r.Check != AlertsCheck })
			if c.want == "" {
				require.Empty(t, report)
				return
			}
			require.Len(t, report, 1)
			require.Equal(t, c.want, report[0].Verdict, report[0].Found)
			require.Contains(t, report[0].Advised().Words, c.says)
		})
	}
}

func TestAPrometheusWithoutANamespaceSelectorOnlyLoadsFromItsOwnNamespace(t *testing.T) {
	env := NewEnv(withAgent(t, map[string]string{"prometheus": `{apiVersion: monitoring.coreos.com/v1,
  kind: Prometheus, metadata: {name: a}, spec: {ruleSelector: {}}}`}, ""))
	servers, err := env.prometheuses(t.Context())
	require.NoError(t, err)
	for namespace, want := range map[string]outcome.Verdict{"rook-ceph": outcome.OK, "other": outcome.Failure} {
		a := alerts{labels: map[string]labels.Set{ruleKind: nil}}
		a.key.Namespace = namespace
		require.Equal(t, want, a.outcome(env.Installer, servers).Verdict)
	}
}
