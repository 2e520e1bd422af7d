package rehearse

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// rehearse gives an application throwaway PVCs in the standby cluster. Each one is a writable clone of a mirror
// snapshot of the copy, so it has the data that really is there, and takes no time or space to create.
//
// With Ceph 18 and 20, a snapshot of the copy holds the data of the transfer before it, and the first one only holds
// zeros. So the command takes one snapshot, waits for it, and then takes a second one. The copy of the second snapshot
// has all writes from before the first, whether or not Ceph still lags.
//
// The command doesn't change the protected volumes, apart from these snapshots. A failover waits for its short locks.
// These are the steps, and what an interruption after each one leaves behind:
//
//	check                  Nothing. It leaves out the volumes that an earlier run has already cloned.
//	take a snapshot        One more mirror snapshot. Each of these steps has a lock of its own.
//	wait for the snapshot
//	take a snapshot
//	clone                  The record, and perhaps a clone that hasn't been checked. The next run replaces that clone.
//	write the objects      The CSI driver's record, the PV and the PVC, in that order.

// Start creates a PVC in the namespace into of the cluster to for each selected volume. The selection has to be
// limited to one namespace.
func Start(ctx context.Context, o volume.Options, from, to volume.Cluster, into string) volume.Report {
	return o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		r.LocksBriefly = true
		volumes, err := volume.FindPairs(ctx, r, from, to, "", volume.IsProtected)
		if err != nil {
			return err
		}
		h := rehearser{Runner: r, into: into, target: volume.ReadInventory(ctx, to, into)}
		if err := h.checkTarget(ctx, volumes[0].From.Cluster); err != nil {
			return err
		}
		var trials []*rehearsedVolume
		for _, v := range volumes {
			trials = append(trials, &rehearsedVolume{Volume: v})
		}
		volume.RunSteps(ctx, r, trials, h.steps())
		return nil
	})
}

type rehearser struct {
	*volume.Runner

	into string
	// target is the standby cluster, with the PVCs of the namespace into.
	target *volume.Inventory
}

// rehearsedVolume is the rehearsal of one volume.
type rehearsedVolume struct {
	*volume.Volume

	// throwaway is the clone with its objects.
	throwaway *volume.Side
	record    rehearsalRecord
	// watchers are the mirror daemons that had the copy open before the first snapshot.
	watchers []rbd.Client
	// snapshots are the ones that the command has taken.
	snapshots []rbd.Snapshot
}

func (h rehearser) steps() []volume.Step[*rehearsedVolume] {
	needsClone := func(t *rehearsedVolume) bool { return !t.throwaway.HasPV() }
	lock, release := volume.LockSources[*rehearsedVolume](h.Runner), volume.Unlock[*rehearsedVolume](h.Runner)
	return []volume.Step[*rehearsedVolume]{
		{Name: "read", Each: func(ctx context.Context, t *rehearsedVolume) error { return t.Inspect(ctx) }},
		{Name: "choose the volumes", All: h.choose},
		{Name: "check", Each: h.check},
		{Name: "wait for the mirror", Each: h.noteWatchers, When: needsClone},
		{Name: "wait for the nodes", Each: h.checkNodes, When: needsClone},
		{Name: "lock", All: lock, When: needsClone},
		{Name: "take a snapshot", Each: h.snapshot, When: needsClone},
		{Name: "unlock", All: release},
		{Name: "wait for the snapshot", Each: h.checkFirst, When: needsClone, NeedsWrites: true},
		{Name: "lock", All: lock, When: needsClone},
		{Name: "take a snapshot", Each: h.snapshot, When: needsClone},
		{Name: "unlock", All: release},
		{Name: "clone", Each: h.clone, When: needsClone},
		{Name: "write the objects", Each: h.writeObjects, IsIndependent: true},
	}
}

// checkTarget refuses a namespace in which a real failover needs the names of PVCs.
func (h rehearser) checkTarget(ctx context.Context, source *volume.Inventory) error {
	if h.target.Err != nil {
		return h.target.Err
	}
	_, inUse := volume.ProtectedClaims(source, h.target)
	// A user who may not list namespaces does without the check of the labels.
	namespace, _ := h.target.Namespace(ctx, h.into)
	if h.into == h.Namespace || inUse.Has(h.into) || pvc.AcceptsStandby(namespace) {
		return obstacle.Refuse("namespace %s has protected volumes, or is labeled for them. Create a new namespace in "+
			"%s for the rehearsal, and name it with --into", h.into, h.target.Name)
	}
	return nil
}

