package volume

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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

// Rehearse creates a PVC in the namespace into of the cluster to for each selected volume. The selection has to be
// limited to one namespace.
func Rehearse(ctx context.Context, o Options, from, to Cluster, into string) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		r.locksBriefly = true
		volumes, err := findPairs(ctx, r, from, to, "", isProtected)
		if err != nil {
			return err
		}
		h := rehearser{runner: r, into: into, target: readInventory(ctx, to, into)}
		if err := h.checkTarget(ctx, volumes[0].from.cluster); err != nil {
			return err
		}
		var trials []*trial
		for _, v := range volumes {
			trials = append(trials, &trial{volume: v})
		}
		runSteps(ctx, r, trials, h.steps())
		return nil
	})
}

type rehearser struct {
	*runner

	into string
	// target is the standby cluster, with the PVCs of the namespace into.
	target *inventory
}

// trial is the rehearsal of one volume.
type trial struct {
	*volume

	// throwaway is the clone with its objects.
	throwaway *side
	record    rehearsalRecord
	// watchers are the mirror daemons that had the copy open before the first snapshot.
	watchers []rbd.Client
	// snapshots are the ones that the command has taken.
	snapshots []rbd.Snapshot
}

func (h rehearser) steps() []step[*trial] {
	needsClone := func(t *trial) bool { return !t.throwaway.HasPV() }
	lock, release := lockSources[*trial](h.runner), unlock[*trial](h.runner)
	return []step[*trial]{
		{name: "read", each: func(ctx context.Context, t *trial) error { return t.inspect(ctx) }},
		{name: "choose the volumes", all: h.choose},
		{name: "check", each: h.check},
		{name: "wait for the mirror", each: h.noteWatchers, when: needsClone},
		{name: "wait for the nodes", each: h.checkNodes, when: needsClone},
		{name: "lock", all: lock, when: needsClone},
		{name: "take a snapshot", each: h.snapshot, when: needsClone},
		{name: "unlock", all: release},
		{name: "wait for the snapshot", each: h.checkFirst, when: needsClone, needsWrites: true},
		{name: "lock", all: lock, when: needsClone},
		{name: "take a snapshot", each: h.snapshot, when: needsClone},
		{name: "unlock", all: release},
		{name: "clone", each: h.clone, when: needsClone},
		{name: "write the objects", each: h.writeObjects, isIndependent: true},
	}
}

// checkTarget refuses a namespace in which a real failover needs the names of PVCs.
func (h rehearser) checkTarget(ctx context.Context, source *inventory) error {
	if h.target.Err != nil {
		return h.target.Err
	}
	_, inUse := protectedClaims(source, h.target)
	// A user who may not list namespaces does without the check of the labels.
	namespace, _ := h.target.Namespace(ctx, h.into)
	if h.into == h.Namespace || inUse.Has(h.into) || pvc.AcceptsStandby(namespace) {
		return obstacle.Refuse("namespace %s has protected volumes, or is labeled for them. Create a new namespace in "+
			"%s for the rehearsal, and name it with --into", h.into, h.target.Name)
	}
	return nil
}

// choose leaves out what a forced failover would leave out, and names it.
func (h rehearser) choose(_ context.Context, trials []*trial) error {
	for _, v := range h.volumes {
		if v.lacksCopy && v.from.HasClaim() {
			v.isSkipped, v.conclusion = true, v.reason.Error()
			h.warnOf(v, "it has no copy, so neither the rehearsal nor a failover gets its data: %v", v.reason)
		}
	}
	for _, t := range trials {
		if t.release = t.findRelease(time.Now()); t.release != nil {
			h.skip(t, "%s", t.describeRelease())
		}
	}
	if !slices.ContainsFunc(trials, (*trial).isActive) {
		return obstacle.Refuse("all selected volumes are released, so there is nothing to rehearse")
	}
	return nil
}

