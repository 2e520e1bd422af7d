package points

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file estimates the space that going back to a point takes. Each object that differs from the point is written
// anew, while the discarded state keeps the old one. An image that receives the result needs the same, because its
// snapshots keep the old objects until the transfer has ended.

// Restoration is the way of one volume back to one of its points.
type Restoration struct {
	// Side has the point. Its image has been read, and may be gone.
	Side  *volume.Side
	Point records.Point
	// Receiver is the other side if the result is mirrored to it, and otherwise nil. Unless the image of Side is
	// primary, the receiver first sends what Side still lacks.
	Receiver *volume.Side
}

// FollowerOf returns the peer if it receives what is written to the side's image, and otherwise nil. peer can be nil.
func FollowerOf(s, peer *volume.Side) *volume.Side {
	if peer != nil && s.Image.IsPrimary() && peer.Image.IsMirrored() && !peer.Image.IsPrimary() {
		return peer
	}
	return nil
}

// Precision says how closely an estimate looks. Each one gives an upper bound, and costs more than the one before.
type Precision int

// The values of Precision.
const (
	// bySize goes by the sizes of the images, and byUsedSize by their allocated sizes.
	bySize Precision = iota
	byUsedSize
	// ByVersions counts the objects that have been written since the point. An older point never needs less.
	ByVersions
	// ByData reads those objects, and leaves out the ones that have the point's data again, as after an interrupted
	// restore.
	ByData
)

// Shortage describes a pool that lacks the room to go back. The sizes are in bytes.
type Shortage struct {
	Cluster, Pool string
	Needed, Free  int64
}

// String compares the two sizes.
func (s Shortage) String() string {
	return fmt.Sprintf("going back can take %s in %s, and may only use nine tenths of the %s that pool %s has free",
		volume.FormatBytes(s.Needed), s.Cluster, volume.FormatBytes(s.Free), s.Pool)
}

// FindShortage returns nil if the pools have the room for all of these volumes to go back together. It only looks more
// closely, up to the given precision, for as long as they don't seem to. A command asks Ceph each question once.
func FindShortage(ctx context.Context, all []Restoration, finest Precision) (shortage *Shortage, _ error) {
	for precision := bySize; precision <= finest; precision++ {
		needs := make([][]need, len(all))
		errs := forEach(len(all), func(i int) (err error) {
			needs[i], err = all[i].estimate(ctx, precision)
			return volume.FailureOf(all[i].Side, err)
		})
		if err := cmp.Or(errs...); err != nil {
			return nil, err
		}
		if shortage = shortageOf(slices.Concat(needs...)); shortage == nil {
			break
		}
	}
	return shortage, nil
}

// need is how many bytes going back can add to a pool.
type need struct {
	ceph [2]string
	room Room
	size int64
}

// shortageOf adds up the needs of each Ceph cluster.
func shortageOf(needs []need) *Shortage {
	byCeph, fullest := map[[2]string]volume.Demands{}, map[[2]string]Room{}
	var order [][2]string
	for _, n := range needs {
		other, isKnown := fullest[n.ceph]
		if !isKnown {
			order = append(order, n.ceph)
		}
		if !isKnown || n.room.Free < other.Free {
			fullest[n.ceph] = n.room
		}
		byCeph[n.ceph] = append(byCeph[n.ceph], volume.Demand{Size: n.size, Free: n.room.Free})
	}
	for _, ceph := range order {
		if demands, room := byCeph[ceph], fullest[ceph]; !demands.Fit() {
			return &Shortage{Cluster: room.Cluster, Pool: room.Pool, Needed: demands.Size(), Free: room.Free}
		}
	}
	return nil
}

func (r Restoration) estimate(ctx context.Context, precision Precision) ([]need, error) {
	w, err := r.measure(ctx, precision)
	if err != nil {
		return nil, err
	}
	own, err := needIn(ctx, r.Side, List{r.Point}, w.before+w.rewritten)
	if err != nil || r.Receiver == nil {
		return []need{own}, err
	}
	received, err := needIn(ctx, r.Receiver, nil, w.rewritten)
	return []need{own, received}, err
}

func needIn(ctx context.Context, s *volume.Side, kept List, size int64) (need, error) {
	room, err := readSpace(ctx, s, dataPoolOf(s, kept))
	return need{ceph: [2]string{s.Cluster.Name, s.RookNamespace}, room: room, size: size}, err
}

// writes are the bytes that bring an image to the state which is discarded, and those that replace it with the point.
type writes struct{ before, rewritten int64 }

