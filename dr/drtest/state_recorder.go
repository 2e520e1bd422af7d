package drtest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

const documentSeparator = "---\n"

// recorder collects the documents of a recording. The first one is a State, and each other one is a JSON merge patch
// that leads to the next State.
type recorder struct {
	*World

	expected Expected

	mu        sync.Mutex
	legend    []storedObject
	last      []byte
	documents [][]byte
}

// Record writes the present state of the model and of both API servers to a file. Unless the action is nil, it then
// runs the action, and adds the state that a kill would leave after each of its writes.
func (w *World) Record(file string, expected Expected, do Action) {
	w.T.Helper()
	r := &recorder{World: w, expected: expected}
	r.add("")
	if do != nil {
		c := w.Command()
		c.AfterWrite = func() {
			c.Mu.Lock()
			write := fmt.Sprintf("write %d, %s", len(c.Written), c.Written[len(c.Written)-1])
			c.Mu.Unlock()
			r.add(write)
		}
		c.Must(do)
	}
	require.NoError(w.T, os.WriteFile(file, bytes.Join(r.documents, []byte(documentSeparator)), 0o600))
}

func (r *recorder) add(after string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	state := r.encodeState(after)
	document := state
	var err error
	if r.last != nil {
		document, err = jsonpatch.CreateMergePatch(r.last, state)
		require.NoError(r.T, err)
	}
	document, err = yaml.JSONToYAML(document)
	require.NoError(r.T, err)
	r.last, r.documents = state, append(r.documents, document)
}

// encodeState returns JSON, because a State would share its maps with the model.
func (r *recorder) encodeState(after string) []byte {
	m := r.Model
	m.mu.Lock()
	defer m.mu.Unlock()
	state := State{
		After: after, Time: time.Now().UTC(), Counter: m.counter, IsSlow: m.isSlow, HasGroups: r.hasGroups.Load(),
		Sites:  map[string]storedSite{"east": r.storeSite(r.East, m.East), "west": r.storeSite(r.West, m.West)},
		Legend: map[string]storedObject{}, Data: map[string]string{}, Times: r.expected.Times,
	}
	if m.IsCut {
		state.CutSince = m.cutAt.UTC()
	}
	for name, data := range r.expected.Data {
		state.Data[name] = r.spellLabels(data)
	}
	for number, o := range r.legend {
		state.Legend[letters[number:number+1]] = o
	}
	text, err := json.Marshal(state)
	require.NoError(r.T, err)
	return text
}

// spell leaves out the versions of the objects. Two objects with the same data and time become the same version.
func (r *recorder) spell(objects []ModelObject) string {
	data := bytes.Repeat([]byte("."), len(objects))
	for number, o := range objects {
		if o == (ModelObject{}) {
			continue
		}
		stored := storedObject{o.Label, o.Modified}
		if !slices.Contains(r.legend, stored) {
			r.legend = append(r.legend, stored)
		}
		data[number] = letters[slices.Index(r.legend, stored)]
	}
	return abbreviate(string(data))
}

// spellLabels uses the first letter that has each label.
func (r *recorder) spellLabels(labels Content) string {
	data := bytes.Repeat([]byte("."), len(labels))
	for number, label := range labels {
		if label != "" {
			data[number] = letters[slices.IndexFunc(r.legend, func(o storedObject) bool { return o.Label == label })]
		}
	}
	return abbreviate(string(data))
}

func (r *recorder) storeSite(s *Site, ceph *ModelSite) storedSite {
	stored := storedSite{
		IsDown: s.IsDown.Load(), Objects: map[string]map[string]any{}, Images: map[string]storedImage{},
		Removed: ceph.removed, Aliases: ceph.aliases, Omaps: ceph.Omaps, DeleteDelay: ceph.Delay.Seconds,
		Restarts: ceph.Restarts, Blocklist: ceph.Blocklist, Versions: ceph.Versions,
	}
	for _, o := range s.allObjects() {
		o.SetResourceVersion("")
		stored.Objects[o.GetKind()+" "+strings.TrimPrefix(o.GetNamespace()+"/"+o.GetName(), "/")] = o.Object
	}
	for _, name := range slices.Sorted(maps.Keys(ceph.Images)) {
		stored.Images[ceph.Images[name].ID] = r.storeImage(ceph.Images[name])
	}
	for _, e := range ceph.trash {
		entry := storedTrashEntry{Moved: e.moved.UTC(), Expires: e.expires.UTC(), IsRemoving: e.isRemoving}
		if e.image != nil {
			entry.ImageID, stored.Images[e.image.ID] = e.image.ID, r.storeImage(e.image)
		}
		stored.Trash = append(stored.Trash, entry)
	}
	for _, schedule := range ceph.Schedules {
		for _, item := range schedule.Items {
			stored.Schedules = append(stored.Schedules, storedSchedule{schedule.Image, item.Interval, item.StartTime})
		}
	}
	return stored
}

func (r *recorder) storeImage(i *ModelImage) storedImage {
	stored := storedImage{
		Name: i.name, Created: i.Created, Size: i.Size, Features: i.Features, Metadata: i.Metadata,
		SetLabel: i.SetLabel, Labels: maps.Clone(i.labels),
		Head: r.spell(i.Head), Contents: map[uint64]string{}, UserSnapshots: map[uint64]string{},
		GlobalID: i.Mirroring.GlobalID, IsPrimary: i.Mirroring.Primary, Received: i.received,
		Replay: storedReplay{
			IsOpen: i.isOpen, NeedsResync: i.NeedsResync, Copied: i.copied, Began: i.Began, DataTime: i.dataTime,
			Reported: i.reported.UTC(), State: i.Report.State, Description: i.Report.Description,
			LastUpdate: i.Report.LastUpdate,
		},
	}
	if i.parent != nil {
		stored.ParentID = i.parent.ID
	}
	if i.Parent != nil {
		stored.Parent = i.Parent.Image
	}
	if i.saved != nil {
		stored.Saved = Encode(i.saved)
	}
	for _, id := range slices.Sorted(maps.Keys(i.Contents)) {
		stored.Contents[id] = r.spell(i.Contents[id])
	}
	for _, s := range i.UserSnapshots {
		stored.UserSnapshots[s.ID] = s.Name
	}
	for _, s := range i.Snapshots {
		stored.Snapshots = append(stored.Snapshots, storedSnapshot{
			ID: s.ID, Name: s.Name, Size: s.Size, Taken: s.Timestamp, State: s.Namespace.State,
			IsComplete: s.Namespace.Complete, SourceSite: s.Namespace.PrimaryUUID, SourceID: s.Namespace.PrimaryID,
		})
	}
	return stored
}

// allObjects returns the objects of every kind that the site's API server knows.
func (s *Site) allObjects() (found []unstructured.Unstructured) {
	s.T.Helper()
	known := s.Admin.Scheme().AllKnownTypes()
	for kind := range known {
		item := kind.GroupVersion().WithKind(strings.TrimSuffix(kind.Kind, "List"))
		isDiscovery := strings.HasPrefix(kind.Kind, "API")
		if item == kind || known[item] == nil || isDiscovery {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		require.NoError(s.T, s.Admin.List(s.T.Context(), list))
		found = append(found, list.Items...)
	}
	return found
}
