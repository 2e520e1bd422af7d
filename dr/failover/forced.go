package failover

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A forced failover makes volumes primary in the surviving cluster, and never writes to the lost one. It lists the
// states of each volume, lets state.Choose decide which one the volume gets, asks the user, and delivers that state.
//
// Without --as-of, a volume that fails doesn't stop the others. With it, nothing changes unless all volumes can go
// back, because an application shouldn't end up with only some of its volumes in the past.
//
// The remedy for a kill is always to run the command again. The next run waits up to 30 seconds for the old lock to
// expire, and for any operation that is still running in the toolbox. One rule makes that safe: an image that doesn't
// have the chosen data is either not primary, or hidden. A hidden image can only be opened as
// IMAGE-rook-clusterset-hidden, so a pod that waits for it can't mount it.

// Forced makes the selected volumes primary in the second cluster, with the data that choices.Wish asks for, after the
// user has seen how old that data is. The first cluster doesn't have to answer.
func Forced(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	defer journal.Begin(ctx, &o, records.ForcedFailoverKind, from.Name, to.Name)()
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		f := &forcedFailover{Runner: r, released: choices.Released, wish: choices.Wish}
		promotions, err := f.find(ctx, from, to)
		r.RecordError(err)
		run.Steps(ctx, r, promotions, f.steps())
		f.conclude(ctx, promotions)
		if f.wish.IsNewest() {
			return nil
		}
		var deliveries []*delivery
		for _, t := range promotions {
			deliveries = append(deliveries, &t.delivery)
		}
		return adviseOnOthers(deliveries, "failover", from.Name, to.Name, "--force", "--as-of",
			volume.FormatAsOf(f.wish.AsOf))
	})
}

// steps are the whole command. Each comment names the file that has the steps below it, and what a kill leaves behind.
func (f *forcedFailover) steps() []run.Step[*promotion] {
	getsPoint := func(t *promotion) bool { return t.choice.Source == state.Point }
	getsAskedPoint := func(t *promotion) bool { return t.choice.GoesBack() && !t.choice.IsDefault }
	isSlow := func(t *promotion) bool { return t.isSlow }
	isOnItsOwn := f.wish.IsNewest()
	return []run.Step[*promotion]{
		// forced_find.go: the lock is renewed until the command ends. Released volumes are left out here.
		{Name: "lock", All: run.LockAvailable(f.Runner, volume.Destinations[*promotion]), IsIndependent: true},
		{Name: "read", Each: f.read, IsIndependent: true},
		{Name: "choose the volumes", All: f.chooseReleased, IsIndependent: true},

		// forced_choose.go and forced_confirm.go only read and ask, so a kill leaves nothing behind.
		{Name: "list the states", All: f.list, IsIndependent: true},
		{Name: "check", Each: f.check, IsIndependent: true},
		{Name: "choose the data", All: f.choose, IsIndependent: true},
		{Name: "check for pods", All: f.checkForPods, When: getsAskedPoint, IsIndependent: true},
		{Name: "confirm", All: f.showAndConfirm},
		{Name: "check for pods again", All: f.awaitUnused, When: getsAskedPoint, NeedsWrites: true},

		// rewrite.go: all volumes that go back to a point are hidden, and have that point in their records, before the
		// first one changes. After a kill, the next run therefore knows of the decision, whatever its arguments are.
		{Name: "hide", Each: f.hide, When: getsPoint, IsIndependent: isOnItsOwn},

		// forced_promote.go writes the PVs and the PVCs, saves the data that will have to be written back, and gets
		// rbd-mirror out of the way (forced_fence.go). After a kill, the copies are still read-only, and mirroring goes
		// on if the other cluster returns. A slow volume is prepared in the background, and deliver waits for that.
		{Name: "prepare", All: f.prepareAll, IsIndependent: true},

		// From here on, each volume goes at its own pace.
		{Name: "deliver", Each: f.deliver, IsSlow: isSlow, IsIndependent: true},

		// rebind.go: after a kill, the PVC still has its empty volume, or is gone and the right volume waits for it.
		{Name: "rebind", Each: f.rebind, When: (*promotion).needsRebind, IsIndependent: true},

		// forced_finish.go prints "primary in CLUSTER". After a kill, pods can mount the right data, but without a
		// schedule their writes would never be mirrored back.
		{Name: "prepare for pods", Each: f.handToPods, NeedsWrites: true, IsIndependent: true},
		{Name: "schedule snapshots", Each: f.schedule, IsIndependent: true},
	}
}

