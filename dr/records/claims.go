package records

import (
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Claim stands for a PVC for which the other cluster isn't known to have a standby of the same name.
type Claim struct {
	// Labels is empty and LacksLabels is true if the PVC has too many.
	Labels      map[string]string `json:"labels,omitempty"`
	LacksLabels bool              `json:"lacksLabels,omitempty"`
	// Image is POOL/NAME. It is empty for other storage, and in the records of format 2.
	Image string `json:"image,omitempty"`
	// Refusal says why the volume agent doesn't protect the PVC, although it asks for that.
	Refusal string `json:"refusal,omitempty"`
	// Needs is zero unless the reason is a lack of space in the other cluster.
	Needs SpaceNeed `json:"needs,omitzero"`
	// ManagedBy is the object through which another tool mirrors the PVC, such as "VolumeReplication db".
	ManagedBy string `json:"managedBy,omitempty"`
	// Unlisted is the only field of the record with unlistedName. It counts the namespace's PVCs that have no record.
	Unlisted int `json:"unlisted,omitempty"`
}

// unlistedName isn't a valid name of a PVC.
const unlistedName = "*"

// SpaceNeed is the free space that a first copy needs in a data pool of the receiving cluster.
type SpaceNeed struct {
	Pool  string `json:"pool"`
	Bytes int64  `json:"bytes"`
}

// ImageClaim is a PVC with the fields of its record. If it comes from a record, it only has its name and its labels.
type ImageClaim struct {
	*corev1.PersistentVolumeClaim

	// Image is zero unless the PVC is known to have an RBD image. Its RookNamespace isn't set.
	Image   volume.Location
	Refusal string
	Needs   SpaceNeed
	// ManagedBy can come from the peer, so it can't be trusted.
	ManagedBy string
	// LacksLabels is as in Claim.
	LacksLabels bool
}

// MayBeIn returns whether the PVC is a part of the selection, or could be if its labels were known.
func (c ImageClaim) MayBeIn(selection pvc.Selection) bool {
	if c.LacksLabels {
		selection.Labels = nil
	}
	return selection.Selects(c.PersistentVolumeClaim)
}

// ClaimOf returns the PVC of a side, with its image.
func ClaimOf(s *volume.Side) ImageClaim {
	return ImageClaim{PersistentVolumeClaim: s.Claim, Image: volume.ParseSpec(s.Spec())}
}

// MissingClaimsIn returns the PVCs in the omap of MissingClaims or PeerMissingClaims.
func MissingClaimsIn(stored Omap) []ImageClaim {
	var claims []ImageClaim
	for key, record := range MissingClaims.All(stored) {
		namespace, name, _ := strings.Cut(key, "/")
		if len(validation.IsDNS1123Label(namespace))+len(validation.IsDNS1123Subdomain(name)) == 0 {
			claims = append(claims, ImageClaim{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaim{
					Namespace: namespace, Name: name, Labels: record.Labels,
				},
				Image: volume.ParseSpec(record.Image), ManagedBy: record.ManagedBy, LacksLabels: record.LacksLabels,
			})
		}
	}
	return claims
}

// UnlistedClaimsIn returns by namespace how many PVCs MissingClaimsIn lacks, because there was no room for them.
func UnlistedClaimsIn(stored Omap) map[string]int {
	counts := map[string]int{}
	for key, record := range MissingClaims.All(stored) {
		namespace, isCount := strings.CutSuffix(key, "/"+unlistedName)
		if isCount && record.Unlisted > 0 && len(validation.IsDNS1123Label(namespace)) == 0 {
			counts[namespace] = record.Unlisted
		}
	}
	return counts
}

// WithMissingClaims returns a copy of an omap in which claims replace the PVCs that are listed as having no copy. It
// only replaces those of one namespace, unless namespace is empty. The result is within the limits of Fit.
func WithMissingClaims(stored Omap, namespace string, claims []ImageClaim) Omap {
	prefix := MissingClaims.Prefix
	if namespace != "" {
		prefix += namespace + "/"
	}
	changed := Omap{}
	maps.Copy(changed, stored)
	maps.DeleteFunc(changed, func(key, _ string) bool { return strings.HasPrefix(key, prefix) })
	for _, claim := range claims {
		record := Claim{Labels: claim.Labels, Refusal: claim.Refusal, Needs: claim.Needs, ManagedBy: claim.ManagedBy}
		if claim.Image.ImageName != "" {
			record.Image = claim.Image.Spec()
		}
		MissingClaims.Set(changed, claim.Namespace+"/"+claim.Name, record.limited())
	}
	return Fit(changed)
}
