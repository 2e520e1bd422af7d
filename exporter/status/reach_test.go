package status

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// network is a fake network with global IPs.
type network struct {
	mu sync.Mutex
	// dead are the global IPs that do not answer.
	dead map[string]bool
	// advertised has the answers by msgr1.
	advertised map[string]netip.Addr
	// dialed are the addresses of the last round.
	dialed []string
}

func (n *network) connect(_ context.Context, mon netip.AddrPort, timeout time.Duration) (netip.Addr, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dialed = append(n.dialed, mon.String())
	if n.dead[mon.Addr().String()] {
		return netip.Addr{}, errors.New("i/o timeout after " + timeout.String())
	}
	return n.advertised[mon.Addr().String()], nil
}

// reachFixture is a cluster with three mons at 242.0.0.1 to 242.0.0.3.
type reachFixture struct {
	*apiServer
	network *network
	reach   *Reach
	events  *events.FakeRecorder
}

func monObjects(id string, address string) []client.Object {
	mon := rook.Daemon{Type: rook.Mon, ID: id, Namespace: "rook-ceph"}
	labels := map[string]string{rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: id}
	d := &appsv1.Deployment{Namespace: mon.Namespace, Name: mon.Name(), Labels: labels}
	d.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: "u", Controller: new(true)},
	}
	d.Spec.Template.Labels = labels
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "mon", Args: []string{"--public-addr=" + address}}}
	d.Status = appsv1.DeploymentStatus{Replicas: 1, UpdatedReplicas: 1, AvailableReplicas: 1}
	service := &corev1.Service{
		Namespace: mon.Namespace, Name: mon.Name(), Labels: labels,
	}
	service.Spec = corev1.ServiceSpec{
		ClusterIP: "10.96.0.1" + address[len(address)-1:],
		Selector: map[string]string{
			"app": "rook-ceph-mon", "ceph_daemon_id": id, "mon": id, "mon_cluster": "rook-ceph",
			"rook_cluster": "rook-ceph",
		},
		Ports: []corev1.ServicePort{{Port: 6789, TargetPort: intstr.FromInt32(6789), Protocol: corev1.ProtocolTCP}},
	}
	export := kube.Object(mcs.ServiceExport.WithVersion("v1beta1"))
	export.SetNamespace(mon.Namespace)
	export.SetName(mon.Name())
	export.SetLabels(v1alpha1.ManagedLabels())
	return []client.Object{d, service, export}
}

func newReachFixture(t *testing.T) *reachFixture {
	t.Helper()
	objects := []client.Object{cephCluster()}
	for i, id := range []string{"a", "b", "c"} {
		objects = append(objects, monObjects(id, fmt.Sprintf("242.0.0.%d", i+1))...)
	}
	f := &reachFixture{
		apiServer: newAPIServer(t, "true", objects...), network: &network{dead: map[string]bool{}},
		events: events.NewFakeRecorder(100),
	}
	f.setHealth(t, noon, "")
	f.writer.store.Lead(t.Context())
	f.looks(t)
	for i, id := range []string{"a", "b", "c"} {
		ip := netip.AddrFrom4([4]byte{242, 0, 0, byte(i + 1)})
		err := f.writer.store.SetRecord(t.Context(), rook.Daemon{Type: rook.Mon, ID: id, Namespace: "rook-ceph"},
			inventory.Record{GlobalIP: ip, Advertised: ip})
		require.NoError(t, err)
	}
	f.newLeader()
	return f
}

func (f *reachFixture) newLeader() {
	f.reach = NewReach(f.writer.view, f.writer.store, f.network.connect, "worker-1", logr.Discard())
	f.writer.reach, f.writer.events = f.reach, f.events
}

// rounds connects to the mons count times, and returns the reason in status.unreachableMons, if there is one.
func (f *reachFixture) rounds(t *testing.T, count int) reason.Code {
	t.Helper()
	for range count {
		f.network.dialed = nil
		require.NoError(t, f.reach.connectAll(t.Context()))
		f.looks(t)
	}
	_, status := f.object(t, "my-cluster")
	if status.UnreachableMons == nil {
		return ""
	}
	return status.UnreachableMons.Reason
}

func (f *reachFixture) edit(t *testing.T, edit func(*appsv1.Deployment)) {
	t.Helper()
	d := &appsv1.Deployment{}
	require.NoError(t, f.Get(t.Context(), client.ObjectKey{Namespace: "rook-ceph", Name: "rook-ceph-mon-a"}, d))
	edit(d)
	status := d.Status
	require.NoError(t, f.Update(t.Context(), d))
	d.Status = status
	require.NoError(t, f.Status().Update(t.Context(), d))
}

