package volume

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// takeSnapshot takes a mirror snapshot, which becomes the newest one in c.image. Only its arrival proves that a mirror
// works, because the state up+replaying lasts after the link is cut.
func (r Run) takeSnapshot(ctx context.Context, c *replica) error {
	if err := r.change(c, "take a snapshot", c.mirror(ctx, "snapshot")); err != nil {
		return err
	}
	return c.readProgress(ctx)
}

// hasArrived returns whether the receiving image has all data of the other one, as both were last read.
func (p pair) hasArrived() bool { return p.to.image.HasReceived(p.from.image.Newest().ID) }

// notYet returns a pendingError with what Ceph reports in both clusters. The receiving daemon writes its report into
// both, and it reaches only the sending one if the daemon can't create the copy.
func (p pair) notYet(ctx context.Context, what string) error {
	text := fmt.Sprintf("%s %s, and its rbd-mirror reports %s", p.to.cluster.Name, what, p.to.image.Report)
	sent, err := p.from.readReport(ctx)
	if err != nil {
		return obstacle.Pending("%s. The report of %s is unknown: %w", text, p.from.cluster.Name, err)
	}
	if strings.HasSuffix(sent.State, "+error") {
		text += fmt.Sprintf(". The rbd-mirror of %s reports %s", p.from.cluster.Name, sent)
	}
	if heard, exists := p.peerReport(ctx, sent); exists && heard.String() != p.to.image.Report.String() {
		text += fmt.Sprintf(". %s last heard %s from it", p.from.cluster.Name, heard)
	}
	return obstacle.Pending("%s", text)
}

// peerReport returns what the daemon of the receiving cluster has written into the report of the sending one.
func (p pair) peerReport(ctx context.Context, sent rbd.Report) (rbd.Report, bool) {
	pool, err := p.to.poolInfo(ctx)
	for _, peer := range sent.Peers {
		if err == nil && peer.Site == pool.Site {
			return peer, true
		}
	}
	return rbd.Report{}, false
}

// awaitCopies is await for data that has to arrive. If it doesn't, the error also has the complaints of the mirror
// daemons, such as that they can't connect. Ceph doesn't show those for an image.
func (r Run) awaitCopies(ctx context.Context, pairs []pair, try func(pair) error) error {
	err := await(ctx, r, pairs, try)
	if !obstacle.IsPending(err) {
		return err
	}
	errs, asked := []error{err}, map[[3]string]bool{}
	for _, c := range bothSides(pairs) {
		if pool := [3]string{c.cluster.Name, c.rookNamespace, c.pool}; !asked[pool] {
			asked[pool] = true
			errs = append(errs, c.checkDaemons(ctx))
		}
	}
	return errors.Join(errs...)
}

func (c *replica) checkDaemons(ctx context.Context) error {
	callouts, err := c.script().Callouts(ctx)
	if len(callouts) == 0 {
		return c.cluster.unreadable("ask Ceph", err)
	}
	return obstacle.Refuse("for pool %s, rbd-mirror in %s reports: %s", c.pool, c.cluster.Name,
		reason.Foreign(strings.Join(callouts, "; ")))
}
