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
	"testing"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// model is two Ceph clusters that mirror the pool "pool", in virtual time. The tests that use withEachCeph compare it
// with real Ceph. model_toolbox_test.go has its commands.
type model struct {
	mu            sync.Mutex
	east, west    *modelSite
	isSlow, isCut bool
	cutAt         time.Time
	// isFixed selects a Ceph that doesn't exist yet, whose snapshots get the data that is copied for them.
	isFixed bool
	// isSchedulerStuck keeps takeDueSnapshots from doing anything.
	isSchedulerStuck bool
	// counter gives IDs and versions.
	counter uint64
}

type modelSite struct {
	*model

	name   string
	peer   *modelSite
	images map[string]*modelImage
	// trash is the queue of the mirror daemon. It can have entries whose images are gone.
	trash []*trashEntry
	// removed has the names of the images that an admin has deleted, and deletions those that the admin has moved to
	// the trash, by name.
	removed   []string
	deletions map[string][]rbd.Deletion
	// aliases has the image behind each name of Hide.
	aliases   map[string]string
	schedules []rbd.Schedule
	omaps     map[string]map[string]string
	// dataPool is the one that a copy gets if its original has one.
	dataPool  string
	delay     rbd.DeleteDelay
	available int64
	capacity  int64
	// direction is that of the peer of the pool. It is empty for both.
	direction string
	isClosed  bool
	// access is what the peer can do here. It is nil for the state after connect.
	access *rbd.PeerAccess
	// transport has no daemons by default, so nothing is sent in clear text.
	transport rbd.Transport
	// versions are those of the daemons and, last, that of the script's container. missing is what that lacks.
	versions, missing []string
	// clockAhead is how far the clock of the site is ahead.
	clockAhead time.Duration
	// restarts counts those of the mirror daemon.
	restarts uint64
	// blocklist has the addresses of the clients that have been shut out.
	blocklist []string
	// isMirrorStopped is true while the site has no mirror daemon.
	isMirrorStopped bool
	// hasOldLibrary is true if the script can't take sets.
	hasOldLibrary bool
}

type object struct {
	label    string
	version  uint64
	modified int64
	// isUnmapped is true if the object map lacks the object, although it exists.
	isUnmapped bool
}

type modelImage struct {
	rbd.Image

	name     string
	head     []object
	contents map[uint64][]object
	metadata map[string]string
	saved    *rbd.Saved
	// parent is the image of which the model has made this clone, and descendants are the clones that a test pretends.
	parent      *modelImage
	descendants []string
	mapState    rbd.MapState
	// visits counts the objects that clients have asked for the version of.
	visits int
	// isOpen is true while the mirror daemon has the image open, and hasClient while another client has.
	isOpen, hasClient bool
	needsResync       bool
	// copied is the number of objects that the current copy has visited, and began its start.
	copied int
	began  int64
	// dataTime is the time of the newest complete copy, which the daemon reports every 30 s.
	dataTime int64
	reported time.Time
	// rolledBack is the Unix time of a rollback that a test pretends. The model can't roll the data back.
	rolledBack int64
}

const modelTick = 500 * time.Millisecond

func startModel(t *testing.T, isFixed bool) *model {
	t.Helper()
	m := &model{isFixed: isFixed}
	m.east, m.west = m.newSite("east"), m.newSite("west")
	m.east.peer, m.west.peer = m.west, m.east
	go func() {
		for t.Context().Err() == nil {
			m.mu.Lock()
			for _, s := range []*modelSite{m.east, m.west} {
				for _, name := range slices.Sorted(maps.Keys(s.peer.images)) {
					s.replay(name)
				}
				s.followRemovals()
				s.emptyTrash()
			}
			m.mu.Unlock()
			select {
			case <-t.Context().Done():
			case <-time.After(modelTick):
			}
		}
	}()
	return m
}

func (m *model) newSite(name string) *modelSite {
	return &modelSite{
		model: m, name: name, images: map[string]*modelImage{}, aliases: map[string]string{}, available: 1 << 40,
		omaps: map[string]map[string]string{}, dataPool: "data", deletions: map[string][]rbd.Deletion{},
		versions: []string{"ceph version 20.2.4 (0a1b2c) tentacle (stable)"},
	}
}

// edit changes the model while its daemons wait.
func (m *model) edit(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

func (m *model) Slow(context.Context) error { m.edit(func() { m.isSlow = true }); return nil }

func (m *model) Cut(context.Context) error {
	m.edit(func() { m.isCut, m.cutAt = true, time.Now() })
	return nil
}

func (m *model) Repair(context.Context) error {
	m.edit(func() { m.isSlow, m.isCut = false, false })
	return nil
}

// takeDueSnapshots does the work of the mgr's scheduler once. The model doesn't follow schedules by itself, so that a
// test decides which data arrives.
func (m *model) takeDueSnapshots() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isSchedulerStuck {
		return
	}
	for _, s := range []*modelSite{m.east, m.west} {
		for name, i := range s.images {
			every := rbd.ScheduleFor(s.schedules, "pool", name).Interval().Duration()
			if i.IsPrimary() && every > 0 && time.Since(rbd.ParseTime(i.Newest().Timestamp)) > every {
				s.snapshot(i, "primary", "primary")
			}
		}
	}
}

