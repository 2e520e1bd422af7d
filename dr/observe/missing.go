package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// readNeed returns the reasons for and against a copy of a PVC. protected are the namespaces that have protected PVCs.
//
// If the namespaces can't be listed, only the labels of the PVC count. CheckNamespaces says whether that is the case.
func readNeed(
	ctx context.Context, i *volume.Inventory, claim *corev1.PersistentVolumeClaim, protected sets.Set[string],
) volume.Need {
	namespace, namespaceErr := i.Namespace(ctx, claim.Namespace)
	counts := !pvc.IsExcused(claim, namespace)
	need := volume.Need{
		IsRequested: pvc.IsRequested(claim, namespace), LabelErr: pvc.CheckLabels(claim, namespace),
		Counts: counts, HasProtectedNeighbor: counts && protected.Has(claim.Namespace),
		IsKeptLocal: pvc.HasOptedOut(namespace),
	}
	if need.LabelErr == nil && namespaceErr == nil {
		need.LabelErr = pvc.CheckAllowed(claim, namespace)
	}
	if !counts {
		return need
	}
	if err := (&pvc.Volume{Cluster: i.Inventory, Claim: claim}).CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		need.ManagedErr = err
	}
	return need
}

// CheckNamespaces returns why the labels of a cluster's namespaces are unknown, so that only the labels of the PVCs
// have counted. It returns nil for a cluster that doesn't answer at all.
func CheckNamespaces(ctx context.Context, i *volume.Inventory) error {
	if i.Claims == nil {
		return nil
	}
	if _, err := i.Namespace(ctx, ""); err != nil {
		return fmt.Errorf("it is unknown which namespaces ask for protection or have opted out: %w", err)
	}
	return nil
}

// readNeeds sets the Need of each volume, and exempts those that don't need a copy. The volumes must be classified.
func readNeeds(ctx context.Context, found []*volume.Volume, from, to *volume.Inventory) {
	names, namespaces := volume.ProtectedClaims(from, to)
	for _, v := range volume.Filter(found, volume.IsProtected) {
		namespaces.Insert(v.Key.Namespace)
	}
	marked := markedSides{}
	for _, v := range found {
		s := v.ClaimedSide()
		// A pending PVC from the application's manifests may only be waiting for the standby of a protected volume.
		isPlaceholder := func() bool {
			return v.From.PV == nil && v.To.PV == nil && names.Has(v.Key) && !marked.hasReleased(s.Cluster, v.Key)
		}
		if s != nil && !s.Cluster.IsReadOnly && !isPlaceholder() {
			v.Need = readNeed(ctx, s.Cluster, s.Claim, namespaces)
		}
		if errors.Is(v.Reason, volume.ErrJournaled) && v.Need.ManagedErr == nil {
			v.Need.ManagedErr = v.Reason
		}
		v.ExemptIfUnneeded()
		if v.Protection == volume.Unprotected && v.IsMirroredByOthers() {
			v.Reason = v.Need.ManagedErr
		}
		adviseLabel(ctx, v)
	}
	claimed := volume.Filter(found, func(v *volume.Volume) bool { return v.ClaimedSide() != nil })
	byNamespace := volume.GroupBy(claimed, func(v *volume.Volume) string { return v.ClaimedSide().Claim.Namespace })
	for _, v := range claimed {
		if s := v.ClaimedSide(); !s.Cluster.IsReadOnly && v.LacksCopy() {
			v.Need.SharesPod = sharesPod(ctx, s, byNamespace[s.Claim.Namespace], marked)
		}
	}
}

// adviseLabel recommends the label instead of volume protect for a PVC that nobody has asked to protect yet. Without
// the label, the next PVC of the namespace would have no copy either.
func adviseLabel(ctx context.Context, v *volume.Volume) {
	s := v.ClaimedSide()
	isUnasked := v.Protection == volume.Unprotected && !v.IsMarked() && !v.Need.IsRequested
	if s == nil || !isUnasked || s.Cluster.IsReadOnly || s.Image.Parent != nil {
		return
	}
	if namespace, err := s.Cluster.Namespace(ctx, s.Claim.Namespace); err == nil && !pvc.AcceptsStandby(namespace) {
		v.Reason = obstacle.WithoutProtect(v.Reason, fmt.Sprintf("To protect it, give namespace %s the label %s=true "+
			"in both clusters", s.Claim.Namespace, v1alpha1.ProtectLabel))
	}
}

