package proof_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// host runs the programs of Ceph outside both clusters.
type host struct {
	namespace, cephRoot string
	access              rig.Access
}

func (h host) Run(ctx context.Context, stdin io.Reader, args ...string) (string, error) {
	command := append([]string{"netns", "exec", h.namespace, "chroot", h.cephRoot},
		rig.Shell{Access: h.access}.Command(args)...)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "ip", command...)
	cmd.Stdin, cmd.Stderr = stdin, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("run %s on the host: %w: %s", strings.Join(args, " "), err, &stderr)
	}
	return string(out), nil
}
