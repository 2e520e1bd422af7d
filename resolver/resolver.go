// Package resolver finds the global IP of an exported Service. It reads all sources in the cluster, and verifies their addresses.
package resolver

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Request is a request for the global IP of an exported Service.
type Request struct {
	Namespace, Name string
	// ClusterIPs are the Service's own, which are not global.
	ClusterIPs []netip.Addr
	// Known is the current address of the Service. It needs fewer checks than a new one.
	Known netip.Addr
	// Permanent is true for a mon, which can never change its address.
	Permanent bool
	// New is true if the daemon does not advertise the address yet. The checks for it need a cache with the indexes of Kinds.
	New bool
	// Latest is true to read the GlobalIngressIP from the API server, and for a mon all objects, because a cache can be seconds behind.
	Latest bool
}

// Answer is a global IP and its source. If an error is returned too, it has no address, and has a source only if the error comes from a
// single one.
type Answer struct {
	IP     netip.Addr
	Source string
}

// source is a kind of object with global IPs. Its lookup returns a *reason.Error with the code reason.NoAnswer if it has no address for
// the Service.
type source struct {
	name   string
	lookup func(ctx context.Context, from kube.Reader, r Request, m Membership) (netip.Addr, error)
}

// Options are the settings that a user makes.
type Options struct {
	// ClusterID overrides the ID in the cluster.
	ClusterID string
	// GlobalCIDRs override the ranges in Submariner's objects.
	GlobalCIDRs []netip.Prefix
	// AllowClusterIP accepts a Service's own ClusterIP as its global IP, for networks that do not overlap.
	AllowClusterIP bool
	// DNSServer is a host, with or without a port; empty means the servers of /etc/resolv.conf.
	DNSServer string
	// DNSWithoutClusterID also looks up the name without a cluster ID, which can return the Service of a peer.
	DNSWithoutClusterID bool
	// LookupDNS replaces DNS lookups. If it is nil, DNS servers are used.
	LookupDNS LookupDNS
}

// Resolver finds global IPs. It has no state and is safe for concurrent use.
type Resolver struct {
	// cached reads objects from the caches, and latest from the API server.
	cached, latest kube.Reader
	live           client.Reader
	options        Options
}

// New returns a Resolver that reads objects of the kinds that are served. The cache has those of the kinds that Kinds returns.
func New(cached, live client.Reader, installed kube.Installed, opts Options) *Resolver {
	if opts.LookupDNS == nil {
		opts.LookupDNS = lookupAt(opts.DNSServer, (&net.Dialer{}).DialContext)
	}
	return &Resolver{
		cached:  kube.Reader{Objects: cached, Installed: installed},
		latest:  kube.Reader{Objects: live, Installed: installed},
		live:    live,
		options: opts,
	}
}

// AllowsClusterIP returns whether the global IP of a Service can be its own ClusterIP.
func (r *Resolver) AllowsClusterIP() bool { return r.options.AllowClusterIP }

// Ranges returns the ranges of this cluster's global IPs, or none if they are unknown.
func (r *Resolver) Ranges(ctx context.Context) []netip.Prefix {
	m, _ := r.Membership(ctx)
	return m.GlobalCIDRs
}

// IsGlobal returns whether the address is in a range of this cluster's global IPs.
func (r *Resolver) IsGlobal(ctx context.Context, address netip.Addr) bool {
	_, inside := within(r.Ranges(ctx), address)
	return inside
}

// Kinds returns the kinds that the resolver reads.
func Kinds() []kube.Kind {
	return []kube.Kind{submarinerKind, submarinerClusterKind, clusterPropertyKind, ingressIPKind, importKind}
}