// choose leaves out what a forced failover would leave out, and names it.
func (h rehearser) choose(_ context.Context, trials []*rehearsedVolume) error {
	for _, v := range h.Volumes {
		if v.LacksCopy && v.From.HasClaim() {
			v.IsSkipped, v.Conclusion = true, v.Reason.Error()
			h.WarnOf(v, "it has no copy, so neither the rehearsal nor a failover gets its data: %v", v.Reason)
		}
	}
	for _, t := range trials {
		if t.Release = t.FindRelease(time.Now()); t.Release != nil {
			h.Skip(t, "%s", t.DescribeRelease())
		}
	}
	if !slices.ContainsFunc(trials, (*rehearsedVolume).IsActive) {
		return obstacle.Refuse("all selected volumes are released, so there is nothing to rehearse")
	}
	return nil
}

// check refuses a volume that can't be cloned or whose PVC can't be created, and builds its objects.
func (h rehearser) check(ctx context.Context, t *rehearsedVolume) error {
	if err := errors.Join(t.From.CheckMirrored(), t.To.CheckMirrored(), t.CheckNotSplit()); err != nil {
		return err
	}
	err := errors.Join(t.From.CheckSource(), checkCanClone(ctx, t.To), volume.CheckUsable(ctx, t.To, t.From))
	if err != nil {
		return err
	}
	key := types.NamespacedName{Namespace: h.into, Name: t.Key.Name}
	records, err := rehearsalRecords(ctx, t.To)
	if err != nil {
		return err
	}
	var isKnown bool
	if t.record, isKnown = records[key]; !isKnown {
		t.record = rehearsalRecord{Source: h.Namespace, Began: time.Now().UTC().Truncate(time.Second)}
	}
	s := throwawaySide(h.target, t.To.Location, key)
	s.Owner, t.throwaway = t.Volume, s
	if h.target.Claims[key] != nil && !s.HasClaim() || t.record.Source != h.Namespace {
		return obstacle.Refuse("namespace %s in %s already has a PVC of this name, which a rehearsal never changes. "+
			"Choose another namespace with --into", h.into, h.target.Name)
	}
	if !s.HasClaim() {
		s.Claim = pvc.RehearsalClaim(&t.From.Volume, h.into, s.PV.Name)
	}
	if !s.HasPV() {
		at := pvc.Copy{Image: s.ImageName}
		if _, isProvisioned := volume.HandleOf(t.To.PV); isProvisioned {
			handle, err := cloneHandle(ctx, s)
			if err != nil {
				return err
			}
			at.Handle = handle.String()
		}
		s.PV = pvc.RehearsalPV(&t.From.Volume, &t.To.Volume, s.Claim, at)
	}
	return s.CheckClaimable(ctx)
}

// checkCanClone refuses a Ceph cluster that is too old to clone a mirror snapshot.
func checkCanClone(ctx context.Context, s *volume.Side) error {
	// If the release is unknown, the clone shows whether it works.
	releases, _ := volume.Once(s, "releases", func() ([]int, error) { return s.Pool().Releases(ctx) })
	if len(releases) > 0 && releases[0] < rbd.FirstCloningRelease {
		return obstacle.Refuse("%s or its toolbox runs Ceph %d, which can't clone a mirror snapshot. A rehearsal "+
			"needs Ceph %d or later there", s.Cluster.Name, releases[0], rbd.FirstCloningRelease)
	}
	return nil
}

// mirrorWatchers returns the mirror daemons that have the image open.
func mirrorWatchers(ctx context.Context, s *volume.Side) ([]rbd.Client, error) {
	clients, err := s.Clients(ctx)
	return volume.Filter(clients, func(c rbd.Client) bool { return c.IsMirror }), err
}

// noteWatchers returns a pending error until rbd-mirror has the copy open.
func (h rehearser) noteWatchers(ctx context.Context, t *rehearsedVolume) error {
	var err error
	if t.watchers, err = mirrorWatchers(ctx, t.To); err != nil {
		return err
	}
	if len(t.watchers) == 0 {
		return t.AwaitsTransfer(ctx, "isn't receiving the volume")
	}
	return nil
}

// checkNodes waits for a node that is away before the command locks, so that it doesn't hold up a failover meanwhile.
func (h rehearser) checkNodes(ctx context.Context, t *rehearsedVolume) error {
	_, err := volume.CheckNodesReady(ctx, t.From)
	return err
}

// checkStillMirrored reads both images, and refuses a volume that a failover has moved in the meantime.
func (t *rehearsedVolume) checkStillMirrored(ctx context.Context) error {
	if err := t.Refresh(ctx); err != nil {
		return err
	}
	if t.To.Image.IsPrimary() || t.To.Image.Newest().IsOrphan() || !t.From.Image.IsPrimary() {
		return obstacle.Refuse("a failover has begun, so it isn't rehearsed")
	}
	return nil
}

