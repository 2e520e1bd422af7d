package volume

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// image is an RBD image, as rbd.Pool.Describe returns it. The zero value is an image that does not exist.
type image struct {
	// ID and Created change with a resync. parseTime reads the latter.
	ID       string   `json:"id"`
	Created  string   `json:"create_timestamp"`
	Size     int64    `json:"size"`
	Features []string `json:"features"`
	// OpFeatures has clone-child while the image or one of its snapshots depends on another image.
	OpFeatures []string `json:"op_features"`
	// DataPool is empty unless the data is in another pool than the metadata.
	DataPool  string  `json:"data_pool"`
	Parent    *parent `json:"parent"`
	Mirroring struct {
		Mode     string `json:"mode"`
		State    string `json:"state"`
		GlobalID string `json:"global_id"`
		Primary  bool   `json:"primary"`
	} `json:"mirroring"`

	// snapshots are the mirror snapshots, the newest last.
	snapshots []snapshot
	// userSnapshots are the IDs of the snapshots that rbd snap create has made.
	userSnapshots []uint64
	report        report
}

// parent is the image of which another one is a clone.
type parent struct {
	Pool  string `json:"pool"`
	Image string `json:"image"`
}

// report is what the mirror daemon of the same cluster last said about an image. It does so every 30 s.
type report struct {
	State       string `json:"state"`
	Description string `json:"description"`
	// LastUpdate is in UTC, and has the format time.DateTime.
	LastUpdate string `json:"last_update"`
	// Peers has what the daemons of other clusters have written into this one, and Site the name of such a cluster.
	Peers []report `json:"peer_sites"`
	Site  string   `json:"site_name"`
}

// The states of a report.
const (
	replaying = "up+replaying"
	// bothDemoted means that the daemon has stopped its work, because neither image is primary.
	bothDemoted = "up+unknown"
)

// String omits the statistics in the description, which change all the time.
func (r report) String() string {
	if r.State == "" {
		return "nothing"
	}
	text, _, _ := strings.Cut(r.Description, ", {")
	if percent := r.statistics().Percent; percent > 0 {
		text += fmt.Sprintf(", %d %%", percent)
	}
	return fmt.Sprintf("%s (%s)", r.State, reason.Foreign(text))
}

type statistics struct {
	// DataTime is when the primary took the snapshot of the newest complete copy, in seconds since 1970.
	DataTime int64 `json:"local_snapshot_timestamp"`
	Percent  int   `json:"syncing_percent"`
	// State is idle between two copies.
	State string `json:"replay_state"`
}

func (r report) statistics() (s statistics) {
	_, fields, _ := strings.Cut(r.Description, "{")
	// Only the description of a running copy has them.
	_ = json.Unmarshal([]byte("{"+fields), &s)
	return s
}

func (r report) isSplit() bool { return strings.Contains(r.Description, "split-brain") }

// isDown returns whether the daemon that wrote the report has lost its connection to this cluster.
func (r report) isDown() bool { return strings.HasPrefix(r.State, "down+") }

// hasLivePeer returns whether the daemon of another cluster is connected to this one. Ceph takes up to a minute to
// notice that it is gone.
func (r report) hasLivePeer() bool {
	return slices.ContainsFunc(r.Peers, func(peer report) bool { return strings.HasPrefix(peer.State, "up+") })
}

type snapshot struct {
	ID        uint64 `json:"id"`
	Name      string `json:"name"`
	Size      int64  `json:"size"`
	Timestamp string `json:"timestamp"`
	Namespace struct {
		Type     string `json:"type"`
		State    string `json:"state"`
		Complete bool   `json:"complete"`
		// PrimaryUUID and PrimaryID identify the snapshot of which this is a copy.
		PrimaryUUID string `json:"primary_mirror_uuid"`
		PrimaryID   uint64 `json:"primary_snap_id"`
	} `json:"namespace"`
}

// isOwn returns whether the image was primary when it took the snapshot. The state demoted does not show that.
func (s snapshot) isOwn() bool { return strings.HasPrefix(s.Name, ".mirror.primary.") }

func (s snapshot) isOwnDemotion() bool { return s.isOwn() && s.Namespace.State == "demoted" }

// isOrphan returns whether this is the empty snapshot with which a forced promotion begins.
func (s snapshot) isOrphan() bool { return s.Name != "" && !s.isOwn() && s.Namespace.PrimaryUUID == "" }

