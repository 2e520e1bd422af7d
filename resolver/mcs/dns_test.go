package mcs_test

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

const (
	prefixed   = "cluster-a.rook-ceph-mon-a.rook-ceph.svc.clusterset.local."
	unprefixed = "rook-ceph-mon-a.rook-ceph.svc.clusterset.local."
)

// TestMain makes package net read /etc/resolv.conf before the tests. If this happened in a bubble of synctest, tests
// outside of the bubble could not use the channel that package net creates.
func TestMain(m *testing.M) {
	_, _ = (&net.Resolver{PreferGo: true}).LookupHost(context.Background(), "localhost")
	m.Run()
}

// handle returns the reply to a question, or nil to send none.
type handle func(network string, question *dns.Msg) *dns.Msg

// nameserver is a DNS server that is reached without a network, so that time is virtual in a bubble of synctest.
type nameserver struct {
	lookup   mcs.LookupDNS
	udp, tcp atomic.Int32
}

func startNameserver(h handle) *nameserver {
	return serve(func(network string, question *dns.Msg) []byte {
		answer := h(network, question)
		if answer == nil {
			return nil
		}
		packed, err := answer.Pack()
		if err != nil {
			panic(err)
		}
		return packed
	})
}

func serve(h func(network string, question *dns.Msg) []byte) *nameserver {
	n := &nameserver{}
	n.lookup = mcs.LookupAt("", func(_ context.Context, network, _ string) (net.Conn, error) {
		client, server := net.Pipe()
		count := &n.tcp
		if network == "udp" {
			client, server, count = datagrams{client}, datagrams{server}, &n.udp
		}
		go func() {
			conn := dns.Conn{Conn: server}
			for {
				question, err := conn.ReadMsg()
				if err != nil {
					return
				}
				count.Add(1)
				if answer := h(network, question); answer != nil {
					_, _ = conn.Write(answer)
				}
			}
		}()
		return client, nil
	})
	return n
}

// datagrams is a connection that a net.Resolver uses as UDP. Each write is one datagram.
type datagrams struct{ net.Conn }

func (datagrams) ReadFrom([]byte) (int, net.Addr, error) { return 0, nil, errors.ErrUnsupported }
func (datagrams) WriteTo([]byte, net.Addr) (int, error)  { return 0, errors.ErrUnsupported }

// resolveVirtually resolves in virtual time, so that the result does not depend on the speed of the machine.
func resolveVirtually(t *testing.T, r *mcs.Provider) (answer resolver.Answer, err error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		defer untilLookupsEnd()
		began := time.Now()
		answer, err = resolve(t.Context(), r)
		require.LessOrEqual(t, time.Since(began), 3*time.Second, "the time of a lookup is bounded")
	})
	return answer, err
}

// untilLookupsEnd waits in virtual time, because package net closes the connections after a lookup has returned.
func untilLookupsEnd() { time.Sleep(time.Minute) }

func reply(question *dns.Msg, rcode int, records ...string) *dns.Msg {
	m := new(dns.Msg).SetRcode(question, rcode)
	m.Authoritative = true
	for _, text := range records {
		record, err := dns.NewRR(text)
		if err != nil {
			panic(err)
		}
		m.Answer = append(m.Answer, record)
	}
	return m
}

// records answers each name with its records, and all other names with NXDOMAIN.
func records(zone map[string][]string) handle {
	return func(_ string, question *dns.Msg) *dns.Msg {
		found, ok := zone[question.Question[0].Name]
		if !ok || question.Question[0].Qtype != dns.TypeA {
			return reply(question, dns.RcodeNameError)
		}
		return reply(question, dns.RcodeSuccess, found...)
	}
}

func rcode(code int) handle {
	return func(_ string, question *dns.Msg) *dns.Msg { return reply(question, code) }
}

func silence(string, *dns.Msg) *dns.Msg { return nil }

// dnsOnly is a cluster without any objects. Its only source is DNS.
func dnsOnly(options mcs.Options) fakeCluster {
	options.GlobalCIDRs = ranges("242.0.0.0/8")
	return fakeCluster{kinds: served{}, options: options}
}

