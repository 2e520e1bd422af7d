package status

import (
	"bytes"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// setup is what an admin has written in the namespace rook-ceph. The zero value is enabled, and has one mon at its
// ClusterIP.
type setup struct {
	// spec has the fields of the CephCluster's spec in YAML, and override is the ceph.conf.
	spec, override string
	operator       map[string]string
	// label is the value of the enabled label if that isn't true, or "none".
	label       string
	annotations map[string]string
	rook, ceph  string
	cephFS      bool
	isNew       bool
	isMigrated  bool
	isDeleted   bool
	more        []client.Object
}

func (s setup) connect(t *testing.T) cluster.Connection {
	t.Helper()
	const namespace = "rook-ceph"
	mon := plugintest.Mon{Advertised: clusterIP, Listed: clusterIP}
	if s.isMigrated {
		mon = plugintest.Mon{Export: plugintest.Exported(nil), Valid: "True", Advertised: globalIP, Listed: globalIP}
	}
	if s.isNew {
		mon = plugintest.Mon{}
	}
	c := withGlobalnet(t, mon, "", append([]client.Object{
		&corev1.ConfigMap{Namespace: namespace, Name: rook.OverrideName, Data: map[string]string{"config": s.override}},
		&corev1.ConfigMap{Namespace: namespace, Name: rook.OperatorConfigName, Data: s.operator},
		&corev1.Service{
			Namespace: namespace, Name: "rook-ceph-mon-a",
			Labels: map[string]string{rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a"},
			Spec:   corev1.ServiceSpec{ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}},
		},
	}, s.more...)...)
	update := func(object client.Object, edit func()) {
		require.NoError(t, c.Get(t.Context(), client.ObjectKeyFromObject(object), object))
		edit()
		require.NoError(t, c.Update(t.Context(), object))
	}
	own := &corev1.Namespace{Name: namespace}
	update(own, func() {
		own.Annotations = s.annotations
		if s.cephFS {
			own.Labels[v1alpha1.CephFSLabel] = "true"
		}
		if s.label == "none" {
			delete(own.Labels, v1alpha1.EnabledLabel)
		} else if s.label != "" {
			own.Labels[v1alpha1.EnabledLabel] = s.label
		}
	})
	cephCluster := kube.Named(kube.CephCluster.WithVersion("v1"), namespace, "my-cluster")
	update(cephCluster, func() {
		var content map[string]any
		require.NoError(t, yaml.Unmarshal([]byte("spec: {"+s.spec+"}"), &content))
		maps.Copy(cephCluster.Object, content)
		require.NoError(t, unstructured.SetNestedField(cephCluster.Object, s.ceph, "status", "version", "version"))
		cephCluster.SetFinalizers([]string{"cephcluster.ceph.rook.io"})
	})
	if s.isDeleted {
		require.NoError(t, c.Delete(t.Context(), cephCluster))
	}
	if d := (&appsv1.Deployment{Namespace: namespace, Name: "rook-ceph-mon-a"}); s.rook != "" {
		update(d, func() { d.Labels[rook.RookVersionLabel] = s.rook })
	}
	c.Namespace = namespace
	return c
}

// answers are what the commands say about a setup.
type answers struct {
	planned
	plan, status string
}

func (s setup) ask(t *testing.T) answers {
	t.Helper()
	plans, err := readPlans(t.Context(), s.connect(t))
	require.NoError(t, err)
	var plan bytes.Buffer
	require.NoError(t, printPlans(&plan, plugintest.OutputFlags(""), plans))
	status := printed(t, newStatusForm(lookedAt, []health.Diagnosis{plans[0].Diagnosis}, nil), "")
	return answers{plans[0], output.OneLine(plan.String()), output.OneLine(status)}
}

func (a answers) problem() reason.Reason {
	if skip := a.Cluster.SkipReason(); skip.Code != "" || len(a.ClusterProblems()) == 0 {
		return skip
	}
	return a.ClusterProblems()[0]
}

const (
	onHost    = "network: {provider: host}"
	withoutID = "network: {multiClusterService: {enabled: true}}"
	withID    = "network: {multiClusterService: {enabled: true, clusterID: east}}"
)

// skipCase is a setup with a problem. fixes has the setup that results from following each part of the printed remedy.
type skipCase struct {
	before setup
	says   string
	fixes  map[string]setup
}

func skipCases() []skipCase {
	enforced := map[string]string{"ROOK_ENFORCE_HOST_NETWORK": "true"}
	const disable = "Set the rook-clusterset.io/enabled label of the namespace to false, and run connect"
	const multus, mdsPorts = "network: {provider: multus}", "[mds]\nms_bind_port_min = 6900\n"
	return []skipCase{
		{setup{spec: onHost}, "its daemons use the host network: spec.network.provider", map[string]setup{
			disable: {spec: onHost, label: "false"}, "remove that setting from the CephCluster": {},
		}},
		{setup{operator: enforced}, "on the host network: ROOK_ENFORCE_HOST_NETWORK in ConfigMap", map[string]setup{
			disable: {operator: enforced, label: "false"}, "remove that setting from the operator": {},
		}},
		{setup{spec: onHost, isMigrated: true}, "the host network was turned on after", map[string]setup{
			"Remove that setting again": {isMigrated: true},
		}},
		{setup{spec: multus}, "its daemons use Multus networks", map[string]setup{
			disable: {spec: multus, label: "false"}, "remove that setting from the CephCluster": {},
		}},
		{
			setup{spec: "network: {addressRanges: {public: [10.0.0.0/8]}}"},
			"spec.network.addressRanges.public",
			map[string]setup{"Remove that setting from the CephCluster": {}},
		},
		{
			setup{override: "[global]\ncluster_network = 10.0.0.0/8\n"},
			"cluster_network in [global] of ConfigMap rook-ceph/rook-config-override",
			map[string]setup{"Remove that option, so that the OSDs replicate": {override: "[global]\n"}},
		},
		{
			setup{spec: "cephConfig: {osd: {public_addr: 10.0.0.1}}", isNew: true},
			"public_addr in spec.cephConfig.osd",
			map[string]setup{"also delete it with ceph config rm": {isNew: true}},
		},
		{setup{override: "[osd]\nms_bind_port_min = 6900\n"}, "its OSDs don't listen on ports", map[string]setup{
			"Remove that option, so that the OSDs use these ports": {},
		}},
		{setup{override: mdsPorts, cephFS: true}, "each mds keeps its pod IP", map[string]setup{
			"Remove that option": {cephFS: true}, "stop asking for global IPs": {override: mdsPorts},
		}},
		{setup{spec: "network: {ipFamily: IPv6}"}, "its daemons listen on IPv6", map[string]setup{
			"Give the namespace an IPv6 range": {
				spec:        "network: {ipFamily: IPv6}",
				annotations: map[string]string{v1alpha1.CIDRAnnotation: "fd00:1::/112"},
			},
		}},
		{setup{rook: "v1.17.9"}, "can't be paused during a migration: Rook v1.17.9", map[string]setup{
			"Upgrade Rook to 1.18.9": {rook: "v1.18.9"},
		}},
		{setup{ceph: "17.2.5-0"}, "can't advertise a global IP: Ceph 17.2.5-0", map[string]setup{
			"Upgrade Ceph to 17.2.6": {ceph: "17.2.6-0"},
		}},
		{setup{spec: withID, isNew: true}, "still gets its global IPs from Rook's", map[string]setup{
			"set spec.network.multiClusterService.enabled to false": {isNew: true},
			"set the rook-clusterset.io/enabled label of the namespace to false": {
				spec: withID, isNew: true, label: "false",
			},
		}},
		{setup{spec: withoutID, isNew: true, label: "none"}, "Rook never creates a mon", map[string]setup{
			"first enable the namespace, and then set spec.network.multiClusterService.enabled to false": {isNew: true},
			"set spec.network.multiClusterService.clusterID": {
				spec: withID, isNew: true, label: "none",
			},
		}},
		// These two need no remedy: one is healthy, and the other ends by itself.
		{before: setup{spec: "external: {enable: true}", isNew: true}, says: "it is external"},
		{before: setup{isDeleted: true}, says: "it is being deleted"},
	}
}

func TestFollowingTheRemedyEndsEachSkip(t *testing.T) {
	var causes []reason.ClusterCause
	for _, c := range skipCases() {
		t.Run(c.says, func(t *testing.T) {
			before := c.before.ask(t)
			causes = append(causes, before.problem().ClusterCause)
			for _, text := range []string{before.plan, before.status} {
				require.Contains(t, text, c.says)
				require.NotContains(t, text, "my-cluster belongs to")
				for remedy := range c.fixes {
					require.Contains(t, text, remedy)
				}
			}
			for remedy, fixed := range c.fixes {
				after := fixed.ask(t)
				require.NotContains(t, after.status, c.says, remedy)
				if after.Enabled {
					require.False(t, after.Diagnosis.IsSkipped, remedy)
				}
			}
		})
	}
	require.Subset(t, causes, reason.ClusterCauses(), "each cause needs a case")
}

func TestAClusterOnTheHostNetworkIsSentToConnect(t *testing.T) {
	for _, s := range []setup{
		{spec: onHost + ", mon: {count: 1}", label: "none"},
		{spec: "network: {hostNetwork: true, addressRanges: {public: [10.0.0.0/8]}}", label: "false"},
		{operator: map[string]string{"ROOK_ENFORCE_HOST_NETWORK": "true"}, label: "none", isNew: true},
	} {
		a := s.ask(t)
		for _, text := range []string{a.plan, a.status} {
			require.Contains(t, text, "CephCluster rook-ceph/my-cluster runs on the host network, so it doesn't need "+
				"global IPs if the peer can reach its nodes. Run connect")
		}
		require.NotContains(t, a.plan, "pod IP")
		require.Empty(t, a.planned.plan().Daemons)
		require.NoError(t, planVerdict([]planned{a.planned}))
		require.Equal(t, reason.Healthy, a.Diagnosis.Class)
	}
}

func TestRooksModeWithoutAClusterIDIsNoTakeover(t *testing.T) {
	const problem = "without a clusterID, and in that state Rook never creates a mon"
	for _, label := range []string{"none", "false", ""} {
		for _, isNew := range []bool{true, false} {
			a := setup{spec: withoutID, label: label, isNew: isNew}.ask(t)
			found := check.HealthOutcome([]health.Diagnosis{a.Diagnosis}).Advised().Words
			for _, text := range []string{a.plan, a.status, found} {
				require.Contains(t, text, problem)
				require.Contains(t, text, "global IPs from rook-clusterset")
				require.NotContains(t, text, "leave the setting on")
				require.NotContains(t, text, "gets its global IPs from Rook")
				if isNew {
					require.NotContains(t, text, "restarts each OSD")
				}
			}
			require.Equal(t, 1, codeOf(planVerdict([]planned{a.planned})))
			require.Equal(t, reason.Unhealthy, a.Diagnosis.Class)
		}
	}
}

func TestPlanFailsForAnUnsupportedSettingOfANewCluster(t *testing.T) {
	a := setup{override: "[osd]\ncluster network = 10.0.0.0/8\n", isNew: true, label: "none"}.ask(t)
	require.Contains(t, a.plan, "Remove that option")
	require.Contains(t, a.plan, "Fix the problems above before you enable it")
}
