package exporter

import (
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// outcome is the content of a plan for one daemon, in a form that a table can have.
type outcome struct {
	service, create bool
	// record is the new record, and nil if it does not change.
	record  map[string]string
	removed objects
	events  []reason.Code
}

func outcomeOf(s planned) outcome {
	o := outcome{service: s.apply != nil, create: s.create}
	if s.record != nil {
		o.record = recordText(*s.record)
	}
	o.removed = s.remove
	for _, n := range s.events {
		o.events = append(o.events, n.code)
	}
	return o
}

// recordText returns the fields of a record that are set.
func recordText(r inventory.Record) map[string]string {
	text := map[string]string{"global-ip": rook.AddressText(r.GlobalIP), "advertised": rook.AddressText(r.Advertised)}
	if r.New {
		text["new"] = "true"
	}
	if r.Refused != "" {
		text["refused"] = string(r.Refused) + ": " + r.RefusedDetail
	}
	if !r.OrphanedSince.IsZero() {
		text["orphaned-since"] = r.OrphanedSince.Format(time.RFC3339)
	}
	maps.DeleteFunc(text, func(_, value string) bool { return value == "" })
	return text
}

const (
	monA = "rook-ceph-mon-a"
	osd0 = "rook-ceph-osd-0"
	osd1 = "rook-ceph-osd-1"
)

// ownService returns the Service that the exporter creates for an OSD.
func ownService(f clusterFacts, name, clusterIP string) *corev1.Service {
	s := services.NewClusterIP(rookDaemon(name), f.cluster)
	s.UID, s.ResourceVersion = types.UID(name+"-service"), "3"
	s.Spec.ClusterIP, s.Spec.ClusterIPs = clusterIP, []string{clusterIP}
	return s
}

// exportedOSD adds OSD 0 at its global IP.
func exportedOSD(f *clusterFacts) {
	f.deployments[osd0] = deployment(osd0, "242.0.1.0")
	f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
	f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
}

func TestServiceKeepsThePortsOfAnEarlierSetting(t *testing.T) {
	f := aCluster()
	f.cluster.LowestOSDPort = 6900
	exportedOSD(&f)
	f.cluster.LowestOSDPort = 0
	require.Nil(t, planWithMCS(t, f.of(osd0)).apply, "the OSD listens on 6900 until it restarts")

	f.cluster.LowestOSDPort = 7000
	var ports []int32
	for _, port := range planWithMCS(t, f.of(osd0)).apply.Spec.Ports {
		ports = append(ports, port.Port)
	}
	require.ElementsMatch(t, []int32{6800, 6801, 6900, 6901, 7000, 7001}, ports)
}

func TestPlanForAMon(t *testing.T) {
	type record = map[string]string
	for name, c := range map[string]struct {
		facts func(*clusterFacts)
		want  outcome
	}{
		"a mon without a Deployment is exported as new": {
			facts: func(*clusterFacts) {},
			want:  outcome{create: true, record: record{"new": "true"}, events: []reason.Code{reason.Exported}},
		},
		"a Service with an additional port is reported and not exported": {
			facts: func(f *clusterFacts) {
				f.services[monA] = monService(monA, "10.96.0.1")
				f.services[monA].Spec.Ports = append(f.services[monA].Spec.Ports, monPort(22))
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"a Service with another selector is reported and not exported": {
			facts: func(f *clusterFacts) {
				f.services[monA] = monService(monA, "10.96.0.1")
				f.services[monA].Spec.Selector = map[string]string{"app": "evil"}
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"a Service without an owner is reported and not exported if there is no mon": {
			facts: func(f *clusterFacts) {
				f.services[monA] = monService(monA, "10.96.0.1")
				f.services[monA].OwnerReferences = nil
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"a deployed mon is exported with its address": {
			facts: func(f *clusterFacts) { f.deployments[monA] = deployment(monA, "10.96.0.1") },
			want: outcome{
				create: true, record: record{"advertised": "10.96.0.1"}, events: []reason.Code{reason.Exported},
			},
		},
		"a resolved address is stored as the global IP": {
			facts: func(f *clusterFacts) {
				f.exports[monA] = known(monA, func(e *inventory.Export) { validExport(e); e.New = true })
				f.answers = map[string]resolution{monA: resolutionOf("242.0.0.1")}
			},
			want: outcome{
				record: record{"new": "true", "global-ip": "242.0.0.1"}, events: []reason.Code{reason.AddressResolved},
			},
		},
		"the address of a new Deployment is stored": {
			facts: func(f *clusterFacts) {
				f.deployments[monA] = deployment(monA, "242.0.0.1")
				f.exports[monA] = known(monA, func(e *inventory.Export) { resolvedTo("242.0.0.1")(e); e.New = true })
			},
			want: outcome{record: record{"advertised": "242.0.0.1", "global-ip": "242.0.0.1"}},
		},
		"another address from the sources is reported for a running mon": {
			facts: func(f *clusterFacts) {
				f.deployments[monA] = deployment(monA, "242.0.0.1")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
				f.answers = map[string]resolution{monA: resolutionOf("242.0.0.9")}
			},
			want: outcome{
				record: record{"advertised": "242.0.0.1", "global-ip": "242.0.0.9"},
				events: []reason.Code{reason.AddressDrifted},
			},
		},
		"a conflict of sources is reported for a running mon": {
			facts: func(f *clusterFacts) {
				f.deployments[monA] = deployment(monA, "242.0.0.1")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
				f.answers = map[string]resolution{
					monA: {refusal: reason.Errorf(reason.SourcesDisagree, "two"), isRecent: true},
				}
			},
			want: outcome{
				record: record{"advertised": "242.0.0.1", "global-ip": "242.0.0.1", "refused": "sources_disagree: two"},
				events: []reason.Code{reason.SourcesDisagree},
			},
		},
		"a missing address is not reported at once for a running mon": {
			facts: func(f *clusterFacts) {
				f.deployments[monA] = deployment(monA, "242.0.0.1")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
				f.answers = map[string]resolution{monA: {refusal: reason.Errorf(reason.NoAnswer, ""), isRecent: true}}
			},
		},
		"a stopped mon keeps its address": {
			facts: func(f *clusterFacts) {
				f.deployments[monA] = deployment(monA, "")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
			},
		},
		"a mon without a Deployment keeps its address while it is in Rook's list": {
			facts: func(f *clusterFacts) {
				f.endpoints = endpointsOf("a=242.0.0.1:6789")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
			},
		},
		"a mon without a Deployment keeps its address if there is no list": {
			facts: func(f *clusterFacts) { f.exports[monA] = known(monA, pinnedAt("242.0.0.1")) },
		},
		"a mon without a Deployment is new if it is not in Rook's list": {
			facts: func(f *clusterFacts) {
				f.endpoints = endpointsOf("b=242.0.0.2:6789")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
			},
			want: outcome{record: record{"new": "true", "global-ip": "242.0.0.1"}},
		},
		"a restored mon is exported with its address from Rook's list": {
			facts: func(f *clusterFacts) { f.endpoints = usedUpTo("15", "a=10.99.1.10:6789") },
			want: outcome{
				create: true, record: record{"advertised": "10.99.1.10"}, events: []reason.Code{reason.Exported},
			},
		},
		"a restored mon is not new, although Rook's list does not have it yet": {
			facts: func(f *clusterFacts) { f.endpoints = usedUpTo("15", "b=242.0.0.2:6789") },
			want:  outcome{create: true, events: []reason.Code{reason.Exported}},
		},
		"a new mon stays new if a mon with a later ID was created first": {
			facts: func(f *clusterFacts) {
				f.endpoints = usedUpTo("1", "a=242.0.0.9:6789,b=242.0.0.2:6789")
				f.exports[monA] = known(monA, func(e *inventory.Export) { resolvedTo("242.0.0.1")(e); e.New = true })
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := aCluster()
			f.services[monA] = monService(monA, "10.96.0.1")
			c.facts(&f)
			require.Equal(t, c.want, outcomeOf(planWithMCS(t, f.of(monA))))
		})
	}
}

func pinnedAt(ip string) func(*inventory.Export) {
	return func(e *inventory.Export) {
		validExport(e)
		e.GlobalIP, e.Advertised = addr(ip), addr(ip)
	}
}

func resolvedTo(ip string) func(*inventory.Export) {
	return func(e *inventory.Export) {
		validExport(e)
		e.GlobalIP = addr(ip)
	}
}

func TestPlanForAnOSD(t *testing.T) {
	for name, c := range map[string]struct {
		facts func(*clusterFacts)
		want  outcome
	}{
		"a new OSD gets a Service and an export": {
			facts: func(f *clusterFacts) { f.deployments[osd0] = deployment(osd0, "") },
			want:  outcome{service: true, create: true},
		},
		"a prepared OSD gets a Service and an export before its Deployment": {
			facts: func(f *clusterFacts) { f.prepared = osd0 },
			want:  outcome{service: true, create: true},
		},
		"an exported OSD does not change when it is deployed": {
			facts: func(f *clusterFacts) {
				f.prepared = osd0
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, nil)
				f.deployments[osd0] = deployment(osd0, "")
			},
		},
		"a prepared OSD without a Deployment is no orphan": {
			facts: func(f *clusterFacts) {
				f.prepared = osd0
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, nil)
			},
		},
		"an exported OSD that is neither prepared nor deployed is an orphan": {
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, nil)
			},
			want: outcome{record: map[string]string{"orphaned-since": "2026-03-01T12:00:00Z"}},
		},
		"an address is stored for an OSD without a Deployment": {
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) {
					validExport(e)
					e.OrphanedSince = noon.Add(-time.Minute)
				})
				f.answers = map[string]resolution{osd0: resolutionOf("242.0.1.0")}
			},
			want: outcome{
				record: map[string]string{
					"global-ip": "242.0.1.0", "orphaned-since": "2026-03-01T11:59:00Z",
				},
				events: []reason.Code{reason.AddressResolved},
			},
		},
		"an OSD with the correct address does not change": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "242.0.1.0")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: resolutionOf("242.0.1.0")}
			},
			want: outcome{},
		},
		"a new global IP is stored": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "242.0.1.0")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: resolutionOf("242.0.1.7")}
			},
			want: outcome{
				record: map[string]string{"global-ip": "242.0.1.7"},
				events: []reason.Code{reason.AddressResolved},
			},
		},
		"the stored global IP stays if no source has one": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "242.0.1.0")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: {refusal: reason.Errorf(reason.NoAnswer, "nothing")}}
			},
			want: outcome{
				record: map[string]string{"global-ip": "242.0.1.0", "refused": "no_answer: nothing"},
				events: []reason.Code{reason.NoAnswer},
			},
		},
		"an address outside of the range is reported, and the stored global IP stays": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "242.0.1.0")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: {refusal: reason.Errorf(reason.OutsideGlobalCIDR, "243.0.0.1")}}
			},
			want: outcome{
				record: map[string]string{
					"global-ip": "242.0.1.0", "refused": "outside_global_cidr: 243.0.0.1",
				},
				events: []reason.Code{reason.OutsideGlobalCIDR},
			},
		},
		"an address in use is reported for a prepared OSD": {
			facts: func(f *clusterFacts) {
				f.prepared = osd0
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: {refusal: reason.Errorf(reason.UsedByAnother, "242.0.0.1")}}
			},
			want: outcome{
				record: map[string]string{"global-ip": "242.0.1.0", "refused": "used_by_another_daemon: 242.0.0.1"},
				events: []reason.Code{reason.UsedByAnother},
			},
		},
		"a missing address is not reported for a prepared OSD": {
			facts: func(f *clusterFacts) {
				f.prepared = osd0
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, resolvedTo("242.0.1.0"))
				f.answers = map[string]resolution{osd0: {refusal: reason.Errorf(reason.NoAnswer, "nothing")}}
			},
			want: outcome{},
		},
		"the same failure with another message is not written again": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) {
					validExport(e)
					e.Refused, e.RefusedDetail = reason.DNSFailed, "from port 4711"
				})
				f.answers = map[string]resolution{osd0: {refusal: reason.Errorf(reason.DNSFailed, "from port 4712")}}
			},
			want: outcome{},
		},
		"a Service that has no endpoint while the OSD is not Ready is updated": {
			facts: func(f *clusterFacts) {
				exportedOSD(f)
				f.services[osd0].Spec.PublishNotReadyAddresses = false
			},
			want: outcome{service: true},
		},
		"the Service is updated when the admin adds a label": {
			facts: func(f *clusterFacts) {
				exportedOSD(f)
				f.cluster.Settings.Services.Labels = map[string]string{"owner": "storage"}
			},
			want: outcome{service: true},
		},
		"the Service is not written again for a label that the cache does not keep": {
			facts: func(f *clusterFacts) {
				f.cluster.Settings.Services.Labels = map[string]string{"owner": "storage"}
				exportedOSD(f)
				f.services[osd0] = inventory.TrimService(f.services[osd0])
			},
			want: outcome{},
		},
		"the Service keeps its labels while the setting is invalid": {
			facts: func(f *clusterFacts) {
				f.cluster.Settings.Services.Labels = map[string]string{"owner": "storage"}
				exportedOSD(f)
				f.cluster.Settings = settings.Namespace{ServicesInDoubt: true}
			},
			want: outcome{},
		},
		"the Service is not written while Globalnet allocates": {
			facts: func(f *clusterFacts) {
				exportedOSD(f)
				f.exports[osd0] = known(osd0, nil)
				f.cluster.LowestOSDPort = 6900
			},
			want: outcome{},
		},
		"a Service of another client is reported and not exported": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.services[osd0].Labels[v1alpha1.ManagedByLabel] = "rook-ceph-operator"
				delete(f.services[osd0].Labels, v1alpha1.ManagedLabel)
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"an export of another client is reported": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) { e.Managed = false })
			},
			want: outcome{events: []reason.Code{reason.ExportForeign}},
		},
		"a headless Service is reported, because this cluster cannot reach its global IP": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.services[osd0] = ownService(*f, osd0, "None")
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"an OSD on the host network is skipped": {
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.deployments[osd0].Spec.Template.Spec.HostNetwork = true
			},
			want: outcome{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := aCluster()
			c.facts(&f)
			require.Equal(t, c.want, outcomeOf(planWithMCS(t, f.of(osd0))))
		})
	}
}