func (m *model) next() uint64 { m.counter++; return m.counter }

func (s *modelSite) RestartMirror(context.Context) error {
	s.edit(func() {
		s.restarts++
		for _, i := range s.images {
			i.isOpen, i.Report = false, rbd.Report{State: "down+stopped"}
		}
	})
	return nil
}

func (s *modelSite) StopMirror(ctx context.Context) error {
	s.edit(func() { s.isMirrorStopped = true })
	return s.RestartMirror(ctx)
}

func (s *modelSite) StartMirror(context.Context) error {
	s.edit(func() { s.isMirrorStopped = false })
	return nil
}

// open returns the image that a client gets for a name, or nil.
func (s *modelSite) open(name string) *modelImage {
	if target, isAlias := s.aliases[name]; isAlias {
		return s.images[target]
	}
	if slices.Contains(slices.Collect(maps.Values(s.aliases)), name) {
		return nil
	}
	return s.images[name]
}

func (s *modelSite) Read(_ context.Context, name string) (data content, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.open(name)
	if i == nil {
		return nil, errNoImage
	}
	for _, o := range i.head {
		data = append(data, o.label)
	}
	return data, nil
}

func (s *modelSite) Write(_ context.Context, name string, changes []*string, isLate bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.open(name)
	if i == nil || slices.Contains(i.Features, "non-primary") && !isLate {
		return errors.New("the image can't be written")
	}
	for number, label := range changes {
		if label != nil {
			i.head[number] = s.object(*label)
		}
	}
	return nil
}

func (m *model) object(label string) object {
	return object{label: label, version: m.next(), modified: time.Now().Unix()}
}

func (s *modelSite) create(name string, objects int) *modelImage {
	i := &modelImage{name: name, contents: map[uint64][]object{}, metadata: map[string]string{}}
	i.ID, i.Created = strconv.FormatUint(s.next(), 10), time.Now().UTC().Format(time.ANSIC)
	i.Period, i.StripeCount = objectSize, 1
	i.mapState = rbd.ValidMap
	i.resize(objects)
	s.images[name] = i
	return i
}

func (i *modelImage) resize(objects int) {
	i.head = append(i.head, make([]object, objects)...)[:objects]
	i.Size = int64(objects) * objectSize
}

func (s *modelSite) snapshot(i *modelImage, kind, state string) *rbd.Snapshot {
	taken := rbd.Snapshot{ID: s.next(), Name: ".mirror." + kind + ".x", Size: i.Size}
	taken.Timestamp = time.Now().Add(s.clockAhead).UTC().Format(time.ANSIC)
	taken.Namespace.State = state
	taken.Namespace.Complete = true
	i.Snapshots = append(i.Snapshots, taken)
	i.IsUnlinked = false
	i.contents[taken.ID] = slices.Clone(i.head)
	return &i.Snapshots[len(i.Snapshots)-1]
}

func (s *modelSite) takeSet(members []rbd.SetMember) (rbd.TakenSet, error) {
	taken := rbd.TakenSet{Time: time.Now().Add(s.clockAhead).Unix()}
	for _, member := range members {
		i := s.open(member.Image)
		if i == nil || !i.IsPrimary() {
			return taken, errNoImage
		}
		id := s.snapshot(i, "primary", "primary").ID
		taken.Snapshots = append(taken.Snapshots, rbd.SetSnapshot{ID: id, Size: i.Size})
	}
	return taken, nil
}

func (s *modelSite) setPrimary(i *modelImage, isPrimary bool) {
	i.Mirroring.Primary = isPrimary
	i.Features = volume.Filter(i.Features, func(feature string) bool { return feature != "non-primary" })
	state := "primary"
	if !isPrimary {
		i.Features, state = append(i.Features, "non-primary"), "demoted"
	}
	i.isOpen, i.Report = false, rbd.Report{State: "up+stopped"}
	s.snapshot(i, "primary", state)
}

