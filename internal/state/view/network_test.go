package view_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestSettingsInOtherObjectsAreFound(t *testing.T) {
	operator := func(namespace string) client.Object {
		return &appsv1.Deployment{
			Namespace: namespace, Name: "rook-ceph-operator",
			Labels: map[string]string{"operator": "rook", "storage-backend": "ceph"},
		}
	}
	configMap := func(namespace, name, key, value string) client.Object {
		return &corev1.ConfigMap{
			Namespace: namespace, Name: name, Data: map[string]string{key: value},
		}
	}
	enforced := func(namespace string) client.Object {
		return configMap(namespace, "rook-ceph-operator-config", "ROOK_ENFORCE_HOST_NETWORK", "true")
	}
	service := &corev1.Service{
		Namespace: namespace, Name: "rook-ceph-mon-a", Labels: map[string]string{"app": "rook-ceph-mon"},
	}
	service.Spec.ClusterIP = "fd00:96::a"
	ofOperator := &corev1.Service{
		Namespace: namespace, Name: "rook-ceph-mon-a", Labels: map[string]string{
			"app": "rook-ceph-mon", "rook.io/operator-namespace": "rook-system",
		},
	}
	ofOperator.Spec.Selector = map[string]string{
		"app": "rook-ceph-mon", "ceph_daemon_id": "a", "mon": "a", "mon_cluster": namespace, "rook_cluster": namespace,
	}
	ofOperator.Spec.Ports = []corev1.ServicePort{
		{Port: 3300, TargetPort: intstr.FromInt32(3300), Protocol: corev1.ProtocolTCP},
	}

	for name, c := range map[string]struct {
		objects []client.Object
		want    string
	}{
		"none": {nil, ""},
		"operator beside the CephCluster": {
			[]client.Object{operator(namespace), operator("other"), enforced(namespace)}, "host network",
		},
		"operator in another namespace": {
			[]client.Object{ofOperator, operator("rook-system"), enforced("rook-system")}, "host network",
		},
		"operator in another enabled namespace": {
			[]client.Object{namespaceObject("rook-system", "true"), operator("rook-system"), enforced("rook-system")},
			"host network",
		},
		"operator that only a mon names": {
			[]client.Object{mon("192.168.0.1", true), operator("rook-system"), enforced("rook-system")}, "host network",
		},
		"operators of other clusters": {
			[]client.Object{
				namespaceObject("one", "true"), operator("one"), enforced("one"), namespaceObject("two", "true"),
				operator("two"),
			}, "",
		},
		"a Deployment of a tenant": {[]client.Object{operator("tenant"), enforced("tenant")}, ""},
		"another operator": {
			[]client.Object{operator(namespace), operator("other"), enforced("other")}, "",
		},
		"operator without its usual label": {[]client.Object{enforced(namespace)}, "host network"},
		"configuration of Ceph": {
			[]client.Object{configMap(namespace, "rook-config-override", "config", "[osd]\nms_bind_port_min = 6900")},
			"don't listen on ports 6800 and 6801",
		},
		"configuration of another CephCluster": {
			[]client.Object{configMap("other", "rook-config-override", "config", "[osd]\nms_bind_port_min = 6900")}, "",
		},
		"IPv6 is the first family": {[]client.Object{service}, "listen on IPv6"},
	} {
		t.Run(name, func(t *testing.T) {
			stored := newClient(t, append(c.objects, cluster("my-cluster"))...)
			v := fixture.View(view.Readers{Cached: stored, Live: stored, Operators: stored, Overrides: stored},
				everything())
			found, err := v.Cluster(t.Context(), namespace)
			require.NoError(t, err)
			snapshot, err := v.Snapshot(t.Context(), namespace)
			require.NoError(t, err)
			for _, of := range []*inventory.Cluster{found, snapshot.Cluster} {
				require.Equal(t, c.want == "", of.Unsupported().Code == "")
				require.Contains(t, of.Unsupported().Explanation(), c.want)
			}
		})
	}
}

