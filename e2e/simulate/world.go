package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

const (
	clusterName       = "my-cluster"
	operatorNamespace = "rook-operator"
	holdLimit         = 20 * time.Second
	orphanGrace       = time.Hour
	clusterIPRange    = "10.96.0.0/16"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// world is the state of one run.
type world struct {
	rng   *rand.Rand
	now   time.Time
	store *store
	rules *cacheRules
	// caches has the rules of the caches that the replicas of this run have.
	caches   []*rule
	api      *apiServer
	provider provider
	mcs      *globalnet
	metalLB  *metalLB
	clusters []*simulatedCluster
	// replicas has two replicas, one of which leads.
	replicas []*replica
	leading  int
	release  rookstandin.Release
	// keepsAddresses is true if the API server has the policy of manifests/keep-addresses.yaml.
	keepsAddresses bool

	// maxLag limits how far a cache can lag. marks has the time of each version.
	maxLag time.Duration
	marks  []mark
	// faulty is set while faults can start. The counters are the remaining steps of the current faults.
	faulty                                 bool
	webhookDown, writesDown, apiServerDown int
	faults                                 map[string]int
	// actions has the possible faults, and often the names of those that happen more often.
	actions []faultAction
	often   []string

	// answering has the namespaces of the admission requests that are being handled, the innermost last.
	answering []string
	// passing is set while other components act during a wait, and reconciling while the leader reconciles.
	passing, reconciling bool
	// replacing is set while a fault waits for the failover of a mon.
	replacing bool

	// moves is nil unless the run moves mons.
	moves *moveRun

	running runningDaemons
	// loadBalancerWrites counts the writes of LoadBalancer Services.
	loadBalancerWrites int
	// eventReasons has the reasons of the events for each export.
	eventReasons map[types.NamespacedName]map[string]bool
	// log has the log lines, or is nil if they are not needed.
	log *[]string
	// waiting describes the daemons that wait for Rook at the end.
	waiting map[string]bool
	// violation is the first violated invariant.
	violation string
}

type mark struct {
	at      time.Time
	version int64
}

// newWorld creates a cluster with Rook's operator and two replicas of rook-clusterset. Rook starts to create the
// CephClusters.
func newWorld(ctx context.Context, seed uint64, shared setup, log *[]string) (*world, error) {
	w := &world{
		rng: rand.New(rand.NewPCG(seed, seed^0x9e3779b97f4a7c15)), now: noon, store: newStore(),
		rules: shared.rules, often: shared.often, provider: shared.providerOf(seed),
		faults: map[string]int{}, running: newRunningDaemons(),
		eventReasons: map[types.NamespacedName]map[string]bool{}, log: log,
		keepsAddresses: seed%2 == 0,
	}
	w.actions, w.caches = faultsOf(w.provider), w.rules.of(w.provider)
	w.maxLag = time.Duration(w.rng.IntN(8)) * time.Second
	w.release = []rookstandin.Release{
		{Minor: 20, Patch: 6}, {Minor: 20, Patch: 6}, {Minor: 18, Patch: 9}, {Minor: 19, Patch: 10},
	}[w.rng.IntN(4)]
	w.api = &apiServer{
		store: w.store, world: w, clusterIPs: netip.MustParsePrefix(clusterIPRange),
		lastIP: netip.MustParseAddr("10.96.0.10"),
	}
	w.mcs = newGlobalnet(w)
	w.metalLB = &metalLB{world: w, owners: map[netip.Addr]types.UID{}}
	w.logf("the provider is %s, Rook is 1.%d, and caches lag by up to %s", w.provider, w.release.Minor, w.maxLag)
	if shared.moves {
		return w, w.startMoves(ctx)
	}
	objects := w.networkObjects()
	w.clusters = append(w.clusters, newSimulatedCluster(w, "rook-ceph", 3, "0", "1"))
	if w.rng.IntN(3) == 0 {
		w.clusters = append(w.clusters, newSimulatedCluster(w, "rook-second", 1, "0"))
	}
	for _, c := range w.clusters {
		objects = append(objects, namespaceOf(c.namespace))
	}
	for _, o := range objects {
		if err := w.api.Create(asActor(ctx, actorSetup), o); err != nil {
			return nil, fmt.Errorf("set up the cluster: %w", err)
		}
	}
	if w.provider.usesRange() {
		w.restoreRanges(ctx)
		if len(w.clusters) > 1 && w.rng.IntN(2) == 0 {
			w.clusters[1].osds = append(w.clusters[1].osds, highOSD)
		}
	}
	for _, name := range []string{"one", "two"} {
		w.replicas = append(w.replicas, newReplica(w, name))
	}
	w.lead(w.rng.IntN(2))
	for _, c := range w.clusters {
		if err := c.start(ctx); err != nil {
			return nil, err
		}
		if err := c.model.Client().Create(asActor(ctx, actorSetup),
			rookstandin.NewCephCluster(c.namespace, clusterName, monCount(c.mons))); err != nil {
			return nil, fmt.Errorf("create the CephCluster: %w", err)
		}
	}
	if w.provider.usesRange() && w.rng.IntN(3) == 0 {
		return w, w.createBeforeEnabling(ctx, w.clusters[0])
	}
	return w, nil
}

// networkObjects returns the objects that describe the networks, and the namespaces of the operators.
func (w *world) networkObjects() []client.Object {
	if w.provider.usesRange() {
		node := &corev1.Node{Name: "node"}
		node.Spec.PodCIDRs = []string{"10.244.0.0/16"}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "192.168.0.1"}}
		services := &networkingv1.ServiceCIDR{Name: "kubernetes"}
		services.Spec.CIDRs = []string{clusterIPRange}
		return []client.Object{node, services, namespaceOf(operatorNamespace)}
	}
	member := newObject(mcsstandin.ClusterKind, mcsstandin.OperatorNamespace, mcsClusterID)
	member.Object["spec"] = map[string]any{"cluster_id": mcsClusterID, "global_cidr": []any{globalCIDR}}
	return []client.Object{member, namespaceOf(operatorNamespace), namespaceOf(mcsstandin.OperatorNamespace)}
}

