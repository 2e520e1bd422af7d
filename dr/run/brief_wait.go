package run

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// noticeableWait is how long the reason for a wait has to stay the same before brief output shows it.
	noticeableWait = 5 * time.Second
	// staleReportLifetime is longer than Ceph keeps showing what a mirror daemon reported before a restart or a resync.
	// Until then, such a report is no sign of a fault.
	staleReportLifetime = 2 * time.Minute
)

// briefWait shows one wait of any number of volumes in a few lines. It says what the volumes wait for once that has
// stopped changing, and only passes on a fault of the mirror that has lasted. It is safe for concurrent use.
type briefWait struct {
	print func(line string)

	mu sync.Mutex
	// reasons and faultySince are by the label of each waiting volume.
	reasons     map[string]string
	faultySince map[string]time.Time
	// line describes the wait, and has done so since lineSince.
	line, shownLine string
	lineSince       time.Time
	// A transfer and its fault are only shown once, because they read differently whenever Ceph renews its report.
	hasShownTransfer, hasShownFault bool
}

func newBriefWait(printLine func(string)) *briefWait {
	return &briefWait{print: printLine, reasons: map[string]string{}, faultySince: map[string]time.Time{}}
}

// update takes the reason why a volume is waiting, or nil if it no longer is.
func (w *briefWait) update(item volume.Item, reason error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	label := item.GetVolume().Label
	if reason == nil {
		delete(w.reasons, label)
		return
	}
	failure, _ := errors.AsType[volume.Failure](reason)
	w.reasons[label] = failure.Err.Error()
	transfer, isTransfer := observe.TransferOf(reason)
	if isTransfer {
		w.reasons[label] = transfer.Summary
	}
	switch since, wasFaulty := w.faultySince[label]; {
	case !transfer.SeemsFaulty:
		delete(w.faultySince, label)
	case !wasFaulty:
		w.faultySince[label] = time.Now()
	case time.Since(since) >= staleReportLifetime && !w.hasShownFault:
		w.hasShownFault = true
		w.print(describeWait(len(w.reasons), label, failure.Err.Error()))
	}

	example := slices.Min(slices.Collect(maps.Keys(w.reasons)))
	if line := describeWait(len(w.reasons), example, w.reasons[example]); line != w.line {
		w.line, w.lineSince = line, time.Now()
	}
	isNews := w.line != w.shownLine && (!isTransfer || !w.hasShownTransfer)
	if label == example && isNews && time.Since(w.lineSince) >= noticeableWait {
		w.shownLine, w.hasShownTransfer = w.line, w.hasShownTransfer || isTransfer
		w.print(w.line)
	}
}

func describeWait(volumes int, label, reason string) string {
	if volumes == 1 {
		return label + ": waiting: " + reason
	}
	return fmt.Sprintf("Waiting for %d volumes, such as %s: %s", volumes, label, reason)
}
