package manager

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

func TestTheLogDescribesAnEventSource(t *testing.T) {
	tests := map[string]struct{ format, want string }{
		"as JSON": {"json", `"source":"kind source: *v1.Service"`},
		"as text": {"text", `source="kind source: *v1.Service"`},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			log, err := newLogger(&out, test.format, "info")
			require.NoError(t, err)
			services := source.Kind(nil, &corev1.Service{}, handler.TypedFuncs[*corev1.Service, reconcile.Request]{})

			log.Info("Starting EventSource", "source", services)

			require.Contains(t, out.String(), test.want)
		})
	}
}
