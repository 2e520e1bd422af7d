// Package guest runs Linux in QEMU, so that a test can use the RBD and CephFS clients of the kernel. QEMU emulates the
// CPU, so the machine needs neither KVM nor Ceph's modules. The guest has busybox and the program writer.
package guest

import (
	"bufio"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
)

//go:embed init.sh
var initScript []byte

// Guest is a running Linux guest. It runs one command at a time.
type Guest struct {
	qemu    *exec.Cmd
	input   io.Writer
	output  *bufio.Scanner
	console string
}

// Start boots a guest whose connections come from the node, like those of a volume that the node has mounted. It keeps
// its files in dir, and the log of the kernel among the logs of the node. The caller must call Stop.
func Start(ctx context.Context, n *node.Node, dir string) (*Guest, error) {
	kernel, err := assets.Kernel(ctx)
	if err != nil {
		return nil, err
	}
	initramfs := filepath.Join(dir, "initramfs")
	if err := packInitramfs(ctx, filepath.Join(kernel, "root"), initramfs); err != nil {
		return nil, fmt.Errorf("pack the files of the guest: %w", err)
	}
	g := &Guest{console: filepath.Join(n.Logs, "guest.log")}
	g.qemu = n.Command(ctx, "qemu-system-x86_64", "-accel", "tcg", "-m", "768", "-nodefaults", "-no-reboot",
		"-display", "none", "-nic", "user,model=virtio-net-pci", "-serial", "file:"+g.console, "-serial", "stdio",
		"-kernel", filepath.Join(kernel, "vmlinuz"), "-initrd", initramfs,
		// On a busy machine, the kernel can take its emulated timer for broken.
		"-append", "console=ttyS0 panic=-1 no_timer_check")
	g.qemu.Stderr = os.Stderr
	if g.input, err = g.qemu.StdinPipe(); err != nil {
		return nil, fmt.Errorf("connect to QEMU: %w", err)
	}
	output, err := g.qemu.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("connect to QEMU: %w", err)
	}
	g.output = bufio.NewScanner(output)
	if err := g.qemu.Start(); err != nil {
		return nil, fmt.Errorf("start QEMU: %w", err)
	}
	if _, err := g.readResult(ctx); err != nil {
		g.Stop()
		return nil, fmt.Errorf("boot the guest: %w\n%s", err, g.kernelLog())
	}
	return g, nil
}

func packInitramfs(ctx context.Context, base, archive string) error {
	root := archive + ".root"
	if err := os.CopyFS(root, os.DirFS(base)); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(root, "init"), initScript, 0o755); err != nil {
		return err
	}
	build := exec.CommandContext(ctx, "go", "build", "-o", filepath.Join(root, "bin", "writer"),
		"github.com/rook-clusterset/rook-clusterset/e2e/guest/writer")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	pack := exec.CommandContext(ctx, "sh", "-c", `find . | bin/busybox cpio -o -H newc >"$0"`, archive)
	pack.Dir = root
	for _, cmd := range []*exec.Cmd{build, pack} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("run %s: %w: %s", cmd, err, out)
		}
	}
	return nil
}

// Run runs one line of shell commands until one fails, and returns the output. The error has the output and the end of
// the kernel's log, but not the line, which can contain a key. A command that hangs ends the guest.
func (g *Guest) Run(ctx context.Context, line string) (string, error) {
	if _, err := fmt.Fprintln(g.input, line); err != nil {
		return "", fmt.Errorf("send a command to the guest: %w", err)
	}
	out, err := g.readResult(ctx)
	if err != nil {
		return "", fmt.Errorf("run a command in the guest: %w: %s\n%s", err, out, g.kernelLog())
	}
	return strings.TrimSpace(out), nil
}

func (g *Guest) readResult(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	keepRunning := context.AfterFunc(ctx, func() { _ = g.qemu.Process.Kill() })
	defer keepRunning()
	var out strings.Builder
	for g.output.Scan() {
		line := g.output.Text()
		if line == "exit code 0" {
			return out.String(), nil
		}
		if strings.HasPrefix(line, "exit code ") {
			return out.String(), errors.New(line)
		}
		fmt.Fprintln(&out, line)
	}
	return out.String(), errors.Join(errors.New("the guest has ended"), ctx.Err(), g.output.Err())
}

func (g *Guest) kernelLog() []byte {
	log, _ := os.ReadFile(g.console)
	return log[max(0, len(log)-3000):]
}

// Stop powers the guest off.
func (g *Guest) Stop() {
	_ = g.qemu.Process.Kill()
	_ = g.qemu.Wait()
}
