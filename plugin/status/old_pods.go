package status

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// readersOfMonHost are the values of the label app of the daemons that start themselves again or reconnect with the
// mon_host of their container. The leader restarts the mgrs, and an OSD ends its container instead.
var readersOfMonHost = []string{
	"rook-ceph-mds", "rook-ceph-rgw", "rook-ceph-nfs", "rook-ceph-rbd-mirror", "rook-ceph-fs-mirror",
}

// readOldPodNotes names the pods that started before a migration gave all mons other addresses. A user who may not list
// pods gets no note.
func readOldPodNotes(ctx context.Context, c cluster.Connection, in method.Input) []advice.Text {
	written := in.RookMemory.MonHost.Written
	if written.IsZero() {
		return nil
	}
	pods, _ := c.View.Workloads.Pods(ctx, in.Namespace, readersOfMonHost...)
	return oldPodNotes(in.Namespace, pods, written.Time)
}

// oldPodNotes prints one command at a time, because the pods can be the standbys of each other. It deletes the pod,
// because a rollout restart changes the template, and Rook would restart the daemon again.
func oldPodNotes(namespace string, pods []inventory.Pod, written time.Time) []advice.Text {
	isStarting := slices.ContainsFunc(pods, func(pod inventory.Pod) bool {
		isNewAndUnready := pod.ReadySince.IsZero() && !pod.Started.Before(written)
		return pod.Terminating || isNewAndUnready
	})
	var names []string
	for _, pod := range pods {
		if pod.Started.Before(written) && !pod.Terminating {
			names = append(names, pod.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	next := advice.DeletePod(namespace, names[0]).
		After("restart these pods one at a time, when clients can tolerate it")
	if isStarting {
		next = advice.Say(
			"wait until all of these pods are Ready, then run status again to get the next restart command")
	}
	return []advice.Text{
		advice.Say("%s: these pods still have the old mon addresses, and won't find a mon if they have to connect "+
			"again: %s", namespace, strings.Join(names, ", ")),
		advice.Say("%s: %s", namespace, next),
	}
}
