package probe

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// The ports at which a daemon listens: those of mons in src/include/msgr.h, those of OSDs as Rook's pods have them.
const (
	portMonV2 = 3300
	portMonV1 = 6789
	portOSDV2 = 6800
	portOSDV1 = 6801
)

// Target is a daemon that should be reached.
type Target struct {
	Daemon string
	// Want is the kind of daemon that should answer. 0 is any.
	Want Entity
	// Address is invalid for a daemon without one.
	Address netip.Addr
	Ports   []uint16
}

func portsOf(kind Entity) []uint16 {
	switch kind {
	case EntityMon:
		return []uint16{portMonV2, portMonV1}
	case EntityOSD, EntityMDS, EntityMgr:
		return []uint16{portOSDV2, portOSDV1}
	default:
		return []uint16{portMonV2, portMonV1, portOSDV2, portOSDV1}
	}
}

// TargetsOfToken returns the mons of a bootstrap peer token as ParseTarget reads them. The token is base64 of JSON with
// fsid, client_id, key and mon_host, which Rook writes into Secret cluster-peer-token-*. The key is not read, and
// errors contain no part of the token.
func TargetsOfToken(token []byte) ([]string, error) {
	decoded, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(string(token)), ""))
	if err != nil {
		return nil, errors.New("the token is not base64")
	}
	defer clear(decoded)
	var read struct {
		MonHost string `json:"mon_host"`
	}
	if json.Unmarshal(decoded, &read) != nil {
		return nil, errors.New("the token isn't a base64-encoded JSON object")
	}
	var targets []string
	for _, text := range ipAddress.FindAllString(read.MonHost, -1) {
		if address, err := netip.ParseAddr(text); err == nil && !slices.Contains(targets, "mon="+address.String()) {
			targets = append(targets, "mon="+address.String())
		}
	}
	if len(targets) == 0 {
		return nil, errors.New("the mon_host of the token has no IP address")
	}
	return targets, nil
}

// ipAddress finds IP addresses in a mon_host such as [v2:242.0.0.10:3300/0,v1:242.0.0.10:6789/0],[fd00::11]:3300.
var ipAddress = regexp.MustCompile(`[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+|[0-9a-f]*:[0-9a-f:]*:[0-9a-f]*`)

// StatusVersion is the version of the output of status that is read.
const StatusVersion = "status.rook-clusterset.io/v1"

// States in the output of status, of daemons that need not answer at a global IP.
const (
	stateLeaving     = "leaving"
	stateReplaced    = "mon_being_replaced"
	stateHostNetwork = "host_network"
)

// TargetsOfStatus returns the daemons in the output of status -o json as ParseTarget reads them. It omits removed
// daemons, the mons of a failover, and MDS daemons and mgrs on the host network.
func TargetsOfStatus(status []byte) ([]string, error) {
	var form struct {
		APIVersion string `json:"apiVersion"`
		Daemons    []struct {
			Namespace string `json:"namespace"`
			Type      string `json:"type"`
			ID        string `json:"id"`
			GlobalIP  string `json:"globalIP"`
			State     string `json:"state"`
		} `json:"daemons"`
	}
	if err := json.Unmarshal(status, &form); err != nil {
		return nil, fmt.Errorf("read the output of status -o json: %w", err)
	}
	if form.APIVersion != StatusVersion {
		return nil,
			fmt.Errorf("read the output of status -o json: its apiVersion is %q, but this plugin expects %s. Use the "+
				"same release on both sides", form.APIVersion, StatusVersion)
	}
	var targets []string
	for _, d := range form.Daemons {
		isRemoved := d.State == stateLeaving || d.State == stateReplaced
		isOptional := d.State == stateHostNetwork && (d.Type == "mds" || d.Type == "mgr")
		if !isRemoved && !isOptional {
			targets = append(targets, fmt.Sprintf("%s/%s.%s=%s", d.Namespace, d.Type, d.ID, d.GlobalIP))
		}
	}
	if len(targets) == 0 {
		return nil, errors.New("the output of status -o json has no daemons")
	}
	return targets, nil
}

// ParseTarget reads [NAME=]ADDRESS[:PORT]. The name is mon, osd, mds, mgr, or one such as rook-ceph/mon.a. A daemon
// without a global IP has a name and no address.
func ParseTarget(text string) (Target, error) {
	name, address, named := strings.Cut(text, "=")
	target := Target{Daemon: name}
	if named {
		kind, _, _ := strings.Cut(name[strings.LastIndex(name, "/")+1:], ".")
		target.Want = map[string]Entity{"mon": EntityMon, "osd": EntityOSD, "mds": EntityMDS, "mgr": EntityMgr}[kind]
		if target.Want == 0 {
			return Target{}, fmt.Errorf("%q has an unknown daemon type. Use mon=ADDRESS, osd=ADDRESS, mds=ADDRESS or "+
				"mgr=ADDRESS", text)
		}
		if address == "" {
			return target, nil
		}
	} else {
		address = text
	}
	if endpoint, err := netip.ParseAddrPort(address); err == nil {
		target.Address = endpoint.Addr().Unmap()
		target.Ports = []uint16{endpoint.Port()}
		if !named {
			target.Want = kindAt(endpoint.Port())
		}
		return target, nil
	}
	ip, err := netip.ParseAddr(address)
	if err != nil {
		return Target{}, fmt.Errorf("%q isn't an IP address. Use IP or IP:PORT", text)
	}
	target.Address = ip.Unmap()
	target.Ports = portsOf(target.Want)
	return target, nil
}

// kindAt returns EntityMon for the ports of a mon, and otherwise 0, because all other daemons use the same ports.
func kindAt(port uint16) Entity {
	if port == portMonV2 || port == portMonV1 {
		return EntityMon
	}
	return 0
}

// Entity is a kind of daemon, by the numbers CEPH_ENTITY_TYPE_* of src/include/msgr.h. 0 is unknown.
type Entity uint8

// The kinds of daemons that can answer.
const (
	EntityMon    Entity = 0x01
	EntityMDS    Entity = 0x02
	EntityOSD    Entity = 0x04
	EntityClient Entity = 0x08
	EntityMgr    Entity = 0x10
)

var entityNames = map[Entity]string{
	EntityMon: "mon", EntityMDS: "mds", EntityOSD: "osd", EntityClient: "client", EntityMgr: "mgr",
}

func (e Entity) String() string { return cmp.Or(entityNames[e], "unknown") }
