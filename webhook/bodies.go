package webhook

import (
	"cmp"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
)

const (
	// maxArriving limits the total bytes of all bodies that are still arriving or are waiting to be decided.
	maxArriving = 8 << 20
	// waitingCost is what a review that waits to be decided takes besides its body: the buffers of its connection, and
	// the stacks of its goroutines.
	waitingCost = 48 << 10
	// firstBuffer is the initial size of a body's buffer. The buffer doubles whenever it is full.
	firstBuffer = 4 << 10
)

// errTooSlow means that a body was dropped because other requests needed its memory.
var errTooSlow = errors.New("the body arrives too slowly")

// incomingBodies limits the memory used by request bodies that are still being read. A body is charged for what has
// actually arrived, not for its Content-Length. When memory runs out, the source address that uses the most loses its
// oldest body. An API server sends a body within milliseconds, so slow clients are the first to be dropped.
type incomingBodies struct {
	mu sync.Mutex
	// all holds the bodies, oldest first.
	all      []*incomingBody
	bySource map[string]int64
	total    int64
}

// incomingBody is one request body that is being read.
type incomingBody struct {
	source string
	bytes  int64
	// drop aborts the request while it is reading its body or waiting for memory.
	drop      func()
	isDropped bool
}

// begin starts tracking a body, without charging for any memory yet. The caller must call end.
func (a *incomingBodies) begin(r *http.Request, drop func()) *incomingBody {
	source, _, _ := net.SplitHostPort(r.RemoteAddr)
	body := &incomingBody{source: source, drop: drop}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.all = append(a.all, body)
	return body
}

// end releases the memory of a body. It returns false if the body was dropped.
func (a *incomingBodies) end(body *incomingBody) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.remove(body)
	return !body.isDropped
}

func (a *incomingBodies) remove(body *incomingBody) {
	a.all = slices.DeleteFunc(a.all, func(other *incomingBody) bool { return other == body })
	a.charge(body, -body.bytes)
}

func (a *incomingBodies) charge(body *incomingBody, bytes int64) {
	if a.bySource == nil {
		a.bySource = map[string]int64{}
	}
	body.bytes += bytes
	a.total += bytes
	a.bySource[body.source] += bytes
	if a.bySource[body.source] == 0 {
		delete(a.bySource, body.source)
	}
}

// grow charges a body for additional bytes, and drops bodies until the total fits the limit again. It returns false if
// this body has been dropped.
func (a *incomingBodies) grow(body *incomingBody, bytes int64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if body.isDropped {
		return false
	}
	a.charge(body, bytes)
	for a.total > maxArriving {
		// If several bodies tie, MaxFunc returns the first one, which is the oldest.
		dropped := slices.MaxFunc(a.all, func(x, y *incomingBody) int {
			return cmp.Compare(a.bySource[x.source], a.bySource[y.source])
		})
		a.remove(dropped)
		dropped.isDropped = true
		dropped.drop()
	}
	return !body.isDropped
}

// costOf returns the cost of a body that has arrived, unless it has been dropped. No other body can grow meanwhile. The
// scan of a large body takes longer than the arrival of the next one, so dropped bodies would otherwise pile up in it.
func (a *incomingBodies) costOf(body *incomingBody, content []byte) (int64, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if body.isDropped {
		return 0, errTooSlow
	}
	return cost(content)
}

// read reads the whole body, charging for its buffer as that grows.
func (a *incomingBodies) read(body *incomingBody, from io.Reader) ([]byte, error) {
	var content []byte
	for {
		if len(content) == cap(content) {
			// The largest buffer is one byte bigger than maxBody, so that there is room for the read that returns EOF.
			size := min(max(2*cap(content), firstBuffer), maxBody+1)
			if !a.grow(body, int64(size-cap(content))) {
				return nil, errTooSlow
			}
			content = append(make([]byte, 0, size), content...)
		}
		n, err := from.Read(content[len(content):cap(content)])
		content = content[:len(content)+n]
		if errors.Is(err, io.EOF) {
			return content, nil
		}
		if err != nil {
			return nil, err
		}
	}
}
