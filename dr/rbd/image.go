package rbd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Image is the state of an RBD image, as returned by Pool.Describe. The zero value is an image that doesn't exist.
type Image struct {
	// ID and Created change when a resync recreates the image. Use ParseTime to read Created.
	ID       string   `json:"id"`
	Created  string   `json:"create_timestamp"`
	Size     int64    `json:"size"`
	Features []string `json:"features"`
	// Period is the size in bytes of an object set, which is the smallest range of the image that consists of whole
	// RADOS objects. StripeCount is the number of objects in a set, and is 1 unless the image is striped.
	Period      int64 `json:"period"`
	StripeCount int   `json:"stripe_count"`
	// OpFeatures contains clone-child as long as the image or one of its snapshots depends on another image.
	OpFeatures []string `json:"op_features"`
	// DataPool is empty unless the image keeps its data in a different pool than its metadata.
	DataPool  string  `json:"data_pool"`
	Parent    *Parent `json:"parent"`
	Mirroring struct {
		Mode     string `json:"mode"`
		State    string `json:"state"`
		GlobalID string `json:"global_id"`
		Primary  bool   `json:"primary"`
	} `json:"mirroring"`

	// Snapshots are the mirror snapshots, from the oldest to the newest.
	Snapshots []Snapshot `json:"snapshots"`
	// IsUnlinked is true for a primary image whose newest mirror snapshot isn't linked to any peer. Ceph removes the
	// links when the pool loses its peer, and a new peer is only linked to the snapshots that are taken afterwards.
	IsUnlinked bool `json:"unlinked,omitempty"`
	// IsAwaited is true for a primary image whose newest mirror snapshot hasn't reached the peer yet, which shows in an
	// older one that is still linked. It says nothing about a first copy.
	IsAwaited bool `json:"awaited,omitempty"`
	// UserSnapshots are the ordinary snapshots.
	UserSnapshots []UserSnapshot `json:"user_snapshots"`
	// Report is only set for a mirrored image that isn't primary.
	Report Report `json:"report"`
	// Watchers identifies the clients that have a copy open, which is normally only rbd-mirror. It is read after the
	// snapshots, and changes whenever the daemon opens the image again.
	Watchers []string `json:"watchers,omitempty"`
	// Progress is the number of the last object that an unfinished transfer has recorded as copied, or else zero.
	Progress uint64 `json:"progress,omitempty"`
	// Restrictions are as the image has them, so they aren't sanitized.
	Restrictions Restrictions `json:"restrictions,omitzero"`
	// MapOptions is the value of MapOptionsKey in the image's metadata.
	MapOptions string `json:"map_options,omitempty"`
	// SetLabel is the text that Label decodes. It is read after the snapshots, so it is never older than they are.
	SetLabel string `json:"set_label,omitempty"`
	// IsHidden is true while a forced failover keeps clients from opening the image. See Pool.Hide.
	IsHidden bool `json:"-"`
}

// UserSnapshot is an ordinary snapshot, such as one from `rbd snap create`, as opposed to a mirror snapshot.
type UserSnapshot struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
}

// Parent identifies the image from which a clone was made.
type Parent struct {
	Pool  string `json:"pool"`
	Image string `json:"image"`
}

// Report is the mirror status of an image, as last reported by the rbd-mirror daemon of the same cluster. The daemon
// reports every 30 seconds.
type Report struct {
	State       string `json:"state"`
	Description string `json:"description"`
	// LastUpdate is in UTC, and has the format time.DateTime.
	LastUpdate string `json:"last_update"`
	// Peers holds the reports that the daemons of other clusters have written to this cluster. In each of those, Site
	// is the name of the other cluster.
	Peers []Report `json:"peer_sites"`
	Site  string   `json:"site_name"`
}

// The values of Report.State that callers act on.
const (
	// Replaying means that the daemon is running and keeps the copy up to date.
	Replaying = "up+replaying"
	// BothDemoted means that the daemon has stopped its work, because neither image is primary.
	BothDemoted = "up+unknown"
)

