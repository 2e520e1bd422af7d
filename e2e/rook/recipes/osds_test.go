package recipes_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

const (
	manyOSDs = 12
	// maxOSDTimeRatio limits the time in which Rook restarts the OSDs, as a recipe of that of one at a time.
	maxOSDTimeRatio = 0.4
)

func (p *recipe) osdSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east runs, with Rook and rook-clusterset", p.StartEast()),
		rig.NewStep("ceph", "a Ceph cluster has mons at global IPs, and 12 OSDs at pod IPs on 3 CRUSH hosts",
			p.createManyOSDs),
		rig.NewStep("firewall", "a firewall stops the migration, and its OSDs can return", p.migrateOSDsBehindFirewall),
		rig.NewStep("batch", "Rook restarts the OSDs host by host while the kernel writes", p.compareOSDMethods),
	}
}

func (p *recipe) createManyOSDs(ctx context.Context, st rig.T) {
	rig.Need(p.East.API.Kubectl(ctx, nil, "label", "namespace", rig.CephNamespace, rig.EnabledLabel))(st)
	p.createOnThreeHosts(ctx, st, manyOSDs)
	returnOSDs(ctx, st, p.EastCeph)
}

// returnOSDs suspends the migration, takes all OSDs to their pod IPs by hand, and forgets earlier attempts.
func returnOSDs(ctx context.Context, st rig.T, c *rig.CephCluster) {
	c.Label(ctx, st, rig.PauseLabel)
	require.NoError(st, rig.Until(ctx, func() error {
		if strings.Contains(c.Kubectl(ctx, st, "get", "cephclusteraddresses", "-o", "yaml"), "stage: written") {
			return errors.New("the leader has not confirmed the last OSD")
		}
		return nil
	}))
	c.Kubectl(ctx, st, "annotate", "--overwrite", "deployment", "-l", "app=rook-ceph-osd",
		v1alpha1.AskedAnnotation+"=pod-ip")
	waitForGlobalOSDs(ctx, st, c, 0)
	c.Kubectl(ctx, st, "delete", "cephclusteraddresses", "my-cluster")
}

// waitForGlobalOSDs waits until all OSDs are up, and so many of them at global IPs.
func waitForGlobalOSDs(ctx context.Context, st rig.T, c *rig.CephCluster, want int) {
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(2 * time.Second)
		osds, err := realceph.OSDDump(ctx, c.Shell)
		if err != nil {
			return err
		}
		up, global := 0, 0
		for _, osd := range osds {
			up += osd.Up
			if c.Cluster.Global.Contains(osd.Public.Addr()) {
				global++
			}
		}
		if up != c.OSDs || global != want {
			return fmt.Errorf("%d OSDs are up, and %d are at global IPs instead of %d", up, global, want)
		}
		return nil
	}))
}

// writtenOSDs returns how many Deployments of OSDs have a global IP.
func writtenOSDs(ctx context.Context, st rig.T, c *rig.CephCluster) int {
	var list appsv1.DeploymentList
	require.NoError(st, c.API.Client.List(ctx, &list, client.InNamespace(c.Namespace),
		client.MatchingLabels{"app": "rook-ceph-osd"}))
	return len(slices.DeleteFunc(list.Items, func(d appsv1.Deployment) bool {
		return !ceph.PublicAddr(d.Spec.Template.Spec.Containers, "osd").IsValid()
	}))
}

// waitForWrittenOSDs waits until at least so many Deployments of OSDs have a global IP, and returns that time.
func waitForWrittenOSDs(ctx context.Context, st rig.T, c *rig.CephCluster, least int) time.Time {
	require.NoError(st, rig.Until(ctx, func() error {
		if written := writtenOSDs(ctx, st, c); written < least {
			return fmt.Errorf("%d Deployments of OSDs have global IPs", written)
		}
		return nil
	}))
	return time.Now()
}

// blockOSDs drops TCP to the global IPs of the OSDs, until the returned function is called.
func (p *recipe) blockOSDs(ctx context.Context, st rig.T) (allow func()) {
	change := func(verb string) {
		for _, chain := range []string{"PREROUTING", "OUTPUT"} {
			out, err := exec.CommandContext(ctx, "ip", "netns", "exec", p.East.Node.Name, "iptables", "-w", "-t",
				"mangle",
				verb, chain, "-p", "tcp", "-d", p.East.Global.String(), "--dport", "6800:6801", "-j", "DROP",
			).CombinedOutput()
			require.NoError(st, err, "%s", out)
		}
	}
	change("-I")
	return func() { change("-D") }
}

// objectOnFirstOSD returns the name of an object of the pool volumes, and makes osd 0 its primary.
func objectOnFirstOSD(ctx context.Context, st rig.T, c *rig.CephCluster) string {
	const object = "probe"
	placement := func() (pg struct {
		ID      string `json:"pgid"`
		Primary int    `json:"acting_primary"`
	},
	) {
		out := rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "map", "volumes", object, "-f", "json"))(st)
		require.NoError(st, json.Unmarshal([]byte(out), &pg))
		return pg
	}
	for _, command := range []string{
		"balancer off", "osd pool set volumes pg_autoscale_mode off", "osd set-require-min-compat-client luminous",
		"osd pg-upmap " + placement().ID + " 0 1 2",
	} {
		rig.Need(c.Shell.Run(ctx, nil, strings.Fields("ceph "+command)...))(st)
	}
	require.NoError(st, rig.Until(ctx, func() error {
		if pg := placement(); pg.Primary != 0 {
			return fmt.Errorf("the primary of PG %s is osd %d", pg.ID, pg.Primary)
		}
		return nil
	}))
	return object
}

