package recipes_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/writers"
)

// kernelClient uses the kernel of a guest like that of a host outside of Kubernetes. It writes to ext4 on a mapped RBD
// image with msgr2, and to CephFS with msgr1. These are the protocols that `rbd device map` and mount.ceph use by
// default.
type kernelClient struct {
	*node.Guest
	// mountAll has the commands that mount both file systems.
	mountAll string
}

// mountPoints are directories in the root of the guest.
var mountPoints = []string{"rbd", "cephfs"}

// startKernelClient uses the configuration and the keys that the documentation creates for a host. The guest must not
// have mapped any other image yet.
func startKernelClient(ctx context.Context, st rig.T, c *rig.CephCluster, t rig.Terminal) kernelClient {
	t.RunPages("east-toolbox")
	t.RunPages("host-key")
	t.RunPages("host-cephfs-key")
	t.Run("mkfs.ext4 -q ext4.img 128M; in_east rbd import --no-progress - volumes/kernel <ext4.img")
	k := kernelClient{Guest: c.Guest}
	k.mountAll = strings.Join([]string{
		"mkdir -p /rbd /cephfs",
		fmt.Sprintf("echo %s %s,ms_mode=prefer-crc volumes kernel - >/sys/bus/rbd/add_single_major",
			monsOfHost(t, "3300"), loginOfHost(t, "host1")),
		"mount -t ext4 /dev/rbd0 /rbd",
		fmt.Sprintf("mount -t ceph %s:/ /cephfs -o %s", monsOfHost(t, "6789"), loginOfHost(t, "host1-files")),
	}, "; ")
	rig.Need(k.Run(ctx, k.mountAll))(st)
	for _, dir := range mountPoints {
		rig.Need(k.Run(ctx, fmt.Sprintf("%s write /%[2]s/log /tmp/stop >/tmp/%[2]s 2>&1 &", writers.Path, dir)))(st)
	}
	st.Notef("Linux %s accepts the keys of the page, and writes to RBD and CephFS",
		rig.Need(k.Run(ctx, "uname -r"))(st))
	return k
}

// monsOfHost returns the mons with this port from the ceph.conf that the documentation creates for a host.
func monsOfHost(t rig.Terminal, port string) string {
	return strings.Join(regexp.MustCompile(`[0-9.]+:`+port).FindAllString(t.Read("ceph.conf"), -1), ",")
}

// loginOfHost returns the kernel's options for one of the users that the documentation creates for a host.
func loginOfHost(t rig.Terminal, user string) string {
	key := rig.KeyLine.FindStringSubmatch(t.Read("ceph.client." + user + ".keyring"))
	require.NotNil(t.T, key, "the keyring of %s has no key", user)
	return "name=" + user + ",secret=" + key[1]
}

// checkMons waits until all clients in the kernel know the mons. Their writes alone do not show that, because they
// continue for a long time without any mon.
func (k kernelClient) checkMons(ctx context.Context, st rig.T, mons map[string]realceph.Addresses) {
	require.NoError(st, rig.Until(ctx, func() error {
		// The clients are those of both mounts, and that of the CSI driver if it runs.
		clients := strings.Fields(rig.Need(k.Run(ctx, "ls /sys/kernel/debug/ceph/*/monmap"))(st))
		require.GreaterOrEqual(st, len(clients), len(mountPoints))
		for _, path := range clients {
			monmap := rig.Need(k.Run(ctx, "cat "+path))(st)
			for id, mon := range mons {
				if !strings.Contains(monmap, mon.Addr().String()+":") {
					return fmt.Errorf("a client in the kernel does not know mon.%s at %s: %s", id, mon.Addr(), monmap)
				}
			}
		}
		return nil
	}))
	st.Notef("all clients in the kernel have the current addresses of all mons")
}

// stopAndVerify asserts that no write has failed or waited too long, and that Ceph has each acknowledged one. It mounts
// the file systems again, so that no data comes from a cache.
func (k kernelClient) stopAndVerify(ctx context.Context, st rig.T) {
	rig.Need(k.Run(ctx, "touch /tmp/stop; while pidof writer; do sleep 1; done; umount /rbd; umount /cephfs; "+
		"echo 0 >/sys/bus/rbd/remove_single_major"))(st)
	rig.Need(k.Run(ctx, k.mountAll))(st)
	for _, dir := range mountPoints {
		written := writers.Parse(st, rig.Need(k.Run(ctx, "cat /tmp/"+dir))(st))
		require.Greater(st, written.Blocks, 100, dir)
		rig.Need(k.Run(ctx, fmt.Sprintf("%s verify /%s/log %d", writers.Path, dir, written.Blocks)))(st)
		st.Notef("the kernel has read back all %d acknowledged writes to %s; the slowest took %.1fs",
			written.Blocks, dir, written.Slowest)
	}
}
