package proof_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// The network namespaces and addresses of a lab.
const (
	labEast, labWest = "probe-east", "probe-west"
	labMon           = "242.0.0.10"
	// labOSD is the global IP of the OSD, labPod its pod IP, and labOther another global IP of the same pod.
	labOSD, labPod, labOther = "242.0.0.20", "10.244.0.20", "242.0.0.21"
	// labWeb has a web server at the port of a mon. No process listens at labUnused.
	labWeb, labUnused = "242.0.0.66", "242.0.0.99"
	// labEgress is the global IP of the probe, and labLocal its address on the link.
	labEgress, labLocal = "242.1.0.5", "10.99.0.2"
)

// lab has one real mon and one real OSD in east. The probe runs in west.
type lab struct {
	t *testing.T
	// root is a temporary root directory with Ceph.
	root    string
	program string
}

func newLab(t *testing.T) lab {
	t.Helper()
	ceph := rig.Need(assets.Ceph(t.Context()))(t)
	dir := t.TempDir()
	l := lab{t: t, root: filepath.Join(dir, "root"), program: filepath.Join(dir, "rook-clusterset")}
	l.run("go", "build", "-o", l.program, "../..")
	l.mount(filepath.Join(ceph, "ceph-root"), dir)
	l.connect()
	l.startMon()
	l.startOSD()
	l.start("web", "python3", "-m", "http.server", "3300", "--bind", labWeb)
	return l
}

// mount mounts a temporary overlay over Ceph's root directory.
func (l lab) mount(lower, dir string) {
	upper, work := filepath.Join(dir, "top", "upper"), filepath.Join(dir, "top", "work")
	require.NoError(l.t, os.MkdirAll(filepath.Join(dir, "top"), 0o755))
	l.runWithCleanup([]string{"mount", "-t", "tmpfs", "tmpfs", filepath.Join(dir, "top")}, "umount", "-l",
		filepath.Join(dir, "top"))
	for _, d := range []string{upper, work, l.root} {
		require.NoError(l.t, os.MkdirAll(d, 0o755))
	}
	overlay := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", lower, upper, work)
	l.runWithCleanup([]string{"mount", "-t", "overlay", "-o", overlay, "overlay", l.root}, "umount", "-l", l.root)
	for kind, where := range map[string]string{"proc": "proc", "tmpfs": "run"} {
		l.runWithCleanup([]string{"mount", "-t", kind, kind, filepath.Join(l.root, where)}, "umount", "-l",
			filepath.Join(l.root, where))
	}
	l.runWithCleanup([]string{"mount", "--bind", "/dev", filepath.Join(l.root, "dev")}, "umount", "-l",
		filepath.Join(l.root, "dev"))
}

// connect connects west with east, and routes global IPs like Globalnet.
func (l lab) connect() {
	for _, ns := range []string{labEast, labWest} {
		_ = exec.Command("ip", "netns", "del", ns).Run()
		l.runWithCleanup([]string{"ip", "netns", "add", ns}, "ip", "netns", "del", ns)
		l.in(ns, "ip", "link", "set", "lo", "up")
	}
	l.in(labEast, "ip", "link", "add", "wire", "type", "veth", "peer", "name", "wire", "netns", labWest)
	for ns, address := range map[string]string{labEast: "10.99.0.1", labWest: labLocal} {
		l.in(ns, "ip", "addr", "add", address+"/30", "dev", "wire")
		l.in(ns, "ip", "link", "set", "wire", "up")
	}
	for _, address := range []string{labMon, labPod, labWeb, labUnused} {
		l.in(labEast, "ip", "addr", "add", address+"/32", "dev", "lo")
	}
	for _, global := range []string{labOSD, labOther} {
		for _, chain := range []string{"PREROUTING", "OUTPUT"} {
			l.in(labEast, "iptables", "-w", "-t", "nat", "-A", chain, "-d", global, "-j", "DNAT", "--to-destination",
				labPod)
		}
	}
	l.in(labEast, "ip", "route", "add", "242.1.0.0/16", "via", labLocal)
	l.in(labEast, "ip", "route", "add", labOSD+"/31", "dev", "lo", "src", labPod)
	l.in(labWest, "ip", "addr", "add", labEgress+"/32", "dev", "lo")
	l.in(labWest, "ip", "route", "add", "242.0.0.0/16", "via", "10.99.0.1", "src", labEgress)
}

