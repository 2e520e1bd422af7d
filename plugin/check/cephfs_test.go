package check

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestCheckOfCephFS(t *testing.T) {
	pod := func(kind, spec string) string {
		return "{apiVersion: v1, kind: Pod, metadata: {namespace: rook-ceph, name: " + kind +
			", labels: {app: rook-ceph-" + kind + ", ceph_daemon_type: " + kind + "}}, spec: {" + spec + "}}"
	}
	scc := func(allowed string) string {
		return "{apiVersion: security.openshift.io/v1, kind: SecurityContextConstraints, metadata: {name: " +
			"rook-ceph}, allowedCapabilities: [" + allowed + "]}"
	}
	const secret = "imagePullSecrets: [{name: login}]"
	const manager = "{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: rook-clusterset, name: " +
		"rook-clusterset}, spec: {template: {spec: {" + secret + "}}}}"
	mds, mgr := pod("mds", ""), pod("mgr", "")
	for name, c := range map[string]struct {
		objects []string
		atPodIP bool
		ports   string
		found   string
	}{
		"nothing is missing":           {objects: []string{mds, mgr}},
		"the MDS uses other ports":     {ports: "a setting", found: "each mds keeps its pod IP"},
		"the MDS is at its pod IP":     {atPodIP: true, found: "could not decrypt ticket info"},
		"the SCC lacks the capability": {objects: []string{scc("MKNOD")}, found: "SCC rook-ceph doesn't allow"},
		"the SCC has the capability":   {objects: []string{scc("MKNOD, NET_ADMIN")}},
		"the MDS lacks a pull secret":  {objects: []string{manager, mds}, found: "pod rook-ceph/mds has none"},
		"a disabled mgr needs none":    {objects: []string{manager, pod("mds", secret), mgr}},
	} {
		t.Run(name, func(t *testing.T) {
			stored := fake.NewClientBuilder()
			for _, text := range c.objects {
				object := &unstructured.Unstructured{}
				require.NoError(t, yaml.Unmarshal([]byte(text), object))
				stored.WithObjects(object)
			}
			daemon := inventory.Daemon{
				Daemon: rook.Daemon{Type: rook.MDS, ID: "myfs-a"}, Deployed: true,
			}
			if !c.atPodIP {
				daemon.Address = netip.MustParseAddr("242.0.0.10")
			}
			types := []rook.Type{rook.MDS}
			supported := []inventory.Snapshot{{
				Namespace: "rook-ceph", NamespaceSettings: settings.Namespace{Types: types},
				Daemons: []inventory.Daemon{daemon},
				Cluster: &inventory.Cluster{
					Settings: settings.Namespace{Types: types}, MDSPorts: c.ports,
				},
			}}
			finding, err := checkCephFS(t.Context(), &Env{
				Client: stored.Build(), ManagerNamespace: "rook-clusterset",
				supported: func() ([]inventory.Snapshot, error) { return supported, nil },
			})
			require.NoError(t, err)
			require.Equal(t, c.found == "", finding.Verdict == outcome.OK, finding.Found)
			require.Contains(t, finding.Found+finding.Do.Words, c.found)
		})
	}
}
