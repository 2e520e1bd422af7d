package webhook

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Any client in the network can send a short text that needs much memory when it is parsed.
func TestHugeTextsNeedBoundedMemory(t *testing.T) {
	const size = 1 << 20
	const maxAllocated, maxLogged = 40 * size, 8 << 10
	letters := func(n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, "a%c%c%c%c=1.1.1.1:1,", 'a'+i%26, 'a'+i/26%26, 'a'+i/676%26, 'a'+i/17576%26)
		}
		return b.String()
	}
	external := monEndpointsOf(letters(800))
	external.Data[rook.EndpointsExternalMons] = strings.Repeat(",", size)
	for name, c := range map[string]struct {
		path   string
		object client.Object
	}{
		"a mon list of commas":       {MonEndpointsPath, monEndpointsOf(strings.Repeat(",", size))},
		"a short mon list of commas": {MonEndpointsPath, monEndpointsOf(strings.Repeat(",", 16<<10))},
		"a list of many mons":        {MonEndpointsPath, monEndpointsOf(letters(size / 20))},
		"a list that repeats one mon": {
			MonEndpointsPath, monEndpointsOf(strings.Repeat("a=1.1.1.1:1,", 1000) + "a=1.1.1.1:1"),
		},
		"a long list of external mons":   {MonEndpointsPath, external},
		"a deeply nested CSI config":     {CSIConfigPath, csiConfig(strings.Repeat("[", size))},
		"a CSI config of empty clusters": {CSIConfigPath, csiConfig("[" + strings.Repeat("{},", size/3) + "{}]")},
		"a mon_host of commas": {
			CephConfigPath, cephConfig(strings.Repeat(",", size), strings.Repeat("],[", size/3)),
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeCluster()
			w.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
			s := newStage(t, w, Options{})
			req := byHand(update(t, c.object, c.object))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			s.handle(t.Context(), c.path, req)
			runtime.ReadMemStats(&after)
			require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(maxAllocated))
			require.Less(t, s.log.Len(), maxLogged)
		})
	}
}

// A decoder's error can quote its input, which any client in the network can choose.
func TestErrorAboutAHugeObjectIsShort(t *testing.T) {
	const maxBytes = 8 << 10
	for name, c := range map[string]struct {
		path   string
		object client.Object
	}{
		"a Deployment": {DeploymentPath, osd("3")},
		"a CSI config": {CSIConfigPath, csiConfig("[]")},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, newFakeCluster(), Options{})
			req := byHand(creation(t, c.object))
			long := strings.Repeat("k", 1<<20)
			req.Object.Raw = []byte(`{"data":{"` + long + `":1},` +
				`"spec":{"template":{"metadata":{"creationTimestamp":"` + long + `"}}}}`)
			response := s.handle(t.Context(), c.path, req)
			require.Less(t, response.Size(), maxBytes)
			require.Less(t, s.log.Len(), maxBytes)
			require.Contains(t, s.log.String(), "decode the ")
		})
	}
}

// countingReads counts how often each daemon is read from the API server.
type countingReads struct {
	*fakeCluster
	reads map[string]int
}

func (c countingReads) LatestDaemon(ctx context.Context, daemon rook.Daemon) (inventory.Observed, error) {
	c.reads[daemon.ID]++
	return c.fakeCluster.LatestDaemon(ctx, daemon)
}

func TestRepeatedMonIsReadOnceFromTheAPIServer(t *testing.T) {
	w := newFakeCluster()
	w.mons["a"] = createdMon("242.1.255.1", "10.96.0.1")
	s := newStage(t, w, Options{})
	c := countingReads{fakeCluster: w, reads: map[string]int{}}
	m := &monEndpoints{view: c, ensurer: w, holds: s.holds}
	req := creation(t, monEndpointsOf(strings.Repeat("a=1.1.1.1:1,", 100)+"a=1.1.1.1:1"))
	a, err := m.decide(t.Context(), req)
	require.NoError(t, err)
	require.Equal(t, reason.EndpointsCorrected, a.code)
	require.Equal(t, map[string]int{"a": 1}, c.reads)
}
