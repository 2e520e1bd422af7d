package monlist_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func dataOf(c *corev1.ConfigMap) string {
	if c == nil {
		return ""
	}
	return c.Data[rook.EndpointsDataKey]
}

func TestFirstEndpoints(t *testing.T) {
	type mons = map[string]inventory.Observed
	a, b := newMonWith("242.0.0.1", "10.96.0.1"), newMonWith("242.0.0.2", "10.96.0.2")
	with := func(m inventory.Observed, change func(*inventory.Observed)) inventory.Observed {
		change(&m)
		return m
	}
	for name, c := range map[string]struct {
		live   *corev1.ConfigMap
		mons   mons
		stored string
	}{
		"the first mon gets its global IP": {endpointsMap(""), mons{"a": a}, "a=242.0.0.1:6789"},
		"a mon with only msgr2 is listed with port 3300": {
			endpointsMap(""), mons{"a": with(a, func(m *inventory.Observed) { m.Port = 3300 })}, "a=242.0.0.1:3300",
		},
		"a wrong entry is replaced": {endpointsMap("a=10.96.0.1:6789"), mons{"a": a}, "a=242.0.0.1:6789"},
		"a mon whose Service has no port of a mon is omitted": {
			endpointsMap(""),
			mons{"a": a, "zz": with(b, func(m *inventory.Observed) { m.Port = 0 })},
			"a=242.0.0.1:6789",
		},
		"a mon whose Service belongs to another CephCluster is omitted": {
			endpointsMap(""), mons{"a": with(a, func(m *inventory.Observed) { m.ServiceOwner = "another" })}, "",
		},
		"a mon whose Service has no owner is omitted": {
			endpointsMap(""), mons{"a": with(a, func(m *inventory.Observed) { m.ServiceOwner = "" })}, "",
		},

		"a mon without a global IP is omitted": {
			endpointsMap(""),
			mons{"a": a, "b": with(b, func(m *inventory.Observed) { m.Export = fixture.WaitingExport() })},
			"a=242.0.0.1:6789",
		},
		"nothing is stored if Rook reaches a mon": {
			endpointsMap("a=242.0.0.1:6789,b=242.0.0.2:6789"),
			mons{
				"a": fixture.CreatedMon("242.0.0.1", "10.96.0.1"), "b": fixture.CreatedMon("242.0.0.2", "10.96.0.2"),
				"d": newMonWith("242.0.0.4", "10.96.0.4"),
			},
			"",
		},
		"nothing is stored if a mon runs but the list is missing": {
			nil, mons{"a": fixture.CreatedMon("242.0.0.1", "10.96.0.1"), "b": b}, "",
		},
		"other entries stay": {endpointsMap("c=10.96.0.3:6789"), mons{"a": a}, "c=10.96.0.3:6789,a=242.0.0.1:6789"},
	} {
		t.Run(name, func(t *testing.T) {
			live := c.live.DeepCopy()
			first := monlist.WithFirstMon(c.live, fixture.TheCluster, c.mons)
			require.Equal(t, live, c.live)
			require.Equal(t, c.stored, dataOf(first))
			if first == nil {
				return
			}
			wanted := endpointsMap(c.stored)
			require.Equal(t, c.live.ObjectMeta, first.ObjectMeta)
			require.Equal(t, wanted.Data, first.Data)
			require.Nil(t, monlist.WithFirstMon(first, fixture.TheCluster, c.mons), "the result needs no change")
		})
	}
}

func TestFirstEndpointsCreateTheConfigMap(t *testing.T) {
	first := monlist.WithFirstMon(nil, fixture.TheCluster,
		map[string]inventory.Observed{"a": newMonWith("242.0.0.1", "10.96.0.1")})
	require.Equal(t, &corev1.ConfigMap{
		Namespace: "rook-ceph", Name: rook.MonEndpointsName,
		Finalizers: []string{"ceph.rook.io/disaster-protection"},
		OwnerReferences: []metav1.OwnerReference{{
			APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: "cluster-uid",
			Controller: new(true), BlockOwnerDeletion: new(false),
		}},
		Data: map[string]string{
			"data": "a=242.0.0.1:6789", "maxMonId": "-1", "mapping": `{"node":{}}`, "outOfQuorum": "",
			"externalMons":            "",
			"csi-cluster-config-json": `[{"clusterID":"rook-ceph","monitors":["242.0.0.1:6789"],"namespace":""}]`,
		},
	}, first)
}

func TestFirstEndpointsKeepTheCSIConfigOfOtherClusters(t *testing.T) {
	live := endpointsMap("")
	mons := map[string]inventory.Observed{"a": newMonWith("242.0.0.1", "10.96.0.1")}
	for text, wanted := range map[string]string{
		`[{"clusterID":"other","monitors":["10.0.0.1:6789"]},{"clusterID":"fs","namespace":"rook-ceph","x":1.0,` +
			`"monitors":[]}]`: `[{"clusterID":"other","monitors":["10.0.0.1:6789"]},{"clusterID":"fs",` +
			`"monitors":["242.0.0.1:6789"],"namespace":"rook-ceph","x":1.0}]`,
		`[null,{"clusterID":"rook-ceph","monitors":null}]`: `[null,{"clusterID":"rook-ceph",` +
			`"monitors":["242.0.0.1:6789"]}]`,
		// The entry without mons takes nothing from the one before it, and keeps its spaces and the order of its keys.
		`[ {"clusterID":"rook-ceph","monitors":[]} , {"x":1, "namespace":"rook-ceph"},` +
			` {"clusterID":"rook-ceph","monitors":[]} ]`: `[ {"clusterID":"rook-ceph","monitors":["242.0.0.1:6789"]}` +
			` , {"x":1, "namespace":"rook-ceph"}, {"clusterID":"rook-ceph","monitors":["242.0.0.1:6789"]} ]`,
		`[{"clusterID":"rook-ceph","monitors":[]},7]`: `[{"clusterID":"rook-ceph","monitors":[]},7]`,
		`[{"clusterID":"rook-ceph","monitors":[]}`:    `[{"clusterID":"rook-ceph","monitors":[]}`,
		`not JSON`: `not JSON`,
		"":         "",
	} {
		live.Data[rook.EndpointsCSIKey] = text
		require.Equal(t, wanted, monlist.WithFirstMon(live, fixture.TheCluster, mons).Data[rook.EndpointsCSIKey])
	}
}
