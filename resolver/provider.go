// Package resolver defines how a Ceph daemon gets its global IP, the address at which other Kubernetes clusters reach
// it, and holds the safety checks that apply to every provider. Anything specific to one provider belongs in the
// subpackages mcs and iprange, and the exporter decides which daemons need an address.
//
// A Provider requests, looks up and releases the addresses. The Resolver selects the Provider for a namespace, and
// Resolve looks up an address and checks it.
package resolver

import (
	"context"
	"fmt"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Provider supplies the global IPs of one namespace. It requests an address for a daemon by creating an object that we
// call an export, such as a ServiceExport.
//
// The exporter decides which daemons need an export and keeps their records, while the Provider makes all the writes
// that an export involves. It is called concurrently, and from every manager pod. A Provider may also implement
// Verifier, Inspector and Planner.
type Provider interface {
	Exports
	// Properties returns the facts about this provider that provider-independent code depends on.
	Properties() inventory.Provider
	// Membership returns this cluster's ID and the ranges of global IPs.
	Membership(ctx context.Context) (Membership, error)
	// Problem returns why the namespace's settings can't be applied, or nil if they can. It may call the API server.
	Problem(ctx context.Context) (*reason.Reason, error)
	// Obstacle returns why a daemon that has no export can't get one, or nil if it can. A mon with an empty ID stands
	// for the next mon that Rook will create.
	Obstacle(ctx context.Context, daemon rook.Daemon, asked settings.Namespace) (*reason.Reason, error)
	// Get returns a daemon's export. If the export is missing or being deleted, its Exists field is false.
	Get(ctx context.Context, daemon types.NamespacedName, from Freshness) (Export, error)
	// Lookup returns the address of a Valid export. Every error is a *reason.Reason.
	Lookup(ctx context.Context, req Request) (Answer, error)
	// Ensure creates or repairs a daemon's export. The leader calls it every time it reconciles the daemon, so it must
	// be cheap when there is nothing to do. The error is a *reason.Reason if an object that belongs to someone else is
	// in the way, and an *inventory.Denial if the API server denies a write.
	Ensure(ctx context.Context, need Need) (Result, error)
}

// Exports lists and releases the exports of one provider. It also works in namespaces that no longer use that provider.
type Exports interface {
	// List returns the selected exports, keyed by the names of their daemons. It omits those that are being deleted.
	List(ctx context.Context, selected Selection, from Freshness) (map[types.NamespacedName]Export, error)
	// Release deletes an export and all objects that belong to it, unless the export has changed since it was read.
	// Afterwards, its address may be given to any other Service.
	Release(ctx context.Context, daemon types.NamespacedName, export Export) error
}

// Planner is implemented by a Provider that has a limited number of addresses.
type Planner interface {
	// Usage returns how many addresses a cluster needs. The plan command prints the result as text or JSON.
	Usage(s inventory.Snapshot) Usage
}

// Usage is the result of Planner.Usage.
type Usage interface {
	fmt.Stringer
	// Shortage explains which daemons wouldn't get an address and what to do about it. It returns "" if there are
	// enough addresses.
	Shortage() string
}

// Verifier is implemented by a Provider that has additional checks for an address. They only run once Guard has
// accepted the address, so they may be expensive.
type Verifier interface {
	// Verify returns why the answer must not be used, or nil if it may.
	Verify(ctx context.Context, answer Answer, req Request) *reason.Reason
}

// Inspector is implemented by a Provider that can tell whether an address is still served. Its results are only
// reported: no address, restart or failover depends on them.
type Inspector interface {
	// Unserved examines the objects that forward the global IPs to the given daemons of a cluster, all of which
	// advertise the address of a ready export. It returns what is missing or wrong, keyed by the daemon's name.
	Unserved(
		ctx context.Context, cluster inventory.Cluster, daemons []inventory.Daemon,
	) (map[string]reason.Reason, error)
}

// Clients are the Kubernetes clients that a Provider uses.
type Clients struct {
	// Cached reads from the caches, and Live reads from the API server. In the kubectl plugin, both read from the API
	// server.
	Cached, Live client.Reader
	// Served reads the LoadBalancer Services of all namespaces from a cache. It is nil in the kubectl plugin, which has
	// no such cache.
	Served client.Reader
	// Internal reads the Services that the MCS implementation creates for exports from a cache. If it is nil, they are
	// read from the API server.
	Internal  client.Reader
	Writer    kube.Writer
	Installed kube.Installed
	// HasIndexes is true if Cached supports MonIndex for Services and Deployments.
	HasIndexes bool
}

// Freshness selects whether a read goes to the caches or to the API server.
type Freshness int

const (
	// Cached reads from the caches, which can be several seconds out of date.
	Cached Freshness = iota
	// Live reads from the API server.
	Live
)

// Selection specifies which exports to list.
type Selection struct {
	// Namespace restricts the list to one namespace. Empty means all namespaces.
	Namespace string
	// OnlyMons restricts the list to mons, which avoids going through the many OSDs. It can only be used with Cached.
	OnlyMons bool
}

// Export is an export as a Provider reads it. It adds the metadata of the Kubernetes object to inventory.Export, whose
// Record the Provider leaves empty.
type Export struct {
	inventory.Export
	UID             types.UID
	ResourceVersion string
	Owners          []metav1.OwnerReference
}

// Request asks for the global IP of an exported Service.
type Request struct {
	Namespace, Name string
	// ClusterIPs are the Service's own ClusterIPs, which must not be mistaken for a global IP.
	ClusterIPs []netip.Addr
	// Known is the global IP that is already recorded for the Service, if any. It needs fewer checks than a new one.
	Known netip.Addr
	// Permanent is true if a mon is going to store the address. That calls for extra checks, because a wrong address
	// can only be corrected by moving or replacing the mon.
	Permanent bool
	// New is true if the daemon doesn't advertise the address yet. The checks for that case may need the caches'
	// indexes.
	New bool
	// Latest is true if the daemon is about to take the address, so the answer must come from the API server rather
	// than from a cache.
	Latest bool
	// ExportVersion is the Version of the export, if the caller has just read it from the API server. A cache that has
	// this version is recent enough for Latest.
	ExportVersion string
}

// Answer is a global IP and the name of the source that it was read from. When it is returned together with an error,
// IP is the zero value, and Source is only set if the error came from a single source, or if DNS was asked last.
type Answer struct {
	IP     netip.Addr
	Source string
}

// SourceDNS names the source that queries the clusterset DNS.
const SourceDNS = "DNS"

// NeedsPolling reports whether the result of the lookup can change although no watched object does.
func (a Answer) NeedsPolling() bool { return a.Source == SourceDNS }
