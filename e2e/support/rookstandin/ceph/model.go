// Package ceph simulates a Ceph cluster: the addresses of the mons, their quorum and their responses. The daemons are
// the stored Deployments, and a simulated kubelet runs their pods.
//
// The interface Commands allows to use a real Ceph cluster instead.
package ceph

import (
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ErrNoAnswer is the error of a Ceph command if no mon in quorum answers.
var ErrNoAnswer = errors.New("timed out: no mon in quorum answers")

// Cluster simulates the mons and OSDs of a Ceph cluster. Its rules were measured with Ceph 18.2.7 and 20.2.4:
//   - A mon gets its address at its first start, when ceph-mon --mkfs writes the monmap: the --public-addr of
//     init-mon-fs, if mon_host also contains it. Otherwise, the mon never gets a rank. The --public-addr of the daemon
//     has no effect.
//   - The mon keeps this address until another monmap is injected into its store, see StepMove. It only joins the
//     quorum if the quorum's monmap has the same address.
//   - A running OSD follows the changes of the monmap. A mgr keeps the mon_host of its start.
//   - A daemon only answers at the address that it advertises.
//   - A new mon finds the others through mon_host. If mon_initial_members does not contain it, it joins at its
//     --public-addr. Releases before v1.20.5 replace mons in this way.
type Cluster struct {
	mu     sync.Mutex
	mons   map[string]*monDaemon
	monmap map[string]netip.Addr
	down   map[string]bool
	osds   map[string]*osdDaemon
	// hosts has the CRUSH host of each OSD, also of those that are down.
	hosts map[string]string
	// neededHosts are those whose OSDs are never ok to stop.
	neededHosts []string
	// mgrs has the running mgrs, in the order of their starts.
	mgrs []mgrDaemon
	// holds has the steps before which moves wait.
	holds map[string]*hold
	// stored reads the Deployments of the namespace, for the health.
	stored    client.Reader
	namespace string
}

type monDaemon struct {
	// MonStart has the values of the last start.
	MonStart
	// address is the address in the monmap of its store, which it advertises. It is invalid for a mon without a rank.
	address netip.Addr
	running bool
	// marked is set while its volume has the mark of a move that has begun.
	marked bool
}

type osdDaemon struct {
	public  netip.Addr
	monHost []netip.Addr
}

// MonStart has the configuration of a mon at its start.
type MonStart struct {
	ID string
	// MkfsAddr is the --public-addr of init-mon-fs.
	MkfsAddr netip.Addr
	// MonHost and InitialMembers are the values of mon_host and mon_initial_members.
	MonHost        []netip.Addr
	InitialMembers []string
}

// Quorum is the result of quorum_status.
type Quorum struct {
	// Monmap has the addresses of all mons.
	Monmap map[string]netip.Addr
	// Members has the mons in quorum, sorted.
	Members []string
}

// In reports whether the mon is in quorum.
func (q Quorum) In(id string) bool { return slices.Contains(q.Members, id) }

// New returns a cluster without daemons.
func New() *Cluster {
	return &Cluster{
		mons: map[string]*monDaemon{}, down: map[string]bool{}, osds: map[string]*osdDaemon{},
		holds: map[string]*hold{}, hosts: map[string]string{},
	}
}

// StartMon starts a mon.
func (c *Cluster) StartMon(s MonStart) {
	c.change(func() {
		m, ok := c.mons[s.ID]
		if !ok {
			m = &monDaemon{}
			joins := len(c.monmap) > 0 && !slices.Contains(s.InitialMembers, s.ID)
			if joins || slices.Contains(s.MonHost, s.MkfsAddr) {
				m.address = s.MkfsAddr
			}
			c.mons[s.ID] = m
		}
		m.running, m.MonStart = true, s
	})
}

// change runs a function with the lock, and updates the monmap and the connected OSDs.
func (c *Cluster) change(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
	c.updateMonmap()
	members, addresses := c.quorum(), slices.Collect(maps.Values(c.monmap))
	for _, osd := range c.osds {
		if c.reaches(osd.monHost, members) {
			osd.monHost = addresses
		}
	}
}

// reaches reports whether one of the mons has one of the addresses.
func (c *Cluster) reaches(dial []netip.Addr, mons []string) bool {
	return slices.ContainsFunc(mons, func(id string) bool { return slices.Contains(dial, c.monmap[id]) })
}

// StopMon stops a mon, and keeps its store.
func (c *Cluster) StopMon(id string) {
	c.change(func() {
		if m, ok := c.mons[id]; ok {
			m.running = false
		}
	})
}

// DeleteMon stops a mon, and deletes its store.
func (c *Cluster) DeleteMon(id string) { c.change(func() { delete(c.mons, id) }) }

// Kill stops a mon until Revive, even if its Deployment has replicas.
func (c *Cluster) Kill(id string) { c.change(func() { c.down[id] = true }) }

// Revive ends the effect of Kill.
func (c *Cluster) Revive(id string) { c.change(func() { delete(c.down, id) }) }

// Advertised returns the address of a mon. It returns false if the mon does not exist or has no rank.
func (c *Cluster) Advertised(id string) (netip.Addr, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if m, ok := c.mons[id]; ok {
		return m.address, m.address.IsValid()
	}
	return netip.Addr{}, false
}

// InQuorum returns the sorted mons in quorum.
func (c *Cluster) InQuorum() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.quorum()
}

