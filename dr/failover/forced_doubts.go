package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the doubts that keep a forced failover from handing out a volume, unless the user accepts them. The
// doubts that depend on which data it gets come from package state.

// findDoubts adds the doubts that don't depend on which data the volume gets.
func (f *forcedFailover) findDoubts(ctx context.Context, t *promotion) error {
	if err := f.doubtIfTakenOver(ctx, t); err != nil {
		return err
	}
	if t.Image.IsPrimary() {
		return nil
	}
	f.doubtIfInUse(ctx, t)
	if t.inLost == nil && t.Owner.Release == nil && f.takenNames.Has(t.Owner.Key) {
		t.Owner.AddDoubt(volume.Doubt{
			Kind: volume.OutdatedDoubt,
			Text: fmt.Sprintf("the PVC of this name in %s has another volume, of which %s has no copy, so this is "+
				"the data of an earlier PVC", f.lost.Name, t.Cluster.Name),
		})
	}
	return nil
}

// doubtIfTakenOver doubts an image that the application has left behind for the other cluster.
func (f *forcedFailover) doubtIfTakenOver(ctx context.Context, t *promotion) error {
	record, err := t.failoverInLost(ctx)
	if err != nil {
		return err
	}
	doubt := volume.Doubt{
		Kind:    volume.OutdatedDoubt,
		Remedy:  fmt.Sprintf("To bring the data of %s to %s, resync first", f.lost.Name, t.Cluster.Name),
		Command: f.RecommendResync(t.Cluster.Name, f.lost.Name),
	}
	switch {
	case record != nil && record.HasTakenOverFrom(t.Side):
		doubt.Text = fmt.Sprintf("%[1]s took it over by force at %[2]s, and %[3]s hasn't been resynced since. %[1]s "+
			"has the newer data, and %[3]s only has that from before the failover", f.lost.Name,
			record.At.UTC().Format(time.RFC3339), t.Cluster.Name)
	case t.Image.IsPrimary() && t.LastForcedFailover() == nil && t.isPrimaryInLost(ctx):
		doubt.Text = fmt.Sprintf("it is also primary in %[1]s, and nothing shows that %[2]s took it over, so %[1]s "+
			"may have the newer data", f.lost.Name, t.Cluster.Name)
	case t.mayBeLeftBehind() && t.isPrimaryInLost(ctx):
		doubt.Text = fmt.Sprintf("it is primary in %[1]s, and no planned failover has demoted it in %[2]s, so %[1]s "+
			"may have the newer data", f.lost.Name, t.Cluster.Name)
	case t.mayBeLeftBehind() && t.Peer == nil:
		doubt = volume.Doubt{
			Kind: volume.OutdatedDoubt,
			Text: fmt.Sprintf("it has been demoted in %[1]s without a planned failover, and its image in %[2]s can't "+
				"be read. If %[2]s has taken it over in the meantime, %[1]s only has the data from before that",
				t.Cluster.Name, f.lost.Name),
		}
	default:
		return nil
	}
	t.isOutdated = true
	t.Owner.AddDoubt(doubt)
	return nil
}

// mayBeLeftBehind returns whether the image was primary until somebody demoted it, and nothing shows that the
// application was still using it then.
func (t *promotion) mayBeLeftBehind() bool {
	isHandedOver := t.Peer != nil && t.Peer.Image.HasReceived(t.Image.NewestNonOrphan().ID)
	return t.HasUnplannedDemotion() && t.LastForcedFailover() == nil && !isHandedOver
}

