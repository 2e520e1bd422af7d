package connect

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

var errPrerequisites = errors.New("the clusters aren't ready for mirroring, so nothing was changed. Make the " +
	"changes above, and then run this command again. If Helm or a GitOps tool manages a pool, change it there " +
	"instead, so that the change isn't reverted")

// checkPrerequisites prints everything that the two clusters lack for mirroring, so that the user can fix it in one
// go. It returns an error if it has printed anything.
func (o connectOptions) checkPrerequisites(ctx context.Context, w io.Writer, sites [2]site) error {
	missing, err := peering.MissingPrerequisites(ctx, [2]peering.Site{sites[0].Site, sites[1].Site}, o.pools,
		o.choices.From)
	if err != nil {
		return err
	}
	if len(missing[0])+len(missing[1]) == 0 {
		return nil
	}
	for i, s := range sites {
		for _, err := range missing[i] {
			output.PrintError(output.About(w, s.flags), "", err)
		}
		// On its own, a missing toolbox isn't a reason to stop here, because --dry-run can work without one.
		if s.LacksToolbox(ctx) {
			output.PrintText(w, "", fmt.Sprintf("Rook's toolbox isn't running in %s. Create it from Rook's "+
				"deploy/examples/toolbox.yaml, or set toolbox.enabled in the rook-ceph-cluster chart.", s.Name))
		}
	}
	return output.Unhealthy(errPrerequisites)
}
