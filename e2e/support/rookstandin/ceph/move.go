package ceph

import "net/netip"

// MoveStep is a step of the init container that moves a mon.
type MoveStep string

// The steps of a move, in their order.
const (
	// WriteMark checks that the other mons have a quorum, and writes a mark to the volume of the mon.
	WriteMark MoveStep = "write the mark"
	// SetAddress runs ceph mon set-addrs.
	SetAddress MoveStep = "set the address"
	// InjectMonmap stores the monmap of the quorum, and removes the mark.
	InjectMonmap MoveStep = "inject the monmap"
)

// hold delays a step of a move.
type hold struct {
	step MoveStep
	// reached is set when the container waits before the step.
	reached bool
}

// StepMove runs the next step of the init container that moves a stopped mon to an address. It returns the termination
// message, or "" if the container still runs. timedOut is whether the container has waited long enough for a quorum.
// With a mark, it waits forever.
func (c *Cluster) StepMove(id string, to netip.Addr, timedOut bool) (message string) {
	c.change(func() {
		m, hasStore := c.mons[id]
		agreed, inMonmap := c.monmap[id]
		switch {
		case hasStore && !m.marked && m.address == to:
			message = "moved " + to.String()
		case len(c.quorum()) == 0:
			if timedOut && hasStore && !m.marked {
				message = "not-moved " + m.address.String()
			}
		case !inMonmap:
			message = "removed"
		case !hasStore:
			message = "not-moved unknown"
		case !m.marked:
			m.marked = !c.waitsBefore(id, WriteMark)
		case agreed != to:
			if !c.waitsBefore(id, SetAddress) {
				c.monmap[id] = to
			}
		case !c.waitsBefore(id, InjectMonmap):
			m.address, m.marked = to, false
			message = "moved " + to.String()
		}
	})
	return message
}

func (c *Cluster) waitsBefore(id string, step MoveStep) bool {
	h := c.holds[id]
	if h == nil || h.step != step {
		return false
	}
	h.reached = true
	return true
}

// HoldMove makes the moves of a mon wait before a step, until ReleaseMove.
func (c *Cluster) HoldMove(id string, step MoveStep) {
	c.change(func() { c.holds[id] = &hold{step: step} })
}

// ReleaseMove ends the effect of HoldMove.
func (c *Cluster) ReleaseMove(id string) { c.change(func() { delete(c.holds, id) }) }

// IsMoveHeld reports whether a move of the mon has reached the step of HoldMove.
func (c *Cluster) IsMoveHeld(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.holds[id] != nil && c.holds[id].reached
}
