package proof_test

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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

const (
	manyOSDs = 12
	// maxOSDTimeRatio limits the time in which Rook restarts the OSDs, as a part of that of one at a time.
	maxOSDTimeRatio = 0.4
)

func (p *proof) osdSteps() []step {
	return []step{
		{"clusters", "east runs, with Rook and rook-clusterset", p.startEast()},
		{"ceph", "a Ceph cluster has mons at global IPs, and 12 OSDs at pod IPs on 3 CRUSH hosts", p.createManyOSDs},
		{"firewall", "a firewall stops the migration, and its OSDs can return", p.migrateOSDsBehindFirewall},
		{"by-host", "Rook restarts the OSDs host by host while the kernel writes", p.compareOSDMethods},
	}
}

func (p *proof) createManyOSDs(ctx context.Context, pt point) {
	need(p.east.node.Kubectl(ctx, nil, "label", "namespace", cephNamespace, enabledLabel))(pt)
	p.createOnThreeHosts(ctx, pt, manyOSDs)
	p.eastCeph.returnOSDs(ctx, pt)
}

// returnOSDs suspends the migration, takes all OSDs to their pod IPs by hand, and forgets earlier attempts.
func (c *cephCluster) returnOSDs(ctx context.Context, pt point) {
	c.label(ctx, pt, pauseLabel)
	require.NoError(pt, until(ctx, func() error {
		if strings.Contains(c.kubectl(ctx, pt, "get", "cephclusteraddresses", "-o", "yaml"), "stage: written") {
			return errors.New("the leader has not confirmed the last OSD")
		}
		return nil
	}))
	c.kubectl(ctx, pt, "annotate", "--overwrite", "deployment", "-l", "app=rook-ceph-osd",
		v1alpha1.AskedAnnotation+"=pod-ip")
	c.waitForGlobalOSDs(ctx, pt, 0)
	c.kubectl(ctx, pt, "delete", "cephclusteraddresses", "my-cluster")
}

// waitForGlobalOSDs waits until all OSDs are up, and so many of them at global IPs.
func (c *cephCluster) waitForGlobalOSDs(ctx context.Context, pt point, want int) {
	require.NoError(pt, until(ctx, func() error {
		time.Sleep(2 * time.Second)
		osds, err := realceph.OSDDump(ctx, c.shell)
		if err != nil {
			return err
		}
		up, global := 0, 0
		for _, osd := range osds {
			up += osd.Up
			if c.cluster.global.Contains(osd.Public.Addr()) {
				global++
			}
		}
		if up != c.osds || global != want {
			return fmt.Errorf("%d OSDs are up, and %d are at global IPs instead of %d", up, global, want)
		}
		return nil
	}))
}

// writtenOSDs returns how many Deployments of OSDs have a global IP.
func (c *cephCluster) writtenOSDs(ctx context.Context, pt point) int {
	var list appsv1.DeploymentList
	require.NoError(pt, c.node.Client.List(ctx, &list, client.InNamespace(c.namespace),
		client.MatchingLabels{"app": "rook-ceph-osd"}))
	return len(slices.DeleteFunc(list.Items, func(d appsv1.Deployment) bool {
		return !ceph.PublicAddr(d.Spec.Template.Spec.Containers, "osd").IsValid()
	}))
}

// waitForWrittenOSDs waits until at least so many Deployments of OSDs have a global IP, and returns that time.
func (c *cephCluster) waitForWrittenOSDs(ctx context.Context, pt point, least int) time.Time {
	require.NoError(pt, until(ctx, func() error {
		if written := c.writtenOSDs(ctx, pt); written < least {
			return fmt.Errorf("%d Deployments of OSDs have global IPs", written)
		}
		return nil
	}))
	return time.Now()
}

// blockOSDs drops TCP to the global IPs of the OSDs, until the returned function is called.
func (p *proof) blockOSDs(ctx context.Context, pt point) (allow func()) {
	change := func(verb string) {
		for _, chain := range []string{"PREROUTING", "OUTPUT"} {
			out, err := exec.CommandContext(ctx, "ip", "netns", "exec", p.east.node.Name, "iptables", "-w", "-t",
				"mangle",
				verb, chain, "-p", "tcp", "-d", p.east.global.String(), "--dport", "6800:6801", "-j", "DROP",
			).CombinedOutput()
			require.NoError(pt, err, "%s", out)
		}
	}
	change("-I")
	return func() { change("-D") }
}

// restartedOSDs returns how often the OSDs have restarted, without those that have not.
func (o *migrationObserver) restartedOSDs() map[string]int {
	restarts := map[string]int{}
	for name, pods := range o.PodCounts() {
		if pods > 1 {
			restarts[name] = pods - 1
		}
	}
	return restarts
}

// objectOnFirstOSD returns the name of an object of the pool volumes, and makes osd 0 its primary.
func (c *cephCluster) objectOnFirstOSD(ctx context.Context, pt point) string {
	const object = "probe"
	placement := func() (pg struct {
		ID      string `json:"pgid"`
		Primary int    `json:"acting_primary"`
	},
	) {
		out := need(c.shell.Run(ctx, nil, "ceph", "osd", "map", "volumes", object, "-f", "json"))(pt)
		require.NoError(pt, json.Unmarshal([]byte(out), &pg))
		return pg
	}
	for _, command := range []string{
		"balancer off", "osd pool set volumes pg_autoscale_mode off", "osd set-require-min-compat-client luminous",
		"osd pg-upmap " + placement().ID + " 0 1 2",
	} {
		need(c.shell.Run(ctx, nil, strings.Fields("ceph "+command)...))(pt)
	}
	require.NoError(pt, until(ctx, func() error {
		if pg := placement(); pg.Primary != 0 {
			return fmt.Errorf("the primary of PG %s is osd %d", pg.ID, pg.Primary)
		}
		return nil
	}))
	return object
}

