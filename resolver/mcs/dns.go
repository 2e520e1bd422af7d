package mcs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// SourceDNS names the source that queries the clusterset DNS.
const SourceDNS = resolver.SourceDNS

const (
	clustersetDomain = "svc.clusterset.local."
	dnsPort          = "53"
	// dnsTryTimeout limits a single query to one server, because a packet may get lost. dnsTimeout limits the whole
	// lookup.
	dnsTryTimeout = time.Second
	dnsTimeout    = 3 * time.Second
	// maxIDShown limits how much of an invalid cluster ID appears in a message.
	maxIDShown = 64
)

// LookupDNS resolves a name to its addresses, like net.Resolver.LookupNetIP.
type LookupDNS func(ctx context.Context, network, name string) ([]netip.Addr, error)

// lookupAt returns a LookupDNS that queries the given server, or the servers in /etc/resolv.conf if server is empty.
func lookupAt(server string, dial func(ctx context.Context, network, address string) (net.Conn, error)) LookupDNS {
	dns := &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
		if server != "" {
			address = withPort(server)
		}
		conn, err := dial(ctx, network, address)
		if udp, ok := conn.(datagrams); ok {
			return shortDeadline{udp}, err
		}
		return conn, err
	}}
	return func(ctx context.Context, network, name string) ([]netip.Addr, error) {
		ips, err := dns.LookupNetIP(ctx, network, name)
		if err != nil {
			return nil, err
		}
		// Clusterset names are never aliases, so a CNAME probably comes from a wildcard record.
		canonical, err := dns.LookupCNAME(ctx, name)
		if err == nil && !strings.EqualFold(canonical, name) {
			err = &net.DNSError{Err: "it is an alias of " + canonical, Name: name, IsNotFound: true}
		}
		return ips, err
	}
}

// datagrams is a UDP connection. It has to keep the methods of net.PacketConn, because that is how net.Resolver
// recognizes one.
type datagrams interface {
	net.Conn
	net.PacketConn
}

// shortDeadline caps the time spent on one server, so that the next one is tried before the whole lookup times out.
type shortDeadline struct{ datagrams }

// SetDeadline implements net.Conn.
func (c shortDeadline) SetDeadline(at time.Time) error {
	if soon := time.Now().Add(dnsTryTimeout); at.After(soon) {
		at = soon
	}
	return c.datagrams.SetDeadline(at)
}

// clustersetDNS looks up the Service's address in the clusterset DNS. It only asks for A records, because Globalnet
// doesn't support IPv6 and an AAAA record would contain a ClusterIP.
func (p *Provider) clustersetDNS(ctx context.Context, req resolver.Request, m Membership) (netip.Addr, *reason.Reason) {
	names, refusal := p.names(req, m)
	bounded, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	for _, name := range names {
		ips, err := p.options.LookupDNS(bounded, "ip4", name)
		if errors.Is(ctx.Err(), context.Canceled) {
			return netip.Addr{}, reason.Errorf(reason.ClientGone, "%s", name)
		}
		if name == plainName(req) {
			// The ServiceImport is read after the lookup, so that it isn't older than the answer.
			if shared := p.refuseShared(ctx, req, m); shared != nil {
				return netip.Addr{}, shared
			}
		}
		switch failure, _ := errors.AsType[*net.DNSError](err); {
		case failure != nil && failure.IsNotFound:
			refusal = reason.Errorf(reason.NoAnswer, "%s: %s", name, failure.Err)
			continue
		case err != nil:
			return netip.Addr{}, reason.Errorf(reason.DNSFailed,
				"%s: %v", cmp.Or(p.options.DNSServer, "/etc/resolv.conf"), err)
		}
		return onlyAddress(name, ips)
	}
	if refusal.Code == reason.NoAnswer && m.Submariner.Namespace == "" && !p.options.DNSWithoutClusterID {
		refusal.Detail += ". " + advice.PlainName
	}
	return netip.Addr{}, refusal
}

// onlyAddress returns the address in a DNS answer, and refuses an answer that has several.
func onlyAddress(name string, ips []netip.Addr) (netip.Addr, *reason.Reason) {
	for i := range ips {
		ips[i] = ips[i].Unmap()
	}
	slices.SortFunc(ips, netip.Addr.Compare)
	if ips = slices.Compact(ips); len(ips) != 1 {
		return netip.Addr{}, reason.Errorf(reason.SourcesDisagree, "%s: %s", name, resolver.Joined(ips))
	}
	return ips[0], nil
}

// names returns the DNS names to look up, the safest one first. They are fully qualified, so that no search domain is
// appended.
func (p *Provider) names(req resolver.Request, m Membership) ([]string, *reason.Reason) {
	plain := plainName(req)
	var names []string
	// In a name, the ID has to be a single DNS label. Any other ID can still identify the exporter of the plain name.
	if len(validation.IsDNS1123Label(strings.ToLower(m.ClusterID))) == 0 {
		names = append(names, m.ClusterID+"."+plain)
	} else if m.ClusterID != "" && !p.options.DNSWithoutClusterID {
		return nil, reason.Errorf(reason.ClusterIDUnknown,
			"%q cannot be part of a DNS name: set --cluster-id", reason.Shorten(m.ClusterID, maxIDShown))
	}
	if p.options.DNSWithoutClusterID {
		names = append(names, plain)
	}
	if len(names) == 0 && m.Submariner.Namespace == "" {
		return nil, reason.Errorf(reason.LookupUnconfigured,
			"set --global-cidr and --cluster-id. %s", advice.PlainName)
	}
	if len(names) == 0 {
		return nil, reason.Errorf(reason.ClusterIDUnknown,
			"the DNS name to look up is <cluster ID>.%s: set --cluster-id", plain)
	}
	return names, nil
}

// plainName returns the name of the MCS API, which all clusters share that export a Service of this name.
func plainName(req resolver.Request) string {
	return fmt.Sprintf("%s.%s.%s", req.Name, req.Namespace, clustersetDomain)
}

func withPort(server string) string {
	if _, _, err := net.SplitHostPort(server); err == nil {
		return server
	}
	return net.JoinHostPort(strings.Trim(server, "[]"), dnsPort)
}
