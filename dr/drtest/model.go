package drtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Model is two Ceph clusters that mirror the pool "pool", in virtual time. The tests that use WithEachCeph compare it
// with real Ceph. model_toolbox_test.go has its commands.
type Model struct {
	mu            sync.Mutex
	East, West    *ModelSite
	isSlow, IsCut bool
	cutAt         time.Time
	// IsFixed selects a Ceph that doesn't exist yet, whose snapshots get the data that is copied for them.
	IsFixed bool
	// IsSchedulerStuck keeps TakeDueSnapshots from doing anything.
	IsSchedulerStuck bool
	// Tick is the time between two steps of rbd-mirror. It starts as ModelTick, and a long test can raise it.
	Tick time.Duration
	// Stalled has the names of the images whose transfers stop halfway in either direction, also their first one.
	Stalled map[string]bool
	// counter gives IDs and versions.
	counter uint64
}

// ModelSite is the model of one Ceph cluster with its rbd-mirror. Tests change its fields inside Model.Edit.
type ModelSite struct {
	*Model
	ModelPool

	name   string
	Peer   *ModelSite
	Images map[string]*ModelImage
	// trash is the queue of the mirror daemon. It can have entries whose images are gone.
	trash []*trashEntry
	// removed has the names of the images that an admin has deleted, and deletions those that the admin has moved to
	// the trash, by name.
	removed   []string
	deletions map[string][]rbd.Deletion
	// aliases has the image behind each name of Hide.
	aliases   map[string]string
	Schedules []rbd.Schedule
	Omaps     map[string]map[string]string
	// DataPool is the one that a copy gets if its original has one.
	DataPool  string
	Delay     rbd.DeleteDelay
	Available int64
	Capacity  int64
	// Direction is that of the peer of the pool. It is empty for both.
	Direction string
	IsClosed  bool
	// Access is what the peer can do here. It is nil for the state after connect.
	Access *rbd.PeerAccess
	// Transport has no daemons by default, so nothing is sent in clear text.
	Transport rbd.Transport
	// Versions are those of the daemons and, last, that of the script's container. Missing is what that lacks.
	Versions, Missing []string
	// ClockAhead is how far the clock of the site is ahead.
	ClockAhead time.Duration
	// Restarts counts those of the mirror daemon.
	Restarts uint64
	// Blocklist has the addresses of the clients that have been shut out.
	Blocklist []string
	// IsMirrorStopped is true while the site has no mirror daemon.
	IsMirrorStopped bool
	// MapOptions are those of the pool, and Mons are the addresses of the mons.
	MapOptions string
	Mons       []string
	// Fullness is that of the OSDs. The zero value has no limits.
	Fullness rbd.Fullness
	// HasOldLibrary is true if the script can't take sets.
	HasOldLibrary bool
	// IsPeerSlow is true while the peer's rbd-mirror answers too late, as it does behind a busy link.
	IsPeerSlow bool
	// MgrCommands counts the images that have got commands for their fallback.
	MgrCommands int
	// LeavesLabels is true if a set leaves its labels behind, as it does if the agent is killed.
	LeavesLabels bool
}

// ModelObject is one RADOS object of an image in the model.
type ModelObject struct {
	Label    string
	version  uint64
	Modified int64
	// isUnmapped is true if the object map lacks the object, although it exists.
	isUnmapped bool
}

