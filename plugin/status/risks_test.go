package status

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

var apiVersions = map[string]string{
	"Driver": "csi.ceph.io/v1", "OperatorConfig": "csi.ceph.io/v1", "CephConnection": "csi.ceph.io/v1",
	"NetworkFence": "csiaddons.openshift.io/v1alpha1", "StorageClass": "storage.k8s.io/v1",
	"NetworkPolicy": "networking.k8s.io/v1", "CephBlockPool": "ceph.rook.io/v1",
	"ConfigMap": "v1", "Pod": "v1", "PersistentVolume": "v1", "Service": "v1", "Namespace": "v1",
	"PodTemplate": "v1", "ReplicationController": "v1", "Job": "batch/v1", "CronJob": "batch/v1",
	"Deployment": "apps/v1", "StatefulSet": "apps/v1", "ReplicaSet": "apps/v1", "DaemonSet": "apps/v1",
}

// objectsOf parses lines of the form "KIND [NAMESPACE/]NAME FIELDS", where the fields are in YAML.
func objectsOf(t *testing.T, lines ...string) (objects []client.Object) {
	t.Helper()
	for _, line := range lines {
		parts := strings.SplitN(line, " ", 3)
		object := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte("{"+parts[2]+"}"), &object.Object))
		object.SetAPIVersion(apiVersions[parts[0]])
		object.SetKind(parts[0])
		object.SetName(parts[1])
		if namespace, name, isNamespaced := strings.Cut(parts[1], "/"); isNamespaced {
			object.SetNamespace(namespace)
			object.SetName(name)
		}
		objects = append(objects, object)
	}
	return objects
}

// surroundingsOf returns a cluster whose mons are at 10.96.0.1 to 10.96.0.3.
func surroundingsOf(api client.Reader) *surroundings {
	return &surroundings{
		Reader: api, in: runningCluster(), operatorNamespace: "rook-ceph", managerNamespace: "rook-clusterset",
	}
}

func (s *surroundings) allWarnings(t *testing.T) (warnings []string) {
	for _, find := range risks {
		warnings = append(warnings, find(t.Context(), s)...)
	}
	return warnings
}