// String returns the state and the description for use in a message. It omits the statistics in the description,
// which change all the time.
func (r Report) String() string {
	if r.State == "" {
		return "nothing"
	}
	text, _, _ := strings.Cut(r.Description, ", {")
	if strings.HasSuffix(r.State, "+"+text) {
		// The description only repeats the state.
		return r.State
	}
	return fmt.Sprintf("%s (%s)", r.State, reason.Foreign(text))
}

// Statistics are the details that rbd-mirror appends to the description of a Report, as JSON.
type Statistics struct {
	// DataTime is the Unix time, in seconds, at which the primary took the newest snapshot that was copied in full.
	DataTime int64 `json:"local_snapshot_timestamp"`
	// State is "idle" between two transfers.
	State string `json:"replay_state"`
}

// Statistics parses the statistics in the description. It returns the zero value if there aren't any.
func (r Report) Statistics() (s Statistics) {
	_, fields, _ := strings.Cut(r.Description, "{")
	// The error is ignored, because the description only includes statistics while the image is being replayed.
	_ = json.Unmarshal([]byte("{"+fields), &s)
	return s
}

// IsMissing returns whether there is no report. Even a complete copy has none until the daemon's next round of reports.
// Ceph then returns either a placeholder or no state at all (Ceph 18.2.7).
func (r Report) IsMissing() bool { return r.State == "" || r.Description == "status not found" }

// IsSplit returns whether the daemon reports a split-brain, which means that the histories of the two images have
// diverged.
func (r Report) IsSplit() bool { return strings.Contains(r.Description, "split-brain") }

// IsOfPrimary returns whether the daemon that wrote the report has found the image in its own cluster to be primary.
func (r Report) IsOfPrimary() bool { return r.Description == "local image is primary" }

// IsDown returns whether the daemon that wrote the report has lost its connection to this cluster.
func (r Report) IsDown() bool { return strings.HasPrefix(r.State, "down+") }

// IsError returns whether the daemon has given up on the image, or had done so before it stopped.
func (r Report) IsError() bool { return strings.HasSuffix(r.State, "+error") }

// HasLivePeer returns whether the rbd-mirror daemon of another cluster is connected to this cluster. Ceph takes up to a
// minute to notice that a daemon is gone.
func (r Report) HasLivePeer() bool {
	return slices.ContainsFunc(r.Peers, func(peer Report) bool { return strings.HasPrefix(peer.State, "up+") })
}

// Snapshot is a mirror snapshot. Either the image took it while it was primary, or rbd-mirror created it as the copy of
// a snapshot of the peer.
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

const ownPrefix = ".mirror.primary."

// IsOwn returns whether the image took the snapshot itself while it was primary, rather than receiving it from the
// peer. It looks at the name, because the state "demoted" is used both for a demotion and for its copy.
func (s Snapshot) IsOwn() bool { return strings.HasPrefix(s.Name, ownPrefix) }

// IsDemotion returns whether the snapshot marks a demotion. It is true both for the snapshot that an image takes when
// it is demoted, and for the peer's copy of that snapshot, even if the copy is incomplete.
func (s Snapshot) IsDemotion() bool { return s.Namespace.State == "demoted" }

// IsOwnDemotion returns whether the image took the snapshot when it was demoted.
func (s Snapshot) IsOwnDemotion() bool { return s.IsOwn() && s.IsDemotion() }

// IsOrphan returns whether this is the empty snapshot that Ceph creates at the start of a forced promotion.
func (s Snapshot) IsOrphan() bool { return s.Name != "" && !s.IsOwn() && s.Namespace.PrimaryUUID == "" }

// IsCompleteCopy returns whether this is a copy of a snapshot of the peer, and rbd-mirror has finished transferring it.
func (s Snapshot) IsCompleteCopy() bool { return !s.IsOwn() && s.Namespace.Complete && !s.IsOrphan() }

// ParseTime parses a UTC timestamp in the format of Image.Created and Snapshot.Timestamp. It returns the zero time for
// any other text.
func ParseTime(text string) time.Time {
	at, _ := time.Parse(time.ANSIC, text)
	return at
}

// Exists returns whether the image was found.
func (i Image) Exists() bool { return i.ID != "" }

// IsMirrored returns whether mirroring is enabled for the image, in any mode.
func (i Image) IsMirrored() bool { return i.Mirroring.State == "enabled" }

