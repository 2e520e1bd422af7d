package observe

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// transferError is the reason for a wait that only rbd-mirror can end.
type transferError struct {
	error
	Transfer

	pair volume.Pair
}

// Transfer is the short form of a wait for rbd-mirror.
type Transfer struct {
	// Summary says what hasn't happened yet, without Ceph's reports.
	Summary string
	// SeemsFaulty is true if those reports show a fault. They also do so for a while after a restart or a resync.
	SeemsFaulty bool
}

// TransferOf returns false unless the error is the reason for a wait that only rbd-mirror can end.
func TransferOf(err error) (Transfer, bool) {
	found, isTransfer := errors.AsType[transferError](err)
	return found.Transfer, isTransfer
}

func (e transferError) Unwrap() error { return e.error }

// DaemonPendingError returns a pending error for something that rbd-mirror still has to do. If the wait times out, the
// command adds the problems that the mirror daemons report. It returns a refusal if the receiving pool stays full.
func DaemonPendingError(ctx context.Context, p volume.Pair, format string, args ...any) error {
	why := fmt.Errorf(format, args...)
	return awaitDaemon(ctx, p, Transfer{Summary: why.Error()}, why)
}

func awaitDaemon(ctx context.Context, p volume.Pair, transfer Transfer, why error) error {
	if err := checkNotStalled(ctx, p.To); err != nil {
		return err
	}
	return obstacle.PendingError{Err: transferError{why, transfer, p}}
}

// TransferPendingError is like DaemonPendingError, but adds the part that has stopped, or else what Ceph reports about
// the image in both clusters. what follows the name of the receiving cluster, such as "hasn't received the snapshot
// yet".
//
// The receiving daemon normally writes its report into both clusters. If it can't create the copy, the report only
// reaches the sending cluster.
func TransferPendingError(ctx context.Context, p volume.Pair, what string) error {
	receiver := volume.Receiver{
		Cluster: p.To.Cluster.Name, OriginalCluster: p.From.Cluster.Name, Daemon: DaemonState(ctx, p.To),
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
	transfer := Transfer{Summary: p.To.Cluster.Name + " " + what, SeemsFaulty: true}
	sent, err := ReadReport(ctx, p.From)
	if err != nil {
		return awaitDaemon(ctx, p, transfer,
			fmt.Errorf("%s. The status in %s couldn't be read: %w", text, p.From.Cluster.Name, err))
	}
	heard, isHeard := PeerReport(ctx, p, sent)
	receiver.IsDisconnected = heard.IsDown() && !heard.IsMissing()
	if stop := receiver.DescribeStop(); stop != "" {
		return awaitDaemon(ctx, p, transfer, fmt.Errorf("%s. %s", transfer.Summary, stop))
	}
	if sent.IsError() {
		text += fmt.Sprintf(". In %s, rbd-mirror reports %s", p.From.Cluster.Name, sent)
	}
	if isHeard && heard.String() != p.To.Image.Report.String() {
		text += fmt.Sprintf(". The last status that %s received from %s is %s", p.From.Cluster.Name,
			p.To.Cluster.Name, heard)
	}
	transfer.SeemsFaulty = sent.IsError() || heard.IsError() || p.To.Image.Report.IsError()
	return awaitDaemon(ctx, p, transfer, errors.New(text))
}

// PeerReport returns what the daemon of the receiving cluster has written into the report of the sending one.
func PeerReport(ctx context.Context, p volume.Pair, sent rbd.Report) (rbd.Report, bool) {
	// A pool that can't be read has no peers and matches none.
	sender, _ := PoolInfo(ctx, p.From)
	receiver, _ := PoolInfo(ctx, p.To)
	listed, isListed := sender.PeerFor(receiver)
	for _, peer := range sent.Peers {
		if isListed && peer.Site == listed.Site {
			return peer, true
		}
	}
	return rbd.Report{}, false
}

// ExplainLateTransfers returns the problems that the mirror daemons report, such as that they can't connect. It asks
// once for each pool of the volumes that have waited for a daemon in vain.
func ExplainLateTransfers(ctx context.Context, reasons []error) error {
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

// CheckReceiver refuses a pool whose rbd-mirror isn't running, or reports a problem such as that it can't connect. It
// only asks once for each pool.
func CheckReceiver(ctx context.Context, s *volume.Side) error {
	_, err := Once(s, "receiver of "+s.PoolName, func() (bool, error) { return true, checkDaemons(ctx, s, true) })
	return err
}

func checkDaemons(ctx context.Context, s *volume.Side, isReceiving bool) error {
	if outage := DaemonState(ctx, s).DescribeOutage(s.Cluster.Name); isReceiving && outage != "" {
		return obstacle.Refuse("%s", outage)
	}
	callouts, err := s.Pool().Callouts(ctx)
	if len(callouts) == 0 {
		return s.Cluster.Unreadable("ask Ceph", err)
	}
	return obstacle.Refuse("for pool %s, rbd-mirror in %s reports: %s", s.PoolName, s.Cluster.Name,
		reason.Foreign(strings.Join(callouts, "; ")))
}
