package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Discarded is a former image of a protected volume that still takes up space in Ceph's trash.
type Discarded struct {
	// Namespace and Claim name the PVC that the image belonged to, which may no longer exist.
	Namespace string `json:"namespace"`
	Claim     string `json:"claim"`
	Cluster   string `json:"cluster"`
	Pool      string `json:"pool"`
	// ID is the one that the rbd trash commands take.
	ID string `json:"id"`
	// Bytes and IsUpperBound are those of rbd.TrashEntry.
	Bytes        int64 `json:"bytes"`
	IsUpperBound bool  `json:"isUpperBound,omitempty"`
	// RecoverableUntil is the end of the image's own delete delay.
	RecoverableUntil time.Time `json:"recoverableUntil"`
	// DeletedBy is the time by which rbd-mirror gets to the image. It is zero if HeldBy is set.
	DeletedBy time.Time `json:"deletedBy,omitzero"`
	HeldBy    Hold      `json:"heldBy,omitempty"`
}

// Hold says why there is no time by which Ceph deletes a discarded image.
type Hold string

// The values of Hold.
const (
	// HeldByPoints means that recovery points depend on the image, and it has no other clones.
	HeldByPoints Hold = "recoveryPoints"
	// HeldByClones means that other images depend on the image.
	HeldByClones Hold = "clones"
	// HeldByMissingPeer means that the pool doesn't receive from a peer, so rbd-mirror doesn't work on it.
	HeldByMissingPeer Hold = "noPeer"
	// HeldByMirror means that the time has passed. Either rbd-mirror isn't running, or its queue still has an entry
	// that somebody has restored or removed since.
	HeldByMirror Hold = "rbdMirror"
)

// deletionMargin is how long rbd-mirror may take to delete an image before we no longer expect it to.
const deletionMargin = 10 * time.Minute

// readDiscarded adds the discarded images of the selected namespace and PVCs to the report. It leaves out a pool that
// doesn't answer, because the command reports that anyway.
func readDiscarded(ctx context.Context, r *run.Runner, report *Report, clusters ...*volume.Inventory) {
	for _, cluster := range clusters {
		for _, pool := range cluster.Pools() {
			// The pool is only read once, so that the command doesn't wait again for a Ceph cluster that is down.
			if _, err := observe.PoolInfo(ctx, pool); err != nil {
				continue
			}
			trash, err := pool.Pool().Trash(ctx, v1alpha1.VolumeMetadataKey)
			if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
				report.Notes = append(report.Notes,
					cluster.Unreadable("list the trash of pool "+pool.PoolName, err).Error())
			}
			pointSpecs, err := readPointSpecs(ctx, pool, trash)
			if err != nil {
				report.Notes = append(report.Notes, err.Error())
			}
			hasPeer := !obstacle.IsRefused(observe.CheckReceives(ctx, pool))
			report.Discarded = append(report.Discarded,
				findDiscarded(r.Selection, pool, trash, pointSpecs, hasPeer, time.Now())...)
		}
	}
}

// readPointSpecs returns POOL/NAME for each recovery point in a pool, if any entry of its trash has clones.
func readPointSpecs(ctx context.Context, pool *volume.Side, trash []rbd.TrashEntry) ([]string, error) {
	if !slices.ContainsFunc(trash, func(entry rbd.TrashEntry) bool { return len(entry.Clones) > 0 }) {
		return nil, nil
	}
	stored, err := points.ReadPool(ctx, pool)
	var specs []string
	for _, list := range stored.Points {
		specs = append(specs, list.Specs(pool.PoolName)...)
	}
	return specs, err
}

