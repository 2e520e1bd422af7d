package store

import "github.com/rook-clusterset/rook-clusterset/api/v1alpha1"

// SetMigrationStatus sets the state of the migration in a namespace, which the next write of the status publishes.
func (s *Store) SetMigrationStatus(namespace string, status v1alpha1.MigrationStatus) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.migrations[namespace] != status {
		s.migrations[namespace] = status
		s.Notify(namespace)
	}
}

// MigrationStatus returns what SetMigrationStatus has set, or nil if this leader has not looked at the migration yet.
func (s *Store) MigrationStatus(namespace string) *v1alpha1.MigrationStatus {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if status, known := s.migrations[namespace]; known {
		return &status
	}
	return nil
}
