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

// stalePods are the rbd-mirror pods of one cluster that were started with none of that cluster's current mons.
type stalePods struct {
	site Site
	pods []corev1.Pod
}

// PlanLocalRestarts extends the plans of the links with the restarts that keep an import from breaking a working
// mirror. It doesn't write anything. If a pod can't be examined, or no import is planned, it adds a warning to a link
// instead.
//
// A two-way import rewrites the stored token in both clusters. Each rbd-mirror may then reconnect, even to its own
// cluster, using the mon addresses that it was started with. If all of those mons are gone, it fails until it restarts
// (seen with Ceph 18.2.7). A one-way import doesn't affect the issuer, so those links are skipped.
func PlanLocalRestarts(ctx context.Context, links []*Link) {
	pools := slices.DeleteFunc(slices.Clone(links), func(l *Link) bool { return l.issued.IsOneWay })
	changed := slices.IndexFunc(pools, func(l *Link) bool { return len(l.plan.changes) > 0 })
	for _, l := range issuersWithoutRestart(pools) {
		site := l.issued.Issuer
		pods, err := site.podsWithoutMons(ctx, l.issued.Token.mons())
		if err != nil {
			l.warn(site.Name, "cannot check that rbd-mirror knows a current mon of its own cluster: %v", err)
		}
		switch {
		case len(pods) == 0:
		case changed < 0:
			for _, pod := range pods {
				l.warn(fmt.Sprintf("pod %s/%s in %s", site.Namespace, pod.Name, site.Name),
					"rbd-mirror was started with old mon addresses of its own cluster, and can stop mirroring when "+
						"Rook imports a token again. To restart it, delete the pod")
			}
		default:
			p := &pools[changed].plan
			p.restartFirst = append(p.restartFirst, stalePods{site, pods})
			p.addChange("restart rbd-mirror in %s before the import, because it was started with old mon "+
				"addresses of %[1]s", site.Name)
		}
	}
}

// issuersWithoutRestart returns one link for each issuer whose rbd-mirror isn't going to restart for a renewal anyway.
func issuersWithoutRestart(links []*Link) (found []*Link) {
	for _, l := range links {
		name := l.issued.Issuer.Name
		restarts := func(other *Link) bool { return other.importer.Name == name && other.plan.restart }
		hasSameIssuer := func(other *Link) bool { return other.issued.Issuer.Name == name }
		if !slices.ContainsFunc(links, restarts) && !slices.ContainsFunc(found, hasSameIssuer) {
			found = append(found, l)
		}
	}
	return found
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
