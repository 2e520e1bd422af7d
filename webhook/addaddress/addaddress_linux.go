package addaddress

import (
	"fmt"
	"net/netip"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"github.com/spf13/cobra"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// The ports that are redirected. A Ceph daemon takes the first free ones from ms_bind_port_min, which is 6800 by
// default. A pod has one daemon, so the range is more than large enough.
const (
	firstCephPort = 6800
	lastCephPort  = 6899
)

// AddCommand adds the command to the root command of the program. It is hidden, because no user runs it.
func AddCommand(root *cobra.Command) {
	root.AddCommand(&cobra.Command{
		Use:    advertise.AddAddressCommand + " IP",
		Short:  "Add a global IP to this pod, and redirect the connections of Ceph to it",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			ip, err := netip.ParseAddr(args[0])
			if err != nil {
				return err
			}
			return addAddress(ip)
		},
	})
}

// addAddress adds the address to the loopback interface, and redirects TCP connections to Ceph's ports at any other
// address to it. The container can run again in the same pod, so it replaces what exists.
func addAddress(ip netip.Addr) error {
	loopback, err := netlink.LinkByName("lo")
	if err != nil {
		return fmt.Errorf("find the interface lo: %w", err)
	}
	if err := netlink.AddrReplace(loopback, &netlink.Addr{IPNet: netlink.NewIPNet(ip.AsSlice())}); err != nil {
		return fmt.Errorf("add %s to the interface lo, which needs the capability NET_ADMIN: %w", ip, err)
	}
	family := nftables.TableFamilyIPv4
	if ip.Is6() {
		family = nftables.TableFamilyIPv6
	}
	rules, err := nftables.New()
	if err != nil {
		return fmt.Errorf("connect to nftables: %w", err)
	}
	table := &nftables.Table{Family: family, Name: "rook-clusterset"}
	// Only an existing table can be deleted.
	rules.AddTable(table)
	rules.DelTable(table)
	rules.AddTable(table)
	incoming := rules.AddChain(natChain(table, "prerouting", nftables.ChainHookPrerouting))
	rules.AddRule(&nftables.Rule{Table: table, Chain: incoming, Exprs: redirectTo(ip, family)})
	// A proxy in the pod dials the pod IP. Only connections within the pod use lo, so those to other daemons are not
	// redirected.
	local := rules.AddChain(natChain(table, "output", nftables.ChainHookOutput))
	viaLoopback := []expr.Any{
		&expr.Meta{Key: expr.MetaKeyOIFTYPE, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: binaryutil.NativeEndian.PutUint16(unix.ARPHRD_LOOPBACK)},
	}
	rules.AddRule(&nftables.Rule{Table: table, Chain: local, Exprs: append(viaLoopback, redirectTo(ip, family)...)})
	if err := rules.Flush(); err != nil {
		return fmt.Errorf("redirect the ports of Ceph to %s with nftables: %w", ip, err)
	}
	return nil
}

// natPriority lets the redirect come before the rules of a service mesh, which have the usual priority -100. Of chains
// with the same priority, the one that was added last comes first, and the first that translates a connection decides.
const natPriority = -150

func natChain(table *nftables.Table, name string, hook *nftables.ChainHook) *nftables.Chain {
	return &nftables.Chain{
		Name: name, Table: table, Type: nftables.ChainTypeNAT, Hooknum: hook,
		Priority: nftables.ChainPriorityRef(natPriority),
	}
}

// redirectTo returns the rule that gives TCP connections to Ceph's ports this destination address.
func redirectTo(ip netip.Addr, family nftables.TableFamily) []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.IPPROTO_TCP}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2},
		&expr.Range{
			Op: expr.CmpOpEq, Register: 1, FromData: binaryutil.BigEndian.PutUint16(firstCephPort),
			ToData: binaryutil.BigEndian.PutUint16(lastCephPort),
		},
		&expr.Immediate{Register: 1, Data: ip.AsSlice()},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: uint32(family), RegAddrMin: 1},
	}
}
