package status

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// tryPods creates one pod of each shape as a dry run, and reports those that the API server rejects. A policy such
// as Pod Security doesn't affect running pods, so a daemon can run for months and then fail to start.
func tryPods(ctx context.Context, c client.Client, in method.Input) (blockers []blocker, _ error) {
	deployments := &appsv1.DeploymentList{}
	if err := c.List(ctx, deployments, client.InNamespace(in.Namespace)); err != nil {
		return nil, fmt.Errorf("list the Deployments of namespace %s: %w", in.Namespace, err)
	}
	restarted, tried := restartedByName(in), map[string]bool{}
	for i := range deployments.Items {
		deployment := &deployments.Items[i]
		daemon, isRestarted := restarted[deployment.Name]
		if !isRestarted || tried[shapeOf(deployment)] {
			continue
		}
		tried[shapeOf(deployment)] = true
		pod := &corev1.Pod{ObjectMeta: deployment.Spec.Template.ObjectMeta, Spec: deployment.Spec.Template.Spec}
		pod.Namespace, pod.GenerateName = daemon.Namespace, daemon.Name()+"-"
		err := c.Create(ctx, pod, client.DryRunAll)
		denial, isDenied := errors.AsType[*inventory.Denial](inventory.DeniedWrite("Pod", "", err))
		switch {
		case err == nil:
		case !isDenied, strings.Contains(denial.Message, "is forbidden: User "):
			return blockers, fmt.Errorf("create the pod of %s as a dry run: %w", daemon, err)
		case strings.Contains(denial.Message, "exceeded quota"):
			blockers = append(blockers, overdrawnQuota(daemon, denial)...)
		case strings.Contains(denial.Message, "failed quota"):
			blockers = append(blockers, rejectedPod(daemon, denial,
				advice.Say("Set these resources in the CephCluster, or give them defaults with a LimitRange.")))
		default:
			blockers = append(blockers, rejectedPod(daemon, denial,
				advice.Say("Change that policy, or exempt namespace %s from it.", daemon.Namespace)))
		}
	}
	return blockers, nil
}

func rejectedPod(daemon rook.Daemon, denial *inventory.Denial, remedy advice.Text) blocker {
	return blocker{
		Code: reason.PodRejected, Daemon: daemon.Name(), Remedy: remedy,
		Message: fmt.Sprintf("%s would stay down after its restart, because the API server rejects its pod: %s",
			daemon, denial.Message),
	}
}

// overdrawnQuota returns a blocker if a quota has been lowered below what is in use. A quota that is merely full has
// room for the new pod, because the old one frees its share first.
func overdrawnQuota(daemon rook.Daemon, denial *inventory.Denial) []blocker {
	var overdrawn []inventory.Limit
	for _, l := range denial.ExceededLimits() {
		if l.Used.Cmp(l.Hard) > 0 {
			l.Requested.Set(0)
			overdrawn = append(overdrawn, l)
		}
	}
	if len(overdrawn) == 0 {
		return nil
	}
	return []blocker{{
		Code: reason.PodRejected, Daemon: daemon.Name(),
		Message: fmt.Sprintf("%s would stay down after its restart, because the namespace already uses more than "+
			"ResourceQuota %s allows.", daemon, overdrawn[0].Quota),
		Remedy: advice.Say("%s.", inventory.Raise(overdrawn...)),
	}}
}

// restartedByName returns the daemons that the migration restarts, by the names of their Deployments.
func restartedByName(in method.Input) map[string]rook.Daemon {
	daemons := in.Remaining()
	if slices.ContainsFunc(daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon }) {
		isMgr := func(d inventory.Daemon) bool { return d.Deployed && d.Daemon.Type == rook.Mgr }
		daemons = append(daemons, inventory.Filter(slices.Concat(in.Daemons, in.AtPodIPs), isMgr)...)
	}
	byName := map[string]rook.Daemon{}
	for _, d := range daemons {
		byName[d.Daemon.Name()] = d.Daemon
	}
	return byName
}

// shapeOf is the same for the daemons whose pods Rook builds alike. The containers of an OSD depend on its device and
// on encryption, and each device set has its own settings.
func shapeOf(d *appsv1.Deployment) string {
	shape := []string{d.Labels[rook.AppLabel], d.Labels["ceph.rook.io/DeviceSet"]}
	pod := d.Spec.Template.Spec
	for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
		shape = append(shape, container.Name)
	}
	return strings.Join(shape, " ")
}
