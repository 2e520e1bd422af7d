package volume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// Match returns the selected volumes of both clusters. It starts from the PersistentVolumes, which outlive their PVCs,
// and pairs them by their images. A cluster that has no PersistentVolume for a volume gets an empty side.
func Match(selection pvc.Selection, from, to *Inventory) []*Volume {
	var found []*Volume
	byImage := map[string][]*Volume{}
	for index, cluster := range []*Inventory{from, to} {
		add := func(s *Side) *Volume {
			v := &Volume{Pair: Pair{from.EmptySide(), to.EmptySide()}}
			*v.Sides()[index] = *s
			found = append(found, v)
			return v
		}
		bound := sets.New[*corev1.PersistentVolumeClaim]()
		for i := range cluster.Volumes {
			s, err := cluster.SideOf(&cluster.Volumes[i])
			bound.Insert(s.Claim)
			if err != nil {
				v := add(s)
				v.Protection, v.Reason = OtherStorage, err
				if s.HasPool() {
					// The reason only matters if the pool is mirrored.
					v.Protection = Undecided
				}
				continue
			}
			// Two Ceph clusters can have images of the same name, and one image can have several PersistentVolumes.
			same := slices.IndexFunc(byImage[s.Spec()], func(v *Volume) bool {
				slot := v.Sides()[index]
				return slot.PV == nil || slot.RookNamespace == s.RookNamespace
			})
			if same < 0 {
				byImage[s.Spec()] = append(byImage[s.Spec()], add(s))
				continue
			}
			slot := byImage[s.Spec()][same].Sides()[index]
			if selection.Rank(&s.Volume) > selection.Rank(&slot.Volume) {
				*slot = *s
			}
		}
		for _, claim := range cluster.Claims {
			if !bound.Has(claim) {
				s := cluster.EmptySide()
				s.Claim = claim
				v := add(s)
				v.Protection = OtherStorage
				v.Reason = obstacle.Refuse("the PVC in %s is not bound to a PersistentVolume", cluster.Name)
			}
		}
	}
	return selected(selection, found)
}

// selected names the volumes that the user has selected, and returns them. It omits released volumes that nobody has
// protected.
func selected(selection pvc.Selection, all []*Volume) []*Volume {
	var found []*Volume
	for _, v := range all {
		i := slices.IndexFunc(v.Sides(), func(s *Side) bool {
			return selection.SelectsVolume(&s.Volume) || selection.MaySelect(&s.Volume)
		})
		if i >= 0 && v.isWanted() {
			key := client.ObjectKeyFromObject(v.Sides()[i].Claim)
			v.Identify(key, selection.Label(key))
			found = append(found, v)
		}
	}
	return found
}

// isWanted returns whether the volume has a PVC or has been protected, in either cluster.
func (v *Volume) isWanted() bool {
	return v.From.HasClaim() || v.To.HasClaim() || v.IsMarked()
}