// ModelImage is an image in the model, with the data of its head and of its snapshots.
type ModelImage struct {
	rbd.Image

	// LacksLayering is true if no point can be taken of the image.
	LacksLayering bool

	name     string
	Head     []ModelObject
	Contents map[uint64][]ModelObject
	Metadata map[string]string
	// labels has the label that each mirror snapshot was taken with, by its ID.
	labels map[uint64]string
	saved  *rbd.Saved
	// parent is the image of which the model has made this clone, and descendants are the clones that a test pretends.
	parent      *ModelImage
	Descendants []string
	mapState    rbd.MapState
	// base is the image with which this one shares the inherited objects. userStates has those of each user snapshot.
	base       *ModelImage
	inherited  []ModelObject
	userStates [][]ModelObject
	// Visits counts the objects that clients have asked for the version of.
	Visits int
	// isOpen is true while the mirror daemon has the image open, and HasClient while another client has.
	isOpen, HasClient bool
	NeedsResync       bool
	// Mapping is the address of the node's client, or is empty. IsOwnerAway is true while a node holds the lock and
	// doesn't answer.
	Mapping     string
	IsOwnerAway bool
	// copiedFallback is a schedule that the mgr doesn't follow yet, and copiedAt is when it was written.
	copiedFallback *rbd.ScheduleItem
	copiedAt       time.Time
	// postponedAt is when the mgr has begun to follow the fallback.
	postponedAt time.Time
	// isStalled is true if its transfers stop halfway.
	isStalled bool
	// received is the ID of the newest snapshot that the peer has received.
	received uint64
	// copied is the number of objects that the current copy has visited, and began its start.
	copied int
	Began  int64
	// dataTime is the time of the newest complete copy, which the daemon reports every 30 s.
	dataTime int64
	reported time.Time
	// RolledBack is the Unix time of a rollback that a test pretends. The model can't roll the data back.
	RolledBack int64
}

// ModelTick is the usual time between two steps of the model's rbd-mirror.
const ModelTick = 500 * time.Millisecond

// newModel returns two mirrored clusters, whose daemons run until the context ends.
func newModel(ctx context.Context) *Model {
	m := &Model{Tick: ModelTick, Stalled: map[string]bool{}}
	m.East, m.West = m.NewSite("east"), m.NewSite("west")
	m.East.Peer, m.West.Peer = m.West, m.East
	go func() {
		for ctx.Err() == nil {
			m.mu.Lock()
			for _, s := range []*ModelSite{m.East, m.West} {
				for _, name := range slices.Sorted(maps.Keys(s.Peer.Images)) {
					s.replay(name)
				}
				s.followRemovals()
				s.emptyTrash()
			}
			tick := m.Tick
			m.mu.Unlock()
			select {
			case <-ctx.Done():
			case <-time.After(tick):
			}
		}
	}()
	return m
}

// NewSite returns an empty cluster without a peer.
func (m *Model) NewSite(name string) *ModelSite {
	return &ModelSite{
		Model: m, name: name, Images: map[string]*ModelImage{}, aliases: map[string]string{}, Available: 1 << 40,
		Omaps: map[string]map[string]string{}, DataPool: "data", deletions: map[string][]rbd.Deletion{},
		Versions: []string{"ceph version 20.2.4 (0a1b2c) tentacle (stable)"},
		Mons:     []string{"v2:192.0.2.1:3300", "v1:192.0.2.1:6789"},
	}
}

// Edit changes the model while its daemons wait.
func (m *Model) Edit(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// Slow implements Link.
func (m *Model) Slow(context.Context) error { m.Edit(func() { m.isSlow = true }); return nil }

// Cut implements Link.
func (m *Model) Cut(context.Context) error {
	m.Edit(func() { m.IsCut, m.cutAt = true, time.Now() })
	return nil
}

// Repair implements Link.
func (m *Model) Repair(context.Context) error {
	m.Edit(func() { m.isSlow, m.IsCut = false, false })
	return nil
}

// TakeDueSnapshots does the work of the mgr's scheduler once. The model doesn't follow schedules by itself, so that a
// test decides which data arrives.
func (m *Model) TakeDueSnapshots() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.IsSchedulerStuck {
		return
	}
	for _, s := range []*ModelSite{m.East, m.West} {
		now := time.Now().Add(s.ClockAhead)
		for name, i := range s.Images {
			if i.IsPrimary() && isScheduleDue(rbd.ScheduleFor(s.Schedules, "pool", name), i, now) {
				s.Snapshot(i, "primary", "primary")
			}
		}
	}
}