func (f *reachFixture) setHealth(t *testing.T, checked time.Time, check string) {
	t.Helper()
	cluster := cephCluster()
	require.NoError(t, f.Get(t.Context(), client.ObjectKeyFromObject(cluster), cluster))
	reported := map[string]any{
		"lastChecked": checked.Format(time.RFC3339), "details": map[string]any{check: map[string]any{}},
	}
	require.NoError(t, unstructured.SetNestedMap(cluster.Object, reported, "status", "ceph"))
	require.NoError(t, f.Update(t.Context(), cluster))
}

func (f *reachFixture) event() string {
	select {
	case event := <-f.events.Events:
		return event
	default:
		return ""
	}
}

func TestDeadGlobalIPsAreReportedWithinTwoMinutes(t *testing.T) {
	f := newReachFixture(t)
	require.Empty(t, f.rounds(t, 1))
	require.ElementsMatch(t, []string{"242.0.0.1:6789", "242.0.0.2:6789", "242.0.0.3:6789"}, f.network.dialed)
	require.Empty(t, f.event())

	f.network.dead = map[string]bool{"242.0.0.1": true, "242.0.0.2": true, "242.0.0.3": true}
	require.Empty(t, f.rounds(t, maxFailures-1))
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 1))
	require.Less(t, maxFailures*reachInterval+reach.Timeout+time.Second+maxDelay, 2*time.Minute)
	require.Contains(t, f.event(),
		`Warning MonsUnreachable CephCluster my-cluster has mons that don't answer at their global IPs`)
	_, status := f.object(t, "my-cluster")
	require.Equal(t, metav1.ConditionFalse, meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady).Status)

	f.setHealth(t, noon.Add(-4*time.Minute), "")
	require.Equal(t, reason.QuorumEndangered, f.rounds(t, 1), "nothing shows a quorum")
	require.Contains(t, f.event(), "Warning QuorumEndangered")
	f.setHealth(t, noon, "")
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 1))
	require.Contains(t, f.event(), "Warning MonsUnreachable")
	f.setHealth(t, noon, "error")
	require.Equal(t, reason.QuorumEndangered, f.rounds(t, 1))
	require.Contains(t, f.event(), "Warning QuorumEndangered")

	f.newLeader()
	require.Equal(t, reason.QuorumEndangered, f.rounds(t, 1), "a new leader does not know better yet")
	f.network.dead = nil
	require.Empty(t, f.rounds(t, 1))
	require.Empty(t, f.event())
}

func TestRestartOfAMonIsNotReported(t *testing.T) {
	f := newReachFixture(t)
	f.rounds(t, 1)
	f.network.dead["242.0.0.1"] = true
	require.Empty(t, f.rounds(t, 2), "Kubernetes has not noticed it yet")
	f.edit(t, func(d *appsv1.Deployment) { d.Status.AvailableReplicas = 0 })
	require.Empty(t, f.rounds(t, 10))
	require.Len(t, f.network.dialed, 2)
	f.edit(t, func(d *appsv1.Deployment) { d.Status.AvailableReplicas = 1 })
	require.Empty(t, f.rounds(t, 2), "it does not listen yet")
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 2))
	f.edit(t, func(d *appsv1.Deployment) { d.Status.AvailableReplicas = 0 })
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 1), "a restart is no answer")
	require.NoError(
		t, f.Delete(t.Context(),
			&appsv1.Deployment{Namespace: "rook-ceph", Name: "rook-ceph-mon-a"}))
	require.Empty(t, f.rounds(t, 1), "Rook has replaced it")
}

func TestBlockedEgressRaisesNoAlarm(t *testing.T) {
	f := newReachFixture(t)
	for i := 1; i <= 3; i++ {
		f.network.dead[fmt.Sprintf("242.0.0.%d", i)], f.network.dead[fmt.Sprintf("10.96.0.1%d", i)] = true, true
	}
	require.Empty(t, f.rounds(t, 2*maxFailures), "no mon answers at any address")
	_, status := f.object(t, "my-cluster")
	require.Regexp(t, `^from node worker-1: mon "a", mon "b", mon "c"; .* ports 3300 and 6789 `, status.Unchecked)

	for i := 1; i <= 3; i++ {
		delete(f.network.dead, fmt.Sprintf("10.96.0.1%d", i))
	}
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, maxFailures))
	_, status = f.object(t, "my-cluster")
	require.Empty(t, status.Unchecked)
	require.Contains(t, status.UnreachableMons.Message, "from node worker-1")
}

