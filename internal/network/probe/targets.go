package probe

import (
	"cmp"
	"errors"
	"net/netip"
	"strings"
)

// The ports that daemons listen on. The mon ports come from src/include/msgr.h, and the OSD ports are the ones that a
// daemon gets in one of Rook's pods.
const (
	portMonV2 = 3300
	portMonV1 = 6789
	portOSDV2 = 6800
	portOSDV1 = 6801
)

// Target is a daemon that should be reached.
type Target struct {
	Daemon string
	// Want is the type of daemon that should answer. Zero accepts any type.
	Want Entity
	// Address is the zero value if the daemon has no global IP.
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

// ParseTarget parses [NAME=]ADDRESS[:PORT]. NAME is a type (mon, osd, mds or mgr) or a full name such as
// rook-ceph/mon.a. For a daemon without a global IP, the address after the name is empty. Errors don't quote the text.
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