func (m *Model) next() uint64 { m.counter++; return m.counter }

// RestartMirror implements Ceph.
func (s *ModelSite) RestartMirror(context.Context) error {
	s.Edit(func() {
		s.Restarts++
		for _, i := range s.Images {
			i.isOpen, i.Report = false, rbd.Report{State: "down+stopped"}
		}
	})
	return nil
}

// StopMirror implements Ceph.
func (s *ModelSite) StopMirror(ctx context.Context) error {
	s.Edit(func() { s.IsMirrorStopped = true })
	return s.RestartMirror(ctx)
}

// StartMirror implements Ceph.
func (s *ModelSite) StartMirror(context.Context) error {
	s.Edit(func() { s.IsMirrorStopped = false })
	return nil
}

// open returns the image that a client gets for a name, or nil.
func (s *ModelSite) open(name string) *ModelImage {
	if target, isAlias := s.aliases[name]; isAlias {
		return s.Images[target]
	}
	if slices.Contains(slices.Collect(maps.Values(s.aliases)), name) {
		return nil
	}
	return s.Images[name]
}

// ReadObjects implements Ceph.
func (s *ModelSite) ReadObjects(_ context.Context, name string) (data Content, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.open(name)
	if i == nil {
		return nil, ErrNoImage
	}
	for _, o := range i.Head {
		data = append(data, o.Label)
	}
	return data, nil
}

// WriteObjects implements Ceph.
func (s *ModelSite) WriteObjects(_ context.Context, name string, changes []*string, isLate bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.open(name)
	if i == nil || slices.Contains(i.Features, "non-primary") && !isLate {
		return errors.New("the image can't be written")
	}
	write := s.writerOf(i)
	for number, label := range changes {
		if label == nil {
			continue
		}
		if err := write(number, *label); err != nil {
			return err
		}
	}
	return nil
}

func (m *Model) object(label string) ModelObject {
	return ModelObject{Label: label, version: m.next(), Modified: time.Now().Unix()}
}

// Create adds an empty image with this number of objects.
func (s *ModelSite) Create(name string, objects int) *ModelImage {
	i := &ModelImage{name: name, Contents: map[uint64][]ModelObject{}, Metadata: map[string]string{}}
	i.labels = map[uint64]string{}
	i.ID, i.Created = strconv.FormatUint(s.next(), 10), time.Now().UTC().Format(time.ANSIC)
	i.Period, i.StripeCount = ObjectSize, 1
	i.mapState = rbd.ValidMap
	i.resize(objects)
	s.Images[name] = i
	return i
}

func (i *ModelImage) resize(objects int) {
	i.Head = append(i.Head, make([]ModelObject, objects)...)[:objects]
	i.Size = int64(objects) * ObjectSize
}

// Snapshot adds a complete mirror snapshot to an image.
func (s *ModelSite) Snapshot(i *ModelImage, kind, state string) *rbd.Snapshot {
	s.takeLock(i)
	taken := rbd.Snapshot{ID: s.next(), Name: ".mirror." + kind + ".x", Size: i.Size}
	taken.Timestamp = time.Now().Add(s.ClockAhead).UTC().Format(time.ANSIC)
	taken.Namespace.State = state
	taken.Namespace.Complete = true
	i.Snapshots = append(i.Snapshots, taken)
	i.IsUnlinked = false
	if i.Contents[taken.ID] = slices.Clone(i.Head); i.SetLabel != "" {
		i.labels[taken.ID] = i.SetLabel
	}
	return &i.Snapshots[len(i.Snapshots)-1]
}

func (s *ModelSite) setPrimary(i *ModelImage, isPrimary bool) {
	i.Mirroring.Primary = isPrimary
	i.Features = volume.Filter(i.Features, func(feature string) bool { return feature != "non-primary" })
	state := "primary"
	if !isPrimary {
		i.Features, state = append(i.Features, "non-primary"), "demoted"
	}
	i.isOpen, i.Report = false, rbd.Report{State: "up+stopped"}
	s.Snapshot(i, "primary", state)
}