func monCount(count int) func(map[string]any) {
	return func(spec map[string]any) { spec["mon"] = map[string]any{"count": int64(count)} }
}

func namespaceOf(name string) client.Object {
	labels := map[string]string{}
	if name != mcsstandin.OperatorNamespace {
		labels[v1alpha1.EnabledLabel] = "true"
	}
	return &corev1.Namespace{Name: name, Labels: labels}
}

// lead makes a replica the leader. The previous leader restarts before it can lead again.
func (w *world) lead(number int) {
	for _, r := range w.replicas {
		if r.leader != nil {
			r.leader = nil
			r.stopLeading()
		}
	}
	if old := w.replicas[number]; old.stopLeading != nil {
		w.replicas[number] = newReplica(w, old.name)
	}
	w.leading = number
	newLeader(w.replicas[number])
}

func (w *world) leader() *leader { return w.replicas[w.leading].leader }

// clientOf returns the API client for all components except Rook. Rook sees these writes at once.
func (w *world) clientOf(namespace string) client.Client {
	for _, c := range w.clusters {
		if c.namespace == namespace {
			return c.model.Client()
		}
	}
	return w.api
}

// advance advances the clock, and updates the caches that lag too far.
func (w *world) advance(d time.Duration) {
	if len(w.marks) == 0 || w.marks[len(w.marks)-1].version != w.store.version {
		w.marks = append(w.marks, mark{w.now, w.store.version})
	}
	w.now = w.now.Add(d)
	var floor int64
	for len(w.marks) > 0 && !w.marks[0].at.After(w.now.Add(-w.maxLag)) {
		floor = w.marks[0].version
		w.marks = w.marks[1:]
	}
	if floor == 0 {
		return
	}
	for _, r := range w.replicas {
		for _, rule := range w.caches {
			r.catchUp(rule, floor)
		}
	}
}

func (w *world) timestamp() metav1.Time { return metav1.NewTime(w.now.Truncate(time.Second)) }

func (w *world) logf(format string, args ...any) {
	if w.log != nil {
		*w.log = append(*w.log, w.now.Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
	}
}

// violate records the first violated invariant.
func (w *world) violate(format string, args ...any) {
	if w.violation == "" {
		w.violation = fmt.Sprintf(format, args...)
		w.logf("INVARIANT VIOLATED: %s", w.violation)
	}
}

// noError panics on an error that only a bug in the simulation can cause.
func (w *world) noError(err error) {
	if err != nil {
		panic(fmt.Sprintf("bug in the simulation: %v", err))
	}
}
