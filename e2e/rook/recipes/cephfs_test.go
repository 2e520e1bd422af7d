package recipes_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/writers"
)

// cephFSRecipe runs the blocks about CephFS in docs/use/external-clients.md. Only east has Ceph. The guest of west is
// the peer's client, and that of east is a local client, which writes from before the MDS daemons first restart to the
// end.
type cephFSRecipe struct {
	*recipe

	// mount is the command with which a guest mounts the file system.
	mount string
	// peerSum is the checksum of what the peer has written.
	peerSum string
	// monsAndOSDs has the restarts of the daemons that the labels must not affect.
	monsAndOSDs map[string]int32
}

func (p *recipe) cephFSSteps() []rig.Step {
	f := &cephFSRecipe{recipe: p}
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, and east has Rook and rook-clusterset", f.start),
		rig.NewStep("ceph", "a new Ceph cluster in east requires msgr2, and has a file system", f.createCeph),
		rig.NewStep("before", "a kernel in east mounts the file system, but one in west can't", f.mountLocally),
		rig.NewStep("turn-on", "the MDS daemons and the mgr get global IPs, and Rook keeps them", f.turnOn),
		rig.NewStep("peer", "the kernel in west reads and writes, also while the standby takes over", f.useFromPeer),
		rig.NewStep("turn-off", "the init containers are gone, and east has every write of both kernels", f.turnOff),
	}
}

func (f *cephFSRecipe) start(ctx context.Context, st rig.T) {
	f.StartEmptySites(ctx, st)
	f.InstallRook(ctx, st, f.East)
	sites.InstallProduct(ctx, st, f.East, rig.ShortSettle)
	rig.Need(f.East.API.Kubectl(ctx, nil, "label", "namespace", rig.CephNamespace, rig.EnabledLabel))(st)
}

func (f *cephFSRecipe) createCeph(ctx context.Context, st rig.T) {
	f.createOnThreeHosts(ctx, st, 3, sites.FastStatus, "network: {connections: {requireMsgr2: true}}",
		"security: {cephx: {csi: {keyType: aes}}}")
	// Rook's examples and its chart have a standby MDS.
	f.EastCeph.Kubectl(ctx, st, "patch", "cephfilesystem/files", "--type=merge", "-p",
		`{"spec":{"metadataServer":{"activeStandby":true}}}`)
	f.EastCeph.CheckAddresses(ctx, st)
	f.waitForAddresses(ctx, st, false)
	f.monsAndOSDs = f.restartsOfMonsAndOSDs(ctx, st)
}

func (f *cephFSRecipe) restartsOfMonsAndOSDs(ctx context.Context, st rig.T) map[string]int32 {
	restarts := sites.DaemonRestarts(ctx, st, f.EastCeph)
	maps.DeleteFunc(restarts, func(pod string, _ int32) bool {
		return !strings.HasPrefix(pod, "rook-ceph-mon-") && !strings.HasPrefix(pod, "rook-ceph-osd-")
	})
	require.Len(st, restarts, 6)
	return restarts
}

func (f *cephFSRecipe) mountLocally(ctx context.Context, st rig.T) {
	t := f.Terminal(ctx, st)
	t.RunPages("east-toolbox")
	t.RunPages("host-key")
	t.RunPages("host-cephfs-key")
	f.mount = fmt.Sprintf("mkdir -p /cephfs; mount -t ceph %s:/ /cephfs -o ms_mode=prefer-crc,mount_timeout=30,%s",
		monsOfHost(t, "3300"), loginOfHost(t, "host1-files"))
	for _, c := range f.Clusters() {
		sites.AddGuest(ctx, st, c)
	}
	rig.Need(f.East.Guest.Run(ctx, f.mount))(st)
	startWriter(ctx, st, f.East)
	f.requirePeerCannotMount(ctx, st)
}

func (f *cephFSRecipe) requirePeerCannotMount(ctx context.Context, st rig.T) {
	_, err := f.West.Guest.Run(ctx, f.mount)
	require.ErrorContains(st, err, "mount(2) system call failed")
}

// startWriter lets the guest of a cluster append to a file that has the cluster's name.
func startWriter(ctx context.Context, st rig.T, c *rig.Cluster) {
	rig.Need(c.Guest.Run(ctx, writers.Path+" write /cephfs/"+c.ID+" /tmp/stop >/tmp/result 2>&1 &"))(st)
}

// stopWriter returns the command that checks each acknowledged write. It unmounts the file system.
func stopWriter(ctx context.Context, st rig.T, c *rig.Cluster) (verify string) {
	rig.Need(c.Guest.Run(ctx, "touch /tmp/stop; while pidof writer; do sleep 1; done; umount /cephfs"))(st)
	written := writers.Parse(st, rig.Need(c.Guest.Run(ctx, "cat /tmp/result"))(st))
	st.Notef("the kernel in %s has made %d writes, of which the slowest took %.1fs", c.ID, written.Blocks,
		written.Slowest)
	return fmt.Sprintf("%s verify /cephfs/%s %d", writers.Path, c.ID, written.Blocks)
}

func (f *cephFSRecipe) turnOn(ctx context.Context, st rig.T) {
	t := f.terminalOfEast(ctx, st)
	t.RunPages("cephfs-on")
	t.RunPages("cephfs-mgr")
	f.waitForAddresses(ctx, st, true)
	st.Notef("%s", t.Run("kubectl rook-clusterset status -n rook-ceph --wait"))
	t.Run("kubectl rook-clusterset check -n rook-ceph --wait 5m")
	sites.RestartOperator(ctx, st, f.EastCeph)
}

