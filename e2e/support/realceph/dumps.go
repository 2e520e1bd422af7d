package realceph

import (
	"context"
	"encoding/json"
	"net/netip"
	"strconv"
)

// MonDump returns the public addresses of the mons in the monmap.
func MonDump(ctx context.Context, c Client) (map[string]Addresses, error) {
	var read Monmap
	if err := runJSON(ctx, c, &read, "ceph", "mon", "dump"); err != nil {
		return nil, err
	}
	mons := map[string]Addresses{}
	for _, mon := range read.Mons {
		mons[mon.Name] = mon.Public
	}
	return mons, nil
}

// OSD is an OSD in the osdmap.
type OSD struct {
	ID int `json:"osd"`
	// Up is 1 if the OSD is up.
	Up int `json:"up"`
	// Clients use Public, and other OSDs use Cluster and the heartbeat addresses.
	Public         Addresses `json:"public_addrs"`
	Cluster        Addresses `json:"cluster_addrs"`
	HeartbeatFront Addresses `json:"heartbeat_front_addrs"`
	HeartbeatBack  Addresses `json:"heartbeat_back_addrs"`
}

// OSDDump returns the OSDs of the osdmap by ID. Without an epoch, it reads the latest one.
func OSDDump(ctx context.Context, c Client, epoch ...string) (map[string]OSD, error) {
	var read struct {
		OSDs []OSD `json:"osds"`
	}
	if err := runJSON(ctx, c, &read, append([]string{"ceph", "osd", "dump"}, epoch...)...); err != nil {
		return nil, err
	}
	osds := map[string]OSD{}
	for _, osd := range read.OSDs {
		osds[strconv.Itoa(osd.ID)] = osd
	}
	return osds, nil
}

// OSDEpoch returns the epoch of the latest osdmap.
func OSDEpoch(ctx context.Context, c Client) (int, error) {
	var read struct {
		Epoch int `json:"epoch"`
	}
	err := runJSON(ctx, c, &read, "ceph", "osd", "stat")
	return read.Epoch, err
}

// Mgr is the active mgr in the mgrmap.
type Mgr struct {
	// GID changes with each start of a mgr. It is 0 if no mgr is active.
	GID       int       `json:"active_gid"`
	Addresses Addresses `json:"active_addrs"`
	Available bool      `json:"available"`
}

// MgrDump returns the active mgr.
func MgrDump(ctx context.Context, c Client) (Mgr, error) {
	var read Mgr
	err := runJSON(ctx, c, &read, "ceph", "mgr", "dump")
	return read, err
}

// Status is the result of ceph status.
type Status struct {
	// Quorum has the names of the mons in quorum.
	Quorum []string `json:"quorum_names"`
	OSDs   struct {
		Up int `json:"num_up_osds"`
		In int `json:"num_in_osds"`
	} `json:"osdmap"`
}

// GetStatus returns the status of the cluster.
func GetStatus(ctx context.Context, c Client) (Status, error) {
	var read Status
	err := runJSON(ctx, c, &read, "ceph", "status")
	return read, err
}

// Addresses are the addresses of a daemon for both versions of the protocol.
type Addresses struct {
	V2, V1 netip.AddrPort
}

// Addr returns the IP address, which is invalid if there is none.
func (a Addresses) Addr() netip.Addr {
	if a.V2.IsValid() {
		return a.V2.Addr()
	}
	return a.V1.Addr()
}

// UnmarshalJSON decodes Ceph's format. It ignores invalid addresses, which daemons have before their first start.
func (a *Addresses) UnmarshalJSON(text []byte) error {
	var read struct {
		Addrvec []struct {
			Type string `json:"type"`
			Addr string `json:"addr"`
		} `json:"addrvec"`
	}
	if err := json.Unmarshal(text, &read); err != nil {
		return err
	}
	for _, entry := range read.Addrvec {
		endpoint, err := netip.ParseAddrPort(entry.Addr)
		switch {
		case err != nil:
		case entry.Type == "v2":
			a.V2 = endpoint
		case entry.Type == "v1":
			a.V1 = endpoint
		}
	}
	return nil
}

// Monmap is the monmap in Ceph's JSON format.
type Monmap struct {
	Mons []struct {
		Name   string    `json:"name"`
		Public Addresses `json:"public_addrs"`
	} `json:"mons"`
}