func TestLeaderThatCannotSeeAMonKeepsItsAlarm(t *testing.T) {
	f := newReachFixture(t)
	f.network.dead["242.0.0.1"] = true
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, maxFailures))
	f.network.dead["10.96.0.11"] = true
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 2*maxFailures))
	f.newLeader()
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, 2*maxFailures), "the other mons answer")
	f.network.dead = nil
	require.Empty(t, f.rounds(t, 1))
}

func TestUncheckedDaemonsAreNeitherHealthyNorBroken(t *testing.T) {
	in := healthy()
	in.Attempts = Attempts{in.Daemons[0].Daemon: {Unanswered: maxFailures}}
	status := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
	status = Decide(in, status, noon.Add(24*time.Hour))
	require.Equal(t, "True (Ok)", readyOf(status))
	condition := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionHealthy)
	require.Equal(t, metav1.ConditionUnknown, condition.Status)
	require.Contains(t, condition.Message, "ports 3300 and 6789")
}

func TestOnlyMonsAtGlobalIPsAreDialed(t *testing.T) {
	f := newReachFixture(t)
	f.edit(t, func(d *appsv1.Deployment) {
		d.Spec.Template.Spec.Containers[0].Args = []string{"--public-addr=10.96.0.11"}
	})
	require.Empty(t, f.rounds(t, 1))
	require.ElementsMatch(t, []string{"242.0.0.2:6789", "242.0.0.3:6789"}, f.network.dialed)

	f.network.dead["242.0.0.2"] = true
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, maxFailures))
	f.writer.reach = nil
	f.looks(t)
	_, status := f.object(t, "my-cluster")
	require.Nil(t, status.UnreachableMons, "--connect-to-daemons=false removes the result")
}

func TestUnreachableMonsAloneMakeReadyFalse(t *testing.T) {
	in := healthy()
	in.Attempts = Attempts{in.Daemons[0].Daemon: {Count: maxFailures}}
	status := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
	require.Equal(t, "False (QuorumEndangered)", readyOf(status))

	in.Attempts = Attempts{}
	require.Equal(t, status, Decide(in, status, noon), "a new leader has made no attempt yet")

	in.Attempts = Attempts{in.Daemons[0].Daemon: {Works: true}}
	require.Equal(t, "True (Ok)", readyOf(Decide(in, status, noon)))
}

func TestUnreachableMonsOfASkippedClusterAreReported(t *testing.T) {
	for name, c := range map[string]struct {
		edit       func(*Input)
		isReported bool
	}{
		"skipped":        {func(in *Input) { in.Cluster.External = true }, true},
		"deleting":       {func(in *Input) { in.Cluster.Deleting = true }, true},
		"disabled":       {func(in *Input) { in.Enabled = false }, false},
		"no CephCluster": {func(in *Input) { in.Cluster = nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy()
			in.Attempts = Attempts{in.Daemons[0].Daemon: {Count: maxFailures}}
			c.edit(&in)
			status := Decide(in, v1alpha1.CephClusterAddressesStatus{}, noon)
			message := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady).Message
			require.Equal(t, c.isReported, strings.Contains(message, `mon "a"`), message)

			// The alert depends on this finding.
			findings := health.Diagnose(health.Input{Snapshot: in.Snapshot, Reported: status, Now: noon}).Findings
			require.Equal(t, c.isReported, findings[len(findings)-1].Code == reason.QuorumEndangered)
		})
	}
}

func TestRollbackRemovesUnreachableMons(t *testing.T) {
	in := healthy()
	in.Attempts = Attempts{}
	in.Cluster.Settings.Rollback = true
	before := v1alpha1.CephClusterAddressesStatus{
		UnreachableMons: &v1alpha1.UnreachableMons{Reason: reason.MonsUnreachable},
	}
	require.Nil(t, Decide(in, before, noon).UnreachableMons)
}

func TestMonThatAdvertisesAnotherAddressIsReported(t *testing.T) {
	f := newReachFixture(t)
	f.network.advertised = map[string]netip.Addr{
		"242.0.0.1": netip.MustParseAddr("10.96.0.11"), "242.0.0.2": netip.MustParseAddr("242.0.0.2"),
	}
	require.Equal(t, reason.MonsUnreachable, f.rounds(t, maxFailures))
	_, status := f.object(t, "my-cluster")
	message := status.UnreachableMons.Message
	require.Contains(t, message, `mon "a" advertises 10.96.0.11`)
	require.NotContains(t, message, `mon "b"`)
	require.Empty(t, f.reach.Unreachable("rook-ceph"), "a fallback Service would not help")
}
