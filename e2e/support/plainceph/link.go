package plainceph

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

func (p *Pair) onBothEnds(ctx context.Context, script string) error {
	return errors.Join(p.East.network(ctx, script), p.West.network(ctx, script))
}

// Slow limits the link to 1 Mbit/s.
func (p *Pair) Slow(ctx context.Context) error {
	return p.onBothEnds(ctx, "tc qdisc replace dev link0 root tbf rate 1mbit burst 16k latency 10s")
}

// Cut drops all packets on the link.
func (p *Pair) Cut(ctx context.Context) error {
	return p.onBothEnds(ctx, "iptables -w -A INPUT -i link0 -j DROP")
}

// Repair undoes Slow and Cut.
func (p *Pair) Repair(ctx context.Context) error {
	return p.onBothEnds(ctx, "iptables -w -F INPUT && tc qdisc replace dev link0 root pfifo")
}

// Limit limits the link to a number of Mbit/s, with the short queue of a well-configured router.
func (p *Pair) Limit(ctx context.Context, megabits int) error {
	return p.onBothEnds(ctx,
		fmt.Sprintf("tc qdisc replace dev link0 root tbf rate %dmbit burst 64k latency 50ms", megabits))
}

// onMachine returns a command that runs a program of this machine in the network namespace of the site, until the
// context or this process ends.
func (s *Site) onMachine(ctx context.Context, command ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--target", s.PID(), "--net"}, command...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// Delay replaces the link with one that has this round-trip time, until the context ends. dir is an empty directory.
// It needs Debian's vde-switch and vde-wirefilter, which also work with a kernel that lacks netem. The other methods
// don't affect the new link.
func (p *Pair) Delay(ctx context.Context, dir string, roundTrip time.Duration) error {
	// With the default queues, the link loses packets whenever one of the two programs has to wait for the CPU.
	err := p.onBothEnds(ctx, "ip tuntap add delay0 mode tap && ip link set delay0 txqueuelen 10000 up && "+
		"echo 1000 >/proc/sys/net/unix/max_dgram_qlen")
	if err != nil {
		return err
	}
	start := func(s *Site, command ...string) error {
		cmd := s.onMachine(ctx, command...)
		// Both programs end at the end of their input.
		if _, err := cmd.StdinPipe(); err != nil {
			return fmt.Errorf("start %s: %w", command[0], err)
		}
		if err := cmd.Start(); err != nil {
			return fmt.Errorf("start %s: %w", command[0], err)
		}
		go func() { _ = cmd.Wait() }()
		return nil
	}
	// The hub drops packets when wirefilter is busy, so it gets the end that only acknowledges east's data.
	hub := filepath.Join(dir, "hub")
	if err := start(p.West, "vde_switch", "--hub", "--tap", "delay0", "--sock", hub); err != nil {
		return err
	}
	if err := p.East.network(ctx, "timeout 10 sh -c 'until [ -S "+hub+"/ctl ]; do sleep 0.1; done'"); err != nil {
		return err
	}
	err = start(p.East, "wirefilter", "-v", hub+":tap://delay0", "-d", fmt.Sprint(roundTrip.Milliseconds()/2))
	if err != nil {
		return err
	}
	return errors.Join(p.East.network(ctx, "ip route replace "+p.West.address+" dev delay0"),
		p.West.network(ctx, "ip route replace "+p.East.address+" dev delay0"))
}

// Capture returns all packets that cross the link while the function runs, in the pcap format. dir is a directory for
// its file. It needs tcpdump, and fails if that has missed a packet.
func (p *Pair) Capture(ctx context.Context, dir string, during func()) ([]byte, error) {
	path := filepath.Join(dir, "link.pcap")
	cmd := p.East.onMachine(ctx, "tcpdump", "--interface=link0", "--buffer-size=131072", "--immediate-mode",
		"--packet-buffered", "--relinquish-privileges=root", "-w", path)
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start tcpdump: %w", err)
	}
	messages := bufio.NewReader(stderr)
	if line, _ := messages.ReadString('\n'); !strings.Contains(line, "listening on") {
		return nil, fmt.Errorf("start tcpdump: %s: %w", line, cmd.Wait())
	}
	during()
	// tcpdump discards the packets that it hasn't read when it is stopped, so wait until it has written a last one.
	const flush = `echo end of the capture >/dev/udp/$1/9; until grep -q "end of the capture" "$2"; do sleep 0.1; done`
	err = p.East.onMachine(ctx, "timeout", "60", "bash", "-c", flush, "bash", p.West.address, path).Run()
	if err != nil {
		return nil, fmt.Errorf("wait for tcpdump: %w", err)
	}
	_ = cmd.Process.Signal(os.Interrupt)
	summary, _ := messages.ReadString(0)
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("run tcpdump: %w: %s", err, summary)
	}
	if !strings.Contains(summary, "\n0 packets dropped by kernel") {
		return nil, fmt.Errorf("the capture is incomplete: %s", summary)
	}
	return os.ReadFile(path)
}

// Traffic returns the bytes that have crossed the link so far, in both directions together.
func (p *Pair) Traffic() (int64, error) {
	table, err := os.ReadFile("/proc/" + p.East.PID() + "/net/dev")
	if err != nil {
		return 0, err
	}
	var received, sent, other int64
	_, counters, _ := strings.Cut(string(table), "link0:")
	_, err = fmt.Sscan(counters, &received, &other, &other, &other, &other, &other, &other, &other, &sent)
	return received + sent, err
}
