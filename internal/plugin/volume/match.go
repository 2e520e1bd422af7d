package volume

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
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
	return v.from.hasClaim() || v.to.hasClaim() || v.from.isMarked() || v.to.isMarked()
}

func (s Selection) label(key types.NamespacedName) string {
	if s.Namespace == "" {
		return key.String()
	}
	return key.Name
}

func (s Selection) selects(claim *corev1.PersistentVolumeClaim) bool {
	switch {
	case claim == nil, s.Namespace != "" && claim.Namespace != s.Namespace:
		return false
	case len(s.Names) > 0:
		return slices.Contains(s.Names, claim.Name)
	}
	return s.Labels == nil || s.Labels.Matches(labels.Set(claim.Labels))
}

// replicaOf returns the volume of a PersistentVolume. Its claim is built from the PersistentVolume if the PVC is gone.
func (i *inventory) replicaOf(pv *corev1.PersistentVolume) (c *replica, err error) {
	c = &replica{cluster: i, pv: pv, claim: formerClaim(pv)}
	// Any user can name the volume of another one in a PVC, so the PersistentVolume decides.
	if stored := i.claims[client.ObjectKeyFromObject(c.claim)]; stored != nil && isFor(pv, stored) {
		c.claim = stored
	}
	c.location, err = locate(pv)
	return c, err
}

// isFor returns whether a PVC and a PersistentVolume with its name in claimRef are bound, or want to be.
func isFor(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == pv.Name
	}
	ref := pv.Spec.ClaimRef
	return ref != nil && (ref.UID == "" || ref.UID == claim.UID)
}

// match returns the selected volumes of both clusters. It starts from the PersistentVolumes, which outlive their
// PVCs, and pairs them by their images. A side that has no PersistentVolume is an empty replica.
func match(s Selection, from, to *inventory) []*candidate {
	var found []*candidate
	byImage := map[string][]*candidate{}
	add := func(c *replica, side int) *candidate {
		v := &candidate{pair: pair{&replica{cluster: from}, &replica{cluster: to}}}
		*v.sides()[side] = *c
		found = append(found, v)
		return v
	}
	for side, cluster := range []*inventory{from, to} {
		bound := map[*corev1.PersistentVolumeClaim]bool{}
		for i := range cluster.volumes {
			c, err := cluster.replicaOf(&cluster.volumes[i])
			bound[c.claim] = true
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
				return slot.pv == nil || slot.rookNamespace == c.rookNamespace
			})
			if same < 0 {
				byImage[c.spec()] = append(byImage[c.spec()], add(c, side))
			} else if slot := byImage[c.spec()][same].sides()[side]; s.rank(c) > s.rank(slot) {
				*slot = *c
			}
		}
		for _, claim := range cluster.claims {
			if !bound[claim] {
				v := add(&replica{cluster: cluster, claim: claim}, side)
				v.protection = otherStorage
				v.reason = obstacle.Refuse("the PVC in %s is not bound to a PersistentVolume", cluster.Name)
			}
		}
	}
	return s.selected(found)
}

// rank prefers the PersistentVolume of an image that the user means.
func (s Selection) rank(c *replica) int {
	switch {
	case c.pv == nil:
		return 0
	case !s.selects(c.claim):
		return 1
	case c.hasClaim():
		return 4
	case c.isMarked():
		return 3
	}
	return 2
}

// selected names and sorts the candidates that the user has selected. It omits released volumes that nobody protected.
func (s Selection) selected(candidates []*candidate) (found []*candidate) {
	for _, v := range candidates {
		i := slices.IndexFunc(v.sides(), func(c *replica) bool { return s.selects(c.claim) || s.maySelect(c) })
		if i < 0 || !v.isInUse() {
			continue
		}
		v.key = client.ObjectKeyFromObject(v.sides()[i].claim)
		v.from.label, v.to.label = s.label(v.key), s.label(v.key)
		found = append(found, v)
	}
	sortCandidates(found)
	return found
}

// maySelect returns whether the labels of a protected volume are lost with its PVC, so that a selector can't rule it
// out.
func (s Selection) maySelect(c *replica) bool {
	if !c.isMarked() || c.hasClaim() || len(s.Names) > 0 {
		return false
	}
	_, hasRecord := claimRecordOf(c.pv)
	return !hasRecord && Selection{Namespace: s.Namespace}.selects(c.claim)
}

func sortCandidates(candidates []*candidate) {
	slices.SortStableFunc(candidates, func(a, b *candidate) int { return strings.Compare(a.name(), b.name()) })
}
