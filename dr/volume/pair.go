package volume

import (
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Pair is the two sides of a volume, in the direction in which the command sends its data.
type Pair struct{ From, To *Side }

// GetVolume implements Item.
func (p Pair) GetVolume() *Volume { return p.From.Owner }

// Sides returns From and To, in that order.
func (p Pair) Sides() []*Side { return []*Side{p.From, p.To} }

// Reversed returns the pair with From and To swapped.
func (p Pair) Reversed() Pair { return Pair{p.To, p.From} }

// ImageSpec returns POOL/NAME, or "" if neither side has an image.
func (p Pair) ImageSpec() string {
	for _, s := range p.Reversed().Sides() {
		if s.ImageName != "" {
			return s.Spec()
		}
	}
	return ""
}

// Sources returns the From side of each volume.
func Sources[T Item](volumes []T) []*Side {
	var sides []*Side
	for _, v := range volumes {
		sides = append(sides, v.GetVolume().From)
	}
	return sides
}

// Destinations returns the To side of each volume.
func Destinations[T Item](volumes []T) []*Side {
	var sides []*Side
	for _, v := range volumes {
		sides = append(sides, v.GetVolume().To)
	}
	return sides
}

// BothSides returns the From sides of all volumes, followed by their To sides.
func BothSides[T Item](volumes []T) []*Side {
	return append(Sources(volumes), Destinations(volumes)...)
}

// Primaries returns the names of the clusters in which the image is primary.
func (p Pair) Primaries() []string {
	names := []string{}
	for _, s := range p.Sides() {
		if s.Image.IsPrimary() {
			names = append(names, s.Cluster.Name)
		}
	}
	return names
}

// CheckSameData refuses two sides unless one is the copy of the other, or can become it.
func (p Pair) CheckSameData() error {
	from, to := p.From.Image, p.To.Image
	if to.Exists() && to.ID == from.ID {
		// A single primary image would look like a split-brain, and a resync would discard it.
		return obstacle.Refuse("%s and %s both lead to the same image: check that the contexts select two Ceph "+
			"clusters", p.From.Cluster.Name, p.To.Cluster.Name)
	}
	if err := p.CheckNotHalfDeleted(); err != nil {
		return err
	}
	// rbd-mirror creates an image before it links it to its primary.
	isBeingCreated := to.Mirroring.GlobalID == "" && to.HasReadOnlyFlag()
	isCopy := to.Mirroring.GlobalID != "" && to.Mirroring.GlobalID == from.Mirroring.GlobalID
	// If one image of a protected volume is gone, the other has the only data. CheckBothMirrored reports that.
	isLastImage := !from.Exists() && to.IsMirrored() && p.IsMarked()
	isOtherImage := to.Exists() && !isBeingCreated && !isCopy && !isLastImage
	if p.From.Spec() != p.To.Spec() || isOtherImage {
		return p.otherDataError()
	}
	return nil
}

func (p Pair) otherDataError() error {
	if p.To.Image.IsPrimary() {
		return obstacle.Refuse("%s has other data under this name, in image %s. That image is mirrored and primary, "+
			"so it may have the only good data. Check which image you need before you change either of them",
			p.To.Cluster.Name, p.To.Spec())
	}
	return obstacle.Refuse("%s has other data under this name, in image %s: rename or remove it there",
		p.To.Cluster.Name, p.To.Spec())
}

// CheckNotSplit refuses a volume that has been changed in both clusters.
func (p Pair) CheckNotSplit() error {
	arePrimaries := p.From.Image.IsPrimary() && p.To.Image.IsPrimary()
	isReported := p.From.Image.Report.IsSplit() || p.To.Image.Report.IsSplit()
	isOverruled := HasOverruled(p.From, p.To) || HasOverruled(p.To, p.From)
	if arePrimaries || isReported || isOverruled {
		return obstacle.Refuse("both clusters have changed it (split-brain): discard one version with volume resync")
	}
	return nil
}

// HasDiverged returns whether the receiving image can have data that the sending one never got.
func (p Pair) HasDiverged() bool {
	if HasOverruled(p.From, p.To) {
		return true
	}
	newest := p.To.Image.Newest()
	isOriginal := func(s rbd.Snapshot) bool { return s.ID == newest.Namespace.PrimaryID }
	if slices.ContainsFunc(p.From.Image.Snapshots, isOriginal) {
		// The image follows its primary. If rbd-mirror still reports a split-brain, that report is about an image that
		// a resync has discarded.
		return false
	}
	isHandedOver := newest.IsOwnDemotion() && p.From.Image.HasReceived(newest.ID)
	hasOwnData := newest.IsOwn() && !isHandedOver
	return p.To.Image.Report.IsSplit() || newest.IsOrphan() || hasOwnData
}

// CheckAgreement refuses a volume unless the copy follows the primary image, as far as both are known.
func (p Pair) CheckAgreement() error {
	if err := errors.Join(p.From.CheckWritable(), p.To.CheckWritable(), p.CheckNotSplit()); err != nil {
		return err
	}
	if !p.From.Image.Exists() || !p.To.Image.Exists() {
		return nil
	}
	switch err := errors.Join(p.From.CheckMirrored(), p.CheckSameData()); {
	case err != nil:
		return err
	case !p.From.Image.IsPrimary():
		return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
	case p.HasDiverged():
		return obstacle.Refuse("its copy in %s no longer follows it: finish the volume failover or volume resync "+
			"that has begun", p.To.Cluster.Name)
	}
	return nil
}
