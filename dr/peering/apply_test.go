package peering

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

func TestRestartLetsTransfersFinish(t *testing.T) {
	for name, c := range map[string]struct {
		transfers string
		err       error
		want      *int64
	}{
		"rbd-mirror is idle":         {transfers: "0"},
		"two images are in transfer": {transfers: "2", want: new(int64(300))},
		"Ceph can't be asked":        {err: toolbox.ErrMissing, want: new(int64(300))},
	} {
		t.Run(name, func(t *testing.T) {
			var evictions []*policyv1.Eviction
			s := Site{
				RBD: func(context.Context, rbd.Request) (json.RawMessage, error) { return []byte(c.transfers), c.err },
				Client: fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
					SubResourceCreate: func(_ context.Context, _ client.Client, _ string, _, eviction client.Object,
						_ ...client.SubResourceCreateOption,
					) error {
						evictions = append(evictions, eviction.(*policyv1.Eviction))
						return nil
					},
				}).Build(),
			}
			doNotWait := func(context.Context, func(context.Context) error) error { return nil }
			require.NoError(t, s.restartPods(t.Context(), make([]corev1.Pod, 1), doNotWait))
			require.Len(t, evictions, 1)
			require.Equal(t, c.want, evictions[0].DeleteOptions.GracePeriodSeconds)
		})
	}
}
