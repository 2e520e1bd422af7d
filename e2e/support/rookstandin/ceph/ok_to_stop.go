package ceph

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// OKToStopOSD implements Commands, for pools of size 3 whose failure domain is the host. The OSDs of a host can stop
// together while those of all other hosts run. An OSD that is down can always stop.
func (c *Cluster) OKToStopOSD(ctx context.Context, access Access, id string, limit int) ([]string, error) {
	if _, err := c.QuorumStatus(ctx, access); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	batch := []string{id}
	if c.osds[id] == nil {
		return batch, nil
	}
	if slices.Contains(c.neededHosts, c.hosts[id]) {
		return nil, errors.New("PGs would become inactive")
	}
	for _, other := range slices.Sorted(maps.Keys(c.hosts)) {
		isOnSameHost := c.hosts[other] == c.hosts[id]
		if !isOnSameHost && c.osds[other] == nil {
			return nil, fmt.Errorf("PGs would become inactive, because osd.%s on another host is down", other)
		}
		if isOnSameHost && other != id && len(batch) < limit {
			batch = append(batch, other)
		}
	}
	return batch, nil
}

// NeedHostsOf makes ok-to-stop refuse all OSDs on the hosts of these OSDs, and no others.
func (c *Cluster) NeedHostsOf(ids ...string) {
	c.change(func() {
		c.neededHosts = nil
		for _, id := range ids {
			c.neededHosts = append(c.neededHosts, c.hosts[id])
		}
	})
}

func (c *Cluster) placeOSD(id, host string) { c.change(func() { c.hosts[id] = host }) }

// deleteOSD stops an OSD, and assumes that Ceph has moved its data to other OSDs.
func (c *Cluster) deleteOSD(id string) {
	c.change(func() {
		delete(c.osds, id)
		delete(c.hosts, id)
	})
}