// check refuses a volume that can't be cloned or whose PVC can't be created, and builds its objects.
func (h rehearser) check(ctx context.Context, t *trial) error {
	if err := errors.Join(t.from.checkMirrored(), t.to.checkMirrored(), t.checkNotSplit()); err != nil {
		return err
	}
	if err := errors.Join(t.from.checkSource(), checkCanClone(ctx, t.to), checkUsable(ctx, t.to, t.from)); err != nil {
		return err
	}
	key := types.NamespacedName{Namespace: h.into, Name: t.key.Name}
	records, err := rehearsalRecords(ctx, t.to)
	if err != nil {
		return err
	}
	var isKnown bool
	if t.record, isKnown = records[key]; !isKnown {
		t.record = rehearsalRecord{Source: h.Namespace, Began: time.Now().UTC().Truncate(time.Second)}
	}
	s := throwawaySide(h.target, t.to.location, key)
	s.owner, t.throwaway = t.volume, s
	if h.target.Claims[key] != nil && !s.HasClaim() || t.record.Source != h.Namespace {
		return obstacle.Refuse("namespace %s in %s already has a PVC of this name, which a rehearsal never changes. "+
			"Choose another namespace with --into", h.into, h.target.Name)
	}
	if !s.HasClaim() {
		s.Claim = pvc.RehearsalClaim(&t.from.Volume, h.into, s.PV.Name)
	}
	if !s.HasPV() {
		at := pvc.Copy{Image: s.imageName}
		if _, isProvisioned := handleOf(t.to.PV); isProvisioned {
			handle, err := cloneHandle(ctx, s)
			if err != nil {
				return err
			}
			at.Handle = handle.String()
		}
		s.PV = pvc.RehearsalPV(&t.from.Volume, &t.to.Volume, s.Claim, at)
	}
	return s.CheckClaimable(ctx)
}

// checkCanClone refuses a Ceph cluster that is too old to clone a mirror snapshot.
func checkCanClone(ctx context.Context, s *side) error {
	// If the release is unknown, the clone shows whether it works.
	releases, _ := once(s, "releases", func() ([]int, error) { return s.pool().Releases(ctx) })
	if len(releases) > 0 && releases[0] < rbd.FirstCloningRelease {
		return obstacle.Refuse("%s or its toolbox runs Ceph %d, which can't clone a mirror snapshot. A rehearsal "+
			"needs Ceph %d or later there", s.cluster.Name, releases[0], rbd.FirstCloningRelease)
	}
	return nil
}

// mirrorWatchers returns the mirror daemons that have the image open.
func mirrorWatchers(ctx context.Context, s *side) ([]rbd.Client, error) {
	clients, err := s.clients(ctx)
	return filter(clients, func(c rbd.Client) bool { return c.IsMirror }), err
}

// noteWatchers returns a pending error until rbd-mirror has the copy open.
func (h rehearser) noteWatchers(ctx context.Context, t *trial) error {
	var err error
	if t.watchers, err = mirrorWatchers(ctx, t.to); err != nil {
		return err
	}
	if len(t.watchers) == 0 {
		return t.awaitsTransfer(ctx, "isn't receiving the volume")
	}
	return nil
}

// checkNodes waits for a node that is away before the command locks, so that it doesn't hold up a failover meanwhile.
func (h rehearser) checkNodes(ctx context.Context, t *trial) error {
	_, err := checkNodesReady(ctx, h.runner, t.from)
	return err
}

// checkStillMirrored reads both images, and refuses a volume that a failover has moved in the meantime.
func (t *trial) checkStillMirrored(ctx context.Context) error {
	if err := t.refresh(ctx); err != nil {
		return err
	}
	if t.to.image.IsPrimary() || t.to.image.Newest().IsOrphan() || !t.from.image.IsPrimary() {
		return obstacle.Refuse("a failover has begun, so it isn't rehearsed")
	}
	return nil
}

// snapshot never waits, because the command has the lock.
func (h rehearser) snapshot(ctx context.Context, t *trial) error {
	if err := t.checkStillMirrored(ctx); err != nil {
		return err
	}
	err := snapshotWhileInUse(ctx, h.runner, t.volume)
	if obstacle.IsPending(err) {
		return obstacle.Refuse("%v. Run this command again when it is", err)
	}
	t.snapshots = append(t.snapshots, t.from.image.Newest())
	return err
}

