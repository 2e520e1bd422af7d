package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// clusterLimit is how long a cluster may wait for Rook, or a migration for its next daemon, before it counts as
// unhealthy. Reconciling a large cluster and recovering from a restart can each take more than an hour.
const clusterLimit = 2 * time.Hour

// ofCluster returns the finding for a cluster-wide state, using the standard sentence for that state.
func (e *evaluation) ofCluster(state reason.Reason) Finding {
	if e.Cluster != nil {
		return OfProblem(*e.Cluster, state)
	}
	return e.clusterFinding(state, state.Code.Sentence())
}

// OfProblem returns the finding for a state of the whole CephCluster.
func OfProblem(c inventory.Cluster, state reason.Reason) Finding {
	return withoutNeedlessRemedy(Finding{
		Code: state.Code, Class: state.Code.Class(), Message: c.Describe(state), Remedy: state.Remedy(c.Namespace, ""),
	})
}

// onHostNetwork returns the finding for a cluster that needs no global IPs. A healthy finding has no remedy, so the
// message has the next step.
func (e *evaluation) onHostNetwork() Finding {
	f := e.ofCluster(reason.Reason{Code: reason.OnHostNetwork})
	f.Message += fmt.Sprintf(". Run connect to set up mirroring (%s). Only if the peer can't reach the nodes, move "+
		"the daemons to the pod network by removing %s", reason.WithoutGlobalIPs, e.Cluster.HostNetwork)
	return f
}

// clusterFinding returns the finding for a cluster-wide state. predicate is the part of the message that follows the
// cluster's name.
func (e *evaluation) clusterFinding(state reason.Reason, predicate string) Finding {
	subject := "namespace " + e.Namespace
	if e.Cluster != nil {
		subject = "CephCluster " + e.Namespace + "/" + e.Cluster.Name
	}
	message := subject + " " + predicate
	if state.Detail != "" {
		message += ": " + reason.Foreign(state.Detail)
	}
	return withoutNeedlessRemedy(Finding{
		Code: state.Code, Class: state.Code.Class(), Message: message, Remedy: state.Remedy(e.Namespace, ""),
	})
}

// withClusterLimit marks a cluster-wide finding as unhealthy if it has been in progress or unknown for longer than
// clusterLimit.
func (e *evaluation) withClusterLimit(f Finding) Finding {
	if f.Class != reason.InProgress && f.Class != reason.Unknown {
		return f
	}
	return e.limit(f, string(f.Code), clusterLimit)
}

// Disabled returns the diagnosis of a namespace that still has exports although it isn't enabled. The diagnosis doesn't
// list the daemons.
func Disabled(namespace string, exports int) Diagnosis {
	f := disabled(namespace, exports)
	return Diagnosis{Namespace: namespace, Class: f.Class, Findings: []Finding{f}, IsSkipped: true, Token: f}
}

// Unnamed returns the diagnosis of a namespace that has the enabled label although the installation doesn't name it.
func Unnamed(namespace string) Diagnosis {
	f := unnamed(namespace)
	return Diagnosis{Namespace: namespace, Class: f.Class, Findings: []Finding{f}, IsSkipped: true, Token: f}
}

func unnamed(namespace string) Finding {
	code := reason.NoRights
	return Finding{
		Code: code, Class: code.Class(), Remedy: code.Remedy(namespace, ""),
		Message: fmt.Sprintf("rook-clusterset has no permissions in namespace %s, because its installation "+
			"doesn't name it", namespace),
	}
}

func disabled(namespace string, exports int) Finding {
	code := reason.NamespaceDisabled
	return Finding{
		Code: code, Class: code.Class(), Remedy: code.Remedy(namespace, ""),
		Message: fmt.Sprintf("namespace %s %s (exports: %d)", namespace, code.Sentence(), exports),
	}
}

// skipped returns the finding that explains why rook-clusterset doesn't manage any daemon in the namespace.
func (e *evaluation) skipped() Finding {
	f := e.ofCluster(e.SkipReason())
	exports := len(inventory.Filter(e.Daemons, func(d inventory.Daemon) bool { return d.Export.Managed }))
	takeover, isTakeover := e.Takeover()
	switch {
	case e.StaysInRooksMode():
		return e.clusterFinding(reason.Reason{Code: reason.RooksMode},
			"gets its global IPs from Rook's multiClusterService, and is left alone because its namespace is disabled")
	case e.NeedsNoGlobalIPs():
		return e.onHostNetwork()
	case isTakeover && e.Cluster.LacksClusterID:
		return OfTakeover(*e.Cluster, takeover)
	case e.IsUnnamed:
		return unnamed(e.Namespace)
	case isTakeover:
		return OfTakeover(*e.Cluster, takeover)
	case !e.Enabled && exports > 0:
		return disabled(e.Namespace, exports)
	case !e.Enabled && e.ClusterOrSettings().Settings.HasMistake():
		return e.clusterFinding(e.ClusterOrSettings().Settings.Problem(),
			"is not enabled, and its namespace has an invalid setting")
	case !e.Enabled:
		f.Message = fmt.Sprintf("namespace %s doesn't have the %s=true label", e.Namespace, v1alpha1.EnabledLabel)
	case e.Cluster == nil:
		f.Message = "no CephCluster was found in namespace " + e.Namespace
	default:
		return e.withClusterLimit(f)
	}
	return f
}

