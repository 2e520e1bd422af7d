package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// Failover makes the selected volumes primary in the other cluster, without loss of data. It demotes none before all
// are unused and their mirrors work, and promotes none before all data has arrived and has been compared. With the
// clusters swapped, it takes back a failover that has not finished.
func (r Run) Failover(ctx context.Context, from, to Cluster) error {
	pairs, found, err := r.findPairs(ctx, from, to, "", isProtected)
	if err == nil {
		err = r.work(ctx, pairs, func(ctx context.Context, r Run) error {
			return r.failOver(ctx, pairs, found)
		})
	}
	if ctx.Err() == nil && seemsDown(err, from.Name) {
		err = errors.Join(err, fmt.Errorf("a planned failover needs both clusters, and %[1]s doesn't answer. If %[1]s "+
			"is down, add --force, which loses the writes that haven't reached %[2]s (docs/disaster.md)",
			from.Name, to.Name))
	}
	return err
}

// seemsDown returns whether an error says that a cluster couldn't be reached, rather than that it said no.
func seemsDown(err error, cluster string) bool {
	unreadable, isUnreadable := errors.AsType[obstacle.UnreadableError](err)
	if !isUnreadable || unreadable.Cluster != cluster {
		return false
	}
	failure, hasFailed := errors.AsType[rbd.Error](unreadable.Err)
	exit, hasExited := errors.AsType[exec.CodeExitError](unreadable.Err)
	hasCephAnswered := hasFailed && failure.Number != rbd.TimedOut || hasExited && exit.Code != rbd.TimedOut
	hasAPIAnswered := isDenied(unreadable.Err) || errors.Is(unreadable.Err, toolbox.ErrMissing)
	return !hasCephAnswered && !hasAPIAnswered && !errors.Is(unreadable.Err, context.Canceled)
}

func isDenied(err error) bool { return apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) }

func (r Run) failOver(ctx context.Context, pairs []pair, found []*candidate) error {
	receivers := destinations(pairs)
	err := all(pairs, func(p pair) error {
		if err := r.openPair(ctx, p); err != nil {
			return err
		}
		if err := errors.Join(p.from.checkMirrored(), p.to.checkMirrored(), p.checkNotSplit()); err != nil {
			return err
		}
		if err := p.to.CheckOneVolumePerClaim(objectsOf(receivers)); err != nil {
			return err
		}
		if err := p.to.CheckClaimable(ctx); err != nil {
			return err
		}
		return p.to.checkUsable(ctx, p.from)
	})
	if err != nil {
		return err
	}
	primaries := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return !p.from.image.IsPrimary() })
	if err := r.confirmFailover(ctx, primaries, found); err != nil {
		return err
	}
	if err := r.prepareDemotion(ctx, primaries); err != nil {
		return err
	}
	err = all(pairs, func(p pair) error {
		if err := r.writeObjects(ctx, p, p.intervalToKeep(ctx)); err != nil {
			return err
		}
		if !p.from.image.IsPrimary() {
			return nil
		}
		return r.forgetForcedFailovers(ctx, p)
	})
	if err != nil {
		return err
	}
	wayBack := describeWayBack(pairs)
	err = r.handOver(ctx, pairs, primaries)
	if err == nil || r.DryRun {
		return err
	}
	r.printPlaces(ctx, pairs)
	r.summary.flush()
	if errors.Is(err, errLateClient) {
		return fmt.Errorf("%w. To keep them, go back: %s. Then stop any client, and fail over again", err, wayBack)
	}
	if slices.ContainsFunc(pairs, func(p pair) bool { return !p.from.image.IsPrimary() }) {
		r.Print("To continue, run the same command again. To go back, " + wayBack + ".")
	}
	return err
}

// describeWayBack says how to take back a failover that is about to begin, without moving volumes that it didn't move.
func describeWayBack(pairs []pair) string {
	from, to := pairs[0].from.cluster.Name, pairs[0].to.cluster.Name
	var moving []string
	for _, p := range pairs {
		if !p.to.image.IsPrimary() {
			moving = append(moving, p.name())
		}
	}
	if len(moving) == len(pairs) || len(moving) == 0 {
		return fmt.Sprintf("run the same command with %s before %s", to, from)
	}
	return fmt.Sprintf("run it with %s before %s for %s. The other volumes were already primary in %[1]s",
		to, from, strings.Join(moving, ", "))
}

