// Package rehearse creates, lists and removes the throwaway clones with which users rehearse a disaster. It never
// promotes a copy, because a real failover belongs in package failover.
package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume rehearse gives an application throwaway PVCs in the standby cluster. Each one is a writable clone of a mirror
// snapshot of the copy, so it has the data that has really arrived there, and takes no time or space to create.
//
// With Ceph 18 and 20, a snapshot of the copy holds the data of the transfer before it, and the first one only holds
// zeros. So the command takes one snapshot, waits for it, and then takes a second one. The copy of the second snapshot
// has all writes from before the first, whether or not Ceph still lags.
//
// The command doesn't change the protected volumes, apart from these snapshots. A failover waits for its short locks.
// These are the steps, and what an interruption after each one leaves behind:
//
//	check                  Nothing. It leaves out the volumes that an earlier run has already cloned.
//	check the namespace    Nothing.
//	create the namespace   A missing namespace, and then its NetworkPolicy. The next run adds a missing policy.
//	start the test         A pod that ends by itself. It runs beside the snapshots, and end-rehearsal deletes it.
//	take a snapshot        One more mirror snapshot. Each of these steps has a lock of its own.
//	wait for the snapshot
//	take a snapshot
//	check the isolation    Nothing. It waits for the test, and is repeated just before the objects are written.
//	clone                  The record, and perhaps a clone that hasn't been checked. The next run replaces that clone.
//	write the objects      The clone's restrictions, the CSI driver's record, the PV and the PVC, in that order.

// Start creates a throwaway PVC in the second cluster for each selected volume. into is the namespace for those PVCs,
// and is created if it doesn't exist. If it is empty, which it has to be if the selection covers all namespaces, each
// namespace gets the one that NamespaceFor returns. The two snapshots of a consistency group are sets, so its clones
// are from one instant.
func Start(ctx context.Context, o run.Options, from, to volume.Cluster, into string) run.Report {
	defer journal.Begin(ctx, &o, records.RehearsalKind, from.Name, to.Name)()
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		s := newSite(r, to, into)
		defer s.stopTest()
		selected, err := run.FindPairs(ctx, r, from, to, "", volume.IsProtected)
		if !s.begin(selected, err) {
			return nil
		}
		s.together(ctx, run.Step[*rehearsedVolume]{Name: "read", All: s.readTarget})
		s.apart(ctx, (*rehearser).readingSteps)
		s.together(ctx, run.Step[*rehearsedVolume]{Name: "choose the volumes", All: s.choose})
		s.apart(ctx, (*rehearser).checkingSteps)
		s.together(ctx, run.Step[*rehearsedVolume]{Name: "check the namespace", All: s.warnOfMissingSets})
		s.prepareNamespaces(ctx)
		s.finish(ctx, (*rehearser).snapshotSteps, (*rehearser).cloningSteps)
		return nil
	})
}

// rehearser is the rehearsal of one namespace.
type rehearser struct {
	*site

	// source is the namespace of the protected PVCs, and into is that of the throwaway ones.
	source, into string
	volumes      []*rehearsedVolume
	// plan is filled in by checkNamespace.
	plan *namespacePlan
	// isStopped is true if the namespace hasn't passed one of its steps, or has none left.
	isStopped bool
}

// rehearsedVolume is the rehearsal of one volume.
type rehearsedVolume struct {
	*volume.Volume

	// throwaway is the clone with its objects.
	throwaway *volume.Side
	record    records.Rehearsal
	// replay describes the copy before the first snapshot.
	replay records.Replay
	// snapshots are the ones that the command has taken.
	snapshots []rbd.Snapshot
	// choice is what a forced failover would give the volume.
	choice state.Choice
	// isInGroup is true if its namespace is a consistency group, and set is the ID of the set that its clone is from.
	isInGroup bool
	set       time.Time
	// point is the recovery point to clone. It is zero in a rehearsal with the newest data.
	point records.Point
	// hasOpenDoubt is true from the time that a doubt is raised until the user has been asked about it.
	hasOpenDoubt bool
	// isReady is true once the throwaway PVC exists.
	isReady bool
}

func (v *rehearsedVolume) needsClone() bool { return !v.throwaway.HasPV() }

func (v *rehearsedVolume) isInDoubt() bool { return v.hasOpenDoubt }

func (r rehearser) readingSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "read", All: r.checkTarget},
		{
			Name: "read",
			Each: func(ctx context.Context, v *rehearsedVolume) error { return observe.ReadPair(ctx, v.Pair) },
		},
	}
}

