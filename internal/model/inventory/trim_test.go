package inventory_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// fieldsOf returns the paths of all fields of the object, without list indices.
func fieldsOf(t *testing.T, object any) []string {
	t.Helper()
	raw, err := json.Marshal(object)
	require.NoError(t, err)
	var content any
	require.NoError(t, json.Unmarshal(raw, &content))
	fields := map[string]bool{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, child := range v {
				walk(path+"."+key, child)
			}
		case []any:
			for _, child := range v {
				walk(path+"[]", child)
			}
		case nil:
		default:
			fields[strings.TrimPrefix(path, ".")] = true
		}
	}
	walk("", content)
	return slices.Sorted(maps.Keys(fields))
}

func TestCacheKeepsOnlyTheFieldsOfADeploymentThatAreRead(t *testing.T) {
	full := fixture.GoldenNamed(t, "osd-v1.20.6-already-right").In.DeepCopy()
	full.UID, full.ResourceVersion, full.Generation = "uid", "7", 3
	full.Labels[rook.SkipReconcileLabel] = "true"
	full.Annotations = map[string]string{
		"others": "big", "osd.rook.io/replace-ready-for-swap": "true",
		v1alpha1.AskedAnnotation: v1alpha1.AskedAtNextUpdate,
	}
	since := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	full.Status = appsv1.DeploymentStatus{
		ObservedGeneration: 3, Replicas: 1, UpdatedReplicas: 1, AvailableReplicas: 1, ReadyReplicas: 1,
		Conditions: []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentProgressing, Message: "long"},
			{
				Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue, LastTransitionTime: since,
				Message: "long",
			},
		},
	}
	kept := inventory.TrimDeployment(full)
	require.Equal(t, inventory.ReadRollout(full), inventory.ReadRollout(kept))
	require.True(t, inventory.ReadRollout(kept).Available)
	require.True(t, inventory.ReadRollout(kept).Replaced)
	require.Equal(t, []string{
		"metadata.annotations.osd.rook.io/replace", "metadata.annotations.rook-clusterset.io/asked",
		"metadata.generation", "metadata.labels.app", "metadata.labels.app.kubernetes.io/created-by",
		"metadata.labels.ceph.rook.io/do-not-reconcile", "metadata.labels.ceph_daemon_id",
		"metadata.labels.ceph_daemon_type",
		"metadata.labels.rook-version", "metadata.labels.rook.io/operator-namespace",
		"metadata.labels.topology-location-host", "metadata.name",
		"metadata.namespace", "metadata.ownerReferences[].apiVersion",
		"metadata.ownerReferences[].blockOwnerDeletion", "metadata.ownerReferences[].controller",
		"metadata.ownerReferences[].kind",
		"metadata.ownerReferences[].name", "metadata.ownerReferences[].uid", "metadata.resourceVersion", "metadata.uid",
		"spec.replicas", "spec.template.spec.containers[].args[]", "spec.template.spec.containers[].name",
		"spec.template.spec.nodeSelector.kubernetes.io/hostname", "spec.template.spec.tolerations[].effect",
		"spec.template.spec.tolerations[].key", "spec.template.spec.tolerations[].operator",
		"spec.template.spec.tolerations[].tolerationSeconds",
		"status.availableReplicas", "status.conditions[].lastTransitionTime", "status.conditions[].status",
		"status.conditions[].type",
		"status.observedGeneration", "status.replicas", "status.updatedReplicas",
	}, fieldsOf(t, kept))
	require.Len(t, kept.Spec.Template.Spec.Containers[0].Args, 1)
}

func TestOSDIsReplacedAfterRookHasAcceptedTheRequest(t *testing.T) {
	requested := map[string]string{"osd.rook.io/replace": "yes-really-replace-osd-0"}
	for name, c := range map[string]struct {
		annotations, labels map[string]string
		replicas            int32
		replaced            bool
	}{
		"requested, and ignored by Rook": {requested, nil, 1, false},
		"accepted by Rook":               {requested, map[string]string{rook.SkipReconcileLabel: "true"}, 1, true},
		"stopped":                        {requested, map[string]string{rook.SkipReconcileLabel: "true"}, 0, true},
		"stopped by an admin":            {nil, nil, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := &appsv1.Deployment{Annotations: c.annotations, Labels: c.labels}
			d.Spec.Replicas = &c.replicas
			require.Equal(t, c.replaced, inventory.ReadRollout(d).Replaced)
		})
	}
}

func TestTrimmedDeploymentGivesTheSameFacts(t *testing.T) {
	for _, g := range fixture.Goldens(t) {
		kept := inventory.TrimDeployment(g.In)
		daemon, code := rook.Identify(g.In)
		keptDaemon, keptCode := rook.Identify(kept)
		require.Equal(t, daemon, keptDaemon, g.Name)
		require.Equal(t, code, keptCode, g.Name)
		addr, ok := rook.Address(g.In)
		keptAddr, keptOK := rook.Address(kept)
		require.Equal(t, addr, keptAddr, g.Name)
		require.Equal(t, ok, keptOK, g.Name)
		require.Equal(t, g.In.Spec.Template.Spec.HostNetwork, kept.Spec.Template.Spec.HostNetwork, g.Name)
		require.Equal(t, g.In.Labels[rook.RookVersionLabel], kept.Labels[rook.RookVersionLabel], g.Name)
		require.NotZero(t, inventory.ReadRollout(kept).Replicas, g.Name)
		g.In.Spec.Replicas = new(int32(0))
		require.Zero(t, inventory.ReadRollout(inventory.TrimDeployment(g.In)).Replicas, g.Name)
	}
}

