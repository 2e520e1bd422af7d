package exporter

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// This file decides what the exporter does for one daemon. The decision is a pure function: makePlan takes what the
// reconciler has read (input) and returns what to write (step), and execute.go carries that out.
//
// Two things are kept for each daemon. Its export is the object that requests its global IP, such as a ServiceExport.
// The provider has already created or repaired the export when the plan is made (see wantsExport). Its record is what
// we remember about it in the status of CephClusterAddresses, above all the global IP. The plan computes the new
// record, and decides when the export can be deleted.
//
// The plan stops early in three cases:
//
//   - The daemon is on the host network, or the provider reports that the objects we read are no basis for a new
//     record. The record stays as it is.
//   - The export belongs to someone else. That is reported, and the record stays as it is.
//   - There is no export and the daemon can't have one, because it is gone or its Service isn't the one that Rook
//     creates. The record is cleared, unless it holds a mon's address or explains why a new OSD has none.
//
// Otherwise it goes through these steps:
//
//  1. For a mon, it records the address that the mon was created with, or that the mon hasn't been created yet. That
//     address is in Ceph's monmap, so it doesn't follow a changed global IP.
//  2. It records the global IP that the lookup returned, or the reason why there is no usable one (planAddress).
//  3. If the daemon still advertises a global IP that it has lost, it records that too, so that a fallback Service may
//     serve it (formerIP).
//  4. If the daemon is gone, it starts the grace period. Once that has passed, it releases the export and stops
//     (planOrphan).
//  5. If an OSD should switch to its global IP, it marks the OSD for Rook's next update (needsUpdateMark). The exporter
//     never restarts a daemon itself.
//  6. It adds an event for whatever has changed (reportChanges).

// input is everything that is known about one daemon when its plan is made.
type input struct {
	now     time.Time
	grace   time.Duration
	cluster inventory.Cluster
	daemon  rook.Daemon
	// live is true if the objects were read from the API server rather than from the caches.
	live bool
	// service is the daemon's ClusterIP Service, or nil. Rook creates it for a mon, and rook-clusterset creates it for
	// the other daemons.
	service    *corev1.Service
	deployment *appsv1.Deployment
	export     resolver.Export
	// prepared is true if Rook's prepare Job has reported the OSD, which means that Rook is about to create its
	// Deployment.
	prepared bool
	// move is the mon's MonMove, or nil if the mon isn't moving.
	move *inventory.Move
	// listed is the mon's address in the mon endpoints. It is the zero value if the mon isn't listed there.
	listed netip.Addr
	// endpoints is Rook's ConfigMap with the mon endpoints. It is nil if the daemon isn't a mon or the ConfigMap
	// doesn't exist.
	endpoints *corev1.ConfigMap
	// ensured is what the provider did for the daemon earlier in this reconcile.
	ensured resolver.Result
	// resolution is the result of looking up the daemon's global IP, or nil if it wasn't looked up.
	resolution *resolution
}

// resolution is the result of looking up a daemon's global IP: an answer, or the reason why there is no usable one.
type resolution struct {
	answer  resolver.Answer
	refusal *reason.Reason
	// holder is NAMESPACE/NAME of another daemon that already advertises the address, or empty if there is none.
	holder string
	// isRecent is true if the lookup hasn't been failing long enough to report a missing address (see
	// missingAddressDelay and unconfirmedDelay).
	isRecent bool
	// requeueAfter is when to repeat the lookup even if no object changes. Zero means never.
	requeueAfter time.Duration
}

// step is the result of planning: what the exporter has to do for one daemon. The zero value means that there is
// nothing to do.
type step struct {
	// record is the daemon's new record, or nil if the stored one is up to date.
	record *inventory.Record
	// markForUpdate is true if the OSD's Deployment has to be annotated so that Rook's next update gives it its global
	// IP. Otherwise the API server wouldn't send that update to the webhook, because it doesn't change the address.
	markForUpdate bool
	// release is true if the provider has to delete the export.
	release bool
	// events are emitted once the record has been stored and the export has been released.
	events []clusterEvent
	// requeueAfter is when to reconcile the daemon again even if no object changes. Zero means never.
	requeueAfter time.Duration
}

