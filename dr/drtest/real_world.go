//go:build linux

package drtest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// CloningRelease returns the release for a test that needs Ceph 19 or later, and only has to run once.
func CloningRelease() string {
	for _, release := range Releases {
		if daemons, _, _ := strings.Cut(release, "+"); daemons != "18" {
			return release
		}
	}
	return assets.NewestCeph
}

// RequireRelease skips a test unless this is one of the Releases.
func RequireRelease(t testing.TB, release string) {
	t.Helper()
	if !slices.Contains(Releases, release) {
		t.Skipf("it needs real Ceph (%s): run make e2e-volumes", release)
	}
}

// StartRelease returns a world with this release of real Ceph, or skips the test unless it is one of the Releases.
func StartRelease(t testing.TB, release string) *World {
	t.Helper()
	RequireRelease(t, release)
	w, _ := StartPair(t, plainceph.Start, release)
	return w
}

// StartBlueStore is like StartRelease, but the OSDs know where an object has holes.
func StartBlueStore(t testing.TB, release string) *World {
	t.Helper()
	RequireRelease(t, release)
	w, _ := StartPair(t, plainceph.StartWithBlueStore, release)
	return w
}

// Starter is one of the functions with which package plainceph starts two clusters.
type Starter func(ctx context.Context, release string) (*plainceph.Pair, error)

// StartPair returns a world with two real Ceph clusters, which run until the test ends.
func StartPair(t testing.TB, start Starter, release string) (*World, *plainceph.Pair) {
	t.Helper()
	// A benchmark runs alone, and can have several pairs.
	if _, isBenchmark := t.(*testing.B); !isBenchmark {
		takeSlot(t)
	}
	pair, err := start(t.Context(), release)
	require.NoError(t, err)
	t.Cleanup(pair.Stop)
	return newWorld(watch(t, pair), NewRealCeph(pair.East), NewRealCeph(pair.West), pair), pair
}

// NewRealCeph returns a cluster with a session of its own for the script of package rbd.
func NewRealCeph(s *plainceph.Site) RealCeph { return RealCeph{s, rbd.NewSession(s.Stream)} }

// takeSlot waits until fewer tests have real clusters than -parallel allows. Go applies that flag to each package on
// its own, whereas the slots count for all packages of one go test. A slot is the name of an abstract socket, which the
// kernel frees even if the process is killed.
func takeSlot(t testing.TB) {
	t.Helper()
	slots := flag.Lookup("test.parallel").Value.(flag.Getter).Get().(int)
	for ; ; time.Sleep(time.Second) {
		for slot := range slots {
			socket, err := net.Listen("unix", fmt.Sprintf("@rook-clusterset-drtest-%d-%d", os.Getppid(), slot))
			if errors.Is(err, syscall.EADDRINUSE) {
				continue
			}
			require.NoError(t, err)
			t.Cleanup(func() { _ = socket.Close() })
			return
		}
	}
}

// watchedTest is a test whose context ends as soon as the test can no longer pass.
type watchedTest struct {
	testing.TB

	context func() context.Context
}

func (t watchedTest) Context() context.Context { return t.context() }

// watch fails the test if a daemon dies. After that or any other failure, it ends the commands and requests that are
// still running, which would otherwise wait until HangTimeout or, without a mon or an OSD, for ever.
func watch(t testing.TB, pair *plainceph.Pair) testing.TB {
	ctx, cancel := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	watching.Go(func() {
		defer cancel()
		for ticks := time.Tick(time.Second); !t.Failed(); {
			select {
			case err := <-pair.Deaths():
				t.Error(err)
			case <-ticks:
			case <-ctx.Done():
				return
			}
		}
	})
	t.Cleanup(watching.Wait)
	return watchedTest{t, func() context.Context { return ctx }}
}
