package drtest

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// ReadRecording returns the states in a file of World.Record, from the first to the last.
func ReadRecording(t testing.TB, file string) (states []State) {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	current := []byte("{}")
	for document := range bytes.SplitSeq(text, []byte("\n"+documentSeparator)) {
		patch, err := yaml.YAMLToJSONStrict(document)
		require.NoError(t, err)
		current, err = jsonpatch.MergePatch(current, patch)
		require.NoError(t, err)
		var state State
		decoder := json.NewDecoder(bytes.NewReader(current))
		decoder.DisallowUnknownFields()
		require.NoError(t, decoder.Decode(&state))
		states = append(states, state)
	}
	return states
}

// Load gives a new world of WithModel a recorded state. It first lets the virtual time pass until that of the state.
// The world takes over the state's maps, so each state can only be loaded once.
func (w *World) Load(state State) Expected {
	w.T.Helper()
	time.Sleep(time.Until(state.Time))
	if state.HasGroups {
		w.WithDefaults()
	}
	m := w.Model
	m.Edit(func() {
		m.counter, m.isSlow, m.IsCut, m.cutAt = state.Counter, state.IsSlow, !state.CutSince.IsZero(), state.CutSince
		state.loadSite(w.East, m.East)
		state.loadSite(w.West, m.West)
	})
	expected := Expected{Data: map[string]Content{}, Times: state.Times}
	for name, data := range state.Data {
		for _, o := range state.objectsOf(data) {
			expected.Data[name] = append(expected.Data[name], o.Label)
		}
	}
	return expected
}

func (state State) objectsOf(data string) []ModelObject {
	objects := []ModelObject{}
	for _, letter := range expand(data) {
		// A dot gets the version zero.
		stored, version := state.Legend[string(letter)], strings.IndexRune(letters, letter)+1
		objects = append(objects, ModelObject{Label: stored.Label, Modified: stored.Modified, version: uint64(version)})
	}
	return objects
}

func (state State) loadSite(s *Site, ceph *ModelSite) {
	stored := state.Sites[s.Name]
	s.IsDown.Store(stored.IsDown)
	for _, o := range s.allObjects() {
		s.Remove(&o)
	}
	for _, fields := range stored.Objects {
		s.Add(&unstructured.Unstructured{Object: fields})
	}

	ceph.removed, ceph.Restarts = stored.Removed, stored.Restarts
	ceph.Blocklist, ceph.Versions = stored.Blocklist, stored.Versions
	ceph.Delay = rbd.DeleteDelay{Seconds: stored.DeleteDelay, IsSet: true}
	maps.Copy(ceph.aliases, stored.Aliases)
	maps.Copy(ceph.Omaps, stored.Omaps)
	for _, schedule := range stored.Schedules {
		_, err := ceph.poolCommand("mirror snapshot schedule add", schedule.Image,
			[]string{schedule.Interval, schedule.StartTime})
		require.NoError(s.T, err)
	}

	images := map[string]*ModelImage{}
	for id, image := range stored.Images {
		images[id] = state.loadImage(s.T, id, image)
	}
	for _, e := range stored.Trash {
		ceph.trash = append(ceph.trash,
			&trashEntry{image: images[e.ImageID], moved: e.Moved, expires: e.Expires, isRemoving: e.IsRemoving})
	}
	for id, i := range images {
		i.parent = images[stored.Images[id].ParentID]
		if !slices.ContainsFunc(stored.Trash, func(e storedTrashEntry) bool { return e.ImageID == id }) {
			ceph.Images[i.name] = i
		}
	}
}

func (state State) loadImage(t testing.TB, id string, stored storedImage) *ModelImage {
	t.Helper()
	replay := stored.Replay
	i := &ModelImage{
		ID: id, name: stored.Name, Created: stored.Created, Size: stored.Size, Features: stored.Features,
		Period: ObjectSize, StripeCount: 1, mapState: rbd.ValidMap,
		Head: state.objectsOf(stored.Head), Contents: map[uint64][]ModelObject{}, Metadata: map[string]string{},
		isOpen: replay.IsOpen, NeedsResync: replay.NeedsResync, copied: replay.Copied, Began: replay.Began,
		dataTime: replay.DataTime, reported: replay.Reported,
		Report:   rbd.Report{State: replay.State, Description: replay.Description, LastUpdate: replay.LastUpdate},
		SetLabel: stored.SetLabel, labels: map[uint64]string{}, received: stored.Received,
	}
	maps.Copy(i.labels, stored.Labels)
	maps.Copy(i.Metadata, stored.Metadata)
	if stored.GlobalID != "" {
		i.Mirroring.State, i.Mirroring.Mode = "enabled", "snapshot"
		i.Mirroring.GlobalID, i.Mirroring.Primary = stored.GlobalID, stored.IsPrimary
	}
	if stored.Parent != "" {
		i.Parent = &rbd.Parent{Pool: "pool", Image: stored.Parent}
	}
	if stored.Saved != "" {
		require.NoError(t, json.Unmarshal([]byte(stored.Saved), &i.saved))
	}
	for snapshot, data := range stored.Contents {
		i.Contents[snapshot] = state.objectsOf(data)
	}
	for _, snapshot := range slices.Sorted(maps.Keys(stored.UserSnapshots)) {
		i.UserSnapshots = append(i.UserSnapshots, rbd.UserSnapshot{ID: snapshot, Name: stored.UserSnapshots[snapshot]})
	}
	for _, s := range stored.Snapshots {
		snapshot := rbd.Snapshot{ID: s.ID, Name: s.Name, Size: s.Size, Timestamp: s.Taken}
		snapshot.Namespace.State, snapshot.Namespace.Complete = s.State, s.IsComplete
		snapshot.Namespace.PrimaryUUID, snapshot.Namespace.PrimaryID = s.SourceSite, s.SourceID
		i.Snapshots = append(i.Snapshots, snapshot)
	}
	return i
}
