package pvc

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// This file keeps the labels and annotations of a standby PVC in sync with those of the primary volume's PVC. It uses a
// three-way merge, which preserves the keys that were only added in the standby cluster.

// deploymentAnnotations are the prefixes of annotations in which a deployment tool keeps its own state. Their values
// can differ between two clusters with the same manifests.
var deploymentAnnotations = []string{corev1.LastAppliedConfigAnnotation, "argocd.argoproj.io/", "meta.helm.sh/"}

// metadataHashes is the value of SourceMetadataAnnotation. It maps each label and annotation of the source's PVC to a
// hash of its value, and is the base of the next merge.
type metadataHashes struct {
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

func hashOf(value string) string {
	sum := sha256.Sum256([]byte(value))
	return hex.EncodeToString(sum[:6])
}

func hashesOf(values map[string]string) map[string]string {
	hashes := map[string]string{}
	for key, value := range values {
		hashes[key] = hashOf(value)
	}
	return hashes
}

// MetadataHashes returns the value of SourceMetadataAnnotation for the volume's PVC.
func (v *Volume) MetadataHashes() string {
	claim := portableClaim(v.Claim)
	return Encode(metadataHashes{hashesOf(claim.Labels), hashesOf(claim.Annotations)})
}

// mergeThreeWay returns the labels or annotations that a standby PVC should have. own holds its current values, source
// holds those of the source's PVC, and base holds the hashes of the source's values at the last merge. The source's
// values win, except for an existing key for which isLocal returns true. A key that the source doesn't have is only
// removed if the standby still has the value from the last merge.
func mergeThreeWay(own, source, base map[string]string, isLocal func(key string) bool) map[string]string {
	merged := map[string]string{}
	maps.Copy(merged, source)
	for key, value := range own {
		_, isInSource := source[key]
		// If the source used to have this key with this value, then the source has removed it.
		wasSetHere := !isInSource && base[key] != hashOf(value)
		if isLocal(key) || wasSetHere {
			merged[key] = value
		}
	}
	return merged
}

// mergedMetadata returns the labels and annotations that this volume's PVC should have. An annotation keeps a value
// that another field manager, such as a deployment tool, has chosen for this cluster.
func (v *Volume) mergedMetadata(source *Volume) (labels, annotations map[string]string) {
	var base metadataHashes
	// If the annotation is missing or invalid, the base is empty, and the merge doesn't remove any key.
	_ = json.Unmarshal([]byte(v.PV.Annotations[v1alpha1.SourceMetadataAnnotation]), &base)
	isLocal := func(key string) bool {
		isManagedByTool := slices.ContainsFunc(v.Claim.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
			return entry.Manager != v1alpha1.Manager && entry.FieldsV1 != nil &&
				strings.Contains(entry.FieldsV1.String(), `"f:`+key+`"`)
		})
		hasOwnValue := base.Annotations[key] != hashOf(v.Claim.Annotations[key])
		isSpecificToCluster := hasOwnValue || hasAnyPrefix(key, deploymentAnnotations)
		return isManagedByTool && isSpecificToCluster
	}
	wanted := portableClaim(source.Claim)
	labels = mergeThreeWay(v.Claim.Labels, wanted.Labels, base.Labels,
		func(key string) bool { return isOwnershipMark(v.Claim, key) })
	annotations = mergeThreeWay(v.Claim.Annotations, wanted.Annotations, base.Annotations, isLocal)
	// Retire sets this annotation just before it deletes the PVC. If that was interrupted and the volume is in use
	// again, the annotation is out of date.
	delete(annotations, v1alpha1.ReleasedAnnotation)
	return labels, annotations
}

// LacksMetadata returns whether the labels or annotations of the source's PVC have changes that haven't been copied to
// this volume's PVC yet.
func (v *Volume) LacksMetadata(source *Volume) bool {
	if !source.HasClaim() || v.Claim == nil || v.PV == nil {
		return false
	}
	labels, annotations := v.mergedMetadata(source)
	return !maps.Equal(labels, v.Claim.Labels) || !maps.Equal(annotations, v.Claim.Annotations)
}

// CopyMetadata applies the changes of the source's labels and annotations to this volume's PVC, if that exists. The
// caller then has to store the source's MetadataHashes in the PersistentVolume.
func (v *Volume) CopyMetadata(ctx context.Context, write Writer, source *Volume) error {
	if !v.LacksMetadata(source) || !v.HasClaim() {
		return nil
	}
	labels, annotations := v.mergedMetadata(source)
	return v.patchClaim(ctx, write, "copy the labels and annotations of the PVC", func() {
		v.Claim.Labels, v.Claim.Annotations = labels, annotations
	})
}
