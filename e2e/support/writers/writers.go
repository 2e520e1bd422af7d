// Package writers runs pods that keep writing to their PVCs, and checks that no write has failed or got lost.
package writers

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

const (
	// Package is the import path of the program that writes.
	Package = "github.com/rook-clusterset/rook-clusterset/e2e/support/writers/program"
	// Path is where a guest has that program.
	Path = node.GuestDir + "/writer"
)

// Writes is the result of a writer. Slowest is in seconds.
type Writes struct {
	Blocks  int
	Slowest float64
}

// Parse asserts that no write has failed or waited too long.
func Parse(st rig.T, output string) (w Writes) {
	_, err := fmt.Sscan(output, &w.Blocks, &w.Slowest)
	require.NoError(st, err, "a write has failed: %s", output)
	require.Positive(st, w.Blocks)
	require.Less(st, w.Slowest, rig.MaxPause.Seconds())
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

// Pods are pods that keep writing to their PVCs. Each has the name of its PVC.
type Pods struct {
	*rig.Cluster
	// Class is the StorageClass of the PVCs.
	Namespace, Class string

	names []string
}

// Add creates a PVC and its pod, and waits until the pod runs.
func (w *Pods) Add(ctx context.Context, st rig.T, name string) {
	began := time.Now()
	w.RequestClaimsIn(ctx, st, w.Namespace, w.Class, name)
	w.createPod(ctx, st, name, "write, /data/log, /data/stop")
	w.waitForPhase(ctx, st, name, corev1.PodRunning)
	w.names = append(w.names, name)
	st.Notef("the PVC %s is provisioned and mounted after %.0fs", name, time.Since(began).Seconds())
}

func (w *Pods) createPod(ctx context.Context, st rig.T, name, args string) {
	manifest := fmt.Appendf(nil, writerPod, name, assets.BusyboxImage, args, Path)
	rig.Need(w.API.Kubectl(ctx, manifest, "-n", w.Namespace, "create", "-f", "-"))(st)
}

func (w *Pods) waitForPhase(ctx context.Context, st rig.T, name string, phase corev1.PodPhase) {
	require.NoError(st, rig.Until(ctx, func() error {
		var pod corev1.Pod
		err := w.API.Client.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: name}, &pod)
		if pod.Status.Phase == corev1.PodFailed {
			require.Fail(st, "pod "+name+" has failed", w.log(ctx, st, name))
		}
		if err == nil && pod.Status.Phase != phase {
			err = fmt.Errorf("pod %s is %s", name, pod.Status.Phase)
		}
		return err
	}))
}

func (w *Pods) log(ctx context.Context, st rig.T, name string) string {
	return rig.Need(w.API.Kubectl(ctx, nil, "-n", w.Namespace, "logs", name))(st)
}

// StopAndVerify asserts that no write has failed or waited too long, and that Ceph has each acknowledged one. New pods
// read them after the node has unmapped the images, so that no data comes from a cache.
func (w *Pods) StopAndVerify(ctx context.Context, st rig.T) {
	results := map[string]Writes{}
	for _, name := range w.names {
		// The exec can fail although it has worked, because the container ends.
		_, _ = w.API.Exec(ctx, w.Namespace, name, "", nil, "touch", "/data/stop")
		w.waitForPhase(ctx, st, name, corev1.PodSucceeded)
		results[name] = Parse(st, w.log(ctx, st, name))
		rig.Need(w.API.Kubectl(ctx, nil, "-n", w.Namespace, "delete", "pod", name))(st)
	}
	w.WaitForDetach(ctx, st, w.Namespace)
	for _, name := range w.names {
		w.createPod(ctx, st, name, fmt.Sprintf(`verify, /data/log, "%d"`, results[name].Blocks))
	}
	for _, name := range w.names {
		w.waitForPhase(ctx, st, name, corev1.PodSucceeded)
		st.Notef("a new pod has read back all %d acknowledged writes to the PVC %s; the slowest took %.1fs",
			results[name].Blocks, name, results[name].Slowest)
	}
	w.WaitForDetach(ctx, st, w.Namespace)
}
