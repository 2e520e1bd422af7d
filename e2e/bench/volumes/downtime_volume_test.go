//go:build linux

package volumes

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

//go:embed testdata/sparse.py
var sparseScript string

const (
	// measuredName is the name of the PVC, and the short name of its volume.
	measuredName = "a"
	// The application stops between earliestStop and earliestStop+stopWindow after the command has asked for it. A
	// person is too slow to gain from quick first polls, and the window is as long as the plugin's longest interval.
	earliestStop = 4 * time.Second
	stopWindow   = 2 * time.Second
	// pollByHand is how often a failover by hand looks at the copy.
	pollByHand = 50 * time.Millisecond
)

// measuredVolume is the volume of a downtimeCase. Each failover goes in the opposite direction to the one before.
type measuredVolume struct {
	*pluginsites.Sites

	from, to *drtest.Site
	// changes is the number of blocks that were written after the volume was filled.
	changes int
}

// newMeasuredVolume creates a volume in east, and writes 256 MiB. The sizes have the format of rbd create.
func newMeasuredVolume(w *pluginsites.Sites, size, objectSize string) *measuredVolume {
	v := &measuredVolume{Sites: w, from: w.East, to: w.West}
	w.East.Provision(measuredName, measuredName, "--size="+size, "--object-size="+objectSize)
	markBound(w.East, measuredName)
	// The mirror daemon of package plainceph is slowed down for other tests. This is Ceph's default.
	w.East.RBD("config image set pool/%s rbd_concurrent_management_ops 10", drtest.ImageOf(measuredName))
	require.NoError(w.T, v.runClient("fill"))
	v.logf("filled the volume")
	return v
}

