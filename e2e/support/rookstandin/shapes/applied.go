package shapes

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
)

// LastApplied is the annotation with the object that the operator has last applied: a zip archive of one file, in
// base64.
const LastApplied = "banzaicloud.com/last-applied"

type archiveKey string

// SetLastApplied sets the annotation to the current content of the Deployment.
func SetLastApplied(d *appsv1.Deployment) {
	text := withoutAnnotation(d)
	annotation := Cached(archiveKey(text), func() string { return zipOf(text) })
	metav1.SetMetaDataAnnotation(&d.ObjectMeta, LastApplied, annotation)
}

func zipOf(text []byte) string {
	var buffer bytes.Buffer
	archive := zip.NewWriter(&buffer)
	must(must(archive.Create("original")).Write(text))
	if err := archive.Close(); err != nil {
		panic(err)
	}
	return base64.StdEncoding.EncodeToString(buffer.Bytes())
}

// lastApplied returns the content of the annotation, or nil.
func lastApplied(d *appsv1.Deployment) ([]byte, error) {
	annotation := d.Annotations[LastApplied]
	if annotation == "" {
		return nil, nil
	}
	zipped, err := base64.StdEncoding.DecodeString(annotation)
	if err != nil {
		return nil, fmt.Errorf("decode %s: %w", LastApplied, err)
	}
	archive, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	if err != nil {
		return nil, fmt.Errorf("unzip %s: %w", LastApplied, err)
	}
	return fs.ReadFile(archive, "original")
}

// comparison is the cache key for a stored and a wanted Deployment.
type comparison [2][sha256.Size]byte

// Differs reports whether the Deployment must be updated, with a three-way diff of the last applied, the wanted and the
// stored object. It ignores additions of others, except in args and command, which are compared as a whole.
func Differs(stored, wanted *appsv1.Deployment) (bool, error) {
	stored = stored.DeepCopy()
	// Ignore the fields of the API server.
	stored.UID, stored.ResourceVersion, stored.Generation, stored.CreationTimestamp = "", "", 0, metav1.Time{}
	stored.ManagedFields, stored.Status = nil, appsv1.DeploymentStatus{}
	type patchResult struct {
		patch []byte
		err   error
	}
	computed := Cached(comparison{sha256.Sum256(must(stored.Marshal())), sha256.Sum256(must(wanted.Marshal()))},
		func() patchResult {
			patch, err := patchFor(stored, wanted)
			return patchResult{patch, err}
		})
	if computed.err != nil {
		return false, fmt.Errorf("compare Deployment %s: %w", stored.Name, computed.err)
	}
	return string(computed.patch) != "{}", nil
}

var deploymentSchema = must(strategicpatch.NewPatchMetaFromStruct(appsv1.Deployment{}))

func patchFor(stored, wanted *appsv1.Deployment) ([]byte, error) {
	original, err := lastApplied(stored)
	if err != nil {
		return nil, err
	}
	current := withoutStatus(stored)
	patch, err := strategicpatch.CreateThreeWayMergePatch(original, withoutAnnotation(wanted), current,
		deploymentSchema, true)
	if err != nil {
		return nil, err
	}
	// The patch can consist of list orders only, so compare its result.
	patched, err := strategicpatch.StrategicMergePatchUsingLookupPatchMeta(current, patch, deploymentSchema)
	if err != nil {
		return nil, err
	}
	return strategicpatch.CreateTwoWayMergePatchUsingLookupPatchMeta(current, patched, deploymentSchema)
}

func withoutAnnotation(d *appsv1.Deployment) []byte {
	clean := *d
	clean.Annotations = maps.Clone(d.Annotations)
	delete(clean.Annotations, LastApplied)
	return withoutStatus(&clean)
}

func withoutStatus(d *appsv1.Deployment) []byte {
	return must(json.Marshal(struct {
		metav1.TypeMeta   `json:",inline"`
		metav1.ObjectMeta `json:"metadata"`
		Spec              appsv1.DeploymentSpec `json:"spec"`
	}{d.TypeMeta, d.ObjectMeta, d.Spec}))
}
