package drtest

import (
	"bytes"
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
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

var (
	// ErrKilled is the answer to each request of a command after its last write.
	ErrKilled = errors.New("killed")
	// ErrDown is the answer to each request to a site that is down.
	ErrDown = errors.New("no route to host")
	// ErrDeclined is the answer of a user who says no.
	ErrDeclined = errors.New("declined")

	errNoTerminal = errors.New("there is nobody to ask")
)

// RetirementDelay is how long a released volume keeps its standby PVC.
const RetirementDelay = time.Hour

// Encode returns a value as JSON.
func Encode(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

// Command is one run of a command, with its output.
type Command struct {
	run.Options

	*World

	// Choices are those of a failover. verify uses their MaxRate too.
	Choices failover.Options
	// LastWrite is the number of the write after which the command is killed, or zero. Those of the lock don't count.
	LastWrite int
	// Before is called with the site and the text of each request to its Ceph, and AfterWrite after each write.
	Before     func(s *Site, text string) error
	AfterWrite func()

	Mu     sync.Mutex
	Writes int
	// Written describes each write, apart from those to the journal, on which nothing depends.
	Written   []string
	printed   strings.Builder
	Questions []string
	// Report is the result of the last action.
	Report run.Report
}

// Command selects the named PVCs of the namespace shop, or all of them.
func (w *World) Command(names ...string) *Command {
	c := &Command{World: w}
	c.Options = run.Options{
		Namespace: "shop", Names: names, Timeout: HangTimeout, Interval: 2 * time.Second,
		Holder: "a test",
		Confirm: func(question string) error {
			c.Questions = append(c.Questions, question)
			return nil
		},
		Ask: func(string) (bool, error) { return false, errNoTerminal },
		Print: func(line string) {
			c.Mu.Lock()
			defer c.Mu.Unlock()
			c.printed.WriteString(line + "\n")
		},
	}
	return c.Accepting()
}

// Everywhere is --all-namespaces.
func (c *Command) Everywhere() *Command { c.Namespace = ""; return c }

// WithReleased says what a failover does with released volumes.
func (c *Command) WithReleased(choice failover.ReleasedChoice) *Command {
	c.Choices.Released = choice
	return c
}

// Accepting is --accept.
func (c *Command) Accepting(kinds ...volume.DoubtKind) *Command {
	if c.AcceptedDoubts = kinds; !c.hasGroups.Load() {
		c.AcceptedDoubts = append(slices.Clone(kinds), volume.NoSetDoubt)
	}
	return c
}

// Impatient gives up instead of waiting, and answers no.
func (c *Command) Impatient() *Command {
	c.Timeout, c.Confirm = 0, func(string) error { return ErrDeclined }
	return c
}

// Output returns what the command has printed so far.
func (c *Command) Output() string {
	c.Mu.Lock()
	defer c.Mu.Unlock()
	return c.printed.String()
}

// Must returns the output of a command that succeeds.
func (c *Command) Must(do Action) string {
	c.T.Helper()
	err := do(c)
	require.NoError(c.T, err, c.Output())
	return c.Output()
}

// Keep stores the report of the command, and returns its errors.
func (c *Command) Keep(report run.Report) error {
	c.Report = report
	return report.Err()
}

// Status returns the result of ReadStatus by the name of each PVC.
func (c *Command) Status() map[string]status.Status {
	c.T.Helper()
	byName := map[string]status.Status{}
	for _, s := range c.ReadStatus(0).Volumes {
		byName[s.Claim] = s
	}
	return byName
}

// ReadStatus runs volume status. In a world that has never had an agent, it leaves out the problem which says so, so
// that a test can tell whether anything else is wrong.
func (c *Command) ReadStatus(maxAge time.Duration) status.Report {
	c.T.Helper()
	report, err := status.Read(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), maxAge)
	require.NoError(c.T, err)
	for i := range report.Volumes {
		if !c.hasHadAgents.Load() {
			report.Volumes[i] = WithoutMissingAgents(report.Volumes[i])
		}
	}
	return report
}

// WithoutMissingAgents returns the status that a volume would have if it didn't need the agents.
func WithoutMissingAgents(s status.Status) status.Status {
	s.Problems = slices.DeleteFunc(s.Problems, func(p string) bool { return strings.HasPrefix(p, "no volume agent") })
	switch {
	case s.State != status.Problem || len(s.Problems) > 0:
	case len(s.Unknown) > 0:
		s.State = status.Unknown
	default:
		s.State = status.Protected
	}
	return s
}

// IsKilled returns whether the command has made its last write.
func (c *Command) IsKilled() bool {
	c.Mu.Lock()
	defer c.Mu.Unlock()
	return c.LastWrite > 0 && c.Writes >= c.LastWrite
}

// request sends a request, unless the site is down or the command was killed. The answer to its last write is lost.
// write describes the request if it is a write, and is empty otherwise.
func (c *Command) request(s *Site, write string, send func() error) error {
	switch {
	case s.IsDown.Load():
		return ErrDown
	case c.IsKilled():
		return ErrKilled
	}
	if err := send(); err != nil || write == "" {
		return err
	}
	c.Mu.Lock()
	c.Writes++
	c.Written = append(c.Written, s.Name+": "+write)
	c.Mu.Unlock()
	if c.AfterWrite != nil {
		c.AfterWrite()
	}
	if c.IsKilled() {
		return ErrKilled
	}
	return nil
}

// ReadingOperations are the operations of package rbd that don't count as writes.
var ReadingOperations = []string{
	"describe_deleted", "compare_deleted", "peer_access", "transport", "is_way_back_closed",
	"command", "pool_id", "data_pool_for", "describe", "report", "descendants", "clients", "metadata", "omap", "images",
	"deletions", "trash", "delete_delay", "space", "changed", "checksums", "compare", "saved", "preflight",
	"free_space", "object_versions", "block_sums", "whole_omap", "image_versions", "pool_space", "replaying", "holes",
	"rolled_back", "object_map", "image_ids", "await_schedule", "peers_are_gone", "can_take_sets",
	"inherited_map_options", "mons", "omap_part", "clock", "usage", "restore_progress", "fullness", "differing_sets",
	"is_owner_silent", "blocklisted",
}

// DescribeWrite returns "" for a request that only reads, or that only adds to the journal.
func DescribeWrite(request rbd.Request) string {
	switch {
	case slices.Contains(ReadingOperations, request.Operation):
		return ""
	case request.Operation == "set_omap" && request.Args[0] == v1alpha1.JournalObject:
		return ""
	case request.Operation == "mirror" || request.Operation == "schedule":
		return fmt.Sprint(request.Operation, " ", request.Args[0])
	}
	return request.Operation
}

// Cluster returns the site as a command sees it, or with nil as the test does.
func (s *Site) Cluster(c *Command) volume.Cluster {
	if c == nil {
		return volume.Cluster{Name: s.Name, Client: s.Admin, RBD: func(string) rbd.Caller { return s.Call }}
	}
	call := func(ctx context.Context, request rbd.Request) (result json.RawMessage, err error) {
		if c.Before != nil {
			if err := c.Before(s, request.String()); err != nil {
				return nil, err
			}
		}
		err = c.request(s, DescribeWrite(request), func() (err error) {
			result, err = s.Call(ctx, request)
			return err
		})
		return result, err
	}
	rbdIn := func(namespace string) rbd.Caller {
		if namespace != "rook-"+s.Name {
			return func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, toolbox.ErrMissing }
		}
		return call
	}
	return volume.Cluster{Name: s.Name, Client: s.clientFor(c), RBD: rbdIn, Exec: s.execFor(c)}
}