// Monmap returns the addresses on which the mons have last agreed.
func (c *Cluster) Monmap() map[string]netip.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.monmap)
}

// Has reports whether a mon exists. Rook deletes the Deployment of a removed mon a moment later.
func (c *Cluster) Has(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, has := c.mons[id]
	return has
}

// QuorumAt returns the response of the first mon in quorum at one of the addresses.
func (c *Cluster) QuorumAt(dial ...netip.Addr) (Quorum, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	members := c.quorum()
	if !c.reaches(dial, members) {
		return Quorum{}, ErrNoAnswer
	}
	return Quorum{Monmap: maps.Clone(c.monmap), Members: members}, nil
}

// StartOSD starts an OSD with its public address.
func (c *Cluster) StartOSD(id string, public netip.Addr, monHost []netip.Addr) {
	c.change(func() { c.osds[id] = &osdDaemon{public: public, monHost: monHost} })
}

// StopOSD stops an OSD.
func (c *Cluster) StopOSD(id string) { c.change(func() { delete(c.osds, id) }) }

// OSDMap returns the public addresses of the OSDs that reach a mon in quorum.
func (c *Cluster) OSDMap() map[string]netip.Addr {
	c.mu.Lock()
	defer c.mu.Unlock()
	up := map[string]netip.Addr{}
	members := c.quorum()
	for id, osd := range c.osds {
		if c.reaches(osd.monHost, members) {
			up[id] = osd.public
		}
	}
	return up
}

func (c *Cluster) isRunning(id string) bool {
	m, ok := c.mons[id]
	return ok && m.running && m.address.IsValid() && !c.down[id]
}

// quorum returns the mons that run at their addresses in the monmap, if they are a majority.
func (c *Cluster) quorum() []string {
	members := slices.DeleteFunc(slices.Sorted(maps.Keys(c.monmap)), func(id string) bool {
		return !c.isRunning(id) || c.mons[id].address != c.monmap[id]
	})
	if 2*len(members) <= len(c.monmap) {
		return nil
	}
	return members
}

// updateMonmap lets running mons join, until nothing changes.
func (c *Cluster) updateMonmap() {
	if len(c.monmap) == 0 && !c.createMonmap() {
		return
	}
	for joined := true; joined; {
		joined = false
		members := c.quorum()
		for id, m := range c.mons {
			if _, known := c.monmap[id]; known || !c.isRunning(id) {
				continue
			}
			if c.reaches(m.MonHost, members) {
				c.monmap[id] = m.address
				joined = true
				break
			}
		}
	}
}

// createMonmap creates the first monmap when a majority of the initial members runs.
func (c *Cluster) createMonmap() bool {
	for id, m := range c.mons {
		if !c.isRunning(id) || !slices.Contains(m.InitialMembers, id) {
			continue
		}
		monmap := map[string]netip.Addr{}
		for _, member := range m.InitialMembers {
			if c.isRunning(member) && slices.Contains(m.MonHost, c.mons[member].address) {
				monmap[member] = c.mons[member].address
			}
		}
		if 2*len(monmap) > len(m.InitialMembers) {
			c.monmap = monmap
			return true
		}
	}
	return false
}