// source returns the snapshots of the peer between which the next copy goes. It reports false for a split-brain.
func source(local, remote *ModelImage) (start, end rbd.Snapshot, isRelated bool) {
	complete, hasCopy := local.NewestComplete()
	for _, s := range remote.Snapshots {
		// Ceph doesn't check that the copy of a demotion is complete.
		isDemotion := complete.IsOwn() && s.Namespace.PrimaryID == complete.ID
		switch {
		case hasCopy && (isDemotion || s.ID == complete.Namespace.PrimaryID):
			start = s
		case s.IsOwn() && (!hasCopy || start.ID != 0):
			return start, s, true
		}
	}
	return start, rbd.Snapshot{}, start.ID != 0 || !hasCopy
}

// replay is one step of the mirror daemon for an image.
func (s *ModelSite) replay(name string) {
	local, remote := s.Images[name], s.Peer.Images[name]
	switch {
	case s.IsMirrorStopped:
	case !remote.IsMirrored() && local != nil && local.IsMirrored() && !local.IsPrimary() && !s.IsCut:
		if local.Newest().Namespace.State != "demoted" {
			s.moveToTrash(local)
		}
	case !remote.IsMirrored() || s.Direction == rbd.OnlySends:
	case s.IsCut:
		if local != nil && local.isOpen {
			s.reportProgress(local)
		}
	case local == nil && slices.Contains(s.removed, name):
	case local == nil:
		local = s.Create(name, len(remote.Head))
		local.Mirroring, local.Features = remote.Mirroring, append(slices.Clone(remote.Features), "non-primary")
		local.Mirroring.Primary = false
		if remote.mapState == rbd.AbsentMap {
			local.mapState = rbd.AbsentMap
		}
		if remote.DataPool != "" {
			local.DataPool = s.DataPool
		}
	case local.IsPrimary() || local.Mirroring.GlobalID != remote.Mirroring.GlobalID:
	case local.NeedsResync && remote.IsPrimary():
		s.moveToTrash(local)
	case local.IsHalfCopied() && remote.Contents[local.NewestNonOrphan().Namespace.PrimaryID] != nil:
		local.isOpen = true
		s.copyObjects(local, remote)
		s.reportProgress(local)
	case local.Newest().IsOrphan():
		local.isOpen = false
	default:
		s.beginCopy(local, remote)
	}
}

// followRemovals moves the copies of the images that the peer has deleted to the trash.
func (s *ModelSite) followRemovals() {
	if s.IsMirrorStopped || s.IsCut {
		return
	}
	for _, name := range s.Peer.removed {
		local := s.Images[name]
		if local == nil || local.IsPrimary() {
			continue
		}
		if local.IsHalfCopied() {
			// rbd-mirror skips the objects that are gone, and stops before it removes the previous snapshot.
			local.Snapshots[len(local.Snapshots)-1].Namespace.Complete = true
		}
		s.moveToTrash(local)
	}
	s.Peer.removed = nil
}

func (s *ModelSite) beginCopy(local, remote *ModelImage) {
	start, end, isRelated := source(local, remote)
	switch {
	case end.ID == 0 && !remote.IsPrimary():
		local.isOpen, local.Report = false, rbd.Report{State: rbd.BothDemoted}
		return
	case !isRelated:
		local.isOpen, local.Report = false, rbd.Report{State: "up+error", Description: "split-brain"}
		return
	case end.ID != 0:
		local.resize(len(remote.Contents[end.ID]))
		for _, user := range remote.UserSnapshots {
			if start.ID < user.ID && user.ID < end.ID {
				s.addUserSnapshot(local, user.Name)
			}
		}
		begun := s.Snapshot(local, "non_primary", strings.Replace(end.Namespace.State, "primary", "non-primary", 1))
		begun.Namespace.Complete = false
		begun.Namespace.PrimaryUUID, begun.Namespace.PrimaryID = s.Peer.name, end.ID
		local.copied, local.Began = 0, time.Now().Unix()
	}
	local.isOpen = true
	s.reportProgress(local)
}

