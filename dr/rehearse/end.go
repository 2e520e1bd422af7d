package rehearse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// end-rehearsal removes what rehearse has created in a namespace. It finds that through the records in the pools, so it
// also works after the namespace has been deleted, and it only needs the cluster of the rehearsal.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	check                 Nothing. These steps check that no pod, client or snapshot needs the clone.
//	wait until unused
//	confirm
//	delete the objects    The PVC and the PV are being deleted.
//	wait for the removal  They are gone.
//	delete the clone      The clone, the CSI driver's record and our own record are gone, in that order. With the
//	                      clone, Ceph removes the snapshot that it has kept for it.

// End removes the volumes of the rehearsal in the selected namespace, after the user has agreed.
func End(ctx context.Context, o volume.Options, c volume.Cluster) volume.Report {
	return o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		e := cleanup{r}
		trials, err := e.findVolumes(ctx, c)
		if err != nil {
			return err
		}
		if len(trials) == 0 {
			r.Announce("Namespace %s in %s has no rehearsal. To list all rehearsals, run volume status -A.",
				r.Namespace, c.Name)
		}
		volume.RunSteps(ctx, r, trials, e.steps())
		return nil
	})
}

type cleanup struct{ *volume.Runner }

func (e cleanup) steps() []volume.Step[*rehearsedVolume] {
	return []volume.Step[*rehearsedVolume]{
		{Name: "check", Each: e.check},
		{Name: "wait until unused", All: e.checkUnused},
		{Name: "confirm", All: e.showAndConfirm},
		{Name: "delete the objects", Each: e.deleteObjects, IsIndependent: true},
		{Name: "wait for the removal", Each: e.checkRemoved, NeedsWrites: true, IsIndependent: true},
		{Name: "delete the clone", Each: e.deleteClone, IsIndependent: true},
	}
}

func (e cleanup) findVolumes(ctx context.Context, c volume.Cluster) ([]*rehearsedVolume, error) {
	cluster := volume.ReadInventory(ctx, c, e.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	var trials []*rehearsedVolume
	// A pool can have been disconnected since the rehearsal began.
	for _, pool := range cluster.Pools() {
		records, err := rehearsalRecords(ctx, pool)
		if err != nil && !rbd.HasNumber(err, rbd.NotFound) && !volume.IsForeign(ctx, pool, err) {
			return nil, err
		}
		for key := range records {
			if key.Namespace != e.Namespace {
				continue
			}
			s := throwawaySide(cluster, pool.Location, key)
			v := &volume.Volume{Pair: volume.Pair{From: cluster.EmptySide(), To: s}, Protection: volume.Exempt}
			v.Identify(key, key.Name)
			trials = append(trials, &rehearsedVolume{Volume: v, throwaway: s})
		}
	}
	slices.SortFunc(trials, func(a, b *rehearsedVolume) int { return strings.Compare(a.Label, b.Label) })
	for _, t := range trials {
		e.Volumes = append(e.Volumes, t.Volume)
	}
	return trials, nil
}

// check refuses a clone that somebody has put to another use, or that other images depend on.
func (e cleanup) check(ctx context.Context, t *rehearsedVolume) error {
	s := t.throwaway
	if to := s.PV.Spec.ClaimRef; to != nil && (to.Namespace != t.Key.Namespace || to.Name != t.Key.Name) {
		return obstacle.Refuse("its PersistentVolume %s now belongs to PVC %s/%s. If you no longer need that data, "+
			"delete that PVC and the PersistentVolume, and run this command again", s.PV.Name, to.Namespace, to.Name)
	}
	if err := s.ReadImage(ctx); err != nil || !s.Image.Exists() {
		return err
	}
	if err := volume.CheckOnlyPV(s); err != nil {
		return err
	}
	if s.Image.IsMirrored() {
		return obstacle.Refuse("somebody has turned on mirroring for its image %s. Turn that off first", s.Spec())
	}
	return volume.CheckNoDependents(ctx, s)
}

func (e cleanup) checkUnused(ctx context.Context, trials []*rehearsedVolume) error {
	return volume.AwaitUnused(ctx, e.Runner, volume.Destinations(trials))
}

func (e cleanup) showAndConfirm(_ context.Context, trials []*rehearsedVolume) error {
	var names []string
	for _, t := range trials {
		names = append(names, t.Label)
	}
	return e.RequireConfirmation(fmt.Sprintf("Delete the rehearsal's PVCs (%s) from namespace %s in %s, along with "+
		"everything that was written to them?",
		strings.Join(names, ", "), e.Namespace, trials[0].throwaway.Cluster.Name))
}

func (e cleanup) deleteObjects(ctx context.Context, t *rehearsedVolume) error {
	s := t.throwaway
	if err := s.DeleteClaim(ctx, e.Writer(s)); err != nil {
		return err
	}
	return s.DeletePV(ctx, e.Writer(s))
}

func (e cleanup) checkRemoved(ctx context.Context, t *rehearsedVolume) error {
	if err := t.throwaway.CheckClaimGone(ctx); err != nil {
		return err
	}
	return t.throwaway.CheckDeleted(ctx)
}

func (e cleanup) deleteClone(ctx context.Context, t *rehearsedVolume) error {
	s := t.throwaway
	ctx = e.ForLongRequest(ctx)
	if err := e.Change(s, "delete the clone", func() error { return s.Pool().Remove(ctx, s.ImageName) }); err != nil {
		return err
	}
	handle, err := cloneHandle(ctx, s)
	if err != nil {
		return err
	}
	err = e.Change(s, "unregister it from the CSI driver", func() error {
		return s.Pool().RemoveCSIRecord(ctx, handle, s.PV.Name, "")
	})
	if err != nil {
		return err
	}
	if err := writeRehearsalRecord(ctx, e.Runner, s, "remove the record of the rehearsal", nil); err != nil {
		return err
	}
	e.Conclude(t, "removed")
	return nil
}
