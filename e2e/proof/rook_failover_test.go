package proof_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/guest"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

// volume is the image of the claim data.
var volume = disk{pool: pool, image: "csi-vol-1"}

// withoutTerminal answers the questions of the commands.
var withoutTerminal = edit{` -A\b`, " -A --yes"}

// application is a Linux guest in one cluster, which writes files to ext4 on the volume.
type application struct {
	*guest.Guest

	terminal terminal
	// mapImage is the command that maps the image.
	mapImage string
}

func (c *cephCluster) newApplication(t terminal) application {
	ctx, pt := t.ctx, t.pt
	key := need(c.shell.Run(ctx, nil, "ceph", "auth", "get-or-create-key", "client.app",
		"mon", "profile rbd", "osd", "profile rbd", "--key_type", "aes"))(pt)
	var mons []string
	for _, mon := range need(realceph.MonDump(ctx, c.shell))(pt) {
		mons = append(mons, mon.V2.String())
	}
	dir := need(os.MkdirTemp(c.dir, "guest"))(pt)
	a := application{Guest: need(guest.Start(ctx, c.node, dir))(pt), terminal: t}
	pt.Cleanup(a.Stop)
	a.mapImage = fmt.Sprintf("echo %s name=app,secret=%s,ms_mode=secure,notrim %s %s - "+
		">/sys/bus/rbd/add_single_major", strings.Join(mons, ","), strings.TrimSpace(key), volume.pool, volume.image)
	return a
}

func (a application) run(script string) string {
	return need(a.Run(a.terminal.ctx, script))(a.terminal.pt)
}

// start mounts the volume, and returns its files with their checksums.
func (a application) start() string {
	a.run("mkdir -p /data; " + a.mapImage + "; mount -t ext4 /dev/rbd0 /data")
	return a.files()
}

func (a application) files() string { return a.run("find /data -type f -exec md5sum {} + | sort") }

// write adds a file, and returns its line of files.
func (a application) write(name string) string {
	return strings.TrimSpace(a.run(fmt.Sprintf("head -c 65536 /dev/urandom >/data/%[1]s; sync; md5sum /data/%[1]s",
		name)))
}

// stop releases the volume, and returns its files.
func (a application) stop() string {
	files := a.files()
	a.run("umount /data; echo 0 >/sys/bus/rbd/remove_single_major")
	return files
}

func (p *proof) failOverAndBack(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	t.runPages("storage-class")
	t.run("mkfs.ext4 -q ext4.img 64M")
	need(p.eastCeph.shell.Run(ctx, strings.NewReader(t.read("ext4.img")),
		"rbd", "import", "--no-progress", "--image-feature=layering", "-", volume.spec()))(pt)
	p.eastCeph.createClaim(ctx, pt, "data", volume)
	inEast, inWest := p.eastCeph.newApplication(t), p.westCeph.newApplication(t)
	inEast.start()
	require.Equal(pt, "0", strings.TrimSpace(inEast.run("cat /sys/block/rbd0/queue/write_zeroes_max_bytes")),
		"with notrim, the kernel writes zeros as data")
	inEast.write("before-protect")
	t.runPages("first-protect")
	t.runPages("protect")
	t.run("kubectl --context west wait pvc/data --for=jsonpath='{.status.phase}'=Bound")
	last := inEast.write("after-protect")
	_, err := t.try("kubectl rook-clusterset volume failover east west data --timeout 1s")
	require.ErrorContains(pt, err, "open")

	// This is the state after a node has mapped the image between the last check and the demotion.
	need(p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "image", "demote", volume.spec()))(pt)
	late := inEast.write("after-demotion")
	files := inEast.stop()
	require.Contains(pt, files, last)
	require.Contains(pt, files, late)
	_, err = t.tryPages("planned-failover")
	require.ErrorContains(pt, err, "a client in east has written to it after the demotion")
	t.runPages("failback")

	t.runPages("first-failover")
	require.Equal(pt, files, inWest.start())
	inWest.write("in-west")
	files = inWest.stop()
	t.runPages("failback")
	require.Equal(pt, files, inEast.start())
	inEast.stop()
	pt.logf("the kernel has found all files in west, and again in east")
	require.NoError(pt, until(ctx, func() error {
		_, err := t.tryPages("volume-status")
		return err
	}))
}

