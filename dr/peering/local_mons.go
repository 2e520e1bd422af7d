package peering

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// monHostVariable is the environment variable with the mon addresses that were current when a Rook container started.
const monHostVariable = "ROOK_CEPH_MON_HOST"

// planRestartForLocalMons plans a restart for an rbd-mirror that gets its first token for a pool, if it was started
// with none of its own cluster's current mons. For each new peer, the daemon also connects to its own cluster again,
// using the addresses that it was started with (seen with Ceph 18.2.7).
func (l *Link) planRestartForLocalMons(ctx context.Context) {
	if len(l.plan.changes) == 0 || l.plan.restart {
		return
	}
	pods, err := l.importer.podsWithoutMons(ctx, l.localMons)
	if err != nil {
		l.warn(l.importer.Name, "cannot check that rbd-mirror knows a current mon of its own cluster: %v", err)
	}
	if len(pods) > 0 {
		l.plan.restart = true
		l.plan.addChange("restart rbd-mirror, because it was started with old mon addresses of its own cluster")
	}
}

// podsWithoutMons returns the ready rbd-mirror pods that were started with none of the given mons. It has to ask the
// running containers, because their spec only refers to a Secret that may have changed since. If some pods can't be
// examined, it returns an error together with the result for the others.
func (s Site) podsWithoutMons(ctx context.Context, mons []netip.AddrPort) (found []corev1.Pod, err error) {
	pods, err := s.rbdMirror().Pods(ctx)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, pod := range pods {
		if !rook.IsPodServing(pod) {
			continue
		}
		monHost, err := s.Exec(ctx, pod, nil, "printenv", monHostVariable)
		known := peertoken.MonsOf(string(monHost))
		switch {
		case err != nil:
			errs = append(errs, err)
		case len(known) == 0:
			errs = append(errs, fmt.Errorf("%s of pod %s has no address", monHostVariable, pod.Name))
		case !slices.ContainsFunc(known, func(mon netip.AddrPort) bool { return slices.Contains(mons, mon) }):
			found = append(found, pod)
		}
	}
	return found, errors.Join(errs...)
}