// snapshot never waits, because the command has the lock.
func (h rehearser) snapshot(ctx context.Context, t *rehearsedVolume) error {
	if err := t.checkStillMirrored(ctx); err != nil {
		return err
	}
	err := volume.SnapshotWhileInUse(ctx, h.Runner, t.Volume)
	if obstacle.IsPending(err) {
		return obstacle.Refuse("%v. Run this command again when it is", err)
	}
	t.snapshots = append(t.snapshots, t.From.Image.Newest())
	return err
}

func (h rehearser) checkFirst(ctx context.Context, t *rehearsedVolume) error {
	return t.checkReceived(ctx, t.snapshots[0].ID)
}

// checkReceived returns a pending error until the copy has the snapshot with this ID, or a newer one.
func (t *rehearsedVolume) checkReceived(ctx context.Context, id uint64) error {
	if err := t.checkStillMirrored(ctx); err != nil {
		return err
	}
	if !t.To.Image.HasReceived(id) {
		return t.AwaitsTransfer(ctx, "hasn't received the snapshot yet")
	}
	return nil
}

// clone waits for the second snapshot, and clones its copy or that of a newer one. An older one won't do, even if it
// was taken after the first, because the first may never arrive when the mirror is behind
// (findings/rbd-drops-the-second-newest-mirror-snapshot.sh).
func (h rehearser) clone(ctx context.Context, t *rehearsedVolume) error {
	if err := t.checkReceived(ctx, t.snapshots[1].ID); err != nil && !h.DryRun {
		return err
	}
	s := t.throwaway
	t.record.Data = time.Time{}
	if err := writeRehearsalRecord(ctx, h.Runner, s, "record the rehearsal", &t.record); err != nil {
		return err
	}
	snapshot, _ := t.To.Image.NewestComplete()
	err := h.Change(s, "clone the copy", func() error {
		return s.Pool().Clone(ctx, t.To.ImageName, snapshot.ID, s.ImageName)
	})
	switch {
	case rbd.HasNumber(err, rbd.NotFound):
		return obstacle.Pending("rbd-mirror has replaced the snapshot with a newer one")
	case rbd.HasNumber(err, rbd.Unsupported):
		refusal := obstacle.Refuse("Ceph in %s can't clone its copy. That needs the image feature layering, and Ceph "+
			"%d or later", s.Cluster.Name, rbd.FirstCloningRelease)
		return errors.Join(refusal, writeRehearsalRecord(ctx, h.Runner, s, "remove the record of the rehearsal", nil))
	case err != nil || h.DryRun:
		return err
	}
	// If rbd-mirror opens the image again early in a transfer, it replaces the snapshot of that transfer with one that
	// already has a part of the new data.
	watchers, err := mirrorWatchers(ctx, t.To)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(watchers, func(c rbd.Client) bool { return slices.Contains(t.watchers, c) }) {
		return obstacle.Refuse("rbd-mirror in %s has restarted in the meantime, so the snapshot may be half-copied. "+
			"Run this command again", s.Cluster.Name)
	}
	t.record.Data = rbd.ParseTime(t.snapshots[0].Timestamp)
	return writeRehearsalRecord(ctx, h.Runner, s, "record the data's timestamp", &t.record)
}

func (h rehearser) writeObjects(ctx context.Context, t *rehearsedVolume) error {
	s, wasCloned := t.throwaway, len(t.snapshots) > 0
	if err := volume.WritePV(ctx, h.Runner, s, nil); err != nil {
		return err
	}
	if err := s.WriteClaim(ctx, h.Writer(s)); err != nil || h.DryRun {
		return err
	}
	t.DataTime = &rbd.DataTime{Time: t.record.Data}
	if !wasCloned {
		h.WarnOf(t, "it keeps its clone from an earlier run, with what has been written to it since. That may "+
			"not fit together with volumes that are cloned now. For new data, end the rehearsal first")
	}
	// Only a known difference is worth a warning here, because nothing depends on a rehearsal.
	if last, _ := volume.LastVerification(ctx, t.From, t.To); last != nil && last.Result == volume.Different {
		h.WarnOf(t, "the copy differed from its original when it was verified at %s. Run volume verify",
			last.Time.Format(time.RFC3339))
	}
	h.Say(t, "PVC %s/%s in %s has the data as of %s", h.into, s.Claim.Name, s.Cluster.Name, t.DataTime)
	t.Conclusion = "ready for the rehearsal"
	return nil
}
