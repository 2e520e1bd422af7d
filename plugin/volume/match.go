package volume

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// match returns the selected volumes of both clusters. It starts from the PersistentVolumes, which outlive their PVCs,
// and pairs them by their images. A cluster that has no PersistentVolume for a volume gets an empty side.
func match(selection pvc.Selection, from, to *inventory) []*volume {
	var found []*volume
	byImage := map[string][]*volume{}
	for index, cluster := range []*inventory{from, to} {
		add := func(s *side) *volume {
			v := &volume{pair: pair{from.emptySide(), to.emptySide()}}
			*v.sides()[index] = *s
			found = append(found, v)
			return v
		}
		bound := sets.New[*corev1.PersistentVolumeClaim]()
		for i := range cluster.Volumes {
			s, err := cluster.sideOf(&cluster.Volumes[i])
			bound.Insert(s.Claim)
			if err != nil {
				v := add(s)
				v.protection, v.reason = otherStorage, err
				if s.hasPool() {
					// The reason only matters if the pool is mirrored.
					v.protection = undecided
				}
				continue
			}
			// Two Ceph clusters can have images of the same name, and one image can have several PersistentVolumes.
			same := slices.IndexFunc(byImage[s.spec()], func(v *volume) bool {
				slot := v.sides()[index]
				return slot.PV == nil || slot.rookNamespace == s.rookNamespace
			})
			if same < 0 {
				byImage[s.spec()] = append(byImage[s.spec()], add(s))
				continue
			}
			slot := byImage[s.spec()][same].sides()[index]
			if selection.Rank(&s.Volume) > selection.Rank(&slot.Volume) {
				*slot = *s
			}
		}
		for _, claim := range cluster.Claims {
			if !bound.Has(claim) {
				s := cluster.emptySide()
				s.Claim = claim
				v := add(s)
				v.protection = otherStorage
				v.reason = obstacle.Refuse("the PVC in %s is not bound to a PersistentVolume", cluster.Name)
			}
		}
	}
	return selected(selection, found)
}

// selected names the volumes that the user has selected, and returns them. It omits released volumes that nobody has
// protected.
func selected(selection pvc.Selection, all []*volume) []*volume {
	var found []*volume
	for _, v := range all {
		i := slices.IndexFunc(v.sides(), func(s *side) bool {
			return selection.Selects(s.Claim) || selection.MaySelect(&s.Volume)
		})
		if i >= 0 && v.isWanted() {
			key := client.ObjectKeyFromObject(v.sides()[i].Claim)
			v.identify(key, selection.Label(key))
			found = append(found, v)
		}
	}
	return found
}

// isWanted returns whether the volume has a PVC or has been protected, in either cluster.
func (v *volume) isWanted() bool {
	return v.from.HasClaim() || v.to.HasClaim() || v.from.IsMarked() || v.to.IsMarked()
}
