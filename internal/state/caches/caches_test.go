package caches

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// fieldsOf returns the paths of all fields of the object, without list indices.
func fieldsOf(t *testing.T, object any) []string {
	t.Helper()
	raw, err := json.Marshal(object)
	require.NoError(t, err)
	var content any
	require.NoError(t, json.Unmarshal(raw, &content))
	found := map[string]bool{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, child := range v {
				walk(path+"."+strings.TrimPrefix(key, "rook-clusterset.io/"), child)
			}
		case []any:
			for _, child := range v {
				walk(path+"[]", child)
			}
		case nil:
		default:
			found[strings.TrimPrefix(path, ".")] = true
		}
	}
	walk("", content)
	return slices.Sorted(maps.Keys(found))
}

// ofOthers are objects of other projects, with fields that are not read.
var ofOthers = map[string]string{
	"CephCluster": `
apiVersion: ceph.rook.io/v1
kind: CephCluster
metadata: {name: c, namespace: ns, uid: u, resourceVersion: "1", creationTimestamp: "2026-01-01T00:00:00Z",
  labels: {a: b, ceph.rook.io/do-not-reconcile: "true", do_not_reconcile: "true"}, annotations: {a: b}}
spec: {dataDirHostPath: /var/lib/rook, mon: {count: 3, allowMultiplePerNode: false},
  cleanupPolicy: {confirmation: yes-really-destroy-data, allowUninstallWithVolumes: false},
  healthCheck: {daemonHealth: {mon: {timeout: 20m}, osd: {interval: 60s}}},
  network: {provider: host, ipFamily: IPv4, connections: {requireMsgr2: true}}, external: {enable: false},
  cephConfig: {global: {cluster_network: n, debug_ms: "1"}, mds: {cluster_network: n}},
  annotations: {osd: {k8s.v1.cni.cncf.io/networks: n, a: b}}}
status: {phase: Ready, version: {version: 18.2.7-0, image: i}, ceph: {health: HEALTH_WARN,
  lastChecked: "2026-01-01T00:00:00Z", details: {MON_DOWN: {severity: HEALTH_WARN}},
  versions: {mon: {v: 3}, osd: {v: 3}}, capacity: {bytesTotal: 1}}}`,
	"ServiceExport": `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceExport
metadata:
  name: rook-ceph-mon-a
  namespace: ns
  uid: u
  resourceVersion: "1"
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels: {app.kubernetes.io/managed-by: rook-clusterset, a: b}
  annotations:
    a: b
  ownerReferences: [{apiVersion: ceph.rook.io/v1, kind: CephCluster, name: c, uid: u}]
status:
  conditions:
  - {type: Valid, status: "False", reason: NoService, message: m, lastTransitionTime: "2026-01-01T00:00:00Z",
      observedGeneration: 1}
  - {type: Other, status: "False", reason: Pending, message: m, lastTransitionTime: "2026-01-01T00:00:00Z"}
  - {type: Ready, status: "False", reason: Pending, message: m, lastTransitionTime: "2026-01-01T00:00:00Z"}
  - {type: Conflict, status: "True", reason: PortConflict, message: m, lastTransitionTime: "2026-01-01T00:00:00Z"}`,
	"CephClusterAddresses": `
apiVersion: rook-clusterset.io/v1alpha1
kind: CephClusterAddresses
metadata: {name: c, namespace: ns, uid: u, resourceVersion: "1", annotations: {a: b}, finalizers: [f]}
status: {namespaceUID: u, total: 1, daemons: {osd-7: 242.0.0.9}}`,
	"ServiceImport": `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata: {name: i, namespace: ns, uid: u, resourceVersion: "1", labels: {multicluster.kubernetes.io/service-name: s},
  annotations: {a: b}}
spec: {ips: [242.0.0.1], ports: [{port: 6789}], type: ClusterSetIP}
status: {clusters: [{cluster: c}], conditions: [{type: Ready}]}`,
	"GlobalIngressIP": `
apiVersion: submariner.io/v1
kind: GlobalIngressIP
metadata: {name: i, namespace: ns, uid: u, resourceVersion: "1", annotations: {a: b}, finalizers: [f]}
spec: {target: ClusterIPService, serviceRef: {name: s}}
status: {allocatedIP: 242.0.0.1, conditions: [{type: Allocated, status: "False"}]}`,
	"Cluster": `
apiVersion: submariner.io/v1
kind: Cluster
metadata: {name: i, namespace: ns, uid: u, resourceVersion: "1"}
spec: {cluster_id: c, global_cidr: [242.0.0.0/16], service_cidr: [10.96.0.0/16]}`,
	"MonMove": `
apiVersion: rook-clusterset.io/v1alpha1
kind: MonMove
metadata: {name: current, namespace: ns, uid: u, resourceVersion: "1", annotations: {big: big}}
spec: {mon: a, from: 10.96.0.1, to: 242.0.0.1}`,
	"ClusterProperty": `
apiVersion: about.k8s.io/v1beta1
kind: ClusterProperty
metadata: {name: i, uid: u, resourceVersion: "1"}
spec: {value: c}`,
}

