package failover

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// peerWatchPause is the time between two attempts to reach the peers of a Ceph cluster.
const peerWatchPause = time.Second

// peerWatch keeps asking whether the peers of some Ceph clusters are gone. An attempt takes seconds if they are, so the
// answer should already be there when the promotions need it.
type peerWatch struct {
	// stop ends the attempts. They also end with the context.
	stop context.CancelFunc
	// answers are by the namespaces of the Ceph clusters.
	answers map[string]*peerAnswer
}

type peerAnswer struct {
	// first is closed when the first attempt has ended.
	first   chan struct{}
	areGone atomic.Bool
}

func watchPeers(ctx context.Context, images []*volume.Side) *peerWatch {
	ctx, stop := context.WithCancel(ctx)
	w := &peerWatch{stop: stop, answers: map[string]*peerAnswer{}}
	for _, s := range images {
		if w.answers[s.RookNamespace] == nil {
			answer := &peerAnswer{first: make(chan struct{})}
			w.answers[s.RookNamespace] = answer
			go answer.renew(ctx, s.Pool().Call)
		}
	}
	return w
}

func (a *peerAnswer) renew(ctx context.Context, call rbd.Caller) {
	announce := sync.OnceFunc(func() { close(a.first) })
	for isWanted := true; isWanted; isWanted = run.Sleep(ctx, peerWatchPause) == nil {
		// After an error, the daemon is still restarted if a promotion gets stuck.
		areGone, _ := rbd.PeersAreGone(ctx, call)
		a.areGone.Store(areGone)
		announce()
	}
}

// keepHopeless removes the daemons that still have a peer to hear from, or may have one.
func (w *peerWatch) keepHopeless(ctx context.Context, blockers map[string]blocker) {
	maps.DeleteFunc(blockers, func(namespace string, _ blocker) bool {
		answer := w.answers[namespace]
		select {
		case <-answer.first:
		case <-ctx.Done():
		}
		return !answer.areGone.Load()
	})
}
