package mcsstandin

import (
	"net/netip"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Condition is the reason and the message of a condition.
type Condition struct {
	Reason  string
	Message string
}

// AwaitingExport is the condition while the broker does not answer.
var AwaitingExport = Condition{Reason: "AwaitingExport", Message: "awaiting aggregation on the broker"}

// Fault is a fault of one export. The zero value is a healthy export.
type Fault struct {
	// NeverValid keeps the condition Valid at False. The global IP is allocated anyway.
	NeverValid *Condition
	// NoAllocation simulates an exhausted pool.
	NoAllocation bool
	// PeerAddress publishes an address from the range of the first peer.
	PeerAddress bool
	// SecondHighest passes over the highest free address, as if another Service had it at that moment.
	SecondHighest bool
	// DNSOnly publishes the address only in DNS.
	DNSOnly bool
	// Delay is added to the delay of the allocation.
	Delay time.Duration
}

// SetFault replaces the fault of a Service.
func (s *Standin) SetFault(namespace, name string, f Fault) {
	key := types.NamespacedName{Namespace: namespace, Name: name}
	s.locked(func() { s.faults[key] = f })
	s.enqueue(key)
}

// Reallocate replaces the global IP of a Service, as a restart of Globalnet can.
func (s *Standin) Reallocate(namespace, name string) {
	key := types.NamespacedName{Namespace: namespace, Name: name}
	s.locked(func() {
		if r := s.records[key]; r != nil {
			s.replaceAddress(r)
		}
	})
	s.enqueue(key)
}

// SetFreshAddresses changes Options.FreshAddresses for the addresses of this cluster that are released from now on.
func (s *Standin) SetFreshAddresses(fresh bool) {
	s.pool.mu.Lock()
	defer s.pool.mu.Unlock()
	s.pool.fresh = fresh
}

// RestartGlobalnet stops Globalnet for some time, in which no GlobalIngressIP has an address. A real restart takes 8 to
// 18 s. Then each Service gets its previous address. With Submariner 0.19, it gets a new one if its internal Service is
// missing.
func (s *Standin) RestartGlobalnet(remaining time.Duration) {
	s.restart(&s.globalnetBack, remaining, func(r *record) {
		r.stored, r.restarted, r.abandoned = netip.Addr{}, true, false
	})
}

// RestartLighthouse stops the agent for some time, in which no export is Valid. A real restart takes tens of seconds.
// Then Lighthouse reads the GlobalIngressIPs and its configuration again.
func (s *Standin) RestartLighthouse(remaining time.Duration) {
	s.locked(func() { s.lists = nil })
	s.restart(&s.lighthouseBack, remaining, func(r *record) { r.stale = false })
}

func (s *Standin) restart(back *time.Time, remaining time.Duration, each func(*record)) {
	var keys []types.NamespacedName
	s.locked(func() {
		*back = time.Now().Add(remaining)
		for key, r := range s.records {
			each(r)
			keys = append(keys, key)
		}
	})
	for _, key := range keys {
		s.enqueue(key)
	}
}

func (s *Standin) remaining(back *time.Time) (remaining time.Duration) {
	s.locked(func() { remaining = time.Until(*back) })
	return remaining
}
