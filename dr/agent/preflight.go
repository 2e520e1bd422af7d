package agent

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
)

// preflightPeriod is how often the agent repeats its preflight. Its own image can't change, but the cluster's can.
const preflightPeriod = 10 * time.Minute

// preflight is the result of the last preflight that has succeeded.
type preflight struct {
	at    time.Time
	fault string
	// release is the oldest major release among the daemons and the library.
	release int
}

// runPreflight logs it if the agent needs another image, and puts that into its heartbeats, where volume status finds
// it. If Ceph doesn't answer, the round reports that anyway.
func (r *round) runPreflight(ctx context.Context) {
	if r.now.Sub(r.preflight.at) >= preflightPeriod {
		if found, err := rbd.RunPreflight(ctx, r.Local); err == nil {
			if fault := found.ImageFault(); fault != "" && fault != r.preflight.fault {
				r.Print("warning: " + risk.DescribeAgentFault("the volume agent", fault))
			}
			r.preflight = preflight{r.now, found.ImageFault(), found.Versions()[0].Major}
		}
	}
	for _, pool := range r.reading.Pools {
		pool.Heartbeat.ImageFault = r.preflight.fault
	}
}
