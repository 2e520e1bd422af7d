// Package plainceph starts two small Ceph clusters that mirror a pool to each other, without Kubernetes. They start in
// seconds, keep their data in memory, and have network namespaces of their own. It needs root.
package plainceph

import (
	"bufio"
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	utilexec "k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

// Pool is the name of the mirrored pool. Its ID is 1 in east and 2 in west. Each site also has the pool "data", for
// images with a data pool.
const Pool = "pool"

//go:embed site.sh
var siteScript string

// Site is one Ceph cluster with its mirror daemon.
type Site struct {
	name, address string
	// root is the directory with the site's file system, and init is its first process.
	root string
	init *exec.Cmd
	// prefix is the command that starts the programs of Stream. It puts them into the directory cgroup.
	// Both are empty without a MemoryLimit.
	prefix []string
	cgroup string
	// hasOwnClient is true after UseClient.
	hasOwnClient bool
}

// Pair is two sites and the link between them.
type Pair struct {
	East, West *Site

	deaths chan error
}

// Deaths receives an error when the mon, the mgr or the OSD of a site has been gone for about ten seconds. All other
// programs of that site then end too. rbd-mirror doesn't count, because it starts again.
func (p *Pair) Deaths() <-chan error { return p.deaths }

// Start returns when the sites are peers. release is one of assets.CephRelease. It can be followed by a plus sign and
// the release for UseClient, as in 18+newest. The caller has to call Stop, unless Start fails.
func Start(ctx context.Context, release string) (*Pair, error) {
	return startPair(ctx, release, "memstore")
}

// StartWithBlueStore is like Start, but the OSDs use BlueStore on a file of 4 GiB in memory. Unlike the lighter
// memstore, it knows where an object has holes.
func StartWithBlueStore(ctx context.Context, release string) (*Pair, error) {
	return startPair(ctx, release, "bluestore")
}

// StartWithDefaults is like StartWithBlueStore, but leaves all timeouts and the concurrency of rbd-mirror at Ceph's
// defaults, which the others change to make tests faster. Each OSD has room for 10 GiB.
func StartWithDefaults(ctx context.Context, release string) (*Pair, error) {
	return startPair(ctx, release, "production")
}

func startPair(ctx context.Context, release, store string) (*Pair, error) {
	release, client, hasOwnClient := strings.Cut(release, "+")
	dir, err := assets.CephRelease(ctx, release)
	if err != nil {
		return nil, err
	}
	p := &Pair{East: &Site{name: "east", address: "192.0.2.1"}, West: &Site{name: "west", address: "192.0.2.2"}}
	p.deaths = make(chan error, 2)
	root := filepath.Join(dir, "ceph-root")
	err = errors.Join(p.East.start(ctx, root, store, p.deaths), p.West.start(ctx, root, store, p.deaths))
	if err == nil {
		err = p.connect(ctx)
	}
	if err == nil && hasOwnClient {
		err = p.UseClient(ctx, client)
	}
	if err != nil {
		p.Stop()
		return nil, err
	}
	return p, nil
}

func (s *Site) start(ctx context.Context, root, store string, deaths chan<- error) error {
	cmd := exec.CommandContext(ctx, "bash", "-c", siteScript, "site", root, s.name, s.address, store)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWPID, Unshareflags: syscall.CLONE_NEWNS,
		Pdeathsig: syscall.SIGKILL,
	}
	var log bytes.Buffer
	cmd.Stderr = &log
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return fmt.Errorf("start Ceph in %s: %w", s.name, err)
	}
	lines := bufio.NewReader(out)
	if _, err := lines.ReadString('\n'); err != nil {
		return fmt.Errorf("start Ceph in %s: %w: %s", s.name, errors.Join(err, cmd.Wait()), &log)
	}
	s.init, s.root = cmd, root
	go func() {
		// The only line after "ready" is the name of a daemon that has died.
		if daemon, err := lines.ReadString('\n'); err == nil {
			deaths <- fmt.Errorf("%s has died in %s", strings.TrimSpace(daemon), s.name)
			_ = cmd.Process.Kill()
		}
	}()
	return nil
}

// UseClient makes Stream run the programs of another release of Ceph, like a toolbox with an image of its own.
func (p *Pair) UseClient(ctx context.Context, release string) error {
	dir, err := assets.CephRelease(ctx, release)
	if err != nil {
		return err
	}
	const script = `mount --bind -o ro "$2" "$1/mnt"
for shared in proc dev etc/ceph var/lib/ceph var/log run tmp; do mount --rbind "$1/$shared" "$1/mnt/$shared"; done`
	for _, s := range []*Site{p.East, p.West} {
		out, err := exec.CommandContext(ctx, "nsenter", "--target", s.PID(), "--mount", "--pid", "sh", "-ec", script,
			"sh", s.root, filepath.Join(dir, "ceph-root")).CombinedOutput()
		if err != nil {
			return fmt.Errorf("mount the client in %s: %w: %s", s.name, err, out)
		}
		s.hasOwnClient = true
	}
	return nil
}

// Shell returns the start of a command line that runs a program as Ceph's admin.
func (s *Site) Shell() []string {
	command := []string{
		"nsenter", "--target", s.PID(), "--net", "--mount", "--pid", "--root", "--wd",
		"env", "-i", "PATH=/usr/sbin:/usr/bin",
	}
	if s.hasOwnClient {
		return append(command, "chroot", "/mnt")
	}
	return command
}

