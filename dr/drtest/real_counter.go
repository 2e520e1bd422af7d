//go:build linux

package drtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

const counterPackage = "github.com/rook-clusterset/rook-clusterset/dr/drtest/testdata/counter"

// Counter is a kernel client in east that writes a rising number to the volumes of a group in turn. The mgr takes ten
// snapshots at a time, so fewer volumes than that are often in order by luck.
type Counter struct {
	*Group

	kernel *plainceph.Kernel
}

// WithCounter creates a group of 14 volumes, and starts a Counter that writes to them.
func (w *World) WithCounter(interval string) Counter {
	w.T.Helper()
	var names []string
	for i := range 14 {
		names = append(names, fmt.Sprintf("v%02d", i))
	}
	Together(w.T, names, func(name string) { w.East.Provision(name, name) })
	return w.makeGroup(interval, names...).StartCounter()
}

// StartCounter boots a guest, maps the volumes of the group in it, and starts to write.
func (g *Group) StartCounter() Counter {
	g.T.Helper()
	w, ctx := g.World, g.T.Context()
	kernel, err := w.East.Ceph.(RealCeph).StartKernel(ctx, w.T.TempDir())
	require.NoError(w.T, err)
	w.T.Cleanup(kernel.Stop)
	c := Counter{g, kernel}

	// The program gets into the guest as the content of an image.
	path := filepath.Join(w.T.TempDir(), "counter")
	out, err := exec.CommandContext(ctx, "go", "build", "-o", path, counterPackage).CombinedOutput()
	require.NoError(w.T, err, string(out))
	program, err := os.ReadFile(path)
	require.NoError(w.T, err)
	// The kernel ignores an incomplete last sector.
	program = append(program, make([]byte, 512)...)
	_, err = w.East.Run(ctx, program, "rbd", "import", "--no-progress", "-", "pool/counter")
	require.NoError(w.T, err)
	c.InKernel("cat " + c.mapImage("counter") + " >/run/counter; chmod +x /run/counter")
	var devices []string
	for _, name := range g.Names {
		devices = append(devices, c.mapImage(ImageOf(name)))
	}
	c.InKernel("/run/counter " + strings.Join(devices, " ") + " >>/run/pauses 2>/run/errors &")
	return c
}

func (c Counter) mapImage(image string) string {
	c.T.Helper()
	number, err := c.kernel.Map(c.T.Context(), image, "notrim")
	require.NoError(c.T, err)
	return "/dev/rbd" + number
}

// InKernel runs a shell script in the guest, and returns its output.
func (c Counter) InKernel(script string) string {
	c.T.Helper()
	out, err := c.kernel.Run(c.T.Context(), script)
	require.NoError(c.T, err)
	return out
}

// WithCounterOn is like WithCounter for these volumes. One volume isn't a group.
func (w *World) WithCounterOn(interval string, names ...string) Counter {
	w.T.Helper()
	return w.WithVolumes(names...).makeGroup(interval, names...).StartCounter()
}

// CutOff disconnects the guest from Ceph, and Reconnect ends that.
func (c Counter) CutOff() { c.InKernel("ip link set eth0 down") }

// Reconnect undoes CutOff.
func (c Counter) Reconnect() { c.InKernel("ip link set eth0 up; ip route add default via 192.0.2.65") }

// LongestPause returns how long the slowest write since the last call has taken, or zero if none has taken 200 ms.
func (c Counter) LongestPause() (longest time.Duration) {
	c.T.Helper()
	for field := range strings.FieldsSeq(c.InKernel("cat /run/pauses; : >/run/pauses")) {
		pause, err := time.ParseDuration(field + "ms")
		require.NoError(c.T, err)
		longest = max(longest, pause)
	}
	return longest
}

// numbersIn returns the last number of each volume in a site. If isTrusted is true, it checks that every block has what
// it had then.
func (c Counter) numbersIn(s *Site, isTrusted bool) []int {
	c.T.Helper()
	numbers := make([]int, len(c.Names))
	Together(c.T, c.Names, func(name string) {
		data, last := s.Read(name), 0
		for _, label := range data {
			number, _ := strconv.Atoi(label)
			last = max(last, number)
		}
		want := make(Content, ObjectCount)
		for number := max(1, last-ObjectCount+1); number <= last; number++ {
			want[number%ObjectCount] = strconv.Itoa(number)
		}
		if isTrusted {
			RequireData(c.T, want, data, name)
		}
		numbers[slices.Index(c.Names, name)] = last
	})
	return numbers
}

// IsInOrder returns whether the volumes can have had these numbers at one instant.
func IsInOrder(numbers []int) bool {
	isDescending := slices.IsSortedFunc(numbers, func(a, b int) int { return b - a })
	return isDescending && numbers[0]-numbers[len(numbers)-1] <= 1
}

// KeepRunning runs a function again and again in the background. stop waits for its last call.
func KeepRunning(do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			do()
		}
	})
	return sync.OnceFunc(func() {
		cancel()
		running.Wait()
	})
}

// CounterFailover is the result of a forced failover of a Counter's volumes.
type CounterFailover struct {
	Numbers []int
	// HasSet is false if the command has named the doubt that there is no set, or that the set is unverified.
	HasSet bool
}

// FailOverAndBack returns what a forced failover has given west, and then makes west the standby again.
func (c Counter) FailOverAndBack() CounterFailover {
	c.T.Helper()
	command := c.Command()
	command.Accepting(volume.NoSetDoubt, volume.UnverifiedDoubt).Must(ForceWest)
	lacksSet := func(r run.Result) bool {
		return slices.Contains(r.Doubts, volume.NoSetDoubt) || slices.Contains(r.Doubts, volume.UnverifiedDoubt)
	}
	result := CounterFailover{HasSet: !slices.ContainsFunc(command.Report.Results, lacksSet)}
	result.Numbers = c.numbersIn(c.West, result.HasSet)
	require.Empty(c.T, c.InKernel("cat /run/errors"), "a write has failed")
	require.NotEmpty(c.T, c.InKernel("pidof counter"))
	c.Repair()
	// After a kill of rbd-mirror, the failover can keep a second image for the user, which depends on the volume's.
	for name := range strings.FieldsSeq(string(c.West.RBD("ls pool"))) {
		if strings.Contains(name, "-alternative-") {
			c.West.RBD("rm pool/%s", name)
		}
	}
	c.Command().Must(DeleteNewerWest)
	return result
}