func TestClusterWithGlobalIPsStaysSupportedAfterItsNetworkChanged(t *testing.T) {
	settings := &corev1.ConfigMap{
		Namespace: namespace, Name: "rook-config-override",
		Data: map[string]string{"config": "cluster_network = 192.168.200.0/24"},
	}
	ip := netip.MustParseAddr("242.0.0.1")
	for name, c := range map[string]struct {
		mon  inventory.Record
		want reason.Code
	}{
		"a created mon": {inventory.Record{GlobalIP: ip, Advertised: ip}, ""},
		"a new mon":     {inventory.Record{GlobalIP: ip, New: true}, reason.NetworkUnsupported},
	} {
		t.Run(name, func(t *testing.T) {
			stored := newClient(t, cluster("my-cluster"), settings,
				recorded(namespace, map[string]inventory.Record{"rook-ceph-mon-a": c.mon}))
			found, err := fixture.View(view.Readers{Cached: stored, Live: stored, Overrides: stored}, everything()).
				Cluster(t.Context(), namespace)
			require.NoError(t, err)
			require.Equal(t, c.want, found.Unsupported().Code)
			require.Equal(t, reason.NetworkUnsupported, found.NetworkProblem().Code, "it is reported")
		})
	}
}

func TestClusterWithGlobalIPsStaysSupportedUnderAnOldRook(t *testing.T) {
	ip := netip.MustParseAddr("242.0.0.1")
	for name, c := range map[string]struct {
		address string
		mon     inventory.Record
		want    reason.Code
	}{
		"a mon at its global IP": {"242.0.0.1", inventory.Record{GlobalIP: ip, Advertised: ip}, ""},
		"a mon at its ClusterIP": {"10.96.0.1", inventory.Record{}, reason.VersionTooOld},
	} {
		t.Run(name, func(t *testing.T) {
			old := deployment("rook-ceph-mon-a", c.address)
			old.Labels[rook.RookVersionLabel] = "v1.18.8"
			found, err := viewOf(t, cluster("my-cluster"), old,
				recorded(namespace, map[string]inventory.Record{"rook-ceph-mon-a": c.mon})).
				Cluster(t.Context(), namespace)
			require.NoError(t, err)
			require.Equal(t, c.want, found.Unsupported().Code)
			require.Equal(t, reason.VersionTooOld, found.ReleaseProblem().Code, "it is reported")
		})
	}
}

// mon returns the Deployment of mon a, whose operator runs in namespace rook-system.
func mon(address string, hostNetwork bool) *appsv1.Deployment {
	d := &appsv1.Deployment{
		Namespace: namespace, Name: "rook-ceph-mon-a",
		Labels: map[string]string{
			"app": "rook-ceph-mon", "ceph_daemon_type": "mon", "ceph_daemon_id": "a",
			"rook.io/operator-namespace": "rook-system",
		},
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(inventory.Cluster{Name: "my-cluster"})},
	}
	d.Spec.Template.Spec = corev1.PodSpec{
		HostNetwork: hostNetwork,
		Containers:  []corev1.Container{{Name: "mon", Args: []string{"--public-addr=" + address}}},
	}
	return inventory.TrimDeployment(d)
}

func TestDeploymentsShowThatAClusterHasGlobalIPs(t *testing.T) {
	settings := &corev1.ConfigMap{
		Namespace: namespace, Name: "rook-config-override",
		Data: map[string]string{"config": "cluster_network = 192.168.200.0/24"},
	}
	service := &corev1.Service{
		Namespace: namespace, Name: "rook-ceph-mon-a", Labels: map[string]string{"app": "rook-ceph-mon"},
	}
	service.Spec.ClusterIP = "10.96.0.1"
	global := []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
	for name, c := range map[string]struct {
		objects []client.Object
		ranges  []netip.Prefix
		want    bool
	}{
		"a mon in the range, without a Service":  {[]client.Object{mon("242.0.0.1", false)}, global, true},
		"a mon that is not at its ClusterIP":     {[]client.Object{mon("242.0.0.1", false), service}, nil, true},
		"a mon at its ClusterIP":                 {[]client.Object{mon("10.96.0.1", false), service}, nil, false},
		"a mon at an earlier ClusterIP":          {[]client.Object{mon("10.96.0.9", false), service}, global, false},
		"a mon on the host network":              {[]client.Object{mon("192.168.0.1", true), service}, nil, false},
		"a mon without a Service, and no ranges": {[]client.Object{mon("10.96.0.1", false)}, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			stored := newClient(t, append(c.objects, cluster("my-cluster"), settings)...)
			v := fixture.View(view.Readers{Cached: stored, Live: stored, Overrides: stored}, everything())
			v.SetProvider(
				mcs.New(resolver.Clients{Cached: stored, Installed: everything()}, mcs.Options{GlobalCIDRs: c.ranges}))
			found, err := v.Cluster(t.Context(), namespace)
			require.NoError(t, err)
			require.Equal(t, c.want, found.Unsupported().Code == "", "no status is stored")
		})
	}
}
