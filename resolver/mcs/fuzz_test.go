package mcs_test

import (
	"encoding/binary"
	"errors"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// FuzzDNSReply answers a valid query with any bytes.
func FuzzDNSReply(f *testing.F) {
	question := new(dns.Msg).SetQuestion(prefixed, dns.TypeA)
	for _, m := range []*dns.Msg{
		reply(question, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253"),
		reply(question, dns.RcodeSuccess, prefixed+" 5 IN A 242.0.255.253", prefixed+" 5 IN A 242.0.0.1"),
		reply(question, dns.RcodeSuccess, prefixed+" 5 IN CNAME evil.example.", "evil.example. 5 IN A 242.0.0.66"),
		reply(question, dns.RcodeSuccess, prefixed+" 5 IN AAAA fd00::1"),
		reply(question, dns.RcodeNameError),
		reply(question, dns.RcodeServerFailure),
	} {
		text, err := m.Pack()
		require.NoError(f, err)
		f.Add(text)
		m.Truncated = true
		text, err = m.Pack()
		require.NoError(f, err)
		f.Add(text)
	}
	f.Add([]byte{})
	f.Add([]byte{0, 0, 0x80})

	var answer atomic.Pointer[[]byte]
	server := serve(func(_ string, question *dns.Msg) []byte {
		text := append([]byte{}, *answer.Load()...)
		if len(text) >= 2 {
			// A reply with another ID is discarded before it is decoded.
			binary.BigEndian.PutUint16(text, question.Id)
		}
		return text
	})
	r := dnsOnly(mcs.Options{ClusterID: "cluster-a", LookupDNS: server.lookup}).resolver(f)
	own := netip.MustParsePrefix("242.0.0.0/8")
	f.Fuzz(func(t *testing.T, text []byte) {
		answer.Store(&text)
		got, err := resolveVirtually(t, r)
		if err != nil {
			_, known := errors.AsType[*reason.Reason](err)
			require.True(t, known, "%v", err)
			return
		}
		require.True(t, own.Contains(got.IP), got.IP)
	})
}
