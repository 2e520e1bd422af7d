package kube

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Limiters has a rate limiter for each key, such as a namespace. It is safe for concurrent use.
type Limiters struct {
	interval time.Duration
	mu       sync.Mutex
	byKey    map[string]*rate.Limiter
}

// NewLimiters returns Limiters that allow one event per interval for each key. An interval of zero disables the limit.
func NewLimiters(interval time.Duration) *Limiters {
	return &Limiters{interval: interval, byKey: map[string]*rate.Limiter{}}
}

func (l *Limiters) of(key string) *rate.Limiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byKey[key] == nil {
		l.byKey[key] = rate.NewLimiter(rate.Every(l.interval), 1)
	}
	return l.byKey[key]
}

// Wait returns when the next event is allowed, or with an error if the context ends before that.
func (l *Limiters) Wait(ctx context.Context, key string) error {
	if err := l.of(key).Wait(ctx); err != nil {
		return fmt.Errorf("wait for the rate limit of %s: %w", key, err)
	}
	return nil
}

// Take counts an event and returns zero if it is allowed now. Otherwise it returns the time until one is allowed.
func (l *Limiters) Take(key string, now time.Time) time.Duration {
	reservation := l.of(key).ReserveN(now, 1)
	delay := reservation.DelayFrom(now)
	if delay > 0 {
		reservation.CancelAt(now)
	}
	return delay
}

// SetInterval changes the interval of one key.
func (l *Limiters) SetInterval(key string, now time.Time, interval time.Duration) {
	l.of(key).SetLimitAt(now, rate.Every(interval))
}
