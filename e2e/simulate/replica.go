package main

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/exporter"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	productstore "github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/iprange"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

// replica is one process of rook-clusterset: its caches, its webhook and, if it leads, its controllers.
type replica struct {
	world    *world
	name     string
	seen     map[string]int64
	kinds    kube.Reader
	view     *view.View
	store    *productstore.Store
	resolver *resolver.Resolver
	ensurer  *exporter.Ensurer
	handlers *webhook.Handlers
	// changes counts, by namespace, the changes that can release a held request; those without a namespace affect all.
	changes map[string]int
	leader  *leader
	// stopLeading ends the leadership. It is nil if the replica never led, because a process leads only once.
	stopLeading context.CancelFunc
}

// newReplica starts a replica with current caches.
func newReplica(w *world, name string) *replica {
	r := &replica{world: w, name: name, seen: map[string]int64{}, changes: map[string]int{}}
	for _, rule := range w.caches {
		r.seen[rule.name] = w.store.version
	}
	cached := lagging{store: w.store, rules: w.rules.main, seen: r.seen}
	direct := live{store: w.store, down: &w.apiServerDown}
	prepared := lagging{store: w.store, rules: w.rules.preparedOnly(), seen: r.seen}
	kinds := served
	if w.provider.usesRange() {
		kinds = servedWithoutMCS
	}
	if w.moves != nil {
		kinds = withMoves(kinds)
	}
	clients := resolver.Clients{
		Cached: cached, Live: direct, Writer: productWriter{world: w}, Installed: kinds, HasIndexes: true,
	}
	r.resolver = resolver.New(iprange.New(clients, w.rangeOptions()).Registration(),
		mcsprovider.New(clients, mcsprovider.Options{LookupDNS: noDNS}).Registration())
	r.kinds = kube.Reader{Objects: cached, Installed: kinds}
	r.store = productstore.New(
		productstore.Options{Cached: cached, Live: direct, Writer: clients.Writer, Installed: kinds})
	r.view = view.New(view.Options{
		Cached: cached, Live: direct, Prepared: prepared,
		Installed:          kinds,
		Store:              r.store,
		Resolver:           r.resolver,
		ResolvesNewDaemons: true,
	})
	r.ensurer = exporter.NewEnsurer(r.view, r.store, r.resolver, clients.Writer, direct)
	r.handlers = webhook.NewHandlers(r.view, r.ensurer, r.resolver, webhook.Options{
		Hold: holdLimit, MaxHeld: 100, Sources: r.resolver.Kinds(), Clock: holdClock{world: w, replica: r},
	})
	return r
}

// rangeOptions returns the settings of the manager for the range provider.
func (w *world) rangeOptions() iprange.Options {
	options := iprange.Options{Now: func() time.Time { return w.now }}
	if w.provider.usesRange() {
		options.Allowed = []netip.Prefix{netip.MustParsePrefix(allowedCIDR)}
	}
	if w.provider == providerDelegated {
		options.Delegated = &iprange.Delegated{Annotations: map[string]string{requestAnnotation: "{ip}"}}
	}
	return options
}

// catchUp delivers the changes of one cache up to a version, one by one like a watch.
func (r *replica) catchUp(rule *rule, to int64) {
	from := r.seen[rule.name]
	if to <= from {
		return
	}
	r.seen[rule.name] = to
	for _, h := range r.world.store.changedBetween(rule.kind, from, to) {
		before := r.world.store.keptAt(rule, h, from)
		for _, revision := range h.revisions {
			if revision.version > from && revision.version <= to {
				after := r.world.store.keptAt(rule, h, revision.version)
				r.observe(rule, before, after)
				before = after
			}
		}
	}
}

// relist replaces the content of one cache as after a broken watch: objects that were created and deleted meanwhile are
// never seen.
func (r *replica) relist(rule *rule) {
	from, to := r.seen[rule.name], r.world.store.version
	r.seen[rule.name] = to
	for _, h := range r.world.store.changedBetween(rule.kind, from, to) {
		r.observe(rule, r.world.store.keptAt(rule, h, from), r.world.store.keptAt(rule, h, to))
	}
}

// changesIn returns the number of changes that can release a held request in the namespace.
func (r *replica) changesIn(namespace string) int { return r.changes[namespace] + r.changes[""] }

func (r *replica) observe(rule *rule, before, after client.Object) {
	if before == nil && after == nil {
		return
	}
	if rule == r.world.rules.fallback {
		if r.leader != nil {
			r.leader.due[fallbackRequest] = true
		}
		return
	}
	some := cmp.Or(after, before)
	if rule.kind != configMapKind {
		r.changes[r.handlers.Changed(rule.kind, some)]++
	}
	if r.leader != nil {
		r.leader.observe(before, after)
	}
}

func (r *replica) catchUpAll() {
	for _, rule := range r.world.caches {
		r.catchUp(rule, r.world.store.version)
	}
}

// changedBetween returns the objects of a kind that changed after one version and up to another, in the order of their
// first change.
func (s *store) changedBetween(gk schema.GroupKind, from, to int64) []*history {
	s.mu.Lock()
	defer s.mu.Unlock()
	changes := s.ofKind(gk).changes
	at, _ := slices.BinarySearchFunc(changes, from, func(c change, version int64) int {
		return int(c.version - version - 1)
	})
	found := map[*history]bool{}
	var ordered []*history
	for _, c := range changes[at:] {
		if c.version > to {
			break
		}
		if !found[c.of] {
			found[c.of] = true
			ordered = append(ordered, c.of)
		}
	}
	return ordered
}

func (s *store) keptAt(r *rule, h *history, version int64) client.Object {
	s.mu.Lock()
	defer s.mu.Unlock()
	return r.keep(h.at(version))
}

func noDNS(context.Context, string, string) ([]netip.Addr, error) {
	return nil, &net.DNSError{Err: "no such host", IsNotFound: true}
}
