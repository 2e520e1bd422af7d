package inventory_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

func TestServiceOfAnOSDEqualsThatOfRooksMultiClusterMode(t *testing.T) {
	written := fixture.GoldenNamed(t, "osd-v1.20.6-node").In
	osd, code := rook.Identify(written)
	require.Empty(t, code)
	cluster := inventory.Cluster{Namespace: "rook-ceph", Name: "my-cluster", UID: "uid-1"}
	svc := services.NewClusterIP(osd, cluster)

	require.Equal(t, "rook-ceph-osd-3", svc.Name)
	require.Equal(t, "rook-ceph", svc.Namespace)
	require.Empty(t, svc.OwnerReferences,
		"it is not deleted with the CephCluster, because that would release its address")
	require.Equal(t, v1alpha1.Manager, svc.Labels[v1alpha1.ManagedByLabel])
	for key, value := range svc.Labels {
		if _, mark := v1alpha1.ManagedLabels()[key]; !mark {
			require.Equal(t, written.Labels[key], value, key)
		}
	}
	for key, value := range svc.Spec.Selector {
		require.Equal(t, written.Spec.Template.Labels[key], value, "the pods are selected by %s", key)
	}
	require.Equal(t, corev1.ServiceSpec{
		Type:     corev1.ServiceTypeClusterIP,
		Selector: map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": "3"},
		Ports: []corev1.ServicePort{
			{Name: "osd-port-v1", Port: 6801, TargetPort: intstr.FromInt32(6801), Protocol: corev1.ProtocolTCP},
			{Name: "osd-port-v2", Port: 6800, TargetPort: intstr.FromInt32(6800), Protocol: corev1.ProtocolTCP},
		},
		PublishNotReadyAddresses: true,
	}, svc.Spec)
}

func TestServiceOfAMgrDoesNotWaitForTheLabelOfTheActiveOne(t *testing.T) {
	service := services.NewClusterIP(rook.Daemon{Type: rook.Mgr, ID: "a"}, inventory.Cluster{})
	require.Equal(t, map[string]string{"app": "rook-ceph-mgr", "mgr": "a"}, service.Spec.Selector)
	require.NotEqual(t, "rook-ceph-mgr", service.Labels["app"], "Rook would add mgr_role to the selector")
	require.False(t, service.Spec.PublishNotReadyAddresses)
}

func TestServiceHasTheLabelsAndAnnotationsOfTheNamespace(t *testing.T) {
	const labels, annotations = v1alpha1.ServiceLabelsAnnotation, v1alpha1.ServiceAnnotationsAnnotation
	read := func(ofNamespace map[string]string) settings.Namespace {
		_, kept := settings.TrimMetadata(&metav1.ObjectMeta{Annotations: ofNamespace})
		return settings.Read(&metav1.ObjectMeta{Annotations: kept})
	}
	added := read(map[string]string{labels: `{"owner":"storage"}`, annotations: `{"example.com/contact":"a, b"}`})
	service := services.NewClusterIP(rook.Daemon{Type: rook.OSD, ID: "3"}, inventory.Cluster{Settings: added})
	require.Equal(t, "storage", service.Labels["owner"])
	require.Equal(t, "a, b", service.Annotations["example.com/contact"])

	for name, c := range map[string]struct{ annotation, value, remedy string }{
		"no JSON":  {labels, "owner=storage", `write it like {"owner":"storage"}`},
		"a number": {annotations, `{"a":1}`, "not a JSON object of strings"},
		"a label that we set": {
			labels, `{"app":"storage"}`, "has the key app, which rook-clusterset or Rook sets: remove it",
		},
		"a blank in a label":    {labels, `{"owner":"a b"}`, `owner: Invalid value: "a b"`},
		"a text that is longer": {annotations, `{"a":"` + strings.Repeat("x", 5000) + `"}`, "shorten it"},
	} {
		t.Run(name, func(t *testing.T) {
			invalid := read(map[string]string{c.annotation: c.value}).Problem().Detail
			require.Contains(t, invalid, c.annotation)
			require.Contains(t, invalid, c.remedy)
		})
	}
}