func TestOrphansAreRemovedAfterTheGracePeriod(t *testing.T) {
	for name, c := range map[string]struct {
		daemon       string
		facts        func(*clusterFacts)
		want         outcome
		requeueAfter time.Duration
	}{
		"the grace period of an orphan starts": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, nil)
			},
			want:         outcome{record: map[string]string{"orphaned-since": "2026-03-01T12:00:00Z"}},
			requeueAfter: time.Hour,
		},
		"an orphan stays within its grace period": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) {
					e.OrphanedSince = noon.Add(-59 * time.Minute)
				})
			},
			requeueAfter: time.Minute,
		},
		"after the grace period, the Service and then the export are removed": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) { e.OrphanedSince = noon.Add(-time.Hour) })
			},
			want: outcome{removed: objects{service: true, export: true}, events: []reason.Code{reason.ExportRemoved}},
		},
		"a recreated OSD is no orphan": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.deployments[osd0] = deployment(osd0, "")
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.exports[osd0] = known(osd0, func(e *inventory.Export) { e.OrphanedSince = noon.Add(-time.Hour) })
			},
			want: outcome{record: map[string]string{}},
		},
		"an export of another client is not removed": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.exports[osd0] = known(osd0, func(e *inventory.Export) {
					e.Managed, e.OrphanedSince = false, noon.Add(-24*time.Hour)
				})
			},
			want: outcome{events: []reason.Code{reason.ExportForeign}},
		},
		"the export of a mon is removed after the grace period": {
			daemon: monA,
			facts: func(f *clusterFacts) {
				f.endpoints = endpointsOf("b=242.0.0.2:6789")
				f.exports[monA] = known(monA, func(e *inventory.Export) {
					pinnedAt("242.0.0.1")(e)
					e.OrphanedSince = noon.Add(-time.Hour)
				})
			},
			want: outcome{removed: objects{export: true}, events: []reason.Code{reason.ExportRemoved}},
		},
		"the global IP of a deleted mon is cleared if another daemon uses it": {
			daemon: monA,
			facts: func(f *clusterFacts) {
				f.endpoints = endpointsOf("b=242.0.0.2:6789")
				f.endpoints.Data[rook.EndpointsMaxMonIDKey] = "1"
				f.exports[monA] = known(monA, func(e *inventory.Export) {
					validExport(e)
					e.GlobalIP, e.Refused, e.RefusedDetail = addr("242.0.0.1"), reason.UsedByAnother, "osd"
				})
			},
			want:         outcome{record: map[string]string{"orphaned-since": "2026-03-01T12:00:00Z"}},
			requeueAfter: time.Hour,
		},
		"a mon in Rook's list is no orphan": {
			daemon: monA,
			facts: func(f *clusterFacts) {
				f.endpoints = endpointsOf("a=242.0.0.1:6789")
				f.exports[monA] = known(monA, pinnedAt("242.0.0.1"))
			},
		},
		"a mon with a Service is no orphan, because Rook is creating it": {
			daemon: monA,
			facts: func(f *clusterFacts) {
				f.services[monA] = monService(monA, "10.96.0.1")
				f.exports[monA] = known(monA, func(e *inventory.Export) { e.New = true })
			},
		},
		"the Service of a mon without an export stays, because Rook manages it": {
			daemon: monA,
			facts: func(f *clusterFacts) {
				f.services[monA] = monService(monA, "10.96.0.1")
				f.services[monA].OwnerReferences = nil
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
		"a Service of another client is not deleted": {
			daemon: osd0,
			facts: func(f *clusterFacts) {
				f.services[osd0] = ownService(*f, osd0, "10.96.1.0")
				f.services[osd0].Labels[v1alpha1.ManagedLabel] = "false"
			},
			want: outcome{events: []reason.Code{reason.ServiceUnexpected}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := aCluster()
			f.cluster.Phase = "Progressing"
			c.facts(&f)
			p := planWithMCS(t, f.of(c.daemon))
			require.Equal(t, c.want, outcomeOf(p))
			require.Equal(t, c.requeueAfter, p.requeueAfter)
		})
	}
}

// An export can be deleted before the cache has it. If the watch restarts meanwhile, it reports no event.
func TestCreatedExportIsCheckedAgain(t *testing.T) {
	c := aCluster()
	c.services[monA] = monService(monA, "10.96.0.1")
	s := planWithMCS(t, c.of(monA))
	require.True(t, s.create)
	require.Equal(t, 30*time.Second, s.requeueAfter)
	c.exports[monA] = known(monA, nil)
	s = planWithMCS(t, c.of(monA))
	require.False(t, s.create)
	require.Zero(t, s.requeueAfter)
}

func TestGracePeriodDoesNotBeginInTheFuture(t *testing.T) {
	c := aCluster()
	c.exports[osd0] = known(osd0, func(e *inventory.Export) { e.OrphanedSince = noon.AddDate(1, 0, 0) })
	require.Equal(t, time.Hour, makePlan(c.of(osd0)).requeueAfter)
}
