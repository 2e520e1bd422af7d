package sites

import (
	"context"
	_ "embed"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed reset.sh
var resetScript string

// reset doesn't use the product, because it has to work after any fault of it.
func (p *Pair) reset(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st, "admin", NewPool)
	t.Write("reset.sh", resetScript)
	t.Run("bash reset.sh " + Prefix + " " + prometheus.AgentService)
}
