package drtest

import (
	"embed"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Annotate sets an annotation of a PVC. An empty value removes it.
func (s *Site) Annotate(name, key, value string) {
	s.T.Helper()
	s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		if metav1.SetMetaDataAnnotation(&claim.ObjectMeta, key, value); value == "" {
			delete(claim.Annotations, key)
		}
	})
}

// AddVolumeReplication hands the mirroring of a PVC to csi-addons.
func (s *Site) AddVolumeReplication(claim string) {
	s.T.Helper()
	s.Apply(`{apiVersion: replication.storage.openshift.io/v1alpha1, kind: VolumeReplication,
  metadata: {name: r, namespace: shop}, spec: {dataSource: {name: ` + claim + `}}}`)
}

// MirrorPod returns the pod of rbd-mirror.
func (s *Site) MirrorPod() *corev1.Pod {
	s.T.Helper()
	return Get(s, &corev1.Pod{Namespace: "rook-" + s.Name, Name: "mirror"})
}

// ScaleMirrorToZero stops rbd-mirror and deletes its pod.
func (s *Site) ScaleMirrorToZero() {
	s.T.Helper()
	require.NoError(s.T, s.StopMirror(s.T.Context()))
	s.Remove(s.MirrorPod())
}

// EditClaim changes a PVC.
func (s *Site) EditClaim(name string, change func(*corev1.PersistentVolumeClaim)) {
	s.T.Helper()
	claim := Get(s, ClaimNamed(name))
	change(claim)
	require.NoError(s.T, s.Admin.Update(s.T.Context(), claim))
}

// DeleteClaim leaves the PersistentVolume released, as Kubernetes does.
func (s *Site) DeleteClaim(name string) {
	s.T.Helper()
	s.DeleteClaimOf(name, name)
}

// DeleteClaimOf is DeleteClaim for a volume whose short name differs from that of its PVC.
func (s *Site) DeleteClaimOf(claim, name string) {
	s.T.Helper()
	s.Remove(ClaimNamed(claim))
	s.EditVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = "of the deleted PVC" })
	pv := Get(s, VolumeNamed(name))
	pv.Status = corev1.PersistentVolumeStatus{Phase: corev1.VolumeReleased, LastPhaseTransitionTime: new(metav1.Now())}
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pv))
}

// RequireUsable requires that a pod gets the data through the PVC.
func (s *Site) RequireUsable(claimName string, want Content) {
	s.T.Helper()
	claim := Get(s, ClaimNamed(claimName))
	pv := Get(s, VolumeNamed(claim.Name))
	require.Equal(s.T, pv.Name, claim.Spec.VolumeName)
	require.Equal(s.T, claim.Name, claim.Labels["app"])
	require.Equal(s.T, claim.Namespace+"/"+claim.Name, pv.Spec.ClaimRef.Namespace+"/"+pv.Spec.ClaimRef.Name)
	require.Contains(s.T, []string{"", string(claim.UID)}, string(pv.Spec.ClaimRef.UID), "a PVC can't bind it")
	l, err := volume.Locate(pv)
	require.NoError(s.T, err)
	require.Equal(s.T, "rook-"+s.Name, l.RookNamespace)
	require.Equal(s.T, ImageOf(claim.Name), l.ImageName)
	require.Equal(s.T, RecordsOf(claim.Name), s.Records(claim.Name))
	require.True(s.T, s.IsMountable(claim.Name))
	RequireData(s.T, want, s.Read(claim.Name), claimName)
}

// LocksOf returns the ConfigMaps with which commands and agents lock volumes.
func LocksOf(s *Site) []corev1.ConfigMap {
	s.T.Helper()
	list := &corev1.ConfigMapList{}
	require.NoError(s.T, s.Admin.List(s.T.Context(), list))
	return list.Items
}

// ProvisionCephFS creates a PVC whose PV belongs to the CephFS driver.
func (s *Site) ProvisionCephFS(claim string) {
	s.T.Helper()
	name := ClaimNamed(claim).Name
	s.Provision(claim, name)
	s.EditVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.CSI.Driver = s.Name + ".cephfs.csi.ceph.com" })
}

// PVOf returns the argument that names a volume by its PersistentVolume.
func PVOf(name string) string { return pvc.VolumePrefix + VolumeNamed(name).Name }

