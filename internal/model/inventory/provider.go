package inventory

import (
	"cmp"
	"net/netip"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Provider describes a source of global IPs. Shared code bases its decisions on these properties and never on the name,
// so that it doesn't have to change for a new provider.
type Provider struct {
	// Name is the provider's name in the status and in the output of the commands.
	Name string
	// ExportKind is the kind of the objects that hold exports. LacksExportKind is true if its CRD isn't installed.
	ExportKind      schema.GroupVersionKind
	LacksExportKind bool
	// ExportPrefix is the prefix of the names of these objects. It is empty if they have the names of their daemons.
	ExportPrefix string
	// AllowsIPv6 is true if a global IP can be an IPv6 address.
	AllowsIPv6 bool
	// SelectsPods is true if an export selects the daemon's pod itself, and so doesn't need a ClusterIP Service.
	SelectsPods bool
	// LacksTunnel is true if the traffic between the clusters doesn't go through an encrypted tunnel, so that only Ceph
	// can encrypt it.
	LacksTunnel bool
	// ChoosesAddresses is true if the provider picks the addresses from Range itself. Such a provider gives a daemon
	// back the address that it already advertises, and only reuses a released address within the same namespace.
	ChoosesAddresses bool
	// Range is the namespace's range of global IPs. It is invalid if the namespace doesn't have a valid one.
	Range netip.Prefix
}

// ExportName returns the name of the object that stores the export of a daemon.
func (p Provider) ExportName(d rook.Daemon) string {
	return cmp.Or(p.ExportPrefix, rook.NamePrefix) + string(d.Type) + "-" + d.ID
}

// Excludes reports whether the address is outside the range that the provider chooses from. A record can have such an
// address for a moment, because an admin may change the range until the first daemon advertises an address from it.
func (p Provider) Excludes(address netip.Addr) bool {
	return p.ChoosesAddresses && !p.Range.Contains(address)
}