func (p *proof) migrateOSDsBehindFirewall(ctx context.Context, pt point) {
	c := p.eastCeph
	object := c.objectOnFirstOSD(ctx, pt)
	observer := c.observeMigration(pt)
	allow := p.blockOSDs(ctx, pt)
	c.label(ctx, pt, resumeLabel)
	observer.waitForReason(ctx, pt, "new_address_unreachable")
	require.Empty(pt, observer.restartedOSDs())
	pt.logf("with the rule in place, no OSD has restarted")

	allow()
	c.waitForWrittenOSDs(ctx, pt, 1)
	allow = p.blockOSDs(ctx, pt)
	c.waitForGlobalOSDs(ctx, pt, 1)
	began := time.Now()
	need(c.shell.within(process.HangTimeout).Run(ctx, nil, "rados", "-p", "volumes", "create", object))(pt)
	require.Zero(pt, c.writtenOSDs(ctx, pt), "the write must wait for the return of the OSD")
	pt.logf("the rule came after the check: a client has finished its write after %.0fs", time.Since(began).Seconds())
	observer.waitForReason(ctx, pt, "not_started")
	c.waitForGlobalOSDs(ctx, pt, 0)
	require.Equal(pt, map[string]int{"osd 0": 2}, observer.restartedOSDs())

	allow()
	c.kubectl(ctx, pt, "delete", "cephclusteraddresses", "my-cluster")
	c.waitForWrittenOSDs(ctx, pt, 2)
	allow = p.blockOSDs(ctx, pt)
	observer.waitForReason(ctx, pt, "daemon_unreachable")
	t := p.terminalOfEast(ctx, pt)
	var command string
	require.NoError(pt, until(ctx, func() error {
		status := t.run("kubectl rook-clusterset status -n rook-ceph || true")
		if command = regexp.MustCompile(`(?m)kubectl .*annotate deployment .*$`).FindString(status); command == "" {
			return fmt.Errorf("status prints no command:\n%s", status)
		}
		return nil
	}))
	written := c.writtenOSDs(ctx, pt)
	require.Len(pt, observer.restartedOSDs(), written, "no OSD has returned by itself")
	t.run(command)
	c.waitForGlobalOSDs(ctx, pt, written-1)
	require.Empty(pt, c.kubectl(ctx, pt, "get", "deployments", "-o", "name",
		"-l", "app=rook-ceph-osd,!app.kubernetes.io/created-by"))
	require.Less(pt, len(observer.restartedOSDs()), c.osds)
	pt.logf("the rule came during Rook's update: no mark remains, %s has worked, and the restarts are %v",
		command, observer.restartedOSDs())
	allow()
	c.returnOSDs(ctx, pt)
}

func (p *proof) compareOSDMethods(ctx context.Context, pt point) {
	c := p.eastCeph
	c.addGuest(ctx, pt)
	kernel := c.startKernelClient(ctx, pt, p.terminal(ctx, pt))
	c.label(ctx, pt, resumeLabel, "rook-clusterset.io/osd-migration=one-at-a-time")
	first, third := c.waitForWrittenOSDs(ctx, pt, 1), c.waitForWrittenOSDs(ctx, pt, 3)
	c.label(ctx, pt, pauseLabel, "rook-clusterset.io/osd-migration-")
	c.waitForGlobalOSDs(ctx, pt, 3)
	perOSD := third.Sub(first) / 2
	oneAtATime := (manyOSDs-1)*perOSD + time.Since(third)
	c.returnOSDs(ctx, pt)

	observer := c.observeMigration(pt)
	firstEpoch := need(realceph.OSDEpoch(ctx, c.shell))(pt)
	c.label(ctx, pt, resumeLabel)
	began, byRook := c.waitForWrittenOSDs(ctx, pt, 1), c.waitForWrittenOSDs(ctx, pt, 2)
	c.waitForGlobalOSDs(ctx, pt, c.osds)
	took := time.Since(began)
	ratio := took.Seconds() / oneAtATime.Seconds()
	pt.logf("%d OSDs took %.0fs, %.0fs of them for Rook's three hosts; one at a time takes %.0fs for each, "+
		"which makes %.0fs; the ratio is %.2f", c.osds, took.Seconds(), time.Since(byRook).Seconds(),
		perOSD.Seconds(), oneAtATime.Seconds(), ratio)
	observer.waitForReason(ctx, pt, "migration_done")

	require.Equal(pt, slices.Repeat([]int{1}, c.osds), slices.Collect(maps.Values(observer.restartedOSDs())))
	c.checkOneHostDown(ctx, pt, firstEpoch)
	kernel.stopAndVerify(ctx, pt)
	require.LessOrEqual(pt, ratio, maxOSDTimeRatio)
}

// checkOneHostDown asserts that no osdmap since the epoch has OSDs of two hosts down.
func (c *cephCluster) checkOneHostDown(ctx context.Context, pt point, since int) {
	last := need(realceph.OSDEpoch(ctx, c.shell))(pt)
	for epoch := since; epoch <= last; epoch++ {
		hosts := map[int]bool{}
		for _, osd := range need(realceph.OSDDump(ctx, c.shell, strconv.Itoa(epoch)))(pt) {
			if osd.Up == 0 {
				hosts[osd.ID%3] = true
			}
		}
		require.LessOrEqual(pt, len(hosts), 1, "hosts that are down in epoch %d", epoch)
	}
	pt.logf("each OSD restarted once, and none of %d osdmaps has two hosts down", last-since+1)
}
