package drtest

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// imageFeatures are those of the quick start's StorageClass.
const imageFeatures = "layering,exclusive-lock,object-map,fast-diff,deep-flatten"

//go:embed testdata/persistentvolume.yaml
var provisionedVolume string

// The tests know each volume by a short name, from which these functions derive the names that ceph-csi would choose.
func imageOf(name string) string      { return "csi-vol-" + uuidOf(name) }
func savedImageOf(name string) string { return imageOf(name) + "-rook-clusterset-saved" }
func claimUIDOf(name string) string   { return uuidOf("PVC " + name) }

func volumeNamed(name string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{Name: "pvc-" + claimUIDOf(name)}
}

func uuidOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
}

// provision creates a PVC with an empty image, as ceph-csi does. name is the short name of the volume, and the flags
// are those of rbd create.
func (s *site) provision(claimName, name string, flags ...string) {
	s.t.Helper()
	values := map[string]string{
		"--image-feature": imageFeatures, "--size": fmt.Sprint(objectCount*objectSize>>10, "K"),
		"--object-size": fmt.Sprint(objectSize>>10, "K"),
	}
	for _, flag := range slices.Concat(s.imageFlags, flags) {
		name, value, _ := strings.Cut(flag, "=")
		values[name] = value
	}
	var arguments []string
	for name, value := range values {
		arguments = append(arguments, name+"="+value)
	}
	s.rbd("create pool/%s %s", imageOf(name), strings.Join(arguments, " "))
	features := values["--image-feature"]

	claim, pv, clusterID := claimNamed(claimName), &corev1.PersistentVolume{}, "rook-"+s.name
	require.NoError(s.t, yaml.UnmarshalStrict([]byte(strings.NewReplacer(
		"$SITE", s.name, "$NAMESPACE", claim.Namespace, "$CLAIM", claim.Name, "$UID", claimUIDOf(name),
		"1Gi", cmp.Or(s.capacity, "1Gi"), "$IMAGE", imageOf(name), "$FEATURES", features,
		"$HANDLE", fmt.Sprintf("0001-%04x-%s-%016x-%s", len(clusterID), clusterID, s.poolID, uuidOf(name)),
	).Replace(provisionedVolume)), pv))
	if s.mapOptions != "" {
		pv.Spec.CSI.VolumeAttributes["mapOptions"] = s.mapOptions
	}
	claim.UID, claim.Labels = types.UID(claimUIDOf(name)), map[string]string{"app": claim.Name}
	claim.Spec = corev1.PersistentVolumeClaimSpec{
		VolumeName: pv.Name, StorageClassName: &pv.Spec.StorageClassName,
		AccessModes: pv.Spec.AccessModes, VolumeMode: pv.Spec.VolumeMode,
		Resources: corev1.VolumeResourceRequirements{Requests: pv.Spec.Capacity},
	}
	claim.Status.Phase = corev1.ClaimBound
	s.add(claim, pv)
	pool := s.pool()
	require.NoError(s.t, errors.Join(
		pool.SetOmap(s.t.Context(), "csi.volumes.default", map[string]string{"csi.volume." + pv.Name: uuidOf(name)}),
		pool.SetOmap(s.t.Context(), "csi.volume."+uuidOf(name),
			map[string]string{"csi.imagename": imageOf(name), "csi.volname": pv.Name})))
}

// lookUp does what the driver does at the start of each call: it returns the ID of the volume's image from its record,
// and first stores the present one if there is none.
func (s *site) lookUp(name string) string {
	s.t.Helper()
	stored, err := s.pool().Omap(s.t.Context(), "csi.volume."+uuidOf(name), "csi.imageid")
	require.NoError(s.t, err)
	if id := stored["csi.imageid"]; id != "" {
		return id
	}
	id := s.image(name).ID
	s.storeImageID(name, id)
	return id
}

func (s *site) storeImageID(name, id string) {
	s.t.Helper()
	require.NoError(s.t,
		s.pool().SetOmap(s.t.Context(), "csi.volume."+uuidOf(name), map[string]string{"csi.imageid": id}))
}

func (s *site) pool() rbd.Pool { return rbd.Pool{Name: "pool", Call: s.Call} }

// records returns what the driver would find about a volume in the pool.
func (s *site) records(name string) map[string]string {
	s.t.Helper()
	record, err := s.pool().Omap(s.t.Context(), "csi.volume."+uuidOf(name), "csi.imagename", "csi.volname")
	require.NoError(s.t, err)
	key := "csi.volume." + volumeNamed(name).Name
	entries, err := s.pool().Omap(s.t.Context(), "csi.volumes.default", key)
	require.NoError(s.t, err)
	if uuid, exists := entries[key]; exists {
		return labels.Merge(record, map[string]string{"directory": uuid})
	}
	return record
}

func recordsOf(name string) map[string]string {
	return map[string]string{
		"csi.imagename": imageOf(name), "csi.volname": volumeNamed(name).Name, "directory": uuidOf(name),
	}
}
