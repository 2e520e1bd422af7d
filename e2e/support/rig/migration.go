package rig

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// MaxPause is the time after which a client that waits for Ceph counts as failed. An election takes up to 15 s, and
// longer on a busy machine.
const MaxPause = 2 * time.Minute

// CheckOSDsMigrated returns an error until all OSDs use their global IPs.
func (c *CephCluster) CheckOSDsMigrated(ctx context.Context) error {
	a, err := ReadAccess(ctx, c.API.Client, c.Namespace)
	if err != nil {
		return err
	}
	osds, err := realceph.OSDDump(ctx, c.Shell.To(a))
	for id, osd := range osds {
		if osd.Up != 1 || !c.Cluster.Global.Contains(osd.Public.Addr()) {
			return fmt.Errorf("osd.%s of %s is up: %d, at %s", id, c.Name, osd.Up, osd.Public.Addr())
		}
	}
	return err
}

// CheckClients asserts that no client failed or waited too long, and that the quorum was never lost for long.
func CheckClients(st T, all []Request) {
	for what, doing := range map[string]string{
		"image":  "a connected client wrote and read an RBD image",
		"object": "a connected client wrote and read an object",
		"new":    "new clients wrote and read an object",
		"status": "the mons returned the status",
	} {
		times, took, failures := Slowest(all, what)
		require.Empty(st, failures, what)
		require.Greater(st, times, 30, what)
		require.Less(st, took, MaxPause, what)
		st.Notef("%s %d times, the slowest in %.1fs", doing, times, took.Seconds())
	}
	checkQuorumOverTime(st, slices.DeleteFunc(slices.Clone(all), func(r Request) bool { return r.Kind != "status" }))
}

// checkQuorumOverTime asserts that at most one mon was out of quorum. Exception: while a new mon joins, there is no
// quorum for a short time, because the monmap already contains the new mon besides the removed one. Connected clients
// continue.
func checkQuorumOverTime(st T, requests []Request) {
	fewest, slowest, since := requests[0].OSDsUp, 0.0, requests[0].Start
	for _, r := range requests {
		fewest = min(fewest, r.OSDsUp)
		if r.Quorum == 0 {
			slowest = max(slowest, r.Start+r.Took-since)
			continue
		}
		since = r.Start
		require.LessOrEqual(st, r.Mons-r.Quorum, 1, "mons out of quorum: %+v", r)
		require.Greater(st, 2*r.Quorum, r.Mons, "%+v", r)
	}
	st.Notef("at most one mon was out of quorum; while a mon joined, there was no quorum for up to %.0fs", slowest)
	require.Less(st, slowest, MaxPause.Seconds(), "time without quorum")
	require.GreaterOrEqual(st, fewest, 2)
}
