package recipes_test

import (
	"context"
	"net"
	"strings"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// serveServiceNames lets the pods of a cluster look up its Services, until the context ends. The clusters of the tests
// don't have CoreDNS.
func serveServiceNames(ctx context.Context, st rig.T, c *rig.Cluster) {
	var packets net.PacketConn
	require.NoError(st, c.Node.InNetNS(func() (err error) {
		packets, err = (&net.ListenConfig{}).ListenPacket(ctx, "udp", net.JoinHostPort(c.Node.NodeIP.String(), "53"))
		return err
	}))
	answer := func(w dns.ResponseWriter, request *dns.Msg) {
		reply, question := new(dns.Msg).SetReply(request), request.Question[0]
		name, namespace, _ := strings.Cut(strings.TrimSuffix(question.Name, ".svc.cluster.local."), ".")
		service := &corev1.Service{}
		if c.API.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, service) != nil {
			reply.Rcode = dns.RcodeNameError
		} else if question.Qtype == dns.TypeA {
			header := dns.RR_Header{Name: question.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
			reply.Answer = []dns.RR{&dns.A{Hdr: header, A: net.ParseIP(service.Spec.ClusterIP)}}
		}
		_ = w.WriteMsg(reply)
	}
	go func() { _ = (&dns.Server{PacketConn: packets, Handler: dns.HandlerFunc(answer)}).ActivateAndServe() }()
	context.AfterFunc(ctx, func() { _ = packets.Close() })
}
