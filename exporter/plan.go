package exporter

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

type input struct {
	now     time.Time
	grace   time.Duration
	cluster inventory.Cluster
	daemon  rook.Daemon
	// live is true if the API server was read, and not a cache.
	live bool
	// service is the Service of the daemon. Rook creates that of a mon, and rook-clusterset the others.
	service    *corev1.Service
	deployment *appsv1.Deployment
	export     resolver.Export
	// prepared is true if Rook is about to create the Deployment of the OSD.
	prepared bool
	// move is that of a mon with a MonMove, or nil.
	move *inventory.Move
	// listed is the address in the mon endpoints. It is invalid if the mon is not listed.
	listed netip.Addr
	// endpoints are the mon endpoints. It is nil for an OSD, and if they do not exist.
	endpoints *corev1.ConfigMap
	// ensured is what the provider has done for the daemon.
	ensured resolver.Result
	// resolution is the result of asking the sources for the global IP, or nil if they were not asked.
	resolution *resolution
}

type resolution struct {
	answer  resolver.Answer
	refusal *reason.Reason
	// holder is the other daemon that advertises the address, as NAMESPACE/NAME, or empty.
	holder string
	// early is true if the address is missing only since a moment, because one cache can be behind another.
	early bool
	// requeueAfter is when to ask again if nothing changes. Zero means never.
	requeueAfter time.Duration
}

// step is what the exporter itself does for a daemon. It is empty if nothing has to change.
type step struct {
	// record is the new record of the daemon, or nil if it has not changed.
	record *inventory.Record
	// ask is true if Rook's next update of the OSD has to go through admission, although it changes no address.
	ask bool
	// release is true if the provider has to delete the export.
	release bool
	// notes are reported once the rest has succeeded.
	notes []note
	// requeueAfter is when to reconcile again if nothing changes. Zero means never.
	requeueAfter time.Duration
}

// forgetsMon returns whether the step removes the address that a mon was created with.
func (s step) forgetsMon(in input) bool {
	return in.export.Advertised.IsValid() && s.record != nil && !s.record.Advertised.IsValid()
}

// note is an event on the CephCluster.
type note struct {
	code    reason.Code
	subject string
	detail  string
	// common replaces the text of the event, so that one event counts all daemons. The log still names each.
	common string
	// action is that of the event. The default is Export.
	action string
}

func (n note) text() string {
	text := n.subject + " " + n.code.Sentence()
	if n.detail != "" {
		text += ": " + n.detail
	}
	return text
}

// makePlan returns the step for a daemon of a supported CephCluster.
func makePlan(in input) step {
	p := planner{in: in}
	p.plan()
	return p.step
}

// planner reads in, and decides step.
type planner struct {
	in   input
	step step
}

func (p *planner) plan() {
	p.step.requeueAfter = p.in.ensured.RequeueAfter
	if event := p.in.ensured.Event; event.Code != "" {
		p.report(event.Code, "%s", event.Detail)
	}
	if p.in.ensured.KeepsRecord || p.in.isOnHostNetwork() {
		return
	}
	if p.in.hasForeignExport() {
		p.report(reason.ExportForeign, "%s", p.in.export.Name(p.in.daemon))
		return
	}
	if !p.in.export.Exists && !p.exportable() {
		if p.keepsRefusal() {
			return
		}
		if !p.advertised().IsValid() {
			p.recordAs(inventory.Export{Record: inventory.Record{New: p.in.export.New && p.in.listed.IsValid()}})
		}
		if p.in.service != nil && p.in.daemon.Type == rook.Mon {
			// If it were exported, any selected pod would get a global IP.
			p.report(reason.ServiceUnexpected,
				"Service %s does not have the owner, selector or ports that Rook gives it", p.in.key())
		}
		return
	}

	wanted := p.in.export.Export
	wanted.Advertised = p.advertised()
	wanted.New = p.in.daemon.Type == rook.Mon && !wanted.Advertised.IsValid() &&
		(wanted.New || !monlist.HasHadDeployment(p.in.endpoints, p.in.daemon.ID))
	p.planAddress(&wanted)
	wanted.FormerIP = p.formerIP(wanted)
	p.planOrphan(&wanted, p.alive())
	if p.step.release {
		return
	}
	if !p.in.export.Exists {
		p.requeue(createdDelay)
	}
	p.recordAs(wanted)
	p.step.ask = p.hasOldAddress(wanted)
	p.reportChanges(wanted)
}

// keepsRefusal keeps the report that a new OSD has no address, until Rook tries the OSD again. Between its attempts, no
// object of the cluster names the OSD.
func (p *planner) keepsRefusal() bool {
	if p.in.daemon.Type != rook.OSD || p.in.ensured.Refusal == nil || p.in.export.Refused != p.in.ensured.Refusal.Code {
		return false
	}
	wanted := p.in.export.Export
	if inventory.Past(wanted.OrphanedSince, p.in.now).IsZero() {
		wanted.OrphanedSince = p.in.now.UTC().Truncate(time.Second)
	}
	remaining := creationRetry - p.in.now.Sub(wanted.OrphanedSince)
	if remaining <= 0 {
		return false
	}
	p.requeue(remaining)
	p.recordAs(wanted)
	return true
}

