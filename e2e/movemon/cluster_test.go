package movemon_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

const (
	// hangTimeout only ends a test that hangs.
	hangTimeout = 5 * time.Minute
	// key is that of the mons. It has the type AES, and 16 bytes of text.
	key     = "AQAAAAAAAAAAABAAb25seSBmb3IgYSB0ZXN0Lg=="
	keyring = "/etc/ceph/keyring-store/keyring"
	fsid    = "6b5d6d1e-51a4-4d0c-9ad5-6f5a6d0a7c11"
)

var cephRoot = sync.OnceValues(func() (string, error) {
	dir, err := assets.Ceph(context.Background())
	return filepath.Join(dir, "ceph-root"), err
})

// network has the addresses of the mons a, b and c, and a free one.
type network struct {
	a, b, c, free string
	msgr1         bool
}

var (
	ipv4 = network{a: "10.96.0.1", b: "10.96.0.10", c: "10.96.0.11", free: "242.0.0.1", msgr1: true}
	ipv6 = network{a: "fd00:96::1", b: "fd00:96::10", c: "fd00:96::11", free: "fd42:242::1"}
)

// addresses returns the addresses of a mon at an IP address, as the monmap has them.
func (n network) addresses(ip string) string {
	all := "v2:" + netip.AddrPortFrom(netip.MustParseAddr(ip), 3300).String()
	if n.msgr1 {
		all += ",v1:" + netip.AddrPortFrom(netip.MustParseAddr(ip), 6789).String()
	}
	return "[" + all + "]"
}

// cluster is three mons in a network namespace of their own.
type cluster struct {
	network
	t   *testing.T
	ctx context.Context
	// dir has the volumes, and netNS is the path of the network namespace.
	dir, netNS string
	mons       map[string]*container
}

// startCluster returns after all mons are in quorum.
func startCluster(t *testing.T, n network) *cluster {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), hangTimeout)
	t.Cleanup(cancel)
	c := &cluster{network: n, t: t, ctx: ctx, dir: t.TempDir(), mons: map[string]*container{}}
	t.Cleanup(c.logMonsAfterFailure)
	c.createNetwork()
	for _, dir := range []string{"root", "etc/keyring-store", "mon"} {
		require.NoError(t, os.MkdirAll(filepath.Join(c.dir, dir), 0o755))
	}
	c.write("termination-log", "")
	c.write("etc/ceph.conf", "")
	c.write("etc/keyring-store/keyring", "[mon.]\nkey = "+key+"\ncaps mon = \"allow *\"\n")
	c.run("monmaptool", "--create", "--fsid", fsid, "--addv", "a", n.addresses(n.a), "--addv", "b", n.addresses(n.b),
		"--addv", "c", n.addresses(n.c), "/var/lib/ceph/mon/first")
	c.run("chown", "ceph:ceph", "/var/lib/ceph/mon")
	for _, mon := range []string{"a", "b", "c"} {
		c.run(c.cephMon(mon, "--mkfs", "--keyring="+keyring, "--monmap=/var/lib/ceph/mon/first")...)
	}
	c.startMons("a", "b", "c")
	c.awaitQuorum("a", "b", "c")
	return c
}

func (c *cluster) logMonsAfterFailure() {
	if !c.t.Failed() {
		return
	}
	for name, mon := range c.mons {
		c.t.Logf("mon %s:\n%s", name, mon.output())
	}
}

func (c *cluster) createNetwork() {
	holder := exec.CommandContext(c.ctx, "sleep", "infinity")
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	require.NoError(c.t, holder.Start())
	c.t.Cleanup(func() { _ = holder.Wait() })
	c.netNS = fmt.Sprintf("/proc/%d/ns/net", holder.Process.Pid)
	ip := exec.CommandContext(c.ctx, "nsenter", "--net="+c.netNS, "ip", "-batch", "-")
	ip.Stdin = strings.NewReader("link set lo up\n" +
		"address add " + strings.Join([]string{c.a, c.b, c.c, c.free}, " dev lo\naddress add ") + " dev lo\n")
	out, err := ip.CombinedOutput()
	require.NoError(c.t, err, string(out))
}

