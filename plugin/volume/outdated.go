package volume

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// tookOver returns when a forced failover made the receiving image primary, unless a later one did so for the sending
// image.
func (p pair) tookOver() (time.Time, bool) {
	own, other := p.to.lastForcedFailover(), p.from.lastForcedFailover()
	if own == nil || other != nil && other.At.After(own.At) {
		return time.Time{}, false
	}
	return own.At, true
}

// checkOutdatedUnused refuses a volume if a pod uses the sending image, although a forced failover has moved the volume
// to the other cluster. A cluster that returns from a disaster starts its pods again, and nothing in Kubernetes or Ceph
// keeps them from writing.
func checkOutdatedUnused(ctx context.Context, p pair) error {
	at, tookOver := p.tookOver()
	if !tookOver || !p.from.image.IsPrimary() || !p.to.image.IsPrimary() {
		return nil
	}
	pod, err := p.from.RunningPod(ctx)
	if pod == "" {
		return err
	}
	how := ""
	if owner, isFromGit := p.from.GitOpsOwner(); isFromGit {
		how = " with a commit, because " + owner.String() + " would undo any other change"
	}
	return obstacle.Refuse("pod %[1]s in %[2]s runs on outdated data, because %[3]s took the volume over by force at "+
		"%[4]s. A resync discards whatever that pod writes. Stop the application in %[2]s%[5]s",
		pod, p.from.cluster.Name, p.to.cluster.Name, at.Format(time.RFC3339), how)
}
