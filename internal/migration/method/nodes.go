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
	// catchUpTime is how long a node has to be back until its kernel has the monmap. Clients took up to 192 s to find
	// the one mon that they knew (measured with Linux 6.12).
	catchUpTime = 5 * time.Minute
	// firstStart is the time after its creation in which a node becomes Ready without having been away.
	initialStartup = time.Minute
	// maxNodes limits the names in a message.
	maxNodes = 5
)

// NodeAway keeps the last old address of a mon for the nodes that can have missed the new ones. A client in the kernel
// knows only the last monmap that it got. Without a mon its I/O goes on at first, and waits hours later.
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
