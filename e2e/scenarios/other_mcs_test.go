package scenarios_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// plainMCS is the least that the MCS API asks of an implementation: Valid exports, and the plain DNS name.
type plainMCS struct{ addresses sync.Map }

func (m *plainMCS) ServeDNS(w dns.ResponseWriter, request *dns.Msg) {
	reply := new(dns.Msg).SetReply(request)
	reply.Authoritative = true
	question := request.Question[0]
	switch address, isKnown := m.addresses.Load(question.Name); {
	case !isKnown:
		reply.Rcode = dns.RcodeNameError
	case question.Qtype == dns.TypeA:
		header := dns.RR_Header{Name: question.Name, Rrtype: dns.TypeA, Class: dns.ClassINET}
		reply.Answer = []dns.RR{&dns.A{Hdr: header, A: net.ParseIP(fmt.Sprint(address))}}
	}
	_ = w.WriteMsg(reply)
}

func plainName(namespace, service string) string {
	return service + "." + namespace + ".svc.clusterset.local."
}

func (m *plainMCS) export(ctx context.Context, api client.Client) {
	valid := client.RawPatch(types.MergePatchType, []byte(`{"status": {"conditions": [{"type": "Valid",
		"status": "True", "reason": "Valid", "message": "", "lastTransitionTime": "2027-01-01T00:00:00Z"}]}}`))
	last := netip.MustParseAddr("242.0.1.0")
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		exports := &unstructured.UnstructuredList{}
		exports.SetAPIVersion("multicluster.x-k8s.io/v1beta1")
		exports.SetKind("ServiceExportList")
		_ = api.List(ctx, exports)
		for _, export := range exports.Items {
			last = last.Next()
			name := plainName(export.GetNamespace(), export.GetName())
			if _, isKnown := m.addresses.LoadOrStore(name, last); isKnown {
				last = last.Prev()
			}
			if export.Object["status"] == nil {
				_ = api.Status().Patch(ctx, &export, valid)
			}
		}
	}, 100*time.Millisecond)
}

// flagsOfPage returns the flags in the Helm values of the page about other implementations.
func flagsOfPage(t *testing.T) (flags []string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/set-up/other-mcs.md")
	require.NoError(t, err)
	var values struct{ Flags map[string]any }
	require.NoError(t, yaml.Unmarshal(regexp.MustCompile("(?s)```yaml\n(.*?) *```").FindSubmatch(page)[1], &values))
	for name, value := range values.Flags {
		flags = append(flags, fmt.Sprintf("--%s=%v", name, value))
	}
	return flags
}

// TestOtherMCSImplementation follows our messages and the page with the default installation.
func TestOtherMCSImplementation(t *testing.T) {
	implementation := &plainMCS{}
	packets, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = packets.Close() })
	go func() { _ = dns.ActivateAndServe(nil, packets, implementation) }()
	server := "--dns-server=" + packets.LocalAddr().String()
	s := &stage{namespaces: 1, slots: shared.slots, options: func() world.Options {
		return world.Options{Args: []string{server}}
	}}
	s.endWith(t)
	c := s.newNamespace(t, 1, true)
	plane := c.World.Plane
	require.NoError(t, mcsstandin.InstallMCS(plane.Config, mcsstandin.V1Beta1))
	go implementation.export(t.Context(), plane.Client)

	c.step("without flags, one message names them all", func(t *testing.T) {
		c.createRookDeployment()
		c.createCephCluster()
		ctx, stopOperator := context.WithCancel(t.Context())
		require.NoError(t, c.StartOperator(ctx, rookstandin.Options{}))
		defer c.Operator.Wait()
		defer stopOperator()
		var refusal string
		c.waitUntil("Rook's first mon is refused", func() bool {
			for _, entry := range c.Operator.Journal().Of(rookstandin.Refused) {
				refusal = entry.Message
			}
			return strings.Contains(refusal, reason.LookupUnconfigured.Sentence())
		})
		for _, flag := range flagsOfPage(t) {
			name, _, _ := strings.Cut(flag, "=")
			require.Contains(t, refusal, name)
		}
		require.Contains(t, refusal, "only safe if no peer exports")
	})
	scenario := t.Context()
	c.step("with the flags of the page, an address that the peer shares is refused", func(t *testing.T) {
		for _, replica := range c.World.Replicas {
			require.NoError(t, replica.Stop())
		}
		c.World.Replicas = nil
		flags := append(append(flagsOfPage(t), server), managerFlags...)
		require.NoError(t, c.World.AddReplica(scenario, "configured-0", flags...))
		require.NoError(t, c.World.AddReplica(scenario, "configured-1", flags...))
		shared := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: multicluster.x-k8s.io/v1beta1,
			kind: ServiceImport, metadata: {name: rook-ceph-osd-2, namespace: %s},
			spec: {type: ClusterSetIP, ports: []}}`, c.Namespace), &shared.Object))
		require.NoError(t, plane.Client.Create(t.Context(), shared))
		require.NoError(t, plane.Client.Status().Patch(t.Context(), shared, client.RawPatch(types.MergePatchType,
			[]byte(`{"status": {"clusters": [{"cluster": "east"}, {"cluster": "west"}]}}`))))
		require.NoError(t, c.StartOperator(scenario, rookstandin.Options{}))
		c.waitUntil("the reason is stored", func() bool {
			return c.addresses().Details["osd-2"].Refused == reason.SeveralExporters
		})
		require.Empty(t, c.Recorder.Of("Deployment", "rook-ceph-osd-2"))
		require.NoError(t, plane.Client.Delete(t.Context(), shared))
	})
	c.step("the cluster becomes Ready without fallback Services", func(t *testing.T) {
		c.waitUntilReady()
		status := c.status()
		require.Zero(t, status.Code, status.Out)
		require.Len(t, status.Daemons, 6)
		for _, d := range status.Daemons {
			address, _ := implementation.addresses.Load(plainName(c.Namespace, d.Service))
			require.Contains(t, fmt.Sprint(c.deployment(d.Service).Spec.Template.Spec.Containers[0].Args),
				fmt.Sprint("--public-addr=", address, " "))
		}
		require.NotContains(t, status.Out, "cluster-id")
		c.waitUntil("every check is ok", func() bool {
			report, _ := c.check("-n", c.Namespace, server)
			for _, result := range report {
				if result.Verdict != outcome.OK {
					t.Log(result)
					return false
				}
			}
			return len(report) > 0
		})
		services := &corev1.ServiceList{}
		require.NoError(t, plane.Client.List(t.Context(), services, client.InNamespace(c.Namespace)))
		for _, service := range services.Items {
			require.NotEqual(t, corev1.ServiceTypeLoadBalancer, service.Spec.Type, service.Name)
		}
	})
}