func (r rehearser) checkingSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "choose the data", All: r.chooseData},
		{Name: "check", Each: r.check},
		{Name: "check the namespace", All: r.checkNamespace},
	}
}

func (r rehearser) creatingSteps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "create the namespace", All: r.createNamespace},
		{Name: "check the PVC", Each: r.checkInNewNamespace, NeedsWrites: true},
	}
}

func (r rehearser) snapshotSteps() []run.Step[*rehearsedVolume] {
	needsClone := (*rehearsedVolume).needsClone
	return []run.Step[*rehearsedVolume]{
		{Name: "wait for the mirror", Each: r.noteWatchers, When: needsClone},
		{Name: "wait for the nodes", Each: r.checkNodes, When: needsClone},
		{Name: "take a snapshot", All: r.snapshotWithLock, When: needsClone},
		{Name: "wait for the snapshot", Each: r.checkFirst, When: needsClone, NeedsWrites: true},
		{Name: "take a snapshot", All: r.snapshotWithLock, When: needsClone},
		{Name: "check the isolation", All: r.checkIsolation, NeedsWrites: true},
	}
}

func (r rehearser) cloningSteps() []run.Step[*rehearsedVolume] {
	needsClone := (*rehearsedVolume).needsClone
	return []run.Step[*rehearsedVolume]{
		{Name: "clone", Each: r.clone, When: needsClone},
		{Name: "check the set", All: r.warnUnlessOneSet, When: needsClone, NeedsWrites: true},
		{Name: "check the isolation", All: r.checkStillIsolated, NeedsWrites: true},
		{Name: "write the objects", Each: r.writeObjects, IsIndependent: true},
	}
}

// chooseData finds out whether the volumes are a consistency group, and what a forced failover would give them.
func (r rehearser) chooseData(ctx context.Context, volumes []*rehearsedVolume) error {
	err := r.chooseStates(ctx, volumes, state.Wish{})
	for _, v := range volumes {
		// The rehearsal takes snapshots of its own.
		v.point = records.Point{}
	}
	return err
}

// warnOfMissingSets warns once of the consistency groups that wouldn't get a set in a disaster.
func (s *site) warnOfMissingSets(_ context.Context, volumes []*rehearsedVolume) error {
	var first string
	affected := sets.New[string]()
	for _, v := range volumes {
		for _, doubt := range v.choice.Doubts {
			if doubt.Kind == volume.NoSetDoubt {
				first = cmp.Or(first, doubt.Text)
				affected.Insert(v.Key.Namespace)
			}
		}
	}
	if affected.Len() == 1 {
		s.Warn("in a forced failover at this moment, %s.", first)
	} else if affected.Len() > 1 {
		s.Warn("in a forced failover at this moment, %s. In all, %d groups have no set.", first, affected.Len())
	}
	return nil
}

// checkTarget refuses a namespace in which a real failover needs the names of PVCs.
func (r rehearser) checkTarget(ctx context.Context, volumes []*rehearsedVolume) error {
	_, inUse := volume.ProtectedClaims(volumes[0].From.Cluster, volumes[0].To.Cluster, r.target)
	// If the user may not list namespaces, the labels aren't checked.
	namespace, _ := r.target.Namespace(ctx, r.into)
	if r.into == r.source || inUse.Has(r.into) || pvc.AcceptsStandby(namespace) {
		return obstacle.Refuse("namespace %s has protected volumes, or is labeled for them. Give --into a new name, "+
			"and the command creates that namespace in %s", r.into, r.target.Name)
	}
	if r.chosenInto == "" {
		return r.checkIsOurs(ctx, volumes[0].To)
	}
	return nil
}

// choose leaves out what a forced failover would leave out, and names it.
func (s *site) choose(_ context.Context, volumes []*rehearsedVolume) error {
	for _, v := range s.Volumes {
		if v.LacksCopy() && v.From.HasClaim() {
			v.MarkSkipped(v.Reason.Error())
			if v.IsMirroredByOthers() {
				s.WarnOf(v, "neither the rehearsal nor volume failover includes it: %v", v.Reason)
			} else {
				s.WarnOf(v, "it has no copy, so neither the rehearsal nor a failover gets its data: %v", v.Reason)
			}
		}
	}
	for _, v := range volumes {
		if v.Release = v.FindRelease(time.Now()); v.Release != nil {
			s.Skip(v, "%s. %s", v.DescribeRelease(), v.DescribeRebind())
		}
	}
	if !slices.ContainsFunc(volumes, (*rehearsedVolume).IsActive) {
		return obstacle.Refuse("all selected volumes are released, so there is nothing to rehearse")
	}
	return nil
}

