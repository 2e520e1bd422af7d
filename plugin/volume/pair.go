package volume

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// pair is the two sides of a volume, in the direction in which the command sends its data.
type pair struct{ from, to *side }

func (p pair) whole() *volume { return p.from.owner }

func (p pair) sides() []*side { return []*side{p.from, p.to} }

func (p pair) reversed() pair { return pair{p.to, p.from} }

// imageSpec returns POOL/NAME, or "" if neither side has an image.
func (p pair) imageSpec() string {
	for _, s := range p.reversed().sides() {
		if s.imageName != "" {
			return s.spec()
		}
	}
	return ""
}

func sources[T member](volumes []T) []*side {
	var sides []*side
	for _, v := range volumes {
		sides = append(sides, v.whole().from)
	}
	return sides
}

func destinations[T member](volumes []T) []*side {
	var sides []*side
	for _, v := range volumes {
		sides = append(sides, v.whole().to)
	}
	return sides
}

func bothSides[T member](volumes []T) []*side {
	return append(sources(volumes), destinations(volumes)...)
}

// refresh reads both images again. It reads the receiving image first, so that it can't have a snapshot that the read
// of the sending image lacks.
func (p pair) refresh(ctx context.Context) error {
	return errors.Join(p.to.refresh(ctx), p.from.refresh(ctx))
}

// openPair opens both images of a volume, and checks that they are copies of each other.
func openPair(ctx context.Context, r *runner, p pair) error {
	if err := errors.Join(open(ctx, r, p.from), open(ctx, r, p.to)); err != nil {
		return err
	}
	return p.checkSameData()
}

// inspect is openPair for a command that doesn't hold the lock. It refuses an interrupted forced failover instead of
// undoing it.
func (p pair) inspect(ctx context.Context) error {
	for _, s := range p.sides() {
		if err := s.CheckUnmanaged(ctx); err != nil {
			return err
		}
		if err := s.read(ctx); err != nil {
			return err
		}
		if s.image.IsHidden {
			return s.checkWritable()
		}
	}
	return p.checkSameData()
}

// primaries returns the names of the clusters in which the image is primary.
func (p pair) primaries() []string {
	names := []string{}
	for _, s := range p.sides() {
		if s.image.IsPrimary() {
			names = append(names, s.cluster.Name)
		}
	}
	return names
}

// checkSameData refuses two sides unless one is the copy of the other, or can become it.
func (p pair) checkSameData() error {
	from, to := p.from.image, p.to.image
	if to.Exists() && to.ID == from.ID {
		// A single primary image would look like a split-brain, and a resync would discard it.
		return obstacle.Refuse("%s and %s both lead to the same image: check that the contexts select two Ceph "+
			"clusters", p.from.cluster.Name, p.to.cluster.Name)
	}
	// rbd-mirror creates an image before it links it to its primary.
	isBeingCreated := to.Mirroring.GlobalID == "" && to.HasReadOnlyFlag()
	isCopy := to.Mirroring.GlobalID != "" && to.Mirroring.GlobalID == from.Mirroring.GlobalID
	isOtherImage := to.Exists() && !isBeingCreated && !isCopy
	if p.from.spec() != p.to.spec() || isOtherImage {
		return obstacle.Refuse("%s has other data under this name, in image %s: rename or remove it there",
			p.to.cluster.Name, p.to.spec())
	}
	return nil
}

// checkNotSplit refuses a volume that has been changed in both clusters.
func (p pair) checkNotSplit() error {
	arePrimaries := p.from.image.IsPrimary() && p.to.image.IsPrimary()
	isReported := p.from.image.Report.IsSplit() || p.to.image.Report.IsSplit()
	isOverruled := hasOverruled(p.from, p.to) || hasOverruled(p.to, p.from)
	if arePrimaries || isReported || isOverruled {
		return obstacle.Refuse("both clusters have changed it (split-brain): discard one version with volume resync")
	}
	return nil
}

// hasDiverged returns whether the receiving image can have data that the sending one never got.
func (p pair) hasDiverged() bool {
	if hasOverruled(p.from, p.to) {
		return true
	}
	newest := p.to.image.Newest()
	isOriginal := func(s rbd.Snapshot) bool { return s.ID == newest.Namespace.PrimaryID }
	if slices.ContainsFunc(p.from.image.Snapshots, isOriginal) {
		// The image follows its primary, so a report of a split-brain is that of an image that was discarded before.
		return false
	}
	isHandedOver := newest.IsOwnDemotion() && p.from.image.HasReceived(newest.ID)
	return p.to.image.Report.IsSplit() || newest.IsOrphan() || newest.IsOwn() && !isHandedOver
}
