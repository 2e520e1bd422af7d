package rbd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Image is an RBD image, as rbd.Pool.Describe returns it. The zero value is an image that does not exist.
type Image struct {
	// ID and Created change with a resync. parseTime reads the latter.
	ID       string   `json:"id"`
	Created  string   `json:"create_timestamp"`
	Size     int64    `json:"size"`
	Features []string `json:"features"`
	// OpFeatures has clone-child while the image or one of its snapshots depends on another image.
	OpFeatures []string `json:"op_features"`
	// DataPool is empty unless the data is in another pool than the metadata.
	DataPool  string  `json:"data_pool"`
	Parent    *Parent `json:"parent"`
	Mirroring struct {
		Mode     string `json:"mode"`
		State    string `json:"state"`
		GlobalID string `json:"global_id"`
		Primary  bool   `json:"primary"`
	} `json:"mirroring"`

	// Snapshots are the mirror snapshots, the newest last.
	Snapshots []Snapshot `json:"snapshots"`
	// UserSnapshots are the IDs of the snapshots that rbd snap create has made.
	UserSnapshots []uint64 `json:"user_snapshots"`
	// Report is only set for a mirrored image that isn't primary.
	Report Report `json:"report"`
	// IsHidden is true while a forced failover keeps clients from opening the image. See Pool.Hide.
	IsHidden bool `json:"-"`
}

// Parent is the image of which another one is a clone.
type Parent struct {
	Pool  string `json:"pool"`
	Image string `json:"image"`
}

// Report is what the mirror daemon of the same cluster last said about an image. It does so every 30 s.
type Report struct {
	State       string `json:"state"`
	Description string `json:"description"`
	// LastUpdate is in UTC, and has the format time.DateTime.
	LastUpdate string `json:"last_update"`
	// Peers has what the daemons of other clusters have written into this one, and Site the name of such a cluster.
	Peers []Report `json:"peer_sites"`
	Site  string   `json:"site_name"`
}

// The states of a report.
const (
	Replaying = "up+replaying"
	// BothDemoted means that the daemon has stopped its work, because neither image is primary.
	BothDemoted = "up+unknown"
)

// String omits the statistics in the description, which change all the time.
func (r Report) String() string {
	if r.State == "" {
		return "nothing"
	}
	text, _, _ := strings.Cut(r.Description, ", {")
	if percent := r.Statistics().Percent; percent > 0 {
		text += fmt.Sprintf(", %d %%", percent)
	}
	return fmt.Sprintf("%s (%s)", r.State, reason.Foreign(text))
}

type Statistics struct {
	// DataTime is when the primary took the snapshot of the newest complete copy, in seconds since 1970.
	DataTime int64 `json:"local_snapshot_timestamp"`
	Percent  int   `json:"syncing_percent"`
	// State is idle between two copies.
	State string `json:"replay_state"`
}

func (r Report) Statistics() (s Statistics) {
	_, fields, _ := strings.Cut(r.Description, "{")
	// Only the description of a running copy has them.
	_ = json.Unmarshal([]byte("{"+fields), &s)
	return s
}

func (r Report) IsSplit() bool { return strings.Contains(r.Description, "split-brain") }

// IsDown returns whether the daemon that wrote the report has lost its connection to this cluster.
func (r Report) IsDown() bool { return strings.HasPrefix(r.State, "down+") }

// HasLivePeer returns whether the daemon of another cluster is connected to this one. Ceph takes up to a minute to
// notice that it is gone.
func (r Report) HasLivePeer() bool {
	return slices.ContainsFunc(r.Peers, func(peer Report) bool { return strings.HasPrefix(peer.State, "up+") })
}

type Snapshot struct {
	ID        uint64 `json:"id"`
	Name      string `json:"name"`
	Size      int64  `json:"size"`
	Timestamp string `json:"timestamp"`
	Namespace struct {
		State    string `json:"state"`
		Complete bool   `json:"complete"`
		// PrimaryUUID and PrimaryID identify the snapshot of which this is a copy.
		PrimaryUUID string `json:"primary_mirror_uuid"`
		PrimaryID   uint64 `json:"primary_snap_id"`
	} `json:"namespace"`
}

