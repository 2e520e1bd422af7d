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
	// maxArriving limits the bytes of all bodies that are still arriving or wait to be decided on. A review that
	// waits needs about three times its bytes, with its connection and its stack.
	maxArriving = 8 << 20
	// firstBuffer is the memory of a body of which nothing has arrived. The buffer doubles when it is full.
	firstBuffer = 4 << 10
)

// errTooSlow means that a body was dropped, because others needed its memory.
var errTooSlow = errors.New("the body arrives too slowly")

// arrivals limits the memory of the bodies that are being read. A body is charged for what has arrived, not for the
// length that its client announces. When the memory is used up, the source address that holds the most loses its oldest
// body. An API server sends a body within milliseconds, so slow clients lose theirs first.
type arrivals struct {
	mu sync.Mutex
	// all has the oldest body first.
	all      []*arrival
	bySource map[string]int64
	total    int64
}

// arrival is one body.
type arrival struct {
	source string
	bytes  int64
	// drop makes the request stop reading or waiting.
	drop      func()
	isDropped bool
}

// begin adds a body without memory. The caller has to call end.
func (a *arrivals) begin(r *http.Request, drop func()) *arrival {
	source, _, _ := net.SplitHostPort(r.RemoteAddr)
	body := &arrival{source: source, drop: drop}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.all = append(a.all, body)
	return body
}

// end frees the memory of a body, and returns false if it was dropped.
func (a *arrivals) end(body *arrival) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.remove(body)
	return !body.isDropped
}

func (a *arrivals) remove(body *arrival) {
	a.all = slices.DeleteFunc(a.all, func(other *arrival) bool { return other == body })
	a.charge(body, -body.bytes)
}

func (a *arrivals) charge(body *arrival, bytes int64) {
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

// grow charges a body for more bytes, and drops bodies until all fit. It returns false if this one is dropped.
func (a *arrivals) grow(body *arrival, bytes int64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if body.isDropped {
		return false
	}
	a.charge(body, bytes)
	for a.total > maxArriving {
		// MaxFunc returns the first of equal ones, which is the oldest.
		dropped := slices.MaxFunc(a.all, func(x, y *arrival) int {
			return cmp.Compare(a.bySource[x.source], a.bySource[y.source])
		})
		a.remove(dropped)
		dropped.isDropped = true
		dropped.drop()
	}
	return !body.isDropped
}

// read reads a body to its end.
func (a *arrivals) read(body *arrival, from io.Reader) ([]byte, error) {
	var content []byte
	for {
		if len(content) == cap(content) {
			// The last buffer has room for one more byte than a body may have, so that its end can be read.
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
