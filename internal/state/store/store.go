// Package store persists rook-clusterset's own state in the status of CephClusterAddresses objects. It doesn't read
// Rook's objects, which package view does, and it doesn't decide what the state should be.
//
// The leader works on a copy in memory, which can be ahead of the stored status. The other replicas and the commands
// read the stored status.
package store

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

// Options configure a Store.
type Options struct {
	// Cached reads from the caches, and Live from the API server.
	Cached, Live client.Reader
	// Writer can be nil for a Store that is only read.
	Writer    kube.Writer
	Installed kube.Installed
	// WriteInterval is the minimum time between two writes of the leader in one namespace. The API server sends the
	// whole object to every watcher after each write.
	WriteInterval time.Duration
}

// Store reads and writes the state of all namespaces. It is safe for concurrent use.
type Store struct {
	cached kube.Reader
	live   client.Reader
	writer kube.Writer
	writes *kube.Limiters

	mu sync.RWMutex
	// leadership is closed when this process stops leading. It is nil if the process never led.
	leadership <-chan struct{}
	// These maps are keyed by namespace.
	leaderRecords map[string]leaderRecords
	storedRecords map[string]storedRecords
	denials       map[string]map[string]inventory.Denial
	migrations    map[string]v1alpha1.MigrationStatus
	rookMemory    map[string]monlist.RookMemory

	changes changes
}

// New returns a Store.
func New(o Options) *Store {
	return &Store{
		cached:        kube.Reader{Objects: o.Cached, Installed: o.Installed},
		live:          o.Live,
		writer:        o.Writer,
		writes:        kube.NewLimiters(o.WriteInterval),
		leaderRecords: map[string]leaderRecords{},
		storedRecords: map[string]storedRecords{},
		denials:       map[string]map[string]inventory.Denial{},
		migrations:    map[string]v1alpha1.MigrationStatus{},
		rookMemory:    map[string]monlist.RookMemory{},
	}
}

// Kind describes how the caches watch CephClusterAddresses. They hold unstructured objects, because a single status
// that can't be decoded would stop a typed informer for all namespaces, and the leader could then never overwrite it.
func Kind() kube.Kind {
	return kube.Kind{
		GroupKind: v1alpha1.AddressesKind.GroupKind(),
		Plural:    v1alpha1.AddressesResource,
		Versions:  []string{v1alpha1.AddressesKind.Version},
		Own:       true,
		Keep:      kube.KeepFields([]string{"status"}, []string{"metadata", "managedFields"}),
	}
}

// IsInstalled returns whether the CRD of CephClusterAddresses is installed.
func (s *Store) IsInstalled() bool {
	_, installed := s.cached.Installed.InstalledAs(v1alpha1.AddressesKind.GroupKind())
	return installed
}

// Lead switches the Store to the leader's in-memory state until the context ends. Everything that only runs on the
// leader must call it first.
func (s *Store) Lead(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leadership = ctx.Done()
}

func (s *Store) isLeader() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	select {
	case <-s.leadership:
		return false
	default:
		return s.leadership != nil
	}
}

// WaitForWrite blocks until the rate limit allows the leader to write the namespace's status again. It returns an error
// if the context ends first.
func (s *Store) WaitForWrite(ctx context.Context, namespace string) error {
	return s.writes.Wait(ctx, namespace)
}

// NamespaceUID returns the UID of a namespace, or "" if it does not exist.
func (s *Store) NamespaceUID(ctx context.Context, namespace string) (types.UID, error) {
	for _, reader := range []client.Reader{s.cached.Objects, s.live} {
		found, err := kube.Get(ctx, reader, "", namespace, "Namespace", &corev1.Namespace{})
		if err != nil {
			return "", err
		}
		if found != nil {
			return found.UID, nil
		}
	}
	return "", nil
}
