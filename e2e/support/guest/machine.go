package guest

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"
)

// Machine describes a guest.
type Machine struct {
	// Files is the directory from assets.Guest, and Archive is a file that the guest sees as /dev/vdb.
	Files, Archive string
	// Tap is the network device to which the guest's eth0 is connected. Its MAC address is derived from IP.
	Tap string
	IP  netip.Addr
	// Console is the path of the log of the guest's console, and Socket is the path for the connection to its Shell.
	Console, Socket string
}

// Command returns the command that runs the guest. QEMU keeps the changes of the disk in TMPDIR.
func (m Machine) Command() []string {
	kernel := []string{
		"console=ttyS0", "quiet", "panic=-1",
		// On a busy machine, the kernel can take its emulated timer for broken.
		"no_timer_check",
		// With fixed addresses, QEMU reuses the code that it has translated for a program. The rest saves CPU time too.
		"nokaslr", "norandmaps", "mitigations=off", "cryptomgr.notests", "init_on_alloc=0", "apparmor=0", "audit=0",
	}
	ip := m.IP.As4()
	return []string{
		"qemu-system-x86_64",
		// Images that are based on Enterprise Linux 9 need at least this CPU (x86-64-v2).
		"-accel", "tcg", "-cpu", "Nehalem", "-m", "2048", "-nodefaults", "-no-reboot", "-display", "none",
		"-kernel", filepath.Join(m.Files, "vmlinuz"), "-initrd", filepath.Join(m.Files, "initramfs"),
		"-append", strings.Join(kernel, " "),
		"-drive", "if=virtio,format=raw,snapshot=on,file=" + filepath.Join(m.Files, "disk"),
		"-drive", "if=virtio,format=raw,readonly=on,file=" + m.Archive,
		"-netdev", "tap,id=node,script=no,downscript=no,ifname=" + m.Tap,
		"-device", fmt.Sprintf("virtio-net-pci,netdev=node,romfile=,mac=52:54:00:%02x:%02x:%02x", ip[1], ip[2], ip[3]),
		"-serial", "file:" + m.Console, "-serial", "unix:" + m.Socket + ",server=on",
	}
}
