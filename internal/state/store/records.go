package store

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// leaderRecords are the leader's records of one namespace, by the names of the daemons' objects.
type leaderRecords struct {
	// namespaceUID reveals when the namespace was deleted and recreated, in which case the records no longer apply.
	namespaceUID types.UID
	// objectUID is the UID of the CephClusterAddresses that the leader last wrote to, or empty.
	objectUID types.UID
	byName    map[string]inventory.Record
}

// storedRecords caches the records that were decoded from one namespace's CephClusterAddresses objects.
type storedRecords struct {
	from   []objectVersion
	byName map[string]inventory.Record
}

type objectVersion struct {
	uid             types.UID
	resourceVersion string
}

// SetRecord replaces a daemon's record, but keeps the fields that SetMigration sets. An empty record deletes the whole
// record, including those fields. Only the leader may call it.
func (s *Store) SetRecord(ctx context.Context, daemon rook.Daemon, record inventory.Record) error {
	return s.changeRecord(ctx, daemon, func(r *inventory.Record) {
		if record != (inventory.Record{}) {
			record.Migration = r.Migration
			record.Asked = r.Asked
		}
		*r = record
	})
}

// SetMigration sets the progress of the migration of a daemon. Only the leader may call it.
func (s *Store) SetMigration(
	ctx context.Context, daemon rook.Daemon, migration inventory.Migration, asked inventory.AddressChange,
) error {
	return s.changeRecord(ctx, daemon, func(r *inventory.Record) {
		r.Migration = migration
		r.Asked = asked
	})
}

// NoteObject remembers which CephClusterAddresses stores the records of its namespace. If the object has been
// recreated, NoteObject forgets the failed migration attempts, so that an admin can delete the object to have them
// retried. Otherwise the leader would just write them back from memory.
func (s *Store) NoteObject(object Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	records, isLoaded := s.leaderRecords[object.Namespace]
	if !isLoaded || records.objectUID == object.UID {
		return
	}
	isReplaced := records.objectUID != ""
	records.objectUID = object.UID
	s.leaderRecords[object.Namespace] = records
	if !isReplaced {
		return
	}
	for name, record := range records.byName {
		if record.Migration.Failed > 0 && !record.Migration.UnderWay() {
			record.Migration = inventory.Migration{}
			records.byName[name] = record
			s.Notify(object.Namespace)
		}
	}
}

func (s *Store) changeRecord(ctx context.Context, daemon rook.Daemon, change func(*inventory.Record)) error {
	if err := s.loadRecords(ctx, daemon.Namespace); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	records := s.leaderRecords[daemon.Namespace].byName
	name := daemon.Name()
	record := records[name]
	change(&record)
	if record == records[name] {
		return nil
	}
	records[name] = record
	if record == (inventory.Record{}) {
		delete(records, name)
	}
	s.Notify(daemon.Namespace)
	return nil
}

// loadRecords loads a namespace's records into the leader's memory, unless they are already there. It reads from the
// API server, because the previous leader's last writes may not have reached the cache.
func (s *Store) loadRecords(ctx context.Context, namespace string) error {
	cached, err := kube.Get(ctx, s.cached.Objects, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return err
	}
	var uid types.UID
	if cached != nil {
		uid = cached.UID
	}
	isLoaded := func() bool {
		records, exists := s.leaderRecords[namespace]
		isSameNamespace := cached == nil || records.namespaceUID == uid
		return exists && isSameNamespace
	}
	s.mu.RLock()
	loaded := isLoaded()
	s.mu.RUnlock()
	if loaded {
		return nil
	}
	objects, err := s.LatestObjects(ctx, namespace)
	if err != nil {
		return err
	}
	stored, err := s.recordsIn(ctx, namespace, objects)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !isLoaded() {
		s.leaderRecords[namespace] = leaderRecords{namespaceUID: uid, byName: stored}
	}
	return nil
}

// recordsIn returns the records in the objects. It skips a status that was written for an earlier namespace of the same
// name, which can happen when a backup is restored.
func (s *Store) recordsIn(
	ctx context.Context, namespace string, objects []Object,
) (map[string]inventory.Record, error) {
	all := map[string]inventory.Record{}
	if len(objects) == 0 {
		return all, nil
	}
	uid, err := s.NamespaceUID(ctx, namespace)
	if err != nil {
		return nil, err
	}
	for i := range objects {
		if objects[i].Status.NamespaceUID == uid {
			maps.Copy(all, RecordsOf(objects[i].Status))
		}
	}
	return all, nil
}

// WithRecords calls read with the records of a namespace, by the names of the daemons' objects. read must not change or
// keep the map, and must not use the Store.
func (s *Store) WithRecords(ctx context.Context, namespace string, read func(map[string]inventory.Record)) error {
	if s.isLeader() && s.loadRecords(ctx, namespace) == nil {
		s.mu.RLock()
		defer s.mu.RUnlock()
		read(s.leaderRecords[namespace].byName)
		return nil
	}
	stored, err := s.readRecords(ctx, namespace)
	read(stored)
	return err
}

// Record returns the record of a daemon, or an empty one.
func (s *Store) Record(ctx context.Context, namespace, name string) (record inventory.Record, err error) {
	err = s.WithRecords(ctx, namespace, func(records map[string]inventory.Record) { record = records[name] })
	return record, err
}

// readRecords returns the stored records from the cache. It decodes each version of the objects once.
func (s *Store) readRecords(ctx context.Context, namespace string) (map[string]inventory.Record, error) {
	found, err := s.cached.List(ctx, v1alpha1.AddressesKind.GroupKind(), client.InNamespace(namespace))
	if err != nil {
		return nil, err
	}
	var versions []objectVersion
	for i := range found {
		versions = append(versions, objectVersion{found[i].GetUID(), found[i].GetResourceVersion()})
	}
	s.mu.RLock()
	known := s.storedRecords[namespace]
	s.mu.RUnlock()
	if slices.Equal(known.from, versions) {
		return known.byName, nil
	}
	stored, err := s.recordsIn(ctx, namespace, decodeAll(found))
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.storedRecords[namespace] = storedRecords{from: versions, byName: stored}
	return stored, nil
}
