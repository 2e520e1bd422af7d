package main

import (
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/world"
)

const (
	// disabledNamespace comes before Submariner's namespace in a list.
	disabledNamespace = "disabled"
	monEndpointsName  = "rook-ceph-mon-endpoints"
	paddingSize       = 6500
	// otherRange is not the range of any cluster in the clusterset.
	otherRange = "243.0.0.0/16"
	mcsVersion = "multicluster.x-k8s.io/v1beta1"
)

// watchedKind is a kind that the replicas watch in all namespaces.
type watchedKind struct {
	name string
	// object returns an object that the watch selects, without a name. Some kinds have no field for the padding.
	object func(i int, padding string) client.Object
	// hasLarge is set for the kinds among which the large objects are divided.
	hasLarge bool
}

const kindsWithLarge = 5

func watchedKinds() []watchedKind {
	return []watchedKind{
		// The simulated Submariner handles the ServiceExports while the other objects are created.
		{name: "ServiceExports", object: managedExport},
		{name: "Submariners", object: otherSubmariner, hasLarge: true},
		{name: "Clusters", object: overlappingPeer},
		{name: "ConfigMaps", object: prepareReport, hasLarge: true},
		{name: "Deployments", object: osdAndOperator, hasLarge: true},
		{name: "Services", object: monService},
		{name: "ServiceImports", object: paddedImport, hasLarge: true},
		{name: "GlobalIngressIPs", object: paddedIngressIP, hasLarge: true},
		{name: "CephClusters", object: func(int, string) client.Object { return rookstandin.NewCephCluster("", "") }},
		{name: "CephClusterAddresses", object: func(int, string) client.Object {
			return &v1alpha1.CephClusterAddresses{}
		}},
	}
}

func withSpec(apiVersion, kind string, spec map[string]any) *unstructured.Unstructured {
	object := world.Object(apiVersion, kind, "", "")
	object.Object["spec"] = spec
	return object
}

func managedExport(int, string) client.Object {
	export := world.Object(mcsVersion, "ServiceExport", "", "")
	export.SetLabels(v1alpha1.ManagedLabels())
	return export
}

// otherSubmariner returns a Submariner object by which no daemon would have a global IP.
func otherSubmariner(_ int, padding string) client.Object {
	spec := map[string]any{"clusterID": "other", "globalCIDR": otherRange, "padding": padding}
	return withSpec("submariner.io/v1alpha1", "Submariner", spec)
}

// overlappingPeer returns a Cluster object by which all global IPs of this cluster would belong to a peer.
func overlappingPeer(i int, _ string) client.Object {
	spec := map[string]any{"cluster_id": "peer-" + strconv.Itoa(i), "global_cidr": []any{"242.0.0.0/16"}}
	return withSpec("submariner.io/v1", "Cluster", spec)
}

// prepareReport returns the report of a prepare Job. Its padding is a list of OSDs, because a replica reads that list.
func prepareReport(_ int, padding string) client.Object {
	const osd = `{"id":12345},`
	status := `{"status":"completed","osds":[` + strings.Repeat(osd, len(padding)/len(osd)) + `{"id":0}]}`
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "rook-ceph-osd", "status": "provisioning"}},
		Data:       map[string]string{"status": status},
	}
}

// osdAndOperator returns a Deployment that both watches of Deployments select.
func osdAndOperator(i int, padding string) client.Object {
	labels := map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": strconv.Itoa(i), "operator": "rook"}
	container := corev1.Container{Name: "osd", Image: "registry.example/osd:1", Args: []string{"--x=" + padding}}
	return measure.PausedDeployment(metav1.ObjectMeta{Labels: labels}, container)
}

// monService returns a headless Service, because the range of ClusterIPs can be too small.
func monService(i int, _ string) client.Object {
	return &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "rook-ceph-mon", "mon": strconv.Itoa(i)}},
		Spec:       corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Ports: []corev1.ServicePort{{Port: 3300}}},
	}
}

// paddedImport returns a ServiceImport with two halves of the padding, because the caches drop texts above 4 KiB.
func paddedImport(_ int, padding string) client.Object {
	half := padding[:len(padding)/2]
	spec := map[string]any{"type": "ClusterSetIP", "ports": []any{}, "ips": []any{half, half}}
	return withSpec(mcsVersion, "ServiceImport", spec)
}

// paddedIngressIP returns a GlobalIngressIP with an address, so that a replica has to remember it.
func paddedIngressIP(i int, padding string) client.Object {
	half := padding[:len(padding)/2]
	spec := map[string]any{"serviceRef": map[string]any{"name": half}, "padding": half}
	object := withSpec("submariner.io/v1", "GlobalIngressIP", spec)
	address := netip.MustParsePrefix(otherRange).Addr().As4()
	address[2], address[3] = byte(i>>8), byte(i)
	object.Object["status"] = map[string]any{"allocatedIP": netip.AddrFrom4(address).String()}
	return object
}

// createDisabled creates objects of a kind in the disabled namespace. Their names begin with the prefix, so a list has
// them one after the other.
func createDisabled(ctx context.Context, c client.Client, kind watchedKind, prefix string, count, size int) error {
	padding := strings.Repeat("x", size)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(foreignWriters)
	for i := range count {
		group.Go(func() error {
			object := kind.object(i, padding)
			object.SetNamespace(disabledNamespace)
			// Each kind has other names, so that the simulated Submariner does not export the Services.
			object.SetName(fmt.Sprintf("%s-%s-%d", prefix, strings.ToLower(kind.name), i))
			return createWithStatus(ctx, c, object)
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("create %s in namespace %s: %w", kind.name, disabledNamespace, err)
	}
	return nil
}

// createWithStatus creates an object. If it is unstructured and has a status, a second request writes that.
func createWithStatus(ctx context.Context, c client.Client, object client.Object) error {
	custom, isCustom := object.(*unstructured.Unstructured)
	if !isCustom || custom.Object["status"] == nil {
		return c.Create(ctx, object)
	}
	status := custom.Object["status"]
	if err := c.Create(ctx, custom); err != nil {
		return err
	}
	custom.Object["status"] = status
	return c.Status().Update(ctx, custom)
}
