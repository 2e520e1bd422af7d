// Package rbdmirror finds and kills the pods of rbd-mirror, the Ceph daemon that copies images from the peer. What the
// daemon reports about an image is in package rbd, and the tokens that it uses are in package peering.
package rbdmirror

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// app is the value of rook.AppLabel on the pods of rbd-mirror, and container is the name of the daemon's container in
// them (Rook 1.20).
const (
	app       = "rook-ceph-rbd-mirror"
	container = "rbd-mirror"
)

// Daemon is the rbd-mirror of one Ceph cluster. It can have any number of pods.
type Daemon struct {
	// Cluster is the name of the Kubernetes cluster in errors.
	Cluster string
	// Namespace is that of the CephCluster.
	Namespace string
	Client    client.Client
}

// Pods returns the daemon's pods, including those that are terminating.
func (d Daemon) Pods(ctx context.Context) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := d.Client.List(ctx, pods, client.InNamespace(d.Namespace), client.MatchingLabels{rook.AppLabel: app})
	if err != nil {
		return nil, fmt.Errorf("list the pods of rbd-mirror in %s: %w", d.Cluster, err)
	}
	return pods.Items, nil
}

// Exists returns whether the daemon has a pod.
func (d Daemon) Exists(ctx context.Context) (bool, error) {
	pods, err := d.Pods(ctx)
	return len(pods) > 0, err
}

// LastRestart returns the latest time at which one of the daemon's containers has started, or will be killed. It is
// zero if there is none.
func (d Daemon) LastRestart(ctx context.Context) (time.Time, error) {
	pods, err := d.Pods(ctx)
	times := []time.Time{{}}
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil {
			times = append(times, pod.DeletionTimestamp.UTC())
		}
		for _, status := range pod.Status.ContainerStatuses {
			if running := status.State.Running; running != nil {
				times = append(times, running.StartedAt.UTC())
			}
			// A daemon that keeps crashing is rarely seen running.
			for _, state := range []corev1.ContainerState{status.State, status.LastTerminationState} {
				if state.Terminated != nil {
					times = append(times, state.Terminated.StartedAt.UTC())
				}
			}
		}
	}
	return slices.MaxFunc(times, time.Time.Compare), err
}

// Kill deletes the daemon's pods with the shortest grace period, because a daemon that waits for a dead peer doesn't
// exit by itself.
func (d Daemon) Kill(ctx context.Context) error {
	pods, err := d.Pods(ctx)
	for i := range pods {
		if err := d.Client.Delete(ctx, &pods[i], client.GracePeriodSeconds(1)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete pod %s in %s: %w", pods[i].Name, d.Cluster, err)
		}
	}
	return err
}