// intervalToKeep returns the interval that a volume has in the cluster that it leaves.
func (p pair) intervalToKeep(ctx context.Context) rbd.Interval {
	if !p.from.image.IsPrimary() {
		return p.to.interval()
	}
	return p.from.currentInterval(ctx)
}

// confirmFailover asks once if a whole site moves, if a PVC stays behind, or if nothing will be mirrored back.
func (r Run) confirmFailover(ctx context.Context, pairs []pair, found []*candidate) error {
	isRisky := false
	for _, v := range found {
		switch {
		case v.protection == protected || !v.from.HasClaim():
		case v.protection == unprotected:
			isRisky = true
			r.say(v, "warning: it stays in %s, because %v", v.from.cluster.Name, v.reason)
		default:
			r.say(v, "skipped: %v", v.reason)
		}
	}
	err := all(pairs, func(p pair) error { return p.from.checkReceives(ctx) })
	if obstacle.IsRefused(err) {
		isRisky = true
		r.Print("The mirror is one-way: after the failover, these volumes won't have a second copy, and you can't " +
			"fail them back.")
	} else if err != nil {
		return err
	}
	if len(pairs) == 0 || r.DryRun || !isRisky && r.Namespace != "" {
		return nil
	}
	for _, p := range pairs {
		r.say(p, "will move to %s", p.to.cluster.Name)
	}
	return r.Confirm(fmt.Sprintf("Fail these volumes over to %s?", pairs[0].to.cluster.Name))
}

// prepareDemotion proves with a snapshot that data arrives. That also shortens the time in which no image is primary.
func (r Run) prepareDemotion(ctx context.Context, pairs []pair) error {
	if err := r.checkUnused(ctx, sources(pairs)); err != nil {
		return err
	}
	if err := r.sendSnapshots(ctx, pairs); err != nil {
		return err
	}
	if err := r.repairCopies(ctx, pairs); err != nil {
		return err
	}
	return r.checkUnused(ctx, sources(pairs))
}

// sendSnapshots takes a snapshot of each volume, and waits until it has arrived.
func (r Run) sendSnapshots(ctx context.Context, pairs []pair) error {
	if err := all(pairs, func(p pair) error { return r.takeSnapshot(ctx, p.from) }); err != nil {
		return err
	}
	return r.awaitCopies(ctx, pairs, func(p pair) error {
		if err := errors.Join(p.to.readProgress(ctx), p.checkNotSplit()); err != nil {
			return err
		}
		if hasArrived := r.DryRun || p.hasArrived(); !hasArrived || p.to.image.Report.State != rbd.Replaying {
			return p.notYet(ctx, "hasn't confirmed the snapshot")
		}
		return nil
	})
}

// errLateClient ends the message about a client that was still there after the demotion.
var errLateClient = errors.New("these volumes weren't promoted, because those writes would be lost")

// handOver demotes the primaries, and promotes the images of all pairs in the other cluster.
func (r Run) handOver(ctx context.Context, pairs, primaries []pair) error {
	err := all(primaries, func(p pair) error { return r.change(p.from, "demote", p.from.mirror(ctx, "demote")) })
	if err != nil {
		return err
	}
	if !r.DryRun {
		if err := r.awaitCopies(ctx, pairs, func(p pair) error { return p.checkPromotion(ctx) }); err != nil {
			return err
		}
		demoted := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool {
			return p.to.image.IsPrimary() || !p.from.image.Newest().IsOwnDemotion()
		})
		err := r.checkNoLateWrites(ctx, sources(demoted))
		if err == nil {
			// These weren't compared, and can't be repaired until they are primary again.
			demotedEarlier := slices.DeleteFunc(demoted, func(p pair) bool { return slices.Contains(primaries, p) })
			err = r.checkEqual(ctx, demotedEarlier, func(p pair) error {
				return obstacle.Refuse("the copy in %s lacks some of the writes in %s, although Ceph calls it complete",
					p.to.cluster.Name, p.from.cluster.Name)
			})
		}
		if obstacle.IsRefused(err) {
			return errors.Join(err, errLateClient)
		}
		if err != nil {
			return err
		}
	}
	return r.awaitCopies(ctx, pairs, func(p pair) error { return r.promote(ctx, p) })
}

