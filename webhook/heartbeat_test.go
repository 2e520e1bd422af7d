package webhook

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// TestMonitoring in e2e/scenarios sends heartbeats through a real API server.
func TestResultOfAHeartbeat(t *testing.T) {
	for name, tc := range map[string]struct {
		label       string
		err         error
		says        string
		unreachable bool
	}{
		"the webhook changes the label": {label: heartbeatAnswered},
		"no webhook is called":          {label: heartbeatSent, says: "is missing or was changed", unreachable: true},
		"the call fails": {
			err:  errors.New(`failed calling webhook "heartbeat.rook-clusterset.io": x509: unknown authority`),
			says: "x509", unreachable: true,
		},
		"the call of another webhook fails": {
			err: errors.New(`failed calling webhook "policy.example": timeout`), says: "policy.example",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{Patch: func(
				_ context.Context, _ client.WithWatch, o client.Object, _ client.Patch, options ...client.PatchOption,
			) error {
				require.Contains(t, options, client.DryRunAll)
				o.SetLabels(map[string]string{v1alpha1.HeartbeatLabel: tc.label})
				return tc.err
			}}).Build()
			err := SendHeartbeat(t.Context(), c, "rook-clusterset")
			require.Equal(t, tc.unreachable, errors.Is(err, ErrUnreachable))
			if tc.says == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, tc.says)
			}
		})
	}
}
