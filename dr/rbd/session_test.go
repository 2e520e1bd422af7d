package rbd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

var errPodDeleted = errors.New("the pod was deleted")

// fakeScript answers each request with its pool, after as many seconds as its argument says.
func fakeScript(starts *atomic.Int32) Start {
	return func(_ context.Context, stdin io.Reader, stdout io.Writer, _ ...string) error {
		starts.Add(1)
		decoder := json.NewDecoder(stdin)
		for err := decoder.Decode(new(program)); err == nil; {
			var request struct {
				ID              int
				Operation, Pool string
				Args            []int
			}
			if err = decoder.Decode(&request); request.Operation == "end" || request.Operation == "holes" {
				return errPodDeleted
			}
			field := fmt.Sprintf(`"result":%q`, request.Pool)
			if request.Operation == "fail" {
				field = `"error":{"message":"no such image","errno":2}`
			}
			time.AfterFunc(time.Duration(request.Args[0])*time.Second,
				func() { fmt.Fprintf(stdout, `{"id":%d,%s}`, request.ID, field) })
		}
		return nil
	}
}

func TestSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts atomic.Int32
		s := NewSession(fakeScript(&starts))
		call := func(ctx context.Context, operation, pool string, seconds int) (string, error) {
			return ask[string](ctx, Pool{Name: pool, Call: s.Call}, operation, seconds)
		}

		began, results := time.Now(), make([]string, 3)
		var calls sync.WaitGroup
		for i := range results {
			calls.Go(func() { results[i], _ = call(t.Context(), "echo", fmt.Sprint(i), 10-i) })
		}
		calls.Wait()
		require.Equal(t, []string{"0", "1", "2"}, results, "answers arrive in any order")
		require.Equal(t, 10*time.Second, time.Since(began), "requests don't wait for each other")

		_, err := call(t.Context(), "fail", "", 0)
		require.True(t, HasNumber(err, NotFound))

		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err = call(impatient, "echo", "late", 2)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		result, err := call(t.Context(), "echo", "next", 5)
		require.NoError(t, err)
		require.Equal(t, "next", result, "a late answer goes to no other request")
		require.EqualValues(t, 1, starts.Load())

		for wantStarts := range 2 {
			_, err = call(t.Context(), "end", "", 0)
			require.ErrorIs(t, err, errPodDeleted)
			require.False(t, HasNumber(err, NotFound))
			require.EqualValues(t, wantStarts+1, starts.Load(), "the next request starts another process")
		}
	})
}

func TestCrashInTheSearchForHolesEndsNoOtherRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts atomic.Int32
		pool := Pool{Name: "restored", Call: NewSession(fakeScript(&starts)).Call}
		go func() {
			time.Sleep(time.Second)
			_, _ = ask[string](t.Context(), pool, "holes", 0)
		}()
		result, err := ask[string](t.Context(), pool, "restore", 10)
		require.NoError(t, err)
		require.Equal(t, "restored", result)
		_, _ = ask[string](t.Context(), pool, "end", 0)
	})
}

func TestCrashOfALocalProcessIsToldFromOtherEnds(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		want   bool
	}{
		"the signal of a fault": {"ulimit -c 0; kill -ABRT $$", true},
		"killed":                {"kill -KILL $$", false},
		"an ordinary failure":   {"exit 6", false},
	} {
		t.Run(name, func(t *testing.T) {
			err := exec.CommandContext(t.Context(), "sh", "-c", c.script).Run()
			require.Error(t, err)
			require.Equal(t, c.want, HasCrashed(fmt.Errorf("connect to Ceph: %w", err)))
		})
	}
}