// deliver leaves the volume with a primary image that has the chosen state, and that pods can mount. It is called again
// after a pending error, and continues with whatever it finds, like the next run after a kill.
func (f *forcedFailover) deliver(ctx context.Context, t *promotion) error {
	ctx = f.ForLongRequest(ctx)
	if <-t.prepared; t.preparationErr != nil {
		return t.preparationErr
	}
	if t.way() == state.Create {
		// forced_create.go: no image has the volume's name until it has all of the data.
		return f.create(ctx, t)
	}

	// forced_promote.go: if more data has arrived since the choice, promote renews it with Choice.Renew. It hides an
	// image that is going to be rewritten, so a pod can mount any other one as soon as it is primary.
	if t.Image.IsPrimary() {
		if err := observe.ReadImage(ctx, t.Side); err != nil {
			return err
		}
	} else if err := f.promote(ctx, t); err != nil || f.DryRun {
		return err
	}
	if err := finishPromotion(ctx, f.Runner, t.Side); err != nil {
		return err
	}
	if err := f.endSharedHistory(ctx, t); err != nil {
		return err
	}

	// rewrite.go: a kill leaves the image primary and hidden, and the other commands refuse it. For a half-copied
	// image, the saved image is now the only copy of the right data, so nobody may delete it.
	if t.Image.IsHidden {
		if err := rewrite(ctx, f.Runner, &t.delivery); err != nil {
			return f.unblockIfStuck(ctx, t, err)
		}
		f.recordPointTime(ctx, t)
	}
	return reveal(ctx, f.Runner, &t.delivery)
}

const (
	// probeTimeout is how long a forced failover tries the API server of the cluster that should be down.
	probeTimeout = 5 * time.Second
	// peerTimeout is how long it tries Ceph in that cluster, if the API server has answered.
	peerTimeout = 20 * time.Second
	// preparationTimeout is how long the volumes that could be promoted wait for the others to be recorded and saved.
	preparationTimeout = 10 * time.Second
	// promotionTimeout is the time after which a promotion counts as stuck, if rbd-mirror still has the image open.
	promotionTimeout = 20 * time.Second
	// reportTimeout is long enough for rbd-mirror to renew its report and to store it.
	reportTimeout = 50 * time.Second
)

type forcedFailover struct {
	*run.Runner

	released ReleasedChoice
	wish     state.Wish
	// lost is the first cluster.
	lost *volume.Inventory

	// staying are the released volumes that aren't promoted.
	staying []*volume.Volume
	// takenNames are the PVCs that are known to have other data in the lost cluster than the copies of their names.
	takenNames sets.Set[types.NamespacedName]
	// deletedNames are the PVCs of the volumes that get a new image beside a namesake.
	deletedNames sets.Set[types.NamespacedName]
	// namespaces have the states of the volumes.
	namespaces []*state.Namespace
	// peers is set when the volumes have been read.
	peers *peerWatch
	// fence and handover are set when the user has agreed.
	fence    *fence
	handover *handover
}

// promotion is the forced failover of one volume.
type promotion struct {
	// delivery has the volume in the surviving cluster. Its Peer is nil unless Ceph in the other cluster answers.
	delivery

	// inLost is the volume in the other cluster if the API server there answers, and otherwise nil.
	inLost *volume.Side

	// plannedFrom is the copy's newest snapshot at the time of the choice, and plannedComplete is the ID of the newest
	// complete one.
	plannedFrom     rbd.Snapshot
	plannedComplete uint64
	// wasResumed is true if a transfer has gone on after a forced failover may have restarted rbd-mirror in its middle.
	wasResumed bool
	// isOutdated is true if the other cluster has taken the volume over from this image, or may have.
	isOutdated bool
	// createdID is the ID of the image that a deleted volume is about to get, once that image has all data.
	createdID string

	// prepared is closed when the failover has been recorded and the data saved, and preparationErr is the result.
	prepared       chan struct{}
	preparationErr error
	// isSlow is true if data has to be written back or copied, as far as that was known when the user agreed.
	isSlow bool
	// stuckAt is the time from which the promotion counts as stuck. It is zero before the first attempt.
	stuckAt time.Time
	// replacement is nil unless an empty volume has, or has had, the PVC. rebindBy is when the wait for it ends.
	replacement *rebind.Replacement
	rebindBy    time.Time
	// claimErr says why no pod can get the volume through its PVC, usableErr why no pod can mount it, and volumeErr why
	// its PersistentVolume couldn't be written. The last step reports them.
	claimErr, usableErr, volumeErr error
}

// isCopy returns whether the volume has an image that still has to be promoted.
func (t *promotion) isCopy() bool { return t.Image.IsMirrored() && !t.Image.IsPrimary() }

// deferredErr returns the problems with the PersistentVolume and the PVC, which the last step has to report.
func (t *promotion) deferredErr() error { return errors.Join(t.volumeErr, t.claimErr, t.usableErr) }

// conclude says what the user has to know when the steps have ended, whether or not they have succeeded.
func (f *forcedFailover) conclude(ctx context.Context, promotions []*promotion) {
	if f.handover != nil {
		f.handover.conclude(ctx, f.handover.adviseForce(f.wish))
	}
	f.showUndo(promotions)
	f.warnOfClosedWayBack(ctx, promotions)
	isLeftHidden := func(t *promotion) bool { return t.prepared != nil && t.Image.IsHidden }
	if !f.DryRun && slices.ContainsFunc(promotions, isLeftHidden) {
		f.ExplainUnfinished()
	}
}
