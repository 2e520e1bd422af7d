package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"
)

// Group has processes that end together.
type Group struct {
	mu  sync.Mutex
	all []*Process
}

// Start starts a process of the group.
func (g *Group) Start(dir, name, program string, env []string, args ...string) (*Process, error) {
	r, err := Start(dir, name, program, env, args...)
	if err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.all = append(g.all, r)
	return r, nil
}

// Ended returns an error if a process has ended.
func (g *Group) Ended() error { return g.first((*Process).Ended) }

// EndedByItself returns an error if a process has ended without Stop.
func (g *Group) EndedByItself() error { return g.first((*Process).EndedByItself) }

func (g *Group) first(check func(*Process) error) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range g.all {
		if err := check(r); err != nil {
			return err
		}
	}
	return nil
}

// Kill kills all processes in reverse order, because the last ones can restart the others.
func (g *Group) Kill() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	var all []error
	for _, r := range slices.Backward(g.all) {
		all = append(all, r.Stop(os.Kill))
	}
	return errors.Join(all...)
}

// Await waits until the check passes. It fails as soon as ended returns an error, and when the check hangs.
func Await(
	ctx context.Context, interval time.Duration, what string, ended func() error, check func(context.Context) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, HangTimeout)
	defer cancel()
	for {
		last := check(ctx)
		if last == nil {
			return nil
		}
		if err := ended(); err != nil {
			return fmt.Errorf("wait until %s: %w", what, err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w (last: %w)", what, ctx.Err(), last)
		case <-time.After(interval):
		}
	}
}
