package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// A connection check either succeeds, fails or is inconclusive. Only a failure marks a daemon as unreachable, and only
// a success clears that mark. An inconclusive check leaves the status as it is.

// unreachableMons returns the report on the mons that don't answer at their global IPs, or nil if there are none.
func (in Input) unreachableMons(before *v1alpha1.UnreachableMons, now time.Time) *v1alpha1.UnreachableMons {
	if in.Attempts == nil || in.Cluster == nil || in.Cluster.Name != in.Name {
		return nil
	}
	if len(in.Attempts) == 0 && in.Cluster.WantsGlobalIPs() {
		// This leader hasn't checked any mon yet, so keep the previous report.
		return before
	}
	var reported []string
	if before != nil {
		reported = before.Mons
	}
	unreachable := in.Attempts.unreachable(reported)
	if len(unreachable) == 0 {
		return nil
	}
	if len(in.Attempts.unreachable(nil)) == 0 && len(unreachable) == len(reported) {
		// These mons were found by a previous leader. Keep its report, which names the node that it checked from.
		return before
	}
	state := reason.Reason{Code: reason.MonsUnreachable}
	if !in.Health.HasQuorum(now) {
		state.Code = reason.QuorumEndangered
	}
	var ids, names []string
	for _, mon := range unreachable {
		name := mon.String()
		if other := in.Attempts[mon].Advertised; other.IsValid() {
			name += fmt.Sprintf(" advertises %s instead, so let Rook replace it", other)
		}
		ids = append(ids, mon.ID)
		names = append(names, name)
	}
	state.Detail = in.fromNode() + strings.Join(names, ", ")
	return &v1alpha1.UnreachableMons{
		Reason: state.Code, Mons: ids, Message: reason.Shorten("CephCluster "+in.Name+" "+state.String(), maxMessage),
	}
}

// areNewAddressesUnreachable returns whether the migration should count as blocked by the network. That is the case if
// no mon uses a global IP yet, and either the migration or the periodic checks failed to reach a mon at its future
// address. The result stays true until all those addresses work. The migration's current step can't be used for this,
// because it changes as soon as a daemon is lost, and that is exactly when Rook creates a new one.
func (in Input) areNewAddressesUnreachable(before, after v1alpha1.CephClusterAddressesStatus) bool {
	fails, works := in.Routes.ofNewMonAddresses()
	blocksMigration := after.Migration != nil && after.Migration.Reason == reason.NewAddressUnreachable
	isStillUnreachable := before.NewAddressesUnreachable && !works
	isUnreachable := fails || blocksMigration || isStillUnreachable
	hasBegun := slices.ContainsFunc(in.Daemons, func(d inventory.Daemon) bool {
		return d.Daemon.Type == rook.Mon && d.AtGlobalIP()
	})
	return !hasBegun && isUnreachable
}

func (in Input) fromNode() string {
	if in.Node == "" {
		return ""
	}
	return "from node " + in.Node + ": "
}

// unreachableFrom returns the node from which an OSD, MDS or mgr was found to be unreachable, or "" if none was.
func (in Input) unreachableFrom(before v1alpha1.CephClusterAddressesStatus) string {
	switch {
	case len(in.Routes.unreachable(nil)) > 0:
		return in.Node
	case len(in.Routes.unreachable(before.Unhealthy)) > 0:
		return before.UnreachableFrom
	}
	return ""
}

// unchecked describes the running daemons whose global IPs can't be checked, because they haven't answered at any
// address for a while. It returns "" if there are none, and keeps the previous text as long as that may still be true.
func (in Input) unchecked(before string) string {
	if in.Attempts == nil || in.skipReason().Code != "" {
		return ""
	}
	isUndecided := len(in.Attempts)+len(in.Routes) == 0 && in.Cluster.WantsGlobalIPs()
	var daemons []rook.Daemon
	remedies := map[string]bool{}
	note := func(d rook.Daemon, unanswered int, remedy string) {
		isUndecided = isUndecided || unanswered > 0
		if unanswered >= maxFailures {
			daemons = append(daemons, d)
			remedies[remedy] = true
		}
	}
	for mon, failures := range in.Attempts {
		note(mon, failures.Unanswered, reach.AllowMons())
	}
	for route, checks := range in.Routes {
		note(route.Daemon, checks.Unanswered, route.Allow())
	}
	if len(daemons) == 0 && isUndecided {
		return before
	}
	if len(daemons) == 0 {
		return ""
	}
	slices.SortFunc(daemons, func(a, b rook.Daemon) int { return strings.Compare(a.Name(), b.Name()) })
	var names []string
	for _, d := range daemons[:min(len(daemons), maxNamed)] {
		names = append(names, d.String())
	}
	if more := len(daemons) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return in.fromNode() + strings.Join(names, ", ") + "; " + strings.Join(slices.Sorted(maps.Keys(remedies)), "; ")
}
