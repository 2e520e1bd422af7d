package volume

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
)

// protection says whether the commands are responsible for a volume.
type protection int

const (
	// undecided is for an RBD volume whose image hasn't been read.
	undecided protection = iota
	protected
	// unprotected is for a volume in a mirrored pool whose image isn't mirrored.
	unprotected
	// otherStorage is for a PVC that these commands can't protect.
	otherStorage
)

// candidate is a volume that the user has selected.
type candidate struct {
	pair

	key        types.NamespacedName
	protection protection
	// reason says why the volume isn't protected, or why that is undecided.
	reason error
}

func (v *candidate) isInUse() bool {
	return v.from.HasClaim() || v.to.HasClaim() || v.from.IsMarked() || v.to.IsMarked()
}

// match returns the selected volumes of both clusters. It starts from the PersistentVolumes, which outlive their
// PVCs, and pairs them by their images. A side that has no PersistentVolume is an empty replica.
func match(s pvc.Selection, from, to *inventory) []*candidate {
	var found []*candidate
	byImage := map[string][]*candidate{}
	add := func(c *replica, side int) *candidate {
		v := &candidate{pair: pair{from.emptyReplica(), to.emptyReplica()}}
		*v.sides()[side] = *c
		found = append(found, v)
		return v
	}
	for side, cluster := range []*inventory{from, to} {
		bound := map[*corev1.PersistentVolumeClaim]bool{}
		for i := range cluster.Volumes {
			c, err := cluster.replicaOf(&cluster.Volumes[i])
			bound[c.Claim] = true
			if err != nil {
				v := add(c, side)
				v.protection, v.reason = otherStorage, err
				if c.hasPool() {
					// It only matters if its pool is mirrored.
					v.protection = undecided
				}
				continue
			}
			// Two Ceph clusters can have images of the same name, and one image can have several PersistentVolumes.
			same := slices.IndexFunc(byImage[c.spec()], func(v *candidate) bool {
				slot := v.sides()[side]
				return slot.PV == nil || slot.rookNamespace == c.rookNamespace
			})
			if same < 0 {
				byImage[c.spec()] = append(byImage[c.spec()], add(c, side))
			} else if slot := byImage[c.spec()][same].sides()[side]; s.Rank(&c.Volume) > s.Rank(&slot.Volume) {
				*slot = *c
			}
		}
		for _, claim := range cluster.Claims {
			if !bound[claim] {
				c := cluster.emptyReplica()
				c.Claim = claim
				v := add(c, side)
				v.protection = otherStorage
				v.reason = obstacle.Refuse("the PVC in %s is not bound to a PersistentVolume", cluster.Name)
			}
		}
	}
	return selected(s, found)
}

// selected names and sorts the candidates that the user has selected. It omits released volumes that nobody protected.
func selected(s pvc.Selection, candidates []*candidate) (found []*candidate) {
	for _, v := range candidates {
		i := slices.IndexFunc(v.sides(), func(c *replica) bool { return s.Selects(c.Claim) || s.MaySelect(&c.Volume) })
		if i < 0 || !v.isInUse() {
			continue
		}
		v.key = client.ObjectKeyFromObject(v.sides()[i].Claim)
		v.from.label, v.to.label = s.Label(v.key), s.Label(v.key)
		found = append(found, v)
	}
	sortCandidates(found)
	return found
}

func sortCandidates(candidates []*candidate) {
	slices.SortStableFunc(candidates, func(a, b *candidate) int { return strings.Compare(a.name(), b.name()) })
}

// replicaOf returns the volume of a PersistentVolume, and why the commands don't handle it.
func (i *inventory) replicaOf(pv *corev1.PersistentVolume) (c *replica, err error) {
	c = &replica{Volume: i.VolumeOf(pv), cluster: i}
	c.location, err = locate(pv)
	return c, err
}
