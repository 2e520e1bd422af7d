package scenarios_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

var globalRange = netip.MustParsePrefix("242.0.0.0/16")

// serial makes the names of other things than Rook's namespaces unique.
var serial atomic.Int32

// cluster is the CephCluster of a scenario, in a namespace of its own, with its Rook operator and its model of Ceph.
type cluster struct {
	*world.Cluster
	t *testing.T
	// cidr is the range of a namespace with the range provider. It is not valid with the provider MCS.
	cidr netip.Prefix
}

// newNamespace returns a cluster without a CephCluster and without an operator. The label enables the namespace, or
// not.
func (s *stage) newNamespace(t *testing.T, weight int64, enabled bool) *cluster {
	t.Helper()
	s.enter(t, weight)
	return newCluster(t, s.World, s.nextNamespace(t), enabled)
}

func newCluster(t *testing.T, w *world.World, namespace string, enabled bool) *cluster {
	t.Helper()
	created, err := w.NewCluster(t.Context(), namespace, enabled)
	require.NoError(t, err)
	c := &cluster{Cluster: created, t: t}
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		object := addressesObject(namespace)
		err := w.Plane.Client.Get(context.WithoutCancel(t.Context()), client.ObjectKeyFromObject(object), object)
		t.Logf("status of the CephClusterAddresses in %s: %v (error: %v)", namespace, object.Object["status"], err)
		if c.Operator != nil {
			for _, entry := range c.Operator.Journal().Entries() {
				t.Log(entry)
			}
		}
	})
	return c
}

// step runs a part of the scenario as a subtest. If it fails, the scenario ends.
func (c *cluster) step(name string, do func(t *testing.T)) {
	scenario := c.t
	defer func() { c.t = scenario }()
	if !scenario.Run(name, func(t *testing.T) { c.t = t; do(t) }) {
		scenario.FailNow()
	}
}

func (c *cluster) waitUntil(what string, holds func() bool) {
	c.t.Helper()
	waitUntil(c.t, what, holds)
}

func (c *cluster) createCephCluster(edits ...func(spec map[string]any)) {
	c.t.Helper()
	require.NoError(c.t, c.CreateCephCluster(c.t.Context(), edits...))
}

func (c *cluster) startOperator(edits ...func(*rookstandin.Options)) {
	c.t.Helper()
	var options rookstandin.Options
	for _, edit := range edits {
		edit(&options)
	}
	require.NoError(c.t, c.StartOperator(c.t.Context(), options))
}

// waitForRook waits until Rook has brought up the cluster.
func (c *cluster) waitForRook() {
	c.t.Helper()
	c.waitUntil("Rook has reconciled the CephCluster", func() bool { return c.Operator.Reconciled() > 0 })
}

// reconcile makes Rook reconcile, and waits until a reconcile succeeds that began later.
func (c *cluster) reconcile() {
	c.t.Helper()
	before := len(c.Operator.Journal().Entries())
	c.Operator.Reconcile()
	c.waitUntil("Rook has reconciled again", func() bool {
		entries := c.Operator.Journal().Entries()[before:]
		started := slices.IndexFunc(entries, func(e rookstandin.Entry) bool {
			return e.Event == rookstandin.ReconcileStarted
		})
		return started >= 0 &&
			slices.ContainsFunc(entries[started:], func(e rookstandin.Entry) bool {
				return e.Event == rookstandin.ReconcileSucceeded
			})
	})
}

// globalIP returns the address that the MCS implementation or the load balancer serves for the daemon of a Deployment.
// It is not valid if there is none.
func (c *cluster) globalIP(deployment string) netip.Addr {
	if c.cidr.IsValid() {
		return servedAddress(c.loadBalancer(strings.TrimPrefix(deployment, "rook-ceph-")))
	}
	if c.World.MCS == nil {
		return c.ingressIP(c.Namespace, deployment)
	}
	address, _ := c.World.MCS.GlobalIP(c.Namespace, deployment)
	return address
}

// isGlobal returns whether the address is in the range of the global IPs of the cluster.
func (c *cluster) isGlobal(address netip.Addr) bool {
	return cmp.Or(c.cidr, globalRange).Contains(address)
}

// monsAtGlobalIPs returns whether the cluster has as many mons, all in quorum, and each advertises its global IP and is
// known to Rook by it.
func (c *cluster) monsAtGlobalIPs(count int) bool {
	known := c.Operator.Memory()
	for id, endpoint := range known {
		advertised, _ := c.Ceph.Advertised(id)
		if address := c.globalIP("rook-ceph-mon-" + id); !c.isGlobal(address) || endpoint.Addr() != address ||
			advertised != address {
			return false
		}
	}
	quorum, err := c.Ceph.QuorumAt(slices.Collect(maps.Values(c.endpoints()))...)
	return err == nil && len(known) == count && len(quorum.Members) == count
}

// endpoints returns the address at which Rook knows each mon.
func (c *cluster) endpoints() map[string]netip.Addr {
	mons := map[string]netip.Addr{}
	for id, endpoint := range c.Operator.Memory() {
		mons[id] = endpoint.Addr()
	}
	return mons
}

// osdsAtGlobalIPs returns whether the cluster has as many OSDs up, each at its global IP.
func (c *cluster) osdsAtGlobalIPs(count int) bool {
	up := c.Ceph.OSDMap()
	for id, address := range up {
		if !c.isGlobal(address) || address != c.globalIP("rook-ceph-osd-"+id) {
			return false
		}
	}
	return len(up) == count
}

