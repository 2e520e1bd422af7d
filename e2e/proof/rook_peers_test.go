package proof_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/process"
)

// peersSteps has the checks of two connected clusters that don't need a pod with a volume, and therefore no guest.
func (p *proof) peersSteps() []step {
	return []step{
		{"0", "steps 1 to 4 route the ranges, and install Rook and rook-clusterset", p.installTutorial},
		{"1", "steps 5 to 7 create and connect the Ceph clusters", p.connectTutorial},
		{"2", "the CSI driver provisions 21 volumes, and 20 of them fail over together", p.failOverMany},
		{"3", "east is lost for good, and a new cluster takes a volume back", p.replaceEast},
		{"4", "the clusters are disconnected, and both keep their images", p.disconnect},
	}
}

// failOverMany compares the time for 20 volumes with that for one.
func (p *proof) failOverMany(ctx context.Context, pt point) {
	// On two cores, both clusters and all commands share the CPU, and one report of rbd-mirror can add 30 s. So the
	// limit only catches volumes that wait for each other.
	const many, maxRatio = 20, 10.0
	t := p.terminal(ctx, pt)
	p.startDriver(ctx, pt, p.east)
	t.runPages("storage-class")
	var names []string
	for i := range many + 1 {
		names = append(names, fmt.Sprint("small-", i))
	}
	p.east.requestClaims(ctx, pt, names...)
	volumes := map[string]boundVolume{}
	for _, name := range names {
		volumes[name] = p.east.volumeOf(ctx, pt, name)
		need(p.eastCeph.shell.Run(ctx, nil, "rbd", "bench", "--io-type=write", "--io-size=1M", "--io-total=1M",
			volumes[name].spec()))(pt)
	}
	t.run("kubectl rook-clusterset volume protect east west --all")
	require.NoError(pt, until(ctx, func() error {
		_, err := t.try("kubectl rook-clusterset volume status east west")
		return err
	}))
	timeOf := func(claims []string) float64 {
		began := time.Now()
		t.run("kubectl rook-clusterset volume failover east west " + strings.Join(claims, " "))
		return time.Since(began).Seconds()
	}
	one, all := timeOf(names[:1]), timeOf(names[1:])
	pt.logf("a planned failover takes %.0fs for one volume, and %.0fs for %d: %.1f times as long", one, all, many,
		all/one)
	require.LessOrEqual(pt, all/one, maxRatio)
	for _, v := range volumes {
		require.Contains(pt, need(p.westCeph.shell.Run(ctx, nil, "rbd", "info", v.spec()))(pt),
			"mirroring primary: true")
	}
	for _, c := range p.clusters() {
		t.run(fmt.Sprintf("kubectl --context %s delete pvc %s", c.id, strings.Join(names, " ")))
	}
	for _, v := range volumes {
		t.run("kubectl --context east delete pv " + v.persistentVolume)
		t.runPages("unprotect", edit{"POOL/IMAGE", v.spec()}, edit{"east", "west"})
	}

	p.east.requestClaims(ctx, pt, "data")
	p.data = p.east.volumeOf(ctx, pt, "data").disk
	p.eastCeph.writeRandom(ctx, pt, p.data, 0)
	t.runPages("protect")
	require.NoError(pt, until(ctx, func() error {
		_, err := t.tryPages("volume-status")
		return err
	}))
	require.NotContains(pt, t.runPages("volume-status"), "small")
}

func (p *proof) replaceEast(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := p.eastCeph.imageSum(ctx, pt, p.data)
	t.on(p.routerOf(p.east)).run("ip link delete " + p.east.id)
	require.NoError(pt, p.east.node.Stop())
	_, err := t.tryPages("volume-status")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.try("kubectl rook-clusterset volume status west")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.tryPages("planned-failover")
	require.ErrorContains(pt, err, "--force")
	_, err = t.tryPages("remove-east")
	require.ErrorContains(pt, err, "default/data")
	t.runPages("forced-failover", withoutTerminal)
	p.westCeph.checkImage(ctx, pt, p.data, sum)
	t.runPages("remove-east")

	p.east = need(p.startSite(ctx, tutorialSites[0]))(pt)
	require.NoError(pt, attachNode(ctx, p.routerOf(p.east), p.east))
	// The new cluster has other credentials.
	t = p.terminal(ctx, pt)
	t.on(p.routerOf(p.east)).runPages("routes-east", edit{"route add", "route replace"})
	require.NoError(pt, p.east.installCertManager(ctx))
	p.installRook(ctx, pt, p.east)
	t.runPages("install-routed", onlyIn(p.east), edit{`kubectl --context west .*`, ""})
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	createFromPage(t, "{}", p.eastCeph)
	t.runPages("storage-class")
	t.runPages("connect-new-east")
	p.eastCeph.waitForCreation(ctx, pt)
	t.runPages("return-to-east", withoutTerminal)
	p.eastCeph.checkImage(ctx, pt, p.data, sum)
}

// disconnect also shows that Ceph cannot mirror an erasure-coded pool, which connect refuses for that reason.
func (p *proof) disconnect(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	p.eastCeph.apply(ctx, pt, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: coded}
spec: {failureDomain: osd, erasureCoded: {dataChunks: 2, codingChunks: 1}, mirroring: {enabled: true, mode: image}}`)
	t.runPages("disconnect")
	require.NotContains(pt, t.runPages("disconnect"), "remove")
	p.eastCeph.checkImage(ctx, pt, p.data, p.westCeph.imageSum(ctx, pt, p.data))

	p.eastCeph.kubectl(ctx, pt, "wait", "cephblockpool/coded", "--for=jsonpath={.status.phase}=Failure",
		"--timeout="+process.HangTimeout.String())
	_, err := p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "pool", "enable", "coded", "image")
	require.ErrorContains(pt, err, "Operation not supported")
	// This is the advice of connect.
	p.eastCeph.kubectl(ctx, pt, "patch", "cephblockpool/coded", "--type=merge",
		`--patch={"spec":{"mirroring":{"enabled":false}}}`)
	p.eastCeph.waitForPhaseReady(ctx, pt, "cephblockpool/coded")
}