func TestCacheKeepsOnlyTheFieldsOfAServiceThatAreRead(t *testing.T) {
	full := services.NewClusterIP(rook.Daemon{Type: rook.OSD, ID: "7", Namespace: "rook-ceph"},
		inventory.Cluster{Name: "my-cluster", UID: "uid"})
	full.UID, full.ResourceVersion, full.CreationTimestamp = "uid", "7", metav1.NewTime(fixture.Noon)
	full.Spec.ClusterIP, full.Spec.ClusterIPs = "10.96.0.7", []string{"10.96.0.7"}
	want := full.DeepCopy()
	want.TypeMeta = metav1.TypeMeta{}

	full.Annotations = map[string]string{"others": "big"}
	full.Labels["others"] = "big"
	full.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "others"}}
	full.Spec.SessionAffinity = corev1.ServiceAffinityNone
	full.Spec.IPFamilies = []corev1.IPFamily{corev1.IPv4Protocol}
	require.Equal(t, want, inventory.TrimService(full))
}

func TestTrimmedCephClusterGivesTheSameFacts(t *testing.T) {
	full := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{
			"cleanupPolicy": map[string]any{"confirmation": "yes-really-destroy-data"}, "dataDirHostPath": "/rook",
			"external": map[string]any{"enable": true},
			"mon":      map[string]any{"count": int64(5)},
			"network": map[string]any{
				"provider": "host", "hostNetwork": true,
				"connections": map[string]any{
					"encryption": map[string]any{"enabled": true}, "compression": map[string]any{"enabled": true},
					"requireMsgr2": true,
				},
				"addressRanges": map[string]any{"public": []any{"192.168.0.0/24"}, "cluster": []any{"192.168.1.0/24"}},
				"ipFamily":      "IPv6", "dualStack": true,
				"multiClusterService": map[string]any{"enabled": true, "clusterID": "east"},
			},
		},
		"status": map[string]any{"phase": "Ready", "version": map[string]any{"version": "18.2.7-0"}},
	}}
	for _, left := range inventory.ClusterFields {
		only := &unstructured.Unstructured{Object: map[string]any{}}
		if slices.Contains(left, "dualStack") {
			require.NoError(t, unstructured.SetNestedField(only.Object, "IPv6", "spec", "network", "ipFamily"))
		}
		if slices.Contains(left, "clusterID") {
			require.NoError(t,
				unstructured.SetNestedField(only.Object, true, "spec", "network", "multiClusterService", "enabled"))
		}
		without := inventory.ReadCluster(only)
		value, found, err := unstructured.NestedFieldCopy(full.Object, left...)
		require.NoError(t, err)
		require.True(t, found, left)
		require.NoError(t, unstructured.SetNestedField(only.Object, value, left...))
		require.NotEqual(t, without, inventory.ReadCluster(only), "%v is not read", left)
	}
	kept := &unstructured.Unstructured{Object: map[string]any{}}
	for _, path := range inventory.ClusterFields {
		value, _, _ := unstructured.NestedFieldCopy(full.Object, path...)
		require.NoError(t, unstructured.SetNestedField(kept.Object, value, path...))
	}
	require.Equal(t, inventory.ReadCluster(full), inventory.ReadCluster(kept))
	require.Equal(t, fieldsOf(t, full.Object), fieldsOf(t, kept.Object))
}

func prepared(status string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: "rook-ceph", Name: "rook-ceph-osd-node-0-status", Labels: map[string]string{"node": "node-0"},
		Data: map[string]string{"status": status},
	}
}

func TestPreparedOSDs(t *testing.T) {
	many := strings.Repeat(`{"id":1},`, 5) + strings.Repeat(`{"id":2},`, 5)
	var thousands strings.Builder
	for id := range 2000 {
		thousands.WriteString(`{"id":` + strconv.Itoa(id) + `},`)
	}
	for name, c := range map[string]struct {
		status string
		want   []string
	}{
		"status of Rook 1.20.6": {
			`{"osds":[{"id":0,"cluster":"ceph","uuid":"8c","device-class":"hdd","cephxStatus":{}}],` +
				`"status":"completed","pvc-backed-osd":false,"message":""}`, []string{"0"},
		},
		"IDs are sorted as numbers": {`{"osds":[{"id":10},{"id":9}],"status":"completed"}`, []string{"9", "10"}},
		"duplicate IDs are removed": {
			`{"osds":[` + strings.TrimSuffix(many, ",") + `],"status":"completed"}`, []string{"1", "2"},
		},
		"node without disks":        {`{"osds":null,"status":"completed"}`, nil},
		"Job that is not completed": {`{"osds":[{"id":0}],"status":"orchestrating"}`, nil},
		"invalid IDs":               {`{"osds":[{"id":-1},{"id":100000}],"status":"completed"}`, nil},
		"ID that is not a number":   {`{"osds":[{"id":"0"}],"status":"completed"}`, nil},
		"malformed JSON":            {`{`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			full := prepared(c.status)
			require.Equal(t, c.want, rook.PreparedOSDs(full))
			kept := rook.TrimPrepared(full)
			require.Equal(t, c.want, rook.PreparedOSDs(kept))
			require.Subset(t, []string{"data.status", "metadata.name", "metadata.namespace"}, fieldsOf(t, kept))
		})
	}
	require.Len(t,
		rook.PreparedOSDs(prepared(`{"osds":[`+strings.TrimSuffix(thousands.String(), ",")+`],"status":"completed"}`)),
		500)
}
