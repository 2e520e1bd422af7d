package scenarios_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// webhookFailed is a part of the error of a write that needs the manager.
const webhookFailed = "failed calling webhook"

// TestRooksGuidesWithoutTheManager replays the writes of Rook's disaster recovery guides and of its kubectl plugin. It
// has a control plane of its own, because the emergency command removes the guards of all namespaces.
func TestRooksGuidesWithoutTheManager(t *testing.T) {
	s := &stage{namespaces: 3, slots: shared.slots, options: func() world.Options {
		options := defaultOptions()
		options.Settings.Range = install.Range{CIDRs: []string{"10.200.0.0/16"}}
		return options
	}}
	s.endWith(t)
	exported := s.newNamespace(t, 1, true)
	ranged := newClusterWithRange(t, s, "10.200.1.0/24", true)
	c := newCluster(t, s.World, s.nextNamespace(t), true)
	for _, each := range []*cluster{exported, ranged, c} {
		each.createRookDeployment()
		each.createCephCluster()
		stopOperator := each.startStoppableOperator(withOSDs("0"))
		each.waitForRook()
		each.waitUntilReady()
		each.waitUntil("all daemons are guarded", func() bool { return len(each.addresses().Guarded) == 4 })
		stopOperator()
	}
	c.killReplicas()

	exported.step("restore-quorum works with Submariner", func(t *testing.T) {
		exported.restoresQuorum(t)
		exported.waitUntilGuarded("rook-ceph-mon-a")
		exported.waitUntilServiceIsGone(internalOf("mon-b"))
	})
	ranged.step("restore-quorum works with a range", ranged.restoresQuorum)
	c.step("an OSD can be taken into maintenance", func(*testing.T) { c.inMaintenance("rook-ceph-osd-0", func() {}) })
	c.step("a deleted CephCluster is restored", c.restoresDeletedCephCluster)

	backup := c.writeBackup()
	c.step("the other guides stop where they could cost a daemon its address", func(t *testing.T) {
		for _, guide := range guidesWithNewDaemons {
			require.Contains(t, c.replay(backup, guide.script), guide.refusal, guide.name)
		}
	})
	c.step("the emergency command lets them finish", func(t *testing.T) {
		exported.t = t
		newUser(c).runPages("escape")
		exported.waitUntil("the API server has dropped the guards", func() bool {
			mon := &corev1.Service{Namespace: exported.Namespace, Name: "rook-ceph-mon-a"}
			return exported.tryNewMon() == nil && c.World.Plane.Client.Delete(t.Context(), mon, client.DryRunAll) == nil
		})
		exported.replayAll(t)
		require.Contains(t, c.finding("policies").Found, "rook-clusterset-mon-deletion")
	})
}

// restoresQuorum makes the writes of `kubectl rook-ceph mons restore-quorum a`.
func (c *cluster) restoresQuorum(t *testing.T) {
	k8s, address, lost := c.World.Plane.Client, c.advertised()["mon-a"], []string{"rook-ceph-mon-b", "rook-ceph-mon-c"}
	for _, name := range append(lost, "rook-ceph-operator") {
		c.scaleTo(name, 0)
	}
	c.inMaintenance("rook-ceph-mon-a", func() {
		endpoints := get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{})
		endpoints.Data["data"] = "a=" + address + ":6789"
		require.NoError(t, k8s.Update(t.Context(), endpoints))
	})
	// Here the plugin waits for the mon, which takes longer than the API server needs to see the new list.
	c.waitUntil("the API server has seen the list", func() bool {
		return k8s.Delete(t.Context(), &corev1.Service{Namespace: c.Namespace, Name: lost[0]}, client.DryRunAll) == nil
	})
	for _, name := range lost {
		require.NoError(t, k8s.Delete(t.Context(), c.deployment(name)))
		require.NoError(t, k8s.Delete(t.Context(), &corev1.Service{Namespace: c.Namespace, Name: name}))
	}
	c.scaleTo("rook-ceph-operator", 1)
	require.Equal(t, address, c.advertised()["mon-a"])
	require.ErrorContains(t, c.tryNewMon(), webhookFailed, "a new mon still needs the manager")
}

// inMaintenance makes the writes of `kubectl rook-ceph maintenance start` and `stop` around some work.
func (c *cluster) inMaintenance(name string, work func()) {
	c.t.Helper()
	original := c.deployment(name)
	sleeping := &appsv1.Deployment{
		Namespace: c.Namespace, Name: name + "-maintenance", Labels: maps.Clone(original.Labels), Spec: original.Spec,
	}
	sleeping.Labels["ceph.rook.io/do-not-reconcile"] = "true"
	daemon := &sleeping.Spec.Template.Spec.Containers[0]
	daemon.Command, daemon.Args = []string{"sleep", "infinity"}, nil
	daemon.LivenessProbe, daemon.StartupProbe = nil, nil
	c.scaleTo(name, 0)
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), sleeping))
	c.scaleTo(sleeping.Name, 1)
	work()
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), sleeping))
	c.scaleTo(name, 1)
}