func (c *cluster) write(name, text string) {
	path := filepath.Join(c.dir, name)
	require.NoError(c.t, os.WriteFile(path, []byte(text), 0o600))
	require.NoError(c.t, os.Chmod(path, 0o666))
}

// container is a command that runs as process 1 of its PID namespace.
type container struct {
	cmd  *exec.Cmd
	log  string
	done chan struct{}
}

func (c *cluster) start(user string, command ...string) *container {
	root, err := cephRoot()
	require.NoError(c.t, err)
	log, err := os.CreateTemp(c.dir, "log")
	require.NoError(c.t, err)
	cmd := exec.CommandContext(c.ctx, "nsenter",
		append([]string{"--net=" + c.netNS, "testdata/container.sh", root, c.dir, user}, command...)...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID, Unshareflags: syscall.CLONE_NEWNS}
	require.NoError(c.t, cmd.Start())
	require.NoError(c.t, log.Close())
	started := &container{cmd: cmd, log: log.Name(), done: make(chan struct{})}
	go func() {
		defer close(started.done)
		_ = cmd.Wait()
	}()
	c.t.Cleanup(func() { <-started.done })
	return started
}

// wait returns the exit code.
func (c *container) wait() int {
	<-c.done
	return c.cmd.ProcessState.ExitCode()
}

func (c *container) output() string {
	text, err := os.ReadFile(c.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// run runs a command as root, and returns its output.
func (c *cluster) run(command ...string) string {
	ran := c.start("root", command...)
	require.Zero(c.t, ran.wait(), "%v: %s", command, ran.output())
	return ran.output()
}

func (c *cluster) cephMon(mon string, args ...string) []string {
	isIPv6 := netip.MustParseAddr(c.a).Is6()
	return append([]string{
		"ceph-mon", "--id=" + mon, "--fsid=" + fsid, "--setuser=ceph", "--setgroup=ceph", "--log-to-file=false",
		"--mon-cluster-log-to-file=false", "--mon-data-avail-crit=-1", "--run-dir=/var/lib/ceph/mon",
		fmt.Sprint("--ms-bind-ipv4=", !isIPv6), fmt.Sprint("--ms-bind-ipv6=", isIPv6),
		fmt.Sprint("--ms-bind-msgr1=", c.msgr1),
	}, args...)
}

// startMons starts mons at the addresses in their stores.
func (c *cluster) startMons(mons ...string) {
	for _, mon := range mons {
		c.mons[mon] = c.start("root", c.cephMon(mon, "--foreground")...)
	}
}

func (c *cluster) stopMons(mons ...string) {
	for _, mon := range mons {
		require.NoError(c.t, c.mons[mon].cmd.Process.Kill(), c.mons[mon].output())
		c.mons[mon].wait()
	}
}

// ceph sends a command to mon b, which never moves.
func (c *cluster) ceph(args ...string) string {
	return c.run(append([]string{
		"ceph", "--name=mon.", "--keyring=" + keyring, "--mon-host=" + c.addresses(c.b), "--err-to-stderr=false",
	}, args...)...)
}

// awaitQuorum waits until exactly these mons are in quorum, and returns the addresses in their monmap.
func (c *cluster) awaitQuorum(mons ...string) map[string]string {
	for {
		var status struct {
			Names  []string `json:"quorum_names"`
			Monmap struct {
				Mons []struct {
					Name   string
					Public struct{ Addrvec []struct{ Type, Addr string } } `json:"public_addrs"`
				}
			}
		}
		out := c.ceph("quorum_status", "--format=json")
		require.NoError(c.t, json.Unmarshal([]byte(out), &status), out)
		if !slices.Equal(slices.Sorted(slices.Values(status.Names)), mons) {
			time.Sleep(time.Second)
			continue
		}
		monmap := map[string]string{}
		for _, mon := range status.Monmap.Mons {
			var addresses []string
			for _, address := range mon.Public.Addrvec {
				addresses = append(addresses, address.Type+":"+address.Addr)
			}
			monmap[mon.Name] = "[" + strings.Join(addresses, ",") + "]"
		}
		return monmap
	}
}
