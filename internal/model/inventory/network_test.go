package inventory_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// requireSkipped asserts that the cluster is skipped because of a setting, or served if the setting is empty.
func requireSkipped(t *testing.T, c inventory.Cluster, setting string) {
	t.Helper()
	skip := c.Unsupported()
	if setting == "" {
		require.Equal(t, reason.Reason{}, skip)
		return
	}
	require.Equal(t, reason.NetworkUnsupported, skip.Code)
	require.Contains(t, skip.Detail, setting)
}

func TestOptionsThatChangeTheNetworkOfDaemons(t *testing.T) {
	for spec, setting := range map[string]string{
		"cephConfig: {global: {cluster_network: 192.168.200.0/24}}": "cluster_network in " +
			"spec.cephConfig.global",
		"cephConfig: {osd: {cluster network: 192.168.200.0/24}}": "cluster network in " +
			"spec.cephConfig.osd",
		"cephConfig: {osd.3: {cluster-addr: 192.168.200.3}}":                   "cluster-addr in spec.cephConfig.osd.3",
		"cephConfig: {mon: {public_addr: 192.168.200.3}}":                      "public_addr in spec.cephConfig.mon",
		"cephConfig: {mgr: {cluster_network: 192.168.200.0/24}}":               "",
		"cephConfig: {global: {public_network: '10.244.0.0/16,242.0.0.0/16'}}": "",
		"cephConfig: {global: {cluster_network: ''}}":                          "",
		"cephConfig: {global: {osd_pool_default_size: '3'}}":                   "",
		"cephConfig: {osd: {ms_bind_port_min: '6900', ms_bind_port_max: '7568'}}": "ms_bind_port_min in " +
			"spec.cephConfig.osd",
		"cephConfig: {'osd/class:ssd': {ms-bind-port-min: '6900'}}": "ms-bind-port-min in " +
			"spec.cephConfig.osd/class:ssd",
		"cephConfig: {'host:node-1': {ms bind port min: '6900'}}": "ms bind port min in " +
			"spec.cephConfig.host:node-1",
		"cephConfig: {osd: {ms_bind_port_min: '6800', ms_bind_port_max: '7300'}}": "",
		"cephConfig: {client: {ms_bind_port_min: '6900'}}":                        "",
		"cephConfig: {mon: {ms_bind_port_min: '6900'}}":                           "",
		"cephConfig: {global: {ms_bind_ipv4: 'false', ms_bind_ipv6: 'true'}}": "ms_bind_ipv4 in " +
			"spec.cephConfig.global",
		"cephConfig: {global: {ms_bind_ipv4: 'true', ms_bind_ipv6: 'true'}}": "",
		"cephConfigFromSecret: {osd: {ms_bind_port_min: {name: s, key: k}}}": "ms_bind_port_min in " +
			"spec.cephConfigFromSecret.osd",
		"annotations: {osd: {k8s.v1.cni.cncf.io/networks: rook-ceph/net}}": "k8s.v1.cni.cncf.io/" +
			"networks in spec.annotations.osd",
		"annotations: {all: {v1.multus-cni.io/default-network: a/b}}": "v1.multus-cni.io/" +
			"default-network in spec.annotations.all",
		"annotations: {mgr: {k8s.v1.cni.cncf.io/networks: rook-ceph/net}}":                     "",
		"annotations: {osd: {cluster-autoscaler.kubernetes.io/safe-to-evict: 'false'}}":        "",
		"annotations: {all: {public-dashboard: a, cluster_network: b, ms_bind_port_min: '1'}}": "",
		"cephConfig: {global: {cluster_name: east, k8s.v1.cni.cncf.io/networks: a}}":           "",
		"annotations: {osd: {team: storage}}":                                                  "",
		"cephConfig: odd, annotations: {osd: odd}":                                             "",
	} {
		t.Run(spec, func(t *testing.T) {
			full := &unstructured.Unstructured{Object: map[string]any{}}
			require.NoError(t, yaml.Unmarshal([]byte("spec: {"+spec+"}"), &full.Object))
			requireSkipped(t, inventory.ReadCluster(full), setting)

			kept := &unstructured.Unstructured{Object: map[string]any{}}
			rook.KeepOptions(kept, full)
			require.Equal(t, inventory.ReadCluster(full), inventory.ReadCluster(kept))
			require.Equal(t, setting == "" && inventory.ReadCluster(full).PublicNetwork == "", len(kept.Object) == 0,
				"only what is read is kept")
		})
	}
}

