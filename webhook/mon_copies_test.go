package webhook

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func cephConfig(members, monHost string) *corev1.Secret {
	return &corev1.Secret{
		APIVersion: "v1", Kind: "Secret",
		Name: rook.ConfigSecretName, Namespace: rookNamespace,
		Data: map[string][]byte{"mon_host": []byte(monHost), "mon_initial_members": []byte(members)},
	}
}

func activeMons(name string, addresses ...string) *discoveryv1.EndpointSlice {
	family := discoveryv1.AddressTypeIPv4
	if name == rook.ActiveMonsIPv6Name {
		family = discoveryv1.AddressTypeIPv6
	}
	return &discoveryv1.EndpointSlice{
		APIVersion: "discovery.k8s.io/v1", Kind: "EndpointSlice",
		Name: name, Namespace: rookNamespace,
		AddressType: family,
		Endpoints:   []discoveryv1.Endpoint{{Addresses: addresses}},
	}
}

func csiConfig(text string) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		APIVersion: "v1", Kind: "ConfigMap",
		Name: rook.CSIConfigName, Namespace: operatorNamespace,
		Data: map[string]string{rook.EndpointsCSIKey: text},
	}
}

func cephConnection(name string, monitors ...any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "csi.ceph.io/v1", "kind": "CephConnection",
		"metadata": map[string]any{"name": name, "namespace": operatorNamespace},
		"spec":     map[string]any{"monitors": monitors, "rbdMirrorDaemonCount": int64(1)},
	}}
}

// monsIn returns the path for an object that Rook copies mons into, and these mons as text.
func monsIn(t *testing.T, object client.Object) (path, mons string) {
	t.Helper()
	switch o := object.(type) {
	case *corev1.Secret:
		return CephConfigPath, string(o.Data["mon_host"])
	case *corev1.ConfigMap:
		return CSIConfigPath, o.Data[rook.EndpointsCSIKey]
	case *discoveryv1.EndpointSlice:
		var all []string
		for _, e := range o.Endpoints {
			all = append(all, e.Addresses...)
		}
		return ActiveMonsPath, strings.Join(all, ",")
	case *unstructured.Unstructured:
		monitors, _, err := unstructured.NestedStringSlice(o.Object, "spec", "monitors")
		require.NoError(t, err)
		return CephConnectionPath, strings.Join(monitors, ",")
	}
	require.Fail(t, "the object contains no copy of the mons")
	return "", ""
}

