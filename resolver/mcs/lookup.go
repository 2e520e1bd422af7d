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

// source is a kind of object with global IPs. Its lookup returns a *reason.Reason with the code reason.NoAnswer if it
// has no address for the Service.
type source struct {
	name   string
	lookup func(ctx context.Context, from kube.Reader, r resolver.Request, m Membership) (netip.Addr, error)
}

// Options are the settings that a user makes.
type Options struct {
	// ClusterID overrides the ID in the cluster.
	ClusterID string
	// GlobalCIDRs override the ranges in Submariner's objects.
	GlobalCIDRs []netip.Prefix
	// DNSServer is a host, with or without a port; empty means the servers of /etc/resolv.conf.
	DNSServer string
	// DNSWithoutClusterID also looks up the name without a cluster ID, which can return the Service of a peer.
	DNSWithoutClusterID bool
	// SubmarinerNamespace is the only namespace whose objects of Submariner are trusted. The default is
	// DefaultSubmarinerNamespace.
	SubmarinerNamespace string
	// FallbackCIDRs are the ranges in which package fallback serves lost addresses.
	FallbackCIDRs []netip.Prefix
	// LookupDNS replaces DNS lookups. If it is nil, DNS servers are used.
	LookupDNS LookupDNS
}

// Lookup implements resolver.Provider. It asks DNS only if no object has an answer.
func (p *Provider) Lookup(ctx context.Context, req resolver.Request) (resolver.Answer, error) {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return resolver.Answer{}, reason.OfSource(err)
	}
	answer, refusal := p.compare(ctx, req, m)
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

// read returns the object of a source and its name for messages. If it does not exist, the error has the code NoAnswer.
func read(
	ctx context.Context, from kube.Reader, kind kube.Kind, key types.NamespacedName,
) (object *unstructured.Unstructured, name string, err error) {
	name = fmt.Sprintf("%s %s", kind.Kind, key)
	if object, err = from.Get(ctx, kind.GroupKind, key); err == nil && object == nil {
		err = reason.Errorf(reason.NoAnswer, "there is no %s", name)
	}
	return object, name, err
}

// compare returns the answer if all objects with an address agree. An object with a wrong address is an error, because
// another one can be wrong too.
func (p *Provider) compare(ctx context.Context, req resolver.Request, m Membership) (resolver.Answer, *reason.Reason) {
	var answers []resolver.Answer
	var detailed *reason.Reason
	var missing []string
	// The best source comes first.
	for _, source := range []source{
		{SourceGlobalIngressIP, p.globalIngressIP},
		{SourceClusterImport, p.clusterImport},
		{SourceServiceImport, p.serviceImport},
	} {
		from := p.cached
		if req.Latest && (req.Permanent || source.name == SourceGlobalIngressIP) {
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

// askDNS asks the DNS. If that fails too, it returns the more useful of both errors.
func (p *Provider) askDNS(
	ctx context.Context, req resolver.Request, m Membership, missing *reason.Reason,
) (resolver.Answer, *reason.Reason) {
	ip, refusal := p.clustersetDNS(ctx, req, m)
	switch {
	case refusal == nil:
		return resolver.Answer{IP: ip, Source: SourceDNS}, nil
	case missing.Code != reason.NoAnswer:
		return resolver.Answer{}, reason.Errorf(missing.Code, "%s; %s", missing.Detail, refusal.Detail)
	}
	return resolver.Answer{Source: SourceDNS}, reason.Errorf(refusal.Code, "%s; %s", refusal.Detail, missing.Detail)
}

// hasNoAnswer returns whether the code means that a source has no address of this cluster, and not a wrong one.
func hasNoAnswer(code reason.Code) bool {
	return code == reason.NoAnswer || code == reason.SeveralExporters || code == reason.ServiceAddress
}