// osdsAtClusterIPs returns whether the cluster has as many OSDs up, none at a global IP.
func (c *cluster) osdsAtClusterIPs(count int) bool {
	up := slices.Collect(maps.Values(c.Ceph.OSDMap()))
	return len(up) == count && !slices.ContainsFunc(up, c.isGlobal)
}

// waitForGlobalIPs waits until three mons and the OSDs are at their global IPs.
func (c *cluster) waitForGlobalIPs(osds int) {
	c.t.Helper()
	c.waitUntil("three mons and all OSDs are at their global IPs", func() bool {
		return c.monsAtGlobalIPs(3) && c.osdsAtGlobalIPs(osds)
	})
}

// requireCopies waits until each object in which Rook repeats the addresses of the mons has their global IPs.
func (c *cluster) requireCopies(objects ...string) {
	c.t.Helper()
	for id, address := range c.endpoints() {
		for _, object := range append(objects, "ConfigMap rook-ceph-mon-endpoints", "Secret rook-ceph-config",
			"Deployment rook-ceph-mon-"+id) {
			kind, name, _ := strings.Cut(object, " ")
			c.waitUntil(fmt.Sprintf("%s has mon %s at %s", object, id, address), func() bool {
				writes := c.Recorder.Of(kind, name)
				return len(writes) > 0 && writes[len(writes)-1].Holds(address)
			})
		}
	}
}

// get reads an object of the namespace.
func get[T client.Object](c *cluster, name string, into T) T {
	c.t.Helper()
	require.NoError(c.t,
		c.World.Plane.Client.Get(c.t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: name}, into))
	return into
}

func (c *cluster) deployment(name string) *appsv1.Deployment {
	c.t.Helper()
	return get(c, name, &appsv1.Deployment{})
}

// patch merges a change into an object of the namespace, or into the namespace itself.
func (c *cluster) patch(object client.Object, name string, change map[string]any) {
	c.t.Helper()
	object.SetNamespace(c.Namespace)
	object.SetName(name)
	text, err := json.Marshal(change)
	require.NoError(c.t, err)
	require.NoError(c.t, c.World.Plane.Client.Patch(c.t.Context(), object, client.RawPatch(types.MergePatchType, text)))
}

func (c *cluster) patchCephCluster(spec map[string]any) {
	c.t.Helper()
	c.patch(rookstandin.NewCephCluster("", ""), "my-cluster", map[string]any{"spec": spec})
}

// label sets a label of rook-clusterset on the namespace. Nil removes it.
func (c *cluster) label(name string, value any) {
	c.t.Helper()
	c.patch(&corev1.Namespace{}, c.Namespace,
		map[string]any{"metadata": map[string]any{"labels": map[string]any{"rook-clusterset.io/" + name: value}}})
}

// exports returns the ServiceExports of the namespace by name.
func (c *cluster) exports() map[string]unstructured.Unstructured {
	c.t.Helper()
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion("multicluster.x-k8s.io/v1alpha1")
	list.SetKind("ServiceExportList")
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
	exports := map[string]unstructured.Unstructured{}
	for _, export := range list.Items {
		exports[export.GetName()] = export
	}
	return exports
}

// addresses returns the status of the CephClusterAddresses.
func (c *cluster) addresses() v1alpha1.CephClusterAddressesStatus {
	c.t.Helper()
	return store.Decode(get(c, "my-cluster", addressesObject(""))).Status
}

// events returns the reasons of the events of rook-clusterset on the CephCluster.
func (c *cluster) events() []string {
	c.t.Helper()
	list := &corev1.EventList{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
	var reasons []string
	for i := range list.Items {
		if e := &list.Items[i]; e.ReportingController == "rook-clusterset" && e.InvolvedObject.Name == "my-cluster" {
			reasons = append(reasons, e.Reason)
		}
	}
	return reasons
}

func addressesObject(namespace string) *unstructured.Unstructured {
	return world.Object("rook-clusterset.io/v1alpha1", "CephClusterAddresses", namespace, "my-cluster")
}

// ready returns the status and the reason of the condition Ready of the CephClusterAddresses.
func (c *cluster) ready() string {
	object := addressesObject(c.Namespace)
	_ = c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(object), object)
	if ready := meta.FindStatusCondition(kube.Conditions(object), v1alpha1.ConditionReady); ready != nil {
		return string(ready.Status) + " " + ready.Reason
	}
	return ""
}

// metrics returns the metrics of all replicas.
func (c *cluster) metrics() string {
	c.t.Helper()
	var all strings.Builder
	for _, replica := range c.World.Replicas {
		text, err := replica.Metrics(c.t.Context())
		require.NoError(c.t, err)
		all.WriteString(text)
	}
	return all.String()
}

// statusOutput is the output of `rook-clusterset status`.
type statusOutput struct {
	world.Output
	Daemons []struct{ Type, ID, Service, GlobalIP, Deployment, Endpoint, State string }
}

// status runs the command with the rights of a pod of rook-clusterset.
func (c *cluster) status() statusOutput {
	c.t.Helper()
	said, err := c.World.RunAsPod(c.t.Context(), "status", "-n", c.Namespace, "-o", "json")
	require.NoError(c.t, err)
	result := statusOutput{Output: said}
	if said.Out != "" {
		require.NoError(c.t, json.Unmarshal([]byte(said.Out), &result))
	}
	return result
}
