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

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// SourceDNS is the name of the source that uses the clusterset DNS.
const SourceDNS = "DNS"

const (
	clustersetDomain = "svc.clusterset.local."
	dnsPort          = "53"
	// dnsTryTimeout limits one question to one server, because a packet can get lost. dnsTimeout limits the whole
	// lookup.
	dnsTryTimeout = time.Second
	dnsTimeout    = 3 * time.Second
	// maxIDShown limits the shown length of an invalid cluster ID.
	maxIDShown = 64
)

// LookupDNS returns the addresses of a name, like LookupNetIP of a net.Resolver.
type LookupDNS func(ctx context.Context, network, name string) ([]netip.Addr, error)

// lookupAt returns a LookupDNS that dials the server, or those of /etc/resolv.conf if server is empty.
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
		// Names of a clusterset have no aliases. An alias is probably from a wildcard record.
		canonical, err := dns.LookupCNAME(ctx, name)
		if err == nil && !strings.EqualFold(canonical, name) {
			err = &net.DNSError{Err: "it is an alias of " + canonical, Name: name, IsNotFound: true}
		}
		return ips, err
	}
}

// datagrams is a UDP connection. A net.Resolver recognizes it by the methods of net.PacketConn.
type datagrams interface {
	net.Conn
	net.PacketConn
}

// shortDeadline limits the time for one server, so that the next one is asked before the lookup times out.
type shortDeadline struct{ datagrams }

// SetDeadline implements net.Conn.
func (c shortDeadline) SetDeadline(at time.Time) error {
	if soon := time.Now().Add(dnsTryTimeout); at.After(soon) {
		at = soon
	}
	return c.datagrams.SetDeadline(at)
}

// clustersetDNS only asks for A records. Globalnet does not support IPv6, so an AAAA record contains a ClusterIP.
func (p *Provider) clustersetDNS(ctx context.Context, req resolver.Request, m Membership) (netip.Addr, *reason.Reason) {
	names, refusal := p.names(req, m)
	bounded, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	for _, name := range names {
		ips, err := p.options.LookupDNS(bounded, "ip4", name)
		failure, _ := errors.AsType[*net.DNSError](err)
		switch {
		case errors.Is(ctx.Err(), context.Canceled):
			return netip.Addr{}, reason.Errorf(reason.ClientGone, "%s", name)
		case failure != nil && failure.IsNotFound:
			refusal = reason.Errorf(reason.NoAnswer, "%s: %s", name, failure.Err)
			continue
		case err != nil:
			return netip.Addr{}, reason.Errorf(reason.DNSFailed,
				"%s: %v", cmp.Or(p.options.DNSServer, "/etc/resolv.conf"), err)
		}
		for i := range ips {
			ips[i] = ips[i].Unmap()
		}
		slices.SortFunc(ips, netip.Addr.Compare)
		if ips = slices.Compact(ips); len(ips) != 1 {
			return netip.Addr{}, reason.Errorf(reason.SourcesDisagree, "%s: %s", name, resolver.Joined(ips))
		}
		return ips[0], nil
	}
	return netip.Addr{}, refusal
}

// names returns the names to look up, the safest first. They are absolute, so that no search domain is used.
func (p *Provider) names(req resolver.Request, m Membership) ([]string, *reason.Reason) {
	plain := fmt.Sprintf("%s.%s.%s", req.Name, req.Namespace, clustersetDomain)
	var names []string
	if m.ClusterID != "" {
		// A DNS label cannot contain a dot.
		if faults := validation.IsDNS1123Label(strings.ToLower(m.ClusterID)); len(faults) > 0 {
			return nil, reason.Errorf(reason.ClusterIDUnknown,
				"%q cannot be part of a DNS name: set --cluster-id", reason.Shorten(m.ClusterID, maxIDShown))
		}
		names = append(names, m.ClusterID+"."+plain)
	}
	if p.options.DNSWithoutClusterID {
		names = append(names, plain)
	}
	if len(names) == 0 {
		return nil, reason.Errorf(reason.ClusterIDUnknown,
			"the DNS name to look up is <cluster ID>.%s: set --cluster-id", plain)
	}
	return names, nil
}

func withPort(server string) string {
	if _, _, err := net.SplitHostPort(server); err == nil {
		return server
	}
	return net.JoinHostPort(strings.Trim(server, "[]"), dnsPort)
}
