package volume

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// TakeSnapshot takes a mirror snapshot, which becomes the newest one in s.Image. Only the arrival of a new snapshot
// proves that a mirror works, because Ceph keeps reporting up+replaying after the link is cut.
func TakeSnapshot(ctx context.Context, r *Runner, s *Side) error {
	if err := ChangeMirroring(ctx, r, s, "take a snapshot", "snapshot"); err != nil {
		return err
	}
	return s.Refresh(ctx)
}

// HasArrived returns whether the receiving image has all data of the sending one, as both were last read.
func (p Pair) HasArrived() bool { return p.To.Image.HasReceived(p.From.Image.Newest().ID) }

// transferError is the reason for a wait that only rbd-mirror can end.
type transferError struct {
	error

	pair Pair
}

func (e transferError) Unwrap() error { return e.error }

// DaemonPendingError returns a pending error for something that rbd-mirror still has to do. If the wait times out, the
// command adds the problems that the mirror daemons report.
func (p Pair) DaemonPendingError(format string, args ...any) error {
	return obstacle.PendingError{Err: transferError{fmt.Errorf(format, args...), p}}
}

// TransferPendingError is like DaemonPendingError, but adds the part that has stopped, or else what Ceph reports about
// the image in both clusters. what follows the name of the receiving cluster, such as "hasn't received the snapshot
// yet".
//
// The receiving daemon normally writes its report into both clusters. If it can't create the copy, the report only
// reaches the sending cluster.
func (p Pair) TransferPendingError(ctx context.Context, what string) error {
	receiver := Receiver{
		Cluster: p.To.Cluster.Name, OriginalCluster: p.From.Cluster.Name, Daemon: p.To.DaemonState(ctx),
		Report: p.To.Image.Report,
	}
	if outage := receiver.Daemon.DescribeOutage(receiver.Cluster); outage != "" {
		// What a daemon reported before it stopped would only mislead.
		return obstacle.Pending("%s %s. %s", p.To.Cluster.Name, what, outage)
	}
	text := fmt.Sprintf("%s %s. Its rbd-mirror reports %s", p.To.Cluster.Name, what, p.To.Image.Report)
	if p.To.Image.Report.State == "" {
		text = fmt.Sprintf("%s %s. Its rbd-mirror hasn't reported a status", p.To.Cluster.Name, what)
	}
	sent, err := p.From.ReadReport(ctx)
	if err != nil {
		return p.DaemonPendingError("%s. The status in %s couldn't be read: %w", text, p.From.Cluster.Name, err)
	}
	heard, isHeard := p.PeerReport(ctx, sent)
	receiver.IsDisconnected = heard.IsDown() && !heard.IsMissing()
	if stop := receiver.DescribeStop(); stop != "" {
		return p.DaemonPendingError("%s %s. %s", p.To.Cluster.Name, what, stop)
	}
	if sent.IsError() {
		text += fmt.Sprintf(". In %s, rbd-mirror reports %s", p.From.Cluster.Name, sent)
	}
	if isHeard && heard.String() != p.To.Image.Report.String() {
		text += fmt.Sprintf(". The last status that %s received from %s is %s", p.From.Cluster.Name,
			p.To.Cluster.Name, heard)
	}
	return p.DaemonPendingError("%s", text)
}

// PeerReport returns what the daemon of the receiving cluster has written into the report of the sending one.
func (p Pair) PeerReport(ctx context.Context, sent rbd.Report) (rbd.Report, bool) {
	pool, err := p.To.PoolInfo(ctx)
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
		for _, s := range late.pair.Sides() {
			if pool := [3]string{s.Cluster.Name, s.RookNamespace, s.PoolName}; !asked.Has(pool) {
				asked.Insert(pool)
				errs = append(errs, checkDaemons(ctx, s, s == late.pair.To))
			}
		}
	}
	return errors.Join(errs...)
}

func checkDaemons(ctx context.Context, s *Side, isReceiving bool) error {
	if outage := s.DaemonState(ctx).DescribeOutage(s.Cluster.Name); isReceiving && outage != "" {
		return obstacle.Refuse("%s", outage)
	}
	callouts, err := s.Pool().Callouts(ctx)
	if len(callouts) == 0 {
		return s.Cluster.Unreadable("ask Ceph", err)
	}
	return obstacle.Refuse("for pool %s, rbd-mirror in %s reports: %s", s.PoolName, s.Cluster.Name,
		reason.Foreign(strings.Join(callouts, "; ")))
}

// DescribeClockSkew returns the warning that the clock in the primary's cluster is ahead of the clock in the cluster
// named copyIn, which has the copy.
func DescribeClockSkew(at rbd.DataTime, copyIn string) string {
	return fmt.Sprintf("the clocks of the two clusters disagree: the other cluster's is at least %s ahead of the one "+
		"in %s, so only the start of the last transfer is known. Synchronize the clocks of their nodes",
		duration.HumanDuration(time.Duration(at.ClockAheadSeconds)*time.Second), copyIn)
}

// SnapshotWhileInUse takes a mirror snapshot of a volume that a node may be using. It returns a pending error while
// such a node isn't Ready, for the reason given at CheckNodesReady.
func SnapshotWhileInUse(ctx context.Context, r *Runner, v *Volume) error {
	if _, err := CheckNodesReady(ctx, v.From); err != nil {
		return err
	}
	return TakeSnapshot(ctx, r, v.From)
}

// CheckSnapshot returns a pending error until the snapshot that the command has taken has arrived.
func CheckSnapshot(ctx context.Context, r *Runner, v *Volume) error {
	if err := v.To.Refresh(ctx); err != nil {
		return err
	}
	if v.To.Image.IsPrimary() {
		// With the last read of the other image, a planned failover would look like a split-brain.
		return v.CheckNotOvertaken(ctx)
	}
	if err := v.CheckNotSplit(); err != nil {
		return err
	}
	if hasArrived := r.DryRun || v.HasArrived(); !hasArrived || v.To.Image.Report.State != rbd.Replaying {
		return v.TransferPendingError(ctx, "hasn't confirmed the snapshot yet")
	}
	return nil
}
