//go:build linux

// Package disaster is `make demo-disaster`, which loses a site and gets its data back.
package disaster

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

var (
	demoProgram = flag.String("demo", "", "the absolute path of the plugin that TestDisasterDemo shows")
	keepsDemo   = flag.Bool("keep-demo", false, "let the clusters of TestDisasterDemo run until Ctrl-C")
)

const (
	monday, tuesday, wednesday = "Monday's orders", "Tuesday's orders", "Wednesday's orders"

	plugin = "kubectl rook-clusterset volume "
)

// TestDisasterDemo is `make demo-disaster`. Its output is meant for a newcomer.
func TestDisasterDemo(t *testing.T) {
	if *demoProgram == "" {
		t.Skip("it needs root: run make demo-disaster")
	}
	say("Starting two sites, east and west. Each has a real Kubernetes API server, a real Ceph cluster with",
		"rbd-mirror, and the volume agent. Rook, the CSI driver and Kubernetes' controllers are simulated, and",
		"the site command plays the application and the network.")
	d := startDemo(withoutTraces(t))
	d.protect()
	d.undoMistake()
	d.loseEast()
	d.failBack()
	say("The volume is back in east, and has every byte that was written in west.")
	if *keepsDemo {
		d.keepRunning()
	}
}

func (d *demo) protect() {
	say("1. An application in east writes to the PVC shop/data. You label its namespace, and the agents do the rest.")
	d.run(`site write east "` + monday + `"`)
	// The labels come last, so that the agent never uses the default interval.
	d.setInterval("1d")
	d.West.AskForPoints("10x1s")
	d.run("kubectl --context west label namespace shop " + v1alpha1.ProtectLabel + "=true")
	d.run("kubectl --context east label namespace shop " + v1alpha1.ProtectLabel + "=true")
	d.Await("west has the PVC", func() bool { return d.West.Has(drtest.ClaimNamed("data")) })
	d.requireText("west", monday)

	say("West keeps earlier states of its copy as recovery points, normally one for each hour. To save time, this",
		"demo takes the snapshots by hand, and keeps a point for each of them.")
	d.Await("west has a recovery point", func() bool {
		d.Mirror(d.East, d.West, "data")
		time.Sleep(agentPeriod)
		return len(d.status().RecoveryPoints) > 0
	})
	d.awaitProtected()
	d.run(plugin + "status east west")
}

func (d *demo) undoMistake() {
	before := time.Now().UTC().Format(time.RFC3339)
	// The times of snapshots are in whole seconds.
	time.Sleep(time.Second)
	say("2. Somebody drops a table, and Ceph mirrors that mistake too. You go back to the time before it.")
	d.run(`site write east "DROP TABLE orders"`)
	d.Mirror(d.East, d.West, "data")
	d.requireText("west", "DROP TABLE orders")
	d.run(plugin + "restore east west data --as-of " + before + " --yes")
	d.requireText("east", monday)
	d.awaitProtected()
}

func (d *demo) loseEast() {
	say("3. The application writes new data, and east is lost while the next snapshot crosses a slow link.")
	d.run("site slow-link")
	d.run(`site write east "` + tuesday + `"`)
	d.East.Snapshot("data")
	d.Await("the transfer has begun", func() bool { return strings.Contains(d.capture("site read west"), tuesday) })
	d.run("site lose-east")
	d.runUnhealthy(plugin + "status east west")

	say("4. West's copy is now a mix of two days, which no application could use. A forced failover goes back to",
		"the last snapshot that has arrived in full, so Tuesday's writes are lost.")
	mixed := d.read("west")
	require.Contains(d.T, mixed, monday)
	require.Contains(d.T, mixed, tuesday)
	d.run(plugin + "failover east west -A --force --yes")
	d.requireText("west", monday)
}

func (d *demo) failBack() {
	say("5. The application goes on in west. When east returns, a failback replaces its outdated data, and moves",
		"the volume back without losing anything.")
	d.run(`site write west "` + wednesday + `"`)
	d.run("site restore-east")
	d.run(plugin + "failback east west -A --yes")
	d.requireText("east", wednesday)
}

// keepRunning creates the PVCs that the user asks for, until Ctrl-C.
func (d *demo) keepRunning() {
	d.setInterval("1m")
	say("The clusters keep running until you press Ctrl-C, and now take a snapshot every minute. To add a PVC",
		"and rehearse a disaster, run this as root in another terminal:", "",
		"    source "+d.dir+"/environment",
		"    site add-pvc uploads",
		`    PVC=uploads site write east "Thursday's photos"`,
		"    "+plugin+"status east west", "",
		"The two PVCs form a consistency group. When the status shows its first set, after a few minutes, run:", "",
		"    "+plugin+"rehearse east west -n shop --all --into shop-rehearsal", "",
		"For more, try site, or "+plugin+"--help.")
	d.provisionOnRequest()
}

func (d *demo) setInterval(interval string) {
	d.T.Helper()
	d.capture("kubectl --context east annotate --overwrite namespace shop " + v1alpha1.SnapshotIntervalAnnotation +
		"=" + interval)
}

func (d *demo) awaitProtected() {
	d.T.Helper()
	d.Await("the volume is protected", func() bool { return d.status().State == status.Protected })
}

// read shows which texts the volume has in a site, and returns that output.
func (d *demo) read(site string) string {
	d.T.Helper()
	output := d.capture("site read " + site)
	say("$ site read "+site, strings.TrimSuffix(output, "\n"))
	return output
}

// requireText requires that every byte of the volume in a site is the one that site write has written for the text.
func (d *demo) requireText(site, text string) {
	d.T.Helper()
	const blockSize = 4096
	want := strings.Repeat(fmt.Sprintf("%-*s", blockSize, text), demoVolumeSize/blockSize)
	require.Contains(d.T, d.read(site), fmt.Sprintf("%x", sha256.Sum256([]byte(want))))
}
