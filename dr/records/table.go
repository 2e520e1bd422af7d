package records

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Table is the records of one type in the omap of a RADOS object. A record is stored as JSON, unless it is a string. A
// record that can't be decoded reads as the zero value.
//
// The methods that send requests use the pool of the given side, and return an obstacle.UnreadableError if a read
// fails. They don't lock the volume.
type Table[T any] struct {
	Object string
	// Prefix comes before each key in the omap. It sets apart the tables that share an object.
	Prefix string
}

func (t Table[T]) encode(record T) string {
	if text, isText := any(record).(string); isText {
		return text
	}
	return pvc.Encode(record)
}

func (t Table[T]) decode(text string) (record T, isValid bool) {
	if same, isText := any(text).(T); isText {
		return same, true
	}
	if json.Unmarshal([]byte(text), &record) != nil {
		return *new(T), false
	}
	return record, true
}

// Get reads one record, and returns whether its key exists.
func (t Table[T]) Get(ctx context.Context, s *volume.Side, key string) (record T, exists bool, err error) {
	values, err := s.Pool().Omap(ctx, t.Object, t.Prefix+key)
	_, exists = values[t.Prefix+key]
	return t.Lookup(values, key), exists, s.Cluster.Unreadable("read "+t.Object+" of pool "+s.PoolName, err)
}

// List reads all records that can be decoded, by their keys.
func (t Table[T]) List(ctx context.Context, s *volume.Side) (map[string]T, error) {
	stored, err := ReadOmap(ctx, s, t.Object)
	return t.All(stored), err
}

// Put writes one record.
func (t Table[T]) Put(ctx context.Context, s *volume.Side, key string, record T) error {
	return s.Pool().SetOmap(ctx, t.Object, map[string]string{t.Prefix + key: t.encode(record)})
}

// Delete removes one record, if it exists.
func (t Table[T]) Delete(ctx context.Context, s *volume.Side, key string) error {
	return s.Pool().SetOmap(ctx, t.Object, map[string]string{t.Prefix + key: ""})
}

// Lookup returns a record from an omap that has been read, or the zero value.
func (t Table[T]) Lookup(stored Omap, key string) T {
	text, exists := stored[t.Prefix+key]
	if !exists {
		return *new(T)
	}
	record, _ := t.decode(text)
	return record
}

// All is like List, for an omap that has been read.
func (t Table[T]) All(stored Omap) map[string]T {
	found := map[string]T{}
	for key, text := range t.Part(stored) {
		if record, isValid := t.decode(text); isValid {
			found[strings.TrimPrefix(key, t.Prefix)] = record
		}
	}
	return found
}

// Part returns the entries of an omap whose keys have the table's prefix.
func (t Table[T]) Part(stored Omap) Omap {
	found := Omap{}
	for key, text := range stored {
		if strings.HasPrefix(key, t.Prefix) {
			found[key] = text
		}
	}
	return found
}

// Set adds a record to an omap in memory. UpdateOmap writes the result.
func (t Table[T]) Set(wanted Omap, key string, record T) { wanted[t.Prefix+key] = t.encode(record) }
