package process

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// InNetworkNamespace makes a command run in a new network namespace. Without root, it also gets a user namespace.
func InNetworkNamespace(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Cloneflags: syscall.CLONE_NEWNET}
	if os.Getuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
}

// MakeAllAddressesLocal routes all IPv4 addresses to loopback. It returns an error unless the process is in a new
// network namespace.
func MakeAllAddressesLocal() error {
	loopback, err := netlink.LinkByName("lo")
	if err != nil {
		return fmt.Errorf("find the loopback interface: %w", err)
	}
	if loopback.Attrs().Flags&net.FlagUp != 0 {
		return errors.New("the loopback interface is up, so the network namespace is not new")
	}
	index := loopback.Attrs().Index
	all := &net.IPNet{IP: net.IPv4zero, Mask: net.CIDRMask(0, 32)}
	err = errors.Join(
		netlink.LinkSetUp(loopback),
		netlink.RouteAdd(&netlink.Route{
			LinkIndex: index, Dst: all, Table: unix.RT_TABLE_LOCAL, Type: unix.RTN_LOCAL, Scope: netlink.SCOPE_HOST,
		}),
		// kube-apiserver needs a default route, and an address of its interface.
		netlink.AddrAdd(loopback, &netlink.Addr{IPNet: netlink.NewIPNet(net.IPv4(198, 51, 100, 1))}),
		netlink.RouteAdd(&netlink.Route{LinkIndex: index, Dst: all, Scope: netlink.SCOPE_LINK}),
	)
	if err != nil {
		return fmt.Errorf("route all addresses to loopback: %w", err)
	}
	return nil
}