// stored is Rook's mon list, object is the written copy, and want are the mons of the copy after admission.
func TestMonCopies(t *testing.T) {
	const stored = "a=242.1.255.1:6789,b=242.1.255.2:6789"
	skipped := func(w *fakeCluster) { w.cluster.NativeMultiCluster = true }
	for name, tc := range map[string]struct {
		stored string
		world  func(*fakeCluster)
		object client.Object
		want   string
		reason reason.Code
	}{
		"mon_host in the order of mon_initial_members, without a mon out of quorum": {
			stored: "a=242.1.255.1:6789,b=242.1.255.2:6789,c=242.1.255.3:6789",
			object: cephConfig("c,a", "[v2:10.96.0.3:3300,v1:10.96.0.3:6789],[v2:10.96.0.1:3300,v1:10.96.0.1:6789]"),
			want:   "[v2:242.1.255.3:3300,v1:242.1.255.3:6789],[v2:242.1.255.1:3300,v1:242.1.255.1:6789]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with the address that another mon has now": {
			stored: stored,
			object: cephConfig("a,b",
				"[v2:242.1.255.2:3300,v1:242.1.255.2:6789],[v2:10.96.0.2:3300,v1:10.96.0.2:6789]"),
			want:   "[v2:242.1.255.1:3300,v1:242.1.255.1:6789],[v2:242.1.255.2:3300,v1:242.1.255.2:6789]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with msgr2 only and IPv6": {
			stored: "a=242.1.255.1:3300,b=[fd42::2]:6789,c=[fd42::3]:3300",
			object: cephConfig("a,b,c",
				"[v2:10.96.0.1:3300],[v2:[fd00::2]:3300,v1:[fd00::2]:6789],[v2:[fd00::3]:3300]"),
			want:   "[v2:242.1.255.1:3300],[v2:[fd42::2]:3300,v1:[fd42::2]:6789],[v2:[fd42::3]:3300]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with a mon that is not stored": {
			stored: stored,
			object: cephConfig("x,b", "[v2:10.96.0.9:3300,v1:10.96.0.9:6789],[v2:10.96.0.2:3300,v1:10.96.0.2:6789]"),
			want:   "[v2:10.96.0.9:3300,v1:10.96.0.9:6789],[v2:242.1.255.2:3300,v1:242.1.255.2:6789]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with a new mon that waits at its ClusterIP, and an old one that runs there": {
			stored: "a=10.96.0.1:3300,b=10.96.0.2:3300",
			world: func(w *fakeCluster) {
				a, b := createdMon("10.96.0.1", "10.96.0.1"), newMon(ready("242.1.255.2"), "10.96.0.2")
				a.Export = ready("242.1.255.1")
				w.mons["a"], w.mons["b"] = a, b
			},
			object: cephConfig("a,b", "[v2:10.96.0.1:3300],[v2:10.96.0.2:3300]"),
			want:   "[v2:10.96.0.1:3300],[v2:242.1.255.2:3300]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with an external mon": {
			stored: "a=242.1.255.1:6789,vm=192.168.10.5:3300",
			object: cephConfig("vm,a", "[v2:192.168.10.5:3300],[v2:10.96.0.1:3300,v1:10.96.0.1:6789]"),
			want:   "[v2:192.168.10.5:3300],[v2:242.1.255.1:3300,v1:242.1.255.1:6789]",
			reason: reason.EndpointsCorrected,
		},
		"mon_host with the stored addresses": {
			stored: stored, object: cephConfig("b", "[v2:242.1.255.2:3300,v1:242.1.255.2:6789]"),
			want: "[v2:242.1.255.2:3300,v1:242.1.255.2:6789]", reason: reason.AlreadyRight,
		},
		"mon_host with fewer mons than mon_initial_members": {
			stored: stored, object: cephConfig("a,b", "[v2:10.96.0.1:3300]"), want: "[v2:10.96.0.1:3300]",
			reason: reason.AlreadyRight,
		},
		"mon_host before the first mon": {stored: stored, object: cephConfig("", ""), reason: reason.AlreadyRight},
		"mon_host of a skipped CephCluster": {
			stored: stored, world: skipped, object: cephConfig("a", "[v2:10.96.0.1:3300]"), want: "[v2:10.96.0.1:3300]",
			reason: reason.AlreadyRight,
		},

		"EndpointSlice without a new mon": {
			stored: stored + ",c=[fd42::3]:6789", object: activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1"),
			want: "242.1.255.1,242.1.255.2", reason: reason.EndpointsCorrected,
		},
		"EndpointSlice for IPv6": {
			stored: stored + ",c=[fd42::3]:6789", object: activeMons(rook.ActiveMonsIPv6Name, "fd00::3"),
			want: "fd42::3", reason: reason.EndpointsCorrected,
		},
		"EndpointSlice for an IP family without mons": {
			stored: stored, object: activeMons(rook.ActiveMonsIPv6Name, "fd00::1", "fd00::2"),
			reason: reason.EndpointsCorrected,
		},
		"EndpointSlice in another order": {
			stored: stored, object: activeMons(rook.ActiveMonsIPv4Name, "242.1.255.2", "242.1.255.1"),
			want: "242.1.255.2,242.1.255.1", reason: reason.AlreadyRight,
		},
		"EndpointSlice when a stored mon is malformed": {
			stored: stored + ",c=", object: activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1", "10.96.0.2", "10.96.0.3"),
			want: "10.96.0.1,10.96.0.2,10.96.0.3", reason: reason.AlreadyRight,
		},
		"EndpointSlice when no mon is stored": {
			object: activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1"), want: "10.96.0.1", reason: reason.AlreadyRight,
		},
		"EndpointSlice of a skipped CephCluster": {
			stored: stored, world: skipped, object: activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1"), want: "10.96.0.1",
			reason: reason.AlreadyRight,
		},

		"CSI config with several CephClusters": {
			stored: stored,
			object: csiConfig(`[ {"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"],"rbd":{"mirrorCount":0}},` +
				`{"clusterID":"a1b2c3","monitors":["10.96.0.1:6789"],"namespace":"rook-ceph"},` +
				`{"clusterID":"rook-operator","monitors":["10.96.0.1:6789"],"namespace":""}, ` +
				`{"clusterID":"disabled","monitors":["10.96.0.1:6789"]} ]`),
			want: `[ {"clusterID":"rook-ceph","monitors":["242.1.255.1:6789","242.1.255.2:6789"],` +
				`"rbd":{"mirrorCount":0}},{"clusterID":"a1b2c3","monitors":["242.1.255.1:6789","242.1.255.2:6789"],` +
				`"namespace":"rook-ceph"},{"clusterID":"rook-operator","monitors":["242.1.255.9:6789"],` +
				`"namespace":""}, {"clusterID":"disabled","monitors":["10.96.0.1:6789"]} ]`,
			reason: reason.EndpointsCorrected,
		},
		"CSI config of a CephCluster that requires msgr2": {
			stored: "a=242.1.255.1:6789,b=[fd42::2]:6789",
			object: csiConfig(`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:3300","[fd00::2]:3300"]}]`),
			want:   `[{"clusterID":"rook-ceph","monitors":["242.1.255.1:3300","[fd42::2]:3300"]}]`,
			reason: reason.EndpointsCorrected,
		},
		"CSI config with the port of Rook 0.9": {
			stored: "a=10.96.0.1:6790,d=242.1.255.4:6789",
			object: csiConfig(`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6790"]}]`),
			want:   `[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6790","242.1.255.4:6789"]}]`,
			reason: reason.EndpointsCorrected,
		},
		"CSI config of a skipped CephCluster": {
			stored: stored, world: skipped,
			object: csiConfig(`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"]}]`),
			want:   `[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"]}]`, reason: reason.AlreadyRight,
		},
		"CSI config without CephClusters": {
			stored: stored, object: csiConfig("[]"), want: "[]", reason: reason.AlreadyRight,
		},
		"CSI config that is null": {
			stored: stored, object: csiConfig("null"), want: "null", reason: reason.AlreadyRight,
		},
		"CSI config with text after the list": {
			stored: stored, object: csiConfig("[]]"), want: "[]]", reason: reason.Malformed,
		},
		"CSI config that is not JSON": {
			stored: stored, object: csiConfig(`["`), want: `["`, reason: reason.Malformed,
		},

		"CephConnection": {
			stored: stored, object: cephConnection(rookNamespace, "10.96.0.1:6789", "242.1.255.2:6789"),
			want: "242.1.255.1:6789,242.1.255.2:6789", reason: reason.EndpointsCorrected,
		},
		"CephConnection of another CephCluster": {
			stored: stored, object: cephConnection(operatorNamespace, "10.96.0.1:3300"), want: "242.1.255.9:3300",
			reason: reason.EndpointsCorrected,
		},
		"CephConnection of a disabled namespace": {
			stored: stored, object: cephConnection("disabled", "10.96.0.1:6789"), want: "10.96.0.1:6789",
			reason: reason.AlreadyRight,
		},
		"CephConnection of a skipped CephCluster": {
			stored: stored, world: skipped, object: cephConnection(rookNamespace, "10.96.0.1:6789"),
			want: "10.96.0.1:6789", reason: reason.AlreadyRight,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.endpoints, w.otherEndpoints = monEndpointsOf(tc.stored), monEndpointsOf("a=242.1.255.9:6789")
			if tc.world != nil {
				tc.world(w)
			}
			s := newStage(t, w, Options{})
			path, _ := monsIn(t, tc.object)
			req := creation(t, tc.object)
			response := s.handle(t.Context(), path, req)
			require.Equal(t, tc.reason, reasonOf(response))
			require.Equal(t, tc.reason == reason.Malformed, len(response.Warnings) > 0)

			admitted := patchedRaw(t, req, response)
			object, _ := tc.object.DeepCopyObject().(client.Object)
			require.NoError(t, json.Unmarshal(admitted, object))
			_, mons := monsIn(t, object)
			require.Equal(t, tc.want, mons)

			req.Object.Raw = admitted
			require.Empty(t, s.handle(t.Context(), path, req).Patch)
		})
	}
}

func TestCSIConfigDoesNotWaitForOtherCephClusters(t *testing.T) {
	for name, tc := range map[string]struct {
		config string
		reads  []string
	}{
		"one of two enabled namespaces": {`[{"clusterID":"rook-ceph","monitors":[]}]`, []string{rookNamespace}},
		"a subvolume group": {
			`[{"clusterID":"5bb6","namespace":"rook-ceph","monitors":[]}]`, []string{rookNamespace},
		},
		"both namespaces": {
			`[{"clusterID":"rook-ceph"},{"clusterID":"rook-operator"}]`, []string{operatorNamespace, rookNamespace},
		},
		"a longer name": {`[{"clusterID":"rook-ceph-external","monitors":[]}]`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			require.True(t,
				newStage(t, w, Options{}).handle(t.Context(), CSIConfigPath, creation(t, csiConfig(tc.config))).Allowed)
			require.Equal(t, tc.reads, w.endpointsReads)
		})
	}
}

func TestCorrectionsKeepUnknownFields(t *testing.T) {
	w := newFakeCluster()
	w.endpoints = monEndpointsOf("a=242.1.255.1:6789")
	w.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
	s := newStage(t, w, Options{})
	for path, object := range map[string]client.Object{
		ActiveMonsPath: activeMons(rook.ActiveMonsIPv4Name, "10.96.0.1"),
		CephConfigPath: cephConfig("a", "[v2:10.96.0.1:3300]"),
		MonServicePath: monService("a", "242.1.255.1"),
		CSIConfigPath:  csiConfig(`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:3300"]}]`),
	} {
		var u unstructured.Unstructured
		require.NoError(t, u.UnmarshalJSON(rawOf(t, object).Raw))
		u.Object["newField"] = map[string]any{"kept": true}
		if endpoints, ok := u.Object["endpoints"].([]any); ok {
			endpoints[0].(map[string]any)["newField"] = "kept"
		}
		req := creation(t, &u)
		response := s.handle(t.Context(), path, req)
		require.NotEmpty(t, response.Patch, path)
		var patched unstructured.Unstructured
		require.NoError(t, patched.UnmarshalJSON(patchedRaw(t, req, response)))
		require.Equal(t, u.Object["newField"], patched.Object["newField"], path)
		if endpoints, ok := patched.Object["endpoints"].([]any); ok {
			require.Equal(t, "kept", endpoints[0].(map[string]any)["newField"])
		}
	}
}
