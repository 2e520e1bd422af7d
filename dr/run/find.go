package run

import (
	"context"
	"errors"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// NothingSelectedError returns the refusal of a command that has nothing to work on, with the reason why it left out
// each volume that was found. what names the kind of volume that the command needs, such as "protected volume".
func NothingSelectedError(r *Runner, found []*volume.Volume, what string) error {
	var errs []error
	for _, v := range found {
		errs = append(errs, volume.FailureOf(v, v.Reason))
	}
	where := "namespace " + r.Namespace
	if r.Namespace == "" {
		where = "any namespace"
	}
	return errors.Join(append(errs,
		obstacle.Refuse("no %s is selected in %s: check -n, -l and the contexts", what, where))...)
}

// FindPairs returns the selected volumes that a command accepts, with objects for both clusters. It fails for a named
// volume that isn't accepted, or if Ceph can't say whether a volume is protected. class is as for PlanMissingObjects.
func FindPairs(
	ctx context.Context, r *Runner, a, b volume.Cluster, class string, accepts func(*volume.Volume) bool,
) ([]*volume.Volume, error) {
	from, to := ReadInventories(ctx, r, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := Find(ctx, r, from, to)
	accepted := volume.Filter(found, func(v *volume.Volume) bool {
		return v.Protection != volume.Undecided &&
			accepts(v)
	})
	for _, v := range accepted {
		v.Accept()
	}
	if err := CheckNames(r, found, accepts); err != nil {
		return nil, err
	}
	var errs []error
	for _, v := range found {
		switch {
		case v.Protection == volume.Undecided:
			errs = append(errs, volume.FailureOf(v, v.Reason))
		case accepts(v):
			errs = append(errs, volume.FailureOf(v, observe.PlanMissingObjects(ctx, v.Pair, class)))
		}
	}
	err := errors.Join(errs...)
	if len(accepted) == 0 && err == nil {
		return nil, NothingSelectedError(r, found, "protected volume")
	}
	return accepted, err
}

// ReadInventories reads both clusters at the same time.
func ReadInventories(ctx context.Context, r *Runner, a, b volume.Cluster) (first, second *volume.Inventory) {
	var reading sync.WaitGroup
	reading.Go(func() { first = observe.ReadInventory(ctx, a, r.Namespace) })
	second = observe.ReadInventory(ctx, b, r.Namespace)
	reading.Wait()
	return first, second
}

// Find is observe.Find for the selection of a command. The volumes become those of the command's report.
func Find(ctx context.Context, r *Runner, from, to *volume.Inventory) []*volume.Volume {
	r.Volumes = observe.Find(ctx, r.Selection, from, to)
	if r.Only != nil {
		// A volume about which Ceph couldn't be asked has to fail the command.
		r.Volumes = volume.Filter(r.Volumes,
			func(v *volume.Volume) bool { return v.Protection == volume.Undecided || r.Only(v) })
	}
	return r.Volumes
}

// FindOthers returns the volumes that Find has left out, although they are in the selected namespace, or in any if all
// are selected. They don't become a part of the report.
func FindOthers(ctx context.Context, r *Runner, from, to *volume.Inventory) []*volume.Volume {
	hasSelector := r.Labels != nil && !r.Labels.Empty()
	if len(r.Names) == 0 && !hasSelector && r.Only == nil {
		return nil
	}
	type identity struct{ namespace, claim, image string }
	identify := func(v *volume.Volume) identity { return identity{v.Key.Namespace, v.Key.Name, v.ImageSpec()} }
	found := sets.New[identity]()
	for _, v := range r.Volumes {
		found.Insert(identify(v))
	}
	return volume.Filter(observe.Find(ctx, pvc.Selection{Namespace: r.Namespace}, from, to),
		func(v *volume.Volume) bool { return !found.Has(identify(v)) })
}
