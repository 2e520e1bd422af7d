package fallback_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs/fallback"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

const namespace = "rook-ceph"

var (
	ranges = []netip.Prefix{netip.MustParsePrefix("242.0.0.0/8")}
	monIP  = netip.MustParseAddr("242.0.0.1")
	osdIP  = netip.MustParseAddr("242.0.0.2")
	monA   = rook.Daemon{Type: rook.Mon, ID: "a", Namespace: namespace}
	osd0   = rook.Daemon{Type: rook.OSD, ID: "0", Namespace: namespace}
	osd1   = rook.Daemon{Type: rook.OSD, ID: "1", Namespace: namespace}
)

// state is a healthy cluster with one mon and one OSD, which a test changes.
type state struct {
	fallback.Input
	mon, osd *inventory.Daemon
}

func healthy() *state {
	s := &state{
		Namespace: namespace, Enabled: true, Cluster: &inventory.Cluster{Namespace: namespace},
		Daemons: append(make([]inventory.Daemon, 0, 3), running(monA, monIP), running(osd0, osdIP)),
		Ranges:  ranges, Allocations: map[netip.Addr][]string{},
	}
	s.mon, s.osd = &s.Daemons[0], &s.Daemons[1]
	s.globalnetServes(monA, monIP)
	s.globalnetServes(osd0, osdIP)
	return s
}

func running(d rook.Daemon, address netip.Addr) inventory.Daemon {
	return inventory.Daemon{
		Daemon: d, Deployed: true, Address: address,
		Export: inventory.Export{Record: inventory.Record{GlobalIP: address}},
	}
}

// globalnetServes adds the internal Service of Globalnet.
func (s *state) globalnetServes(d rook.Daemon, address netip.Addr) *corev1.Service {
	service := services.NewBalancer(d, inventory.Cluster{}, services.Balancer{})
	service.ObjectMeta = metav1.ObjectMeta{Namespace: d.Namespace, Name: "submariner-" + d.Name()}
	service.Spec.ExternalIPs = []string{address.String()}
	s.Allocations[address] = append(s.Allocations[address], d.Namespace)
	s.Services = append(s.Services, *fallback.Trim(service, ranges))
	return &s.Services[len(s.Services)-1]
}

// loseOSDService deletes the internal Service of the OSD, and its export.
func (s *state) loseOSDService() {
	s.Services = s.Services[:1]
	s.osd.Export.Record = inventory.Record{FormerIP: osdIP}
}

// hasFallback adds a fallback Service with its status.
func (s *state) hasFallback(d *inventory.Daemon, cause string) {
	b := services.Balancer{App: inventory.FallbackApp, Address: d.Address, Class: v1alpha1.RoutedClass}
	if cause != "" {
		b.Annotations = map[string]string{v1alpha1.CauseAnnotation: cause}
	}
	service := services.NewBalancer(d.Daemon, inventory.Cluster{}, b)
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: d.Address.String()}}
	d.Fallback = inventory.TrimService(service)
	s.Fallbacks = append(s.Fallbacks, *d.Fallback)
	s.Services = append(s.Services, *fallback.Trim(service, ranges))
}

func describe(steps []fallback.Step) (texts []string) {
	for _, s := range steps {
		words := []string{strings.TrimPrefix(s.Daemon.Name(), rook.NamePrefix) + ":"}
		if s.Remove != nil {
			words = append(words, "remove")
		}
		if s.Repair != nil {
			words = append(words, "repair")
		}
		if s.Rival != nil {
			words = append(words, "for "+s.Rival.Namespace+"/"+s.Rival.Name)
		}
		if s.Apply != nil {
			words = append(words, "apply", inventory.RequestedAddress(s.Apply).String(),
				"("+s.Apply.Annotations[v1alpha1.CauseAnnotation]+")")
		}
		if s.Serve != nil {
			words = append(words, "serve")
		}
		texts = append(texts, strings.Join(words, " "))
	}
	return texts
}

