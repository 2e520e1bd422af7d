package realceph

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

// connectTimeout is Rook's timeout for Ceph commands, in seconds.
const connectTimeout = "15"

// Runner returns a command that can reach the pods of a node.
type Runner func(ctx context.Context, program string, args ...string) *exec.Cmd

// Chroot returns a Runner for programs in another root directory.
func Chroot(run Runner, root string) Runner {
	return func(ctx context.Context, program string, args ...string) *exec.Cmd {
		return run(ctx, "chroot", append([]string{root, program}, args...)...)
	}
}

// Commands runs the Ceph commands of the operator.
type Commands struct {
	Run Runner
}

var _ ceph.Commands = Commands{}

// QuorumStatus implements ceph.Commands.
func (c Commands) QuorumStatus(ctx context.Context, access ceph.Access) (ceph.Quorum, error) {
	var read struct {
		Names  []string `json:"quorum_names"`
		Monmap Monmap   `json:"monmap"`
	}
	if err := c.json(ctx, access, &read, "quorum_status"); err != nil {
		return ceph.Quorum{}, err
	}
	quorum := ceph.Quorum{Monmap: map[string]netip.Addr{}, Members: read.Names}
	for _, mon := range read.Monmap.Mons {
		quorum.Monmap[mon.Name] = mon.Public.Addr()
	}
	return quorum, nil
}

// Health implements ceph.Commands.
func (c Commands) Health(ctx context.Context, access ceph.Access) (ceph.Health, error) {
	var read struct {
		Quorum []string `json:"quorum_names"`
		Health struct {
			Status string `json:"status"`
			Checks map[string]struct {
				Severity string `json:"severity"`
				Summary  struct {
					Message string `json:"message"`
				} `json:"summary"`
			} `json:"checks"`
		} `json:"health"`
	}
	if err := c.json(ctx, access, &read, "status"); err != nil {
		return ceph.Health{}, err
	}
	health := ceph.Health{Status: read.Health.Status, Checks: map[string]ceph.Check{}, Mons: len(read.Quorum)}
	for code, check := range read.Health.Checks {
		health.Checks[code] = ceph.Check{Severity: check.Severity, Message: check.Summary.Message}
	}
	return health, nil
}

// RemoveMon implements ceph.Commands.
func (c Commands) RemoveMon(ctx context.Context, access ceph.Access, id string) error {
	_, err := c.ceph(ctx, access, "mon", "remove", id)
	return err
}

// CreateKey implements ceph.Commands.
func (c Commands) CreateKey(ctx context.Context, access ceph.Access, entity string, caps ...string) (string, error) {
	out, err := c.ceph(ctx, access, append([]string{"auth", "get-or-create-key", entity}, caps...)...)
	return strings.TrimSpace(string(out)), err
}

// NewOSD implements ceph.Commands.
func (c Commands) NewOSD(ctx context.Context, access ceph.Access, id, uuid string) error {
	out, err := c.ceph(ctx, access, "osd", "new", uuid)
	if err != nil {
		return err
	}
	if got := strings.TrimSpace(string(out)); got != id {
		return fmt.Errorf("osd %s is osd.%s and not osd.%s", uuid, got, id)
	}
	return nil
}

// OKToStopOSD implements ceph.Commands.
func (c Commands) OKToStopOSD(ctx context.Context, access ceph.Access, id string, limit int) ([]string, error) {
	// Without a mgr, the command waits for one.
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	out, err := c.ceph(ctx, access, "osd", "ok-to-stop", id, fmt.Sprintf("--max=%d", limit), "--format=json")
	if err != nil {
		return nil, err
	}
	var read struct {
		OSDs []json.Number `json:"osds"`
	}
	if err := json.Unmarshal(out, &read); err != nil {
		return nil, fmt.Errorf("decode the output of ceph osd ok-to-stop: %w", err)
	}
	var batch []string
	for _, osd := range read.OSDs {
		batch = append(batch, osd.String())
	}
	return batch, nil
}

// query runs a command of the mons, as a new client. The program ceph needs much more CPU time, because it parses the
// list of all commands.
const query = `
import json, rados, signal, sys
signal.alarm(` + connectTimeout + `)
client = rados.Rados()
command, = client.conf_parse_argv(sys.argv[1:])
client.connect()
code, output, message = client.mon_command(json.dumps({"prefix": command, "format": "json"}), b"")
client.shutdown()
sys.stdout.buffer.write(output)
sys.exit(code and message)
`

// ceph runs a command with the program ceph.
func (c Commands) ceph(ctx context.Context, access ceph.Access, args ...string) ([]byte, error) {
	program := []string{"ceph", "--conf=/dev/null", "--connect-timeout=" + connectTimeout}
	return c.run(ctx, nil, program, access, args...)
}

// run runs a client as client.admin.
func (c Commands) run(
	ctx context.Context, stdin io.Reader, program []string, access ceph.Access, args ...string,
) ([]byte, error) {
	cmd := c.Run(ctx, program[0],
		slices.Concat(program[1:], []string{"--mon-host=" + access.MonHost(), "--key=" + access.AdminKey}, args)...)
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = stdin, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("run ceph %s at %s: %w: %s",
			strings.Join(args, " "), access.MonHost(), err, strings.TrimSpace(stderr.String()))
	}
	return out, nil
}

// json runs a command and decodes its output.
func (c Commands) json(ctx context.Context, access ceph.Access, into any, command string) error {
	out, err := c.run(ctx, nil, []string{"python3", "-Ic", query}, access, command)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(out, into); err != nil {
		return fmt.Errorf("decode the output of ceph %s: %w", command, err)
	}
	return nil
}
