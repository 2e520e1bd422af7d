package main

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

// added is the live heap of both replicas, in bytes, before and after unrelated objects of one kind were created.
type added struct {
	kind          string
	count         int
	before, after []int64
}

const (
	unrelatedNamespaces = 9
	unrelatedWriters    = 16
)

// addUnrelated creates objects of each kind, a tenth of them in the namespace of Rook.
func addUnrelated(
	ctx context.Context, ceph *measure.Cluster, pair []*controlplane.Replica, count int,
) ([]added, error) {
	before, err := measure.LiveHeaps(ctx, pair...)
	if err != nil {
		return nil, err
	}
	plane, namespaces := ceph.World.Plane, []string{ceph.Namespace}
	for i := range unrelatedNamespaces {
		ns := &corev1.Namespace{}
		ns.Name = "unrelated-" + strconv.Itoa(i)
		if err := plane.Client.Create(ctx, ns); err != nil {
			return nil, fmt.Errorf("create Namespace %s: %w", ns.Name, err)
		}
		namespaces = append(namespaces, ns.Name)
	}
	var all []added
	for _, kind := range []struct {
		name string
		of   func(metav1.ObjectMeta) client.Object
	}{{"Deployments", unrelatedDeployment}, {"Services", unrelatedService}, {"ConfigMaps", unrelatedConfigMap}} {
		err := measure.CreateObjects(ctx, plane, unrelatedWriters, count, func(i int) client.Object {
			name := "app-" + strconv.Itoa(i)
			return kind.of(metav1.ObjectMeta{
				Namespace: namespaces[i%len(namespaces)], Name: name, Labels: map[string]string{"app": name},
			})
		})
		if err != nil {
			return nil, err
		}
		if _, err := measure.WaitIdle(ctx, 0, pair...); err != nil {
			return nil, err
		}
		after, err := measure.LiveHeaps(ctx, pair...)
		if err != nil {
			return nil, err
		}
		all = append(all, added{kind.name, count, before, after})
		before = after
	}
	return all, nil
}

func unrelatedDeployment(meta metav1.ObjectMeta) client.Object {
	return measure.PausedDeployment(meta, corev1.Container{
		Name: "app", Image: "registry.example/app:1", Args: []string{"--verbose", "--name=" + meta.Name},
		Env: []corev1.EnvVar{{Name: "NAME", Value: meta.Name}},
	})
}

// unrelatedService is headless, because the allocation of a ClusterIP takes longer than the rest.
func unrelatedService(meta metav1.ObjectMeta) client.Object {
	return &corev1.Service{
		ObjectMeta: meta,
		Spec: corev1.ServiceSpec{
			ClusterIP: corev1.ClusterIPNone, Ports: []corev1.ServicePort{{Name: "http", Port: 80}},
		},
	}
}

func unrelatedConfigMap(meta metav1.ObjectMeta) client.Object {
	return &corev1.ConfigMap{
		ObjectMeta: meta, Data: map[string]string{"settings": "name: " + meta.Name + "\nverbose: true\n"},
	}
}

func reportUnrelated(r *measure.Report, c cost) {
	rows := [][]string{{"unrelated objects", "leader before, after", "other replica before, after"}}
	for _, a := range c.unrelated {
		row := []string{fmt.Sprintf("%d %s", a.count, a.kind)}
		for i := range a.before {
			row = append(row, measure.Mebibytes(a.before[i])+", "+measure.Mebibytes(a.after[i]))
		}
		rows = append(rows, row)
	}
	r.Table(fmt.Sprintf("Live heap with %d OSDs and unrelated objects", c.osds), rows...)
	for _, a := range c.unrelated {
		grown := max(growth(a, leader), growth(a, other))
		r.CheckLimit(fmt.Sprintf("growth of the live heap for %d unrelated %s", a.count, a.kind), grown, maxAdded, " %")
	}
}

func growth(a added, of int) float64 {
	return 100 * float64(a.after[of]-a.before[of]) / float64(a.before[of])
}
