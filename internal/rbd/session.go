package rbd

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
)

//go:embed script.py
var script string

// loader runs the script in the first line of its input, which keeps the script out of the audit log.
const loader = "import json, sys; SOURCE = json.loads(sys.stdin.readline()); exec(SOURCE)"

// Request is one call of an operation of the script.
type Request struct {
	Operation string `json:"operation"`
	Pool      string `json:"pool"`
	Args      []any  `json:"args"`
}

// String returns the words of the request.
func (r Request) String() string {
	return strings.TrimSpace(fmt.Sprintln(append([]any{r.Operation, r.Pool}, r.Args...)...))
}

// Caller runs a request in one Ceph cluster, and returns its result. It is safe for concurrent use. If the context
// ends first, the operation can still finish.
type Caller func(context.Context, Request) (json.RawMessage, error)

// Error means that an operation has run and failed. All other errors are those of the way to the toolbox.
type Error struct {
	Message string `json:"message"`
	// Number is an error number of Linux, or zero.
	Number int `json:"errno"`
}

func (e Error) Error() string { return e.Message }

// The values of Error.Number that callers act on.
const (
	NotFound = 2
	TimedOut = 110
)

// HasNumber returns whether the error is an Error with this number.
func HasNumber(err error, number int) bool {
	failure, hasFailed := errors.AsType[Error](err)
	return hasFailed && failure.Number == number
}

// Start runs a program as Ceph's admin, and returns when it has ended.
type Start func(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error

// Session sends all requests to one process, because starting a process and connecting to Ceph costs far more than
// most operations. It starts the process for the first request, and again if the process has ended.
type Session struct {
	start  Start
	lastID atomic.Uint64

	mu      sync.Mutex
	current *process
}

// NewSession returns a session that hasn't started its process yet.
func NewSession(start Start) *Session { return &Session{start: start} }

type answer struct {
	ID     uint64          `json:"id"`
	Result json.RawMessage `json:"result"`
	Error  *Error          `json:"error"`
}

// process is one run of the script.
type process struct {
	// ended is closed when the process has ended, and err then says why.
	ended chan struct{}
	err   error

	requests chan []byte
	// waiting has a channel for the answer to each ID.
	waiting sync.Map
}

// Call implements Caller. It doesn't repeat a request whose process has ended, because it may have been executed.
func (s *Session) Call(ctx context.Context, request Request) (json.RawMessage, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	id, answers := s.lastID.Add(1), make(chan answer, 1)
	line, err := json.Marshal(struct {
		Request

		ID uint64 `json:"id"`
	}{request, id})
	if err != nil {
		return nil, fmt.Errorf("encode the request %s: %w", request.Operation, err)
	}
	p := s.running(ctx)
	p.waiting.Store(id, answers)
	defer p.waiting.Delete(id)
	for requests := p.requests; ; requests = nil {
		select {
		case requests <- line:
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

func (s *Session) running(ctx context.Context) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current != nil && !s.current.hasEnded() {
		return s.current
	}
	lifetime, end := context.WithCancel(context.WithoutCancel(ctx))
	p := &process{ended: make(chan struct{}), requests: make(chan []byte)}
	stdin, toScript := io.Pipe()
	fromScript, stdout := io.Pipe()
	go func() {
		// Python converts the times of objects to the local zone, which is ambiguous for one hour of the year.
		err := s.start(lifetime, stdin, stdout, "env", "TZ=UTC", "python3", "-c", loader)
		_ = stdout.CloseWithError(cmp.Or(err, errEnded))
	}()
	go p.send(toScript)
	go func() {
		defer end()
		p.err = p.receive(fromScript)
		close(p.ended)
		_, _ = stdin.Close(), fromScript.Close()
	}()
	s.current = p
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

var errEnded = errors.New("the script in the toolbox has ended without an answer")

// send writes the script and then the requests. A write only fails after the process has ended.
func (p *process) send(to io.WriteCloser) {
	defer func() { _ = to.Close() }()
	for line, _ := json.Marshal(script); ; {
		_, _ = to.Write(append(line, '\n'))
		select {
		case line = <-p.requests:
		case <-p.ended:
			return
		}
	}
}

// receive hands out the answers, and returns why there are no more.
func (p *process) receive(from io.Reader) error {
	for decoder := json.NewDecoder(from); ; {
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
