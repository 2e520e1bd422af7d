package manifests

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHelmGivesTheAlertsTheLabelsThatPrometheusSelects(t *testing.T) {
	t.Parallel()
	const group = "monitoring.coreos.com"
	run := newHelmShell(t, anyFields(group, "Prometheus", "prometheuses"),
		anyFields(group, "PrometheusRule", "prometheusrules"), anyFields(group, "ServiceMonitor", "servicemonitors"))
	const upgrade = "helm upgrade --install rook-clusterset manifests/chart -n rook-clusterset --create-namespace "
	selected := func(kind, selector string) int {
		return len(strings.Fields(run(t, "kubectl get -A -o name "+kind+" -l '"+selector+"'")))
	}
	create := func(name, spec string) {
		run(t, "kubectl create -f - <<YAML\n---\n{apiVersion: "+group+"/v1, kind: Prometheus, metadata: {name: "+name+
			"}, spec: {"+spec+"}}\nYAML")
	}
	run(t, "kubectl create namespace rook-ceph")
	create("a-team", "ruleSelector: {matchLabels: {team: a}}, serviceMonitorSelector: {matchLabels: {team: a}}")
	create("b-without-rules", "serviceMonitorSelector: {}, ruleNamespaceSelector: {}")
	create("stack", `ruleNamespaceSelector: {}, serviceMonitorNamespaceSelector: {},
  ruleSelector: {matchLabels: {release: "1"}, matchExpressions: [{key: role, operator: In, values: [alerts, x]}]},
  serviceMonitorSelector: {matchExpressions: [{key: scraped, operator: Exists}, {key: old, operator: DoesNotExist}]}`)

	run(t, upgrade)
	require.Equal(t, 2, selected("prometheusrules", "release=1,role in (alerts,x),!scraped,!team"))
	require.Equal(t, 2, selected("servicemonitors", "scraped,!old,!release,!team"))

	run(t, upgrade+"--set monitoring.labels.team=a")
	require.Equal(t, 4, selected("prometheusrules,servicemonitors", "team=a,!release,!scraped"))
}
