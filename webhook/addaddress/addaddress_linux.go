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

// The range of ports that are redirected. A Ceph daemon takes the first free ports from ms_bind_port_min, which is 6800
// by default. A pod only has one daemon, so this range is more than large enough.
const (
	firstCephPort = 6800
	lastCephPort  = 6899
)

// AddCommand adds the add-address command to the program's root command. It is hidden, because users never run it.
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

// addAddress adds the address to the loopback interface. It also redirects TCP connections that arrive at Ceph's ports
// on any other address, such as the pod IP, because the daemon only listens on the global IP. The init container can
// run again in the same pod, so addAddress replaces whatever an earlier run has left.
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
	// Start with an empty table. Deleting a table that doesn't exist is an error, so add it first.
	rules.AddTable(table)
	rules.DelTable(table)
	rules.AddTable(table)
	incoming := rules.AddChain(natChain(table, "prerouting", nftables.ChainHookPrerouting))
	rules.AddRule(&nftables.Rule{Table: table, Chain: incoming, Exprs: redirectTo(ip, family)})
	// A proxy in the same pod dials the pod IP, so redirect outgoing connections too. Only those within the pod go
	// through lo, so connections to other daemons aren't affected.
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

// natPriority puts the redirect ahead of a service mesh's rules, which have the usual priority of -100. The first chain
// that translates a connection wins, and among chains with the same priority, that is the one added last.
const natPriority = -150

func natChain(table *nftables.Table, name string, hook *nftables.ChainHook) *nftables.Chain {
	return &nftables.Chain{
		Name: name, Table: table, Type: nftables.ChainTypeNAT, Hooknum: hook,
		Priority: nftables.ChainPriorityRef(natPriority),
	}
}

// redirectTo returns the rule that changes the destination of TCP connections to Ceph's ports to ip.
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
