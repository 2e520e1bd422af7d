package rook_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestParseName(t *testing.T) {
	for name, want := range map[string]rook.Daemon{
		"rook-ceph-mon-a":              {Type: rook.Mon, ID: "a"},
		"rook-ceph-mon-ab":             {Type: rook.Mon, ID: "ab"},
		"rook-ceph-osd-0":              {Type: rook.OSD, ID: "0"},
		"rook-ceph-osd-128":            {Type: rook.OSD, ID: "128"},
		"rook-ceph-mon-a-canary":       {},
		"rook-ceph-osd-prepare-node-a": {},
		"rook-ceph-osd-":               {},
		"rook-ceph-mon":                {},
		"rook-ceph-mgr-a":              {Type: rook.Mgr, ID: "a"},
		"rook-ceph-mgr-dashboard":      {},
		"rook-ceph-mds-my-fs-b":        {Type: rook.MDS, ID: "my-fs-b"},
		"rook-ceph-mds-b":              {},
		"rook-ceph-osd-a":              {},
		"other-rook-ceph-mon-a":        {},
	} {
		kind, id, ok := rook.ParseName(name)
		require.Equal(t, want, rook.Daemon{Type: kind, ID: id}, name)
		require.Equal(t, want != rook.Daemon{}, ok, name)
		if ok {
			require.Equal(t, name, want.Name())
		}
	}
}

func TestIdentifyManaged(t *testing.T) {
	for name, c := range map[string]struct {
		golden string
		change func(d *appsv1.Deployment)
		daemon rook.Daemon
		code   reason.Code
	}{
		"a mon": {
			golden: "mon-v1.11.11-port-6789",
			daemon: rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph", Cluster: "rook-ceph"},
		},
		"an OSD": {
			golden: "osd-v1.20.6-node",
			daemon: rook.Daemon{Type: rook.OSD, ID: "3", Namespace: "rook-ceph", Cluster: "rook-ceph"},
		},
		"a mon whose CephCluster has a later API version": {
			golden: "mon-v1.11.11-port-6789",
			change: func(d *appsv1.Deployment) { d.OwnerReferences[0].APIVersion = "ceph.rook.io/v2" },
			daemon: rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph", Cluster: "rook-ceph"},
		},
		"a canary with the label only": {
			golden: "mon-v1.17.9-canary", change: func(d *appsv1.Deployment) { d.Name = "rook-ceph-mon-a" },
			code: reason.Canary,
		},
		"a canary with the name only": {
			golden: "mon-v1.17.9-canary", change: func(d *appsv1.Deployment) { delete(d.Labels, rook.CanaryLabel) },
			code: reason.Canary,
		},
		"a floating mon": {golden: "mon-v1.20.6-floating", code: reason.FloatingMon},
		"a mgr": {
			golden: "mgr-v1.20.6",
			daemon: rook.Daemon{Type: rook.Mgr, ID: "a", Namespace: "rook-ceph", Cluster: "my-cluster"},
		},
		"a Deployment without labels": {
			golden: "mon-v1.11.11-port-6789", change: func(d *appsv1.Deployment) { d.Labels = nil },
			code: reason.NotRookDaemon,
		},
		"a mon with the label of another ID": {
			golden: "mon-v1.11.11-port-6789", change: func(d *appsv1.Deployment) { d.Labels[rook.DaemonIDLabel] = "b" },
			code: reason.NotRookDaemon,
		},
		"a mon with the daemon type of an OSD": {
			golden: "mon-v1.11.11-port-6789",
			change: func(d *appsv1.Deployment) { d.Labels[rook.DaemonTypeLabel] = "osd" }, code: reason.NotRookDaemon,
		},
		"a mon with the app label of an OSD": {
			golden: "mon-v1.11.11-port-6789",
			change: func(d *appsv1.Deployment) { d.Labels[rook.AppLabel] = rook.OSDApp }, code: reason.NotRookDaemon,
		},
		"a mon with the name of an OSD": {
			golden: "mon-v1.11.11-port-6789", change: func(d *appsv1.Deployment) { d.Name = "rook-ceph-osd-0" },
			code: reason.NotRookDaemon,
		},
		"an OSD without an owner": {
			golden: "osd-v1.20.6-node", change: func(d *appsv1.Deployment) { d.OwnerReferences = nil },
			code: reason.NotRookDaemon,
		},
		"an OSD with an owner that is not its controller": {
			golden: "osd-v1.20.6-node", change: func(d *appsv1.Deployment) { d.OwnerReferences[0].Controller = nil },
			code: reason.NotRookDaemon,
		},
		"an OSD with an owner of another kind": {
			golden: "osd-v1.20.6-node",
			change: func(d *appsv1.Deployment) { d.OwnerReferences[0].Kind = "CephFilesystem" },
			code:   reason.NotRookDaemon,
		},
		"an OSD with a CephCluster of another API group": {
			golden: "osd-v1.20.6-node",
			change: func(d *appsv1.Deployment) { d.OwnerReferences[0].APIVersion = "ceph.example.net/v1" },
			code:   reason.NotRookDaemon,
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := fixture.GoldenNamed(t, c.golden).In
			if c.change != nil {
				c.change(d)
			}
			daemon, code := rook.IdentifyManaged(d)
			require.Equal(t, c.code, code)
			require.Equal(t, c.daemon, daemon)
		})
	}
}

func TestDaemonIsIdentifiedByNameAndLabels(t *testing.T) {
	for name, c := range map[string]struct {
		owners  func([]metav1.OwnerReference) []metav1.OwnerReference
		cluster string
	}{
		"owned by its CephCluster": {func(o []metav1.OwnerReference) []metav1.OwnerReference { return o }, "rook-ceph"},
		"without an owner":         {func([]metav1.OwnerReference) []metav1.OwnerReference { return nil }, ""},
		"owned by another kind": {func(o []metav1.OwnerReference) []metav1.OwnerReference {
			o[0].Kind = "CephFilesystem"
			return o
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			d := fixture.GoldenNamed(t, "mon-v1.11.11-port-6789").In
			d.OwnerReferences = c.owners(d.OwnerReferences)
			daemon, code := rook.Identify(d)
			require.Empty(t, code)
			require.Equal(t, rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph", Cluster: c.cluster}, daemon)
		})
	}
}

func TestDaemonHasItsTypeAndIDInMessages(t *testing.T) {
	require.Equal(t, `mon "a"`, rook.Daemon{Type: rook.Mon, ID: "a"}.String())
}
