package roll

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// storeConfirmed marks the daemons as confirmed in this leader's records, without waiting for a status write. If the
// change is lost, the next leader simply tests the daemons again.
func storeConfirmed(ctx context.Context, w method.Writer, daemons []inventory.Daemon) error {
	for _, d := range daemons {
		asked := d.Export.Asked
		asked.Stage = ""
		if err := w.Store.SetMigration(ctx, d.Daemon, d.Export.Migration, asked); err != nil {
			return err
		}
	}
	return nil
}

// TryWrites tries to annotate the daemon's Deployment.
func (Method) TryWrites(ctx context.Context, api client.Client, in method.Input, d inventory.Daemon) []error {
	return []error{method.TryAnnotation(ctx, api, in, d)}
}
