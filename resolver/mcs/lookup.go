package mcs

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// source is a kind of object from which a global IP can be read. If it has no address for the Service, lookup returns a
// *reason.Reason with the code reason.NoAnswer.
type source struct {
	name   string
	lookup func(ctx context.Context, from kube.Reader, r resolver.Request, m Membership) (netip.Addr, error)
}

// Options holds the provider's user-configurable settings.
type Options struct {
	// ClusterID overrides the ID that is read from the cluster.
	ClusterID string
	// GlobalCIDRs overrides the ranges that are read from Submariner's objects.
	GlobalCIDRs []netip.Prefix
	// DNSServer is the server to query, as a host with an optional port. If it is empty, the servers in
	// /etc/resolv.conf are used.
	DNSServer string
	// DNSWithoutClusterID enables a lookup of the name without the cluster ID as well. That name may resolve to a
	// peer's Service.
	DNSWithoutClusterID bool
	// SubmarinerNamespace is the only namespace in which Submariner's objects are trusted. It defaults to
	// DefaultSubmarinerNamespace.
	SubmarinerNamespace string
	// FallbackCIDRs are the ranges in which the fallback package may serve lost addresses.
	FallbackCIDRs []netip.Prefix
	// LookupDNS, if set, is called instead of querying a DNS server.
	LookupDNS LookupDNS
}

// Lookup implements resolver.Provider. It reads the address from Kubernetes objects, and only falls back to DNS if none
// of them has one.
func (p *Provider) Lookup(ctx context.Context, req resolver.Request) (resolver.Answer, error) {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return resolver.Answer{}, reason.OfSource(err)
	}
	answer, refusal := p.askObjects(ctx, req, m)
	if refusal != nil && hasNoAnswer(refusal.Code) {
		answer, refusal = p.askDNS(ctx, req, m, refusal)
	}
	if refusal != nil {
		return answer, refusal
	}
	return answer, nil
}

// Verify implements resolver.Verifier.
func (p *Provider) Verify(ctx context.Context, answer resolver.Answer, req resolver.Request) *reason.Reason {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return reason.OfSource(err)
	}
	if refusal := p.verifyLocal(ctx, answer, req, m); refusal != nil {
		return refusal
	}
	if refusal := p.verifyAllocation(ctx, answer, req); refusal != nil {
		return refusal
	}
	return p.verifyUnique(ctx, answer, req)
}

// read gets the object of a source, and also returns its name for use in messages. If the object doesn't exist, the
// error has the code reason.NoAnswer.
func read(
	ctx context.Context, from kube.Reader, kind kube.Kind, key types.NamespacedName,
) (object *unstructured.Unstructured, name string, err error) {
	name = fmt.Sprintf("%s %s", kind.Kind, key)
	if object, err = from.Get(ctx, kind.GroupKind, key); err == nil && object == nil {
		err = reason.Errorf(reason.NoAnswer, "there is no %s", name)
	}
	return object, name, err
}

// askObjects reads the address from each kind of object, and returns it if all that have an address agree. If they
// disagree, breakTie decides. An object with an invalid address fails the whole lookup, because the others may be wrong
// too.
func (p *Provider) askObjects(
	ctx context.Context, req resolver.Request, m Membership,
) (resolver.Answer, *reason.Reason) {
	var answers []resolver.Answer
	var detailed *reason.Reason
	var missing []string
	// The sources are listed from the most to the least reliable.
	for _, source := range []source{
		{SourceGlobalIngressIP, p.globalIngressIP},
		{SourceClusterImport, p.clusterImport},
		{SourceServiceImport, p.serviceImport},
	} {
		from := p.cached
		mustBeFresh := req.Permanent || source.name == SourceGlobalIngressIP
		if req.Latest && mustBeFresh {
			from = p.latest
		}
		ip, err := source.lookup(ctx, from, req, m)
		if err != nil {
			refusal := reason.OfSource(err)
			switch {
			case !hasNoAnswer(refusal.Code):
				return resolver.Answer{Source: source.name}, refusal
			case refusal.Code != reason.NoAnswer:
				detailed = refusal
			}
			missing = append(missing, refusal.Detail)
			continue
		}
		answers = append(answers, resolver.Answer{IP: ip, Source: source.name})
	}
	switch {
	case slices.ContainsFunc(answers, func(a resolver.Answer) bool { return a.IP != answers[0].IP }):
		return p.breakTie(ctx, req, answers)
	case len(answers) > 0:
		return answers[0], nil
	case detailed != nil:
		return resolver.Answer{}, detailed
	}
	return resolver.Answer{}, reason.Errorf(reason.NoAnswer, "%s", strings.Join(missing, "; "))
}

// askDNS looks up the address in DNS. missing is the reason why the objects had none. If DNS fails too, the result has
// the more useful of the two codes and the details of both.
func (p *Provider) askDNS(
	ctx context.Context, req resolver.Request, m Membership, missing *reason.Reason,
) (resolver.Answer, *reason.Reason) {
	ip, refusal := p.clustersetDNS(ctx, req, m)
	answer := resolver.Answer{IP: ip, Source: SourceDNS}
	if refusal == nil || refusal.Code.Is(reason.Ownership) {
		return answer, refusal
	}
	// The name with the cluster ID makes up for what the objects lack, so their reason only counts if DNS has replied.
	objectsExplain := missing.Code != reason.NoAnswer && refusal.Code != reason.DNSFailed
	if objectsExplain {
		return answer, reason.Errorf(missing.Code, "%s; %s", missing.Detail, refusal.Detail)
	}
	return answer, reason.Errorf(refusal.Code, "%s; %s", refusal.Detail, missing.Detail)
}

// hasNoAnswer returns whether the code means that a source has no address for this cluster, as opposed to a wrong one.
func hasNoAnswer(code reason.Code) bool {
	return code == reason.NoAnswer || code.Is(reason.Ownership) || code == reason.ServiceAddress
}
