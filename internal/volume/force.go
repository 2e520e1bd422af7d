package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/connect"
)

// patience is the number of intervals after which a forced promotion counts as waiting for the dead peer.
const patience = 10

// ForceFailover promotes the selected volumes without their peer, after the user has seen the time of their data. A
// volume that it refuses does not hold up the others.
func (r Run) ForceFailover(ctx context.Context, to Cluster) error {
	selected, err := to.selected(ctx, r.Selection)
	if err != nil {
		return err
	}
	refusals := each(selected, func(c *replica) error { return c.checkForce(ctx) })
	var usable, copies []*replica
	for i, c := range selected {
		if refusals[i] != nil {
			r.Print(refusals[i].Error())
			continue
		}
		usable = append(usable, c)
		if !c.image.isPrimary() {
			copies = append(copies, c)
			r.say(c, "%s has the data of %s", to.Name, c.image.dataTime(image{}))
		}
	}
	if len(copies) > 0 && !r.DryRun {
		err := r.Confirm(fmt.Sprintf("All later writes are lost. The application must not serve users in the other "+
			"cluster, also when that returns. Promote these volumes in %s?", to.Name))
		if err != nil {
			return err
		}
	}
	err = r.promoteByForce(ctx, copies)
	usable = slices.DeleteFunc(usable, func(c *replica) bool { return !c.image.isPrimary() })
	return errors.Join(errors.Join(refusals...), err,
		all(usable, func(c *replica) error { return r.finishEarlierPromotion(ctx, c) }))
}

func (c *replica) checkForce(ctx context.Context) error {
	if err := c.open(ctx); err != nil {
		return err
	}
	if err := c.checkMirrored(); err != nil {
		return err
	}
	switch _, isComplete := c.image.newestComplete(); {
	case c.image.isPrimary():
	case !isComplete:
		return refuse("%s has no complete copy, so it is not promoted", c.cluster.Name)
	case c.image.wouldStayIncomplete() && !c.image.newest().isOrphan():
		// With an orphan snapshot, an earlier promotion can still run. tryForce waits for it.
		return c.halfCopied()
	}
	return nil
}

func (c *replica) halfCopied() error {
	complete, _ := c.image.newestComplete()
	return refuse("Ceph would promote a half-copied snapshot of %s. The snapshot with the ID %d is complete: see "+
		"docs/disaster.md#a-half-copied-snapshot", c.spec(), complete.ID)
}

// promoteByForce restarts the mirror daemons if the promotions do not end. A promotion waits for the daemon, and that
// can wait for the dead peer without end. A new daemon opens no image without its peer. Unlike a stop, a restart leaves
// nothing to undo if this command is interrupted.
func (r Run) promoteByForce(ctx context.Context, copies []*replica) error {
	done := make(chan error, 1)
	go func() {
		done <- await(ctx, r, copies, func(c *replica) error { return r.tryForce(ctx, c) })
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(patience * r.Interval):
	}
	restarted := map[string]bool{}
	for _, c := range copies {
		if restarted[c.rookNamespace] {
			continue
		}
		restarted[c.rookNamespace] = true
		site := connect.Site{Name: c.cluster.Name, Namespace: c.rookNamespace, Client: c.cluster.Client}
		err := r.change(c, "the promotion waits, so restart rbd-mirror",
			func() error { return site.KillRBDMirror(ctx) })
		if err != nil {
			r.say(c, "%v", err)
		}
	}
	return <-done
}

// tryForce makes one attempt. A promotion goes on in the toolbox after an interruption of this command.
func (r Run) tryForce(ctx context.Context, c *replica) error {
	// This comes first, so that a promotion that ends meanwhile does not count as killed.
	inUse := c.checkUnwatched(ctx)
	switch err := c.read(ctx); {
	case err != nil, c.image.isPrimary():
		return err
	case c.image.wouldStayIncomplete():
		return cmp.Or(inUse, c.halfCopied())
	}
	// The rollback of an incomplete snapshot takes time.
	err := r.change(c, "promote by force", c.mirror(connect.WithTimeout(ctx, r.Timeout), "promote", "--force"))
	if err != nil {
		return pendingError{err}
	}
	return c.read(ctx)
}
