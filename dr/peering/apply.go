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
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

// Wait calls try until its error is no PendingError or the time is up, and returns the last error.
type Wait func(try func(context.Context) error) error

// Apply makes the changes of the links, restarts the mirror daemons whose tokens have changed, and records the tokens.
// Another run continues after an error.
func Apply(ctx context.Context, links []*Link, wait Wait) error {
	renewed := slices.DeleteFunc(slices.Clone(links), func(l *Link) bool { return !l.plan.restart })
	for _, l := range renewed {
		// Without a toolbox, the renewal could not end. So that error comes before the first write.
		if err := l.checkImported(ctx); err != nil && !obstacle.IsPending(err) {
			return err
		}
	}
	if err := setDeleteDelays(ctx, links); err != nil {
		return err
	}
	if err := setIdleTimeouts(ctx, links); err != nil {
		return err
	}
	if err := restartStalePods(ctx, links, wait); err != nil {
		return err
	}
	for _, l := range links {
		if err := l.write(ctx); err != nil {
			return fmt.Errorf("%s: %w", l, err)
		}
	}
	for _, l := range renewed {
		// A daemon that starts with the old mons tries them for five minutes.
		if err := wait(l.checkApplied); err != nil {
			return err
		}
	}
	for i, l := range renewed {
		// One daemon mirrors all pools of its cluster.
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
	return recordTokens(ctx, links, wait)
}

// restartOldPods makes the restarts of PlanLocalRestarts. They come before the first write, so that an interrupted run
// does not stop a mirror that works. A daemon whose own token is renewed restarts later, after the import.
func restartStalePods(ctx context.Context, links []*Link, wait Wait) error {
	for _, l := range links {
		for _, old := range l.plan.restartFirst {
			if err := old.site.restartPods(ctx, old.pods, wait); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordTokens stores the record of each token in the cluster of its issuer.
func recordTokens(ctx context.Context, links []*Link, wait Wait) error {
	for _, l := range links {
		if l.plan.awaitImport {
			if err := wait(l.checkApplied); err != nil {
				return err
			}
		}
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

// restartPods evicts pods of a mirror daemon, and waits for new ones. A change of the Deployment would restart
// them twice, because Rook reverts it.
func (s Site) restartPods(ctx context.Context, old []corev1.Pod, wait Wait) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: s.gracePeriod(ctx)}
	for i := range old {
		err := s.Client.SubResource("eviction").Create(ctx, &old[i], &policyv1.Eviction{DeleteOptions: options})
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("evict pod %s in %s: %w", old[i].Name, s.Name, err)
		}
	}
	return wait(func(ctx context.Context) error {
		pods, err := s.rbdMirror().Pods(ctx)
		if err != nil {
			return err
		}
		isOld := func(pod corev1.Pod) bool {
			return slices.ContainsFunc(old, func(o corev1.Pod) bool { return o.UID == pod.UID })
		}
		if slices.ContainsFunc(pods, isOld) || !slices.ContainsFunc(pods, toolbox.IsReady) {
			return obstacle.Pending("rbd-mirror in %s has not restarted", s.Name)
		}
		return nil
	})
}
