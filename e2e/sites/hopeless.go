package sites

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const (
	// maxSilence is how long an API server may fail to answer. A busy one stalls for some seconds.
	maxSilence = time.Minute
	// maxRestarts is how often a container may have restarted before its crash loop counts as final.
	maxRestarts = 4
)

// checkOnlyOwnPools refuses a site that mirrors anything else, given its mirrored pools. The tests cut the link,
// replace the agent, and fail over all namespaces.
func checkOnlyOwnPools(site, mirrored string) error {
	for pool := range strings.FieldsSeq(mirrored) {
		if !strings.HasPrefix(pool, Prefix) {
			return fmt.Errorf("%s mirrors the pool %s, whose volumes the test would fail over by force: "+
				"use clusters that mirror nothing", site, pool)
		}
	}
	return nil
}

// watchSite returns a check that fails once no test can pass on the site.
func watchSite(ctx context.Context, c *rig.CephCluster) func() error {
	answered := time.Now()
	return func() error {
		ctx, cancel := context.WithTimeout(ctx, maxSilence)
		defer cancel()
		var pods corev1.PodList
		if err := c.API.Client.List(ctx, &pods); err != nil {
			if time.Since(answered) < maxSilence {
				return nil
			}
			return fmt.Errorf("%s has stopped answering: %w", c.Name, err)
		}
		answered = time.Now()
		for _, pod := range pods.Items {
			if why := whyNeverRuns(&pod); why != "" {
				return fmt.Errorf("pod %s/%s in %s %s", pod.Namespace, pod.Name, c.Name, why)
			}
		}
		return nil
	}
}

// whyNeverRuns explains why a pod of a test or of rook-clusterset is not going to run. It is empty for all others.
func whyNeverRuns(pod *corev1.Pod) string {
	isOurs := strings.HasPrefix(pod.Namespace, Prefix) || strings.HasPrefix(pod.Name, "rook-clusterset")
	if !isOurs || pod.DeletionTimestamp != nil {
		return ""
	}
	for _, status := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		switch waiting := status.State.Waiting; {
		case waiting == nil:
		case waiting.Reason == "ImagePullBackOff", waiting.Reason == "ErrImageNeverPull",
			waiting.Reason == "CrashLoopBackOff" && status.RestartCount >= maxRestarts:
			return fmt.Sprintf("can't run container %s: %s: %s", status.Name, waiting.Reason, waiting.Message)
		}
	}
	return ""
}
