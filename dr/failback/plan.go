package failback

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// need is what is left to do for a volume.
type need int

const (
	// nothing is for a volume that stays where it is.
	nothing need = iota
	// newCopy replaces an image that the survivor has taken over, and firstCopy is for a volume that the returned
	// cluster has no copy of. Both are followed by move.
	newCopy
	firstCopy
	move
	// promotion is for a volume that is primary in neither cluster, and isBack for one that has been promoted.
	promotion
	isBack
)

// plan is what the failback has to do. The side From of each volume is in the survivor.
type plan struct {
	// volumes are the selected ones, and others the remaining ones of the same namespaces.
	volumes, others []*volume.Volume
	// needs has an entry for the POOL/NAME of each selected volume.
	needs map[string]need
	// takenOver are the namespaces in which the survivor has the record of a forced failover, and namespaces are those
	// in which a volume needs anything.
	takenOver, namespaces sets.Set[string]
}

func (p *plan) needOf(v *volume.Volume) need { return p.needs[v.ImageSpec()] }

// leavesSurvivor returns whether the volume comes back, and is still writable in the survivor.
func (p *plan) leavesSurvivor(v *volume.Volume) bool {
	return slices.Contains([]need{newCopy, firstCopy, move}, p.needOf(v))
}

// stays returns whether the volume is mirrored from the survivor for another reason than a disaster.
func (p *plan) stays(v *volume.Volume) bool {
	return volume.IsProtected(v) && p.needOf(v) == nothing && !p.takenOver.Has(v.Key.Namespace)
}

// readPlan refuses all selected volumes if it refuses one.
func readPlan(ctx context.Context, r *run.Runner, returned, survivor volume.Cluster) (*plan, error) {
	accepted, err := run.FindPairs(ctx, r, survivor, returned, "", func(v *volume.Volume) bool {
		return volume.IsProtected(v) || len(r.Names) > 0 && canGetFirstCopy(v)
	})
	if err != nil {
		return nil, err
	}
	p := &plan{
		volumes: r.Volumes, others: run.FindOthers(ctx, r, accepted[0].From.Cluster, accepted[0].To.Cluster),
		needs: map[string]need{}, takenOver: sets.New[string](), namespaces: sets.New[string](),
	}
	recorded := volume.Filter(p.others, func(v *volume.Volume) bool { return v.From.RecordedFailover() != nil })
	err = volume.ForEach(accepted, func(v *volume.Volume) error {
		return errors.Join(observe.ReadImage(ctx, v.From), observe.ReadImage(ctx, v.To))
	})
	for _, v := range recorded {
		err = errors.Join(err, observe.ReadImage(ctx, v.From))
	}
	if err != nil {
		return nil, err
	}
	for _, v := range slices.Concat(accepted, recorded) {
		if showsTakeover(v.From) {
			p.takenOver.Insert(v.Key.Namespace)
		}
	}
	var errs []error
	for _, v := range p.volumes {
		needed, err := decide(r, v, p.takenOver.Has(v.Key.Namespace))
		if errs = append(errs, volume.FailureOf(v, err)); needed != nothing {
			v.Accept()
			p.needs[v.ImageSpec()] = needed
			p.namespaces.Insert(v.Key.Namespace)
		}
	}
	return p, errors.Join(errs...)
}

// showsTakeover returns whether a forced failover has promoted the image, and no failback has finished since.
func showsTakeover(s *volume.Side) bool {
	return s.LastForcedFailover() != nil && (s.Image.IsPrimary() || s.Image.MirrorPhase() == rbd.Demoted)
}

// canGetFirstCopy returns whether the survivor has a PVC that isn't mirrored, although it should and could be. The
// failover warns about the other PVCs without a copy, and asks before it leaves them behind.
func canGetFirstCopy(v *volume.Volume) bool {
	isKeptLocal := v.Need.IsKeptLocal && !v.IsMarked()
	if v.Protection != volume.Unprotected || !v.LacksCopy() || !v.From.HasClaim() || isKeptLocal {
		return false
	}
	_, unsupported := volume.Locate(v.From.PV)
	return unsupported == nil && v.From.Claim.DeletionTimestamp == nil && !v.IsNewClone(time.Now())
}

