package peering

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Wait calls try repeatedly for as long as it returns an obstacle.PendingError, and returns its last result. The caller
// supplies this function, and so decides on the timeout and on how progress is shown.
type Wait func(ctx context.Context, try func(context.Context) error) error

// IssueKeys writes the CephClients of the links, and waits for their keys. It is the first step after planning, and no
// key leaves its cluster yet. After an error or an interruption, it is safe to plan again.
func (p Plan) IssueKeys(ctx context.Context, wait Wait) error {
	for _, l := range p.Links {
		if l.HasCurrentToken() {
			continue
		}
		// No change can be completed without the toolbox, so we try the toolbox before the first write.
		if err := l.checkImported(ctx); err != nil && !obstacle.IsPending(err) {
			return err
		}
		if err := l.noteExposures(ctx); err != nil {
			return err
		}
	}
	for _, l := range p.Links {
		if l.changesMark {
			if err := l.importer.markWayBack(ctx, l.issued.Pool.Name, l.issued.IsOneWay); err != nil {
				return err
			}
		}
	}
	for _, l := range p.Links {
		if err := l.key.write(ctx, wait); err != nil {
			return err
		}
	}
	for _, l := range p.Links {
		key, err := l.key.awaitKey(ctx, wait)
		if err != nil {
			return err
		}
		l.issued.Token = l.issued.Token.with(keyField, key)
	}
	return nil
}

// Apply gives each importer its token, restarts the mirror daemons whose tokens have changed or that have yet to
// encrypt, and records the tokens. It follows IssueKeys. After an error or an interruption, it is safe to plan and
// apply again.
func (p Plan) Apply(ctx context.Context, wait Wait) error {
	links := p.Links
	if err := setDeleteDelays(ctx, links); err != nil {
		return err
	}
	for _, l := range links {
		if err := l.options.apply(ctx); err != nil {
			return err
		}
	}
	for _, s := range p.Senders {
		if err := s.apply(ctx, wait); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	for _, l := range links {
		if err := l.write(ctx); err != nil {
			return fmt.Errorf("%s: %w", l, err)
		}
	}
	for _, l := range links {
		if len(l.plan.changes) == 0 {
			continue
		}
		// The import has to come before the restart. A daemon that starts with the old mons keeps trying them for five
		// minutes.
		if err := wait(ctx, l.checkApplied); err != nil {
			return err
		}
		if err := l.alignPeer(ctx); err != nil {
			return err
		}
	}
	renewed := slices.DeleteFunc(slices.Clone(links), func(l *Link) bool { return !l.needsRestart() })
	for i, l := range renewed {
		// One daemon mirrors all the pools of its cluster, so it only has to restart once.
		hasSameDaemon := func(other *Link) bool { return other.importer.Name == l.importer.Name }
		if !slices.ContainsFunc(renewed[:i], hasSameDaemon) {
			if err := l.importer.restartDaemon(ctx, wait); err != nil {
				return err
			}
		}
		if err := l.markRestarted(ctx); err != nil {
			return err
		}
	}
	return recordTokens(ctx, links)
}

// recordTokens records in each issuer's cluster which token its peer now has.
func recordTokens(ctx context.Context, links []*Link) error {
	for _, l := range links {
		if err := l.checkSecretNamesKept(ctx); err != nil {
			return err
		}
		if err := l.issued.Record(ctx, l.importer.ID); err != nil {
			return err
		}
	}
	return nil
}

func (s Site) rbdMirror() rbdmirror.Daemon {
	return rbdmirror.Daemon{Cluster: s.Name, Namespace: s.Namespace, Client: s.Client}
}

func (s Site) restartDaemon(ctx context.Context, wait Wait) error {
	old, err := s.rbdMirror().Pods(ctx)
	if err != nil {
		return err
	}
	return s.restartPods(ctx, old, wait)
}

// transferGracePeriod is how long an rbd-mirror that is being evicted gets to finish its transfers.
const transferGracePeriod = 5 * time.Minute

// gracePeriod returns the seconds after which an evicted mirror daemon is killed, or nil for the pod's default of 30.
// rbd-mirror finishes its transfers before it exits. If it is killed instead, its successor skips an object in each of
// those images (findings/rbd-mirror-skips-an-object-when-it-resumes.sh). An idle daemon doesn't get more time, because
// one that can't reach its peer would use all of it.
func (s Site) gracePeriod(ctx context.Context) *int64 {
	if transfers, err := rbd.Transfers(ctx, s.RBD); err == nil && transfers == 0 {
		return nil
	}
	return new(int64(transferGracePeriod.Seconds()))
}

// restartPods evicts the given rbd-mirror pods, and waits until they are gone and a new one is ready. Changing the
// Deployment instead would restart them twice, because Rook reverts the change.
func (s Site) restartPods(ctx context.Context, old []corev1.Pod, wait Wait) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: s.gracePeriod(ctx)}
	for i := range old {
		err := s.Client.SubResource("eviction").Create(ctx, &old[i], &policyv1.Eviction{DeleteOptions: options})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("evict pod %s in %s: %w", old[i].Name, s.Name, err)
		}
	}
	return wait(ctx, func(ctx context.Context) error {
		pods, err := s.rbdMirror().Pods(ctx)
		if err != nil {
			return err
		}
		isOld := func(pod corev1.Pod) bool {
			return slices.ContainsFunc(old, func(o corev1.Pod) bool { return o.UID == pod.UID })
		}
		if slices.ContainsFunc(pods, isOld) || !slices.ContainsFunc(pods, rook.IsPodServing) {
			return obstacle.Pending("rbd-mirror in %s has not restarted", s.Name)
		}
		return nil
	})
}
