package verify

import (
	"sync"
	"time"
)

// pacer keeps the comparison of several volumes within a rate.
type pacer struct {
	mu sync.Mutex
	// paidUntil is the time until which the data that has been read uses up the rate.
	paidUntil time.Time
}

// pace returns how long to pause after reading size bytes, so that all reads together stay within rate bytes per
// second. began is when the read began.
func (p *pacer) pace(began time.Time, size, rate int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.paidUntil.Before(began) {
		p.paidUntil = began
	}
	p.paidUntil = p.paidUntil.Add(time.Duration(float64(size) / float64(rate) * float64(time.Second)))
	return time.Until(p.paidUntil)
}