func TestSettingsInOtherObjectsChangeTheNetworkOfDaemons(t *testing.T) {
	meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "rook-ceph", Name: name} }
	override := func(lines ...string) rook.Settings {
		return rook.Settings{
			Override: &corev1.ConfigMap{
				ObjectMeta: meta("rook-config-override"), Data: map[string]string{"config": strings.Join(lines, "\n")},
			},
		}
	}
	operator := func(env string, config map[string]string) rook.Settings {
		d := &appsv1.Deployment{ObjectMeta: meta("rook-ceph-operator")}
		d.Spec.Template.Spec.Containers = []corev1.Container{
			{
				Env: []corev1.EnvVar{
					{Name: "ROOK_LOG_LEVEL", Value: "true"}, {Name: "ROOK_ENFORCE_HOST_NETWORK", Value: env},
				},
			},
		}
		return rook.Settings{
			Operator: d, OperatorConfig: &corev1.ConfigMap{ObjectMeta: meta("rook-ceph-operator-config"), Data: config},
		}
	}
	service := func(addresses ...string) rook.Settings {
		s := corev1.Service{ObjectMeta: meta("rook-ceph-mon-a")}
		s.Spec.ClusterIP, s.Spec.ClusterIPs = addresses[0], addresses
		return rook.Settings{Services: []corev1.Service{s}}
	}
	enforced := map[string]string{"ROOK_ENFORCE_HOST_NETWORK": "true"}
	for name, c := range map[string]struct {
		settings rook.Settings
		setting  string
	}{
		"none": {rook.Settings{}, ""},

		"port range in ceph.conf": {
			override("[osd]", "ms bind port min = 6900 # ours"),
			"ms bind port min in [osd] of ConfigMap rook-ceph/rook-config-override",
		},
		"port range of other daemons": {
			override("[osd]", "osd_max_backfills = 1", "[client.rgw]", "ms_bind_port_min = 6900"), "",
		},
		"networks in ceph.conf": {
			override("; networks", "[ global ]", "\tcluster-network=\"192.168.200.0/24\""),
			"cluster-network in [global] of ConfigMap rook-ceph/rook-config-override",
		},
		"networks in a comment": {
			override("[global]", "# cluster_network = 192.168.200.0/24", ";public_network = x"), "",
		},
		"a public network": {override("[global]", "public network = 10.244.0.0/16,242.0.0.0/16"), ""},
		"ceph.conf without a section": {
			override("cluster_network = 192.168.200.0/24"),
			"cluster_network in [global] of ConfigMap rook-ceph/rook-config-override",
		},
		"ceph.conf that is not usable": {override("[", "=", "]", "\\"), ""},

		"enforced host network": {
			operator("", enforced), "ROOK_ENFORCE_HOST_NETWORK in ConfigMap rook-ceph/rook-ceph-operator-config",
		},
		"enforced host network in the environment": {
			operator("true", nil), "ROOK_ENFORCE_HOST_NETWORK in Deployment rook-ceph/rook-ceph-operator",
		},
		"the ConfigMap has priority over the environment": {
			operator("true", map[string]string{"ROOK_ENFORCE_HOST_NETWORK": "false"}), "",
		},
		"a value that Rook does not understand": {operator("yes", nil), ""},

		"IPv6 is the first family": {
			service("fd00:96::a", "10.96.0.1"), "Service rook-ceph/rook-ceph-mon-a has the address fd00:96::a",
		},
		"IPv4 is the first family": {service("10.96.0.1", "fd00:96::a"), ""},
		"a headless Service":       {service("None"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			var full, trimmed inventory.Cluster
			full.Add(c.settings)
			requireSkipped(t, full, c.setting)

			kept := c.settings
			if kept.Override != nil {
				kept.Override = rook.TrimSettings(kept.Override)
				require.Equal(t, c.setting == "" && full.PublicNetwork == "", len(kept.Override.Data) == 0,
					"only what is read is kept")
			}
			if kept.Operator != nil {
				kept.Operator, kept.OperatorConfig = rook.TrimOperator(kept.Operator),
					rook.TrimSettings(kept.OperatorConfig)
			}
			trimmed.Add(kept)
			require.Equal(t, full, trimmed)
		})
	}
}

func TestIPv6IsServedWithIPv6GlobalIPs(t *testing.T) {
	c := inventory.Cluster{IPv6: "x", Provider: inventory.Provider{AllowsIPv6: true}}
	requireSkipped(t, c, "")
	c.OSDPorts = "y"
	requireSkipped(t, c, "y")
}

func TestMDSAndMgrWithOtherPortsKeepTheirPodIPs(t *testing.T) {
	for config, want := range map[string]struct{ mds, mgr bool }{
		"[mds]\nms_bind_port_min = 6800":        {true, true},
		"[mds]\nms_bind_port_min = 6900":        {false, true},
		"[mds.myfs-a]\nms bind port min = 6810": {false, true},
		"[mgr]\nms_bind_port_min = 6900":        {true, false},
		"[osd]\nms_bind_port_min = 6900":        {true, true},
		"[global]\nms_bind_port_min = 6900":     {false, false},
	} {
		t.Run(config, func(t *testing.T) {
			c := inventory.Cluster{Settings: settings.Namespace{Types: []rook.Type{rook.MDS, rook.Mgr}}}
			c.Add(rook.Settings{
				Override: rook.TrimSettings(&corev1.ConfigMap{Data: map[string]string{"config": config}}),
			})
			require.Equal(t, want.mds, c.GivesGlobalIPs(rook.MDS))
			require.Equal(t, want.mgr, c.GivesGlobalIPs(rook.Mgr))
			require.Equal(t, want.mds && want.mgr, c.PortProblem().Code == "")
			c.Settings.Types = nil
			require.Empty(t, c.PortProblem(), "the ports of a type that is not enabled do not matter")
		})
	}
}