func (v *measuredVolume) logf(format string, args ...any) {
	fmt.Printf("%s  %s\n", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}

// runClient runs testdata/sparse.py in the site where the volume is primary.
func (v *measuredVolume) runClient(verb string) error {
	_, err := v.runClientIn(v.from, verb)
	return err
}

func (v *measuredVolume) runClientIn(s *drtest.Site, verb string) ([]byte, error) {
	return s.Run(v.T.Context(), nil, "python3", "-c", sparseScript, verb, plainceph.Pool,
		drtest.ImageOf(measuredName), strconv.Itoa(v.changes))
}

func (v *measuredVolume) changeBlock() error {
	v.changes++
	return v.runClient("change")
}

func (v *measuredVolume) protect() {
	runProgram(v.Sites, nil, "protect", v.from.Name, v.to.Name, measuredName, "--interval=1d")
	markBound(v.to, measuredName)
	v.logf("protected the volume")
}

// awaitIdleMirror keeps a measurement from including the time that rbd-mirror needs to notice the last failover.
func (v *measuredVolume) awaitIdleMirror() {
	v.Mirror(v.from, v.to, measuredName)
	v.Await("rbd-mirror reports", func() bool { return v.to.Image(measuredName).Report.State == rbd.Replaying })
}

// checkFailover checks the data of the promoted image, and swaps the sites for the next failover.
func (v *measuredVolume) checkFailover() {
	v.from, v.to = v.to, v.from
	require.True(v.T, v.from.IsMountable(measuredName), "the image is primary in %s", v.from.Name)
	require.NoError(v.T, v.runClient("check"))
}

// verifyCPU is the CPU time of volume verify. clients is that of the plugin and of its programs in both toolboxes.
// total also includes all Ceph daemons, but not the API servers.
type verifyCPU struct{ clients, total time.Duration }

func (v *measuredVolume) verify() verifyCPU {
	return v.measureCPU("verify", func() {
		began := time.Now()
		output := runProgram(v.Sites, nil, "verify", v.from.Name, v.to.Name, measuredName)
		if *showsOutput {
			fmt.Print(output.since(began))
		}
	})
}

// verifyByHand reads the objects of the image in each site, and compares their checksums.
func (v *measuredVolume) verifyByHand() verifyCPU {
	return v.measureCPU("the comparison by hand", func() {
		original, err := v.runClientIn(v.from, "digest")
		require.NoError(v.T, err)
		copied, err := v.runClientIn(v.to, "digest")
		require.NoError(v.T, err)
		require.Equal(v.T, string(original), string(copied))
	})
}

func (v *measuredVolume) measureCPU(what string, do func()) verifyCPU {
	v.awaitIdleMirror()
	daemonsBefore := v.cpuOfDaemons()
	clientsBefore, began := v.cpuOfEndedChildren(), time.Now()
	do()
	clients, elapsed := v.cpuOfEndedChildren()-clientsBefore, time.Since(began)
	daemons := v.cpuOfDaemons() - daemonsBefore
	v.logf("%s took %.2f s. The clients used %.2f s of CPU time, and Ceph's daemons %.2f s", what,
		elapsed.Seconds(), clients.Seconds(), daemons.Seconds())
	return verifyCPU{clients: clients, total: clients + daemons}
}

func (v *measuredVolume) cpuOfDaemons() (total time.Duration) {
	for _, s := range []*drtest.Site{v.East, v.West} {
		used, err := s.Ceph.(drtest.RealCeph).CPUTime(v.T.Context())
		require.NoError(v.T, err)
		total += used
	}
	return total
}

// cpuOfEndedChildren includes the plugin and the programs in the toolboxes, because the test starts both.
func (v *measuredVolume) cpuOfEndedChildren() time.Duration {
	var usage syscall.Rusage
	require.NoError(v.T, syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

type timedFailover struct {
	// downtime runs from the deletion of the application's pod to the line "primary in CLUSTER".
	downtime time.Duration
	output   transcript
}

func downtimesOf(failovers []timedFailover) (downtimes []time.Duration) {
	for _, f := range failovers {
		downtimes = append(downtimes, f.downtime)
	}
	return downtimes
}

// failOverRepeatedly gives each run a random moment in its own share of stopWindow, so that a few runs cover it.
func (v *measuredVolume) failOverRepeatedly(runs int) (failovers []timedFailover) {
	share := stopWindow / time.Duration(runs)
	for run := range runs {
		failovers = append(failovers, v.failOver(earliestStop+time.Duration(run)*share+rand.N(share)))
	}
	return failovers
}

// failOver runs failover --wait-for-stop. When the command asks for the stop, the application changes one block, and
// stops after the delay.
func (v *measuredVolume) failOver(delay time.Duration) timedFailover {
	v.awaitIdleMirror()
	pod := v.startApplication()
	stops := make(chan time.Time, 1)
	stop := func() {
		due := time.After(delay)
		if err := v.changeBlock(); err != nil {
			v.T.Errorf("change a block: %v", err)
		}
		<-due
		stops <- time.Now()
		if err := v.from.Admin.Delete(v.T.Context(), pod, client.GracePeriodSeconds(0)); err != nil {
			v.T.Errorf("stop the application: %v", err)
		}
	}
	// Each wait is for one block at most. After the timeout, the command fails, and its output says why.
	output := runProgram(v.Sites, func(line string) {
		if strings.HasPrefix(line, "You can stop the application") {
			go stop()
		}
	}, "failover", v.from.Name, v.to.Name, measuredName, "--wait-for-stop", "--yes", "--timeout=1m")

	require.NotEmpty(v.T, stops, "the command has to wait for the stop")
	stopped := <-stops
	end := slices.IndexFunc(output, func(line outputLine) bool {
		return strings.Contains(line.text, ": primary in "+v.to.Name)
	})
	require.GreaterOrEqual(v.T, end, 0, "the command has to say where the volume is:\n%s", output.since(stopped))
	downtime := output[end].at.Sub(stopped)
	v.logf("the failover to %s had a downtime of %.2f s", v.to.Name, downtime.Seconds())
	if *showsOutput {
		fmt.Print(output.since(stopped))
	}
	v.checkFailover()
	return timedFailover{downtime: downtime, output: output}
}

func (v *measuredVolume) startApplication() *corev1.Pod {
	pod := &corev1.Pod{
		Namespace: "shop", Name: "app",
		Spec: corev1.PodSpec{
			NodeName:   "n1",
			Containers: []corev1.Container{{Name: "app", Image: "app"}},
			Volumes: []corev1.Volume{{
				Name:                  "data",
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: measuredName},
			}},
		},
	}
	v.from.Add(pod)
	return pod
}

// failOverByHand returns how long Ceph needs to transfer one changed block, demote the image and promote its copy. It
// calls librbd in processes that are already connected, so the time doesn't include the start of any program.
func (v *measuredVolume) failOverByHand() time.Duration {
	v.awaitIdleMirror()
	require.NoError(v.T, v.changeBlock())
	timed := func(do func()) time.Duration {
		began := time.Now()
		do()
		return time.Since(began)
	}
	change := func(s *drtest.Site, action string) {
		require.NoError(v.T, s.Pool().Mirror(v.T.Context(), action, drtest.ImageOf(measuredName)))
	}
	send := func(action string) {
		change(v.from, action)
		sent := v.from.Image(measuredName).Newest().ID
		v.pollCopy(func(i rbd.Image) bool {
			newest := i.Newest().Namespace
			return newest.Complete && newest.PrimaryID == sent
		})
	}
	transfer := timed(func() { send("snapshot") })
	demotion := timed(func() { send("demote") })
	// Ceph doesn't require this wait, so it doesn't count. Without it, the next failover can meet a split-brain.
	confirmation := timed(func() { v.pollCopy(func(i rbd.Image) bool { return i.Report.State == rbd.BothDemoted }) })
	promotion := timed(func() { change(v.to, "promote") })
	v.logf("by hand: the transfer took %.2f s, the demotion %.2f s and the promotion %.2f s. The %.2f s until "+
		"rbd-mirror confirmed the demotion don't count", transfer.Seconds(), demotion.Seconds(), promotion.Seconds(),
		confirmation.Seconds())
	v.checkFailover()
	return transfer + demotion + promotion
}

func (v *measuredVolume) pollCopy(isDone func(rbd.Image) bool) {
	for deadline := time.Now().Add(drtest.HangTimeout); !isDone(v.to.Image(measuredName)); time.Sleep(pollByHand) {
		require.False(v.T, time.Now().After(deadline), "wait for the copy in %s", v.to.Name)
	}
}
