package volume

import (
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
)

// Receiver is what is known about the rbd-mirror that writes a copy. volume status, the volume agent and the commands
// that wait for a transfer all use it, so that they name the same cause when no data arrives.
type Receiver struct {
	// Cluster is the name of the daemon's cluster, and OriginalCluster that of the other one.
	Cluster, OriginalCluster string
	// Daemon is what its pods show.
	Daemon rbdmirror.State
	// Report is what it reports about the copy in its own cluster.
	Report rbd.Report
	// IsDisconnected is true if the original's cluster no longer hears from it.
	IsDisconnected bool
}

// DescribeStop says whether the daemon or the link has stopped, and what to do. It returns "" if nothing shows that
// either of them has.
func (r Receiver) DescribeStop() string {
	// A daemon that has stopped also looks disconnected, so the link comes last.
	if outage := r.Daemon.DescribeOutage(r.Cluster); outage != "" {
		return outage
	}
	switch {
	case r.Report.IsMissing():
		return ""
	case r.Report.IsDown() && r.Daemon == rbdmirror.Running:
		return fmt.Sprintf("rbd-mirror in %s reports %s, although its pod is running. Unless it has only just "+
			"started, it can't connect to %s: run connect, which tests the link",
			r.Cluster, r.Report, r.OriginalCluster)
	case r.Report.IsDown():
		return fmt.Sprintf("rbd-mirror in %s reports %s, so it either isn't running or can't connect to %s. Check "+
			"that it has a running pod, and then run connect, which tests the link",
			r.Cluster, r.Report, r.OriginalCluster)
	case r.IsDisconnected:
		return fmt.Sprintf("rbd-mirror in %s has lost its connection to %s: run connect, which tests the link. If the "+
			"link works, rbd-mirror is still waiting for an old connection, so delete its pod in %[1]s and then run "+
			"volume verify", r.Cluster, r.OriginalCluster)
	}
	return ""
}
