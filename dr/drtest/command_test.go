package drtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/prune"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var (
	errKilled   = errors.New("killed")
	errDown     = errors.New("no route to host")
	errDeclined = errors.New("declined")

	errNoTerminal = errors.New("there is nobody to ask")
)

// retirementDelay is how long a released volume keeps its standby PVC.
const retirementDelay = time.Hour

func encode(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

// command is one run of a command, with its output.
type command struct {
	run.Options

	*world

	// choices are those of a failover. verify uses their MaxRate too.
	choices failover.Options
	// lastWrite is the number of the write after which the command is killed, or zero. Those of the lock don't count.
	lastWrite int
	// before is called with the site and the text of each request to its Ceph, and afterWrite after each write.
	before     func(s *site, text string) error
	afterWrite func()

	mu     sync.Mutex
	writes int
	// written describes each write.
	written   []string
	printed   strings.Builder
	questions []string
	// report is the result of the last action.
	report run.Report
}

// command selects the named PVCs of the namespace shop, or all of them.
func (w *world) command(names ...string) *command {
	c := &command{world: w}
	c.Options = run.Options{
		Namespace: "shop", Names: names, Timeout: hangTimeout, Interval: 2 * time.Second,
		Holder: "a test",
		Confirm: func(question string) error {
			c.questions = append(c.questions, question)
			return nil
		},
		Ask: func(string) (bool, error) { return false, errNoTerminal },
		Print: func(line string) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.printed.WriteString(line + "\n")
		},
	}
	return c
}

func (c *command) everywhere() *command { c.Namespace = ""; return c }

func (c *command) withReleased(choice failover.ReleasedChoice) *command {
	c.choices.Released = choice
	return c
}

// accepting is --accept.
func (c *command) accepting(kinds ...volume.DoubtKind) *command {
	c.AcceptedDoubts = kinds
	return c
}

// impatient gives up instead of waiting, and answers no.
func (c *command) impatient() *command {
	c.Timeout, c.Confirm = 0, func(string) error { return errDeclined }
	return c
}

func (c *command) output() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.printed.String()
}

// must returns the output of a command that succeeds.
func (c *command) must(do action) string {
	c.t.Helper()
	err := do(c)
	require.NoError(c.t, err, c.output())
	return c.output()
}

// keep stores the report of the command, and returns its errors.
func (c *command) keep(report run.Report) error {
	c.report = report
	return report.Err()
}

type action = func(*command) error

func runProtect(c *command) error { return protectEvery("")(c) }

func protectEvery(interval string) action {
	return func(c *command) error {
		if c.model != nil {
			// The command refuses a schedule that has missed a snapshot.
			c.model.takeDueSnapshots()
		}
		choices := protect.Options{Interval: rbd.ParseInterval(interval)}
		return c.keep(protect.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), choices))
	}
}

func protectFlattened(c *command) error {
	return c.keep(
		protect.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), protect.Options{Flatten: true}))
}

func runPrune(c *command) error {
	return c.keep(prune.Run(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c)))
}

func toWest(c *command) error {
	return c.keep(failover.Planned(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), c.choices))
}

func toEast(c *command) error {
	return c.keep(failover.Planned(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c), c.choices))
}

func runUnprotect(c *command) error {
	return c.keep(unprotect.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c)))
}

func forceWest(c *command) error {
	return c.keep(failover.Forced(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), c.choices))
}

func forceEast(c *command) error {
	return c.keep(failover.Forced(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c), c.choices))
}

func discardEast(c *command) error {
	return c.keep(resync.Run(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c), false))
}

func deleteEast(c *command) error {
	return c.keep(resync.Run(c.t.Context(), c.Options, c.west.cluster(c), c.east.cluster(c), true))
}

func deleteWest(c *command) error {
	return c.keep(resync.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), true))
}

func discardWest(c *command) error {
	return c.keep(resync.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), false))
}

// despite returns the action with --accept.
func despite(do action, kind volume.DoubtKind) action {
	return func(c *command) error { return do(c.accepting(kind)) }
}

var (
	forceDamaged     = despite(forceWest, volume.DamagedDoubt)
	forceWithoutSet  = despite(forceWest, volume.NoSetDoubt)
	discardNewerWest = despite(discardWest, volume.NewerDataDoubt)
	deleteNewerWest  = despite(deleteWest, volume.NewerDataDoubt)
)

// status returns the state of each volume by the name of its PVC.
func (c *command) status() map[string]status.Status {
	c.t.Helper()
	report, err := status.Read(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), 0)
	require.NoError(c.t, err)
	byName := map[string]status.Status{}
	for _, s := range report.Volumes {
		byName[s.Claim] = s
	}
	return byName
}

