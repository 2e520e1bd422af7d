package rbd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
)

// Request is one call of an operation of the script.
type Request struct {
	Operation string `json:"operation"`
	Pool      string `json:"pool"`
	Args      []any  `json:"args"`
}

// String returns the operation, the pool and the arguments, separated by spaces.
func (r Request) String() string {
	return strings.TrimSpace(fmt.Sprintln(append([]any{r.Operation, r.Pool}, r.Args...)...))
}

// Caller runs a request in one Ceph cluster, and returns its result as JSON. It is safe for concurrent use. If the
// context ends before the answer arrives, the operation may still take effect.
type Caller func(context.Context, Request) (json.RawMessage, error)

// Error means that the script has run an operation, and the operation has failed. Other errors come from reaching the
// script in the toolbox, and don't say whether the operation has run.
type Error struct {
	Message string `json:"message"`
	// Number is the Linux errno, or zero if the failure doesn't have one.
	Number int `json:"errno"`
}

// Error returns the message of the script.
func (e Error) Error() string { return e.Message }

// The values of Error.Number that callers act on.
const (
	NotFound    = 2
	Rejected    = 13
	Busy        = 16
	TooLarge    = 27
	PoolFull    = 28
	ReadOnly    = 30
	Unsupported = 95
	Blocklisted = 108
	TimedOut    = 110
)

// HasNumber returns whether the error is an Error with this number.
func HasNumber(err error, number int) bool {
	failure, hasFailed := errors.AsType[Error](err)
	return hasFailed && failure.Number == number
}

// HasCrashed returns whether the error says that the process of the script was ended by a fault in a library. A process
// that was killed, for example together with its pod, hasn't crashed.
func HasCrashed(err error) bool {
	var signal syscall.Signal
	if local, ok := errors.AsType[*exec.ExitError](err); ok {
		status, _ := local.Sys().(syscall.WaitStatus)
		signal = status.Signal()
	} else if remote, ok := errors.AsType[remoteExit](err); ok {
		signal = syscall.Signal(remote.ExitStatus() - 128)
	}
	// A toolbox runs on Linux even if the plugin doesn't, and these two have the same numbers everywhere.
	return signal == syscall.SIGSEGV || signal == syscall.SIGABRT
}

// IsKeyRejected returns whether the script in a toolbox has ended because Ceph, which is running, refused its key.
func IsKeyRejected(err error) bool {
	remote, hasExited := errors.AsType[remoteExit](err)
	return hasExited && remote.ExitStatus() == Rejected
}

// remoteExit is client-go's error for a command in a pod. Its status is 128 plus the number of a fatal signal.
type remoteExit interface {
	error
	ExitStatus() int
}

// UserVariable is the environment variable that names the Ceph user of the script, without the prefix "client.". The
// default is admin.
const UserVariable = "ROOK_CLUSTERSET_CEPH_USER"

// Start runs a command with credentials for Ceph, and returns when the command has exited.
type Start func(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error

// Session sends all requests to a single process that runs the script, because starting a process and connecting to
// Ceph takes far longer than most operations. It starts the process on the first request, and starts a new one for the
// next request if the process has exited.
//
// Forced promotions share a second process, because the script can only stop one of them by exiting. The search for
// holes has a third, because it calls into a C++ library, and a crash there must not end a repair or a restore.
type Session struct {
	start  Start
	lastID atomic.Uint64

	mu                             sync.Mutex
	ordinary, promoter, holeFinder *process
}

// NewSession returns a session that hasn't started its process yet.
func NewSession(start Start) *Session { return &Session{start: start} }

// answer is one line of the script's output. It has the ID of its request, because answers can arrive in any order.
type answer struct {
	ID     uint64          `json:"id"`
	Result json.RawMessage `json:"result"`
	Error  *Error          `json:"error"`
}

// process is one run of the script.
type process struct {
	// ended is closed when the process has exited. After that, err holds the reason.
	ended chan struct{}
	err   error

	requests chan []byte
	// waiting maps the ID of each unanswered request to the channel for its answer.
	waiting sync.Map
}

// Call implements Caller. If the process exits before it answers, Call doesn't retry the request, because the operation
// may already have run.
func (s *Session) Call(ctx context.Context, request Request) (json.RawMessage, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	id := s.lastID.Add(1)
	answers := make(chan answer, 1)
	line, err := json.Marshal(struct {
		Request

		ID uint64 `json:"id"`
	}{request, id})
	if err != nil {
		return nil, fmt.Errorf("encode the request %s: %w", request.Operation, err)
	}
	current := &s.ordinary
	switch request.Operation {
	case promoteByForce:
		current = &s.promoter
	case "holes":
		current = &s.holeFinder
	}
	p := s.ensureProcess(ctx, current)
	p.waiting.Store(id, answers)
	defer p.waiting.Delete(id)
	requests := p.requests
	for {
		select {
		case requests <- line:
			// A nil channel is never ready, so the request is only sent once.
			requests = nil
		case a := <-answers:
			if a.Error != nil {
				return nil, *a.Error
			}
			return a.Result, nil
		case <-p.ended:
			return nil, p.err
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// ensureProcess returns the current process, and starts one if necessary. The process outlives ctx, because later
// requests share it.
func (s *Session) ensureProcess(ctx context.Context, current **process) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := *current; p != nil && !p.hasEnded() {
		return p
	}
	lifetime, end := context.WithCancel(context.WithoutCancel(ctx))
	p := &process{ended: make(chan struct{}), requests: make(chan []byte)}
	stdin, toScript := io.Pipe()
	fromScript, stdout := io.Pipe()
	go func() {
		// Python converts the modification times of objects to the local time zone, which is ambiguous for one hour
		// when daylight saving time ends. UTC avoids that. By default, malloc keeps up to eight heaps for each core of
		// the node, which the many threads of the script would fill beyond the memory limit of a toolbox.
		err := s.start(lifetime, stdin, stdout, "env", "TZ=UTC", "MALLOC_ARENA_MAX=2", "python3", "-c", bootstrap)
		if err == nil {
			err = errEnded
		}
		_ = stdout.CloseWithError(err)
	}()
	go p.send(toScript)
	go func() {
		defer end()
		p.err = p.receive(fromScript)
		close(p.ended)
		_ = stdin.Close()
		_ = fromScript.Close()
	}()
	*current = p
	return p
}

func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

var errEnded = errors.New("the script that talks to Ceph has ended without an answer")

// send writes the script and then the requests to the process, one per line. It ignores errors, because a write only
// fails after the process has exited, which receive reports.
func (p *process) send(to io.WriteCloser) {
	defer func() { _ = to.Close() }()
	line := encodeProgram()
	for {
		_, _ = to.Write(append(line, '\n'))
		select {
		case line = <-p.requests:
		case <-p.ended:
			return
		}
	}
}

// receive passes each answer to the call that is waiting for it, and drops an answer whose call has given up. When the
// output ends, it returns the reason.
func (p *process) receive(from io.Reader) error {
	decoder := json.NewDecoder(from)
	for {
		var a answer
		if err := decoder.Decode(&a); err != nil {
			return err
		}
		if stored, isWaiting := p.waiting.LoadAndDelete(a.ID); isWaiting {
			answers, _ := stored.(chan answer)
			answers <- a
		}
	}
}
