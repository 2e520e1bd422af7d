package rig

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// WriteFromWest writes and reads an object.
func (p *Rig) WriteFromWest(ctx context.Context, st T, inWest Shell, object string) {
	text := strings.Repeat(object+" ", 100_000)
	require.NoError(st, Until(ctx, func() error {
		return realceph.PutObject(ctx, inWest, Pool, object, strings.NewReader(text))
	}))
	read := Need(realceph.ObjectSum(ctx, inWest, Pool, object))(st)
	require.Equal(st, SumOf([]byte(text)), read)
	st.Notef("a client in west wrote and read an object of %d bytes", len(text))
}

// CheckQuorum returns an error unless exactly these mons are in quorum.
func (c *CephCluster) CheckQuorum(ctx context.Context, client realceph.Client, ids ...string) error {
	status, err := realceph.GetStatus(ctx, client)
	if err != nil {
		return err
	}
	if members := slices.Sorted(slices.Values(status.Quorum)); !slices.Equal(members, ids) {
		return fmt.Errorf("the quorum of %s is %v, not %v", c.Name, members, ids)
	}
	return nil
}

// ReplaceMon lets Rook replace a mon while a client in west sends requests all the time.
func (p *Rig) ReplaceMon(ctx context.Context, st T) {
	c := p.EastCeph
	inWest := p.WestCeph.Shell.To(c.Shell.Access)
	before := Need(realceph.MonDump(ctx, c.Shell))(st)
	// In renew-token, no mon may get the address that this one releases.
	c.MCS.SetFreshAddresses(true)

	requestCtx, stop := context.WithCancel(ctx)
	var requests sync.WaitGroup
	var count int
	var slowest time.Duration
	var failures []error
	requests.Go(func() {
		for requestCtx.Err() == nil {
			started := time.Now()
			_, err := inWest.Within(MaxPause).Run(ctx, nil, "ceph", "quorum_status")
			if err != nil {
				failures = append(failures, err)
			}
			count++
			slowest = max(slowest, time.Since(started))
			time.Sleep(time.Until(started.Add(time.Second)))
		}
	})
	started := time.Now()
	err := c.FailOver(ctx, "c")
	took := time.Since(started)
	stop()
	requests.Wait()
	require.NoError(st, err)
	require.Empty(st, failures)
	require.Greater(st, count, 3)

	after := Need(realceph.MonDump(ctx, c.Shell))(st)
	require.Equal(st, []string{"a", "b", "d"}, slices.Sorted(maps.Keys(after)))
	c.RequireGlobalIP(st, "rook-ceph-mon-d", after["d"].Addr())
	for id, old := range before {
		require.NotEqual(st, old.Addr(), after["d"].Addr(), "mon.d has the address of mon.%s", id)
	}
	require.NoError(st, Until(ctx, func() error { return c.CheckQuorum(ctx, inWest, "a", "b", "d") }))
	require.NoError(st, c.WaitForMemory(ctx))
	require.Equal(st, []string{"a", "b", "c", "d"}, c.Recorder.Mons())
	require.Empty(st, c.Recorder.StaleClusterIPs())
	p.ReachAllDaemons(ctx, st, inWest)
	st.Notef("mon.d at %s replaced mon.c at %s after %.0fs", after["d"].Addr(), before["c"].Addr(), took.Seconds())
	st.Notef("all %d requests of a client in west succeeded, the slowest after %.1fs", count, slowest.Seconds())
}
