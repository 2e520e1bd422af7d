package status

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// clientKinds has the kinds in which people write mon addresses by hand, and the field of each that is searched.
var clientKinds = []struct {
	schema.GroupVersionKind
	field string
}{
	{corev1.SchemeGroupVersion.WithKind("ConfigMap"), "data"},
	{corev1.SchemeGroupVersion.WithKind("PersistentVolume"), "spec"},
	{corev1.SchemeGroupVersion.WithKind("Pod"), "spec"},
	{corev1.SchemeGroupVersion.WithKind("PodTemplate"), "template"},
	{corev1.SchemeGroupVersion.WithKind("ReplicationController"), "spec"},
	{appsv1.SchemeGroupVersion.WithKind("DaemonSet"), "spec"},
	{appsv1.SchemeGroupVersion.WithKind("Deployment"), "spec"},
	{appsv1.SchemeGroupVersion.WithKind("ReplicaSet"), "spec"},
	{appsv1.SchemeGroupVersion.WithKind("StatefulSet"), "spec"},
	{batchv1.SchemeGroupVersion.WithKind("CronJob"), "spec"},
	{batchv1.SchemeGroupVersion.WithKind("Job"), "spec"},
	{storagev1.SchemeGroupVersion.WithKind("StorageClass"), "parameters"},
	{csiOperator.WithKind("CephConnection"), "spec"},
}

// monClientRisks names the objects that contain an address which a mon is about to leave. The migration can't wait for
// them, because the new addresses only work afterwards.
func monClientRisks(ctx context.Context, s *surroundings) []string {
	mons := s.remaining(rook.Mon)
	if len(mons) == 0 {
		return nil
	}
	anywhere, nextToMons := monPatterns(mons)
	var names []string
	for _, kind := range clientKinds {
		objects := s.list(ctx, kind.GroupVersionKind)
		for i := range objects {
			object, pattern := &objects[i], anywhere
			if object.GetNamespace() == s.in.Namespace {
				pattern = nextToMons
			}
			if !s.followsMons(kind.Kind, object) && hasText(object.Object[kind.field], pattern) {
				names = append(names, nameOf(kind.Kind, object))
			}
		}
	}
	return warnAbout(names, "These objects name a mon by an address or a Service that won't work once it is "+
		"migrated: %s. Give their clients the new addresses afterwards, which status shows.")
}

// monPatterns returns patterns for the addresses of the mons and the names of their Services. The second one also
// matches a name without the namespace.
func monPatterns(mons []inventory.Daemon) (anywhere, nextToMons *regexp.Regexp) {
	var full, short []string
	for _, mon := range mons {
		name := regexp.QuoteMeta(mon.Daemon.Name())
		full = append(full, name+`\.`+regexp.QuoteMeta(mon.Daemon.Namespace))
		short = append(short, name+`:\d+`, `mon[_ -]host\b[^\n]*`+name)
		if mon.Address.IsValid() {
			full = append(full, regexp.QuoteMeta(mon.Address.String()))
		}
	}
	asWord := func(texts []string) *regexp.Regexp {
		return regexp.MustCompile(`(^|[^\w.-])(` + strings.Join(texts, "|") + `)($|[^\w-])`)
	}
	return asWord(full), asWord(slices.Concat(full, short))
}

// followsMons reports whether an object gets the new addresses without the admin, or has a finding of its own.
func (s *surroundings) followsMons(kind string, object *unstructured.Unstructured) bool {
	name := object.GetName()
	isInCluster, isAtOperator := object.GetNamespace() == s.in.Namespace, object.GetNamespace() == s.operatorNamespace
	switch kind {
	case "ReplicaSet", "Job":
		// The owner's template is the one to change.
		owner := metav1.GetControllerOf(object)
		return owner != nil && (owner.Kind == "Deployment" || owner.Kind == "CronJob")
	case "Pod", "Deployment":
		return isInCluster && object.GetLabels()[rook.DaemonTypeLabel] != ""
	case "CephConnection":
		return isAtOperator && name == s.in.Namespace
	case "ConfigMap":
		isOfCluster := name == rook.MonEndpointsName || name == rook.OverrideName || name == v1alpha1.PeerTokensName
		// The CSI operator generates ceph-csi-config from the CephConnections, and owns it.
		isGenerated := name == "ceph-csi-config" && len(object.GetOwnerReferences()) > 0
		isOfDriver := name == "rook-ceph-csi-config" || isGenerated
		return (isInCluster && isOfCluster) || (isAtOperator && isOfDriver)
	}
	return false
}

// hasText reports whether any string in a field of an object matches.
func hasText(value any, pattern *regexp.Regexp) bool {
	matches := func(item any) bool { return hasText(item, pattern) }
	switch value := value.(type) {
	case string:
		return pattern.MatchString(value)
	case []any:
		return slices.ContainsFunc(value, matches)
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), matches)
	}
	return false
}
