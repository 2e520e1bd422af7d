package status

import (
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

const (
	// reachInterval is the time between two attempts to connect to a mon.
	reachInterval = 20 * time.Second

	// maxFailures is the number of consecutive failures after which a mon counts as unreachable. Together, these
	// attempts take longer than a restart of the mon, and longer than Kubernetes needs to notice that a node is down.
	maxFailures = 4
	// maxConnections limits the concurrent connections, and maxMons limits the mons that are checked per cluster. Rook
	// allows at most 9 mons.
	maxConnections = 32
	maxMons        = 9
)

// Reach periodically connects to the daemons at their global IPs. It runs on the leader.
//
// If the network stops routing these addresses, every Kubernetes object still looks correct, and the mons lose contact
// with each other when they next restart. Only a real connection reveals the problem in time.
type Reach struct {
	view    *view.View
	store   *store.Store
	connect reach.Connect
	// node is the name of the node that this pod runs on, or empty if it is unknown.
	node string
	log  logr.Logger

	mu       sync.Mutex
	attempts map[string]Attempts
	// routes holds the results for the daemons other than mons, by namespace.
	routes map[string]Routes
}

// Attempts holds the recent connection results of each mon that advertises its global IP.
type Attempts map[rook.Daemon]Failures

// Failures describes the failed attempts to connect to one mon since the last success.
type Failures struct {
	// Count is the number of attempts in which the mon was running but didn't answer correctly at its global IP.
	Count int
	// Unanswered is the number of consecutive attempts in which the mon didn't answer at any address, although its pod
	// was Ready.
	Unanswered int
	// Works is true if the last attempt succeeded.
	Works bool
	// Advertised is the address that the mon named in its answer, if that wasn't its global IP. It is the zero value if
	// the mon didn't answer there.
	Advertised netip.Addr
}

// NewReach returns a Reach. Add it to the leader's manager to start it.
func NewReach(v *view.View, s *store.Store, connect reach.Connect, node string, log logr.Logger) *Reach {
	return &Reach{
		view: v, store: s, connect: connect, node: node, log: log.WithName("reach"), attempts: map[string]Attempts{},
	}
}

// Node returns the name of the node from which the daemons are checked. It returns "" if the node is unknown or r is
// nil.
func (r *Reach) Node() string {
	if r == nil {
		return ""
	}
	return r.node
}

// Start implements manager.Runnable.
func (r *Reach) Start(ctx context.Context) error {
	// Check the other daemons in a separate goroutine, so that their timeouts don't delay the checks of the mons.
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { wait.UntilWithContext(ctx, r.checkRoutes, reachInterval) })
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		if err := r.connectAll(ctx); err != nil && ctx.Err() == nil {
			r.log.Error(err, "Failed to find the mons to connect to")
		}
	}, reachInterval)
	return nil
}

// connectAll checks each available mon of the enabled namespaces once, and triggers a status update wherever the
// results have changed.
func (r *Reach) connectAll(ctx context.Context) error {
	namespaces, err := r.view.EnabledNamespaces(ctx)
	if err != nil {
		return err
	}
	after := map[string]Attempts{}
	var failed []error
	var group errgroup.Group
	group.SetLimit(maxConnections)
	for _, namespace := range namespaces {
		before := r.Attempts(namespace)
		mons, err := r.view.DeployedMons(ctx, namespace)
		if err != nil {
			failed = append(failed, err)
			after[namespace] = before
			continue
		}
		results := Attempts{}
		after[namespace] = results
		mons = slices.DeleteFunc(mons, func(d inventory.Observed) bool { return !d.AtGlobalIP() || d.Port == 0 })
		for _, mon := range mons[:min(len(mons), maxMons)] {
			failures := before[mon.Daemon]
			if mon.Rollout.Available {
				group.Go(func() error {
					r.probeMon(ctx, mon, failures, results)
					return nil
				})
				continue
			}
			// The mon is restarting or its node is down, so start counting afresh. A mon that was already unreachable
			// stays unreachable until it answers.
			if failures.Count < maxFailures {
				failures = Failures{}
			}
			failures.Unanswered = 0
			r.set(results, mon.Daemon, failures)
		}
	}
	_ = group.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for namespace, results := range after {
		if !maps.Equal(results, r.attempts[namespace]) {
			r.store.Notify(namespace)
		}
	}
	r.attempts = after
	return errors.Join(failed...)
}

// probeMon connects to a mon at its global IP, and stores the outcome in results. A failed connection only counts
// against the global IP if the mon answers at its ClusterIP. Otherwise the mon is down, or a NetworkPolicy blocks this
// pod.
func (r *Reach) probeMon(ctx context.Context, mon inventory.Observed, failures Failures, results Attempts) {
	connect := func(ip netip.Addr) (netip.Addr, error) {
		return r.connect(ctx, netip.AddrPortFrom(ip, mon.Port), reach.Timeout)
	}
	answers := func(ip netip.Addr) bool {
		_, err := connect(ip)
		return err == nil
	}
	switch advertised, err := connect(mon.Address); {
	case err == nil && advertised.IsValid() && advertised != mon.Address:
		// Ceph's clients disconnect from a mon that advertises a different address from the one they dialed.
		r.set(results, mon.Daemon, Failures{Count: failures.Count + 1, Advertised: advertised})
	case err == nil:
		r.set(results, mon.Daemon, Failures{Works: true})
	case slices.ContainsFunc(mon.ClusterIPs, answers):
		if failures.Count == 0 {
			r.log.Info("Failed to connect to a mon at its global IP", "namespace", mon.Daemon.Namespace, "daemon",
				mon.Daemon.Name(), "error", err.Error())
		}
		r.set(results, mon.Daemon, Failures{Count: failures.Count + 1})
	default:
		failures.Unanswered = min(failures.Unanswered+1, maxFailures)
		failures.Works = false
		r.set(results, mon.Daemon, failures)
	}
}

func (r *Reach) set(results Attempts, mon rook.Daemon, failures Failures) {
	r.mu.Lock()
	defer r.mu.Unlock()
	results[mon] = failures
}

// Attempts returns the results for the mons of a namespace. The map is empty if no attempt has finished yet, and nil if
// r is nil.
func (r *Reach) Attempts(namespace string) Attempts {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if found := r.attempts[namespace]; found != nil {
		return found
	}
	return Attempts{}
}

// unreachable returns the unreachable mons, sorted by ID. reported lists the IDs that the status already reports. These
// mons remain unreachable until they answer.
func (a Attempts) unreachable(reported []string) (mons []rook.Daemon) {
	for mon, failures := range a {
		isStillReported := !failures.Works && slices.Contains(reported, mon.ID)
		if failures.Count >= maxFailures || isStillReported {
			mons = append(mons, mon)
		}
	}
	slices.SortFunc(mons, func(a, b rook.Daemon) int { return strings.Compare(a.ID, b.ID) })
	return mons
}

// Unreachable returns the mons of a namespace that answer at their ClusterIPs but not at their global IPs. It returns
// nothing if r is nil.
func (r *Reach) Unreachable(namespace string) []rook.Daemon {
	attempts := r.Attempts(namespace)
	mons := attempts.unreachable(nil)
	return slices.DeleteFunc(mons, func(mon rook.Daemon) bool { return attempts[mon].Advertised.IsValid() })
}