// dropsMonAddress returns whether the step removes the address that a mon was created with from its record.
func (s step) dropsMonAddress(in input) bool {
	return in.export.Advertised.IsValid() && s.record != nil && !s.record.Advertised.IsValid()
}

// clusterEvent is a Kubernetes event to emit on the CephCluster.
type clusterEvent struct {
	code    reason.Code
	subject string
	detail  string
	// summary, if set, replaces the text of the event with one that doesn't name the daemon, so that Kubernetes
	// aggregates the events of many daemons into one. The log still has a line for each daemon.
	summary string
	// action is the action field of the event. It defaults to Export.
	action string
	// message, if set, is the whole text.
	message string
}

func (n clusterEvent) text() string {
	if n.message != "" {
		return n.message
	}
	text := n.subject + " " + n.code.Sentence()
	if n.detail != "" {
		text += ": " + n.detail
	}
	return text
}

// makePlan decides what to do for a daemon of a supported CephCluster. The comment at the top of this file explains the
// decision.
func makePlan(in input) step {
	p := planner{in: in}
	p.plan()
	return p.step
}

// planner builds a step from an input. Its methods never call the API server.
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
		if p.retainRefusal() {
			return
		}
		if !p.advertised().IsValid() {
			p.recordAs(inventory.Export{New: p.in.export.New && p.in.listed.IsValid()})
		}
		if p.in.service != nil && p.in.daemon.Type == rook.Mon {
			// Exporting a Service that Rook didn't create would give a global IP to whichever pods it selects.
			p.report(reason.ServiceUnexpected,
				"Service %s does not have the owner, selector or ports that Rook gives it", p.in.key())
		}
		return
	}

	wanted := p.in.export.Export
	wanted.Advertised = p.advertised()
	wanted.New = p.isNewMon(wanted)
	p.planAddress(&wanted)
	wanted.FormerIP = p.formerIP(wanted)
	p.planOrphan(&wanted, p.alive())
	if p.step.release {
		return
	}
	if !p.in.export.Exists {
		p.requeue(recheckAfterCreation)
	}
	p.recordAs(wanted)
	p.step.markForUpdate = p.needsUpdateMark(wanted)
	p.reportChanges(wanted)
}

// isNewMon returns whether the daemon is a mon that Rook hasn't created yet. A mon that is recorded as new stays new
// until it advertises an address.
func (p *planner) isNewMon(wanted inventory.Export) bool {
	if p.in.daemon.Type != rook.Mon || wanted.Advertised.IsValid() {
		return false
	}
	return wanted.New || !monlist.HasHadDeployment(p.in.endpoints, p.in.daemon.ID)
}

