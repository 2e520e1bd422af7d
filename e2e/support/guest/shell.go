// Package guest runs Debian's Linux in QEMU, for tests that need Ceph's kernel clients. QEMU emulates the CPU, so the
// machine needs neither KVM nor Ceph's kernel modules.
package guest

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Shell talks to e2e/support/assets/guest/init over the second serial port of a guest. That port doesn't depend on
// the network, which tests break on purpose.
type Shell struct {
	mu      sync.Mutex
	port    net.Conn
	lines   *bufio.Scanner
	console string
}

// Connect connects to the QEMU of a machine, which only then boots the guest, and waits until the guest accepts
// scripts.
func (m Machine) Connect(ctx context.Context) (*Shell, error) {
	s := &Shell{console: m.Console}
	for deadline := time.Now().Add(process.HangTimeout); s.port == nil; time.Sleep(100 * time.Millisecond) {
		var err error
		s.port, err = (&net.Dialer{}).DialContext(ctx, "unix", m.Socket)
		if err != nil && (ctx.Err() != nil || time.Now().After(deadline)) {
			return nil, fmt.Errorf("connect to QEMU: %w", err)
		}
	}
	s.lines = bufio.NewScanner(s.port)
	if _, err := s.readResult(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("boot the guest: %w", err), s.LastWords())
	}
	return s, nil
}

// Run runs shell commands in the guest until one fails, and returns their output without surrounding white space. The
// guest has busybox, and runs one script at a time. An error has the output and the end of the console's log, but not
// the script, which can contain a key. After a script has hung or ctx has ended, all further calls fail.
func (s *Shell) Run(ctx context.Context, script string) (string, error) {
	out, err := s.run(ctx, script)
	if err != nil {
		return "", errors.Join(fmt.Errorf("run a script in the guest: %w: %s", err, out), s.LastWords())
	}
	return strings.TrimSpace(out), nil
}

func (s *Shell) run(ctx context.Context, script string) (string, error) {
	// A terminal cuts off longer lines.
	const maxLine = 4095
	line := base64.StdEncoding.EncodeToString([]byte(script))
	if len(line) > maxLine {
		return "", fmt.Errorf("the script has %d bytes, but only %d are possible", len(script), maxLine/4*3)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := fmt.Fprintln(s.port, line); err != nil {
		return "", err
	}
	return s.readResult(ctx)
}

func (s *Shell) readResult(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	keepOpen := context.AfterFunc(ctx, func() { _ = s.port.Close() })
	defer keepOpen()
	var out strings.Builder
	for s.lines.Scan() {
		code, isEnd := strings.CutPrefix(s.lines.Text(), "end of script: ")
		switch {
		case !isEnd:
			fmt.Fprintln(&out, s.lines.Text())
		case code == "0":
			return out.String(), nil
		default:
			return out.String(), errors.New("exit code " + code)
		}
	}
	return out.String(), errors.Join(errors.New("the guest doesn't answer"), ctx.Err(), s.lines.Err())
}

// harmless matches the errors that the kubelet of a guest logs every 10 s, because it can't measure its disk.
var harmless = regexp.MustCompile(`(?m)^.*cannot find filesystem info.*\n`)

// Console returns the console's log so far, which has the messages of the kernel and the kubelet.
func (s *Shell) Console() (string, error) {
	log, err := os.ReadFile(s.console)
	return string(log), err
}

// LastWords returns an error with the end of the console's log, which has the messages of the kernel and the kubelet.
func (s *Shell) LastWords() error {
	log, _ := os.ReadFile(s.console)
	log = harmless.ReplaceAll(log, nil)
	return fmt.Errorf("the console of the guest ends with:\n%s", log[max(0, len(log)-3000):])
}

// AwaitPanic returns the end of the console as soon as the guest's kernel has panicked, or nil when the context ends.
func (s *Shell) AwaitPanic(ctx context.Context) error {
	for {
		if log, _ := os.ReadFile(s.console); bytes.Contains(log, []byte("Kernel panic")) {
			return fmt.Errorf("the kernel of the guest has panicked: %w", s.LastWords())
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(5 * time.Second):
		}
	}
}