// cephArgs adds the common arguments of Ceph's programs.
func cephArgs(args ...string) []string {
	return append(args, "--conf=/dev/null", "--fsid=11111111-2222-3333-4444-555555555555", "--mon-host="+monsAddresses,
		"--log-to-file=false", "--log-to-stderr=true")
}

const monsAddresses = "[v2:" + labMon + ":3300,v1:" + labMon + ":6789]"

func (l lab) startMon() {
	l.ceph("ceph-authtool", "--create-keyring", "/keyring", "--gen-key", "--name=mon.", "--cap", "mon", "allow *")
	l.ceph("ceph-authtool", "/keyring", "--gen-key", "--name=client.admin", "--cap", "mon", "allow *", "--cap", "osd",
		"allow *")
	l.ceph("monmaptool", "--create", "--fsid=11111111-2222-3333-4444-555555555555", "--addv", "a", monsAddresses,
		"/monmap")
	l.ceph("ceph-mon", cephArgs("--mkfs", "--id=a", "--keyring=/keyring", "--monmap=/monmap", "--mon-data=/mon")...)
	l.start("mon", "ceph-mon",
		cephArgs("-f", "--id=a", "--keyring=/keyring", "--mon-data=/mon", "--public-addr="+labMon)...)
}

func (l lab) startOSD() {
	const uuid = "22222222-2222-3333-4444-555555555555"
	admin := func(args ...string) []string {
		return cephArgs(
			append([]string{"--name=client.admin", "--keyring=/keyring", "--connect-timeout=60"}, args...)...)
	}
	l.ceph("ceph", admin("osd", "new", uuid)...)
	l.ceph("ceph",
		admin("auth", "get-or-create", "osd.0", "mon", "allow profile osd", "osd", "allow *", "-o", "/osd.keyring")...)
	osd := cephArgs("--id=0", "--osd-data=/osd", "--keyring=/osd.keyring", "--osd-objectstore=memstore",
		"--memstore-device-bytes=67108864")
	require.NoError(l.t, os.Mkdir(filepath.Join(l.root, "osd"), 0o755))
	l.ceph("ceph-osd", append([]string{"--mkfs", "--osd-uuid=" + uuid}, osd...)...)
	l.start("osd", "ceph-osd", append([]string{
		"-f", "--public-addr=" + labOSD, "--public-bind-addr=" + labPod, "--cluster-addr=" + labPod,
	}, osd...)...)
	require.NoError(l.t, rig.Until(l.t.Context(), func() error {
		out := l.ceph("ceph", admin("osd", "dump")...)
		if !strings.Contains(out, "osd.0 up") {
			return fmt.Errorf("the OSD is not up: %s", out)
		}
		return nil
	}))
}

// ceph runs a program of Ceph in east, and returns its output.
func (l lab) ceph(program string, args ...string) string {
	return l.in(labEast, append([]string{"chroot", l.root, program}, args...)...)
}

// start runs a program in east until the test ends.
func (l lab) start(what, program string, args ...string) {
	ctx, end := context.WithCancel(context.WithoutCancel(l.t.Context()))
	cmd := exec.CommandContext(ctx, "ip",
		append([]string{"netns", "exec", labEast, "chroot", l.root, program}, args...)...)
	cmd.Stdout, cmd.Stderr = io.Discard, io.Discard
	require.NoError(l.t, cmd.Start(), what)
	l.t.Cleanup(func() {
		end()
		_ = cmd.Wait()
	})
}

func (l lab) in(ns string, command ...string) string {
	return l.run("ip", append([]string{"netns", "exec", ns}, command...)...)
}

func (l lab) run(program string, args ...string) string {
	l.t.Helper()
	cmd := exec.Command(program, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(l.t, err, "%s %s: %s%s", program, strings.Join(args, " "), out, lastPart(stderr.String()))
	return string(out)
}

func lastPart(log string) string { return log[max(0, len(log)-2000):] }

func (l lab) runWithCleanup(command []string, cleanup ...string) {
	l.run(command[0], command[1:]...)
	l.t.Cleanup(func() { _ = exec.Command(cleanup[0], cleanup[1:]...).Run() })
}