// IsPrimary returns whether the image is mirrored and primary. Its promotion may be unfinished: see IsWritable.
func (i Image) IsPrimary() bool { return i.IsMirrored() && i.Mirroring.Primary }

// IsWritable returns whether clients can write to the image. That is true for an ordinary image, and for a primary
// image whose promotion has finished.
func (i Image) IsWritable() bool {
	isPrimaryOrUnmirrored := i.Mirroring.Primary || !i.IsMirrored()
	return i.Exists() && !i.HasReadOnlyFlag() && isPrimaryOrUnmirrored
}

// Newest returns the newest mirror snapshot, or the zero Snapshot if there is none.
func (i Image) Newest() Snapshot {
	if len(i.Snapshots) == 0 {
		return Snapshot{}
	}
	return i.Snapshots[len(i.Snapshots)-1]
}

// NewestComplete returns the newest snapshot that is either a complete copy or the image's own demotion, and false if
// there is none. It identifies the newest data that the image has in full, but reading from the snapshot doesn't
// necessarily return that data: see PlanRecovery.
func (i Image) NewestComplete() (Snapshot, bool) {
	for _, s := range slices.Backward(i.Snapshots) {
		if s.IsCompleteCopy() || s.IsOwnDemotion() {
			return s, true
		}
	}
	return Snapshot{}, false
}

// HasReadOnlyFlag returns whether the image has the non-primary feature, which makes librbd refuse to write to it.
func (i Image) HasReadOnlyFlag() bool { return slices.Contains(i.Features, "non-primary") }

// NewestNonOrphan returns the newest mirror snapshot that isn't an orphan, or the zero Snapshot if there is none. The
// snapshot can be incomplete, or one of the image's own.
func (i Image) NewestNonOrphan() Snapshot {
	for _, s := range slices.Backward(i.Snapshots) {
		if !s.IsOrphan() {
			return s
		}
	}
	return Snapshot{}
}

// IsHalfCopied returns whether a transfer has started but not finished, so that the image's data is a mix of two
// snapshots.
func (i Image) IsHalfCopied() bool {
	last := i.NewestNonOrphan()
	return last.Name != "" && !last.IsOwn() && !last.Namespace.Complete
}

// CanTransferChangeItsSnapshot returns whether the unfinished transfer of a half-copied image has one of the two kinds
// of change that do end up in its snapshot: a shrink, or the data of a user snapshot.
func (i Image) CanTransferChangeItsSnapshot() bool {
	complete, _ := i.NewestComplete()
	incomplete := i.NewestNonOrphan()
	isBetween := func(s UserSnapshot) bool { return complete.ID < s.ID && s.ID < incomplete.ID }
	return incomplete.Size < complete.Size || slices.ContainsFunc(i.UserSnapshots, isBetween)
}

// HasReceived returns whether the image has a complete copy of the peer's snapshot with this ID, or of a newer one.
func (i Image) HasReceived(id uint64) bool {
	s, _ := i.NewestComplete()
	return s.IsCompleteCopy() && s.Namespace.PrimaryID >= id
}

// UnfinishedUserSnapshots returns the names of a copy's user snapshots whose data may not have arrived. rbd-mirror
// creates such a snapshot before it transfers the data, so the snapshot can only be trusted once a later mirror
// snapshot is complete.
func (i Image) UnfinishedUserSnapshots() []string {
	complete, _ := i.NewestComplete()
	var names []string
	for _, s := range i.UserSnapshots {
		if s.ID > complete.ID {
			names = append(names, s.Name)
		}
	}
	return names
}

// DataTime says how recent the data in a complete copy is.
type DataTime struct {
	// Time is when the primary took the snapshot. The copy has all writes before it.
	Time time.Time `json:"time"`
	// IsUpperBound is true if Time is only the start of the transfer, or a demotion. The data is older than that, by an
	// unknown amount.
	IsUpperBound bool `json:"isUpperBound,omitempty"`
	// ClockAheadSeconds is set if the primary's clock is noticeably ahead of the clock in the copy's cluster. The
	// clocks then differ by at least this much, and Time is an upper bound.
	ClockAheadSeconds int64 `json:"clockAheadSeconds,omitempty"`
}

// String returns the time in UTC for use in a message, and says so if it is only an upper bound.
func (t DataTime) String() string {
	text := t.Time.UTC().Format(time.RFC3339)
	if t.IsUpperBound {
		return "some time before " + text
	}
	return text
}