func TestCachesKeepOnlyTheFieldsOfCustomResourcesThatAreRead(t *testing.T) {
	identity := []string{
		"apiVersion", "kind", "metadata.name", "metadata.namespace", "metadata.resourceVersion", "metadata.uid",
	}
	wanted := Kinds(mcs.Kinds(mcs.DefaultSubmarinerNamespace))
	transform := Options(wanted, nil, "rook-clusterset").DefaultTransform
	seen := map[string]bool{}
	for kind, more := range map[string][]string{
		"CephCluster": {
			"metadata.creationTimestamp", "metadata.labels.ceph.rook.io/do-not-reconcile",
			"spec.annotations.osd.k8s.v1.cni.cncf.io/networks", "spec.cephConfig.global.cluster_network",
			"spec.external.enable", "spec.cleanupPolicy.confirmation", "spec.dataDirHostPath",
			"metadata.labels.do_not_reconcile",
			"spec.healthCheck.daemonHealth.mon.timeout", "spec.mon.count", "spec.network.connections.requireMsgr2",
			"spec.network.ipFamily", "spec.network.provider", "status.ceph.details.MON_DOWN.severity",
			"status.ceph.health",
			"status.ceph.lastChecked", "status.ceph.versions.mon.v", "status.phase", "status.version.version",
		},
		"ServiceExport": {
			"metadata.creationTimestamp", "metadata.labels.app.kubernetes.io/managed-by",
			"metadata.ownerReferences[].apiVersion",
			"metadata.ownerReferences[].kind", "metadata.ownerReferences[].name", "metadata.ownerReferences[].uid",
			"status.conditions[].message", "status.conditions[].reason", "status.conditions[].status",
			"status.conditions[].type",
		},
		"CephClusterAddresses": {"status.daemons.osd-7", "status.namespaceUID", "status.total"},
		"ServiceImport":        {"spec.ips[]", "status.clusters[].cluster"},
		"GlobalIngressIP": {
			"spec.serviceRef.name", "status.allocatedIP", "status.conditions[].status", "status.conditions[].type",
		},
		"Cluster":         {"spec.cluster_id", "spec.global_cidr[]"},
		"ClusterProperty": {"spec.value"},
		"MonMove":         {"spec.from", "spec.mon", "spec.to"},
	} {
		full := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(ofOthers[kind]), &full.Object))
		kept, err := transform(full)
		require.NoError(t, err)
		want := append(slices.Clone(identity), more...)
		if kind == "ClusterProperty" {
			want = slices.DeleteFunc(want, func(f string) bool { return f == "metadata.namespace" })
		}
		slices.Sort(want)
		require.Equal(t, want, fieldsOf(t, kept), kind)
		seen[kind] = true
	}
	for _, kind := range wanted {
		require.True(t, seen[kind.Kind], "add the cached fields of %s to this test", kind.Kind)
	}
}

func TestCachesKeepOnlyTheFieldsOfBuiltInKindsThatAreRead(t *testing.T) {
	crd := &apiextensionsv1.CustomResourceDefinition{
		Name: "n", Annotations: map[string]string{"big": "yes"},
	}
	crd.Spec.Versions = []apiextensionsv1.CustomResourceDefinitionVersion{
		{
			Name: "v1", Served: true,
			Schema: &apiextensionsv1.CustomResourceValidation{
				OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object"},
			},
		},
	}
	crd.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{
		{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue, Message: "long"},
		{Type: apiextensionsv1.NamesAccepted},
	}
	namespace := &corev1.Namespace{
		Name: "n", Annotations: map[string]string{"big": "yes"},
		Labels: map[string]string{"team": "storage", v1alpha1.EnabledLabel: "true"},
	}
	require.Equal(t, []string{"metadata.labels.enabled", "metadata.name"}, fieldsOf(t, trimNamespace(namespace)))
	namespace.Annotations[v1alpha1.MigrateLabel] = "pause"
	require.Equal(t,
		[]string{"metadata.annotations.migrate", "metadata.labels.enabled", "metadata.name"},
		fieldsOf(t, trimNamespace(namespace)))
	namespace.Labels[v1alpha1.CephFSLabel], namespace.Labels[v1alpha1.MgrLabel] = "true", "true"
	require.Equal(t, []rook.Type{rook.MDS, rook.Mgr}, settings.Read(trimNamespace(namespace)).Types)
	kept := trimDefinition(crd)
	require.Nil(t, kept.Spec.Versions[0].Schema)
	require.Empty(t, kept.Annotations)
	require.Len(t, kept.Status.Conditions, 1)
	require.Empty(t, kept.Status.Conditions[0].Message)

	options := Options(nil, nil, "rook-clusterset")
	require.True(t, options.ReaderFailOnMissingInformer, "a read must not start another watch")
	require.True(t, PreparedOptions(nil).ReaderFailOnMissingInformer)
	for object, by := range options.ByObject {
		require.NotNil(t, by.Transform, "%T", object)
	}
}

func TestObjectsOfDaemonsAreOnlyCachedInNamedNamespaces(t *testing.T) {
	named := []string{"a", "b"}
	var limited []string
	for _, options := range []cache.Options{
		Options(nil, named, "rook-clusterset"), PreparedOptions(named), OverrideOptions(named), PeerTokenOptions(named),
	} {
		for object, by := range options.ByObject {
			if slices.Equal(named, slices.Sorted(maps.Keys(by.Namespaces))) {
				limited = append(limited, reflect.TypeOf(object).Elem().Name())
			}
		}
	}
	require.ElementsMatch(t,
		[]string{"Deployment", "Service", "RoleBinding", "ConfigMap", "ConfigMap", "ConfigMap", "ConfigMap"}, limited)
}
