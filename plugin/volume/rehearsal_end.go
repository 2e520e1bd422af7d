package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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

// EndRehearsal removes the volumes of the rehearsal in the selected namespace, after the user has agreed.
func EndRehearsal(ctx context.Context, o Options, c Cluster) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		e := ender{r}
		trials, err := e.findTrials(ctx, c)
		if err != nil {
			return err
		}
		if len(trials) == 0 {
			r.announce("Namespace %s in %s has no rehearsal. To list all rehearsals, run volume status -A.",
				r.Namespace, c.Name)
		}
		runSteps(ctx, r, trials, e.steps())
		return nil
	})
}

type ender struct{ *runner }

func (e ender) steps() []step[*trial] {
	return []step[*trial]{
		{name: "check", each: e.check},
		{name: "wait until unused", all: e.checkUnused},
		{name: "confirm", all: e.showAndConfirm},
		{name: "delete the objects", each: e.deleteObjects, isIndependent: true},
		{name: "wait for the removal", each: e.checkRemoved, needsWrites: true, isIndependent: true},
		{name: "delete the clone", each: e.deleteClone, isIndependent: true},
	}
}

func (e ender) findTrials(ctx context.Context, c Cluster) ([]*trial, error) {
	cluster := readInventory(ctx, c, e.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	var trials []*trial
	// A pool can have been disconnected since the rehearsal began.
	for _, pool := range cluster.pools() {
		records, err := rehearsalRecords(ctx, pool)
		if err != nil && !rbd.HasNumber(err, rbd.NotFound) && !isForeign(ctx, pool, err) {
			return nil, err
		}
		for key := range records {
			if key.Namespace != e.Namespace {
				continue
			}
			s := throwawaySide(cluster, pool.location, key)
			v := &volume{pair: pair{cluster.emptySide(), s}, protection: exempt}
			v.identify(key, key.Name)
			trials = append(trials, &trial{volume: v, throwaway: s})
		}
	}
	slices.SortFunc(trials, func(a, b *trial) int { return strings.Compare(a.label, b.label) })
	for _, t := range trials {
		e.volumes = append(e.volumes, t.volume)
	}
	return trials, nil
}

// check refuses a clone that somebody has put to another use, or that other images depend on.
func (e ender) check(ctx context.Context, t *trial) error {
	s := t.throwaway
	if to := s.PV.Spec.ClaimRef; to != nil && (to.Namespace != t.key.Namespace || to.Name != t.key.Name) {
		return obstacle.Refuse("its PersistentVolume %s now belongs to PVC %s/%s. If you no longer need that data, "+
			"delete that PVC and the PersistentVolume, and run this command again", s.PV.Name, to.Namespace, to.Name)
	}
	if err := s.read(ctx); err != nil || !s.image.Exists() {
		return err
	}
	if err := checkOnlyPV(s); err != nil {
		return err
	}
	if s.image.IsMirrored() {
		return obstacle.Refuse("somebody has turned on mirroring for its image %s. Turn that off first", s.spec())
	}
	return checkNoDependents(ctx, s)
}

func (e ender) checkUnused(ctx context.Context, trials []*trial) error {
	return awaitUnused(ctx, e.runner, destinations(trials))
}

func (e ender) showAndConfirm(_ context.Context, trials []*trial) error {
	var names []string
	for _, t := range trials {
		names = append(names, t.label)
	}
	return e.confirm(fmt.Sprintf("Delete the rehearsal's PVCs (%s) from namespace %s in %s, along with "+
		"everything that was written to them?",
		strings.Join(names, ", "), e.Namespace, trials[0].throwaway.cluster.Name))
}

func (e ender) deleteObjects(ctx context.Context, t *trial) error {
	s := t.throwaway
	if err := s.DeleteClaim(ctx, e.writer(s)); err != nil {
		return err
	}
	return s.DeletePV(ctx, e.writer(s))
}

func (e ender) checkRemoved(ctx context.Context, t *trial) error {
	if err := t.throwaway.CheckClaimGone(ctx); err != nil {
		return err
	}
	return t.throwaway.CheckDeleted(ctx)
}

func (e ender) deleteClone(ctx context.Context, t *trial) error {
	s := t.throwaway
	ctx = e.forLongRequest(ctx)
	if err := e.change(s, "delete the clone", func() error { return s.pool().Remove(ctx, s.imageName) }); err != nil {
		return err
	}
	handle, err := cloneHandle(ctx, s)
	if err != nil {
		return err
	}
	err = e.change(s, "unregister it from the CSI driver", func() error {
		return s.pool().RemoveCSIRecord(ctx, handle, s.PV.Name, "")
	})
	if err != nil {
		return err
	}
	if err := writeRehearsalRecord(ctx, e.runner, s, "remove the record of the rehearsal", nil); err != nil {
		return err
	}
	e.conclude(t, "removed")
	return nil
}
