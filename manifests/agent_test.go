package manifests

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

const agentUser = "system:serviceaccount:rook-ceph:" + v1alpha1.AgentName

// installAgent installs agent.yaml until the end of the test, and waits until its rights and its policy are in effect.
// It returns a client of an admin, and one with the rights of the agent.
func installAgent(t *testing.T) (admin, agent client.Client) {
	t.Helper()
	config, admin := apiServer(t)
	for _, object := range decoded(t, Agent) {
		require.NoError(t, admin.Create(t.Context(), object, client.FieldValidation(metav1.FieldValidationStrict)))
		t.Cleanup(func() {
			ctx := context.WithoutCancel(t.Context())
			require.NoError(t, admin.Delete(ctx, object))
			// The CRD has a finalizer.
			require.Eventually(t, func() bool {
				return apierrors.IsNotFound(admin.Get(ctx, client.ObjectKeyFromObject(object), object))
			}, timeout, interval)
		})
	}
	config = rest.CopyConfig(config)
	config.Impersonate = rest.ImpersonationConfig{UserName: agentUser}
	agent, err := client.New(config, client.Options{Scheme: newScheme(t)})
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		allowed := agent.Create(t.Context(), standbyPV(), client.DryRunAll)
		denied := agent.Create(t.Context(), standbyPVC("unlabelled"), client.DryRunAll)
		return allowed == nil && denied != nil
	}, timeout, interval, "the rights and the policy are in effect")
	return admin, agent
}

func standbyPV() *corev1.PersistentVolume {
	return &corev1.PersistentVolume{
		GenerateName: "pvc-", Annotations: map[string]string{v1alpha1.SnapshotIntervalAnnotation: "5m"},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes:                   []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				CSI: &corev1.CSIPersistentVolumeSource{Driver: "rook-ceph.rbd.csi.ceph.com", VolumeHandle: "1"},
			},
		},
	}
}

func standbyPVC(namespace string) *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{
		Namespace: namespace, GenerateName: "data-",
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			},
			VolumeName: "pvc-1",
		},
	}
}

// newNamespace creates a namespace with the labels, and returns its name.
func newNamespace(t *testing.T, admin client.Client, labels map[string]string) string {
	t.Helper()
	namespace := &corev1.Namespace{GenerateName: "shop-", Labels: labels}
	require.NoError(t, admin.Create(t.Context(), namespace))
	return namespace.Name
}

func TestAgentOnlyWritesProtectedRBDVolumes(t *testing.T) {
	admin, agent := installAgent(t)
	for name, c := range map[string]struct {
		change func(pv *corev1.PersistentVolume)
		denial string
	}{
		"a standby PV": {func(*corev1.PersistentVolume) {}, ""},
		"a directory of a node": {func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI, pv.Spec.HostPath = nil, &corev1.HostPathVolumeSource{Path: "/etc"}
		}, "RBD CSI driver"},
		"a CephFS volume": {func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI.Driver = "rook-ceph.cephfs.csi.ceph.com"
		}, "RBD CSI driver"},
		"a PV that is deleted with its PVC": {func(pv *corev1.PersistentVolume) {
			pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
		}, "reclaim policy Retain"},
		"a PV that isn't protected": {func(pv *corev1.PersistentVolume) { pv.Annotations = nil }, "protected PVs"},
	} {
		t.Run(name, func(t *testing.T) {
			pv := standbyPV()
			c.change(pv)
			requireDenial(t, agent.Create(t.Context(), pv.DeepCopy(), client.DryRunAll), c.denial)
			requireDenial(t, tryPatch(t, admin, agent, pv, `{"metadata":{"labels":{"a":"b"}}}`), c.denial)
		})
	}

	t.Run("the protection of a provisioned PV", func(t *testing.T) {
		pv := standbyPV()
		pv.Annotations, pv.Spec.PersistentVolumeReclaimPolicy = nil, corev1.PersistentVolumeReclaimDelete
		require.NoError(t, tryPatch(t, admin, agent, pv, `{"spec":{"persistentVolumeReclaimPolicy":"Retain"},`+
			`"metadata":{"annotations":{"`+v1alpha1.SnapshotIntervalAnnotation+`":"5m"}}}`))
	})
}

