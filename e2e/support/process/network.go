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
	)
	if err != nil {
		return fmt.Errorf("route all addresses to loopback: %w", err)
	}
	return nil
}