func (s *Site) clientFor(c *Command) client.Client {
	write := func(verb string, o client.Object, send func() error) error {
		if IsProbe(o) {
			return c.request(s, "", send)
		}
		switch o.(type) {
		case *corev1.ConfigMap, *v1alpha1.StandbyClaims:
			// The locks and the agent's list don't change a volume.
			return c.request(s, "", send)
		}
		return c.request(s, verb+" "+strings.TrimPrefix(fmt.Sprintf("%T", o), "*v1."), send)
	}
	type api = client.WithWatch
	return interceptor.NewClient(s.withNodes(), interceptor.Funcs{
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
			if _, isPod := o.(*corev1.Pod); isPod && !IsProbe(o) {
				return write("delete", o, func() error {
					if c.hasGroups.Load() {
						s.restartMirrorPod()
					}
					return s.RestartMirror(ctx)
				})
			}
			return write("delete", o, func() error { return to.Delete(ctx, o, opts...) })
		},
	})
}

// RequireDoubt requires that the command has refused exactly these volumes, for a doubt of this kind.
func (c *Command) RequireDoubt(do Action, kind volume.DoubtKind, claims ...string) error {
	c.T.Helper()
	err := do(c)
	require.True(c.T, obstacle.IsRefused(err), "%v\n%s", err, c.Output())
	require.ErrorContains(c.T, err, "--accept="+string(kind))
	var refused []string
	for _, result := range c.Report.Results {
		if result.Outcome == run.Refused {
			require.Contains(c.T, result.Doubts, kind, result.Message)
			refused = append(refused, result.Claim)
		}
	}
	require.Equal(c.T, claims, refused)
	return err
}