// PID returns the ID of a process in the namespaces of the site.
func (s *Site) PID() string { return strconv.Itoa(s.init.Process.Pid) }

func (p *Pair) connect(ctx context.Context) error {
	err := errors.Join(
		p.East.network(ctx, "ip link add link0 type veth peer name link0 netns "+p.West.PID()),
		p.East.network(ctx, "ip link set link0 up && ip route add "+p.West.address+" dev link0"),
		p.West.network(ctx, "ip link set link0 up && ip route add "+p.East.address+" dev link0"))
	if err != nil {
		return err
	}
	// A running daemon would add its own site to the other one, as a peer that only receives.
	if err := errors.Join(p.West.addPeer(ctx, p.East), p.East.addPeer(ctx, p.West)); err != nil {
		return err
	}
	return errors.Join(p.East.StartMirror(ctx), p.West.StartMirror(ctx))
}

// addPeer lets the site fetch the pool from the other one, with a key and encryption like those of connect.
func (s *Site) addPeer(ctx context.Context, other *Site) error {
	user, caps := "client."+rbd.PeerClient(Pool), rbd.PeerCaps(Pool, []string{"data"})
	key, err := other.Run(ctx, nil, "ceph", "auth", "get-or-create-key", user, "mon", caps["mon"], "osd", caps["osd"])
	if err != nil {
		return err
	}
	if _, err := other.Run(ctx, nil, "ceph", "config", "set", user, rbd.ClientModeOption, rbd.SecureMode); err != nil {
		return err
	}
	_, err = s.Run(ctx, key, "sh", "-ec", `cat >/tmp/key
rbd mirror pool peer add `+Pool+` "$1" --remote-mon-host "$2" --remote-key-file /tmp/key
rm /tmp/key`, "sh", user+"@"+other.name, other.MonHost())
	return err
}

// MonHost returns the address of the site's mon, in the format of Ceph's option mon_host.
func (s *Site) MonHost() string { return "v2:" + s.address + ":3300" }

// Stop ends all processes of both sites.
func (p *Pair) Stop() {
	for _, s := range []*Site{p.East, p.West} {
		if s.init != nil {
			_ = s.init.Process.Kill()
			_ = s.init.Wait()
		}
		// The cgroup is busy until nsenter has noticed the end of its program.
		for tries := 0; s.cgroup != "" && errors.Is(os.Remove(s.cgroup), syscall.EBUSY) && tries < 50; tries++ {
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// network runs a shell command of this machine in the network namespace of the site.
func (s *Site) network(ctx context.Context, script string) error {
	out, err := exec.CommandContext(ctx, "nsenter", "--target", s.PID(), "--net", "sh", "-c", script).CombinedOutput()
	if err != nil {
		return fmt.Errorf("run %s: %w: %s", script, err, out)
	}
	return nil
}

// Stream runs a program as Ceph's admin, like kubectl exec in Rook's toolbox. As there, the program goes on if the
// context ends, and a failure is a CodeExitError.
func (s *Site) Stream(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	args := slices.Concat(s.prefix, s.Shell(), command)
	cmd := exec.CommandContext(context.WithoutCancel(ctx), args[0], args[1:]...)
	var stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = stdout, &stderr
	// With cmd.Stdin, Run would wait for the end of the input after the program has ended.
	input, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("run %s: %w", command[0], err)
	}
	go func() {
		_, _ = io.Copy(input, stdin)
		_ = input.Close()
	}()
	done := make(chan error, 1)
	go func() { done <- cmd.Run() }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-done:
		if err == nil {
			return nil
		}
		err = fmt.Errorf("run %.200s: %w: %s", strings.Join(command, " "), err, bytes.TrimSpace(stderr.Bytes()))
		return utilexec.CodeExitError{Err: err, Code: cmd.ProcessState.ExitCode()}
	}
}

// Run is Stream, and returns the standard output.
func (s *Site) Run(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
	var stdout bytes.Buffer
	if err := s.Stream(ctx, bytes.NewReader(stdin), &stdout, command...); err != nil {
		return nil, err
	}
	return stdout.Bytes(), nil
}

// RestartMirror kills rbd-mirror, which then starts again.
func (s *Site) RestartMirror(ctx context.Context) error {
	// The daemon can have been killed a moment ago.
	_, err := s.Run(ctx, nil, "sh", "-c", `kill -9 "$(cat /run/rbd-mirror.pid)" || true`)
	return err
}

// StopMirror ends rbd-mirror as the deletion of its pod does, and keeps it from starting again until StartMirror.
func (s *Site) StopMirror(ctx context.Context) error {
	_, err := s.Run(ctx, nil, "sh", "-c", `touch /run/rbd-mirror.stopped; kill "$(cat /run/rbd-mirror.pid)" || true`)
	return err
}

// StartMirror undoes StopMirror.
func (s *Site) StartMirror(ctx context.Context) error {
	_, err := s.Run(ctx, nil, "rm", "-f", "/run/rbd-mirror.stopped")
	return err
}

// UseDefaultConcurrency restarts rbd-mirror, which then copies as many images and objects at a time as in production.
func (s *Site) UseDefaultConcurrency(ctx context.Context) error {
	_, err := s.Run(ctx, nil, "sh", "-c",
		`touch /run/rbd-mirror.default-concurrency; kill "$(cat /run/rbd-mirror.pid)" || true`)
	return err
}
