package volume

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// takeSnapshot takes a mirror snapshot, which becomes the newest one in s.image. Only the arrival of a new snapshot
// proves that a mirror works, because Ceph keeps reporting up+replaying after the link is cut.
func takeSnapshot(ctx context.Context, r *runner, s *side) error {
	if err := changeMirroring(ctx, r, s, "take a snapshot", "snapshot"); err != nil {
		return err
	}
	return s.refresh(ctx)
}

// hasArrived returns whether the receiving image has all data of the sending one, as both were last read.
func (p pair) hasArrived() bool { return p.to.image.HasReceived(p.from.image.Newest().ID) }

// transferError is the reason for a wait that only rbd-mirror can end.
type transferError struct {
	error

	pair pair
}

func (e transferError) Unwrap() error { return e.error }

// awaitsDaemon returns a pending error for something that rbd-mirror has to do.
func (p pair) awaitsDaemon(format string, args ...any) error {
	return obstacle.PendingError{Err: transferError{fmt.Errorf(format, args...), p}}
}

// awaitsTransfer is awaitsDaemon with what Ceph reports about the image in both clusters. The receiving daemon writes
// its report into both, but if it can't create the copy, the report only reaches the sending cluster.
func (p pair) awaitsTransfer(ctx context.Context, what string) error {
	text := fmt.Sprintf("%s %s. Its rbd-mirror reports %s", p.to.cluster.Name, what, p.to.image.Report)
	if p.to.image.Report.State == "" {
		text = fmt.Sprintf("%s %s. Its rbd-mirror hasn't reported a status", p.to.cluster.Name, what)
	}
	sent, err := p.from.readReport(ctx)
	if err != nil {
		return p.awaitsDaemon("%s. The status in %s couldn't be read: %w", text, p.from.cluster.Name, err)
	}
	if strings.HasSuffix(sent.State, "+error") {
		text += fmt.Sprintf(". In %s, rbd-mirror reports %s", p.from.cluster.Name, sent)
	}
	if heard, exists := p.peerReport(ctx, sent); exists && heard.String() != p.to.image.Report.String() {
		text += fmt.Sprintf(". The last status that %s received from %s is %s", p.from.cluster.Name,
			p.to.cluster.Name, heard)
	}
	return p.awaitsDaemon("%s", text)
}

// peerReport returns what the daemon of the receiving cluster has written into the report of the sending one.
func (p pair) peerReport(ctx context.Context, sent rbd.Report) (rbd.Report, bool) {
	pool, err := p.to.poolInfo(ctx)
	for _, peer := range sent.Peers {
		if err == nil && peer.Site == pool.Site {
			return peer, true
		}
	}
	return rbd.Report{}, false
}

// explainLateTransfers returns the problems that the mirror daemons report, such as that they can't connect. It asks
// once for each pool of the volumes that have waited for a daemon in vain.
func explainLateTransfers(ctx context.Context, reasons []error) error {
	var errs []error
	asked := sets.New[[3]string]()
	for _, reason := range reasons {
		late, isTransfer := errors.AsType[transferError](reason)
		if !isTransfer {
			continue
		}
		for _, s := range late.pair.sides() {
			if pool := [3]string{s.cluster.Name, s.rookNamespace, s.poolName}; !asked.Has(pool) {
				asked.Insert(pool)
				errs = append(errs, checkDaemons(ctx, s))
			}
		}
	}
	return errors.Join(errs...)
}

func checkDaemons(ctx context.Context, s *side) error {
	callouts, err := s.pool().Callouts(ctx)
	if len(callouts) == 0 {
		return s.cluster.unreadable("ask Ceph", err)
	}
	return obstacle.Refuse("for pool %s, rbd-mirror in %s reports: %s", s.poolName, s.cluster.Name,
		reason.Foreign(strings.Join(callouts, "; ")))
}
