package method

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

const (
	// catchUpTime is how long a node has to be Ready again before its kernel is assumed to have the current monmap.
	// With Linux 6.12, we measured that clients took up to 192 s to find the one mon that they still knew.
	catchUpTime = 5 * time.Minute
	// initialStartup is the time that a new node may take to become Ready. A node that became Ready later than that has
	// been away.
	initialStartup = time.Minute
	// maxNodes limits the number of nodes that a message names.
	maxNodes = 5
)

// NodeAway holds back the last mon while a node may have missed the new addresses of the others. A kernel client only
// knows the last monmap that it received, so it needs one mon at an old address to catch up. If it can't reach any mon,
// its I/O continues at first, but hangs hours later.
func NodeAway(in Input, _ inventory.Daemon) reason.Reason {
	if isLastMon := len(inventory.Filter(in.Mons(), in.NeedsMigration)) == 1; !isLastMon && !in.IncludeLaterSteps {
		return reason.Reason{}
	}
	changed := inventory.Filter(in.Mons(), func(mon inventory.Daemon) bool {
		return !in.NeedsMigration(mon) && mon.Rollout.Available
	})
	var away []string
	for _, node := range in.Nodes {
		hasJoinedSince := slices.ContainsFunc(changed, func(mon inventory.Daemon) bool {
			return node.Created.After(mon.Rollout.AvailableSince)
		})
		wasAway := node.Since.Sub(node.Created) > initialStartup
		switch until := in.PastOrZero(node.Since).Add(catchUpTime); {
		case node.IsGone, hasJoinedSince, slices.Contains(in.Cluster.Settings.IgnoredNodes, node.Name):
		case !node.IsReady:
			away = append(away, "node "+node.Name+" is not Ready")
		case wasAway && in.Now.Before(until):
			away = append(away, "node "+node.Name+" is back and has until "+FormatTime(until)+" to catch up")
		}
	}
	if len(away) > maxNodes {
		away = append(away[:maxNodes], fmt.Sprintf("%d more", len(away)-maxNodes))
	}
	return ReasonIf(len(away) > 0, reason.NodeAway, "%s", strings.Join(away, "; "))
}