// decide only lets an image be discarded if the survivor has the record of its own image. isTakenOver is true if any
// volume of the namespace has such a record.
func decide(r *run.Runner, v *volume.Volume, isTakenOver bool) (need, error) {
	if !volume.IsProtected(v) {
		if isTakenOver && canGetFirstCopy(v) {
			return firstCopy, nil
		}
		return nothing, nil
	}
	survivor, returned := v.From.Cluster.Name, v.To.Cluster.Name
	tookOver := func(s *volume.Side) bool { return s.LastForcedFailover() != nil && s.Image.IsPrimary() }
	choose := func(text string) error {
		return advice.Error{
			Err: obstacle.Refuse("%s, so you have to choose which version to keep with volume resync --discard. "+
				"This keeps the one in %s", text, survivor),
			Command: r.RecommendResync(returned, survivor),
		}
	}
	// A resync demotes the image that it discards, which has its record until Ceph has replaced it.
	hasOwnRecord := v.To.LastForcedFailover() != nil && v.HasDiverged() && v.To.DiscardedImageID() == ""
	_, hasCopy := v.To.Image.NewestComplete()
	switch {
	case tookOver(v.From) && hasOwnRecord:
		return nothing, choose("both clusters have taken it over by force")
	case tookOver(v.From):
		return newCopy, nil
	case tookOver(v.To):
		return nothing, advice.Error{
			Err: obstacle.Refuse("it is %[1]s that took it over by force, and a failback takes the same two contexts "+
				"as the forced failover did. To move it back to %[2]s, run", returned, survivor),
			Command: r.Recommend("failback", survivor, returned),
		}
	case v.From.Image.IsPrimary() && v.HasDiverged():
		return nothing, choose("both clusters have changed it, and " + survivor + " has no record that it took over")
	case v.To.Image.IsPrimary():
		return isBack, nil
	case !v.From.Image.IsPrimary():
		return promotion, nil
	case !isTakenOver:
		return nothing, nil
	case !hasCopy && v.From.HasClaim():
		return firstCopy, nil
	}
	return move, nil
}

// explain tells the user which volumes come along with their namespace, and which ones stay. It fails if all do.
func (p *plan) explain(r *run.Runner) error {
	survivor, returned := p.volumes[0].From.Cluster.Name, p.volumes[0].To.Cluster.Name
	r.BeginDigest(len(p.volumes))
	for _, v := range p.volumes {
		switch needed := p.needOf(v); {
		case needed == nothing && v.IsAccepted():
			r.Skip(v, "no forced failover has moved it to %s. To move it to %s, run volume failover", survivor,
				returned)
		case needed == isBack && !v.From.Image.Exists() && p.takenOver.Has(v.Key.Namespace):
			r.WarnOf(v, "%[1]s has no image of it, so it still has the data that it had in %[2]s before the "+
				"disaster. If the application has deleted it in %[1]s, delete it in %[2]s too", survivor, returned)
		case needed == firstCopy:
			r.Say(v, "it comes back with its namespace, and gets a copy in %s first", returned)
		case needed == move && v.From.HasClaim():
			r.Say(v, "it comes back with its namespace")
		}
	}
	for _, v := range p.others {
		if p.takenOver.Has(v.Key.Namespace) && p.namespaces.Has(v.Key.Namespace) && canGetFirstCopy(v) {
			r.Warn("PVC %s has no copy, and stays in %s, because you haven't selected it", v.Key, survivor)
		}
	}
	if len(p.needs) > 0 {
		return nil
	}
	return advice.Error{
		Err:     obstacle.Refuse("none of the volumes needs a failback. To move them to %s, run", returned),
		Command: r.Recommend("failover", survivor, returned),
	}
}
