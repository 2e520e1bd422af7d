package ceph

import (
	"net/netip"
	"slices"
)

type mgrDaemon struct {
	id      string
	monHost []netip.Addr
}

// StartMgr starts a mgr with the value of mon_host.
func (c *Cluster) StartMgr(id string, monHost []netip.Addr) {
	c.change(func() { c.mgrs = append(c.mgrs, mgrDaemon{id: id, monHost: monHost}) })
}

// StopMgr stops a mgr.
func (c *Cluster) StopMgr(id string) {
	c.change(func() { c.mgrs = slices.DeleteFunc(c.mgrs, func(m mgrDaemon) bool { return m.id == id }) })
}

// Mgrs returns the running mgrs. The first one has run longest, and is active.
func (c *Cluster) Mgrs() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var ids []string
	for _, m := range c.mgrs {
		ids = append(ids, m.id)
	}
	return ids
}

// MgrCanRespawn reports whether a running mgr comes back after ceph mgr fail. It then starts itself with the mon_host
// of its container, which must have a mon in quorum.
func (c *Cluster) MgrCanRespawn(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.mgrs, func(m mgrDaemon) bool { return m.id == id && c.reaches(m.monHost, c.quorum()) })
}