func TestAgentOnlyCreatesStandbyPVCsWhereTheyAreAllowed(t *testing.T) {
	admin, agent := installAgent(t)
	const wrongNamespace = "in a namespace with the label"
	for name, c := range map[string]struct {
		labels             map[string]string
		volumeName, denial string
	}{
		"a protected namespace":      {map[string]string{v1alpha1.ProtectLabel: "true"}, "pvc-1", ""},
		"a standby namespace":        {map[string]string{v1alpha1.StandbyLabel: "true"}, "pvc-1", ""},
		"a namespace that says no":   {map[string]string{v1alpha1.StandbyLabel: "false"}, "pvc-1", wrongNamespace},
		"a namespace without labels": {nil, "pvc-1", wrongNamespace},
		"a PVC for a new volume":     {map[string]string{v1alpha1.ProtectLabel: "true"}, "", "spec.volumeName"},
	} {
		t.Run(name, func(t *testing.T) {
			claim := standbyPVC(newNamespace(t, admin, c.labels))
			claim.Spec.VolumeName = c.volumeName
			requireDenial(t, agent.Create(t.Context(), claim.DeepCopy(), client.DryRunAll), c.denial)
			require.NoError(t, admin.Create(t.Context(), claim, client.DryRunAll), "other users aren't affected")
		})
	}
}

func TestAgentOnlyDeletesReleasedPVCs(t *testing.T) {
	admin, agent := installAgent(t)
	claim := standbyPVC(newNamespace(t, admin, nil))
	require.NoError(t, admin.Create(t.Context(), claim))
	require.ErrorContains(t, agent.Delete(t.Context(), claim), "may only delete PVCs with the annotation")

	before := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.ReleasedAnnotation, "2026-03-01T12:00:00Z")
	require.NoError(t, agent.Patch(t.Context(), claim, client.MergeFrom(before)))
	require.NoError(t, agent.Delete(t.Context(), claim))
}

func TestAgentOnlyCreatesTheConfigMapOfItsLocks(t *testing.T) {
	_, agent := installAgent(t)
	for name, denial := range map[string]string{
		"rook-clusterset-volume-locks": "", "rook-config-override": "may only create the ConfigMap",
	} {
		configMap := &corev1.ConfigMap{ObjectMeta: named("rook-ceph", name, nil)}
		requireDenial(t, agent.Create(t.Context(), configMap), denial)
	}
}

func TestAgentCannotReachOtherKeysOrDeleteVolumes(t *testing.T) {
	admin, _ := installAgent(t)
	for name, request := range map[string]authorizationv1.ResourceAttributes{
		"read a Secret":        {Verb: "get", Resource: "secrets"},
		"run a command":        {Verb: "create", Resource: "pods", Subresource: "exec"},
		"create a pod":         {Verb: "create", Resource: "pods"},
		"widen its own key":    {Verb: "patch", Group: "ceph.rook.io", Resource: "cephclients"},
		"read another user":    {Verb: "get", Group: "ceph.rook.io", Resource: "cephclients", Name: "other"},
		"label a namespace":    {Verb: "patch", Resource: "namespaces"},
		"change Rook's config": {Verb: "patch", Resource: "configmaps", Name: "rook-config-override"},
		"delete a PV":          {Verb: "delete", Resource: "persistentvolumes"},
	} {
		t.Run(name, func(t *testing.T) {
			request.Namespace = "rook-ceph"
			review := &authorizationv1.SubjectAccessReview{
				Spec: authorizationv1.SubjectAccessReviewSpec{User: agentUser, ResourceAttributes: &request},
			}
			require.NoError(t, admin.Create(t.Context(), review))
			require.False(t, review.Status.Allowed)
		})
	}
}

func TestAgentCanReadItsPools(t *testing.T) {
	admin, _ := installAgent(t)
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: agentUser, ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: "get", Group: "ceph.rook.io", Resource: "cephclients",
			Namespace: "rook-ceph", Name: v1alpha1.AgentName,
		},
	}}
	require.NoError(t, admin.Create(t.Context(), review))
	require.True(t, review.Status.Allowed)
}

func TestAgentPodMeetsTheRestrictedStandard(t *testing.T) {
	_, admin := apiServer(t)
	namespace := newNamespace(t, admin, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})
	require.NoError(t,
		admin.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: named(namespace, v1alpha1.AgentName, nil)}))
	pod := &corev1.Pod{ObjectMeta: named(namespace, "agent", nil)}
	for _, object := range decoded(t, Agent) {
		if agent, ok := object.(*appsv1.Deployment); ok {
			pod.Spec = agent.Spec.Template.Spec
		}
	}
	require.NoError(t, admin.Create(t.Context(), pod.DeepCopy(), client.DryRunAll))
	pod.Spec.SecurityContext = nil
	require.ErrorContains(t, admin.Create(t.Context(), pod, client.DryRunAll), "violates PodSecurity")
}
