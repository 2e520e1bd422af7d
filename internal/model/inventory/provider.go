package inventory

import (
	"cmp"
	"net/netip"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Provider has the properties of a source of global IPs on which common decisions depend. No decision reads its name.
type Provider struct {
	// Name is what the status and the commands show.
	Name string
	// ExportKind is the kind of the objects that store exports. LacksExportKind is true if its CRD is not installed.
	ExportKind      schema.GroupVersionKind
	LacksExportKind bool
	// ExportPrefix begins the name of such an object. It is empty if the object has the name of its daemon.
	ExportPrefix string
	// AllowsIPv6 is true if a global IP can be an IPv6 address.
	AllowsIPv6 bool
	// SelectsPods is true if an export leads to the pods without a ClusterIP Service.
	SelectsPods bool
	// LacksTunnel is true if the traffic between the clusters is only encrypted if Ceph does that.
	LacksTunnel bool
	// ChoosesAddresses is true if the provider takes the addresses from Range. It gives a daemon the address that it
	// advertises again, and a released address only to a daemon of the same namespace.
	ChoosesAddresses bool
	// Range is invalid if the namespace has no valid one.
	Range netip.Prefix
}

// ExportName returns the name of the object that stores the export of a daemon.
func (p Provider) ExportName(d rook.Daemon) string {
	return cmp.Or(p.ExportPrefix, rook.NamePrefix) + string(d.Type) + "-" + d.ID
}

// Excludes returns whether the provider is known not to give out the address. An admin can change the range until the
// first daemon advertises an address, and the records follow later.
func (p Provider) Excludes(address netip.Addr) bool {
	return p.ChoosesAddresses && !p.Range.Contains(address)
}
