package status

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestCommandsUseThePublishedSettings(t *testing.T) {
	const (
		slack   = "If Rook hasn't done so 7m0s later"
		assumed = "assuming that rook-clusterset runs with its default settings"
	)
	for name, tc := range map[string]struct {
		// published is empty if no leader has run yet.
		namespace, published string
		hasSlack, isAssumed  bool
	}{
		"the manager has the defaults": {namespace: v1alpha1.Name, published: `{}`},
		"it has another setting": {
			namespace: v1alpha1.Name, published: `{"migrateSlack": "7m"}`, hasSlack: true,
		},
		"another namespace is used":     {namespace: "tools", published: `{"migrateSlack": "7m"}`, hasSlack: true},
		"no settings are published yet": {namespace: v1alpha1.Name, isAssumed: true},
	} {
		t.Run(name, func(t *testing.T) {
			settings := &corev1.ConfigMap{}
			settings.Namespace = tc.namespace
			settings.Name = v1alpha1.SettingsName
			if tc.published != "" {
				settings.Data = map[string]string{v1alpha1.SettingsKey: tc.published}
			}
			deployment := &appsv1.Deployment{
				Namespace: tc.namespace, Name: v1alpha1.Name,
			}
			service := &corev1.Service{
				Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{"app": "rook-ceph-mon"},
				Spec: corev1.ServiceSpec{ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}},
			}
			oldMon := monWith(plugintest.Exported(nil), "True", clusterIP, clusterIP)
			api := plugintest.InstalledIn(tc.namespace, oldMon.Stored(t, settings, deployment, service))
			c := cluster.NewConnection(t.Context(), api, "")

			form, err := readNamespace(t.Context(), c, "rook-ceph", nil)
			require.NoError(t, err)
			warnings := advice.Join(form.Warnings...).Words
			require.Equal(t, tc.isAssumed, strings.Contains(warnings, assumed), warnings)

			c.Namespace = "rook-ceph"
			plans, err := readPlans(t.Context(), c)
			require.NoError(t, err)
			var plan bytes.Buffer
			require.NoError(t, printPlans(&plan, plugintest.OutputFlags(""), plans))
			words := strings.Join(strings.Fields(plan.String()), " ")
			require.Equal(t, tc.hasSlack, strings.Contains(words, slack), words)
		})
	}
}
