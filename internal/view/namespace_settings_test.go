package view

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestMigrationSetting(t *testing.T) {
	for name, c := range map[string]struct{ label, annotation, want string }{
		"neither is set":                               {"", "", ""},
		"the label is true":                            {"true", "", ""},
		"the annotation is false":                      {"", "false", "false"},
		"the annotation is false, and the label true":  {"true", "false", "false"},
		"the label is false, and the annotation true":  {"false", "true", "false"},
		"the annotation is pause, and the label true":  {"true", "pause", "pause"},
		"the annotation is false, and the label pause": {"pause", "false", "false"},
		"an unknown value":                             {"", "off", "pause"},
		"a value with a capital letter":                {"", "False", "pause"},
		"a value with an explanation": {
			"", "false: " + strings.Repeat("see the runbook ", 10), "pause",
		},
	} {
		t.Run(name, func(t *testing.T) {
			namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
				Labels:      map[string]string{v1alpha1.MigrateKey: c.label},
				Annotations: map[string]string{v1alpha1.MigrateKey: c.annotation},
			}}
			require.Equal(t, c.want, readNamespaceSettings(namespace).Migrate)
			require.Equal(t, c.want, readNamespaceSettings(trimNamespace(namespace)).Migrate,
				"the cache keeps the setting")
		})
	}
}
