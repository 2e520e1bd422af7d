package scenarios_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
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
		items, isList := value.([]any)
		if !isList {
			items = []any{value}
		}
		for _, item := range items {
			flags = append(flags, fmt.Sprintf("--%s=%v", name, item))
		}
	}
	return flags
}

// newClusterWithPlainMCS returns an enabled namespace in a World of its own, whose manager has the given flags. server
// is the flag that names the implementation's DNS server.
func newClusterWithPlainMCS(t *testing.T, flags ...string) (c *cluster, implementation *plainMCS, server string) {
	t.Helper()
	implementation = &plainMCS{}
	packets, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = packets.Close() })
	go func() { _ = dns.ActivateAndServe(nil, packets, implementation) }()
	server = "--dns-server=" + packets.LocalAddr().String()
	s := &stage{namespaces: 1, slots: shared.slots, options: func() world.Options {
		return world.Options{Args: append(flags, server)}
	}}
	s.endWith(t)
	c = s.newNamespace(t, 1, true)
	require.NoError(t, mcsstandin.InstallMCS(c.World.Plane.Config, mcsstandin.V1Beta1))
	go implementation.export(t.Context(), c.World.Plane.Client)
	return c, implementation, server
}

// restartManager replaces the replicas with two that have the given flags, and that run until ctx ends.
func (c *cluster) restartManager(ctx context.Context, name string, flags ...string) {
	c.t.Helper()
	for _, replica := range c.World.Replicas {
		require.NoError(c.t, replica.Stop())
	}
	c.World.Replicas = nil
	for _, suffix := range []string{"-0", "-1"} {
		require.NoError(c.t, c.World.AddReplica(ctx, name+suffix, slices.Concat(flags, managerFlags)...))
	}
}

// setExporters makes the ServiceImport of a Service list the clusters, and returns it.
func (c *cluster) setExporters(service string, clusters ...string) client.Object {
	c.t.Helper()
	imported := &unstructured.Unstructured{}
	require.NoError(c.t, yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: multicluster.x-k8s.io/v1beta1,
		kind: ServiceImport, metadata: {name: %s, namespace: %s}, spec: {type: ClusterSetIP, ports: []}}`,
		service, c.Namespace), &imported.Object))
	api := c.World.Plane.Client
	require.NoError(c.t, client.IgnoreAlreadyExists(api.Create(c.t.Context(), imported)))
	require.NoError(c.t, api.Status().Patch(c.t.Context(), imported, client.RawPatch(types.MergePatchType,
		fmt.Appendf(nil, `{"status": {"clusters": [{"cluster": "%s"}]}}`,
			strings.Join(clusters, `"}, {"cluster": "`)))))
	return imported
}

// TestAddressOfAnotherCluster begins without a cluster ID, and with a range that contains the peer's addresses.
func TestAddressOfAnotherCluster(t *testing.T) {
	flags := []string{"--dns-without-cluster-id", "--global-cidr=242.0.0.0/8"}
	c, implementation, server := newClusterWithPlainMCS(t, flags...)
	scenario := t.Context()
	const monA, monB, osd0 = "rook-ceph-mon-a", "rook-ceph-mon-b", "rook-ceph-osd-0"

	c.step("the first mon doesn't take the address that the peer exports", func(t *testing.T) {
		implementation.addresses.Store(plainName(c.Namespace, monA), "242.1.0.1")
		imported := c.setExporters(monA, "west")
		c.createRookDeployment()
		c.createCephCluster()
		require.NoError(t, c.StartOperator(scenario, rookstandin.Options{}))
		c.waitUntil("Rook's first mon is refused", func() bool {
			require.Empty(t, c.Recorder.Of("Deployment", monA))
			for _, entry := range c.Operator.Journal().Of(rookstandin.Refused) {
				if strings.Contains(entry.Message, "exported by cluster west") {
					return true
				}
			}
			return false
		})
		implementation.addresses.Store(plainName(c.Namespace, monA), "242.0.2.1")
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), imported))
		c.waitUntilReady()
	})
	templates := func() (all []corev1.PodTemplateSpec) {
		for _, name := range []string{monA, monB, osd0} {
			all = append(all, c.deployment(name).Spec.Template)
		}
		return all
	}
	before := templates()
	c.step("status and check ask for the cluster ID while the mons run", func(t *testing.T) {
		c.setExporters(monB, "east")
		c.waitForStates(map[string]reason.Code{"mon-b": reason.OtherExporter})
		require.Contains(t, c.status().Out, "set --cluster-id")
		require.NotContains(t, c.status().Out, "can be copied")
		found := c.finding("clusterset")
		require.Equal(t, outcome.Failure, found.Verdict)
		require.Contains(t, found.Do.Words, "cluster-id")

		c.restartManager(scenario, "named", append(flags, server, "--cluster-id=east")...)
		c.waitUntil("every daemon is ok", func() bool { return c.status().Code == 0 })
	})
	c.step("a second exporter is reported", func(t *testing.T) {
		c.setExporters(monB, "east", "west")
		c.waitForStates(map[string]reason.Code{"mon-b": reason.SeveralExporters})
		c.setExporters(monB, "east")
		require.Equal(t, before, templates())
	})
	c.step("another DNS answer is reported although no object changes", func(*testing.T) {
		c.label("migrate", "false")
		c.waitUntil("every daemon is ok", func() bool { return c.status().Code == 0 })
		implementation.addresses.Store(plainName(c.Namespace, osd0), "242.0.9.9")
		c.waitUntil("status shows the new address", func() bool {
			out := c.status().Out
			return strings.Contains(out, "242.0.9.9") && strings.Contains(out, string(reason.NotAdvertised))
		})
	})
}

// TestOtherMCSImplementation follows our messages and the page with the default installation.
func TestOtherMCSImplementation(t *testing.T) {
	c, implementation, server := newClusterWithPlainMCS(t)
	plane := c.World.Plane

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
		c.restartManager(scenario, "configured", append(flagsOfPage(t), server)...)
		shared := c.setExporters("rook-ceph-osd-2", "east", "west")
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
