package webhook

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monCopy corrects one kind of object that Rook copies the mon addresses into, so that it agrees with the stored mon
// endpoints. It never denies a request.
type monCopy[T client.Object] struct {
	view   View
	decode func(raw runtime.RawExtension, what string) (T, error)
	// namespaces returns the namespaces of the CephClusters whose mons appear in the object.
	namespaces func(context.Context, T) ([]string, error)
	// update replaces the mon addresses in the object with the stored ones, which are keyed by namespace.
	update func(T, map[string]monlist.StoredMons) (changed bool, err error)
}

func (c *monCopy[T]) decide(ctx context.Context, req admission.Request) (answer, error) {
	written, err := c.decode(req.Object, req.Kind.Kind)
	if err != nil {
		return answer{}, err
	}
	stored, err := c.storedMons(ctx, written)
	if err != nil {
		return answer{}, err
	}
	updated, _ := written.DeepCopyObject().(T)
	changed, err := c.update(updated, stored)
	switch {
	case err != nil:
		return answer{code: reason.Malformed, message: err.Error()}, nil
	case !changed:
		return answer{code: reason.AlreadyRight}, nil
	}
	patch, err := objectPatch(written, updated)
	return answer{code: reason.EndpointsCorrected, patch: patch}, err
}

// storedMons returns the stored mons of each CephCluster that appears in the object, keyed by namespace. It leaves out
// CephClusters that aren't supported.
func (c *monCopy[T]) storedMons(ctx context.Context, written T) (map[string]monlist.StoredMons, error) {
	ctx, cancel := readContext(ctx)
	defer cancel()
	namespaces, err := c.namespaces(ctx, written)
	if err != nil {
		return nil, err
	}
	lists := make(map[string]*corev1.ConfigMap, len(namespaces))
	keepsClusterIPs := map[string]bool{}
	for _, namespace := range namespaces {
		cluster, err := c.view.Cluster(ctx, namespace)
		if err != nil {
			return nil, err
		}
		if cluster != nil && cluster.Unsupported().Code != "" {
			continue
		}
		keepsClusterIPs[namespace] = cluster != nil && cluster.Defers(rook.Mon)
		if lists[namespace], _, err = c.view.LatestMonEndpoints(ctx, namespace); err != nil {
			return nil, err
		}
	}
	// Read the mons last, because looking up their addresses can use up the rest of the timeout.
	stored := make(map[string]monlist.StoredMons, len(lists))
	for namespace, endpoints := range lists {
		if keepsClusterIPs[namespace] {
			stored[namespace] = monlist.ReadStoredMons(endpoints)
			continue
		}
		mons, err := c.view.Mons(ctx, namespace)
		if err != nil {
			logf.FromContext(ctx).Error(err, "Failed to read the mons, using only the mon endpoints")
		}
		stored[namespace] = monlist.MonsForCopies(endpoints, mons)
	}
	return stored, nil
}

// secretKind is the kind whose content must never be logged.
const secretKind = "Secret"

// newCephConfig returns the decider for the rook-ceph-config Secret, whose mon_host every daemon reads at startup. A
// mon that doesn't find its own address there never joins the quorum.
func newCephConfig(view View) decider {
	return &monCopy[*corev1.Secret]{
		view:       view,
		decode:     decodeCephConfig,
		namespaces: ownNamespace[*corev1.Secret],
		update: func(s *corev1.Secret, stored map[string]monlist.StoredMons) (bool, error) {
			// +guard=mon-host
			return stored[s.Namespace].UpdateMonHost(s), nil
		},
	}
}

// newActiveMons returns the decider for the EndpointSlices through which clients in this Kubernetes cluster find the
// mons.
func newActiveMons(view View) decider {
	return &monCopy[*discoveryv1.EndpointSlice]{
		view:       view,
		decode:     decodeEndpointSlice,
		namespaces: ownNamespace[*discoveryv1.EndpointSlice],
		update: func(s *discoveryv1.EndpointSlice, stored map[string]monlist.StoredMons) (bool, error) {
			// +guard=endpoint-slices
			return stored[s.Namespace].UpdateEndpointSlice(s), nil
		},
	}
}

// newCSIConfig returns the decider for the CSI drivers' ConfigMap, which lists all CephClusters of one operator.
func newCSIConfig(view View) decider {
	return &monCopy[*corev1.ConfigMap]{
		view:   view,
		decode: decodeConfigMap,
		namespaces: func(ctx context.Context, c *corev1.ConfigMap) ([]string, error) {
			// Only return the namespaces that the ConfigMap mentions. Each one costs a call to the API server, and all
			// calls share one timeout.
			enabled, err := view.EnabledNamespaces(ctx)
			return slices.DeleteFunc(enabled, func(name string) bool {
				return !strings.Contains(c.Data[rook.EndpointsCSIKey], `"`+name+`"`)
			}), err
		},
		update: func(c *corev1.ConfigMap, stored map[string]monlist.StoredMons) (bool, error) {
			// +guard=csi-config
			text, changed, err := monlist.UpdateCSIConfig(c.Data[rook.EndpointsCSIKey], stored)
			if changed {
				c.Data[rook.EndpointsCSIKey] = text
			}
			return changed, err
		},
	}
}

// newCephConnection returns the decider for the CephConnections that the CSI operator reads. Rook names each one after
// the namespace of its CephCluster.
func newCephConnection(view View) decider {
	return &monCopy[*unstructured.Unstructured]{
		view:   view,
		decode: decodeCephConnection,
		namespaces: func(ctx context.Context, u *unstructured.Unstructured) ([]string, error) {
			enabled, err := view.Enabled(ctx, u.GetName())
			if err != nil {
				return nil, err
			}
			if !enabled {
				return nil, nil
			}
			return []string{u.GetName()}, nil
		},
		update: func(u *unstructured.Unstructured, stored map[string]monlist.StoredMons) (bool, error) {
			// +guard=ceph-connection
			return stored[u.GetName()].UpdateCephConnection(u), nil
		},
	}
}

// ownNamespace returns the object's own namespace. There is no need to check the object's name, because the webhook
// configuration already selects by name.
func ownNamespace[T client.Object](_ context.Context, object T) ([]string, error) {
	return []string{object.GetNamespace()}, nil
}
