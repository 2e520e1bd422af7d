package volume

import (
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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

// HasTakenOverFrom returns whether the forced failover in the other cluster, which has this record, has left the image
// of s behind. That ends when a resync replaces the image, or when a later forced failover returns to it.
func (f FailoverRecord) HasTakenOverFrom(s *Side) bool {
	if own := s.LastForcedFailover(); own != nil && s.Image.IsPrimary() && !own.At.Before(f.At) {
		return false
	}
	created, newest := rbd.ParseTime(s.Image.Created), s.Image.NewestNonOrphan()
	// Ceph can let an image follow that has been overruled.
	isOverruled := created.Before(f.PeerDemoted)
	follows := newest.Name != "" && !newest.IsOwn() && newest.Namespace.PrimaryID > f.Snapshot && !isOverruled
	return s.Image.Exists() && !follows && !created.After(f.At)
}

// DoubtAboutDiscarding says why the receiving image may have the newer data of a split-brain. It returns "" if the
// records show that the sending one has.
func (p Pair) DoubtAboutDiscarding() string {
	discarded, kept := p.To.LastForcedFailover(), p.From.LastForcedFailover()
	if discarded == nil {
		if kept == nil && p.To.Image.IsPrimary() {
			return fmt.Sprintf("it is primary in both clusters, and nothing shows which of them took over, so %s may "+
				"have the newer data", p.To.Cluster.Name)
		}
		return ""
	}
	if _, tookOver := p.TookOver(); !tookOver && !kept.WasOutdated {
		return ""
	}
	return fmt.Sprintf("%s took it over by force at %s, so a resync discards everything that was written there since",
		p.To.Cluster.Name, discarded.At.Format(time.RFC3339))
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
func (p Pair) OutdatedPodError(pod string, caution pvc.Caution) error {
	at, _ := p.TookOver()
	how := ""
	if owner, isFromGit := p.From.GitOpsOwner(); isFromGit {
		how = " with a commit, because " + owner.String() + " would undo any other change"
	}
	return obstacle.Refuse("pod %[1]s in %[2]s runs on outdated data, because %[3]s took the volume over by force at "+
		"%[4]s. A resync discards whatever that pod writes. %[5]s",
		pod, p.From.Cluster.Name, p.To.Cluster.Name, at.Format(time.RFC3339),
		caution.Before("Stop the application in "+p.From.Cluster.Name+how))
}