// check refuses a volume that can't be cloned or whose PVC can't be created, and builds its objects.
func (r rehearser) check(ctx context.Context, v *rehearsedVolume) error {
	if err := errors.Join(observe.CheckBothMirrored(ctx, v.Pair), v.CheckNotSplit()); err != nil {
		return err
	}
	err := errors.Join(v.From.CheckSource(), checkCanClone(ctx, v.To), observe.CheckUsable(ctx, v.To, v.From))
	if err != nil {
		return err
	}
	return r.planObjects(ctx, v, &v.From.Volume)
}

// planObjects builds the objects of the clone from those of source. It refuses a volume whose PVC can't be created, or
// already exists with other data than the user asks for.
func (r rehearser) planObjects(ctx context.Context, v *rehearsedVolume, source *pvc.Volume) error {
	key := types.NamespacedName{Namespace: r.into, Name: v.Key.Name}
	s := throwawaySide(r.target, v.To.Location, key)
	stored, err := rehearsalRecords(ctx, s)
	if err != nil {
		return err
	}
	var isKnown bool
	if v.record, isKnown = stored[key]; !isKnown {
		v.record = records.Rehearsal{Source: r.source, Began: time.Now().UTC().Truncate(time.Second)}
	}
	s.Owner = v.Volume
	v.throwaway = s
	isNameTaken := r.target.Claims[key] != nil && !s.HasClaim()
	isOfOtherRehearsal := v.record.Source != r.source
	if isNameTaken || isOfOtherRehearsal {
		return obstacle.Refuse("namespace %s in %s already has a PVC of this name, which a rehearsal never changes. "+
			"Choose another namespace with --into", r.into, r.target.Name)
	}
	if s.HasPV() && v.record.Point != v.point.Image {
		return obstacle.Refuse("namespace %s in %s already has a rehearsal of it, with the data as of %s. To get "+
			"other data, run volume end-rehearsal %[2]s -n %[1]s first, or choose another namespace with --into",
			r.into, r.target.Name, rbd.DataTime{Time: v.record.Data})
	}
	v.record.Point = v.point.Image
	if !s.HasClaim() {
		s.Claim = pvc.RehearsalClaim(source, r.into, s.PV.Name)
	}
	if !s.HasPV() {
		at := pvc.Copy{Image: s.ImageName}
		if _, isProvisioned := volume.HandleOf(v.To.PV); isProvisioned {
			handle, err := cloneHandle(ctx, s)
			if err != nil {
				return err
			}
			at.Handle = handle.String()
		}
		s.PV = pvc.RehearsalPV(source, &v.To.Volume, s.Claim, at)
	}
	if r.isNamespaceMissing(ctx) {
		// An API server can only try out a PVC in a namespace that exists.
		return s.CheckClaimName()
	}
	return s.CheckClaimable(ctx)
}

// checkCanClone refuses a Ceph cluster that is too old to clone a mirror snapshot.
func checkCanClone(ctx context.Context, s *volume.Side) error {
	// If the release is unknown, the clone shows whether it works.
	versions, _ := observe.CephVersions(ctx, s)
	if len(versions) > 0 && versions[0].Major < rbd.FirstCloningRelease {
		return obstacle.Refuse("%s or its toolbox runs Ceph %d, which can't clone a mirror snapshot. A rehearsal "+
			"needs Ceph %d or later there", s.Cluster.Name, versions[0].Major, rbd.FirstCloningRelease)
	}
	return nil
}

// noteWatchers returns a pending error until rbd-mirror has the copy open.
func (r rehearser) noteWatchers(ctx context.Context, v *rehearsedVolume) error {
	if err := observe.ReadImage(ctx, v.To); err != nil {
		return err
	}
	v.replay = records.FollowReplay(records.Image{}, records.Look{Time: time.Now(), Image: v.To.Image})
	if len(v.replay.Watchers) == 0 {
		return observe.TransferPendingError(ctx, v.Pair, "isn't receiving the volume")
	}
	return nil
}

// checkNodes waits for a node that is away before the command locks, so that it doesn't hold up a failover meanwhile.
func (r rehearser) checkNodes(ctx context.Context, v *rehearsedVolume) error {
	_, err := observe.CheckNodesReady(ctx, v.From)
	return err
}

func (r rehearser) checkFirst(ctx context.Context, v *rehearsedVolume) error {
	return v.checkReceived(ctx, v.snapshots[0].ID)
}

