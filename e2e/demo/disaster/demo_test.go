//go:build linux

// Package disaster is `make demo-disaster`, which loses a site and gets its data back.
package disaster

import (
	"bytes"
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

var (
	demoProgram = flag.String("demo", "", "the absolute path of the plugin that TestDisasterDemo shows")
	keepsDemo   = flag.Bool("keep-demo", false, "let the clusters of TestDisasterDemo run until Ctrl-C")
)

// TestDisasterDemo is `make demo-disaster`. Its output is meant for a newcomer.
func TestDisasterDemo(t *testing.T) {
	if *demoProgram == "" {
		t.Skip("it needs root: run make demo-disaster")
	}
	// After Ctrl-C, the test fails or ends in the ordinary way, and so stops the clusters.
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	const monday, tuesday, wednesday = "Monday's orders", "Tuesday's orders", "Wednesday's orders"

	say("Starting two sites, east and west. Each has a real Kubernetes API server and a real Ceph cluster with",
		"rbd-mirror, and the plugin is real too. Rook, the CSI driver and Kubernetes' controllers are simulated,",
		"and the site command plays the application and the network.")
	d := startDemo(t)
	// The commands also have to end if a Ceph daemon dies.
	context.AfterFunc(d.T.Context(), stop)

	say("1. An application in east writes to the PVC shop/data, and you protect that PVC.",
		"This demo has no volume agents, so the command warns of that, and you verify the copy yourself.")
	d.run(ctx, `site write east "`+monday+`"`)
	d.run(ctx, "kubectl rook-clusterset volume protect east west data --interval 1d")
	d.requireText(ctx, "west", monday)
	d.run(ctx, "kubectl rook-clusterset volume verify east west data")
	// It takes rbd-mirror up to 30 seconds to report on a new copy.
	d.AwaitProtected("data")

	say("2. The application writes new data. Instead of waiting for the schedule, we take the next snapshot by hand.",
		"East is lost while that snapshot crosses a slow link.")
	d.run(ctx, "site slow-link")
	d.run(ctx, `site write east "`+tuesday+`"`)
	d.run(ctx, "site toolbox east rbd mirror image snapshot pool/"+drtest.ImageOf("data"))
	d.Await("the transfer has begun",
		func() bool { return strings.Contains(d.capture(ctx, "site read west", io.Discard), tuesday) })
	d.run(ctx, "site lose-east")

	say("3. West's copy is now a mix of two days, which no application could use.")
	mixed := d.run(ctx, "site read west")
	require.Contains(t, mixed, monday)
	require.Contains(t, mixed, tuesday)

	say("4. A forced failover goes back to the last snapshot that has arrived in full. Tuesday's writes are lost.")
	d.run(ctx, "kubectl rook-clusterset volume failover east west data --force --yes")
	d.requireText(ctx, "west", monday)

	say("5. The application goes on in west. When east returns with its outdated data, you discard that.")
	d.run(ctx, `site write west "`+wednesday+`"`)
	d.run(ctx, "site restore-east")
	d.run(ctx, "kubectl rook-clusterset volume resync east west data --discard east --yes")

	say("6. A planned failover takes the volume back, without losing anything.")
	d.run(ctx, "kubectl rook-clusterset volume failover west east data --yes")
	d.requireText(ctx, "east", wednesday)
	say("The volume is back in east, and has every byte that was written in west.")

	if *keepsDemo {
		say("The clusters keep running until you press Ctrl-C. To go on by hand, run this as root in another terminal,",
			"and then try site, or kubectl rook-clusterset volume --help:", "", "    source "+d.dir+"/environment")
		<-ctx.Done()
	}
}

func say(lines ...string) { _, _ = fmt.Fprintf(os.Stdout, "\n%s\n", strings.Join(lines, "\n")) }

// run shows a command and its output, and returns that output. The command has to succeed.
func (d *demo) run(ctx context.Context, command string) string {
	d.T.Helper()
	say("$ " + command)
	return d.capture(ctx, command, os.Stdout)
}

func (d *demo) capture(ctx context.Context, command string, screen io.Writer) string {
	d.T.Helper()
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, "bash", "-c", `source "$0/environment" && `+command, d.dir)
	cmd.Stdout = io.MultiWriter(&output, screen)
	cmd.Stderr = cmd.Stdout
	require.NoError(d.T, cmd.Run(), command)
	return output.String()
}

// requireText requires that every byte of the volume in a site is the one that site write has written for the text.
func (d *demo) requireText(ctx context.Context, site, text string) {
	d.T.Helper()
	const blockSize = 4096
	want := strings.Repeat(fmt.Sprintf("%-*s", blockSize, text), demoVolumeSize/blockSize)
	require.Contains(d.T, d.run(ctx, "site read "+site), fmt.Sprintf("%x", sha256.Sum256([]byte(want))))
}