// EditClass replaces the StorageClass, because most of its fields are immutable.
func (s *Site) EditClass(change func(*storagev1.StorageClass)) {
	s.T.Helper()
	class := Get(s, &storagev1.StorageClass{Name: "block"})
	s.Remove(class)
	class.ResourceVersion = ""
	change(class)
	s.Add(class)
}

// Resize sets the request of a PVC and the capacity of its PV. The image keeps its size.
func (s *Site) Resize(name, request, capacity string) {
	s.T.Helper()
	s.EditVolume(name, func(pv *corev1.PersistentVolume) {
		pv.Spec.Capacity[corev1.ResourceStorage] = resource.MustParse(capacity)
	})
	s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) { pvc.SetRequest(claim, resource.MustParse(request)) })
}

// Sizes returns the request of the PVC and the capacity of the PersistentVolume.
func (s *Site) Sizes(name string) string {
	s.T.Helper()
	return Get(s, ClaimNamed(name)).Spec.Resources.Requests.Storage().String() + " of " +
		Get(s, VolumeNamed(name)).Spec.Capacity.Storage().String()
}

//go:embed testdata/operators
var operatorClaims embed.FS

// OperatorClaim returns a PVC that a real operator has written, under another name.
func (s *Site) OperatorClaim(file, name string) *corev1.PersistentVolumeClaim {
	s.T.Helper()
	text, err := operatorClaims.ReadFile("testdata/operators/" + file + ".yaml")
	require.NoError(s.T, err)
	claim := &corev1.PersistentVolumeClaim{}
	require.NoError(s.T, yaml.UnmarshalStrict(text, claim))
	claim.Name, claim.CreationTimestamp = name, metav1.Now()
	return claim
}

// GiveToOperator gives PVCs the labels, the annotations and the owner of one that a real operator has written.
func (s *Site) GiveToOperator(file string, names ...string) {
	s.T.Helper()
	for _, name := range names {
		written := s.OperatorClaim(file, name)
		s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) {
			claim.Labels, claim.Annotations = labels.Merge(written.Labels, claim.Labels), written.Annotations
			claim.OwnerReferences = written.OwnerReferences
		})
	}
}

// ToolMarks returns the labels and annotations with which Flux and Argo CD claim an object for a site.
func ToolMarks(site string) (inLabels, inAnnotations map[string]string) {
	return map[string]string{
		"kustomize.toolkit.fluxcd.io/name": site, "kustomize.toolkit.fluxcd.io/namespace": site,
		"helm.toolkit.fluxcd.io/name": site, "helm.toolkit.fluxcd.io/namespace": site,
		"argocd.argoproj.io/instance": site,
	}, map[string]string{
		"argocd.argoproj.io/tracking-id": site + ":/PersistentVolumeClaim:shop/a",
	}
}

// AdoptWithTools gives a PVC the ToolMarks of this site.
func (s *Site) AdoptWithTools(name string) {
	s.T.Helper()
	inLabels, inAnnotations := ToolMarks(s.Name)
	s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		claim.Labels = labels.Merge(claim.Labels, inLabels)
		claim.Annotations = labels.Merge(claim.Annotations, inAnnotations)
	})
}

// Label sets a label of a PVC, or removes it if the value is empty.
func (s *Site) Label(name, key, value string) {
	s.T.Helper()
	s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		if metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value); value == "" {
			delete(claim.Labels, key)
		}
	})
}

// ClaimsWith returns the names of the PVCs that have a label.
func (s *Site) ClaimsWith(key, value string) (names []string) {
	s.T.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	require.NoError(s.T, s.Admin.List(s.T.Context(), claims, client.MatchingLabels{key: value}))
	for _, claim := range claims.Items {
		names = append(names, claim.Name)
	}
	return names
}

// RequireRetired requires that a standby has kept its data, and that no PVC leads to it or can bind to it.
func (s *Site) RequireRetired(name string) {
	s.T.Helper()
	pv, claim := Get(s, VolumeNamed(name)), ClaimNamed(name)
	require.False(s.T, s.Has(claim) && claim.Spec.VolumeName == pv.Name, "it still has its PVC")
	require.NotEmpty(s.T, pv.Spec.ClaimRef.UID, "the next PVC of its name would bind to it")
	require.Equal(s.T, corev1.PersistentVolumeReclaimRetain, pv.Spec.PersistentVolumeReclaimPolicy)
	require.True(s.T, s.Image(name).Exists())
	require.False(s.T, s.IsMountable(name))
}

