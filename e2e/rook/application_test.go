package rook_test

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// application is the pod of the quick start in one cluster. At each start, it adds a line to /data/log and prints that
// file. The test writes further files through it.
type application struct {
	terminal rig.Terminal
	cluster  *rig.Cluster
}

func (a application) kubectl(args ...string) string {
	return rig.Need(a.cluster.Node.Kubectl(a.terminal.Ctx, nil, args...))(a.terminal.Pt)
}

func (a application) run(script string) string {
	return strings.TrimSpace(a.kubectl("exec", "app", "--", "sh", "-ec", script))
}

// start starts the pod with the commands of the quick start, and calls checkStart.
func (a application) start(number int) {
	began := time.Now()
	a.terminal.RunPages("app-in-west", inDefaultNamespace, rig.Edit{Pattern: "west", Text: a.cluster.ID})
	a.terminal.Pt.Notef("the pod in %s is Ready after %.0fs", a.cluster.ID, time.Since(began).Seconds())
	a.checkStart(number)
}

// checkStart asserts that this is the start with the number, as far as the volume knows, and that the node has mapped
// the image as the StorageClass says.
func (a application) checkStart(number int) {
	ctx, pt := a.terminal.Ctx, a.terminal.Pt
	log := a.kubectl("logs", "app")
	require.Equal(pt, number, strings.Count(log, "\n"), "lines in the file of the pod:\n%s", log)
	require.Equal(pt, "0", rig.Need(a.cluster.Guest.Run(ctx, "cat /sys/block/rbd0/queue/write_zeroes_max_bytes"))(pt),
		"with notrim, the kernel writes zeros as data")
}

// stop deletes the pod. Its node releases the volume some seconds later.
func (a application) stop() { a.kubectl("delete", "pod", "app") }

// write adds a file with random data, and returns when it is durable.
func (a application) write(name string) {
	a.run("head -c 65536 /dev/urandom >/data/" + name + "; sync")
}

// files returns the names and the checksums of the files that the test has written.
func (a application) files() string {
	files := a.run("find /data -type f ! -name log -exec md5sum {} + | sort")
	require.NotEmpty(a.terminal.Pt, files)
	return files
}

// checkSize asserts that the file system fills a volume of so many bytes.
func (a application) checkSize(size int) {
	kibibytes := rig.Need(strconv.Atoi(a.run("df -Pk /data | awk 'END {print $2}'")))(a.terminal.Pt)
	require.InEpsilon(a.terminal.Pt, size, kibibytes<<10, 0.1, "size of the file system in %s", a.cluster.ID)
}

// waitForMountFailure waits until the driver has refused to mount the volume with this text.
func (a application) waitForMountFailure(text string) {
	require.NoError(a.terminal.Pt, rig.Until(a.terminal.Ctx, func() error {
		time.Sleep(time.Second)
		require.Equal(a.terminal.Pt, "Pending", a.kubectl("get", "pod", "app", "-o", "jsonpath={.status.phase}"))
		if events := a.kubectl("events", "--for=pod/app"); !strings.Contains(events, text) {
			return fmt.Errorf("the events of the pod in %s are:\n%s", a.cluster.ID, events)
		}
		return nil
	}))
}
