package advertise_test

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// FuzzRewriteDeployment starts from every golden file, so that whole Deployments of any shape are rewritten.
func FuzzRewriteDeployment(f *testing.F) {
	for _, g := range fixture.Goldens(f) {
		text, err := json.Marshal(g.In)
		require.NoError(f, err)
		f.Add(text, g.IP.AsSlice())
	}
	f.Fuzz(func(t *testing.T, text, address []byte) {
		d := &appsv1.Deployment{}
		if json.Unmarshal(text, d) != nil {
			t.Skip()
		}
		ip, _ := netip.AddrFromSlice(address)
		requireOnlyOurFlagsRewritten(t, d, ip)
	})
}

// FuzzRewriteArgs only changes the arguments of a mon or an OSD, one per line.
func FuzzRewriteArgs(f *testing.F) {
	for _, g := range fixture.Goldens(f) {
		pod := g.In.Spec.Template.Spec
		mkfs := ""
		if len(pod.InitContainers) > 1 {
			mkfs = strings.Join(pod.InitContainers[1].Args, "\n")
		}
		own := pod.Containers[0]
		f.Add(own.Name == "mon", strings.Join(own.Args, "\n"), mkfs, strings.Join(own.Command, "\n"), g.IP.AsSlice(),
			true)
	}
	f.Add(false, "--public_addr\n10.0.0.1\n--cluster-addr=192.168.7.7\n--public-bind_addr", "", "", globalIP.AsSlice(),
		false)
	f.Add(false, "ceph\nosd\nstart\n--\n--public-addr\n--\n--public-addr", "", "", globalIP.AsSlice(), false)
	f.Add(true, "--public-addr=\n--public-addr=x", "--public-addr=\n--mkfs", "ceph-mon", globalIP.AsSlice(), false)
	f.Fuzz(func(t *testing.T, isMon bool, args, mkfsArgs, command string, address []byte, withPodIP bool) {
		own := corev1.Container{Args: lines(args), Command: lines(command)}
		if withPodIP {
			own.Env = slices.Clone(podIP)
		}
		d := deployment(rook.OSD, "0", own)
		if isMon {
			d = deployment(rook.Mon, "a", own, corev1.Container{Name: "init-mon-fs", Args: lines(mkfsArgs)})
		}
		ip, _ := netip.AddrFromSlice(address)
		requireOnlyOurFlagsRewritten(t, d, ip)
	})
}

func lines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, "\n")
}

// requireOnlyOurFlagsRewritten rewrites the Deployment, and checks what must be true for any input.
func requireOnlyOurFlagsRewritten(t *testing.T, d *appsv1.Deployment, ip netip.Addr) {
	t.Helper()
	before := d.DeepCopy()
	changes, code := advertise.ChangesFor(d, ip)
	require.Equal(t, before, d)
	require.True(t, code.Known(), code)
	require.Equal(t, code == reason.Rewritten, len(changes) > 0)
	if code != reason.Rewritten {
		return
	}
	patch.MustApply(d, changes)
	requireOnlyArgsAndEnv(t, changes)
	require.NotEqual(t, before, d)
	require.Equal(t, withoutOurs(t, before), withoutOurs(t, d))

	// A rewritten daemon has each flag once. Ceph does not read flags after "--".
	address, ok := rook.Address(d)
	require.True(t, ok)
	require.Equal(t, ip.Unmap(), address.WithZone(ip.Zone()))
	daemon, _ := rook.Identify(d)
	own := ownContainer(d, string(daemon.Type))
	require.Equal(t, 1, count(own.Args, "--public-addr"))
	require.Equal(t, 1, count(own.Args, "--public-bind-addr"))
	if daemon.Type == rook.OSD {
		require.Equal(t, 1, count(own.Args, "--cluster-addr"))
	}
	if strings.Contains(strings.Join(own.Args, " "), "$(ROOK_POD_IP)") {
		require.True(t, slices.ContainsFunc(own.Env, func(e corev1.EnvVar) bool { return e.Name == "ROOK_POD_IP" }))
	}

	once := d.DeepCopy()
	require.Equal(t, reason.AlreadyRight, rewrite(d, ip))
	require.Equal(t, once, d)
}

// withoutOurs returns the Deployment as JSON without the fields that a rewrite can change: the three flags and the
// environment variable, in the containers of the daemon.
func withoutOurs(t *testing.T, d *appsv1.Deployment) string {
	t.Helper()
	d = d.DeepCopy()
	pod := &d.Spec.Template.Spec
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range containers {
			c := &containers[i]
			if !slices.Contains([]string{"mon", "osd", "init-mon-fs"}, c.Name) {
				continue
			}
			c.Args = append([]string{}, withoutFlags(c.Args)...)
			c.Env = append([]corev1.EnvVar{},
				slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == "ROOK_POD_IP" })...)
		}
	}
	text, err := json.Marshal(d)
	require.NoError(t, err)
	return string(text)
}

func withoutFlags(args []string) []string {
	var left []string
	for i := 0; i < len(args); i++ {
		switch name, _, inline := strings.Cut(args[i], "="); {
		case !isOurs(name):
			left = append(left, args[i])
		case !inline && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-"):
			i++
		}
	}
	return left
}

func isOurs(name string) bool {
	return strings.HasPrefix(name, "--") &&
		slices.Contains([]string{"public-addr", "public-bind-addr", "cluster-addr"},
			strings.ReplaceAll(name[2:], "_", "-"))
}

func count(args []string, flag string) int {
	n := 0
	if len(args) > 3 && strings.Join(args[:4], " ") == "ceph osd start --" {
		args = args[4:]
	}
	for _, arg := range args {
		if arg == "--" {
			break
		}
		if name, _, _ := strings.Cut(arg, "="); strings.ReplaceAll(name, "_", "-") == flag {
			n++
		}
	}
	return n
}

func ownContainer(d *appsv1.Deployment, name string) corev1.Container {
	for _, c := range d.Spec.Template.Spec.Containers {
		if c.Name == name {
			return c
		}
	}
	return corev1.Container{}
}