// ReplaceClaim deletes the PVC a, and creates it again with the volume "second", as a deployment tool would.
func (s *Site) ReplaceClaim() {
	s.T.Helper()
	s.DeleteClaim("a")
	s.Provision("a", "second")
	s.Write("second", "of the second volume")
}

// RunPod adds a running pod that uses a PVC.
func (s *Site) RunPod(claim string) {
	s.T.Helper()
	s.Add(&corev1.Pod{
		Namespace: "shop", Name: "of-" + claim,
		Spec: corev1.PodSpec{Volumes: []corev1.Volume{{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning},
	})
}

// Has returns whether the object exists, and reads it if so.
func (s *Site) Has(object client.Object) bool {
	s.T.Helper()
	err := s.Admin.Get(s.T.Context(), client.ObjectKeyFromObject(object), object)
	require.NoError(s.T, client.IgnoreNotFound(err))
	return err == nil
}

// Bind does what Kubernetes does with a new PersistentVolume.
func (s *Site) Bind(name string) {
	s.T.Helper()
	pv := Get(s, VolumeNamed(name))
	pv.Status.Phase = corev1.VolumeBound
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pv))
}

// MakeBlock turns a volume that hasn't been protected yet into a raw block volume.
func (s *Site) MakeBlock(name string) {
	mode := new(corev1.PersistentVolumeBlock)
	s.EditVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.VolumeMode = mode })
	s.EditClaim(name, func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeMode = mode })
}

// RunPod gives east a pod that uses the volumes, and a node for it.
func (w *World) RunPod(claims ...string) *corev1.Pod {
	pod := &corev1.Pod{Namespace: "shop", Name: "app"}
	pod.Spec.NodeName = "n1"
	for _, claim := range claims {
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
			Name:                  claim,
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		})
	}
	w.East.Add(pod, &corev1.Node{Name: "n1"})
	w.SetNodeReady(corev1.ConditionTrue)
	return pod
}

// SetNodeReady sets the Ready condition of east's node.
func (w *World) SetNodeReady(status corev1.ConditionStatus) {
	node := Get(w.East, &corev1.Node{Name: "n1"})
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status}}
	require.NoError(w.T, w.East.Admin.Status().Update(w.T.Context(), node))
	if w.Model != nil {
		w.SetNodeAway(status != corev1.ConditionTrue)
	}
}

// Add creates objects.
func (s *Site) Add(objects ...client.Object) {
	s.T.Helper()
	for _, object := range objects {
		require.NoError(s.T, s.Admin.Create(s.T.Context(), object))
	}
}

// AddWithStatus creates a pod, and gives it its status, which an API server ignores in a new object.
func (s *Site) AddWithStatus(pod *corev1.Pod) {
	s.T.Helper()
	status := pod.Status
	s.Add(pod)
	status.QOSClass = pod.Status.QOSClass
	pod.Status = status
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pod))
}

// Apply creates the object of a YAML manifest.
func (s *Site) Apply(manifest string) {
	s.T.Helper()
	object := &unstructured.Unstructured{}
	require.NoError(s.T, yaml.Unmarshal([]byte(manifest), object))
	s.Add(object)
}

// Remove deletes objects.
func (s *Site) Remove(objects ...client.Object) {
	s.T.Helper()
	for _, object := range objects {
		require.NoError(s.T, s.Admin.Delete(s.T.Context(), object))
	}
}

// Get reads the object with the name of the argument.
func Get[T client.Object](s *Site, object T) T {
	s.T.Helper()
	require.NoError(s.T, s.Admin.Get(s.T.Context(), client.ObjectKeyFromObject(object), object))
	return object
}

// EditVolume changes the PV of a volume.
func (s *Site) EditVolume(name string, change func(*corev1.PersistentVolume)) {
	s.T.Helper()
	pv := Get(s, VolumeNamed(name))
	change(pv)
	require.NoError(s.T, s.Admin.Update(s.T.Context(), pv))
}

// ClaimNamed takes NAMESPACE/NAME, or a name in the namespace shop. The other functions only take the name.
func ClaimNamed(name string) *corev1.PersistentVolumeClaim {
	meta := metav1.ObjectMeta{Namespace: "shop", Name: name}
	if namespace, name, found := strings.Cut(name, "/"); found {
		meta.Namespace, meta.Name = namespace, name
	}
	return &corev1.PersistentVolumeClaim{ObjectMeta: meta}
}
