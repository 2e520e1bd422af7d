// Package resolver finds the global IP of the Service of a daemon. A Provider asks for, reads and releases addresses.
// The Resolver adds the checks that apply to the addresses of every Provider.
package resolver

import (
	"context"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

// Provider is a source of global IPs. An export is its stored request for the global IP of one Service.
//
// All replicas call its methods at the same time. The exporter decides when a daemon needs an export and when an export
// is released, and it keeps the records. A Provider can also implement Verifier, Adopter, Diagnoser, Checker and
// Allocator.
type Provider interface {
	Exports
	// Kinds returns the kinds that the caches have to watch for the Provider. A change of such an object reconciles the
	// daemon that it is about, and wakes the requests that admission holds. The Services of daemons are always watched.
	Kinds() []kube.Kind
	// ExportKind returns the kind of the objects that store exports. It returns false if their CRD is not installed.
	ExportKind() (schema.GroupVersionKind, bool)
	// Membership returns the identity of this cluster and the ranges of global IPs.
	Membership(ctx context.Context) (Membership, error)

	// Ensure creates the export of a Service if there is none. It returns a *reason.Reason if somebody else owns an
	// existing one, and an *inventory.Denial if the API server denies the write.
	Ensure(ctx context.Context, service types.NamespacedName) error
	// Get returns the export of a Service. One that is missing or being deleted does not exist.
	Get(ctx context.Context, service types.NamespacedName, from Freshness) (Export, error)
	// Lookup returns the address of an export that is Valid. Every error is a *reason.Reason.
	Lookup(ctx context.Context, req Request) (Answer, error)
}

// Verifier is a Provider with checks of its own. They run after Guard has accepted the address, so they can be
// expensive.
type Verifier interface {
	// Verify returns why the answer cannot be used, or nil.
	Verify(ctx context.Context, answer Answer, req Request) *reason.Reason
}

// Adopter is a Provider whose exports Rook can have created itself.
type Adopter interface {
	// Adopt makes an export of Rook a managed one, which keeps its address.
	Adopt(ctx context.Context, service types.NamespacedName, export Export) error
}

// Diagnoser is a Provider whose exports can get stuck.
type Diagnoser interface {
	// Stuck returns why an export that is not Valid will stay so, or nil. The exporter reports it only if the export is
	// not new.
	Stuck(ctx context.Context, service types.NamespacedName, export Export) *reason.Reason
}

// Checker is a Provider that needs more of a cluster than its kinds.
type Checker interface {
	// CheckNetwork returns whether the cluster routes the addresses of the Provider. It writes only dry runs, in the
	// namespace. An error means that the result is unknown.
	CheckNetwork(ctx context.Context, c client.Client, namespace string, kubernetesMinor int) (outcome.Outcome, error)
}

// Clients are what a Provider uses to reach the cluster.
type Clients struct {
	// Cached reads from the caches, and Live from the API server. A command uses the API server for both.
	Cached, Live client.Reader
	Writer       kube.Writer
	Installed    kube.Installed
	// HasIndexes is true if Cached has MonIndex for Services and Deployments.
	HasIndexes bool
}

// Freshness says where to read.
type Freshness int

const (
	// Cached reads from the caches, which can be seconds behind.
	Cached Freshness = iota
	// Live reads from the API server.
	Live
)

// Selection selects exports.
type Selection struct {
	// Namespace is empty for all namespaces.
	Namespace string
	// OnlyMons asks for the few mons among many OSDs. It is only used with Cached.
	OnlyMons bool
}

// Export is an export without the record of its daemon, and with the identity of its object.
type Export struct {
	inventory.Export
	UID             types.UID
	ResourceVersion string
	Owners          []metav1.OwnerReference
	// Manager is the value of the label v1alpha1.ManagedByLabel.
	Manager string
}

// Request is a request for the global IP of an exported Service.
type Request struct {
	Namespace, Name string
	// ClusterIPs are the Service's own, which are not global.
	ClusterIPs []netip.Addr
	// Known is the current address of the Service. It needs fewer checks than a new one.
	Known netip.Addr
	// Permanent is true for a mon, which stores its address. Only a move or a replacement corrects a wrong one.
	Permanent bool
	// New is true if the daemon does not advertise the address yet. The checks for it can need the indexes of the
	// caches.
	New bool
	// Latest is true if the daemon is about to take the address, so that a cache is not enough.
	Latest bool
	// ExportVersion is the Version of an export that was just read from the API server. A cache with it is enough.
	ExportVersion string
}

// Answer is a global IP and its source. If an error is returned too, it has no address, and has a source only if the
// error comes from a single one.
type Answer struct {
	IP     netip.Addr
	Source string
}