// StopWhenAsked lets a planned failover wait for the stop, and calls the function when it asks for that.
func (c *Command) StopWhenAsked(stop func()) *Command {
	printLine := c.Print
	c.Choices.WaitsForStop = true
	c.Print = func(line string) {
		if printLine(line); strings.HasPrefix(line, "You can stop the application") {
			stop()
		}
	}
	return c
}

// KillAfter runs a command, and kills it after the write with this description.
func (w *World) KillAfter(write string, do Action) {
	w.T.Helper()
	killed := w.Command()
	killed.AfterWrite = func() {
		if slices.Contains(killed.Written, write) {
			killed.LastWrite = 1
		}
	}
	require.ErrorIs(w.T, do(killed), ErrKilled)
}

// KillAfter runs a forced failover until it has printed the text and made that write.
func KillAfter(w *World, text string) {
	w.T.Helper()
	c := w.Command()
	c.AfterWrite = func() {
		if strings.Contains(c.Output(), text) {
			c.Mu.Lock()
			defer c.Mu.Unlock()
			c.LastWrite = 1
		}
	}
	require.ErrorIs(w.T, ForceDamaged(c), ErrKilled)
}

// BeforeRequest runs a function once, before the command's first request to Ceph for which isChosen is true.
func (c *Command) BeforeRequest(isChosen func(request string) bool, do func()) {
	once := sync.OnceFunc(do)
	c.Before = func(_ *Site, request string) error {
		if isChosen(request) {
			once()
		}
		return nil
	}
}

// Declining answers no to each question.
func (c *Command) Declining() *Command {
	c.Confirm = func(string) error { return ErrDeclined }
	return c
}

// Outcomes returns "OUTCOME at STEP" for each volume of the last action.
func (c *Command) Outcomes() map[string]string {
	found := map[string]string{}
	for _, result := range c.Report.Results {
		found[result.Claim] = string(result.Outcome) + " at " + result.Step
		require.NotEmpty(c.T, result.Message, result.Claim)
	}
	return found
}

// FailRequests makes the requests to Ceph fail that have this text.
func (c *Command) FailRequests(text string) {
	c.Before = func(_ *Site, request string) error {
		if strings.Contains(request, text) {
			return rbd.Error{Message: "input/output error"}
		}
		return nil
	}
}

// Statuses returns what the command status says about all volumes. Several of them can have the same PVC name.
// The model doesn't take scheduled snapshots, so the age of a copy doesn't count.
func (w *World) Statuses() status.Report {
	w.T.Helper()
	return w.Command().ReadStatus(24 * time.Hour)
}

// AwaitProtected waits until volume status calls a volume protected, and returns that status.
func (w *World) AwaitProtected(name string) status.Status {
	w.T.Helper()
	var s status.Status
	w.Await(name+" is protected", func() bool {
		s = w.Command().Status()[name]
		return s.State == status.Protected
	})
	return s
}

// Discarded returns what volume status --verbose says about the trash, for programs and for people.
func (c *Command) Discarded() ([]status.Discarded, string) {
	c.T.Helper()
	report, err := status.Read(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), 0)
	require.NoError(c.T, err)
	var printed bytes.Buffer
	// The error only concerns the state of the volumes.
	_ = plugin.PrintStatus(&printed, &output.Flags{Verbose: true}, c.Namespace, report)
	return report.Discarded, string(bytes.Join(bytes.Fields(printed.Bytes()), []byte(" ")))
}

// Verifications returns the result for each volume of the last action.
func (c *Command) Verifications() map[string]volume.VerificationResult {
	found := map[string]volume.VerificationResult{}
	for _, result := range c.Report.Results {
		found[result.Claim] = result.Verification.Result
	}
	return found
}
