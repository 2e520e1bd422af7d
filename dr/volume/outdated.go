package volume

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// TookOver returns when a forced failover made the receiving image primary. It returns false if there was no such
// failover, or if a later one has promoted the sending image.
func (p Pair) TookOver() (time.Time, bool) {
	own, other := p.To.LastForcedFailover(), p.From.LastForcedFailover()
	if own == nil {
		return time.Time{}, false
	}
	if wasTakenBack := other != nil && other.At.After(own.At); wasTakenBack {
		return time.Time{}, false
	}
	return own.At, true
}

// CheckNoPodOnOutdatedData refuses a volume if a pod uses the sending image, although a forced failover has moved the
// volume to the other cluster. A cluster that returns from a disaster starts its pods again, and nothing in Kubernetes
// or Ceph keeps them from writing.
func CheckNoPodOnOutdatedData(ctx context.Context, p Pair) error {
	at, tookOver := p.TookOver()
	if !tookOver || !p.From.Image.IsPrimary() || !p.To.Image.IsPrimary() {
		return nil
	}
	pod, err := p.From.RunningPod(ctx)
	if pod == "" {
		return err
	}
	how := ""
	if owner, isFromGit := p.From.GitOpsOwner(); isFromGit {
		how = " with a commit, because " + owner.String() + " would undo any other change"
	}
	return obstacle.Refuse("pod %[1]s in %[2]s runs on outdated data, because %[3]s took the volume over by force at "+
		"%[4]s. A resync discards whatever that pod writes. Stop the application in %[2]s%[5]s",
		pod, p.From.Cluster.Name, p.To.Cluster.Name, at.Format(time.RFC3339), how)
}
