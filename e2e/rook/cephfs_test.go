package rook_test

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

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// cephFSPart runs the blocks about CephFS in docs/use/external-clients.md. Only east has Ceph. The guest of west is the
// peer's client, and that of east is a local client, which writes from before the MDS daemons first restart to the end.
type cephFSPart struct {
	*part

	// mount is the command with which a guest mounts the file system.
	mount string
	// peerSum is the checksum of what the peer has written.
	peerSum string
	// monsAndOSDs has the restarts of the daemons that the labels must not affect.
	monsAndOSDs map[string]int32
}

func (p *part) cephFSSteps() []rig.Step {
	f := &cephFSPart{part: p}
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, and east has Rook and rook-clusterset", f.start),
		rig.NewStep("ceph", "a new Ceph cluster in east requires msgr2, and has a file system", f.createCeph),
		rig.NewStep("before", "a kernel in east mounts the file system, but one in west can't", f.mountLocally),
		rig.NewStep("turn-on", "the MDS daemons and the mgr get global IPs, and Rook keeps them", f.turnOn),
		rig.NewStep("peer", "the kernel in west reads and writes, also while the standby takes over", f.useFromPeer),
		rig.NewStep("turn-off", "the init containers are gone, and east has every write of both kernels", f.turnOff),
	}
}

func (f *cephFSPart) start(ctx context.Context, pt rig.Point) {
	f.startEmptySites(ctx, pt)
	f.installRook(ctx, pt, f.East)
	installProduct(ctx, pt, f.East, rig.ShortSettle)
	rig.Need(f.East.Node.Kubectl(ctx, nil, "label", "namespace", rig.CephNamespace, rig.EnabledLabel))(pt)
}

func (f *cephFSPart) createCeph(ctx context.Context, pt rig.Point) {
	f.createOnThreeHosts(ctx, pt, 3, fastStatus, "network: {connections: {requireMsgr2: true}}",
		"security: {cephx: {csi: {keyType: aes}}}")
	// Rook's examples and its chart have a standby MDS.
	f.EastCeph.Kubectl(ctx, pt, "patch", "cephfilesystem/files", "--type=merge", "-p",
		`{"spec":{"metadataServer":{"activeStandby":true}}}`)
	f.EastCeph.CheckAddresses(ctx, pt)
	f.waitForAddresses(ctx, pt, false)
	f.monsAndOSDs = f.restartsOfMonsAndOSDs(ctx, pt)
}

func (f *cephFSPart) restartsOfMonsAndOSDs(ctx context.Context, pt rig.Point) map[string]int32 {
	restarts := daemonRestarts(ctx, pt, f.EastCeph)
	maps.DeleteFunc(restarts, func(pod string, _ int32) bool {
		return !strings.HasPrefix(pod, "rook-ceph-mon-") && !strings.HasPrefix(pod, "rook-ceph-osd-")
	})
	require.Len(pt, restarts, 6)
	return restarts
}

func (f *cephFSPart) mountLocally(ctx context.Context, pt rig.Point) {
	t := f.Terminal(ctx, pt)
	t.RunPages("east-toolbox")
	t.RunPages("host-key")
	t.RunPages("host-cephfs-key")
	f.mount = fmt.Sprintf("mkdir -p /cephfs; mount -t ceph %s:/ /cephfs -o ms_mode=prefer-crc,mount_timeout=30,%s",
		monsOfHost(t, "3300"), loginOfHost(t, "host1-files"))
	for _, c := range f.Clusters() {
		addGuest(ctx, pt, c)
	}
	rig.Need(f.East.Guest.Run(ctx, f.mount))(pt)
	startWriter(ctx, pt, f.East)
	f.requirePeerCannotMount(ctx, pt)
}

func (f *cephFSPart) requirePeerCannotMount(ctx context.Context, pt rig.Point) {
	_, err := f.West.Guest.Run(ctx, f.mount)
	require.ErrorContains(pt, err, "mount(2) system call failed")
}

// startWriter lets the guest of a cluster append to a file that has the cluster's name.
func startWriter(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	rig.Need(c.Guest.Run(ctx, writerPath+" write /cephfs/"+c.ID+" /tmp/stop >/tmp/result 2>&1 &"))(pt)
}

