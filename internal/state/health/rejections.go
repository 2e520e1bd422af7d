package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// blockedLimit is how long the webhook may keep Rook from creating a daemon before that counts as unhealthy.
	blockedLimit = 5 * time.Minute
	// burst is the period within which several rejections count as a single attempt by Rook. One attempt isn't enough
	// to call the cluster unhealthy, because only the next one shows whether the cause persists.
	burst = time.Minute
	// maxBackoff is the longest that Rook waits before it retries a failed reconcile. A mon failover is retried after
	// the mon timeout instead.
	maxBackoff = 1000 * time.Second
	// attemptTime is how long Rook may take from the start of an attempt until the write that the webhook rejects.
	attemptTime = 3 * time.Minute
)

// Rejections returns the stored rejections that still keep Rook from creating a daemon, keyed by daemon type, or nil. A
// rejection no longer counts once the daemon exists, or once Rook's next attempt is overdue.
func (in Input) Rejections() (current map[string]v1alpha1.Rejection) {
	// A skipped cluster has no rejections, with one exception: if the ServiceExport kind is missing, the webhook still
	// rejects new daemons in a cluster that has global IPs.
	if skip := in.SkipReason().Code; skip != "" && skip != reason.NoServiceExportKind {
		return nil
	}
	for kind, rejection := range in.Reported.Rejected {
		exists := slices.ContainsFunc(slices.Concat(in.Daemons, in.AtPodIPs), func(d inventory.Daemon) bool {
			return d.Deployed && d.Daemon.Name() == rejection.Daemon
		})
		at := inventory.IgnoreFuture(rejection.Time.Time, in.Now)
		if exists || in.Now.Sub(at) > in.retryDelay(rook.Type(kind), at)+attemptTime {
			continue
		}
		if current == nil {
			current = map[string]v1alpha1.Rejection{}
		}
		current[kind] = rejection
	}
	return current
}

// retryDelay returns the longest that Rook waits after a rejection before it tries again, if it still needs the daemon.
func (in Input) retryDelay(kind rook.Type, rejected time.Time) time.Duration {
	hasAllMons := in.Health.Checked.After(rejected) && in.Health.HasQuorum(in.Now) &&
		in.Health.Mons >= max(in.Cluster.MonCount, 1)
	if kind == rook.Mon && hasAllMons {
		// The lost mon has come back. If Rook still wants to replace it for another reason, it tries at every health
		// check.
		return in.Failover.Interval
	}
	return max(maxBackoff, in.Failover.Timeout+in.Failover.Interval)
}

// blockedRook returns a finding if admission keeps Rook from creating a daemon.
func (e *evaluation) blockedRook() []Finding {
	rejections := e.Rejections()
	if len(rejections) == 0 {
		return nil
	}
	since := e.start(string(reason.RookBlocked))
	hasRepeated := false
	var causes []string
	for _, kind := range slices.Sorted(maps.Keys(rejections)) {
		hasRepeated = hasRepeated || rejections[kind].Time.Sub(since) >= burst
		causes = append(causes, fmt.Sprintf("%s (last attempt at %s)", rejections[kind].Message,
			rejections[kind].Time.UTC().Format(time.RFC3339)))
	}
	f := e.ofCluster(reason.Reason{Code: reason.RookBlocked, Detail: strings.Join(causes, "; ")})
	if hasRepeated {
		f = e.limit(f, string(f.Code), blockedLimit)
	}
	return []Finding{f}
}