// checkReceived returns a pending error until the copy has the snapshot with this ID, or a newer one.
func (v *rehearsedVolume) checkReceived(ctx context.Context, id uint64) error {
	if err := observe.CheckNotOvertaken(ctx, v.Pair); err != nil {
		return err
	}
	if !v.To.Image.HasReceived(id) {
		return observe.TransferPendingError(ctx, v.Pair, "hasn't received the snapshot yet")
	}
	return nil
}

// clone waits for the second snapshot, and clones its copy or that of a newer one. An older one won't do, even if it
// was taken after the first, because the first may never arrive when the mirror is behind
// (findings/rbd-drops-the-second-newest-mirror-snapshot.sh).
func (r rehearser) clone(ctx context.Context, v *rehearsedVolume) error {
	if err := v.checkReceived(ctx, v.snapshots[1].ID); err != nil && !r.DryRun {
		return err
	}
	s := v.throwaway
	snapshot, _ := v.To.Image.NewestComplete()
	err := r.cloneSnapshot(ctx, v, "clone the copy", v.To.ImageName, snapshot.ID)
	switch {
	case rbd.HasNumber(err, rbd.NotFound):
		return obstacle.Pending("rbd-mirror has replaced the snapshot with a newer one")
	case rbd.HasNumber(err, rbd.Unsupported):
		refusal := obstacle.Refuse("Ceph in %s can't clone its copy. That needs the image feature layering, and Ceph "+
			"%d or later", s.Cluster.Name, rbd.FirstCloningRelease)
		return errors.Join(refusal, writeRehearsalRecord(ctx, r.Runner, s, "remove the record of the rehearsal", nil))
	case err != nil || r.DryRun:
		return err
	}
	if snapshot.ID <= v.replay.Follow(records.Look{Time: time.Now(), Image: v.To.Image}).Torn {
		return obstacle.Refuse("rbd-mirror in %s has restarted in the meantime, so the snapshot may be half-copied. "+
			"Run this command again", s.Cluster.Name)
	}
	v.record.Data, v.set = rbd.ParseTime(v.snapshots[0].Timestamp), setIn(v.To, snapshot)
	return writeRehearsalRecord(ctx, r.Runner, s, "record the data's timestamp", &v.record)
}

// cloneSnapshot delivers a state as the throwaway image. Its record has no time until the caller has checked the clone.
func (r rehearser) cloneSnapshot(ctx context.Context, v *rehearsedVolume, what, image string, snapshot uint64) error {
	s := v.throwaway
	v.record.Data = time.Time{}
	if err := writeRehearsalRecord(ctx, r.Runner, s, "record the rehearsal", &v.record); err != nil {
		return err
	}
	return r.Change(ctx, s, what, func() error { return s.Pool().Clone(ctx, image, snapshot, s.ImageName) })
}

func (r rehearser) writeObjects(ctx context.Context, v *rehearsedVolume) error {
	s := v.throwaway
	wasCloned := v.needsClone()
	if wasCloned {
		if err := r.restrict(ctx, v); err != nil {
			return err
		}
	}
	if err := change.WritePV(ctx, r.Runner, s, nil); err != nil {
		return err
	}
	if err := s.WriteClaim(ctx, r.Writer(s)); err != nil || r.DryRun {
		return err
	}
	if !wasCloned {
		r.WarnOf(v, "it keeps its clone from an earlier run, with what has been written to it since. That may "+
			"not fit together with volumes that are cloned now. For new data, end the rehearsal first")
	}
	if v.point.IsFinished() {
		v.DataTime = &v.point.DataTime
	} else {
		v.DataTime = &rbd.DataTime{Time: v.record.Data}
		r.warnOfDamage(ctx, v)
	}
	note := fmt.Sprintf("PVC %s/%s in %s has the data as of %s", r.into, s.Claim.Name, s.Cluster.Name, v.DataTime)
	if r.isWhole() && !r.Verbose {
		v.Notes = append(v.Notes, note)
	} else {
		r.Say(v, "%s", note)
	}
	v.Conclusion, v.isReady = "ready for the rehearsal", true
	return nil
}

// warnOfDamage only warns of a known difference, because nothing depends on a rehearsal.
func (r rehearser) warnOfDamage(ctx context.Context, v *rehearsedVolume) {
	if last, _ := records.LastVerification(ctx, v.From, v.To); last != nil && last.Result == volume.Different {
		r.WarnOf(v, "the copy differed from its original when it was verified at %s. Run volume verify",
			last.Time.Format(time.RFC3339))
	}
}
