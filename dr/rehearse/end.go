package rehearse

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume end-rehearsal removes what volume rehearse has created in a namespace. It finds that through the records in
// the pools, so it also works after the namespace has been deleted, and it only needs the cluster of the rehearsal.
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

// maxNamed is the number of PVCs up to which the question about several rehearsals lists them.
const maxNamed = 10

// End removes the volumes of the rehearsal in the selected namespace, or in all namespaces, after the user has agreed.
// It leaves the namespaces themselves.
func End(ctx context.Context, o run.Options, cluster volume.Cluster) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		c := cleanup{r}
		inventory := observe.ReadInventory(ctx, cluster, r.Namespace)
		if inventory.Err != nil {
			return inventory.Err
		}
		volumes, err := c.findVolumes(ctx, inventory)
		if err != nil {
			return err
		}
		run.Steps(ctx, r, volumes, c.steps())
		if r.Report().Err() == nil {
			c.removeProbes(ctx, cluster)
			c.conclude(ctx, inventory, volumes)
		}
		return nil
	})
}

type cleanup struct{ *run.Runner }

// removeProbes deletes the pods that killed commands have left behind.
func (c cleanup) removeProbes(ctx context.Context, cluster volume.Cluster) {
	for _, pod := range listProbes(ctx, cluster.Client, c.Namespace) {
		if c.DryRun {
			c.Inform("The command would delete pod %s/%s, which has tested the isolation.", pod.Namespace, pod.Name)
		} else {
			removeProbe(ctx, c.Runner, cluster.Client, &pod)
		}
	}
}

func (c cleanup) conclude(ctx context.Context, cluster *volume.Inventory, volumes []*rehearsedVolume) {
	c.FlushProgress()
	namespaces := namespacesOf(volumes)
	switch {
	case len(volumes) == 0 && c.Namespace == "":
		c.Announce("%s has no rehearsal, so nothing was changed.", cluster.Name)
	case len(volumes) == 0:
		c.Announce("Namespace %s in %s has no rehearsal. To list all rehearsals, run volume status -A.",
			c.Namespace, cluster.Name)
		namespaces = []string{c.Namespace}
	case !c.DryRun:
		c.Announce("The rehearsal has ended. The command has removed %s from %s in %s.", count(len(volumes), "PVC"),
			describeNamespaces(namespaces), cluster.Name)
	}
	c.explainNamespaces(ctx, cluster, namespaces)
}

func namespacesOf(volumes []*rehearsedVolume) []string {
	return slices.Sorted(maps.Keys(byNamespace(volumes)))
}

func describeNamespaces(names []string) string {
	if len(names) == 1 {
		return "namespace " + names[0]
	}
	return count(len(names), "namespace")
}

func (c cleanup) steps() []run.Step[*rehearsedVolume] {
	return []run.Step[*rehearsedVolume]{
		{Name: "check", Each: c.check},
		{Name: "wait until unused", All: c.checkUnused},
		{Name: "confirm", All: c.showAndConfirm},
		{Name: "delete the objects", Each: c.deleteObjects, IsIndependent: true},
		{Name: "wait for the removal", Each: c.checkRemoved, NeedsWrites: true, IsIndependent: true},
		{Name: "delete the clone", Each: c.deleteClone, IsIndependent: true},
	}
}

func (c cleanup) findVolumes(ctx context.Context, cluster *volume.Inventory) ([]*rehearsedVolume, error) {
	var volumes []*rehearsedVolume
	// A pool can have been disconnected since the rehearsal began.
	for _, pool := range cluster.Pools() {
		stored, err := rehearsalRecords(ctx, pool)
		if err != nil && !rbd.HasNumber(err, rbd.NotFound) && !observe.IsForeign(ctx, pool, err) {
			return nil, err
		}
		for key := range stored {
			if c.Namespace != "" && key.Namespace != c.Namespace {
				continue
			}
			s := throwawaySide(cluster, pool.Location, key)
			v := &volume.Volume{From: cluster.EmptySide(), To: s, Protection: volume.Exempt}
			v.Identify(key, c.Label(key))
			volumes = append(volumes, &rehearsedVolume{Volume: v, throwaway: s})
		}
	}
	slices.SortFunc(volumes, func(a, b *rehearsedVolume) int { return strings.Compare(a.Label, b.Label) })
	for _, v := range volumes {
		c.Volumes = append(c.Volumes, v.Volume)
	}
	return volumes, nil
}

