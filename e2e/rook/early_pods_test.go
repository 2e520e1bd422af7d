package rook_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const (
	// The kubelet waits half a second after the first failure to mount a volume, and twice as long after each further
	// one, up to longestBackOff.
	failuresUntilLongestBackOff = 9
	longestBackOff              = 122 * time.Second
)

// startEarlyPods follows the advice of a failover for pods that have been waiting for minutes. They have to start
// before the kubelet would have tried again. If they don't, the kubelet's log tells a slow guest from advice that
// doesn't work. The pod of the Deployment "control" is merely deleted, for comparison.
func (p *part) startEarlyPods(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	const kubectl = "kubectl --context west -n early "
	apps := []string{"db", "web", "control"}
	t.Run("for c in east west; do kubectl --context $c create namespace early; done")
	for _, app := range apps {
		t.Run(fmt.Sprintf(`echo '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: `+
			`{storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}}' | `+
			`sed '1i ---' | kubectl --context east -n early create -f -`, app))
	}
	t.Run("kubectl --context east -n early wait pvc --all --for=jsonpath={.status.phase}=Bound " + untilHang)
	t.Run("kubectl rook-clusterset volume protect east west -n early --all")
	t.Run(kubectl + "apply -f " + rig.Need(filepath.Abs("testdata/early.yaml"))(pt))

	// firstAtLongest is no later than the last attempt for any of the volumes.
	var firstAtLongest time.Time
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(time.Second)
		failures := p.mountFailures(ctx, pt, apps)
		if firstAtLongest.IsZero() && slices.Max(failures) >= failuresUntilLongestBackOff {
			firstAtLongest = time.Now()
		}
		if slices.Min(failures) < failuresUntilLongestBackOff {
			return fmt.Errorf("the mounts have failed %v times", failures)
		}
		return nil
	}))

	out := t.Run("kubectl rook-clusterset volume failover east west -n early --all --yes")
	pt.Notef("%s", rig.OneLine(out))
	require.Contains(pt, rig.OneLine(out), "scale Deployment web to 0, and back when the pod is gone")
	require.Contains(pt, rig.OneLine(out), "scale StatefulSet db to 0, and back when the pod is gone")
	logged := len(rig.Need(p.West.Guest.Console())(pt))
	began := time.Now()
	t.Run(kubectl + "delete pod -l app=control --wait=false")
	t.Run(kubectl + "scale deployment/web statefulset/db --replicas=0")
	t.Run(kubectl + "wait pod -l 'app in (web,db)' --for=delete " + untilHang)
	t.Run(kubectl + "scale deployment/web statefulset/db --replicas=1")
	for _, app := range apps {
		require.NoError(pt, rig.Until(ctx, func() error {
			time.Sleep(time.Second)
			phase := p.WestCeph.Kubectl(ctx, pt, "-n", "early", "get", "pods", "-l", "app="+app, "-o",
				"jsonpath={.items[*].status.phase}")
			if strings.TrimSpace(phase) != "Running" {
				return fmt.Errorf("the pods of %s are %q", app, phase)
			}
			return nil
		}))
		volume := p.WestCeph.Kubectl(ctx, pt, "-n", "early", "get", "pvc", app, "-o", "jsonpath={.spec.volumeName}")
		isReset := hasResetBackOff(rig.Need(p.West.Guest.Console())(pt)[logged:], strings.TrimSpace(volume))
		pt.Notef("%s runs after %.0fs, and the back-off would have ended after %.0fs. Reset by the kubelet: %t", app,
			time.Since(began).Seconds(), firstAtLongest.Add(longestBackOff).Sub(began).Seconds(), isReset)
		if app != "control" {
			require.True(pt, isReset, "the pod of %s has inherited the back-off", app)
			require.Less(pt, time.Since(firstAtLongest), longestBackOff, "the back-off was reset, but %s is late", app)
		}
	}
}

// hasResetBackOff returns whether the kubelet has verified the attachment of a PersistentVolume again. It only does
// that after it has forgotten the volume, and doing so resets the back-off (see nestedpendingoperations in Kubernetes).
func hasResetBackOff(log, volume string) bool {
	return strings.Contains(log, `VerifyControllerAttachedVolume started for volume \"`+volume+`\"`)
}

// mountFailures returns how often the driver has refused the volume of each application in the namespace early.
func (p *part) mountFailures(ctx context.Context, pt rig.Point, apps []string) []int {
	failures := make([]int, len(apps))
	events := p.WestCeph.Kubectl(ctx, pt, "-n", "early", "get", "events", "--field-selector=reason=FailedMount", "-o",
		`jsonpath={range .items[*]}{.involvedObject.name} {.count} {.message}{"\n"}{end}`)
	for line := range strings.Lines(events) {
		words := strings.Fields(line)
		for i, app := range apps {
			if len(words) > 2 && strings.HasPrefix(words[0], app+"-") &&
				strings.HasPrefix(words[2], "MountVolume.MountDevice") {
				count, _ := strconv.Atoi(words[1])
				failures[i] += count
			}
		}
	}
	return failures
}
