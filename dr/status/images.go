package status

import (
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the checks of the two images as a pair.

// checkNotDeleted comes before all other problems.
func checkNotDeleted(v *verdict) {
	v.isDeleted = !v.add(volume.CheckNotDeleted(v.seen.ReadSides(), v.seen.Trash, v.now))
}

// checkReads reports the requests that have failed, and what the reader wasn't able to check.
func checkReads(v *verdict) {
	for _, err := range v.seen.Errors {
		v.add(err)
	}
	for _, d := range v.seen.Directions() {
		v.add(d.Here.ReadErr)
		for _, err := range d.Here.Errors {
			v.add(err)
		}
		v.addUnchecked(d.Here.Cluster.Name, d.Here.NotChecked...)
	}
}

// checkImages checks that each image is mirrored, and isn't in the middle of a promotion.
func checkImages(v *verdict) {
	if v.isDeleted {
		return
	}
	for _, d := range v.seen.Directions() {
		s := d.Here
		if !s.IsRead {
			continue
		}
		v.add(s.CheckWritable())
		if s.Image.IsPrimary() {
			v.Primary = append(v.Primary, s.Cluster.Name)
		}
		// checkCopies finds out whether the agent has waited long enough for the copy.
		if isAwaited := v.Agent != nil && d.AwaitsCopy(); !isAwaited {
			v.add(s.CheckMirrored())
		}
		if s.Image.Phase() == rbd.Unmirrored && d.There.IsRead && !d.There.Image.IsPrimary() {
			v.isUnmirrored = true
		}
	}
}

// checkAgreement checks that one image is the primary, and the other is a copy that follows it.
func checkAgreement(v *verdict) {
	p := v.seen.Pair
	if len(v.seen.ReadSides()) < 2 || p.From.CheckMirrored() != nil || p.To.CheckMirrored() != nil {
		return
	}
	if p.To.Image.IsPrimary() && !p.From.Image.IsPrimary() {
		p = p.Reversed()
	}
	if !v.add(p.CheckSameData()) {
		v.isUnrelated = true
		return
	}
	// In a split-brain, a pod whose writes are going to be discarded is the most urgent part.
	for _, d := range v.seen.Directions() {
		if pod := d.Here.OutdatedPod; pod != "" {
			v.addAs(outdatedPod, d.Incoming().Reversed().OutdatedPodError(pod, d.Here.Caution))
		}
	}
	for _, err := range volume.SplitErrors(p.CheckAgreement()) {
		v.aboutTransfers(func() { v.add(err) })
	}
}

// checkRelease says what a failover does with a released volume, and what the user can do with it.
func checkRelease(v *verdict) {
	seen := v.seen
	// A shadowed volume only looks released.
	if seen.Release == nil || seen.CheckNotShadowed() != nil {
		return
	}
	const pruning = "If you don't need it, volume prune deletes it"
	wayBack := seen.DescribeRebind()
	if seen.Original().Cluster.Err != nil {
		wayBack = fmt.Sprintf("To promote it in %s, run volume failover --force with %s", seen.Standby().Cluster.Name,
			seen.Arguments())
	}
	kind := plainRelease
	switch {
	case seen.IsSuperseded:
		v.addWarning("%s, and another volume has taken its name, so a failover leaves it behind. %s. %s",
			seen.DescribeRelease(), wayBack, pruning)
	case seen.Original().IsUnused():
		kind = unusedRelease
		v.addWarning("%s, before a pod was seen using it there. A new PVC would get an empty volume. %s",
			seen.DescribeRelease(), wayBack)
	default:
		v.addWarning("%s. A failover only moves it if you name it, answer yes when asked, or add --released=move. "+
			"%s. %s", seen.DescribeRelease(), wayBack, pruning)
	}
	v.mark(v.Warnings[len(v.Warnings)-1], func(t *traits) { t.kind = kind })
	v.leftover = leftoverOf(seen.Volume)
}