// retainRefusal keeps the record of a new OSD that couldn't get an address, for up to creationRetry, and returns
// whether it did. Between Rook's attempts to create the OSD, no object in the cluster mentions it, so the problem would
// otherwise disappear from the status until the next attempt.
func (p *planner) retainRefusal() bool {
	if p.in.daemon.Type != rook.OSD || p.in.ensured.Refusal == nil || p.in.export.Refused != p.in.ensured.Refusal.Code {
		return false
	}
	wanted := p.in.export.Export
	if inventory.IgnoreFuture(wanted.OrphanedSince, p.in.now).IsZero() {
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

// needsUpdateMark returns whether an OSD should switch to a global IP that it doesn't advertise yet, and its Deployment
// hasn't been marked for Rook's next update.
func (p *planner) needsUpdateMark(wanted inventory.Export) bool {
	if p.in.daemon.Type != rook.OSD || !wanted.Ready() {
		return false
	}
	osd := p.in.observed()
	osd.Export = wanted
	return p.in.cluster.TargetOf(osd).Kind == inventory.GlobalIP && osd.HasNewGlobalIP() &&
		!inventory.AddressRequestOf(p.in.deployment).IsForNextUpdate()
}

// recheckAfterCreation is how soon to look at a newly created export again. An interrupted watch can miss an event, and
// a daemon that didn't get an export may be able to take an address that another daemon has released since.
const recheckAfterCreation = 30 * time.Second

// recordAs stores the wanted record in the step, unless it equals the current one.
func (p *planner) recordAs(wanted inventory.Export) {
	if wanted.Record != p.in.export.Record {
		p.step.record = &wanted.Record
	}
}

func (in input) isOnHostNetwork() bool {
	return in.deployment != nil && in.deployment.Spec.Template.Spec.HostNetwork
}

// hasForeignExport returns whether the daemon has an export that rook-clusterset doesn't manage.
func (in input) hasForeignExport() bool { return in.export.Exists && !in.export.Managed }

// wantsExport returns whether the provider should create the daemon's export, or keep the existing one up to date.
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

// hasOrAwaitsDeployment returns whether the daemon has a Deployment, or is an OSD whose Deployment Rook is about to
// create.
func (p *planner) hasOrAwaitsDeployment() bool { return p.in.deployment != nil || p.in.prepared }

// exportable returns whether a new export may be created for the daemon. An OSD, MDS or mgr only has to exist or be
// about to be created. A mon usually also needs the Service that Rook creates for it.
func (p *planner) exportable() bool {
	if p.in.daemon.Type != rook.Mon {
		return p.hasOrAwaitsDeployment()
	}
	if p.in.cluster.Provider.SelectsPods && p.in.deployment != nil {
		// This provider selects the mon's pod directly, so don't wait for Rook's Service. Rook may need to reach the
		// mons before it can recreate their Services.
		return true
	}
	if p.in.service == nil || rook.MonPort(p.in.service) == 0 {
		return false
	}
	// Only check the owner for a mon without a Deployment. The Service of a running mon may have lost its owner because
	// the CephCluster was deleted and recreated.
	return p.in.deployment != nil || inventory.IsMonServiceOf(p.in.service, p.in.cluster)
}

// exportName returns the object that represents the daemon's export as "KIND NAMESPACE/NAME", for use in messages.
func (in input) exportName() string {
	provider := in.cluster.Provider
	return provider.ExportKind.Kind + " " + in.daemon.Namespace + "/" + provider.ExportName(in.daemon)
}

// key returns NAMESPACE/NAME of the daemon's Deployment and Service.
func (in input) key() string { return in.daemon.Namespace + "/" + in.daemon.Name() }

func (p *planner) report(code reason.Code, format string, args ...any) {
	n := clusterEvent{code: code, subject: p.in.daemon.String(), detail: fmt.Sprintf(format, args...)}
	p.step.events = append(p.step.events, n)
}

// reportChanges adds an event for each notable difference between the daemon's current record and its new one.
func (p *planner) reportChanges(after inventory.Export) {
	before := p.in.export.Export
	// A cluster can have many OSDs, so only mons get an event for a new export. Addresses and problems are reported for
	// every daemon.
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
				p.step.events[len(p.step.events)-1].summary = "one more OSD has a global IP: " +
					"see CephClusterAddresses " + p.in.cluster.Name
			}
		}
	}
	refusalChanged := after.Refused != before.Refused || after.RefusedDetail != before.RefusedDetail
	if after.Refused != "" && refusalChanged {
		p.report(after.Refused, "%s", strings.TrimSpace(after.RefusedDetail))
	}
}

// requeue schedules another reconcile after the given time, but at least a second from now. An earlier one that is
// already scheduled takes precedence.
func (p *planner) requeue(after time.Duration) {
	p.step.requeueAfter = sooner(p.step.requeueAfter, max(after, time.Second))
}

// sooner returns the shorter of two requeue delays, treating zero as never.
func sooner(a, b time.Duration) time.Duration {
	bIsSooner := b != 0 && b < a
	if a == 0 || bIsSooner {
		return b
	}
	return a
}
