package proof_test

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// application is the pod of the tutorial in one cluster. At each start, it adds a line to /data/log and prints that
// file. The test writes further files through it.
type application struct {
	terminal terminal
	cluster  *cluster
}

func (a application) kubectl(args ...string) string {
	return need(a.cluster.node.Kubectl(a.terminal.ctx, nil, args...))(a.terminal.pt)
}

func (a application) run(script string) string {
	return strings.TrimSpace(a.kubectl("exec", "app", "--", "sh", "-ec", script))
}

// start starts the pod with the commands of the tutorial, and calls checkStart.
func (a application) start(number int) {
	began := time.Now()
	a.terminal.runPages("app-in-west", edit{"west", a.cluster.id})
	a.terminal.pt.logf("the pod in %s is Ready after %.0fs", a.cluster.id, time.Since(began).Seconds())
	a.checkStart(number)
}

// checkStart asserts that this is the start with the number, as far as the volume knows, and that the node has mapped
// the image as the StorageClass says.
func (a application) checkStart(number int) {
	ctx, pt := a.terminal.ctx, a.terminal.pt
	var log string
	require.NoError(pt, until(ctx, func() error {
		if log = a.kubectl("logs", "app"); log == "" {
			return fmt.Errorf("the pod in %s hasn't printed its file", a.cluster.id)
		}
		return nil
	}))
	require.Equal(pt, number, strings.Count(log, "\n"), "lines in the file of the pod:\n%s", log)
	require.Equal(pt, "0", need(a.cluster.guest.Run(ctx, "cat /sys/block/rbd0/queue/write_zeroes_max_bytes"))(pt),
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
	require.NotEmpty(a.terminal.pt, files)
	return files
}

// checkSize asserts that the file system fills a volume of so many bytes.
func (a application) checkSize(size int) {
	kibibytes := need(strconv.Atoi(a.run("df -Pk /data | awk 'END {print $2}'")))(a.terminal.pt)
	require.InEpsilon(a.terminal.pt, size, kibibytes<<10, 0.1, "size of the file system in %s", a.cluster.id)
}

// waitForMountFailure waits until the driver has refused to mount the volume with this text.
func (a application) waitForMountFailure(text string) {
	require.NoError(a.terminal.pt, until(a.terminal.ctx, func() error {
		time.Sleep(time.Second)
		require.Equal(a.terminal.pt, "Pending", a.kubectl("get", "pod", "app", "-o", "jsonpath={.status.phase}"))
		if events := a.kubectl("events", "--for=pod/app"); !strings.Contains(events, text) {
			return fmt.Errorf("the events of the pod in %s are:\n%s", a.cluster.id, events)
		}
		return nil
	}))
}