// reportRefresh is how long after the start of a transfer a report must have been written to be trusted. rbd-mirror
// updates the description every 10 seconds, and this leaves a margin.
const reportRefresh = 15 * time.Second

// isReportCurrent returns whether the report was written after the newest complete transfer had finished. An older
// report still shows the time of an earlier snapshot.
//
// Ceph only records when a transfer began. While one is under way, a report from after its start is also from after the
// end of the previous one. Otherwise, the report has to say that the daemon is idle, and be recent enough to mean it.
func (i Image) isReportCurrent() bool {
	written, _ := time.Parse(time.DateTime, i.Report.LastUpdate)
	began := ParseTime(i.NewestNonOrphan().Timestamp)
	if i.IsHalfCopied() {
		return written.After(began)
	}
	return i.Report.Statistics().State == "idle" && written.After(began.Add(reportRefresh))
}

// DataTime returns how recent the newest complete copy is, or nil if there is none. peer is the image in the other
// cluster, or the zero Image if it can't be read.
//
// The exact time comes from the peer's snapshot or from the report. The timestamp of the local snapshot is the last
// resort, because it only says when the transfer started. A demotion never gives an exact time, because anybody can
// demote an image long after the application has left it.
func (i Image) DataTime(peer Image) *DataTime {
	s, exists := i.NewestComplete()
	original := slices.IndexFunc(peer.Snapshots, func(o Snapshot) bool { return o.ID == s.Namespace.PrimaryID })
	reported := i.Report.Statistics().DataTime
	switch {
	case !exists:
		return nil
	case s.IsOwn():
		return i.timeBeforeDemotion(s, peer)
	case s.IsDemotion():
		// The data can have writes from after any earlier snapshot, which a recovery point must not hide.
	case original >= 0:
		return limitToTransferStart(ParseTime(peer.Snapshots[original].Timestamp), ParseTime(s.Timestamp))
	case reported > 0 && i.isReportCurrent():
		return limitToTransferStart(time.Unix(reported, 0).UTC(), ParseTime(s.Timestamp))
	}
	return &DataTime{Time: ParseTime(s.Timestamp), IsUpperBound: true}
}

// timeBeforeDemotion returns the last time at which a demoted image is known to have had all of the volume's writes.
//
// That is the peer's promotion, if the peer has received the demotion first. Otherwise, it is the oldest snapshot since
// the image became primary, because Ceph keeps the last one that the peer has received. The later ones prove nothing:
// a schedule goes on taking them after the other cluster has taken the volume over.
func (i Image) timeBeforeDemotion(demotion Snapshot, peer Image) *DataTime {
	if received, _ := peer.NewestComplete(); received.IsCompleteCopy() && received.Namespace.PrimaryID == demotion.ID {
		for _, s := range peer.Snapshots {
			if s.ID > received.ID && s.IsOwn() && !s.IsDemotion() {
				return &DataTime{Time: ParseTime(s.Timestamp)}
			}
		}
	}
	at := &DataTime{Time: ParseTime(demotion.Timestamp), IsUpperBound: true}
	for _, s := range slices.Backward(i.Snapshots) {
		switch {
		case s.ID >= demotion.ID:
		case !s.IsOwn():
			return at
		case !s.IsDemotion():
			at = &DataTime{Time: ParseTime(s.Timestamp)}
		}
	}
	return at
}

// clockTolerance is how far the primary's clock may be ahead before DataTime reports the difference.
const clockTolerance = 5 * time.Second

// limitToTransferStart returns the time of the data in a copied snapshot. taken is when the primary took the snapshot,
// by its own clock, and began is when the transfer started, by the clock of the copy's cluster. The data can't be newer
// than the start of its transfer, so a later value of taken means that the primary's clock is ahead.
func limitToTransferStart(taken, began time.Time) *DataTime {
	switch ahead := taken.Sub(began); {
	case ahead > clockTolerance:
		return &DataTime{Time: began, IsUpperBound: true, ClockAheadSeconds: int64(ahead.Seconds())}
	case ahead > 0:
		return &DataTime{Time: began}
	}
	return &DataTime{Time: taken}
}
