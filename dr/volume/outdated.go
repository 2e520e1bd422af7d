package volume

import (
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

// IsOutdated returns whether the sending image is still primary, although a forced failover has moved the volume to the
// other cluster.
func (p Pair) IsOutdated() bool {
	if !p.From.Image.IsPrimary() || !p.To.Image.IsPrimary() {
		return false
	}
	_, tookOver := p.TookOver()
	return tookOver
}

// OutdatedPodError returns the refusal for a pod that uses an outdated image. A cluster that returns from a disaster
// starts its pods again, and nothing in Kubernetes or Ceph keeps them from writing.
func (p Pair) OutdatedPodError(pod string) error {
	at, _ := p.TookOver()
	how := ""
	if owner, isFromGit := p.From.GitOpsOwner(); isFromGit {
		how = " with a commit, because " + owner.String() + " would undo any other change"
	}
	return obstacle.Refuse("pod %[1]s in %[2]s runs on outdated data, because %[3]s took the volume over by force at "+
		"%[4]s. A resync discards whatever that pod writes. Stop the application in %[2]s%[5]s",
		pod, p.From.Cluster.Name, p.To.Cluster.Name, at.Format(time.RFC3339), how)
}