// check refuses a clone that somebody has put to another use, or that other images depend on.
func (c cleanup) check(ctx context.Context, v *rehearsedVolume) error {
	s := v.throwaway
	isOwnClaim := func(ref *corev1.ObjectReference) bool {
		return ref.Namespace == v.Key.Namespace && ref.Name == v.Key.Name
	}
	if to := s.PV.Spec.ClaimRef; to != nil && !isOwnClaim(to) {
		return obstacle.Refuse("its PersistentVolume %s now belongs to PVC %s/%s. If you no longer need that data, "+
			"delete that PVC and the PersistentVolume, and run this command again", s.PV.Name, to.Namespace, to.Name)
	}
	if err := observe.ReadImage(ctx, s); err != nil || !s.Image.Exists() {
		return err
	}
	if err := volume.CheckOnlyPV(s); err != nil {
		return err
	}
	if s.Image.IsMirrored() {
		return obstacle.Refuse("somebody has turned on mirroring for its image %s. Turn that off first", s.Spec())
	}
	return observe.CheckNoDependents(ctx, s)
}

func (c cleanup) checkUnused(ctx context.Context, volumes []*rehearsedVolume) error {
	return run.AwaitUnused(ctx, c.Runner, volume.Destinations(volumes))
}

func (c cleanup) showAndConfirm(_ context.Context, volumes []*rehearsedVolume) error {
	var names []string
	for _, v := range volumes {
		names = append(names, v.Label)
	}
	namespaces := namespacesOf(volumes)
	what := fmt.Sprintf("the rehearsal's PVCs (%s) from %s", strings.Join(names, ", "), describeNamespaces(namespaces))
	if len(namespaces) > 1 && len(names) > maxNamed {
		// Some of them can be a colleague's, so the question names them all.
		what = fmt.Sprintf("the %d PVCs of the rehearsals from the namespaces %s", len(names),
			strings.Join(namespaces, ", "))
	}
	return c.RequireConfirmation(fmt.Sprintf("Delete %s in %s, along with everything that was written to them?", what,
		volumes[0].throwaway.Cluster.Name))
}

func (c cleanup) deleteObjects(ctx context.Context, v *rehearsedVolume) error {
	s := v.throwaway
	if err := s.DeleteClaim(ctx, c.Writer(s)); err != nil {
		return err
	}
	return s.DeletePV(ctx, c.Writer(s))
}

func (c cleanup) checkRemoved(ctx context.Context, v *rehearsedVolume) error {
	if err := v.throwaway.CheckClaimGone(ctx); err != nil {
		return err
	}
	return v.throwaway.CheckDeleted(ctx)
}

func (c cleanup) deleteClone(ctx context.Context, v *rehearsedVolume) error {
	s := v.throwaway
	ctx = c.ForLongRequest(ctx)
	if err := c.Change(ctx, s, "delete the clone",
		func() error { return s.Pool().Remove(ctx, s.ImageName) }); err != nil {
		return err
	}
	handle, err := cloneHandle(ctx, s)
	if err != nil {
		return err
	}
	err = c.Change(ctx, s, "unregister it from the CSI driver", func() error {
		return s.Pool().RemoveCSIRecord(ctx, handle, s.PV.Name, "")
	})
	if err != nil {
		return err
	}
	if err := writeRehearsalRecord(ctx, c.Runner, s, "remove the record of the rehearsal", nil); err != nil {
		return err
	}
	c.Conclude(v, "removed")
	return nil
}
