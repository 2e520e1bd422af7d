package node

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/guest"
)

// GuestLabel is the key of a label and of a taint with the effect NoSchedule. Only guests have them, because a guest is
// too slow for anything that doesn't need its kernel, and its clock is too inexact for a mon.
const GuestLabel = "e2e.rook-clusterset.io/guest"

// GuestDir is the directory of a guest that has the files of GuestOptions. It also has the directory of the kubelet,
// which is therefore where a CSI driver expects it.
const GuestDir = "/var/lib"

// GuestOptions are the options of a guest.
type GuestOptions struct {
	// Images are image archives, besides the pause image and assets.BusyboxImage. A guest can't import images later.
	Images []string
	// Files are copied into GuestDir.
	Files []string
}

// Guest is a node in QEMU, with Debian's Linux and its clients for RBD and CephFS.
type Guest struct {
	*guest.Shell

	Name   string
	NodeIP netip.Addr
}

// AddGuest adds a node that can mount Ceph's volumes, and waits until it is Ready. QEMU emulates its CPU, so the
// machine needs neither KVM nor Ceph's kernel modules. It must be amd64, and have the packages of `make e2e-rook`.
//
// A guest needs half a core while it mounts a volume, so give a cluster at most one. The rules of AddWorker apply too.
func (n *Node) AddGuest(ctx context.Context, o GuestOptions) (*Guest, error) {
	w, err := n.nextWorker("guest")
	if err != nil {
		return nil, err
	}
	w.seenDir, w.cgroup = GuestDir, ""
	g, err := n.startGuest(ctx, w, o)
	if err != nil {
		return nil, fmt.Errorf("add node %s (set %s to keep its logs): %w", w.Name, keepVariable, err)
	}
	return g, nil
}

func (n *Node) startGuest(ctx context.Context, w *Node, o GuestOptions) (*Guest, error) {
	files, err := assets.Guest(ctx, o.Images...)
	if err != nil {
		return nil, err
	}
	network, err := n.prepareWorker(ctx, w)
	if err != nil {
		return nil, err
	}
	if err := packFiles(w.dir, w.dir+".tar", o.Files); err != nil {
		return nil, fmt.Errorf("pack the files of the guest: %w", err)
	}
	cable := fmt.Sprintf("ip tuntap add %[1]s mode tap; ip link set %[1]s up master %s", w.port(), Bridge)
	if err := n.runScript(ctx, cable); err != nil {
		return nil, err
	}
	machine := guest.Machine{
		Files: files, Archive: w.dir + ".tar", Tap: w.port(), IP: w.NodeIP,
		Console: filepath.Join(w.Logs, "console.log"), Socket: w.path("shell.sock"),
	}
	qemu := append([]string{"--net=" + n.NetNS}, machine.Command()...)
	emulator, err := n.processes.Start(w.Logs, "qemu", "nsenter", append(n.environment(), "TMPDIR="+w.dir), qemu...)
	if err != nil {
		return nil, err
	}
	if err := prefer(emulatorCgroup(n.Name), emulator.PID()); err != nil {
		return nil, err
	}
	g := &Guest{Name: w.Name, NodeIP: w.NodeIP}
	if g.Shell, err = machine.Connect(ctx); err != nil {
		return nil, err
	}
	kubelet := append(w.kubeletArgs(), "--node-labels="+GuestLabel+"=true",
		"--register-with-taints="+GuestLabel+":NoSchedule")
	if _, err := g.Run(ctx, strings.Join([]string{
		"tar -xf /dev/vdb -C " + GuestDir,
		"hostname " + w.Name,
		"ip link set eth0 name " + Bridge,
		network,
		inBackground("containerd", w.containerdArgs()),
		"until [ -S " + GuestDir + "/containerd.sock ]; do kill -0 $!; sleep 1; done",
		inBackground("kubelet", kubelet),
	}, "\n")); err != nil {
		return nil, err
	}
	if err := w.waitForNode(ctx); err != nil {
		return nil, errors.Join(err, g.LastWords())
	}
	// Each run of iptables costs a guest about a second.
	_, err = g.Run(ctx, inBackground("kube-proxy", append(w.kubeProxyArgs(), "--iptables-min-sync-period=2s")))
	return g, err
}

// emulatorCgroup is the cgroup of a cluster's QEMU.
func emulatorCgroup(name string) string { return cgroupName(name) + "-qemu" }

// prefer moves a process to a cgroup with twice the usual share of the CPU. On a busy machine, a guest would otherwise
// split one share with the control planes, and get less than it needs to stay Ready.
func prefer(cgroup string, pid int) error {
	dir, file, share := filepath.Join(cgroupRoot, cgroup), "cpu.weight", "200"
	if _, err := os.Stat(filepath.Join(cgroupRoot, "cgroup.controllers")); err != nil {
		dir, file, share = filepath.Join(cgroupRoot, "cpu", cgroup), "cpu.shares", "2048"
	}
	err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, file), []byte(share), 0o600),
		os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0o600))
	if err != nil {
		return fmt.Errorf("give QEMU its share of the CPU: %w", err)
	}
	return nil
}

// inBackground returns the shell command that starts a program of a guest, with its output on the console.
func inBackground(program string, args []string) string {
	return fmt.Sprintf("GOMAXPROCS=1 GOGC=300 %s '%s' >/dev/console 2>&1 &", program, strings.Join(args, "' '"))
}

// packFiles writes a tar archive with the content of a directory, after it has copied further files there.
func packFiles(dir, archive string, files []string) error {
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(file)), content, 0o755); err != nil {
			return err
		}
	}
	file, err := os.Create(archive)
	if err != nil {
		return err
	}
	writer := tar.NewWriter(file)
	return errors.Join(writer.AddFS(os.DirFS(dir)), writer.Close(), file.Close())
}