// source returns the snapshots of the peer between which the next copy goes. It reports false for a split-brain.
func source(local, remote *modelImage) (start, end rbd.Snapshot, isRelated bool) {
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
func (s *modelSite) replay(name string) {
	local, remote := s.images[name], s.peer.images[name]
	switch {
	case s.isMirrorStopped:
	case !remote.IsMirrored() && local != nil && local.IsMirrored() && !local.IsPrimary() && !s.isCut:
		if local.Newest().Namespace.State != "demoted" {
			s.moveToTrash(local)
		}
	case !remote.IsMirrored() || s.direction == rbd.OnlySends:
	case s.isCut:
		if local != nil && local.isOpen {
			s.reportProgress(local)
		}
	case local == nil && slices.Contains(s.removed, name):
	case local == nil:
		local = s.create(name, len(remote.head))
		local.Mirroring, local.Features = remote.Mirroring, append(slices.Clone(remote.Features), "non-primary")
		local.Mirroring.Primary = false
		if remote.mapState == rbd.AbsentMap {
			local.mapState = rbd.AbsentMap
		}
		if remote.DataPool != "" {
			local.DataPool = s.dataPool
		}
	case local.IsPrimary() || local.Mirroring.GlobalID != remote.Mirroring.GlobalID:
	case local.needsResync && remote.IsPrimary():
		s.moveToTrash(local)
	case local.IsHalfCopied() && remote.contents[local.NewestNonOrphan().Namespace.PrimaryID] != nil:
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
func (s *modelSite) followRemovals() {
	if s.isMirrorStopped || s.isCut {
		return
	}
	for _, name := range s.peer.removed {
		local := s.images[name]
		if local == nil || local.IsPrimary() {
			continue
		}
		if local.IsHalfCopied() {
			// rbd-mirror skips the objects that are gone, and stops before it removes the previous snapshot.
			local.Snapshots[len(local.Snapshots)-1].Namespace.Complete = true
		}
		s.moveToTrash(local)
	}
	s.peer.removed = nil
}

func (s *modelSite) beginCopy(local, remote *modelImage) {
	start, end, isRelated := source(local, remote)
	switch {
	case end.ID == 0 && !remote.IsPrimary():
		local.isOpen, local.Report = false, rbd.Report{State: rbd.BothDemoted}
		return
	case !isRelated:
		local.isOpen, local.Report = false, rbd.Report{State: "up+error", Description: "split-brain"}
		return
	case end.ID != 0:
		local.resize(len(remote.contents[end.ID]))
		for _, user := range remote.UserSnapshots {
			if start.ID < user.ID && user.ID < end.ID {
				local.UserSnapshots = append(local.UserSnapshots, rbd.UserSnapshot{ID: s.next(), Name: user.Name})
			}
		}
		begun := s.snapshot(local, "non_primary", strings.Replace(end.Namespace.State, "primary", "non-primary", 1))
		begun.Namespace.Complete = false
		begun.Namespace.PrimaryUUID, begun.Namespace.PrimaryID = s.peer.name, end.ID
		local.copied, local.began = 0, time.Now().Unix()
	}
	local.isOpen = true
	s.reportProgress(local)
}

// copyObjects writes to the image. The snapshot of the copy already exists, so it keeps the data from before.
func (s *modelSite) copyObjects(local, remote *modelImage) {
	start, end, _ := source(local, remote)
	incomplete := local.NewestNonOrphan()
	previous, _ := local.NewestComplete()
	isUserSnapshotCopied := slices.ContainsFunc(local.UserSnapshots,
		func(user rbd.UserSnapshot) bool { return user.ID > previous.ID })
	old := append(slices.Clone(remote.contents[start.ID]), make([]object, len(local.head))...)
	for budget := 2; local.copied < len(local.head) && (budget > 0 || !s.isSlow); budget-- {
		if wanted := remote.contents[end.ID][local.copied]; wanted != old[local.copied] {
			// Like rbd-mirror, this doesn't copy that an object was trimmed.
			if wanted != (object{}) {
				local.head[local.copied] = s.object(wanted.label)
			}
			if s.isFixed || isUserSnapshotCopied {
				local.contents[incomplete.ID][local.copied] = local.head[local.copied]
			}
		}
		local.copied++
	}
	if local.copied < len(local.head) {
		return
	}
	local.receiveMetadata(remote)
	local.dataTime = rbd.ParseTime(end.Timestamp).Unix()
	local.Snapshots = slices.DeleteFunc(local.Snapshots, func(o rbd.Snapshot) bool { return o.ID < incomplete.ID })
	local.Snapshots[0].Namespace.Complete = true
}

func (s *modelSite) reportProgress(i *modelImage) {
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

// promoteByForce holds the lock of the model, except while it waits for the mirror daemon.
func (s *modelSite) promoteByForce(ctx context.Context, i *modelImage, expected rbd.Snapshot) error {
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
		s.snapshot(i, "non_primary", "non-primary")
		for i.isOpen && ctx.Err() == nil {
			s.mu.Unlock()
			time.Sleep(modelTick)
			s.mu.Lock()
		}
		if ctx.Err() != nil || hasChanged() {
			return errors.New("the promotion was killed")
		}
		if !newest.Namespace.Complete {
			i.head, i.Size = slices.Clone(i.contents[complete.ID]), complete.Size
		}
		i.Snapshots = nil
	}
	s.setPrimary(i, true)
	return nil
}