func TestServiceOfAnOSDHasItsConfiguredPorts(t *testing.T) {
	for setting, want := range map[string][]int32{
		"ms_bind_port_min = 6900":  {6801, 6800, 6900, 6901},
		"ms_bind_port_min = 6801":  {6801, 6800, 6802},
		"ms_bind_port_min = 65535": {6801, 6800, 65535},
		"ms_bind_port_min = x":     {6801, 6800},
		"ms_bind_port_max = 7000":  {6801, 6800},
	} {
		t.Run(setting, func(t *testing.T) {
			cluster := inventory.Cluster{HasGlobalIPs: true}
			cluster.Add(
				rook.Settings{Override: &corev1.ConfigMap{Data: map[string]string{"config": "[osd]\n" + setting}}})
			require.Empty(t, cluster.Unsupported())
			var ports []int32
			for _, p := range services.NewClusterIP(rook.Daemon{Type: rook.OSD, ID: "3"}, cluster).Spec.Ports {
				require.Equal(t, p.Port, p.TargetPort.IntVal)
				ports = append(ports, p.Port)
			}
			require.Equal(t, want, ports)
		})
	}
}

func TestServiceOfAMonNeedsItsPortsAndSelector(t *testing.T) {
	port := func(number int32) corev1.ServicePort {
		return corev1.ServicePort{Port: number, TargetPort: intstr.FromInt32(number), Protocol: corev1.ProtocolTCP}
	}
	for name, c := range map[string]struct {
		change func(*corev1.Service)
		port   uint16
		owned  bool
	}{
		"as Rook creates it":                    {func(*corev1.Service) {}, 6789, true},
		"with the port of Rook 0.9":             {func(s *corev1.Service) { s.Spec.Ports[0] = port(6790) }, 6790, true},
		"with that port before the default one": {func(s *corev1.Service) { s.Spec.Ports[0].Port = 6790 }, 6790, true},
		"with only the port of msgr2": {
			func(s *corev1.Service) { s.Spec.Ports = s.Spec.Ports[1:] }, 3300, true,
		},
		"with another port": {func(s *corev1.Service) { s.Spec.Ports = append(s.Spec.Ports, port(22)) }, 0, false},
		"to another port of the pod": {
			func(s *corev1.Service) { s.Spec.Ports[0].TargetPort = intstr.FromInt32(22) }, 0, false,
		},
		"without a port": {func(s *corev1.Service) { s.Spec.Ports = nil }, 0, false},
		"for other pods": {func(s *corev1.Service) { s.Spec.Selector["mon"] = "b" }, 0, false},
		"with another selector": {
			func(s *corev1.Service) { s.Spec.Selector = map[string]string{"app": "evil"} }, 0, false,
		},
		"with another name":            {func(s *corev1.Service) { s.Name = "rook-ceph-mon-b" }, 0, false},
		"owned by another CephCluster": {func(s *corev1.Service) { s.OwnerReferences[0].UID = "another" }, 6789, false},
		"without an owner":             {func(s *corev1.Service) { s.OwnerReferences = nil }, 6789, false},
		"owned by another kind with the same UID": {
			func(s *corev1.Service) { s.OwnerReferences[0].Kind = "Pod" }, 6789, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			service := &corev1.Service{
				Namespace: "rook-ceph", Name: "rook-ceph-mon-a",
				Labels: map[string]string{rook.AppLabel: rook.MonApp},
				OwnerReferences: []metav1.OwnerReference{
					{
						APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster",
						UID: fixture.TheCluster.UID,
					},
				},
				Spec: corev1.ServiceSpec{
					Ports: []corev1.ServicePort{port(6789), port(3300)},
					Selector: map[string]string{
						"app": "rook-ceph-mon", "ceph_daemon_id": "a", "mon": "a", "mon_cluster": "rook-ceph",
						"rook_cluster": "rook-ceph",
					},
				},
			}
			c.change(service)
			require.Equal(t, c.port, rook.MonPort(service))
			require.Equal(t, c.owned, inventory.IsMonServiceOf(service, fixture.TheCluster))
			require.False(t, inventory.IsMonServiceOf(service, inventory.Cluster{Namespace: "rook-ceph"}),
				"an unknown CephCluster is no owner")
		})
	}
}

func TestOwnerReferenceDoesNotBlockDeletion(t *testing.T) {
	ref := inventory.ControlledBy(inventory.Cluster{Name: "c", UID: "u"})
	require.Equal(t, metav1.OwnerReference{
		APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "c", UID: "u", Controller: new(true),
		BlockOwnerDeletion: new(false),
	}, ref)
}
