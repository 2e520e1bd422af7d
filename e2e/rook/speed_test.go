package rook_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// baselineVariable has the path of another build of the plugin, with which `make bench-volumes` compares this one.
const baselineVariable = "BASELINE"

// cost is what a command has taken, in seconds. cpu is the sum for both toolboxes.
type cost struct{ time, cpu float64 }

// toolboxCPU returns how many seconds of CPU time both toolboxes have used.
func (p *part) toolboxCPU(ctx context.Context, pt rig.Point) (seconds float64) {
	const microseconds = `cd /sys/fs/cgroup; if [ -e cpu.stat ]; then sed -n 's/^usage_usec //p' cpu.stat; ` +
		`else echo $(($(cat cpuacct/cpuacct.usage) / 1000)); fi`
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		out := c.Kubectl(ctx, pt, "exec", "deploy/rook-ceph-tools", "--", "sh", "-c", microseconds)
		seconds += rig.Need(strconv.ParseFloat(strings.TrimSpace(out), 64))(pt) / 1e6
	}
	return seconds
}

// measureVolumes only reports times. Each build moves the volumes once in each direction, and checks them twice.
func (p *part) measureVolumes(ctx context.Context, pt rig.Point) {
	const count = 50
	t := p.Terminal(ctx, pt)
	var names []string
	for i := range count {
		names = append(names, fmt.Sprint("small-", i))
	}
	p.East.RequestClaims(ctx, pt, names...)
	for _, name := range names {
		rig.Need(p.EastCeph.Shell.Run(ctx, nil, "rbd", "bench", "--io-type=write", "--io-size=1M", "--io-total=1M",
			p.East.VolumeOf(ctx, pt, name).Spec()))(pt)
	}
	selection := " " + strings.Join(names, " ")
	t.Run("rook-clusterset volume protect east west --interval 1d" + selection)

	current, baseline := "rook-clusterset", os.Getenv(baselineVariable)
	costs := map[[2]string]cost{}
	for i, program := range []string{baseline, current, current, baseline} {
		// A failover would otherwise also wait for the mirror daemons to notice the one before.
		require.NoError(pt, rig.Until(ctx, func() error {
			time.Sleep(5 * time.Second)
			_, err := t.Try("rook-clusterset volume status east west" + selection)
			return err
		}))
		for _, verb := range []string{"status", "failover"} {
			cpu, began := p.toolboxCPU(ctx, pt), time.Now()
			t.Run(fmt.Sprintf("%s volume %s %s%s", program, verb, []string{"east west", "west east"}[i%2], selection))
			run := cost{time.Since(began).Seconds(), p.toolboxCPU(ctx, pt) - cpu}
			pt.Notef("%s volume %s: %.1fs, %.1fs of CPU time", program, verb, run.time, run.cpu)
			sum := costs[[2]string{program, verb}]
			costs[[2]string{program, verb}] = cost{sum.time + run.time/2, sum.cpu + run.cpu/2}
		}
	}
	for _, verb := range []string{"failover", "status"} {
		now, before := costs[[2]string{current, verb}], costs[[2]string{baseline, verb}]
		pt.Notef("%s of %d volumes: %.1fs instead of %.1fs (%.2f), CPU time %.1fs instead of %.1fs (%.2f)", verb, count,
			now.time, before.time, now.time/before.time, now.cpu, before.cpu, now.cpu/before.cpu)
	}
}