func (c *cluster) scaleTo(deployment string, pods int) {
	c.t.Helper()
	newUser(c).run(fmt.Sprintf("kubectl -n %s scale deployment %s --replicas=%d", c.Namespace, deployment, pods))
}

// tryNewMon creates a mon in a dry run.
func (c *cluster) tryNewMon() error {
	a := c.deployment("rook-ceph-mon-a")
	a.Name, a.ResourceVersion, a.Labels["ceph_daemon_id"] = "rook-ceph-mon-d", "", "d"
	return c.World.Plane.Client.Create(c.t.Context(), a, client.DryRunAll)
}

// restoresDeletedCephCluster follows "Restoring CRDs After Deletion", as `kubectl rook-ceph restore-deleted` does.
func (c *cluster) restoresDeletedCephCluster(t *testing.T) {
	before := c.advertised()
	require.Equal(t, finished, c.replay(c.writeBackup(), `
		k patch $(k get cephclusters -o name) --type=merge -p '{"metadata": {"finalizers": ["ceph.rook.io/test"]}}'
		k delete cephclusters --all --wait=false
		k patch $(k get secrets,configmaps,services,deployments,pvc -o name) \
		  -p '{"metadata": {"ownerReferences": null}}'
		k patch $(k get cephclusters -o name) --type=merge -p '{"metadata": {"finalizers": null}}'
		k create -f CephCluster`))
	if c.servesMutatingPolicies() {
		defer c.startStoppableOperator(withOSDs("0"))()
		c.waitForRook()
		require.Empty(t, c.Operator.Journal().Refusals())
	}
	require.Equal(t, before, c.advertised())
}

// guidesWithNewDaemons has the writes of the admin, and then those with which Rook starts the daemons.
var guidesWithNewDaemons = []struct{ name, refusal, script string }{
	{"restoring the quorum by hand", webhookFailed, `
		k patch deployment rook-ceph-mon-a -p '{"spec": {"template": {"spec": {"containers":
		  [{"name": "mon", "command": ["sleep", "infinity"], "args": []}]}}}}'
		k patch secret rook-ceph-config -p '{"stringData": {"mon_host": "[v2:10.96.0.9:3300,v1:10.96.0.9:6789]"}}'
		k replace --force -f Deployment/rook-ceph-mon-a.json`},
	{"adopting a cluster", webhookFailed, `
		k delete deployments -l ceph_daemon_type
		k patch secret rook-ceph-mon -p '{"stringData": {"fsid": "a811f99a-d865-46b7-8f2c-f94c064e4356"}}'
		k create configmap rook-config-override --from-literal=config='[global]' --dry-run=client -o yaml | k apply -f -
		k create -f Deployment/rook-ceph-mon-a.json -f Deployment/rook-ceph-osd-0.json`},
	{"restoring from PVCs", deletionDenied, `
		k delete deployments -l ceph_daemon_type
		k replace -f Secret/rook-ceph-mon.json
		k delete services -l app=rook-ceph-mon
		k create -f Service/rook-ceph-mon-a.json
		k patch configmap rook-ceph-mon-endpoints -p '{"data": {"data": "a=10.96.0.9:6789"}}'
		k create -f Deployment/rook-ceph-mon-a.json -f Deployment/rook-ceph-osd-0.json`},
	{"restoring a deleted namespace", webhookFailed, `
		k patch configmap/rook-ceph-mon-endpoints secret/rook-ceph-mon -p '{"metadata": {"finalizers": null}}'
		k delete namespace $namespace
		k create namespace $namespace
		k label namespace $namespace rook-clusterset.io/enabled=true
		k create -f Secret/rook-ceph-mon.json -f ConfigMap/rook-ceph-mon-endpoints.json -f CephCluster
		k create -f Secret/rook-ceph-config.json -f Deployment/rook-ceph-mon-a.json`},
}

// replayAll expects that nothing refuses a write of these guides.
func (c *cluster) replayAll(t *testing.T) {
	backup := c.writeBackup()
	for _, guide := range guidesWithNewDaemons {
		require.Equal(t, finished, c.replay(backup, guide.script), guide.name)
	}
}

// finished is what replay returns if all commands succeed.
const finished = "finished"

// replay runs a script in the directory of a backup, and returns the errors if a command fails.
func (c *cluster) replay(backup, script string) string {
	c.t.Helper()
	return strings.TrimSpace(newUser(c).run(fmt.Sprintf(`cd %q; namespace=%s; k() { kubectl -n $namespace "$@"; }
		set +e
		(set -e; %s) >/dev/null 2>errors
		if [ $? = 0 ]; then echo %s; else cat errors; fi`, backup, c.Namespace, script, finished)))
}

// writeBackup returns a directory with a file KIND/NAME.json for each object of Rook.
func (c *cluster) writeBackup() string {
	c.t.Helper()
	backup := c.t.TempDir()
	for _, object := range c.backUpObjects() {
		text, err := json.Marshal(object)
		require.NoError(c.t, err)
		kind := filepath.Join(backup, object.GetKind())
		require.NoError(c.t, os.MkdirAll(kind, 0o700))
		require.NoError(c.t, os.WriteFile(filepath.Join(kind, object.GetName()+".json"), text, 0o600))
	}
	return backup
}
