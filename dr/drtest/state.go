package drtest

import (
	"fmt"
	"iter"
	"strconv"
	"strings"
	"time"
)

// Expected is what a test knew when it recorded a State, by names of its own choice.
type Expected struct {
	Data  map[string]Content
	Times map[string]time.Time
}

// State is everything that the two sites of the model hold at one instant.
//
// Its types don't share a field with those of the product, and what the product has written stays plain text. A state
// therefore still has the old names after somebody has changed them in the product.
type State struct {
	// After describes the last write of the command that was interrupted. It is empty before the first one.
	After    string    `json:"after,omitempty"`
	Time     time.Time `json:"time"`
	Counter  uint64    `json:"counter"`
	IsSlow   bool      `json:"linkIsSlow,omitempty"`
	CutSince time.Time `json:"linkIsCutSince,omitzero"`
	// HasGroups is true after World.WithDefaults.
	HasGroups bool `json:"hasGroups,omitempty"`
	// Legend explains the letters in which the data of an image is spelled, one for each object. A dot stands for an
	// object that doesn't exist, and "ab./256" for 256 objects that repeat those three.
	Legend map[string]storedObject `json:"legend"`
	Sites  map[string]storedSite   `json:"sites"`
	// Data and Times are those of Expected.
	Data  map[string]string    `json:"expectedData"`
	Times map[string]time.Time `json:"expectedTimes,omitempty"`
}

// OmapKeys returns the RADOS object and the key of each record in both sites.
func (state State) OmapKeys() iter.Seq2[string, string] {
	return func(yield func(object, key string) bool) {
		for _, site := range state.Sites {
			for object, omap := range site.Omaps {
				for key := range omap {
					if !yield(object, key) {
						return
					}
				}
			}
		}
	}
}

type storedObject struct {
	Label    string `json:"label"`
	Modified int64  `json:"modified,omitempty"`
}

type storedSite struct {
	IsDown bool `json:"down,omitempty"`
	// Objects are those of Kubernetes, by their kind, namespace and name.
	Objects map[string]map[string]any `json:"kubernetes"`
	// Images are by their IDs, and include those in the trash.
	Images      map[string]storedImage       `json:"images"`
	Trash       []storedTrashEntry           `json:"trash,omitempty"`
	Removed     []string                     `json:"removed,omitempty"`
	Aliases     map[string]string            `json:"aliases,omitempty"`
	Omaps       map[string]map[string]string `json:"omaps"`
	Schedules   []storedSchedule             `json:"schedules,omitempty"`
	DeleteDelay int64                        `json:"deleteDelay"`
	Restarts    uint64                       `json:"mirrorRestarts,omitempty"`
	Blocklist   []string                     `json:"blocklist,omitempty"`
	Versions    []string                     `json:"versions"`
}

type storedTrashEntry struct {
	ImageID    string    `json:"imageID"`
	Moved      time.Time `json:"moved"`
	Expires    time.Time `json:"expires"`
	IsRemoving bool      `json:"removing,omitempty"`
}

type storedSchedule struct {
	Image     string `json:"image"`
	Interval  string `json:"interval"`
	StartTime string `json:"startTime,omitempty"`
}

type storedImage struct {
	Name     string            `json:"name"`
	Created  string            `json:"created"`
	Size     int64             `json:"size"`
	Features []string          `json:"features,omitempty"`
	ParentID string            `json:"parentID,omitempty"`
	Parent   string            `json:"parent,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty"`
	// SetLabel is the label of a set in the metadata, and Labels has those of the snapshots.
	SetLabel string            `json:"setLabel,omitempty"`
	Labels   map[uint64]string `json:"snapshotLabels,omitempty"`
	// Saved is the metadata that the operation "save" writes.
	Saved string `json:"saved,omitempty"`

	Head          string            `json:"head"`
	Contents      map[uint64]string `json:"snapshotData,omitempty"`
	Snapshots     []storedSnapshot  `json:"mirrorSnapshots,omitempty"`
	UserSnapshots map[uint64]string `json:"userSnapshots,omitempty"`

	// GlobalID is empty unless the image is mirrored.
	GlobalID  string       `json:"globalID,omitempty"`
	IsPrimary bool         `json:"primary,omitempty"`
	Replay    storedReplay `json:"replay,omitzero"`
	// Received is the ID of the newest snapshot that the peer has received.
	Received uint64 `json:"received,omitempty"`
}

type storedSnapshot struct {
	ID         uint64 `json:"id"`
	Name       string `json:"name"`
	Size       int64  `json:"size"`
	Taken      string `json:"taken"`
	State      string `json:"state"`
	IsComplete bool   `json:"complete"`
	SourceSite string `json:"sourceSite,omitempty"`
	SourceID   uint64 `json:"sourceID,omitempty"`
}

// storedReplay is what rbd-mirror knows about an image.
type storedReplay struct {
	IsOpen      bool      `json:"open,omitempty"`
	NeedsResync bool      `json:"needsResync,omitempty"`
	Copied      int       `json:"copied,omitempty"`
	Began       int64     `json:"began,omitempty"`
	DataTime    int64     `json:"dataTime,omitempty"`
	Reported    time.Time `json:"reported,omitzero"`
	State       string    `json:"state,omitempty"`
	Description string    `json:"description,omitempty"`
	LastUpdate  string    `json:"lastUpdate,omitempty"`
}

// letters are those that a legend can have.
const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// abbreviate shortens data that repeats itself.
func abbreviate(data string) string {
	for period := 1; period <= len(data)/2; period++ {
		if data[period:] == data[:len(data)-period] {
			return fmt.Sprint(data[:period], "/", len(data))
		}
	}
	return data
}

// expand undoes abbreviate.
func expand(data string) string {
	pattern, count, _ := strings.Cut(data, "/")
	length, err := strconv.Atoi(count)
	if err != nil {
		return data
	}
	return strings.Repeat(pattern, length)[:length]
}
