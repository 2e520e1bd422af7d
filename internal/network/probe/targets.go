package probe

import (
	"cmp"
	"errors"
	"net/netip"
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

// ParseTarget reads [NAME=]ADDRESS[:PORT]. The name is mon, osd, mds, mgr, or one such as rook-ceph/mon.a. A daemon
// without a global IP has a name and no address. An error doesn't repeat the text.
func ParseTarget(text string) (Target, error) {
	name, address, named := strings.Cut(text, "=")
	target := Target{Daemon: name}
	if named {
		if target.Want = kindOf(name); target.Want == 0 {
			return Target{}, errors.New("the type of a daemon must be mon, osd, mds or mgr")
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
		return Target{}, errors.New("an address must have the form IP or IP:PORT")
	}
	target.Address = ip.Unmap()
	target.Ports = portsOf(target.Want)
	return target, nil
}

// kindOf returns the kind of daemon that a name such as mon or rook-ceph/mon.a stands for, or 0.
func kindOf(name string) Entity {
	kind, _, _ := strings.Cut(name[strings.LastIndex(name, "/")+1:], ".")
	return map[string]Entity{"mon": EntityMon, "osd": EntityOSD, "mds": EntityMDS, "mgr": EntityMgr}[kind]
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