// doubtIfNothingMoves doubts volumes that are all primary already, while nothing is known about the other cluster. The
// user expects the application to be there, so a failover that this cluster has never heard of may have moved it. That
// doesn't apply beside volumes that do move, because a pair of clusters can mirror in both directions. An image
// that has merely been demoted counts as primary.
func (f *forcedFailover) doubtIfNothingMoves(promotions []*promotion) {
	hasMoved := func(t *promotion) bool {
		wasPrimary := t.Image.Phase() == rbd.Primary || t.HasUnplannedDemotion()
		return !wasPrimary || t.LastForcedFailover() != nil
	}
	if slices.ContainsFunc(promotions, hasMoved) {
		return
	}
	for _, t := range promotions {
		if t.Peer != nil || t.isOutdated {
			continue
		}
		t.isOutdated = true
		t.Owner.AddDoubt(volume.Doubt{
			Kind: volume.OutdatedDoubt,
			Text: fmt.Sprintf("it is already primary in %[1]s without a forced failover, and its image in %[2]s can't "+
				"be read. If %[2]s has taken it over in the meantime, %[1]s only has the data from before that",
				t.Cluster.Name, f.lost.Name),
			Remedy: fmt.Sprintf("If the application last ran in %s, it doesn't need a failover", t.Cluster.Name),
		})
	}
}

// failoverInLost returns the record of a forced failover to the other cluster, or nil. If that cluster doesn't answer,
// it is the one that the volume agent has last seen there.
func (t *promotion) failoverInLost(ctx context.Context) (*volume.FailoverRecord, error) {
	if t.Peer != nil && !t.Peer.Image.IsPrimary() && !t.Peer.Image.Newest().IsOwn() {
		// Its image is a copy, so it has no data of its own.
		return nil, nil
	}
	if t.inLost != nil {
		return t.inLost.RecordedFailover(), nil
	}
	learned, err := observe.Omap(ctx, t.Side, records.PeerImages.Object)
	return volume.ParseFailoverRecord(records.ImageIn(learned, t.ImageName, t.Image.Mirroring.GlobalID).ForcedFailover),
		err
}

// isPrimaryInLost goes by the last report of the other cluster's rbd-mirror if its Ceph doesn't answer.
func (t *promotion) isPrimaryInLost(ctx context.Context) bool {
	if t.Peer != nil {
		return t.Peer.Image.IsPrimary()
	}
	// Without the report, nothing speaks against an image that is already primary.
	report, _ := observe.ReadReport(ctx, t.Side)
	return slices.ContainsFunc(report.Peers, rbd.Report.IsOfPrimary)
}

// doubtIfInUse doubts a volume that a pod in the other cluster uses, or may use.
func (f *forcedFailover) doubtIfInUse(ctx context.Context, t *promotion) {
	doubt := volume.Doubt{
		Kind: volume.InUseDoubt,
		Remedy: fmt.Sprintf("If Ceph works in %s, stop the application there, and fail over without --force, which "+
			"doesn't lose any data", f.lost.Name),
	}
	switch pod, err := f.podInLost(ctx, t); {
	case err != nil:
		doubt.Text = fmt.Sprintf("%s still answers, but it is unknown whether a pod there uses the volume (%v)",
			f.lost.Name, err)
	case pod != "":
		doubt.Text = fmt.Sprintf("%s still answers, and pod %s uses the volume there. Whatever that pod writes won't "+
			"reach %s", f.lost.Name, pod, t.Cluster.Name)
	default:
		return
	}
	doubt.Remedy = pvc.CautionForClaims(t.Owner.Key.Name).Before(doubt.Remedy)
	t.Owner.AddDoubt(doubt)
}

// podInLost returns the name of a pod that uses the volume in the other cluster, or "" if there is none or that cluster
// is down.
func (f *forcedFailover) podInLost(ctx context.Context, t *promotion) (string, error) {
	if volume.IsDenied(f.lost.Err) {
		return "", f.lost.Err
	}
	if t.inLost == nil || !t.inLost.IsBound() {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	pods, err := f.lost.Pods(ctx, t.inLost.Claim.Namespace)
	i := slices.IndexFunc(pods, func(pod corev1.Pod) bool { return pvc.Uses(pod, t.inLost.Claim.Name) })
	if i < 0 {
		return "", err
	}
	return pods[i].Name, nil
}
