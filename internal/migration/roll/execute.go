package roll

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

// storeConfirmed changes only the records of this leader. If they are lost, the next one checks the daemons again.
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

// writePodIPs takes daemons back. It records that afterwards, so that a new leader takes back the rest.
func writePodIPs(ctx context.Context, w method.Writer, in method.Input, daemons []inventory.Daemon) error {
	asked := inventory.Asked{At: in.Timestamp()}
	for _, d := range daemons {
		if err := method.Annotate(ctx, w.Client, d, asked); err != nil {
			return err
		}
		if err := w.Store.SetMigration(ctx, d.Daemon, in.Failed(d.Export.Migration), asked); err != nil {
			return err
		}
	}
	return w.StoreProgress(ctx, in.Namespace)
}
