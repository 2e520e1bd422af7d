package pvc

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

const replicationGroup = "replication.storage.openshift.io"

// CheckUnmanaged returns a refusal if a VolumeReplication or VolumeGroupReplication manages the PVC. csi-addons then
// promotes and demotes the image, and would undo each of our changes.
func (v *Volume) CheckUnmanaged(ctx context.Context) error {
	if !v.HasClaim() {
		return nil
	}
	// A command for a whole cluster needs one request, and not one for each namespace.
	namespace := v.Claim.Namespace
	if v.Cluster.namespace == "" {
		namespace = ""
	}
	key := "VolumeReplications in " + namespace
	byClaim, err := Once(v.Cluster, key, func() (map[client.ObjectKey]string, error) {
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion(replicationGroup + "/v1alpha1")
		list.SetKind("VolumeReplicationList")
		err := v.Cluster.Client.List(ctx, list, client.InNamespace(namespace))
		names := map[client.ObjectKey]string{}
		for _, item := range list.Items {
			source, _, _ := unstructured.NestedString(item.Object, "spec", "dataSource", "name")
			names[client.ObjectKey{Namespace: item.GetNamespace(), Name: source}] = item.GetName()
		}
		return names, err
	})
	if err != nil && !kube.Absent(err) {
		return v.Cluster.unreadable("list the VolumeReplications", err)
	}
	managedBy := ""
	if group := v.Claim.Annotations[replicationGroup+"/volume-group-replication-name"]; group != "" {
		managedBy = "VolumeGroupReplication " + group
	}
	if name, exists := byClaim[client.ObjectKeyFromObject(v.Claim)]; exists {
		managedBy = "VolumeReplication " + name
	}
	if managedBy != "" {
		return obstacle.RefusedError{Err: managedError{object: managedBy, cluster: v.Cluster.Name}}
	}
	return nil
}

type managedError struct{ object, cluster string }

func (e managedError) Error() string {
	return fmt.Sprintf("%s in %s manages it: change that object instead (%s)", e.object, e.cluster,
		advice.Docs+"reference/limits.md#volumes-that-cant-be-protected")
}

// ManagerOf returns the object for which CheckUnmanaged has refused a volume, such as "VolumeReplication db". It
// returns "" for any other error.
func ManagerOf(err error) string {
	managed, _ := errors.AsType[managedError](err)
	return managed.object
}
