package rook_test

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/patch"
	"github.com/rook-clusterset/rook-clusterset/rook"
	"github.com/rook-clusterset/rook-clusterset/rook/reason"
)

// FuzzRewriteDeployment starts from every golden file, so that whole Deployments of any shape are rewritten.
func FuzzRewriteDeployment(f *testing.F) {
	for _, g := range goldens(f) {
		text, err := json.Marshal(g.in)
		require.NoError(f, err)
		f.Add(text, g.ip.AsSlice())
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
	for _, g := range goldens(f) {
		pod := g.in.Spec.Template.Spec
		mkfs := ""
		if len(pod.InitContainers) > 1 {
			mkfs = strings.Join(pod.InitContainers[1].Args, "\n")
		}
		own := pod.Containers[0]
		f.Add(own.Name == "mon", strings.Join(own.Args, "\n"), mkfs, strings.Join(own.Command, "\n"), g.ip.AsSlice(), true)
	}
	f.Add(false, "--public_addr\n10.0.0.1\n--cluster-addr=192.168.7.7\n--public-bind_addr", "", "", globalIP.AsSlice(), false)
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
	changes, code := rook.ChangesFor(d, ip)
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

// withoutOurs returns the Deployment as JSON without the fields that a rewrite can change: the three flags and the environment
// variable, in the containers of the daemon.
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
			c.Env = append([]corev1.EnvVar{}, slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == "ROOK_POD_IP" })...)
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
	return strings.HasPrefix(name, "--") && slices.Contains([]string{"public-addr", "public-bind-addr", "cluster-addr"}, strings.ReplaceAll(name[2:], "_", "-"))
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

func FuzzEndpoints(f *testing.F) {
	for _, data := range []string{
		"", "a=10.96.0.1:6789", "a=10.96.0.1:6789,b=[fd00::1]:3300", "c=10.96.0.3:3300,,a,=1.2.3.4:5", "a=[::ffff:10.96.0.1]:6789", "a=[fe80::1%eth0]:6789", "a=1.1.1.1:1,a=2.2.2.2:2",
	} {
		f.Add(data)
	}
	actual := map[string]netip.Addr{"a": netip.MustParseAddr("242.0.0.1"), "b": netip.MustParseAddr("fd42::1")}
	f.Fuzz(func(t *testing.T, data string) {
		endpoints, err := rook.ParseEndpoints(data)
		requeueAfter, againErr := rook.ParseEndpoints(rook.FormatEndpoints(endpoints))
		require.NoError(t, againErr)
		require.Equal(t, endpoints, requeueAfter)

		corrected, wrong, correctErr := rook.CorrectEndpoints(data, actual)
		require.Equal(t, err, correctErr)
		require.Equal(t, strings.Count(data, ","), strings.Count(corrected, ","))
		if len(wrong) == 0 {
			require.Equal(t, data, corrected)
		}
		twice, wrong, _ := rook.CorrectEndpoints(corrected, actual)
		require.Equal(t, corrected, twice)
		require.Empty(t, wrong)
		after, _ := rook.ParseEndpoints(corrected)
		require.Len(t, after, len(endpoints))
		for i, e := range after {
			require.Equal(t, endpoints[i].ID, e.ID)
			require.Equal(t, endpoints[i].Addr.Port(), e.Addr.Port())
			if addr, known := actual[e.ID]; known {
				require.Equal(t, addr, e.Addr.Addr())
			}
		}
	})
}

var storedMons = rook.ReadStoredMons(endpointsMap("a=242.0.0.1:6789,b=[fd42::2]:3300"))

func FuzzMonHost(f *testing.F) {
	f.Add("a,b", "[v2:10.96.0.1:3300,v1:10.96.0.1:6789],[v2:[fd00::1]:3300]")
	f.Add("b,x", "[v2:10.96.0.2:3300/0],[v2:10.96.0.9:3300]")
	f.Add("a", "10.96.0.1")
	f.Add("a,a", "],[")
	f.Fuzz(func(t *testing.T, members, monHost string) {
		secret := &corev1.Secret{Data: map[string][]byte{"mon_initial_members": []byte(members), "mon_host": []byte(monHost)}}
		changed := storedMons.UpdateMonHost(secret)
		require.Equal(t, monHost != string(secret.Data["mon_host"]), changed)
		for id, address := range rook.MonHosts(secret) {
			if mon, stored := storedMons[id]; stored {
				require.Equal(t, mon.Addr(), address)
			}
		}
		require.False(t, storedMons.UpdateMonHost(secret))
	})
}