func TestPlanWarnsOfEachRisk(t *testing.T) {
	const (
		fencesByDefault = "OperatorConfig rook-ceph/config spec: {driverSpecDefaults: {enableFencing: true}}"
		monPod          = "Pod rook-ceph/mon metadata: {labels: {app: rook-ceph-mon}}"
		onlyPods        = "NetworkPolicy rook-ceph/pods spec: {policyTypes: [Ingress], " +
			"ingress: [{from: [{namespaceSelector: {}}]}]}"
	)
	withRange := func(s *surroundings) { s.in.Cluster.Settings.CIDR = "10.200.1.0/24" }
	msgr2 := func(rookVersion, kernel string, port uint16) func(*surroundings) {
		return func(s *surroundings) {
			s.in.Cluster.RequiresMsgr2, s.in.Cluster.RookVersion, s.in.Daemons[0].Port = true, rookVersion, port
			s.in.Nodes, s.in.MoveSupport.IsTooOld = []inventory.Node{{Name: "node1", Kernel: kernel}}, true
		}
	}
	for name, c := range map[string]struct {
		objects []string
		edit    func(*surroundings)
		// want is part of the only warning, or empty if there must be none.
		want string
	}{
		"a driver fences": {
			objects: []string{"Driver rook-ceph/rbd spec: {enableFencing: true, deployCsiAddons: true}"},
			want:    "enableFencing in Driver rook-ceph/rbd",
		},
		"drivers fence by default": {
			objects: []string{fencesByDefault, "Driver rook-ceph/rbd spec: {}"},
			want:    "OperatorConfig rook-ceph/config",
		},
		"the driver opts out": {
			objects: []string{fencesByDefault, "Driver rook-ceph/rbd spec: {enableFencing: false}"},
		},
		"another Ceph's fence": {objects: []string{"Driver other/rbd spec: {enableFencing: true}"}},
		"a fence exists":       {objects: []string{"NetworkFence node1 spec: {}"}, want: "external-clients.md#fencing"},

		"a ceph.conf": {
			objects: []string{`ConfigMap shop/conf data: {ceph.conf: "mon_host = [v2:10.96.0.2:3300]"}`},
			want:    "ConfigMap shop/conf",
		},
		"a static PV": {
			objects: []string{"PersistentVolume old spec: {csi: {volumeAttributes: {monitors: '10.96.0.1:6789'}}}"},
			want:    "PersistentVolume old",
		},
		"a StorageClass": {
			objects: []string{"StorageClass fast parameters: {monitors: rook-ceph-mon-c.rook-ceph.svc}"},
			want:    "StorageClass fast",
		},
		"a second CSI operator": {
			objects: []string{"CephConnection csi/rook-ceph spec: {monitors: ['10.96.0.3:3300']}"},
			want:    "CephConnection csi/rook-ceph",
		},
		"a pod next to the mons": {
			objects: []string{"Pod rook-ceph/backup spec: {containers: [{args: ['-m', 'rook-ceph-mon-a:3300']}]}"},
			want:    "Pod rook-ceph/backup",
		},
		"similar addresses, and objects that Rook maintains": {objects: []string{
			"ConfigMap shop/a data: {a: '10.96.0.10 110.96.0.1 rook-ceph-mon-a.rook-ceph-2 rook-ceph-mon-a:3300'}",
			"CephConnection rook-ceph/rook-ceph spec: {monitors: ['10.96.0.3:3300']}",
			"ConfigMap rook-ceph/rook-ceph-csi-config data: {a: '10.96.0.3:3300'}",
			"Pod rook-ceph/mon metadata: {labels: {ceph_daemon_type: mon}}, spec: {containers: [{args: [10.96.0.1]}]}",
		}},
		"only OSDs remain": {
			objects: []string{
				"ConfigMap shop/a data: {a: 10.96.0.1}", "CephBlockPool rook-ceph/p spec: {mirroring: {enabled: true}}",
			},
			edit: func(s *surroundings) { s.in.Daemons = s.in.Daemons[3:] },
		},
		"a mirrored pool": {
			objects: []string{"CephBlockPool rook-ceph/p spec: {mirroring: {enabled: true}}"}, want: "renew-a-token",
		},

		"a policy for pods alone": {objects: []string{monPod, onlyPods}, want: "reach the mons or OSDs: pods"},
		"another policy admits nodes": {
			objects: []string{monPod, onlyPods, "NetworkPolicy rook-ceph/nodes spec: {policyTypes: [Ingress], " +
				"ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}]}"},
			want: "has NetworkPolicies, so make sure",
		},
		"a policy elsewhere": {objects: []string{"NetworkPolicy shop/deny spec: {policyTypes: [Ingress, Egress]}"}},
		"restricted egress": {
			objects: []string{"NetworkPolicy rook-clusterset/deny spec: {policyTypes: [Egress]}"},
			want:    "NetworkPolicy rook-clusterset/deny",
		},
		"a mesh": {
			objects: []string{"Namespace rook-clusterset metadata: {labels: {istio-injection: enabled}}"},
			want:    "service mesh",
		},

		"a pod in the range": {
			objects: []string{"Pod shop/web status: {podIPs: [{ip: 10.200.1.7}]}"}, edit: withRange,
			want: "Pod shop/web",
		},
		"a Service in the range": {
			objects: []string{"Service shop/web spec: {clusterIP: 10.200.1.7}"}, edit: withRange,
			want: "Service shop/web",
		},
		"a pod outside the range": {
			objects: []string{"Pod shop/web status: {podIPs: [{ip: 10.200.2.7}]}"}, edit: withRange,
		},

		"an old kernel":         {edit: msgr2("v1.21.5", "5.4.0-100-generic", rook.MonPortV2), want: "5.11: node1"},
		"Rook turns msgr1 off":  {edit: msgr2("v1.21.2", "6.12.9+deb13", rook.MonPortV1), want: "restarts every OSD"},
		"Rook leaves msgr1 on":  {edit: msgr2("v1.21.1", "5.11.0", rook.MonPortV1)},
		"a reserved namespace":  {edit: func(s *surroundings) { s.in.Cluster.Namespace = "kube-ceph" }, want: "refuse"},
		"nothing is in the way": {},
	} {
		t.Run(name, func(t *testing.T) {
			s := surroundingsOf(plugintest.Mon{Listed: "10.96.0.1"}.Stored(t, objectsOf(t, c.objects...)...))
			if c.edit != nil {
				c.edit(s)
			}
			warnings := s.allWarnings(t)
			require.NoError(t, errors.Join(s.errs...))
			if c.want == "" {
				require.Empty(t, warnings)
				return
			}
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], c.want)
		})
	}
}