// Resolve returns the global IP of the Service. Every error is a *reason.Error.
func (r *Resolver) Resolve(ctx context.Context, req Request) (Answer, error) {
	m, err := r.Membership(ctx)
	if err != nil {
		return Answer{}, reason.OfSource(err)
	}
	answer, refusal := r.compare(ctx, req, m)
	if refusal != nil && hasNoAnswer(refusal.Code) {
		answer, refusal = r.askDNS(ctx, req, m, refusal)
	}
	if refusal == nil {
		refusal = r.verify(ctx, answer, req, m)
	}
	if refusal != nil {
		return Answer{Source: answer.Source}, refusal
	}
	return answer, nil
}

// read returns the object of a source and its name for messages. If it does not exist, the error has the code NoAnswer.
func read(ctx context.Context, from kube.Reader, kind kube.Kind, key types.NamespacedName) (object *unstructured.Unstructured, name string, err error) {
	name = fmt.Sprintf("%s %s", kind.Kind, key)
	if object, err = from.Get(ctx, kind.GroupKind, key); err == nil && object == nil {
		err = reason.Errorf(reason.NoAnswer, "there is no %s", name)
	}
	return object, name, err
}

// verify returns why the answer cannot be used, or nil.
func (r *Resolver) verify(ctx context.Context, answer Answer, req Request, m Membership) *reason.Error {
	if refusal := Guard(answer.IP, req, m, r.options.AllowClusterIP); refusal != nil {
		return reason.Errorf(refusal.Code, "%s says %s", answer.Source, refusal.Detail)
	}
	// Each source needs at most one of these two.
	if refusal := cmp.Or(r.verifyLocal(ctx, answer, req, m), r.verifyAllocation(ctx, answer, req)); refusal != nil {
		return refusal
	}
	return r.verifyUnique(ctx, answer, req)
}

// compare returns the answer if all objects with an address agree. An object with a wrong address is an error, because another one can
// be wrong too.
func (r *Resolver) compare(ctx context.Context, req Request, m Membership) (Answer, *reason.Error) {
	var answers []Answer
	var detailed *reason.Error
	var missing []string
	// The best source comes first.
	for _, source := range []source{{SourceGlobalIngressIP, r.globalIngressIP}, {SourceClusterImport, r.clusterImport}, {SourceServiceImport, r.serviceImport}} {
		from := r.cached
		if req.Latest && (req.Permanent || source.name == SourceGlobalIngressIP) {
			from = r.latest
		}
		ip, err := source.lookup(ctx, from, req, m)
		if err != nil {
			refusal := reason.OfSource(err)
			switch {
			case !hasNoAnswer(refusal.Code):
				return Answer{Source: source.name}, refusal
			case refusal.Code != reason.NoAnswer:
				detailed = refusal
			}
			missing = append(missing, refusal.Detail)
			continue
		}
		answers = append(answers, Answer{IP: ip, Source: source.name})
	}
	switch {
	case slices.ContainsFunc(answers, func(a Answer) bool { return a.IP != answers[0].IP }):
		return r.breakTie(ctx, req, answers)
	case len(answers) > 0:
		return answers[0], nil
	case detailed != nil:
		return Answer{}, detailed
	}
	return Answer{}, reason.Errorf(reason.NoAnswer, "%s", strings.Join(missing, "; "))
}

// askDNS asks the DNS. If that fails too, it returns the more useful of both errors.
func (r *Resolver) askDNS(ctx context.Context, req Request, m Membership, missing *reason.Error) (Answer, *reason.Error) {
	ip, refusal := r.clustersetDNS(ctx, req, m)
	switch {
	case refusal == nil:
		return Answer{IP: ip, Source: SourceDNS}, nil
	case missing.Code != reason.NoAnswer:
		return Answer{}, reason.Errorf(missing.Code, "%s; %s", missing.Detail, refusal.Detail)
	}
	return Answer{Source: SourceDNS}, reason.Errorf(refusal.Code, "%s; %s", refusal.Detail, missing.Detail)
}

// hasNoAnswer returns whether the code means that a source has no address of this cluster, and not a wrong one.
func hasNoAnswer(code reason.Code) bool {
	return code == reason.NoAnswer || code == reason.SeveralExporters || code == reason.ServiceAddress
}