func (f *cephFSRecipe) useFromPeer(ctx context.Context, st rig.T) {
	const write = "head -c 9000000 /dev/urandom | tee /cephfs/%s | md5sum; sync"
	east, west := f.East.Guest, f.West.Guest
	localSum := rig.Need(east.Run(ctx, fmt.Sprintf(write, "from-east")))(st)
	rig.Need(west.Run(ctx, f.mount))(st)
	startWriter(ctx, st, f.West)
	require.Equal(st, localSum, rig.Need(west.Run(ctx, "md5sum </cephfs/from-east"))(st))

	active := f.waitForAddresses(ctx, st, true)
	f.EastCeph.Kubectl(ctx, st, "delete", "pod", "-l", "mds="+active)
	require.NoError(st, rig.Until(ctx, func() error {
		if f.waitForAddresses(ctx, st, true) == active {
			return fmt.Errorf("the standby hasn't taken over from mds.%s", active)
		}
		return nil
	}))
	f.peerSum = rig.Need(west.Run(ctx, fmt.Sprintf(write, "from-west")))(st)
	rig.Need(east.Run(ctx, stopWriter(ctx, st, f.West)))(st)

	// The mgr answers this command.
	inWest := rig.Need(rig.StartToolbox(ctx, f.West.API, "default", "toolbox"))(st).To(f.EastCeph.Shell.Access)
	require.Contains(st, rig.Need(inWest.Run(ctx, nil, "ceph", "pg", "stat"))(st), "pgs")
}

func (f *cephFSRecipe) turnOff(ctx context.Context, st rig.T) {
	t := f.terminalOfEast(ctx, st)
	t.RunPages("cephfs-off")
	f.waitForAddresses(ctx, st, false)
	st.Notef("%s", t.Run("kubectl rook-clusterset status -n rook-ceph --wait"))
	f.requirePeerCannotMount(ctx, st)
	sites.RestartOperator(ctx, st, f.EastCeph)
	require.Equal(st, f.monsAndOSDs, f.restartsOfMonsAndOSDs(ctx, st))

	verify := stopWriter(ctx, st, f.East)
	rig.Need(f.East.Guest.Run(ctx, f.mount+"; "+verify))(st)
	require.Equal(st, f.peerSum, rig.Need(f.East.Guest.Run(ctx, "md5sum </cephfs/from-west"))(st))
}

// mapEntry is an MDS or a mgr in one of Ceph's maps. Addr has the form IP:PORT/NONCE.
type mapEntry struct{ Name, State, Addr string }

// waitForAddresses waits until Ceph's maps have the active MDS, its standby and the mgr at their global IPs, or else at
// their pod IPs. It returns the name of the active MDS.
func (f *cephFSRecipe) waitForAddresses(ctx context.Context, st rig.T, isGlobal bool) (active string) {
	dump := func(name string, into any) {
		out := rig.Need(f.EastCeph.Shell.Run(ctx, nil, "ceph", name, "dump", "--format=json"))(st)
		require.NoError(st, json.Unmarshal([]byte(out), into))
	}
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(3 * time.Second)
		var fs struct {
			Filesystems []struct {
				MDSMap struct{ Info map[string]mapEntry }
			}
		}
		dump("fs", &fs)
		require.Len(st, fs.Filesystems, 1)
		byState := map[string]mapEntry{}
		for _, mds := range fs.Filesystems[0].MDSMap.Info {
			byState[mds.State] = mds
		}
		active = byState["up:active"].Name
		if active == "" || byState["up:standby-replay"].Name == "" {
			return fmt.Errorf("the file system only has these daemons: %v", byState)
		}
		for _, mds := range byState {
			if err := f.checkAddress(ctx, "mds", mds, isGlobal); err != nil {
				return err
			}
		}
		var mgr struct {
			Addr string `json:"active_addr"`
		}
		dump("mgr", &mgr)
		return f.checkAddress(ctx, "mgr", mapEntry{Name: "a", Addr: mgr.Addr}, isGlobal)
	}))
	return active
}

// checkAddress returns an error unless a daemon has the right address, and only has our init container if it needs it.
func (f *cephFSRecipe) checkAddress(ctx context.Context, daemonType string, d mapEntry, isGlobal bool) error {
	pod, err := f.EastCeph.PodOf(ctx, map[string]string{daemonType: d.Name})
	if err != nil {
		return err
	}
	want, _ := netip.ParseAddr(pod.Status.PodIP)
	if isGlobal {
		want, _ = f.East.GlobalIP(rig.CephNamespace, "rook-ceph-"+daemonType+"-"+d.Name)
	}
	if !strings.HasPrefix(d.Addr, want.String()+":") {
		return fmt.Errorf("%s.%s is at %s instead of %s", daemonType, d.Name, d.Addr, want)
	}
	isOurs := func(c corev1.Container) bool { return strings.Contains(c.Image, "rook-clusterset") }
	if slices.ContainsFunc(pod.Spec.InitContainers, isOurs) != isGlobal {
		return fmt.Errorf("pod %s has the wrong init containers for the address %s", pod.Name, want)
	}
	return nil
}
