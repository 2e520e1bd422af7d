// Command demo shows on a real API server how the daemons of a new Ceph cluster get their global IPs. Rook's operator,
// Ceph and Submariner Globalnet are stand-ins. etcd, kube-apiserver, cert-manager and rook-clusterset are real.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/e2e/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/world"
)

const (
	namespace = "rook-ceph"
	// timeout catches a hang. It includes the compilation of rook-clusterset and cert-manager.
	timeout = time.Hour
	pace    = 200 * time.Millisecond
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctrl.SetLogger(logr.Discard())
	if err := demo(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func demo(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// run.sh prints the first step before it compiles this program.
	w, err := world.Start(ctx, mcsstandin.Options{AllocationDelay: time.Second})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.Stop()) }()
	logf("both replicas are ready")

	step("2. Label the namespace with rook-clusterset.io/enabled=true and create a CephCluster with 3 mons and 3 " +
		"OSDs.\n   A stand-in of Rook's operator brings it up. Globalnet needs a second for each global IP.")
	// The operator stops before the API server, which waits for open watches.
	rook, stopRook := context.WithCancel(ctx)
	defer stopRook()
	cluster, err := w.NewCluster(rook, namespace, true)
	if err != nil {
		return err
	}
	if err := measure.BringUp(rook, cluster, rookstandin.Options{OnEntry: logEntry}); err != nil {
		return err
	}

	step("3. The CephCluster is Ready. Rook's operator still has ClusterIPs in its memory, so rook-clusterset " +
		"triggers one\n   more reconcile, in which Rook reads the corrected mon endpoints.")
	if err := measure.Until(ctx, pace, func() (bool, error) { return usesGlobalIPs(cluster), nil }); err != nil {
		return fmt.Errorf("wait for Rook to read the global IPs: %w", err)
	}
	for _, id := range []string{"a", "b", "c"} {
		logf("Rook: uses mon %s at %s", id, cluster.Operator.Memory()[id])
	}
	if wrong := cluster.Recorder.StaleClusterIPs(); len(wrong) > 0 {
		return fmt.Errorf("an object was stored with the ClusterIP of a running mon: %s", wrong[0])
	}
	status, err := finalStatus(ctx, w)
	if err != nil {
		return err
	}
	stopRook()
	cluster.Operator.Wait()

	step("4. rook-clusterset status")
	fmt.Print(status)
	step("5. A client in the peer cluster connects to the addresses that Ceph hands out. Globalnet's gateway is a " +
		"stand-in.")
	return reachFromPeer(ctx, cluster)
}

// usesGlobalIPs reports whether Rook has the advertised address of every mon in memory.
func usesGlobalIPs(cluster *world.Cluster) bool {
	for id, endpoint := range cluster.Operator.Memory() {
		if advertised, ok := cluster.Ceph.Advertised(id); !ok || advertised != endpoint.Addr() {
			return false
		}
	}
	return true
}

func logEntry(e rookstandin.Entry) {
	name := e.Object[strings.LastIndex(e.Object, "/")+1:]
	switch e.Event {
	case rookstandin.Refused:
		logf("rejected %s %s: %s", e.Kind, name, e.Message)
		if name == "rook-ceph-mon-endpoints" {
			logf("         This is expected, once for each new cluster: Rook tries again and reads the global IP of " +
				"its first mon.")
		}
	case rookstandin.Wrote:
		if e.Kind == "Deployment" && !strings.Contains(name, "canary") {
			logf("accepted Deployment %s", name)
		}
	case rookstandin.ReconcileStarted, rookstandin.ReconcileFailed:
		// The message of a failure repeats the rejection.
		logf("Rook: %s", e.Event)
	case rookstandin.Triggered:
		logf("Rook: reconcile triggered: %s %s", e.Kind, e.Message)
	case rookstandin.QuorumReached, rookstandin.ReconcileSucceeded:
		logf("Rook: %s %s", e.Event, e.Message)
	}
}

// finalStatus returns the status as soon as it reports no fault and a correct peer token. Rook must finish its
// reconcile for that.
func finalStatus(ctx context.Context, w *world.World) (printed string, err error) {
	err = measure.Until(ctx, pace, func() (bool, error) {
		output, err := w.Run(ctx, "status", "-n", namespace)
		printed = output.Out + output.Err
		return output.Code == 0 && strings.Contains(printed, "can be copied to a peer"), err
	})
	if err != nil {
		return "", fmt.Errorf("wait for a status without faults: %w\n%s", err, printed)
	}
	return printed, nil
}

func step(text string) { fmt.Printf("\n== %s\n", text) }

func logf(format string, args ...any) {
	fmt.Printf("   %s  %s\n", time.Now().Format("15:04:05.0"), fmt.Sprintf(format, args...))
}
