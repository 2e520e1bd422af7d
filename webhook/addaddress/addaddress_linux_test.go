package addaddress

import (
	"net"
	"net/netip"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// inNetwork creates a network namespace. It returns the ID of a thread there, and a function that runs others in it.
func inNetwork(t *testing.T) (id int, run func(func())) {
	t.Helper()
	calls, ids := make(chan func()), make(chan int)
	go func() {
		// The thread ends with the goroutine, and its namespace with it.
		runtime.LockOSThread()
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			ids <- 0
			return
		}
		ids <- unix.Gettid()
		for call := range calls {
			call()
		}
	}()
	if id = <-ids; id == 0 {
		t.Skip("may not create a network namespace")
	}
	t.Cleanup(func() { close(calls) })
	return id, func(call func()) {
		done := make(chan struct{})
		calls <- func() { defer close(done); call() }
		<-done
		if t.Failed() {
			t.FailNow()
		}
	}
}

func TestAPeerReachesADaemonThatBindsAnAddressOfItsPod(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root")
	}
	for name, c := range map[string]struct{ global, pod, peer string }{
		"IPv4": {"242.0.0.10", "10.1.0.5/24", "10.1.0.6/24"},
		"IPv6": {"fd42::10", "fd01::5/64", "fd01::6/64"},
	} {
		t.Run(name, func(t *testing.T) {
			_, inPod := inNetwork(t)
			peer, inPeer := inNetwork(t)
			up := func(link, address string) {
				found, err := netlink.LinkByName(link)
				require.NoError(t, err)
				if address != "" {
					parsed, err := netlink.ParseAddr(address)
					require.NoError(t, err)
					parsed.Flags = unix.IFA_F_NODAD
					require.NoError(t, netlink.AddrAdd(found, parsed))
				}
				require.NoError(t, netlink.LinkSetUp(found))
			}
			inPod(func() {
				require.NoError(
					t,
					netlink.LinkAdd(&netlink.Veth{
						Name: "eth0", PeerName: "eth0",
						PeerNamespace: netlink.NsPid(peer),
					}))
				up("lo", "")
				up("eth0", c.pod)
			})
			inPeer(func() { up("eth0", c.peer) })

			global := netip.MustParseAddr(c.global)
			inPod(func() {
				// A kubelet can run an init container again.
				require.NoError(t, addAddress(global))
				require.NoError(t, addAddress(global))
				for _, port := range []uint16{6800, 7000} {
					daemon, err := net.Listen("tcp", netip.AddrPortFrom(global, port).String())
					require.NoError(t, err)
					t.Cleanup(func() { require.NoError(t, daemon.Close()) })
				}
			})
			dial := func(address string, port uint16) error {
				connection, err := net.DialTimeout("tcp",
					netip.AddrPortFrom(netip.MustParsePrefix(address).Addr(), port).String(), 5*time.Second)
				if err == nil {
					err = connection.Close()
				}
				return err
			}
			inPeer(func() {
				require.NoError(t, dial(c.pod, 6800), "the connection to the pod IP reaches the daemon")
				require.Error(t, dial(c.pod, 7000), "other ports are not redirected")
				osd, err := net.Listen("tcp", ":6801")
				require.NoError(t, err)
				t.Cleanup(func() { require.NoError(t, osd.Close()) })
			})
			inPod(func() {
				require.NoError(t, dial(c.pod, 6800), "a proxy in the pod reaches the daemon at the pod IP")
				require.NoError(t, dial(c.peer, 6801), "the daemon reaches other daemons")
				addMeshRule(t, global)
			})
			inPeer(func() { require.NoError(t, dial(c.pod, 6800), "rules that are added later do not come first") })
		})
	}
}

// addMeshRule sends all incoming TCP connections to the port of a sidecar, at the priority of iptables. No sidecar
// listens there.
func addMeshRule(t *testing.T, ip netip.Addr) {
	t.Helper()
	rules, err := nftables.New()
	require.NoError(t, err)
	table := &nftables.Table{Family: nftables.TableFamilyIPv4, Name: "mesh"}
	if ip.Is6() {
		table.Family = nftables.TableFamilyIPv6
	}
	chain := rules.AddChain(&nftables.Chain{
		Name: "prerouting", Table: rules.AddTable(table), Type: nftables.ChainTypeNAT,
		Hooknum: nftables.ChainHookPrerouting, Priority: nftables.ChainPriorityNATDest,
	})
	rules.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.IPPROTO_TCP}},
		&expr.Immediate{Register: 1, Data: binaryutil.BigEndian.PutUint16(15006)},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: uint32(table.Family), RegProtoMin: 1},
	}})
	require.NoError(t, rules.Flush())
}