func (s snapshot) isCompleteCopy() bool { return !s.isOwn() && s.Namespace.Complete && !s.isOrphan() }

// parseTime reads a time that rbd has printed in UTC. It returns zero for any other text.
func parseTime(text string) time.Time {
	at, _ := time.Parse(time.ANSIC, text)
	return at
}

func (i image) exists() bool { return i.ID != "" }

func (i image) isMirrored() bool { return i.Mirroring.State == "enabled" }

func (i image) isPrimary() bool { return i.isMirrored() && i.Mirroring.Primary }

// isWritable is true for a primary image whose promotion has ended, and for an ordinary one.
func (i image) isWritable() bool {
	return i.exists() && !i.hasReadOnlyFlag() && (i.Mirroring.Primary || !i.isMirrored())
}

func (i image) newest() snapshot {
	if len(i.snapshots) == 0 {
		return snapshot{}
	}
	return i.snapshots[len(i.snapshots)-1]
}

// newestComplete returns the snapshot that stands for the newest data that an image has received in full. Reading the
// snapshot doesn't return that data: see planRecovery.
func (i image) newestComplete() (snapshot, bool) {
	for _, s := range slices.Backward(i.snapshots) {
		if s.isCompleteCopy() || s.isOwnDemotion() {
			return s, true
		}
	}
	return snapshot{}, false
}

// hasReadOnlyFlag returns whether librbd refuses to write to the image.
func (i image) hasReadOnlyFlag() bool { return slices.Contains(i.Features, "non-primary") }

// lastCopy returns the newest snapshot that isn't an orphan.
func (i image) lastCopy() snapshot {
	for _, s := range slices.Backward(i.snapshots) {
		if !s.isOrphan() {
			return s
		}
	}
	return snapshot{}
}

// isHalfCopied returns whether a copy has begun and not ended, so that the image is a mix of two snapshots.
func (i image) isHalfCopied() bool {
	last := i.lastCopy()
	return last.Name != "" && !last.isOwn() && !last.Namespace.Complete
}

// hasReceived returns whether the image has the data of a snapshot of its peer, or newer data.
func (i image) hasReceived(id uint64) bool {
	s, _ := i.newestComplete()
	return s.isCompleteCopy() && s.Namespace.PrimaryID >= id
}

// DataTime is the time of the data in a complete copy.
type DataTime struct {
	// Time is when the primary took the snapshot. The copy has all writes before it.
	Time time.Time `json:"time"`
	// IsUpperBound is true if only the start of the copy is known. The data is older, by the delay of the mirror.
	IsUpperBound bool `json:"isUpperBound,omitempty"`
}

func (t DataTime) String() string {
	text := t.Time.UTC().Format(time.RFC3339)
	if t.IsUpperBound {
		return "some time before " + text
	}
	return text
}

// reportRefresh is longer than the 10 s after which rbd-mirror renews the text of a report.
const reportRefresh = 15 * time.Second

// isReportCurrent returns whether the report was written after the newest complete copy had ended. An older one has
// the time of an earlier copy.
func (i image) isReportCurrent() bool {
	written, _ := time.Parse(time.DateTime, i.report.LastUpdate)
	began := parseTime(i.lastCopy().Timestamp)
	if i.isHalfCopied() {
		return written.After(began)
	}
	return i.report.statistics().State == "idle" && written.After(began.Add(reportRefresh))
}

// dataTime returns the time of the newest complete copy, or nil if there is none. peer is zero if it can't be read.
// The snapshot of a copy has the time at which the copy began, so that comes last.
func (i image) dataTime(peer image) *DataTime {
	s, exists := i.newestComplete()
	original := slices.IndexFunc(peer.snapshots, func(o snapshot) bool { return o.ID == s.Namespace.PrimaryID })
	switch reported := i.report.statistics().DataTime; {
	case !exists:
		return nil
	case s.isOwn():
		return &DataTime{Time: parseTime(s.Timestamp)}
	case original >= 0:
		return &DataTime{Time: parseTime(peer.snapshots[original].Timestamp)}
	case reported > 0 && i.isReportCurrent():
		return &DataTime{Time: time.Unix(reported, 0).UTC()}
	}
	return &DataTime{Time: parseTime(s.Timestamp), IsUpperBound: true}
}