// findDiscarded returns the entries of a pool's trash that belonged to the selected PVCs, sorted by their PVCs.
func findDiscarded(
	selection pvc.Selection, pool *volume.Side, trash []rbd.TrashEntry, pointSpecs []string, hasPeer bool,
	now time.Time,
) []Discarded {
	known := sets.New(pointSpecs...)
	isNoPoint := func(clone string) bool { return !known.Has(clone) }
	var found []Discarded
	for _, entry := range trash {
		pv := records.DecodePV(entry.Metadata, pool.PoolName+"/"+entry.Name)
		if pv == nil || !wasSelected(selection, pv) {
			continue
		}
		d := Discarded{
			Namespace: pv.Spec.ClaimRef.Namespace, Claim: pv.Spec.ClaimRef.Name, Cluster: pool.Cluster.Name,
			Pool: pool.PoolName, ID: entry.ID, Bytes: entry.Bytes, IsUpperBound: entry.IsUpperBound,
			RecoverableUntil: entry.Expires,
		}
		switch deletedBy := entry.DeletedBy(trash); {
		case slices.ContainsFunc(entry.Clones, isNoPoint):
			d.HeldBy = HeldByClones
		case len(entry.Clones) > 0:
			d.HeldBy = HeldByPoints
		case !hasPeer:
			d.HeldBy = HeldByMissingPeer
		case now.Sub(deletedBy) > deletionMargin:
			d.HeldBy = HeldByMirror
		default:
			d.DeletedBy = deletedBy
		}
		found = append(found, d)
	}
	slices.SortFunc(found, func(a, b Discarded) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Claim, b.Claim), cmp.Compare(a.ID, b.ID))
	})
	return found
}

// wasSelected ignores a label selector, because the PVC of a discarded image may be gone.
func wasSelected(selection pvc.Selection, pv *corev1.PersistentVolume) bool {
	ref := pv.Spec.ClaimRef
	if ref == nil {
		return false
	}
	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace, claim.Name = ref.Namespace, ref.Name
	selection.Labels = nil
	return selection.SelectsVolume(&pvc.Volume{PV: pv, Claim: claim})
}

// trashTotal sums up the discarded images of one pool that have the same Hold.
type trashTotal struct {
	cluster, pool string
	heldBy        Hold
	count         int
	bytes         int64
	isUpperBound  bool
	deletedBy     time.Time
}

// DescribeDiscarded returns the sentences with which volume status sums up the discarded images of each pool.
func DescribeDiscarded(discarded []Discarded) []string {
	var totals []trashTotal
	for _, d := range discarded {
		i := slices.IndexFunc(totals, func(t trashTotal) bool {
			return t.cluster == d.Cluster && t.pool == d.Pool && t.heldBy == d.HeldBy
		})
		if i < 0 {
			i = len(totals)
			totals = append(totals, trashTotal{cluster: d.Cluster, pool: d.Pool, heldBy: d.HeldBy})
		}
		total := &totals[i]
		total.count++
		total.bytes += d.Bytes
		total.isUpperBound = total.isUpperBound || d.IsUpperBound
		if d.DeletedBy.After(total.deletedBy) {
			total.deletedBy = d.DeletedBy
		}
	}
	var notes []string
	for _, total := range totals {
		notes = append(notes, total.describeSize()+" "+total.describeEnd())
	}
	return notes
}

func (t trashTotal) describeSize() string {
	size := volume.FormatBytes(t.bytes)
	if t.isUpperBound {
		size = "up to " + size
	}
	if t.count == 1 {
		return fmt.Sprintf("A discarded copy takes %s in the trash of pool %s in %s.", size, t.pool, t.cluster)
	}
	return fmt.Sprintf("%d discarded copies take %s in the trash of pool %s in %s.", t.count, size, t.pool, t.cluster)
}

const freeSpacePage = advice.Docs + "use/delete.md#free-the-space-in-the-trash"

func (t trashTotal) describeEnd() string {
	switch t.heldBy {
	case HeldByPoints:
		return "Ceph can't free that space while recovery points depend on the data. They stay until new points have " +
			"replaced them, or until the annotation " + v1alpha1.RecoveryPointsAnnotation + " of their namespace in " +
			t.cluster + ` is "0".`
	case HeldByClones:
		return "Ceph can't free that space while VolumeSnapshots, clones or a rehearsal depend on the data."
	case HeldByMissingPeer:
		return "Ceph doesn't free that space while the pool has no peer to receive from (" + freeSpacePage + ")."
	case HeldByMirror:
		return "That space should be free by now, but rbd-mirror hasn't freed it (" + freeSpacePage + ")."
	}
	return "Ceph will free that space by " + t.deletedBy.UTC().Format(time.RFC3339) + "."
}
