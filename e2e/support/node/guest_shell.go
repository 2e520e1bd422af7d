package node

import (
	"bufio"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// guestShell talks to e2e/support/assets/guest/init over the second serial port of a guest. That port doesn't depend on
// the network, which tests break on purpose.
type guestShell struct {
	mu      sync.Mutex
	port    net.Conn
	lines   *bufio.Scanner
	console string
}

func (n *Node) consoleLog() string  { return filepath.Join(n.Logs, "console.log") }
func (n *Node) shellSocket() string { return n.path("shell.sock") }

// connectShell connects to QEMU, which only then boots the guest, and waits until the guest accepts scripts.
func (n *Node) connectShell(ctx context.Context) (*guestShell, error) {
	s := &guestShell{console: n.consoleLog()}
	if err := n.eventually(ctx, "QEMU listens", func(ctx context.Context) (err error) {
		s.port, err = (&net.Dialer{}).DialContext(ctx, "unix", n.shellSocket())
		return err
	}); err != nil {
		return nil, err
	}
	s.lines = bufio.NewScanner(s.port)
	if _, err := s.readResult(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("boot the guest: %w", err), s.lastWords())
	}
	return s, nil
}

func (s *guestShell) run(ctx context.Context, script string) (string, error) {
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

func (s *guestShell) readResult(ctx context.Context) (string, error) {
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

// lastWords returns an error with the end of the console's log, which has the messages of the kernel and the kubelet.
func (s *guestShell) lastWords() error {
	log, _ := os.ReadFile(s.console)
	log = harmless.ReplaceAll(log, nil)
	return fmt.Errorf("the console of the guest ends with:\n%s", log[max(0, len(log)-3000):])
}