func (c *command) isKilled() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lastWrite > 0 && c.writes >= c.lastWrite
}

// request sends a request, unless the site is down or the command was killed. The answer to its last write is lost.
// write describes the request if it is a write, and is empty otherwise.
func (c *command) request(s *site, write string, send func() error) error {
	switch {
	case s.isDown.Load():
		return errDown
	case c.isKilled():
		return errKilled
	}
	if err := send(); err != nil || write == "" {
		return err
	}
	c.mu.Lock()
	c.writes++
	c.written = append(c.written, s.name+": "+write)
	c.mu.Unlock()
	if c.afterWrite != nil {
		c.afterWrite()
	}
	if c.isKilled() {
		return errKilled
	}
	return nil
}

var readingOperations = []string{
	"describe_deleted", "compare_deleted", "peer_access", "transport", "is_way_back_closed",
	"command", "pool_id", "data_pool_for", "describe", "report", "descendants", "clients", "metadata", "omap", "images",
	"deletions", "trash", "delete_delay", "space", "changed", "checksums", "compare", "saved", "preflight",
	"free_space", "object_versions", "block_sums", "whole_omap", "image_versions", "pool_space", "replaying", "holes",
	"rolled_back", "object_map", "image_ids", "has_kept_data", "await_schedule", "peers_are_gone", "can_take_sets",
}

// describeWrite returns "" for a request that only reads.
func describeWrite(request rbd.Request) string {
	switch {
	case slices.Contains(readingOperations, request.Operation):
		return ""
	case request.Operation == "mirror" || request.Operation == "schedule":
		return fmt.Sprint(request.Operation, " ", request.Args[0])
	}
	return request.Operation
}

// cluster returns the site as a command sees it, or with nil as the test does.
func (s *site) cluster(c *command) volume.Cluster {
	if c == nil {
		return volume.Cluster{Name: s.name, Client: s.admin, RBD: func(string) rbd.Caller { return s.Call }}
	}
	call := func(ctx context.Context, request rbd.Request) (result json.RawMessage, err error) {
		if c.before != nil {
			if err := c.before(s, request.String()); err != nil {
				return nil, err
			}
		}
		err = c.request(s, describeWrite(request), func() (err error) {
			result, err = s.Call(ctx, request)
			return err
		})
		return result, err
	}
	return volume.Cluster{Name: s.name, Client: s.clientFor(c), RBD: func(namespace string) rbd.Caller {
		if namespace != "rook-"+s.name {
			return func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, toolbox.ErrMissing }
		}
		return call
	}}
}

func (s *site) clientFor(c *command) client.Client {
	write := func(verb string, o client.Object, send func() error) error {
		switch o.(type) {
		case *corev1.ConfigMap, *v1alpha1.StandbyClaims:
			// The locks and the agent's list don't change a volume.
			return c.request(s, "", send)
		}
		return c.request(s, verb+" "+strings.TrimPrefix(fmt.Sprintf("%T", o), "*v1."), send)
	}
	type api = client.WithWatch
	return interceptor.NewClient(s.admin, interceptor.Funcs{
		Get: func(ctx context.Context, to api, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			return c.request(s, "", func() error { return to.Get(ctx, key, o) })
		},
		List: func(ctx context.Context, to api, list client.ObjectList, opts ...client.ListOption) error {
			return c.request(s, "", func() error { return to.List(ctx, list, opts...) })
		},
		Create: func(ctx context.Context, to api, o client.Object, opts ...client.CreateOption) error {
			if isDryRun := len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) > 0; isDryRun {
				return c.request(s, "", func() error { return to.Create(ctx, o, opts...) })
			}
			if _, isPV := o.(*corev1.PersistentVolume); isPV {
				// The fake client doesn't do that.
				o.SetCreationTimestamp(metav1.Now())
			}
			return write("create", o, func() error { return to.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, to api, o client.Object, _ ...client.UpdateOption) error {
			return write("update", o, func() error { return to.Update(ctx, o) })
		},
		Patch: func(ctx context.Context, to api, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if isDryRun := len((&client.PatchOptions{}).ApplyOptions(opts).DryRun) > 0; isDryRun {
				return c.request(s, "", func() error { return to.Patch(ctx, o, p, opts...) })
			}
			return write("patch", o, func() error { return to.Patch(ctx, o, p, opts...) })
		},
		Delete: func(ctx context.Context, to api, o client.Object, opts ...client.DeleteOption) error {
			if _, isPod := o.(*corev1.Pod); isPod {
				return write("delete", o, func() error { return s.RestartMirror(ctx) })
			}
			return write("delete", o, func() error { return to.Delete(ctx, o, opts...) })
		},
	})
}