// copyObjects writes to the image. The snapshot of the copy already exists, so it keeps the data from before.
func (s *ModelSite) copyObjects(local, remote *ModelImage) {
	start, end, _ := source(local, remote)
	incomplete := local.NewestNonOrphan()
	previous, _ := local.NewestComplete()
	isUserSnapshotCopied := slices.ContainsFunc(local.UserSnapshots,
		func(user rbd.UserSnapshot) bool { return user.ID > previous.ID })
	old := append(slices.Clone(remote.Contents[start.ID]), make([]ModelObject, len(local.Head))...)
	write := s.writerOf(local)
	for budget := 2; local.copied < len(local.Head) && (budget > 0 || !s.isSlow); budget-- {
		if (local.isStalled || s.Stalled[local.name]) && local.copied >= len(local.Head)/2 {
			return
		}
		if wanted := remote.Contents[end.ID][local.copied]; wanted != old[local.copied] {
			// Like rbd-mirror, this doesn't copy that an object was trimmed.
			if wanted != (ModelObject{}) && write(local.copied, wanted.Label) != nil {
				return
			}
			if s.IsFixed || isUserSnapshotCopied {
				local.Contents[incomplete.ID][local.copied] = local.Head[local.copied]
			}
		}
		local.copied++
	}
	if local.copied < len(local.Head) {
		return
	}
	local.receiveMetadata(remote)
	local.SetLabel, remote.received = remote.labels[end.ID], end.ID
	local.dataTime = rbd.ParseTime(end.Timestamp).Unix()
	local.Snapshots = slices.DeleteFunc(local.Snapshots, func(o rbd.Snapshot) bool { return o.ID < incomplete.ID })
	local.Snapshots[0].Namespace.Complete = true
}

func (s *ModelSite) reportProgress(i *ModelImage) {
	if i.Report.State == rbd.Replaying && time.Since(i.reported) < 30*time.Second {
		return
	}
	state := "idle"
	if i.IsHalfCopied() {
		state = "syncing"
	}
	i.reported = time.Now()
	i.Report = rbd.Report{
		State: rbd.Replaying, LastUpdate: i.reported.UTC().Format(time.DateTime),
		Description: fmt.Sprintf(`replaying, {"local_snapshot_timestamp":%d,"replay_state":%q}`, i.dataTime, state),
	}
}

// PromoteByForce holds the lock of the model, except while it waits for the mirror daemon.
func (s *ModelSite) PromoteByForce(ctx context.Context, i *ModelImage, expected rbd.Snapshot) error {
	hasChanged := func() bool {
		last := i.NewestNonOrphan()
		return !last.IsOwn() && (last.ID != expected.ID || last.Namespace.Complete != expected.Namespace.Complete)
	}
	newest := i.Newest()
	complete, hasCopy := i.NewestComplete()
	if !hasCopy || hasChanged() {
		return errors.New("cannot promote")
	}
	// Ceph neither waits nor rolls back for a demotion, and only rolls back the newest snapshot.
	if newest.Namespace.State == "non-primary" {
		s.Snapshot(i, "non_primary", "non-primary")
		for i.isOpen && ctx.Err() == nil {
			s.mu.Unlock()
			time.Sleep(ModelTick)
			s.mu.Lock()
		}
		if ctx.Err() != nil || hasChanged() {
			return errors.New("the promotion was killed")
		}
		if !newest.Namespace.Complete {
			i.Head, i.Size = slices.Clone(i.Contents[complete.ID]), complete.Size
		}
		i.Snapshots = nil
	}
	s.setPrimary(i, true)
	return nil
}