// stopWriter returns the command that checks each acknowledged write. It unmounts the file system.
func stopWriter(ctx context.Context, pt rig.Point, c *rig.Cluster) (verify string) {
	rig.Need(c.Guest.Run(ctx, "touch /tmp/stop; while pidof writer; do sleep 1; done; umount /cephfs"))(pt)
	written := parseWrites(pt, rig.Need(c.Guest.Run(ctx, "cat /tmp/result"))(pt))
	pt.Notef("the kernel in %s has made %d writes, of which the slowest took %.1fs", c.ID, written.blocks,
		written.slowest)
	return fmt.Sprintf("%s verify /cephfs/%s %d", writerPath, c.ID, written.blocks)
}

func (f *cephFSPart) turnOn(ctx context.Context, pt rig.Point) {
	t := f.terminalOfEast(ctx, pt)
	t.RunPages("cephfs-on")
	t.RunPages("cephfs-mgr")
	f.waitForAddresses(ctx, pt, true)
	pt.Notef("%s", t.Run("kubectl rook-clusterset status -n rook-ceph --wait"))
	t.Run("kubectl rook-clusterset check -n rook-ceph --wait 5m")
	restartOperator(ctx, pt, f.EastCeph)
}

func (f *cephFSPart) useFromPeer(ctx context.Context, pt rig.Point) {
	const write = "head -c 9000000 /dev/urandom | tee /cephfs/%s | md5sum; sync"
	east, west := f.East.Guest, f.West.Guest
	localSum := rig.Need(east.Run(ctx, fmt.Sprintf(write, "from-east")))(pt)
	rig.Need(west.Run(ctx, f.mount))(pt)
	startWriter(ctx, pt, f.West)
	require.Equal(pt, localSum, rig.Need(west.Run(ctx, "md5sum </cephfs/from-east"))(pt))

	active := f.waitForAddresses(ctx, pt, true)
	f.EastCeph.Kubectl(ctx, pt, "delete", "pod", "-l", "mds="+active)
	require.NoError(pt, rig.Until(ctx, func() error {
		if f.waitForAddresses(ctx, pt, true) == active {
			return fmt.Errorf("the standby hasn't taken over from mds.%s", active)
		}
		return nil
	}))
	f.peerSum = rig.Need(west.Run(ctx, fmt.Sprintf(write, "from-west")))(pt)
	rig.Need(east.Run(ctx, stopWriter(ctx, pt, f.West)))(pt)

	// The mgr answers this command.
	inWest := rig.Need(rig.StartToolbox(ctx, f.West.Node, "default", "toolbox"))(pt).To(f.EastCeph.Shell.Access)
	require.Contains(pt, rig.Need(inWest.Run(ctx, nil, "ceph", "pg", "stat"))(pt), "pgs")
}

func (f *cephFSPart) turnOff(ctx context.Context, pt rig.Point) {
	t := f.terminalOfEast(ctx, pt)
	t.RunPages("cephfs-off")
	f.waitForAddresses(ctx, pt, false)
	pt.Notef("%s", t.Run("kubectl rook-clusterset status -n rook-ceph --wait"))
	f.requirePeerCannotMount(ctx, pt)
	restartOperator(ctx, pt, f.EastCeph)
	require.Equal(pt, f.monsAndOSDs, f.restartsOfMonsAndOSDs(ctx, pt))

	verify := stopWriter(ctx, pt, f.East)
	rig.Need(f.East.Guest.Run(ctx, f.mount+"; "+verify))(pt)
	require.Equal(pt, f.peerSum, rig.Need(f.East.Guest.Run(ctx, "md5sum </cephfs/from-west"))(pt))
}

// mapEntry is an MDS or a mgr in one of Ceph's maps. Addr has the form IP:PORT/NONCE.
type mapEntry struct{ Name, State, Addr string }

// waitForAddresses waits until Ceph's maps have the active MDS, its standby and the mgr at their global IPs, or else at
// their pod IPs. It returns the name of the active MDS.
func (f *cephFSPart) waitForAddresses(ctx context.Context, pt rig.Point, isGlobal bool) (active string) {
	dump := func(name string, into any) {
		out := rig.Need(f.EastCeph.Shell.Run(ctx, nil, "ceph", name, "dump", "--format=json"))(pt)
		require.NoError(pt, json.Unmarshal([]byte(out), into))
	}
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(3 * time.Second)
		var fs struct {
			Filesystems []struct {
				MDSMap struct{ Info map[string]mapEntry }
			}
		}
		dump("fs", &fs)
		require.Len(pt, fs.Filesystems, 1)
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
func (f *cephFSPart) checkAddress(ctx context.Context, daemonType string, d mapEntry, isGlobal bool) error {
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