// checkPromotion reads both images. It returns nil if the receiving one is primary, or has all data and can become so.
func (p pair) checkPromotion(ctx context.Context) error {
	if p.to.image.Newest().IsOwnDemotion() {
		// The promotion of an interrupted failover can still run in the other toolbox.
		if err := p.from.checkUnwatched(ctx); err != nil {
			return err
		}
	}
	if err := p.readProgress(ctx); err != nil {
		return err
	}
	if err := p.checkNotSplit(); err != nil {
		return err
	}
	last, newest := p.from.image.Newest(), p.to.image.Newest()
	switch {
	case p.to.image.IsPrimary():
		return nil
	case p.from.image.IsPrimary():
		return obstacle.Refuse("another client has promoted it in %s again", p.from.cluster.Name)
	case last.IsOrphan():
		return obstacle.Refuse("a forced promotion has begun in %s: finish it with --force", p.from.cluster.Name)
	case newest.IsOwnDemotion() && !last.IsOwn():
		// The other cluster was never promoted, so this takes back a demotion.
		return nil
	case !last.IsOwnDemotion() || !newest.IsCompleteCopy() || newest.Namespace.PrimaryID != last.ID:
		return p.notYet(ctx, "doesn't have the last snapshot")
	case p.to.image.Report.State != rbd.BothDemoted:
		// A daemon that still works on the image would delete a snapshot that the other cluster needs, which ends in a
		// split-brain (seen with Ceph 20.2.4).
		return p.notYet(ctx, "has the last snapshot")
	}
	return nil
}

func (r Run) promote(ctx context.Context, p pair) error {
	if !r.DryRun {
		if err := p.checkPromotion(ctx); err != nil {
			return err
		}
	}
	every := p.to.interval()
	if p.to.image.IsPrimary() {
		every = p.to.currentInterval(ctx)
		// An earlier promotion can have been killed.
		if err := p.to.read(ctx); err != nil {
			return err
		}
		if err := p.to.checkWritable(); err != nil {
			return err
		}
	} else if err := r.promoteInOrder(ctx, p); err != nil {
		return err
	}
	if r.DryRun {
		return r.ensureSchedule(ctx, p.to, every)
	}
	r.progress(p, "primary in %s", p.to.cluster.Name)
	r.prepareForPods(ctx, p.to)
	if err := p.from.Reserve(ctx, r.writer(p.from)); err != nil {
		r.say(p, "warning: %v", err)
	}
	return errors.Join(r.ensureSchedule(ctx, p.to, every), p.to.CheckStillClaimed(ctx))
}

// forgetForcedFailovers is for images that agree. The record of a forced failover that was given up would make the next
// promotion look forced.
func (r Run) forgetForcedFailovers(ctx context.Context, p pair) error {
	for _, c := range p.sides() {
		if err := r.removeAnnotation(ctx, c, v1alpha1.ForcedFailoverAnnotation); err != nil {
			return err
		}
	}
	return nil
}

func (r Run) promoteInOrder(ctx context.Context, p pair) error {
	if err := r.forgetForcedFailovers(ctx, p); err != nil {
		return err
	}
	return r.change(p.to, "promote", p.to.mirror(ctx, "promote"))
}

// placesTimeout keeps a cluster that is down from delaying the end of a command that has failed.
const placesTimeout = 30 * time.Second

// printPlaces says where each volume is after a failover that has not finished, also after Ctrl-C.
func (r Run) printPlaces(ctx context.Context, pairs []pair) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), placesTimeout)
	defer cancel()
	// The last read of an image can be from before its demotion.
	readAgain := func(c *replica) error {
		err := c.readProgress(ctx)
		if err != nil {
			c.image = rbd.Image{}
		}
		return err
	}
	for i, err := range each(pairs, func(p pair) error { return errors.Join(readAgain(p.to), readAgain(p.from)) }) {
		p := pairs[i]
		switch where := p.primaries(); {
		case len(where) > 0:
			r.progress(p, "now primary in %s", strings.Join(where, " and "))
		case err != nil:
			r.say(p, "its state is unknown")
		default:
			r.say(p, "now primary in neither cluster; no data is lost")
		}
	}
}

// primaries returns the names of the clusters in which the image is primary.
func (p pair) primaries() []string {
	names := []string{}
	for _, c := range p.sides() {
		if c.image.IsPrimary() {
			names = append(names, c.cluster.Name)
		}
	}
	return names
}
