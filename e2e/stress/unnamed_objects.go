package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	unnamedNamespace = "unnamed"
	monEndpointsName = "rook-ceph-mon-endpoints"
	paddingSize      = 6500
)

// watchedKind is a kind that the replicas only watch in the named namespaces.
type watchedKind struct {
	name string
	// object returns an object that the watch would select there, without a name. A Service has no padding.
	object func(i int, padding string) client.Object
	// hasLarge is set for the kinds among which the large objects are divided.
	hasLarge bool
}

const kindsWithLarge = 2

func watchedKinds() []watchedKind {
	return []watchedKind{
		{name: "ConfigMaps", object: prepareReport, hasLarge: true},
		{name: "Deployments", object: paddedOSD, hasLarge: true},
		{name: "Services", object: monService},
	}
}

// prepareReport returns the report of a prepare Job. Its padding is a list of OSDs, because a replica reads that list.
func prepareReport(_ int, padding string) client.Object {
	const osd = `{"id":12345},`
	status := `{"status":"completed","osds":[` + strings.Repeat(osd, len(padding)/len(osd)) + `{"id":0}]}`
	return &corev1.ConfigMap{
		Labels: map[string]string{"app": "rook-ceph-osd", "status": "provisioning"},
		Data:   map[string]string{"status": status},
	}
}

// paddedOSD returns a Deployment with the labels of an OSD.
func paddedOSD(i int, padding string) client.Object {
	labels := map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": strconv.Itoa(i)}
	container := corev1.Container{Name: "osd", Image: "registry.example/osd:1", Args: []string{"--x=" + padding}}
	return measure.PausedDeployment(metav1.ObjectMeta{Labels: labels}, container)
}

// monService returns a headless Service, because the range of ClusterIPs can be too small.
func monService(i int, _ string) client.Object {
	return &corev1.Service{
		Labels: map[string]string{"app": "rook-ceph-mon", "mon": strconv.Itoa(i)},
		Spec:   corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Ports: []corev1.ServicePort{{Port: 3300}}},
	}
}

// createUnnamed creates objects of a kind in the unnamed namespace. Their names begin with the prefix, so a list has
// them one after the other.
func createUnnamed(ctx context.Context, c client.Client, kind watchedKind, prefix string, count, size int) error {
	padding := strings.Repeat("x", size)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(foreignWriters)
	for i := range count {
		group.Go(func() error {
			object := kind.object(i, padding)
			object.SetNamespace(unnamedNamespace)
			object.SetName(fmt.Sprintf("%s-%d", prefix, i))
			return c.Create(ctx, object)
		})
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("create %s in namespace %s: %w", kind.name, unnamedNamespace, err)
	}
	return nil
}