func TestResolveDNS(t *testing.T) {
	a := func(name string, ips ...string) []string {
		var all []string
		for _, ip := range ips {
			all = append(all, name+" 5 IN A "+ip)
		}
		return all
	}
	tests := []struct {
		name        string
		handle      handle
		options     mcs.Options
		noClusterID bool
		want        string
		code        reason.Code
		particulars []string
	}{
		{
			name: "the A record of the name with the cluster ID is used",
			handle: records(
				map[string][]string{prefixed: a(prefixed, "242.0.255.253"), unprefixed: a(unprefixed, "242.1.0.1")}),
			want: "242.0.255.253",
		},
		{
			name:   "a record in capital letters is used",
			handle: records(map[string][]string{prefixed: a(strings.ToUpper(prefixed), "242.0.255.253")}),
			want:   "242.0.255.253",
		},
		{
			name:   "two records with the same address are used",
			handle: records(map[string][]string{prefixed: a(prefixed, "242.0.255.253", "242.0.255.253")}),
			want:   "242.0.255.253",
		},
		{
			name: "a CNAME record is not followed",
			handle: records(map[string][]string{
				prefixed: {prefixed + " 5 IN CNAME park.example.", "park.example. 5 IN A 242.0.0.66"},
			}),
			code: reason.NoAnswer, particulars: []string{"park.example."},
		},
		{
			name:   "a record of another name is ignored",
			handle: records(map[string][]string{prefixed: a(unprefixed, "242.0.0.66")}),
			code:   reason.NoAnswer,
		},
		{
			name: "a truncated reply is requested again over TCP",
			handle: func(network string, q *dns.Msg) *dns.Msg {
				if network == "udp" {
					m := reply(q, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.0.1")
					m.Truncated = true
					return m
				}
				return reply(q, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253")
			},
			want: "242.0.255.253",
		},
		{
			name: "a query is repeated after SERVFAIL",
			handle: func() handle {
				var asked atomic.Int32
				return func(_ string, q *dns.Msg) *dns.Msg {
					if asked.Add(1) == 1 {
						return reply(q, dns.RcodeServerFailure)
					}
					return reply(q, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253")
				}
			}(),
			want: "242.0.255.253",
		},
		{
			name: "a query is repeated after a lost datagram",
			handle: func() handle {
				var asked atomic.Int32
				return func(_ string, q *dns.Msg) *dns.Msg {
					if asked.Add(1) == 1 {
						return nil
					}
					return reply(q, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253")
				}
			}(),
			want: "242.0.255.253",
		},
		{
			name:   "two different addresses are rejected",
			handle: records(map[string][]string{prefixed: a(prefixed, "242.0.255.253", "242.0.255.252")}),
			code:   reason.SourcesDisagree, particulars: []string{prefixed, "242.0.255.252, 242.0.255.253"},
		},
		{
			name: "a name that does not exist is reported", handle: rcode(dns.RcodeNameError),
			code: reason.NoAnswer, particulars: []string{prefixed, "no such host"},
		},
		{
			name: "a name without an address is reported", handle: rcode(dns.RcodeSuccess),
			code: reason.NoAnswer, particulars: []string{prefixed, "no such host"},
		},
		{
			name: "SERVFAIL is reported", handle: rcode(dns.RcodeServerFailure),
			code: reason.DNSFailed, particulars: []string{prefixed, "server misbehaving"},
		},
		{
			name: "REFUSED is reported", handle: rcode(dns.RcodeRefused),
			code: reason.DNSFailed, particulars: []string{"server misbehaving"},
		},
		{
			name: "a server that does not answer is reported", handle: silence,
			code: reason.DNSFailed, particulars: []string{prefixed},
		},
		{
			name: "a server that does not answer over TCP is reported",
			handle: func(network string, q *dns.Msg) *dns.Msg {
				if network == "tcp" {
					return nil
				}
				m := reply(q, dns.RcodeSuccess)
				m.Truncated = true
				return m
			},
			code: reason.DNSFailed,
		},
		{
			name:   "an AAAA record is ignored",
			handle: records(map[string][]string{prefixed: {prefixed + " 5 IN AAAA fd00:96::7"}}),
			code:   reason.NoAnswer,
		},
		{
			name:   "a loopback address is rejected",
			handle: records(map[string][]string{prefixed: a(prefixed, "127.0.0.1")}),
			code:   reason.OutsideGlobalCIDR, particulars: []string{"DNS says 127.0.0.1"},
		},
		{
			name:    "the name without a cluster ID is not queried by default",
			handle:  records(map[string][]string{unprefixed: a(unprefixed, "242.1.0.1")}),
			options: mcs.Options{}, code: reason.NoAnswer,
		},
		{
			name:        "nothing is queried by default if the cluster ID is unknown",
			handle:      records(map[string][]string{unprefixed: a(unprefixed, "242.1.0.1")}),
			noClusterID: true, code: reason.LookupUnconfigured,
			particulars: []string{"--global-cidr", "--dns-without-cluster-id", "--cluster-id"},
		},
		{
			name:   "the refusal names the flag for the name without a cluster ID, and its danger",
			handle: records(map[string][]string{unprefixed: a(unprefixed, "242.1.0.1")}),
			code:   reason.NoAnswer, particulars: []string{"--dns-without-cluster-id", "only safe if"},
		},
		{
			name:    "if enabled, the name without a cluster ID is queried after NXDOMAIN",
			handle:  records(map[string][]string{unprefixed: a(unprefixed, "242.0.255.253")}),
			options: mcs.Options{DNSWithoutClusterID: true}, want: "242.0.255.253",
		},
		{
			name:    "if enabled, the name without a cluster ID is queried after an empty reply",
			handle:  records(map[string][]string{prefixed: nil, unprefixed: a(unprefixed, "242.0.255.253")}),
			options: mcs.Options{DNSWithoutClusterID: true}, want: "242.0.255.253",
		},
		{
			name:        "if enabled, only the name without a cluster ID is queried if the ID is unknown",
			handle:      records(map[string][]string{unprefixed: a(unprefixed, "242.0.255.253")}),
			options:     mcs.Options{DNSWithoutClusterID: true},
			noClusterID: true, want: "242.0.255.253",
		},
		{
			name: "the name with the cluster ID is preferred",
			handle: records(
				map[string][]string{prefixed: a(prefixed, "242.0.255.253"), unprefixed: a(unprefixed, "242.1.0.1")}),
			options: mcs.Options{DNSWithoutClusterID: true}, want: "242.0.255.253",
		},
		{
			name:    "the name without a cluster ID is not queried after SERVFAIL",
			handle:  rcode(dns.RcodeServerFailure),
			options: mcs.Options{DNSWithoutClusterID: true}, code: reason.DNSFailed, particulars: []string{prefixed},
		},
		{
			name:    "a cluster ID that is not a DNS label is rejected",
			handle:  rcode(dns.RcodeNameError),
			options: mcs.Options{ClusterID: "cluster-a.evil"}, code: reason.ClusterIDUnknown,
			particulars: []string{"cluster-a.evil", "--cluster-id"},
		},
		{
			name:    "a long cluster ID is shortened in the message",
			handle:  rcode(dns.RcodeNameError),
			options: mcs.Options{ClusterID: strings.Repeat("x", 65)}, code: reason.ClusterIDUnknown,
			particulars: []string{strings.Repeat("x", 64) + "..."},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.options.ClusterID == "" && !tt.noClusterID {
				tt.options.ClusterID = "cluster-a"
			}
			tt.options.LookupDNS = startNameserver(tt.handle).lookup
			r := dnsOnly(tt.options).resolver(t)
			got, err := resolveVirtually(t, r)
			if tt.code == "" {
				require.NoError(t, err)
				require.Equal(t, resolver.Answer{IP: netip.MustParseAddr(tt.want), Source: "DNS"}, got)
			} else {
				requireRefusal(t, err, tt.code, tt.particulars...)
			}
		})
	}
}

func TestDNSIsOnlyQueriedIfNoObjectHasAnAddress(t *testing.T) {
	answering := records(map[string][]string{prefixed: {prefixed + " 5 IN A 242.0.255.1"}})
	pending := status(ingressIP, "{}")
	several := strings.Replace(serviceImport, "[{cluster: cluster-a}]", "[{cluster: cluster-a}, {cluster: cluster-b}]",
		1)
	tests := []struct {
		name        string
		objects     []string
		handle      handle
		want        string
		code        reason.Code
		particulars []string
		asked       bool
	}{
		{
			name: "without an object, DNS is queried", objects: []string{propertyA}, handle: answering,
			want: "242.0.255.1", asked: true,
		},
		{
			name: "if an object has an address, DNS is not queried", objects: []string{clusterA, ingressIP},
			handle: answering, want: "242.0.255.253",
		},
		{
			name: "if an object waits for its address, DNS is not queried", objects: []string{clusterA, pending},
			handle: answering, code: reason.GlobalIPNotAllocated,
		},
		{
			name:    "if several clusters export the Service, DNS is queried for this cluster",
			objects: []string{propertyA, several}, handle: answering, want: "242.0.255.1", asked: true,
		},
		{
			name:    "if several clusters export the Service and DNS has no address, the exporters are reported first",
			objects: []string{propertyA, several},
			handle:  rcode(dns.RcodeNameError), code: reason.SeveralExporters,
			particulars: []string{"cluster-a, cluster-b", prefixed}, asked: true,
		},
		{
			name:    "if no source has an address, the results of DNS and of the objects are reported",
			objects: []string{clusterA},
			handle:  rcode(dns.RcodeNameError), code: reason.NoAnswer, asked: true,
			particulars: []string{
				prefixed, "there is no GlobalIngressIP rook-ceph/rook-ceph-mon-a", "there is no ServiceImport",
			},
		},
		{
			name:    "an address from DNS must be in the range of this cluster",
			objects: []string{clusterA, clusterB},
			handle:  records(map[string][]string{prefixed: {prefixed + " 5 IN A 242.1.0.1"}}),
			code:    reason.OutsideGlobalCIDR, particulars: []string{"DNS says 242.1.0.1", "cluster-b"}, asked: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			server := startNameserver(tt.handle)
			w := fakeCluster{
				objects: objects(t, tt.objects...),
				options: mcs.Options{LookupDNS: server.lookup, GlobalCIDRs: ranges("242.0.0.0/16")},
			}
			got, err := resolveVirtually(t, w.resolver(t))
			if tt.code == "" {
				require.NoError(t, err)
				require.Equal(t, netip.MustParseAddr(tt.want), got.IP)
			} else {
				requireRefusal(t, err, tt.code, tt.particulars...)
			}
			require.Equal(t, tt.asked, server.udp.Load() > 0)
		})
	}
}

func TestReplyTruncatedWithinARecordIsRequestedAgainOverTCP(t *testing.T) {
	server := serve(func(network string, question *dns.Msg) []byte {
		m := reply(question, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253")
		m.Truncated = network == "udp"
		packed, err := m.Pack()
		if err == nil && network == "udp" {
			packed = packed[:len(packed)-2]
		}
		return packed
	})
	r := dnsOnly(mcs.Options{ClusterID: "cluster-a", LookupDNS: server.lookup}).resolver(t)
	got, err := resolveVirtually(t, r)
	require.NoError(t, err)
	require.Equal(t, netip.MustParseAddr("242.0.255.253"), got.IP)
	require.Positive(t, server.tcp.Load())
}

func TestCancelledLookupEndsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer untilLookupsEnd()
		ctx, cancel := context.WithCancel(t.Context())
		server := startNameserver(func(string, *dns.Msg) *dns.Msg { cancel(); return nil })
		r := dnsOnly(mcs.Options{ClusterID: "cluster-a", LookupDNS: server.lookup}).resolver(t)
		began := time.Now()
		_, err := resolve(ctx, r)
		requireRefusal(t, err, reason.ClientGone, prefixed)
		require.Zero(t, time.Since(began))
	})
}