// cluster returns the cluster-wide findings for a CephCluster that rook-clusterset manages.
func (e *evaluation) cluster(daemons []Daemon, token Finding) []Finding {
	findings := e.problems()
	if migration, isUnderWay := e.migration(daemons, findings); isUnderWay {
		return append(findings, migration)
	}
	if why := e.Cluster.Goal().ExcludesPeers; why.Code != "" {
		return append(findings, e.ofCluster(why))
	}
	// An unhealthy daemon already explains a missing mon or an unusable token, so those are only reported if all
	// daemons are healthy.
	if !slices.ContainsFunc(daemons, func(d Daemon) bool { return d.Class != reason.Healthy }) {
		if why := e.WaitForRook(); why.Code != "" {
			findings = append(findings, e.withClusterLimit(e.ofCluster(why)))
		} else if token.Code == reason.PeerTokenStale {
			findings = append(findings, e.withClusterLimit(token))
		}
	}
	if len(findings) == 0 {
		served := e.ofCluster(reason.Reason{Code: reason.Served})
		served.Message = "CephCluster " + e.Namespace + "/" + e.Cluster.Name + " is supported"
		return []Finding{served}
	}
	return findings
}

// problems returns the findings for wrong settings and faults that affect the whole cluster.
func (e *evaluation) problems() (findings []Finding) {
	add := func(state reason.Reason) {
		// Each state may only appear once, because it becomes one series of a metric.
		isNew := !slices.ContainsFunc(findings, func(f Finding) bool { return f.Code == state.Code })
		if state.Code != "" && isNew {
			findings = append(findings, e.withClusterLimit(e.ofCluster(state)))
		}
	}
	for _, problem := range e.ClusterProblems() {
		add(problem)
	}
	if e.List.Malformed != "" {
		add(reason.Reason{Code: reason.MonListMalformed, Detail: e.List.Malformed})
	}
	for i := range e.Denied {
		if _, ofDaemon := e.Denied[i].Daemon(e.Namespace); !ofDaemon {
			add(e.Denied[i].State(e.Namespace))
		}
	}
	findings = slices.Concat(findings, e.monProblems(), e.blockedRook())
	if detail := e.Reported.Unchecked; detail != "" {
		// This finding has no time limit. A check that can't run doesn't mean that the daemons are unhealthy.
		findings = append(findings, e.ofCluster(reason.Reason{Code: reason.AddressUnchecked, Detail: detail}))
	}
	add(e.PeerTokenProblem())
	return findings
}

// monProblems returns a finding if mons can't be reached at the addresses that they advertise. What the Kubernetes
// objects show takes precedence over the leader's connection tests, because the objects also reveal the cause.
func (e *evaluation) monProblems() []Finding {
	if f, isEndangered := e.lostQuorum(); isEndangered {
		return []Finding{f}
	}
	return e.unreachableMons()
}

// lostQuorum returns a finding if the mons that still have a Service at their address are too few for a quorum. Ceph
// can look healthy for a long time in that state, because established connections keep working.
func (e *evaluation) lostQuorum() (f Finding, isEndangered bool) {
	if !e.Enabled || e.ClusterOrSettings().Provider.ChoosesAddresses {
		return Finding{}, false
	}
	mons := inventory.Filter(e.Daemons, func(d inventory.Daemon) bool {
		return d.Daemon.Type == rook.Mon && d.Deployed && !e.IsLeftBehind(d)
	})
	var lost []string
	for _, mon := range mons {
		isExported := mon.Export.Exists && mon.Address == mon.Export.GlobalIP
		hasLostExport := mon.Export.HasConfirmed(mon.Address) && !isExported
		hasLost := mon.HasDrifted() || hasLostExport
		// A mon that is about to be moved away from its ClusterIP can look as if it had drifted, but it is still
		// reachable.
		hasService := slices.Contains(mon.ClusterIPs, mon.Address) || mon.HasFallbackFor(mon.Address)
		if hasLost && !hasService {
			lost = append(lost, mon.Daemon.String())
		}
	}
	if len(lost) == 0 || 2*(len(mons)-len(lost)) > len(mons) {
		return Finding{}, false
	}
	f = e.ofCluster(*reason.Errorf(reason.QuorumEndangered,
		"%d of %d have lost their addresses (%s)", len(lost), len(mons), strings.Join(lost, ", ")))
	f.Remedy = advice.Say("Don't restart or replace any mon. " + reason.RestoreAddresses)
	return f, true
}

// unreachableMons returns a finding if the leader has reported mons that don't answer at their global IPs. The leader
// also connects to the mons of a skipped CephCluster, but not to those of a disabled namespace.
func (e *evaluation) unreachableMons() []Finding {
	reported := e.Reported.UnreachableMons
	if reported == nil || !e.Enabled {
		return nil
	}
	f := e.ofCluster(reason.Reason{Code: codeOf(reported)})
	f.Message = reported.Message
	return []Finding{f}
}

func codeOf(reported *v1alpha1.UnreachableMons) reason.Code {
	if reported.Reason == reason.QuorumEndangered {
		return reason.QuorumEndangered
	}
	return reason.MonsUnreachable
}

// WaitForRook returns what Rook still has to do in a managed cluster, or an empty Reason if there is nothing to wait
// for. Once all daemons have had their addresses, later reconciles by Rook no longer count as waiting.
func (in Input) WaitForRook() reason.Reason {
	mons := len(inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return d.Daemon.Type == rook.Mon && d.Deployed
	}))
	switch {
	case mons == 0 || mons < in.Cluster.MonCount:
		return reason.Reason{
			Code: reason.MonCountDiffers, Detail: fmt.Sprintf("%d of %d mons exist", mons, in.Cluster.MonCount),
		}
	case !in.Reported.AddressesComplete && !in.Cluster.IsReady():
		return reason.Reason{Code: reason.ClusterNotReady}
	}
	return reason.Reason{}
}