func TestDecide(t *testing.T) {
	const (
		servesOSD = "osd-0: apply 242.0.0.2 (address_not_served) serve"
		servesMon = "mon-a: apply 242.0.0.1 (address_not_served) serve"
	)
	servedOSD := func(s *state) {
		s.loseOSDService()
		s.hasFallback(s.osd, v1alpha1.CauseNotServed)
	}
	otherOSD := rook.Daemon{Type: rook.OSD, ID: "0", Namespace: "other"}
	for name, c := range map[string]struct {
		change func(*state)
		want   []string
	}{
		"all is served":         {func(*state) {}, nil},
		"the export is deleted": {(*state).loseOSDService, []string{servesOSD}},
		"a user makes the OSD advertise the address of a peer": {
			func(s *state) { s.osd.Address = netip.MustParseAddr("242.1.0.2") }, nil,
		},
		"a peer has got the range of the lost address": {func(s *state) {
			s.loseOSDService()
			s.PeerRanges = []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
		}, nil},
		"local clients keep a served address when a peer gets its range": {func(s *state) {
			servedOSD(s)
			s.PeerRanges = []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
		}, nil},
		"another user writes the address into a Service": {func(s *state) {
			servedOSD(s)
			s.globalnetServes(otherOSD, osdIP)
			clear(s.Allocations)
		}, nil},
		"such a Service does not keep the leader from serving it": {func(s *state) {
			s.loseOSDService()
			s.globalnetServes(otherOSD, osdIP)
			clear(s.Allocations)
		}, []string{servesOSD}},
		"a user changes the address of a served Service": {func(s *state) {
			servedOSD(s)
			s.osd.Fallback.Annotations[v1alpha1.AddressAnnotation] = "242.0.0.99"
		}, []string{"osd-0: repair"}},
		"a Service with another selector is not served": {func(s *state) {
			servedOSD(s)
			s.osd.Fallback.Status = corev1.ServiceStatus{}
			s.osd.Fallback.Spec.Selector = map[string]string{"app": "web"}
		}, []string{"osd-0: repair"}},
		"only the internal Services are deleted": {
			func(s *state) { s.Services = nil }, []string{servesMon, servesOSD},
		},
		"an internal Service waits for its finalizer": {
			func(s *state) { s.Services[1].DeletionTimestamp = &metav1.Time{} }, []string{servesOSD},
		},
		"the CRDs are removed": {
			func(s *state) { s.loseOSDService(); s.Cluster.Provider.LacksExportKind = true }, []string{servesOSD},
		},
		"a listed mon has lost its Deployment": {
			func(s *state) { s.Services, s.mon.Address, s.mon.Listed = s.Services[1:], netip.Addr{}, monIP },
			[]string{servesMon},
		},
		"the sources never confirmed the address": {
			func(s *state) { s.loseOSDService(); s.osd.Export.FormerIP = netip.Addr{} }, nil,
		},
		"a user made the Service for an unconfirmed address": {
			func(s *state) {
				servedOSD(s)
				s.osd.Export.FormerIP = netip.Addr{}
				s.osd.Fallback.Status = corev1.ServiceStatus{}
			}, nil,
		},
		"the address is outside of the setting": {
			func(s *state) { s.loseOSDService(); s.Ranges = []netip.Prefix{netip.MustParsePrefix("242.1.0.0/16")} },
			nil,
		},
		"the namespace is disabled": {func(s *state) { s.loseOSDService(); s.Enabled = false }, nil},
		"another OSD has the address": {
			func(s *state) { s.loseOSDService(); s.globalnetServes(osd1, osdIP) }, nil,
		},
		"a mon has the address, with other ports": {
			func(s *state) { s.loseOSDService(); s.globalnetServes(monA, osdIP) }, []string{servesOSD},
		},
		"two OSDs advertise the address": {
			func(s *state) { s.loseOSDService(); s.Daemons = append(s.Daemons, running(osd1, osdIP)) },
			[]string{"osd-1: apply 242.0.0.2 (address_not_served) serve"},
		},
		"it is served already": {servedOSD, nil},
		"the records are lost": {func(s *state) { servedOSD(s); s.osd.Export = inventory.Export{} }, nil},
		"its status is emptied": {
			func(s *state) { servedOSD(s); s.osd.Fallback.Status = corev1.ServiceStatus{} }, []string{"osd-0: serve"},
		},
		"Globalnet serves it again": {
			func(s *state) { servedOSD(s); s.globalnetServes(osd0, osdIP) }, []string{"osd-0: apply 242.0.0.2 ()"},
		},
		"Globalnet gives it to another OSD": {
			func(s *state) { servedOSD(s); s.globalnetServes(osd1, osdIP) },
			[]string{"osd-0: remove for rook-ceph/submariner-rook-ceph-osd-1"},
		},
		"Globalnet gives it to the same OSD of another namespace": {
			func(s *state) { servedOSD(s); s.globalnetServes(otherOSD, osdIP) },
			[]string{"osd-0: remove for other/submariner-rook-ceph-osd-0"},
		},
		"it stays after the namespace is disabled": {
			func(s *state) { servedOSD(s); s.Snapshot = inventory.Snapshot{Namespace: namespace} },
			nil,
		},
		"Globalnet gives it away after the namespace is disabled": {
			func(s *state) {
				servedOSD(s)
				s.globalnetServes(otherOSD, osdIP)
				s.Snapshot = inventory.Snapshot{Namespace: namespace}
			}, []string{"osd-0: remove for other/submariner-rook-ceph-osd-0"},
		},
		"the OSD takes its new address": {
			func(s *state) { servedOSD(s); s.osd.Address = netip.MustParseAddr("242.0.0.9") },
			[]string{"osd-0: remove"},
		},
		"the OSD is removed": {func(s *state) { servedOSD(s); s.Daemons = s.Daemons[:1] }, []string{"osd-0: remove"}},
		"a Service of another owner has the name": {
			func(s *state) {
				servedOSD(s)
				delete(s.osd.Fallback.Labels, v1alpha1.ManagedLabel)
				s.osd.Address = netip.Addr{}
			}, nil,
		},
		"kube-proxy ignores external IPs": {
			func(s *state) { s.Unreachable = []rook.Daemon{monA} },
			[]string{
				"mon-a: apply 242.0.0.1 (mons_unreachable) serve", "osd-0: apply 242.0.0.2 (mons_unreachable) serve",
			},
		},
		"a new OSD while the fallback Service hides this from the probe": {
			func(s *state) { s.hasFallback(s.mon, v1alpha1.CauseMonsUnreachable) },
			[]string{"osd-0: apply 242.0.0.2 (mons_unreachable) serve"},
		},
		"the admin removed the cause from the mons": {
			func(s *state) { s.hasFallback(s.mon, ""); s.hasFallback(s.osd, v1alpha1.CauseMonsUnreachable) },
			[]string{"osd-0: apply 242.0.0.2 ()"},
		},
		"another implementation doesn't need Services": {
			func(s *state) { s.IsWithoutGlobalnet = true; s.loseOSDService(); s.Services = nil }, nil,
		},
		"a mon is unreachable because it has lost its own address": {
			func(s *state) { s.Unreachable, s.Services = []rook.Daemon{monA}, s.Services[1:] }, []string{servesMon},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := healthy()
			c.change(s)
			require.Equal(t, c.want, describe(fallback.Decide(s.Input)))
		})
	}
}
