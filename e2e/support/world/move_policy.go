package world

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// The namespace of these objects is not enabled, so no replica acts on them.
const (
	sampleMove = `
apiVersion: v1
kind: Namespace
metadata: {name: move-policy}
---
apiVersion: rook-clusterset.io/v1alpha1
kind: MonMove
metadata: {name: current, namespace: move-policy}
spec: {mon: a, from: 192.0.2.1, to: 192.0.2.2, since: "2026-01-01T00:00:00Z"}
`
	samplePod = `
metadata: {name: mon, namespace: move-policy, labels: {app: rook-ceph-mon, ceph_daemon_id: a}}
spec:
  initContainers: [{name: init-mon-fs, image: ceph}]
  containers:
    - {name: mon, image: ceph, args: [--public-addr=192.0.2.2], volumeMounts: [{name: data, mountPath: /data}]}
  volumes: [{name: data}]
`
)

// AwaitMovePolicy waits until the API server adds the init container to a mon that moves. An API server needs up to
// 30 s after the installation to find the kind of the policy's parameter. It needs Kubernetes 1.36 or later.
func (w *World) AwaitMovePolicy(ctx context.Context) error {
	pod := &corev1.Pod{}
	if err := yaml.Unmarshal([]byte(samplePod), pod); err != nil {
		return fmt.Errorf("read the sample pod: %w", err)
	}
	if err := w.Plane.Apply(ctx, []byte(sampleMove)); err != nil {
		return err
	}
	move := Object("rook-clusterset.io/v1alpha1", "MonMove", pod.Namespace, "current")
	addUID := `[{"op":"copy","from":"/metadata/uid","path":"/spec/objectUID"}]`
	if err := w.Plane.Client.Patch(ctx, move, client.RawPatch(types.JSONPatchType, []byte(addUID))); err != nil {
		return fmt.Errorf("add its UID to the sample MonMove: %w", err)
	}
	err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, process.HangTimeout, true,
		func(ctx context.Context) (bool, error) {
			admitted := pod.DeepCopy()
			err := w.Plane.Client.Create(ctx, admitted, client.DryRunAll)
			return len(admitted.Spec.InitContainers) > len(pod.Spec.InitContainers), err
		})
	if err != nil {
		return fmt.Errorf("wait for the policy that moves a mon: %w", err)
	}
	return nil
}