// sharesPod returns the value of volume.Need.SharesPod, but only for a PVC that is young enough for that to matter. If
// the pods can't be listed, the age of a clone decides alone. claimed are the volumes with a PVC in its namespace.
func sharesPod(ctx context.Context, s *volume.Side, claimed []*volume.Volume, marked markedSides) bool {
	if time.Since(s.Claim.CreationTimestamp.Time) >= volume.CloneGracePeriod {
		return false
	}
	pods, _ := s.Cluster.Pods(ctx, s.Claim.Namespace)
	pods = volume.Filter(pods, s.IsUsedBy)
	if len(pods) == 0 {
		return false
	}
	neighbors := slices.Clone(marked.in(s.Cluster, s.Claim.Namespace))
	for _, v := range claimed {
		other := v.ClaimedSide()
		if other == s || other.Cluster != s.Cluster {
			continue
		}
		if v.Protection == volume.Unprotected && other.Image.Parent == nil && !pvc.IsClone(other.Claim) {
			neighbors = append(neighbors, other)
		}
	}
	isUsedToo := func(other *volume.Side) bool { return slices.ContainsFunc(pods, other.IsUsedBy) }
	return slices.ContainsFunc(neighbors, isUsedToo)
}

// markedSides caches the MarkedSides of each cluster by their namespaces, because that function decodes an annotation
// of every PersistentVolume.
type markedSides map[*volume.Inventory]map[string][]*volume.Side

func (m markedSides) in(i *volume.Inventory, namespace string) []*volume.Side {
	if m[i] == nil {
		m[i] = volume.GroupBy(i.MarkedSides(), func(s *volume.Side) string { return s.Claim.Namespace })
	}
	return m[i][namespace]
}

// hasReleased returns whether a protected volume of the cluster has given up this name.
func (m markedSides) hasReleased(i *volume.Inventory, key types.NamespacedName) bool {
	return slices.ContainsFunc(m.in(i, key.Namespace),
		func(s *volume.Side) bool { return s.Claim.Name == key.Name && s.Binding() == pvc.Released })
}

// ClaimsOf returns the PVCs of a cluster that are protected or are expected to be, with their images. It doesn't ask
// Ceph, so the caller has to find out which of them have a copy.
func ClaimsOf(ctx context.Context, i *volume.Inventory) []records.ImageClaim {
	var found []records.ImageClaim
	sides := map[*corev1.PersistentVolumeClaim]*volume.Side{}
	for n := range i.Volumes {
		s, _ := i.SideOf(&i.Volumes[n])
		sides[s.Claim] = s
		if s.IsMarked() && s.IsBound() {
			found = append(found, records.ClaimOf(s))
		}
	}
	names, namespaces := volume.ProtectedClaims(i)
	marked := markedSides{}
	for key, claim := range i.Claims {
		s := sides[claim]
		if s == nil {
			s = i.EmptySide()
			s.Claim = claim
		}
		// A pending PVC may only be waiting for the standby of a protected volume.
		isPlaceholder := s.PV == nil && names.Has(key) && !marked.hasReleased(i, key)
		isListed := s.IsMarked() && s.IsBound()
		if isListed || isPlaceholder {
			continue
		}
		if need := readNeed(ctx, i, claim, namespaces); need.IsExpected() {
			found = append(found, MissingClaim(s, need))
		}
	}
	return found
}

// MissingClaim returns the record of a PVC that has no standby. If another tool mirrors it in a RADOS namespace or an
// external Ceph cluster, the record has no image, because a failover would look for that in the wrong place.
func MissingClaim(s *volume.Side, need volume.Need) records.ImageClaim {
	claim := records.ClaimOf(s)
	claim.ManagedBy = pvc.ManagerOf(need.ManagedErr)
	hasRADOSNamespace := s.PV != nil && s.PV.Spec.CSI != nil && s.PV.Spec.CSI.VolumeAttributes["radosNamespace"] != ""
	if claim.ManagedBy != "" && (hasRADOSNamespace || generatedClusterID.MatchString(s.RookNamespace)) {
		claim.Image = volume.Location{}
	}
	return claim
}

// readRefusal sets the AgentRefusal of a volume that has no copy.
func readRefusal(ctx context.Context, o *Observation) {
	s := o.ClaimedSide()
	if s == nil || o.Protection != volume.Unprotected {
		return
	}
	// The volume is reported either way, so a record that can't be read only leaves the reason out.
	stored, _ := Omap(ctx, s, records.Images.Object)
	record := records.MissingClaims.Lookup(stored, o.Key.String())
	if time.Since(records.Heartbeats.Lookup(stored, "").Time) <= agentSilence && record.Image == s.Spec() {
		o.AgentRefusal = record.Refusal
	}
}
