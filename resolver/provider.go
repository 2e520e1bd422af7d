// Package resolver finds the global IP of the Service of a daemon. A Provider asks for, reads and releases addresses.
// The Resolver selects the Provider of a namespace, and Resolve adds the checks that apply to the addresses of each.
package resolver

import (
	"context"
	"fmt"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
)

// Provider is the source of the global IPs of one namespace. An export is its stored request for the address of one
// daemon. The exporter decides which daemon needs an export, and keeps the records. The Provider makes all writes that
// an export takes. All replicas call it at the same time. It can also implement Verifier and Planner.
type Provider interface {
	Exports
	// Properties returns what common decisions have to know.
	Properties() inventory.Provider
	// Membership returns the identity of this cluster and the ranges of global IPs.
	Membership(ctx context.Context) (Membership, error)
	// Problem returns why the settings of the namespace are not followed, or nil. It can read the API server.
	Problem(ctx context.Context) (*reason.Reason, error)
	// Obstacle returns why a daemon without an export cannot get one, or nil. A mon without an ID is the next new one.
	Obstacle(ctx context.Context, daemon rook.Daemon, asked settings.Namespace) (*reason.Reason, error)
	// Get returns the export of a daemon. One that is missing or being deleted does not exist.
	Get(ctx context.Context, daemon types.NamespacedName, from Freshness) (Export, error)
	// Lookup returns the address of an export that is Valid. Every error is a *reason.Reason.
	Lookup(ctx context.Context, req Request) (Answer, error)
	// Ensure creates or corrects the export of a daemon. The leader calls it in each reconcile of the daemon, so it
	// must be cheap if nothing has to change. It returns a *reason.Reason if an object of another owner is in the way,
	// and an *inventory.Denial if the API server denies a write.
	Ensure(ctx context.Context, need Need) (Result, error)
}

// Exports lists and releases the exports of one provider, also in namespaces that do not use it.
type Exports interface {
	// List returns the selected exports that exist, by the names of their daemons.
	List(ctx context.Context, selected Selection, from Freshness) (map[types.NamespacedName]Export, error)
	// Release deletes an export with all its objects, unless it has changed since it was read. The address can then be
	// given to any other Service.
	Release(ctx context.Context, daemon types.NamespacedName, export Export) error
}

// Planner is a Provider with a limited number of addresses.
type Planner interface {
	// Usage returns how many of them a cluster needs. The command plan prints the result as text or as JSON.
	Usage(s inventory.Snapshot) Usage
}

// Usage is the result of Planner.Usage.
type Usage interface {
	fmt.Stringer
	// Shortage says which daemons wouldn't get an address and what to do about it, or returns "".
	Shortage() string
}

// Verifier is a Provider with checks of its own. They run after Guard has accepted the address, so they can be
// expensive.
type Verifier interface {
	// Verify returns why the answer cannot be used, or nil.
	Verify(ctx context.Context, answer Answer, req Request) *reason.Reason
}

// Clients are what a Provider uses to reach the cluster.
type Clients struct {
	// Cached reads from the caches, and Live from the API server. A command uses the API server for both.
	Cached, Live client.Reader
	// Served reads the Services of all namespaces whose status has an address of --load-balancer-cidr. A command has no
	// such cache.
	Served    client.Reader
	Writer    kube.Writer
	Installed kube.Installed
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
