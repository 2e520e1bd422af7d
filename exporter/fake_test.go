package exporter

import (
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	testNamespace = "rook-ceph"
	testCluster   = "my-cluster"
	testUID       = types.UID("cluster-uid")
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func addr(text string) netip.Addr { return netip.MustParseAddr(text) }

// clusterFacts are the facts of all daemons of a CephCluster, by name.
type clusterFacts struct {
	cluster     inventory.Cluster
	services    map[string]*corev1.Service
	deployments map[string]*appsv1.Deployment
	exports     map[string]resolver.Export
	endpoints   *corev1.ConfigMap
	answers     map[string]resolution
	// prepared is the OSD that Rook will create next.
	prepared string
}

// aCluster returns the facts of a CephCluster without daemons.
func aCluster() clusterFacts {
	return clusterFacts{
		cluster: inventory.Cluster{
			Namespace: testNamespace, Name: testCluster, UID: testUID, CephVersion: "18.2.7-0", RookVersion: "v1.18.9",
			Phase: "Ready",
		},
		services:    map[string]*corev1.Service{},
		deployments: map[string]*appsv1.Deployment{},
		exports:     map[string]resolver.Export{},
	}
}

// of returns the facts of one daemon.
func (c clusterFacts) of(name string) input {
	d := rookDaemon(name)
	in := input{
		now: noon, grace: time.Hour, cluster: c.cluster, daemon: d,
		service: c.services[name], deployment: c.deployments[name], export: c.exports[name],
		listed: monlist.Listed(c.endpoints)[d.ID], endpoints: c.endpoints, prepared: c.prepared == name,
	}
	if answer, asked := c.answers[name]; asked {
		in.resolution = &answer
	}
	return in
}

func rookDaemon(name string) rook.Daemon {
	kind, id, ok := rook.ParseName(name)
	if !ok {
		panic(name)
	}
	return rook.Daemon{Type: kind, ID: id, Namespace: testNamespace, Cluster: testCluster}
}

// monService returns the Service that Rook creates for a mon.
func monService(name, clusterIP string) *corev1.Service {
	_, id, _ := rook.ParseName(name)
	return &corev1.Service{
		Namespace: testNamespace, Name: name, UID: types.UID(name + "-service"), ResourceVersion: "1",
		Labels: map[string]string{rook.AppLabel: rook.MonApp, v1alpha1.ManagedByLabel: "rook-ceph-operator"},
		OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: testCluster, UID: testUID},
		},
		Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeClusterIP, ClusterIP: clusterIP, ClusterIPs: []string{clusterIP},
			Selector: map[string]string{
				"app": "rook-ceph-mon", "ceph_daemon_id": id, "mon": id, "mon_cluster": testNamespace,
				"rook_cluster": testNamespace,
			},
			Ports: []corev1.ServicePort{monPort(6789), monPort(3300)},
		},
	}
}

func monPort(number int32) corev1.ServicePort {
	return corev1.ServicePort{Port: number, TargetPort: intstr.FromInt32(number), Protocol: corev1.ProtocolTCP}
}

// deployment returns the Deployment of a daemon with the fields that the exporter reads.
func deployment(name, publicAddr string) *appsv1.Deployment {
	d := rookDaemon(name)
	labels := map[string]string{
		rook.AppLabel: "rook-ceph-" + string(d.Type), rook.DaemonTypeLabel: string(d.Type), rook.DaemonIDLabel: d.ID,
		v1alpha1.ManagedByLabel: "rook-ceph-operator", rook.RookVersionLabel: "v1.18.9",
	}
	if d.Type == rook.OSD {
		labels[rook.OSDIDLabel] = d.ID
	}
	args := []string{"--id=" + d.ID}
	if publicAddr != "" {
		args = append(args, "--public-addr="+publicAddr)
	}
	return &appsv1.Deployment{
		Namespace: testNamespace, Name: name, UID: types.UID(name + "-deployment"), Labels: labels,
		OwnerReferences: []metav1.OwnerReference{{
			APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: testCluster, UID: testUID,
			Controller: new(true),
		}},
		Spec: appsv1.DeploymentSpec{Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			InitContainers: []corev1.Container{{Name: "init-mon-fs", Command: []string{"ceph-mon"}, Args: args}},
			Containers: []corev1.Container{
				{Name: string(d.Type), Command: []string{"ceph-" + string(d.Type)}, Args: args},
			},
		}}},
	}
}

func endpointsOf(data string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: testNamespace, Name: rook.MonEndpointsName,
		Data: map[string]string{rook.EndpointsDataKey: data},
	}
}

// usedUpTo returns the mon endpoints after Rook has deployed the mon with that number.
func usedUpTo(highest, data string) *corev1.ConfigMap {
	c := endpointsOf(data)
	c.Data[rook.EndpointsMaxMonIDKey] = highest
	return c
}

// known returns a managed export as the cache has it.
func known(name string, change func(*inventory.Export)) resolver.Export {
	e := resolver.Export{
		Exists: true, Managed: true,
		UID:             types.UID(name + "-export"),
		ResourceVersion: "7",
	}
	if change != nil {
		change(&e.Export)
	}
	return e
}

func validExport(e *inventory.Export) { e.Valid = metav1.ConditionTrue }

func resolutionOf(ip string) resolution {
	return resolution{answer: resolver.Answer{IP: addr(ip), Source: "GlobalIngressIP"}}
}

func newExport(gvk schema.GroupVersionKind, daemon rook.Daemon) *unstructured.Unstructured {
	export := kube.Named(gvk, daemon.Namespace, daemon.Name())
	export.SetLabels(v1alpha1.ManagedLabels())
	return export
}
