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

// ImageFeatures are those of the quick start's StorageClass.
const ImageFeatures = "layering,exclusive-lock,object-map,fast-diff,deep-flatten"

//go:embed testdata/persistentvolume.yaml
var provisionedVolume string

// ImageOf returns the name that ceph-csi would choose for the image of a volume. The tests know each volume by a short
// name.
func ImageOf(name string) string { return "csi-vol-" + UUIDOf(name) }

// ClaimUIDOf returns the UID of the PVC for which a volume was provisioned.
func ClaimUIDOf(name string) string { return UUIDOf("PVC " + name) }

// VolumeNamed returns a PV that only has the name of a volume's PV.
func VolumeNamed(name string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{Name: "pvc-" + ClaimUIDOf(name)}
}

// UUIDOf derives a UUID from a text.
func UUIDOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
}

// Provision creates a PVC with an empty image, as ceph-csi does. name is the short name of the volume, and the flags
// are those of rbd create.
func (s *Site) Provision(claimName, name string, flags ...string) {
	s.T.Helper()
	values := map[string]string{
		"--image-feature": ImageFeatures, "--size": fmt.Sprint(ObjectCount*ObjectSize>>10, "K"),
		"--object-size": fmt.Sprint(ObjectSize>>10, "K"),
	}
	for _, flag := range slices.Concat(s.ImageFlags, flags) {
		name, value, _ := strings.Cut(flag, "=")
		values[name] = value
	}
	var arguments []string
	for name, value := range values {
		arguments = append(arguments, name+"="+value)
	}
	s.RBD("create pool/%s %s", ImageOf(name), strings.Join(arguments, " "))
	features := values["--image-feature"]

	claim, pv, clusterID := ClaimNamed(claimName), &corev1.PersistentVolume{}, "rook-"+s.Name
	require.NoError(s.T, yaml.UnmarshalStrict([]byte(strings.NewReplacer(
		"$SITE", s.Name, "$NAMESPACE", claim.Namespace, "$CLAIM", claim.Name, "$UID", ClaimUIDOf(name),
		"1Gi", cmp.Or(s.Capacity, "1Gi"), "$IMAGE", ImageOf(name), "$FEATURES", features,
		"$HANDLE", fmt.Sprintf("0001-%04x-%s-%016x-%s", len(clusterID), clusterID, s.PoolID, UUIDOf(name)),
	).Replace(provisionedVolume)), pv))
	if s.MapOptions != "" {
		pv.Spec.CSI.VolumeAttributes["mapOptions"] = s.MapOptions
	}
	claim.UID, claim.Labels = types.UID(ClaimUIDOf(name)), map[string]string{"app": claim.Name}
	claim.Spec = corev1.PersistentVolumeClaimSpec{
		VolumeName: pv.Name, StorageClassName: &pv.Spec.StorageClassName,
		AccessModes: pv.Spec.AccessModes, VolumeMode: pv.Spec.VolumeMode,
		Resources: corev1.VolumeResourceRequirements{Requests: pv.Spec.Capacity},
	}
	claim.Status.Phase = corev1.ClaimBound
	s.Add(claim, pv)
	pool := s.Pool()
	require.NoError(s.T, errors.Join(
		pool.SetOmap(s.T.Context(), "csi.volumes.default", map[string]string{"csi.volume." + pv.Name: UUIDOf(name)}),
		pool.SetOmap(s.T.Context(), "csi.volume."+UUIDOf(name),
			map[string]string{"csi.imagename": ImageOf(name), "csi.volname": pv.Name})))
}

// LookUp does what the driver does at the start of each call: it returns the ID of the volume's image from its record,
// and first stores the present one if there is none.
func (s *Site) LookUp(name string) string {
	s.T.Helper()
	stored, err := s.Pool().Omap(s.T.Context(), "csi.volume."+UUIDOf(name), "csi.imageid")
	require.NoError(s.T, err)
	if id := stored["csi.imageid"]; id != "" {
		return id
	}
	id := s.Image(name).ID
	s.StoreImageID(name, id)
	return id
}

// StoreImageID writes the ID of a volume's image into the records of ceph-csi.
func (s *Site) StoreImageID(name, id string) {
	s.T.Helper()
	require.NoError(s.T,
		s.Pool().SetOmap(s.T.Context(), "csi.volume."+UUIDOf(name), map[string]string{"csi.imageid": id}))
}

// Pool returns the mirrored pool. Requests to it work even if the site is down.
func (s *Site) Pool() rbd.Pool { return rbd.Pool{Name: "pool", Call: s.Call} }

// Records returns what the driver would find about a volume in the pool.
func (s *Site) Records(name string) map[string]string {
	s.T.Helper()
	record, err := s.Pool().Omap(s.T.Context(), "csi.volume."+UUIDOf(name), "csi.imagename", "csi.volname")
	require.NoError(s.T, err)
	key := "csi.volume." + VolumeNamed(name).Name
	entries, err := s.Pool().Omap(s.T.Context(), "csi.volumes.default", key)
	require.NoError(s.T, err)
	if uuid, exists := entries[key]; exists {
		return labels.Merge(record, map[string]string{"directory": uuid})
	}
	return record
}

// RecordsOf returns what ceph-csi has to know about a volume.
func RecordsOf(name string) map[string]string {
	return map[string]string{
		"csi.imagename": ImageOf(name), "csi.volname": VolumeNamed(name).Name, "directory": UUIDOf(name),
	}
}

// MakeClone turns the image of a volume in east into a clone of another image.
func (w *World) MakeClone(name string) {
	w.T.Helper()
	if w.Model != nil {
		w.Model.Edit(func() { w.Model.East.Images[ImageOf(name)].Parent = &rbd.Parent{Pool: "pool", Image: "golden"} })
		return
	}
	golden := "pool/golden-" + name
	w.East.RBD("mv pool/%s %s", ImageOf(name), golden)
	w.East.RBD("snap create %s@s", golden)
	w.East.RBD("clone --rbd-default-clone-format=2 --image-feature=%s %s@s pool/%s", ImageFeatures, golden,
		ImageOf(name))
}

// OnlyLayering creates an image like Rook's example of a StorageClass does.
var OnlyLayering = []string{"--image-feature=layering"}

// RequireDeletable checks that the driver would purge the image that the volume a has now, if its PVC were deleted.
func (s *Site) RequireDeletable(about ...any) {
	s.T.Helper()
	require.True(s.T, s.Image("a").Exists(), about...)
	require.Equal(s.T, s.Image("a").ID, s.LookUp("a"), about...)
}

// RecreateCopy lets rbd-mirror replace the copy of the volume a in west, without any of our commands.
func (w *World) RecreateCopy() {
	w.T.Helper()
	old := w.West.Image("a").ID
	w.West.RBD("mirror image resync pool/%s", ImageOf("a"))
	w.Await("west has a new copy", func() bool {
		i := w.West.Image("a")
		return i.ID != old && i.HasReceived(w.East.Image("a").Newest().ID) && i.Report.State == rbd.Replaying
	})
}