// surviveDisaster cuts the link between the sites in the middle of a copy.
func (p *proof) surviveDisaster(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	router := t.on(p.routerOf(p.east))
	inEast, inWest := p.eastCeph.newApplication(t), p.westCeph.newApplication(t)
	// Only the test takes snapshots, so that it knows their data.
	t.run("kubectl rook-clusterset volume protect east west data --interval 1d")
	inEast.start()
	inEast.write("newest")
	files := inEast.files()
	t.run("kubectl rook-clusterset volume protect east west data")
	taken, sum := p.eastCeph.newestSnapshot(ctx, pt, volume).time(pt), p.westCeph.imageSum(ctx, pt, volume)

	router.run("tc qdisc add dev wan root tbf rate 4mbit burst 64k latency 1s")
	inEast.run("head -c 40000000 /dev/urandom >/data/lost; sync")
	need(p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", volume.spec()))(pt)
	require.NoError(pt, until(ctx, func() error {
		if p.westCeph.imageSum(ctx, pt, volume) == sum {
			return errors.New("the copy hasn't changed the image in west")
		}
		return nil
	}))
	router.run("iptables -w -P FORWARD DROP")
	require.False(pt, p.westCeph.newestSnapshot(ctx, pt, volume).Namespace.Complete, "the copy is under way")

	out := oneLine(t.runPages("forced-failover", withoutTerminal))
	pt.logf("%s", out)
	require.Contains(pt, out, "west has the data of "+taken.Format(time.RFC3339))
	p.westCeph.checkImage(ctx, pt, volume, sum)
	require.Equal(pt, files, inWest.start())
	require.NoError(pt, p.west.waitForRollout(ctx, cephNamespace, "deployment/rook-ceph-rbd-mirror-a"))
	pt.logf("the file system mounts in west, with exactly the files of the time shown")
	inWest.write("after-disaster")

	router.run("iptables -w -P FORWARD ACCEPT; tc qdisc delete dev wan root")
	inEast.stop()
	discarded := p.eastCeph.imageSum(ctx, pt, volume)
	t.runPages("no-delete-delay")
	_, err := t.tryPages("repair-east", withoutTerminal)
	require.ErrorContains(pt, err, "--permanently")
	t.runPages("delete-delay", edit{"west", "east"})
	t.runPages("repair-east", withoutTerminal)
	require.Equal(pt, discarded, p.eastCeph.recoverFromTrash(t, volume))
	inWest.stop()
	sum = p.westCeph.imageSum(ctx, pt, volume)
	t.runPages("return-to-east", withoutTerminal)
	p.eastCeph.checkImage(ctx, pt, volume, sum)
}

// failOverMany compares the time for 20 volumes with that for one.
func (p *proof) failOverMany(ctx context.Context, pt point) {
	// On two cores, both clusters and all commands share the CPU, and one report of rbd-mirror can add 30 s. So the
	// limit only catches volumes that wait for each other.
	const many, maxRatio = 20, 10.0
	t := p.terminal(ctx, pt)
	var names []string
	for i := range many + 1 {
		name := fmt.Sprint("small-", i)
		p.eastCeph.createVolume(ctx, pt, name, disk{pool: pool, image: name})
		need(p.eastCeph.shell.Run(ctx, nil, "rbd", "bench", "--io-type=write", "--io-size=1M", "--io-total=1M",
			pool+"/"+name))(pt)
		names = append(names, name)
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
	for _, name := range names {
		require.Contains(pt, need(p.westCeph.shell.Run(ctx, nil, "rbd", "info", pool+"/"+name))(pt),
			"mirroring primary: true")
	}
	for _, c := range p.clusters() {
		t.run(fmt.Sprintf("kubectl --context %s delete pvc %s", c.id, strings.Join(names, " ")))
	}
	t.run("kubectl --context east delete pv pvc-" + strings.Join(names, " pvc-"))
	for _, name := range names {
		t.runPages("unprotect", edit{"POOL/IMAGE", pool + "/" + name}, edit{"east", "west"})
	}
	require.NotContains(pt, t.runPages("volume-status"), "small")
}

type snapshot struct {
	Timestamp string
	Namespace struct{ Complete bool }
}

func (s snapshot) time(pt point) time.Time { return need(time.Parse(time.ANSIC, s.Timestamp))(pt) }

func (c *cephCluster) newestSnapshot(ctx context.Context, pt point, d disk) snapshot {
	var snapshots []snapshot
	listed := need(c.shell.Run(ctx, nil, "rbd", "snap", "ls", "--all", "--format=json", d.spec()))(pt)
	require.NoError(pt, json.Unmarshal([]byte(listed), &snapshots))
	require.NotEmpty(pt, snapshots)
	return snapshots[len(snapshots)-1]
}

// recoverFromTrash gets an image back with the blocks of docs/failover.md, and returns the checksum of the result.
func (c *cephCluster) recoverFromTrash(t terminal, d disk) string {
	here := edit{"west", c.cluster.id}
	listed := t.runPages("list-trash", here)
	row := regexp.MustCompile(`(?m)^(\w+) +` + d.image + ` .*protected until`).FindStringSubmatch(listed)
	require.NotNil(t.pt, row, listed)
	t.runPages("restore-from-trash", here, edit{"IMAGE_ID", row[1]})
	recovered := disk{pool: d.pool, image: "recovered-" + row[1]}
	sum := c.imageSum(t.ctx, t.pt, recovered)
	c.writeRandom(t.ctx, t.pt, recovered, 0)
	need(c.shell.Run(t.ctx, nil, "rbd", "rm", "--no-progress", d.pool+"/restored-"+row[1]))(t.pt)
	return sum
}

func (p *proof) replaceEast(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := p.eastCeph.imageSum(ctx, pt, volume)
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
	p.westCeph.checkImage(ctx, pt, volume, sum)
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
	createFromPage(t, p.eastCeph)
	t.runPages("storage-class")
	t.runPages("connect-new-east")
	p.eastCeph.waitForCreation(ctx, pt)
	t.runPages("return-to-east", withoutTerminal)
	p.eastCeph.checkImage(ctx, pt, volume, sum)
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
	p.eastCeph.checkImage(ctx, pt, volume, p.westCeph.imageSum(ctx, pt, volume))

	p.eastCeph.kubectl(ctx, pt, "wait", "cephblockpool/coded", "--for=jsonpath={.status.phase}=Failure",
		"--timeout="+process.HangTimeout.String())
	_, err := p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "pool", "enable", "coded", "image")
	require.ErrorContains(pt, err, "Operation not supported")
	// This is the advice of connect.
	p.eastCeph.kubectl(ctx, pt, "patch", "cephblockpool/coded", "--type=merge",
		`--patch={"spec":{"mirroring":{"enabled":false}}}`)
	p.eastCeph.waitForPhaseReady(ctx, pt, "cephblockpool/coded")
}