// hasOldAddress returns whether an OSD advertises another address than its global IP, and Rook's next update is not
// asked for yet.
func (p *planner) hasOldAddress(wanted inventory.Export) bool {
	if p.in.daemon.Type != rook.OSD || !wanted.Ready() {
		return false
	}
	osd := p.in.observed()
	osd.Export = wanted
	return p.in.cluster.TargetOf(osd).Kind == inventory.GlobalIP && osd.HasNewGlobalIP() &&
		p.in.deployment.Annotations[v1alpha1.AskedAnnotation] != v1alpha1.AskedAtNextUpdate
}

// createdDelay is when to check an export after its creation, because a watch that is interrupted can miss an event.
// A daemon that got none can get the address that another one gives up.
const createdDelay = 30 * time.Second

func (p *planner) recordAs(wanted inventory.Export) {
	if wanted.Record != p.in.export.Record {
		p.step.record = &wanted.Record
	}
}

func (in input) isOnHostNetwork() bool {
	return in.deployment != nil && in.deployment.Spec.Template.Spec.HostNetwork
}

func (in input) hasForeignExport() bool { return in.export.Exists && !in.export.Managed }

// wantsExport returns whether the provider has to create or correct the export of the daemon.
func (in input) wantsExport() bool {
	p := planner{in: in}
	switch {
	case in.isOnHostNetwork(), in.hasForeignExport():
		return false
	case in.export.Exists:
		return p.alive()
	}
	return p.exportable()
}

func (in input) objects() resolver.Objects {
	return resolver.Objects{
		Service: in.service, Deployment: in.deployment, Export: in.export, Prepared: in.prepared, Move: in.move,
	}
}

func (in input) observed() inventory.Observed { return in.objects().Observed(in.daemon) }

// expected returns whether the Deployment exists, or is that of an OSD that is about to be created.
func (p *planner) expected() bool { return p.in.deployment != nil || p.in.prepared }

// exportable returns whether the daemon exists or is about to be created, and has a Service that can be exported.
func (p *planner) exportable() bool {
	if p.in.daemon.Type != rook.Mon {
		return p.expected()
	}
	if p.in.cluster.Provider.SelectsPods && p.in.deployment != nil {
		// Rook may need the mons to create their Services again.
		return true
	}
	// The Service of a running mon can have lost its owner, if the CephCluster was deleted and created again.
	return p.in.service != nil && rook.MonPort(p.in.service) != 0 &&
		(p.in.deployment != nil || inventory.IsMonServiceOf(p.in.service, p.in.cluster))
}

// exportName returns the kind, the namespace and the name of the object that stores the export.
func (in input) exportName() string {
	provider := in.cluster.Provider
	return provider.ExportKind.Kind + " " + in.daemon.Namespace + "/" + provider.ExportName(in.daemon)
}

// key returns the namespace and the name of the daemon's objects.
func (in input) key() string { return in.daemon.Namespace + "/" + in.daemon.Name() }

func (p *planner) report(code reason.Code, format string, args ...any) {
	n := note{code: code, subject: p.in.daemon.String(), detail: fmt.Sprintf(format, args...)}
	p.step.notes = append(p.step.notes, n)
}

func (p *planner) reportChanges(after inventory.Export) {
	before := p.in.export.Export
	// There can be many OSDs, so only their addresses and problems are reported.
	if p.in.ensured.Created && p.in.daemon.Type == rook.Mon {
		p.report(reason.Exported, "%s", p.in.exportName())
	}
	if after.GlobalIP.IsValid() && after.GlobalIP != before.GlobalIP {
		switch {
		case before.GlobalIP.IsValid() && before.GlobalIP == before.Advertised:
			p.report(reason.AddressDrifted, "the export has %s instead of %s", after.GlobalIP, after.Advertised)
		case before.GlobalIP.IsValid() && p.in.deployment != nil && p.in.daemon.Type == rook.OSD:
			p.report(reason.AddressResolved,
				"%s replaces %s at Rook's next update", after.GlobalIP, before.GlobalIP)
		default:
			p.report(reason.AddressResolved, "%s from %s", after.GlobalIP, p.in.resolution.answer.Source)
			if p.in.daemon.Type == rook.OSD {
				p.step.notes[len(p.step.notes)-1].common = "one more OSD has a global IP: see CephClusterAddresses " +
					p.in.cluster.Name
			}
		}
	}
	if after.Refused != "" && (after.Refused != before.Refused || after.RefusedDetail != before.RefusedDetail) {
		p.report(after.Refused, "%s", strings.TrimSpace(after.RefusedDetail))
	}
}

// requeue requests a reconcile after the duration, unless an earlier one is requested.
func (p *planner) requeue(after time.Duration) {
	p.step.requeueAfter = sooner(p.step.requeueAfter, max(after, time.Second))
}

// sooner returns the shorter of two durations, where zero means never.
func sooner(a, b time.Duration) time.Duration {
	if a == 0 || (b != 0 && b < a) {
		return b
	}
	return a
}
