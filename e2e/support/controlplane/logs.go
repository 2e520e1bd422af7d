package controlplane

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// logsVariable is the directory for logs of failed tests.
const logsVariable = "ROOK_CLUSTERSET_LOGS"

// EndedReplicas returns an error for each replica that ended without Stop. It returns each only once.
func (p *Plane) EndedReplicas() []error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []error
	for _, r := range p.replicas {
		if r.reported {
			continue
		}
		if err := r.process.EndedByItself(); err != nil {
			r.reported = true
			all = append(all, err)
		}
	}
	return all
}

// KeepLogs copies the logs of all replicas, including ended ones, to a directory with the given name, and returns its
// path.
func (p *Plane) KeepLogs(name string) (string, error) {
	base := cmp.Or(os.Getenv(logsVariable),
		filepath.Join(os.TempDir(), "rook-clusterset-logs-"+strconv.Itoa(os.Getpid())))
	dir, err := filepath.Abs(filepath.Join(base, name))
	if err != nil {
		return "", fmt.Errorf("keep logs in %s: %w", base, err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("keep logs: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.replicas {
		text, err := os.ReadFile(r.process.Log())
		if err != nil {
			return "", fmt.Errorf("keep the log of %s: %w", r.name, err)
		}
		if err := os.WriteFile(filepath.Join(dir, r.name+".log"), text, 0o600); err != nil {
			return "", fmt.Errorf("keep the log of %s: %w", r.name, err)
		}
	}
	return dir, nil
}