func TestAKindThatCannotBeListedDoesNotHideTheOthers(t *testing.T) {
	stored := plugintest.Mon{}.Stored(t, objectsOf(t, "StorageClass fast parameters: {monitors: 10.96.0.1}")...)
	s := surroundingsOf(interceptor.NewClient(stored, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if list.GetObjectKind().GroupVersionKind().Kind == "ConfigMapList" {
				return apierrors.NewForbidden(schema.GroupResource{Resource: "configmaps"}, "", errors.New("no"))
			}
			return c.List(ctx, list, opts...)
		},
	}))
	require.Contains(t, strings.Join(s.allWarnings(t), " "), "StorageClass fast")
	require.ErrorContains(t, errors.Join(s.errs...), "list the ConfigMap objects")
}

func TestPlanPrintsTheRisks(t *testing.T) {
	a := setup{label: "none", more: objectsOf(t, "Driver rook-ceph/rbd spec: {enableFencing: true}")}.ask(t)
	require.Contains(t, a.plan, "This cluster uses fencing")
}

func TestPlanNamesMonHostInTheOverride(t *testing.T) {
	const override = "[global]\nmon_host = rook-ceph-mon-a.rook-ceph.svc:3300\n"
	a := setup{label: "none", override: override}.ask(t)
	require.Contains(t, a.plan, "mon_host in [global] of ConfigMap rook-ceph/rook-config-override")
	require.Contains(t, a.plan, "Remove that option")
	require.NotContains(t, setup{label: "none"}.ask(t).plan, "mon_host")
}

func TestPlanTakesTheMonTimeoutFromTheOperator(t *testing.T) {
	const spec = "healthCheck: {daemonHealth: {mon: {timeout: 20m}}}"
	require.Equal(t, 20*time.Minute, setup{spec: spec}.ask(t).Failover.Timeout)
	a := setup{spec: spec, operator: map[string]string{rook.MonTimeoutSetting: "45s"}}.ask(t)
	require.Contains(t, a.plan, "set ROOK_MON_OUT_TIMEOUT in ConfigMap rook-ceph/rook-ceph-operator-config to at least")
}

func TestRuleForAnotherPortDoesNotAdmitNodes(t *testing.T) {
	for port, want := range map[int32][]string{9283: {"policy"}, 3300: nil} {
		policy := networkingv1.NetworkPolicy{Name: "policy", Spec: networkingv1.NetworkPolicySpec{
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{
				{Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(port))}}},
			},
		}}
		require.Equal(t, want, policiesAgainstNodes([]networkingv1.NetworkPolicy{policy}, nil))
	}
}

func TestPlanSearchesPodTemplates(t *testing.T) {
	const (
		pod      = "spec: {volumes: [{name: v, cephfs: {monitors: ['10.96.0.1:6789']}}]}"
		template = "spec: {replicas: 0, template: {" + pod + "}}"
		job      = "spec: {template: {" + pod + "}}"
		ownedBy  = "metadata: {ownerReferences: [{controller: true, name: a, kind: "
	)
	for line, isNamed := range map[string]bool{
		"Pod shop/a " + pod:                                 true,
		"PodTemplate shop/a template: {" + pod + "}":        true,
		"Deployment shop/a " + template:                     true,
		"StatefulSet shop/a " + template:                    true,
		"ReplicaSet shop/a " + template:                     true,
		"ReplicationController shop/a " + template:          true,
		"DaemonSet shop/a " + job:                           true,
		"Job shop/a " + job:                                 true,
		"CronJob shop/a spec: {jobTemplate: {" + job + "}}": true,

		"Job shop/a " + ownedBy + "CronJob}]}, " + job:                                    false,
		"ReplicaSet shop/a " + ownedBy + "Deployment}]}, " + template:                     false,
		"Deployment rook-ceph/a metadata: {labels: {ceph_daemon_type: mon}}, " + template: false,
	} {
		object := objectsOf(t, line)[0]
		name := nameOf(object.GetObjectKind().GroupVersionKind().Kind, object)
		warnings := monClientRisks(t.Context(), surroundingsOf(plugintest.Mon{}.Stored(t, object)))
		require.Equal(t, isNamed, strings.Contains(strings.Join(warnings, " "), name), line)
	}
}
