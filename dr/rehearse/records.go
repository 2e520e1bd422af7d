package rehearse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// cloneID returns the UUID from which the names of a PVC's clone and PersistentVolume follow. It is a hash, so two
// runs at the same time can't lose track of each other's clones, and a forged record can't name another image.
func cloneID(pool volume.Location, key types.NamespacedName) string {
	sum := sha256.Sum256([]byte(pool.RookNamespace + "/" + pool.PoolName + "/" + key.String()))
	return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
}

// cloneHandle returns the volumeHandle of a rehearsal's clone.
func cloneHandle(ctx context.Context, s *volume.Side) (rbd.Handle, error) {
	poolID, err := observe.PoolID(ctx, s)
	id := strings.TrimPrefix(s.PV.Name, pvc.RehearsalPrefix)
	return rbd.Handle{ClusterID: s.RookNamespace, PoolID: poolID, UUID: id}, err
}

// rehearsalRecords returns the records that the side's pool had when the command first asked, by their PVCs.
func rehearsalRecords(ctx context.Context, s *volume.Side) (map[types.NamespacedName]records.Rehearsal, error) {
	return observe.Once(s, "rehearsals in "+s.PoolName, func() (map[types.NamespacedName]records.Rehearsal, error) {
		stored, err := records.Rehearsals.List(ctx, s)
		found := map[types.NamespacedName]records.Rehearsal{}
		for key, record := range stored {
			namespace, name, _ := strings.Cut(key, "/")
			found[types.NamespacedName{Namespace: namespace, Name: name}] = record
		}
		return found, err
	})
}

// writeRehearsalRecord stores the record of a rehearsal's volume, or removes it if it is nil.
func writeRehearsalRecord(
	ctx context.Context, r *run.Runner, s *volume.Side, what string, record *records.Rehearsal,
) error {
	key := s.Claim.Namespace + "/" + s.Claim.Name
	return r.Change(ctx, s, what, func() error {
		if record == nil {
			return records.Rehearsals.Delete(ctx, s, key)
		}
		return records.Rehearsals.Put(ctx, s, key, *record)
	})
}

// throwawaySide returns the clone for a PVC in a pool, with the objects that the cluster has for it. The cluster's
// inventory has to cover the namespace of the PVC. If the PersistentVolume doesn't exist, it only has a name.
func throwawaySide(i *volume.Inventory, pool volume.Location, key types.NamespacedName) *volume.Side {
	s := i.EmptySide()
	id := cloneID(pool, key)
	s.Location = pool
	s.IsThrowaway = true
	s.ImageName = rbd.Handle{UUID: id}.DefaultImage()
	s.PV, s.Claim = &corev1.PersistentVolume{}, &corev1.PersistentVolumeClaim{}
	s.PV.Name = pvc.RehearsalPrefix + id
	s.Claim.Namespace = key.Namespace
	s.Claim.Name = key.Name
	for n := range i.Volumes {
		if pv := &i.Volumes[n]; pv.Name == s.PV.Name {
			s.PV = pv
		}
	}
	if claim := i.Claims[key]; claim != nil && claim.Spec.VolumeName == s.PV.Name {
		s.Claim = claim
	}
	return s
}

// Rehearsal is a rehearsal that hasn't been ended.
type Rehearsal struct {
	// Cluster and Namespace say where it runs, and Source is the namespace whose data it has.
	Cluster   string `json:"cluster"`
	Namespace string `json:"namespace"`
	Source    string `json:"source"`
	// Began is when its first volume was created.
	Began time.Time `json:"began"`
	// Claims are the names of its PVCs, in ascending order.
	Claims []string `json:"claims"`
}

// Describe returns the reminder that volume status shows for a rehearsal.
func (r Rehearsal) Describe(now time.Time) string {
	return fmt.Sprintf("A rehearsal of namespace %s has been running in namespace %s of %s for %s, with the PVCs %s. "+
		"It takes up more space over time, until you run volume end-rehearsal.", r.Source, r.Namespace, r.Cluster,
		duration.HumanDuration(max(0, now.Sub(r.Began))), strings.Join(r.Claims, ", "))
}

// List returns the rehearsals that concern the selected namespace. It leaves out a pool that can't be read,
// because the command reports that anyway.
func List(ctx context.Context, r *run.Runner, clusters ...*volume.Inventory) []Rehearsal {
	found := map[string]Rehearsal{}
	for _, cluster := range clusters {
		for _, pool := range cluster.Pools() {
			// The pool is only read once, so that the command doesn't wait again for a Ceph cluster that is down.
			if _, err := observe.PoolInfo(ctx, pool); err != nil {
				continue
			}
			stored, _ := rehearsalRecords(ctx, pool)
			for key, record := range stored {
				if !slices.Contains([]string{"", key.Namespace, record.Source}, r.Namespace) {
					continue
				}
				id := cluster.Name + "/" + key.Namespace + "/" + record.Source
				rehearsal, isKnown := found[id]
				if !isKnown || record.Began.Before(rehearsal.Began) {
					rehearsal.Began = record.Began
				}
				rehearsal.Cluster = cluster.Name
				rehearsal.Namespace = key.Namespace
				rehearsal.Source = record.Source
				rehearsal.Claims = slices.Sorted(slices.Values(append(rehearsal.Claims, key.Name)))
				found[id] = rehearsal
			}
		}
	}
	var sorted []Rehearsal
	for _, id := range slices.Sorted(maps.Keys(found)) {
		sorted = append(sorted, found[id])
	}
	return sorted
}