func (p *recipe) migrateOSDsBehindFirewall(ctx context.Context, st rig.T) {
	c := p.EastCeph
	object := objectOnFirstOSD(ctx, st, c)
	observer := c.ObserveMigration(st)
	allow := p.blockOSDs(ctx, st)
	c.Label(ctx, st, rig.ResumeLabel)
	observer.WaitForReason(ctx, st, "new_address_unreachable")
	require.Empty(st, observer.RestartedOSDs())
	st.Notef("with the rule in place, no OSD has restarted")

	allow()
	waitForWrittenOSDs(ctx, st, c, 1)
	allow = p.blockOSDs(ctx, st)
	waitForGlobalOSDs(ctx, st, c, 1)
	began := time.Now()
	rig.Need(c.Shell.Within(process.HangTimeout).Run(ctx, nil, "rados", "-p", "volumes", "create", object))(st)
	require.Zero(st, writtenOSDs(ctx, st, c), "the write must wait for the return of the OSD")
	st.Notef("the rule came after the check: a client has finished its write after %.0fs", time.Since(began).Seconds())
	observer.WaitForReason(ctx, st, "not_started")
	waitForGlobalOSDs(ctx, st, c, 0)
	require.Equal(st, map[string]int{"osd 0": 2}, observer.RestartedOSDs())

	allow()
	c.Kubectl(ctx, st, "delete", "cephclusteraddresses", "my-cluster")
	waitForWrittenOSDs(ctx, st, c, 2)
	allow = p.blockOSDs(ctx, st)
	observer.WaitForReason(ctx, st, "daemon_unreachable")
	t := p.terminalOfEast(ctx, st)
	var command string
	require.NoError(st, rig.Until(ctx, func() error {
		status := t.Run("kubectl rook-clusterset status -n rook-ceph || true")
		if command = regexp.MustCompile(`(?m)kubectl .*annotate deployment .*$`).FindString(status); command == "" {
			return fmt.Errorf("status prints no command:\n%s", status)
		}
		return nil
	}))
	written := writtenOSDs(ctx, st, c)
	require.Len(st, observer.RestartedOSDs(), written, "no OSD has returned by itself")
	t.Run(command)
	waitForGlobalOSDs(ctx, st, c, written-1)
	require.Empty(st, c.Kubectl(ctx, st, "get", "deployments", "-o", "name",
		"-l", "app=rook-ceph-osd,!app.kubernetes.io/created-by"))
	require.Less(st, len(observer.RestartedOSDs()), c.OSDs)
	st.Notef("the rule came during Rook's update: no mark remains, %s has worked, and the restarts are %v",
		command, observer.RestartedOSDs())
	allow()
	returnOSDs(ctx, st, c)
}

func (p *recipe) compareOSDMethods(ctx context.Context, st rig.T) {
	c := p.EastCeph
	sites.AddGuest(ctx, st, c.Cluster)
	kernel := startKernelClient(ctx, st, c, p.Terminal(ctx, st))
	c.Label(ctx, st, rig.ResumeLabel, "rook-clusterset.io/osd-migration=roll")
	first, third := waitForWrittenOSDs(ctx, st, c, 1), waitForWrittenOSDs(ctx, st, c, 3)
	c.Label(ctx, st, rig.PauseLabel, "rook-clusterset.io/osd-migration-")
	waitForGlobalOSDs(ctx, st, c, 3)
	perOSD := third.Sub(first) / 2
	oneAtATime := (manyOSDs-1)*perOSD + time.Since(third)
	returnOSDs(ctx, st, c)

	observer := c.ObserveMigration(st)
	firstEpoch := rig.Need(realceph.OSDEpoch(ctx, c.Shell))(st)
	c.Label(ctx, st, rig.ResumeLabel)
	began, byRook := waitForWrittenOSDs(ctx, st, c, 1), waitForWrittenOSDs(ctx, st, c, 2)
	waitForGlobalOSDs(ctx, st, c, c.OSDs)
	took := time.Since(began)
	ratio := took.Seconds() / oneAtATime.Seconds()
	st.Notef("%d OSDs took %.0fs, %.0fs of them for Rook's three hosts; one at a time takes %.0fs for each, "+
		"which makes %.0fs; the ratio is %.2f", c.OSDs, took.Seconds(), time.Since(byRook).Seconds(),
		perOSD.Seconds(), oneAtATime.Seconds(), ratio)
	observer.WaitForReason(ctx, st, "migration_done")

	require.Equal(st, slices.Repeat([]int{1}, c.OSDs), slices.Collect(maps.Values(observer.RestartedOSDs())))
	checkOneHostDown(ctx, st, c, firstEpoch)
	kernel.stopAndVerify(ctx, st)
	require.LessOrEqual(st, ratio, maxOSDTimeRatio)
}

// checkOneHostDown asserts that no osdmap since the epoch has OSDs of two hosts down.
func checkOneHostDown(ctx context.Context, st rig.T, c *rig.CephCluster, since int) {
	last := rig.Need(realceph.OSDEpoch(ctx, c.Shell))(st)
	for epoch := since; epoch <= last; epoch++ {
		hosts := map[int]bool{}
		for _, osd := range rig.Need(realceph.OSDDump(ctx, c.Shell, strconv.Itoa(epoch)))(st) {
			if osd.Up == 0 {
				hosts[osd.ID%3] = true
			}
		}
		require.LessOrEqual(st, len(hosts), 1, "hosts that are down in epoch %d", epoch)
	}
	st.Notef("each OSD restarted once, and none of %d osdmaps has two hosts down", last-since+1)
}