func FuzzCSIConfig(f *testing.F) {
	for _, text := range []string{
		"", "null", "[]", "{}", "[", "[7]", "[{}]]", `[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789"]}`,
		`[{"clusterID":"rook-ceph","monitors":["10.96.0.1:6789","[fd00::1]:3300"],"rbd":{"mirrorCount":0},"namespace":""}]`,
		`[null, {"clusterID":"x","monitors":null,"namespace":"rook-ceph","n":12345678901234567890} ,{"clusterID":"rook-ceph","monitors":[7]}] `,
	} {
		f.Add(text)
	}
	stored := map[string]rook.StoredMons{"rook-ceph": storedMons}
	f.Fuzz(func(t *testing.T, text string) {
		updated, changed, err := rook.UpdateCSIConfig(text, stored)
		require.Equal(t, text != updated, changed)
		if err != nil || !changed {
			require.False(t, changed)
			return
		}
		requeueAfter, changed, err := rook.UpdateCSIConfig(updated, stored)
		require.NoError(t, err)
		require.False(t, changed)
		require.Equal(t, updated, requeueAfter)
		require.Equal(t, withoutMonitors(t, text), withoutMonitors(t, updated))
	})
}

func withoutMonitors(t *testing.T, text string) []any {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var clusters []any
	require.NoError(t, d.Decode(&clusters))
	for _, cluster := range clusters {
		if object, ok := cluster.(map[string]any); ok {
			delete(object, "monitors")
		}
	}
	return clusters
}

func FuzzDecideEndpoints(f *testing.F) {
	f.Add("a=10.96.0.1:6789", "", "", uint8(0), uint8(2))
	f.Add("a=242.0.0.1:6789,b=10.96.0.2:6789", "a=242.0.0.1:6789", "", uint8(3), uint8(2))
	f.Add("a=242.0.0.1:6789,b=10.96.0.2:6789", "a=242.0.0.1:6789", "x,b", uint8(4), uint8(1))
	f.Add("a=10.96.0.1:6789,?", "a=10.96.0.1:6789", "", uint8(5), uint8(5))
	f.Fuzz(func(t *testing.T, data, storedData, external string, a, b uint8) {
		kinds := []rook.DaemonFacts{
			{}, {Export: waitingExport()}, newMonWith("242.0.0.1", "10.96.0.1"), createdMon("242.0.0.1", "10.96.0.1"), oldMon("10.96.0.1"), {Deployed: true},
		}
		mons := map[string]rook.DaemonFacts{"a": kinds[int(a)%len(kinds)], "b": kinds[int(b)%len(kinds)]}
		write, stored := endpointsMap(data), endpointsMap(storedData)
		write.Data[rook.EndpointsExternalMons] = external
		facts := rook.EndpointsFacts{New: write, Stored: stored, Mons: mons}
		d := rook.DecideEndpoints(facts)
		require.True(t, d.Code.Known(), d.Code)
		require.Equal(t, d.Action == rook.Rewrite, d.Corrected != nil)
		facts.HoldEnded = reason.HoldTimedOut
		after := rook.DecideEndpoints(facts)
		require.NotEqual(t, rook.Hold, after.Action)
		if data == storedData {
			require.Contains(t, []rook.Action{rook.Allow, rook.Rewrite}, after.Action)
		}
		if d.Action != rook.StoreAndRefuse {
			return
		}
		// Rook reads the stored list again, so it is not rejected twice.
		merged := rook.FirstEndpoints(stored, theCluster, mons)
		if merged == nil {
			merged = stored
		}
		second := rook.DecideEndpoints(rook.EndpointsFacts{New: merged, Stored: merged, Mons: mons, HoldEnded: reason.HoldTimedOut})
		require.Equal(t, rook.Allow, second.Action)
		require.Nil(t, second.Corrected)
	})
}
