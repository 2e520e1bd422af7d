package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file lets a dry run go on while the application runs, so that people can look before they stop it.

// ShowUsers takes the place of AwaitUnused in a dry run. It says what uses the volumes, and only fails if it can't find
// that out. The sides have to be in one cluster.
func ShowUsers(ctx context.Context, r *Runner, sides []*volume.Side) error {
	withoutPod, err := ShowWorkloads(ctx, r, sides)
	if err != nil || len(withoutPod) == 0 {
		return err
	}
	var errs []error
	check := newUnusedCheck(ctx, r, withoutPod)()
	for i, err := range volume.CallConcurrently(volume.MaxParallel, withoutPod, check) {
		if !obstacle.IsPending(err) {
			errs = append(errs, err)
			continue
		}
		if failure, isOfVolume := errors.AsType[volume.Failure](err); isOfVolume {
			err = failure.Err
		}
		r.Say(withoutPod[i], "the command would wait, because %v", err)
	}
	return errors.Join(errs...)
}

// ShowWorkloads lists the workloads whose pods use the volumes, in one line for each namespace, and returns the sides
// that no such pod uses. A pod that is shutting down doesn't count. The sides have to be in one cluster.
func ShowWorkloads(ctx context.Context, r *Runner, sides []*volume.Side) (withoutPod []*volume.Side, _ error) {
	if len(sides) == 0 {
		return nil, nil
	}
	cluster := sides[0].Cluster
	users, err := observe.ReadUsers(ctx, cluster, r.Namespace)
	if err != nil {
		return nil, err
	}
	byNamespace := map[string][]corev1.Pod{}
	for _, s := range sides {
		isUsed := false
		for _, pod := range users.Pods {
			if s.IsUsedBy(pod) && pod.DeletionTimestamp == nil {
				byNamespace[pod.Namespace], isUsed = append(byNamespace[pod.Namespace], pod), true
			}
		}
		if !isUsed {
			withoutPod = append(withoutPod, s)
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		r.isInUse = true
		workloads := sets.New[string]()
		for _, pod := range byNamespace[namespace] {
			workloads.Insert(pvc.WorkloadOf(pod))
		}
		text := fmt.Sprintf("These workloads of namespace %s in %s use the volumes, and have to stop first: %s.",
			namespace, cluster.Name, strings.Join(sets.List(workloads), ", "))
		r.Announce("%s", cluster.CautionForPods(ctx, byNamespace[namespace]...).Before(text))
	}
	return withoutPod, nil
}

// StopCaution returns the caution for stopping the applications of all these volumes.
func StopCaution(ctx context.Context, sides []*volume.Side) pvc.Caution {
	sentences := sets.New[string]()
	for _, s := range sides {
		sentences.Insert(s.StopCaution(ctx)...)
	}
	return sets.List(sentences)
}
