package check

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

func TestWebhookIsOnlyBlamedForAnOSDThatItShouldDeny(t *testing.T) {
	accepts := interceptor.NewClient(fake.NewFakeClient(), interceptor.Funcs{
		Apply: func(
			_ context.Context, _ client.WithWatch, _ runtime.ApplyConfiguration, o ...client.ApplyOption,
		) error {
			require.NotEmpty(t, (&client.ApplyOptions{}).ApplyOptions(o).DryRun)
			return nil
		},
	})
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    outcome.Verdict
	}{
		"a supported cluster": {inventory.Cluster{}, outcome.Failure},
		"a rollback":          {inventory.Cluster{Settings: settings.Namespace{Rollback: true}}, outcome.OK},
		"a wrong range keeps the migration from beginning": {
			inventory.Cluster{CannotBegin: true}, outcome.OK,
		},
		"a setting that is not supported": {
			inventory.Cluster{HostNetwork: "x", HasGlobalIPs: true}, outcome.OK,
		},
	} {
		t.Run(name, func(t *testing.T) {
			finding, err := checkAdmission(t.Context(), &Env{
				Client: accepts,
				supported: func() ([]inventory.Snapshot,
					error,
				) {
					return []inventory.Snapshot{{Cluster: &c.cluster}}, nil
				},
			})
			require.NoError(t, err)
			require.Equal(t, c.want, finding.Verdict, finding.Found)
		})
	}
}