// IsOwn returns whether the image was primary when it took the snapshot. The state demoted does not show that.
func (s Snapshot) IsOwn() bool { return strings.HasPrefix(s.Name, ".mirror.primary.") }

func (s Snapshot) IsOwnDemotion() bool { return s.IsOwn() && s.Namespace.State == "demoted" }

// IsOrphan returns whether this is the empty snapshot with which a forced promotion begins.
func (s Snapshot) IsOrphan() bool { return s.Name != "" && !s.IsOwn() && s.Namespace.PrimaryUUID == "" }

func (s Snapshot) IsCompleteCopy() bool { return !s.IsOwn() && s.Namespace.Complete && !s.IsOrphan() }

// ParseTime reads a time that rbd has printed in UTC. It returns zero for any other text.
func ParseTime(text string) time.Time {
	at, _ := time.Parse(time.ANSIC, text)
	return at
}

func (i Image) Exists() bool { return i.ID != "" }

func (i Image) IsMirrored() bool { return i.Mirroring.State == "enabled" }

func (i Image) IsPrimary() bool { return i.IsMirrored() && i.Mirroring.Primary }

// IsWritable is true for a primary image whose promotion has ended, and for an ordinary one.
func (i Image) IsWritable() bool {
	return i.Exists() && !i.HasReadOnlyFlag() && (i.Mirroring.Primary || !i.IsMirrored())
}

func (i Image) Newest() Snapshot {
	if len(i.Snapshots) == 0 {
		return Snapshot{}
	}
	return i.Snapshots[len(i.Snapshots)-1]
}

// NewestComplete returns the snapshot that stands for the newest data that an image has received in full. Reading the
// snapshot doesn't return that data: see planRecovery.
func (i Image) NewestComplete() (Snapshot, bool) {
	for _, s := range slices.Backward(i.Snapshots) {
		if s.IsCompleteCopy() || s.IsOwnDemotion() {
			return s, true
		}
	}
	return Snapshot{}, false
}

// HasReadOnlyFlag returns whether librbd refuses to write to the image.
func (i Image) HasReadOnlyFlag() bool { return slices.Contains(i.Features, "non-primary") }

// LastCopy returns the newest snapshot that isn't an orphan.
func (i Image) LastCopy() Snapshot {
	for _, s := range slices.Backward(i.Snapshots) {
		if !s.IsOrphan() {
			return s
		}
	}
	return Snapshot{}
}

// IsHalfCopied returns whether a copy has begun and not ended, so that the image is a mix of two snapshots.
func (i Image) IsHalfCopied() bool {
	last := i.LastCopy()
	return last.Name != "" && !last.IsOwn() && !last.Namespace.Complete
}

// HasReceived returns whether the image has the data of a snapshot of its peer, or newer data.
func (i Image) HasReceived(id uint64) bool {
	s, _ := i.NewestComplete()
	return s.IsCompleteCopy() && s.Namespace.PrimaryID >= id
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
func (i Image) isReportCurrent() bool {
	written, _ := time.Parse(time.DateTime, i.Report.LastUpdate)
	began := ParseTime(i.LastCopy().Timestamp)
	if i.IsHalfCopied() {
		return written.After(began)
	}
	return i.Report.Statistics().State == "idle" && written.After(began.Add(reportRefresh))
}

// DataTime returns the time of the newest complete copy, or nil if there is none. peer is zero if it can't be read.
// The snapshot of a copy has the time at which the copy began, so that comes last.
func (i Image) DataTime(peer Image) *DataTime {
	s, exists := i.NewestComplete()
	original := slices.IndexFunc(peer.Snapshots, func(o Snapshot) bool { return o.ID == s.Namespace.PrimaryID })
	switch reported := i.Report.Statistics().DataTime; {
	case !exists:
		return nil
	case s.IsOwn():
		return &DataTime{Time: ParseTime(s.Timestamp)}
	case original >= 0:
		return &DataTime{Time: ParseTime(peer.Snapshots[original].Timestamp)}
	case reported > 0 && i.isReportCurrent():
		return &DataTime{Time: time.Unix(reported, 0).UTC()}
	}
	return &DataTime{Time: ParseTime(s.Timestamp), IsUpperBound: true}
}
