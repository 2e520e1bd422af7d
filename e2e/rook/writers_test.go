package rook_test

import (
	"context"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// writerPath is where a guest has the program of the directory writer.
const writerPath = node.GuestDir + "/writer"

// writes is the result of a writer. slowest is in seconds.
type writes struct {
	blocks  int
	slowest float64
}

// parseWrites asserts that no write has failed or waited too long.
func parseWrites(pt rig.Point, output string) (w writes) {
	_, err := fmt.Sscan(output, &w.blocks, &w.slowest)
	require.NoError(pt, err, "a write has failed: %s", output)
	require.Positive(pt, w.blocks)
	require.Less(pt, w.slowest, rig.MaxPause.Seconds())
	return w
}

const writerPod = `
apiVersion: v1
kind: Pod
metadata: {name: %[1]s}
spec:
  restartPolicy: Never
  containers:
    - name: writer
      image: %q
      command: [/writer, %s]
      volumeMounts: [{name: data, mountPath: /data}, {name: program, mountPath: /writer}]
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: %[1]s}}
    - {name: program, hostPath: {path: %[4]s}}
`

// writingPods are pods that keep writing to their PVCs. Each has the name of its PVC.
type writingPods struct {
	*rig.Cluster
	names []string
}

// add creates a PVC and its pod, and waits until the pod runs.
func (w *writingPods) add(ctx context.Context, pt rig.Point, name string) {
	began := time.Now()
	w.RequestClaims(ctx, pt, name)
	w.createPod(ctx, pt, name, "write, /data/log, /data/stop")
	w.waitForPhase(ctx, pt, name, corev1.PodRunning)
	w.names = append(w.names, name)
	pt.Notef("the PVC %s is provisioned and mounted after %.0fs", name, time.Since(began).Seconds())
}

func (w *writingPods) createPod(ctx context.Context, pt rig.Point, name, args string) {
	manifest := fmt.Appendf(nil, writerPod, name, assets.BusyboxImage, args, writerPath)
	rig.Need(w.Node.Kubectl(ctx, manifest, "create", "-f", "-"))(pt)
}

func (w *writingPods) waitForPhase(ctx context.Context, pt rig.Point, name string, phase corev1.PodPhase) {
	require.NoError(pt, rig.Until(ctx, func() error {
		var pod corev1.Pod
		err := w.Node.Client.Get(ctx, client.ObjectKey{Namespace: "default", Name: name}, &pod)
		if pod.Status.Phase == corev1.PodFailed {
			require.Fail(pt, "pod "+name+" has failed", w.log(ctx, pt, name))
		}
		if err == nil && pod.Status.Phase != phase {
			err = fmt.Errorf("pod %s is %s", name, pod.Status.Phase)
		}
		return err
	}))
}

func (w *writingPods) log(ctx context.Context, pt rig.Point, name string) string {
	return rig.Need(w.Node.Kubectl(ctx, nil, "logs", name))(pt)
}

// stopAndVerify asserts that no write has failed or waited too long, and that Ceph has each acknowledged one. New pods
// read them after the node has unmapped the images, so that no data comes from a cache.
func (w *writingPods) stopAndVerify(ctx context.Context, pt rig.Point) {
	// An exec would race with the end of the container.
	rig.Need(w.Guest.Run(ctx, "for volume in "+node.GuestDir+"/kubelet/pods/*/volumes/kubernetes.io~csi/*/mount; do "+
		"touch $volume/stop; done"))(pt)
	results := map[string]writes{}
	for _, name := range w.names {
		w.waitForPhase(ctx, pt, name, corev1.PodSucceeded)
		results[name] = parseWrites(pt, w.log(ctx, pt, name))
		rig.Need(w.Node.Kubectl(ctx, nil, "delete", "pod", name))(pt)
	}
	waitForDetach(ctx, pt, w.Cluster)
	for _, name := range w.names {
		w.createPod(ctx, pt, name, fmt.Sprintf(`verify, /data/log, "%d"`, results[name].blocks))
		w.waitForPhase(ctx, pt, name, corev1.PodSucceeded)
		pt.Notef("a new pod has read back all %d acknowledged writes to the PVC %s; the slowest took %.1fs",
			results[name].blocks, name, results[name].slowest)
	}
	waitForDetach(ctx, pt, w.Cluster)
}
