package plainceph

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/guest"
)

// Kernel is a guest that uses the Ceph cluster of one site with the RBD client of Linux.
type Kernel struct {
	*guest.Shell

	qemu *exec.Cmd
	// login has the mon and the credentials, in the form that the kernel takes.
	login string
}

// StartKernel boots a guest in the site's network. dir is an empty directory for its files. The caller has to call
// Stop, unless StartKernel fails.
func (s *Site) StartKernel(ctx context.Context, dir string) (*Kernel, error) {
	files, err := assets.GuestWithoutKubernetes(ctx)
	if err != nil {
		return nil, err
	}
	// Linux 6.12 only accepts keys of the older type, which Ceph 18 doesn't know by a name.
	key, err := s.Run(ctx, nil, "sh", "-ec", `
		if ceph mon set auth_allowed_ciphers aes,aes256k >&2; then
			ceph tell mon.a config set mon_auth_allow_insecure_key true >&2
			type="--key_type aes"
		fi
		ceph auth get-or-create client.node mon 'profile rbd' osd 'profile rbd' $type >/dev/null
		ceph auth get-key client.node`)
	if err != nil {
		return nil, err
	}
	machine := guest.Machine{
		Files: files, Archive: filepath.Join(files, "initramfs"), Tap: "guest0", IP: netip.MustParseAddr("192.0.2.66"),
		Console: filepath.Join(dir, "console.log"), Socket: filepath.Join(dir, "shell.sock"),
	}
	err = s.network(ctx, "ip tuntap add guest0 mode tap && ip address add 192.0.2.65/30 dev guest0 && "+
		"ip link set guest0 up")
	if err != nil {
		return nil, err
	}
	k := &Kernel{login: fmt.Sprintf("%s:3300 name=node,secret=%s,ms_mode=prefer-crc", s.address, bytes.TrimSpace(key))}
	args := append([]string{"--target", s.PID(), "--net"}, machine.Command()...)
	k.qemu = exec.CommandContext(ctx, "nsenter", args...)
	k.qemu.Env = append(os.Environ(), "TMPDIR="+dir)
	k.qemu.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := k.qemu.Start(); err != nil {
		return nil, fmt.Errorf("start QEMU: %w", err)
	}
	if k.Shell, err = machine.Connect(ctx); err == nil {
		_, err = k.Run(ctx, "ip address add 192.0.2.66/30 dev eth0; ip link set eth0 up; "+
			"ip route add default via 192.0.2.65")
	}
	if err != nil {
		k.Stop()
		return nil, err
	}
	return k, nil
}

// Map maps an image of Pool with the given options, such as "notrim", and returns the number of its device /dev/rbdN.
func (k *Kernel) Map(ctx context.Context, image, options string) (string, error) {
	return k.Run(ctx, fmt.Sprintf("echo %s,%s %s %s - >/sys/bus/rbd/add_single_major; "+
		"grep -lx %[4]s /sys/bus/rbd/devices/*/name | cut -d / -f 6", k.login, options, Pool, image))
}

// Stop ends the guest.
func (k *Kernel) Stop() {
	_ = k.qemu.Process.Kill()
	_ = k.qemu.Wait()
}
