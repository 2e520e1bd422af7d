package rookstandin

import (
	"net/netip"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// mon is a mon that the operator is about to write.
type mon struct {
	id string
	// endpoint only has a port until the address is known.
	endpoint netip.AddrPort
}

// deployment returns a Deployment. For a Model, it contains less.
func (o *Operator) deployment(shape string, v shapes.Values) *appsv1.Deployment {
	if o.synchronous {
		return shapes.MakeBare(o.cluster, shape, v)
	}
	return shapes.Make[appsv1.Deployment](o.cluster, shape, v)
}

func (o *Operator) monValues(m mon) shapes.Values {
	v := shapes.Values{"type": "mon", "id": m.id, "fsid": o.fsid, "port": int(m.endpoint.Port()), "publicIP": ""}
	if m.endpoint.Addr().IsValid() {
		v["publicIP"] = m.endpoint.Addr().String()
	}
	return v
}

// monDeployment returns the Deployment of a mon. Like Rook, it sets the last-applied annotation before the storage and
// the node.
func (o *Operator) monDeployment(m mon) *appsv1.Deployment {
	v := o.monValues(m)
	withoutPlacement := o.deployment("mon", v)
	shapes.SetLastApplied(withoutPlacement)
	v["placed"] = true
	if node, ok := o.memory.mapping[m.id]; ok && node != nil {
		v["node"] = node.Hostname
	}
	d := o.deployment("mon", v)
	d.Annotations = withoutPlacement.Annotations
	return d
}

// canaryDeployment returns the Deployment that finds a node for a mon.
func (o *Operator) canaryDeployment(m mon) *appsv1.Deployment {
	v := o.monValues(mon{id: m.id, endpoint: netip.AddrPortFrom(netip.Addr{}, m.endpoint.Port())})
	v["canary"], v["placed"] = true, true
	return o.deployment("mon", v)
}

// OSD is an OSD that the prepare job reports.
type OSD struct {
	ID string
	// OnFile is set for a real OSD on a machine without spare devices. Rook does not support it.
	OnFile bool
	node   string
}

// uuid returns the UUID of the OSD.
func (osd OSD) uuid() string {
	return "00000000-0000-4000-8000-" + strings.Repeat("0", 12-len(osd.ID)) + osd.ID
}

func (o *Operator) osdValues(osd OSD) shapes.Values {
	backing := map[bool]string{false: "device", true: "file"}[osd.OnFile]
	return shapes.Values{
		"type": "osd", "id": osd.ID, "fsid": o.fsid, "uuid": osd.uuid(), "node": osd.node, "backing": backing,
	}
}