func (r Restoration) measure(ctx context.Context, precision Precision) (writes, error) {
	switch {
	case precision == bySize:
		return r.boundBySize(), nil
	case !r.Side.Image.Exists():
		return r.measureCopy(ctx)
	case precision == byUsedSize:
		return r.boundByUsedSize(ctx)
	}
	return r.compare(ctx, precision == ByData)
}

// backlog returns the side and the snapshot whose later changes are written to the image before the point is. Those
// are the receiver's writes that haven't arrived, or the transfers that the recovery of a half-copied image undoes.
// The side is nil if there are none.
func (r Restoration) backlog() (*volume.Side, uint64) {
	complete, _ := r.Side.Image.NewestComplete()
	switch {
	case r.Side.Image.IsPrimary():
	case r.Receiver != nil && complete.IsCompleteCopy():
		return r.Receiver, complete.Namespace.PrimaryID
	case r.Receiver != nil:
		// Nothing has arrived since a failover, so the receiver still has the snapshot of its promotion.
		snapshots := r.Receiver.Image.Snapshots
		if i := slices.IndexFunc(snapshots, rbd.Snapshot.IsOwn); i >= 0 {
			return r.Receiver, snapshots[i].ID
		}
	case r.Side.Image.IsHalfCopied():
		return r.Side, complete.ID
	}
	return nil, 0
}

func (r Restoration) boundBySize() writes {
	w := writes{rewritten: max(r.Side.Image.Size, r.Point.Kept.Size)}
	if from, _ := r.backlog(); from != nil {
		w.before, w.rewritten = from.Image.Size, max(w.rewritten, from.Image.Size)
	}
	return w
}

// boundByUsedSize assumes that the point's data is written, and zeros over all of the present data.
func (r Restoration) boundByUsedSize(ctx context.Context) (w writes, _ error) {
	past, pastErr := r.usedByPoint(ctx)
	present, err := usedBy(ctx, r.Side, r.Side.OpenName())
	if from, _ := r.backlog(); from != nil && err == nil {
		w.before, err = usedBy(ctx, from, from.OpenName())
	}
	w.rewritten = min(past+present+w.before, r.boundBySize().rewritten)
	return w, cmp.Or(pastErr, err)
}

// measureCopy is for a volume whose image is gone. It gets a copy of the point, which an earlier run can have begun.
func (r Restoration) measureCopy(ctx context.Context) (writes, error) {
	whole, err := usedBy(ctx, r.Side, r.Point.Image)
	if err != nil {
		return writes{}, err
	}
	copied, err := usedBy(ctx, r.Side, rbd.UndeletingName(r.Side.ImageName))
	if rbd.HasNumber(err, rbd.NotFound) {
		return writes{rewritten: whole}, nil
	}
	return writes{rewritten: max(0, whole-copied)}, err
}

func (r Restoration) compare(ctx context.Context, readsData bool) (writes, error) {
	s, p := r.Side, r.Point
	question := fmt.Sprintf("sets to restore from %s/%s, by data: %t", s.PoolName, p.Image, readsData)
	differing, err := observe.Once(s, question,
		func() (rbd.ObjectSets, error) {
			return s.Pool().SetsToRestore(ctx, s.OpenName(), p.Image, p.Kept, readsData)
		})
	if err != nil {
		return writes{}, s.Cluster.Unreadable("compare it with its recovery point", err)
	}
	var backlog rbd.ObjectSets
	if from, snapshot := r.backlog(); from != nil {
		backlog, err = observe.Once(from, fmt.Sprintf("sets of %s changed since %d", from.Spec(), snapshot),
			func() (rbd.ObjectSets, error) { return from.Pool().SetsChangedSince(ctx, from.OpenName(), snapshot) })
		err = from.Cluster.Unreadable("find its latest writes", err)
	}
	period := s.Image.Period
	return writes{before: backlog.Count() * period, rewritten: differing.Union(backlog).Count() * period}, err
}

// usedByPoint prefers the size that the agent has recorded, because measuring can take long.
func (r Restoration) usedByPoint(ctx context.Context) (int64, error) {
	if r.Point.Used > 0 {
		return r.Point.Used, nil
	}
	return usedBy(ctx, r.Side, r.Point.Image)
}

func usedBy(ctx context.Context, s *volume.Side, image string) (int64, error) {
	space, err := observe.Once(s, "used size of "+s.PoolName+"/"+image,
		func() (rbd.Space, error) { return s.Pool().Space(ctx, image) })
	return space.Used, s.Cluster.Unreadable("read its used size", err)
}