func (h rehearser) checkFirst(ctx context.Context, t *trial) error {
	return t.checkReceived(ctx, t.snapshots[0].ID)
}

// checkReceived returns a pending error until the copy has the snapshot with this ID, or a newer one.
func (t *trial) checkReceived(ctx context.Context, id uint64) error {
	if err := t.checkStillMirrored(ctx); err != nil {
		return err
	}
	if !t.to.image.HasReceived(id) {
		return t.awaitsTransfer(ctx, "hasn't received the snapshot yet")
	}
	return nil
}

// clone waits for the second snapshot, and clones its copy or that of a newer one. An older one won't do, even if it
// was taken after the first, because the first may never arrive when the mirror is behind
// (findings/rbd-drops-the-second-newest-mirror-snapshot.sh).
func (h rehearser) clone(ctx context.Context, t *trial) error {
	if err := t.checkReceived(ctx, t.snapshots[1].ID); err != nil && !h.DryRun {
		return err
	}
	s := t.throwaway
	t.record.Data = time.Time{}
	if err := writeRehearsalRecord(ctx, h.runner, s, "record the rehearsal", &t.record); err != nil {
		return err
	}
	snapshot, _ := t.to.image.NewestComplete()
	err := h.change(s, "clone the copy", func() error {
		return s.pool().Clone(ctx, t.to.imageName, snapshot.ID, s.imageName)
	})
	switch {
	case rbd.HasNumber(err, rbd.NotFound):
		return obstacle.Pending("rbd-mirror has replaced the snapshot with a newer one")
	case rbd.HasNumber(err, rbd.Unsupported):
		refusal := obstacle.Refuse("Ceph in %s can't clone its copy. That needs the image feature layering, and Ceph "+
			"%d or later", s.cluster.Name, rbd.FirstCloningRelease)
		return errors.Join(refusal, writeRehearsalRecord(ctx, h.runner, s, "remove the record of the rehearsal", nil))
	case err != nil || h.DryRun:
		return err
	}
	// If rbd-mirror opens the image again early in a transfer, it replaces the snapshot of that transfer with one that
	// already has a part of the new data.
	watchers, err := mirrorWatchers(ctx, t.to)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(watchers, func(c rbd.Client) bool { return slices.Contains(t.watchers, c) }) {
		return obstacle.Refuse("rbd-mirror in %s has restarted in the meantime, so the snapshot may be half-copied. "+
			"Run this command again", s.cluster.Name)
	}
	t.record.Data = rbd.ParseTime(t.snapshots[0].Timestamp)
	return writeRehearsalRecord(ctx, h.runner, s, "record the data's timestamp", &t.record)
}

func (h rehearser) writeObjects(ctx context.Context, t *trial) error {
	s, wasCloned := t.throwaway, len(t.snapshots) > 0
	if err := writePV(ctx, h.runner, s, nil); err != nil {
		return err
	}
	if err := s.WriteClaim(ctx, h.writer(s)); err != nil || h.DryRun {
		return err
	}
	t.data = &rbd.DataTime{Time: t.record.Data}
	if !wasCloned {
		h.warnOf(t, "it keeps its clone from an earlier run, with what has been written to it since. That may "+
			"not fit together with volumes that are cloned now. For new data, end the rehearsal first")
	}
	// Only a known difference is worth a warning here, because nothing depends on a rehearsal.
	if last, _ := lastVerification(ctx, t.from, t.to); last != nil && last.Result == Different {
		h.warnOf(t, "the copy differed from its original when it was verified at %s. Run volume verify",
			last.Time.Format(time.RFC3339))
	}
	h.say(t, "PVC %s/%s in %s has the data as of %s", h.into, s.Claim.Name, s.cluster.Name, t.data)
	t.conclusion = "ready for the rehearsal"
	return nil
}
