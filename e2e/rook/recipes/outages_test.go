package recipes_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// outagesSteps has what needs a shell on the nodes, an idle guest, or another CephCluster than the sites have.
func (p *recipe) outagesSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.InstallOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.ConnectNewClusters),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.AddGuestsWithDriver),
		rig.NewStep("node", "a snapshot during an outage of the node only blocks the protected volume",
			p.surviveNodeOutage),
		rig.NewStep("early-pods", "pods that have been waiting in west start at once if the advice is followed",
			p.startEarlyPods),
		rig.NewStep("mon", "the agent follows a mon of its peer that Rook replaces", p.replacePeerMon),
	}
}

const neighbour = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: neighbour}
spec: {storageClassName: plain, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: neighbour}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - {name: app, image: "busybox:stable", command: [tail, -f, /dev/null], volumeMounts: [{name: v, mountPath: /data}]}
  volumes: [{name: v, persistentVolumeClaim: {claimName: neighbour}}]
`

// surviveNodeOutage has a second, unprotected volume of Rook's example class on the same node.
func (p *recipe) surviveNodeOutage(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	const kubectl = "kubectl --context east "
	inDefault := rig.Edit{Pattern: " -n dr-demo"}
	t.RunPages("first-app", inDefault)
	// Only the test takes snapshots.
	t.Run("kubectl rook-clusterset volume protect east west data --interval 1d")
	p.Data = p.East.VolumeOf(ctx, st, "data")
	p.ApplyStorageClass(t, append(sites.AsRooksExample, rig.Edit{Pattern: "name: mirrored", Text: "name: plain"})...)
	t.Write("neighbour.yaml", neighbour)
	t.Run(kubectl + "apply -f neighbour.yaml")
	t.Run(kubectl + "wait pod/neighbour --for=condition=Ready " + sites.UntilHang)
	write := func(pod, name string) string {
		return kubectl + "exec " + pod + " -- dd if=/dev/urandom of=/data/" + name + " bs=4096 count=16 conv=fsync"
	}
	const sum = kubectl + "exec app -- md5sum /data/before"
	t.Run(write("neighbour", "before") + "; " + write("app", "before"))
	before := t.Run(sum)
	clients := rig.Need(p.East.Guest.Run(ctx, "ls /sys/kernel/debug/ceph | grep client"))(st)
	require.Len(st, strings.Fields(clients), 2, "with noshare, the protected volume has a client of its own")

	rig.Need(p.East.Guest.Run(ctx, "iptables -w -I INPUT -j DROP; iptables -w -I OUTPUT -j DROP"))(st)
	// This waits until the node's watch has expired, and then breaks its lock.
	require.NoError(st, rig.Until(ctx, func() error {
		_, err := p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", p.Data.Spec())
		return err
	}))
	rig.Need(p.East.Guest.Run(ctx, "iptables -w -D INPUT -j DROP; iptables -w -D OUTPUT -j DROP"))(st)
	t.Eventually(kubectl + "exec neighbour -- true")
	t.Run(write("neighbour", "after"))
	_, err := t.Try(write("app", "after"))
	require.Error(st, err)
	require.Regexp(st, "Input/output error|Read-only file system|transport endpoint", err.Error())

	t.Run(kubectl + "delete pod app")
	require.NoError(st, rig.Until(ctx, func() error {
		_, err := p.East.Guest.Run(ctx, "! grep -qx "+p.Data.Image+" /sys/bus/rbd/devices/*/name")
		return err
	}))
	t.RunPages("first-app", inDefault)
	require.Equal(st, before, t.Run(sum))
	t.Run(write("app", "after") + "; " + write("neighbour", "last"))
	st.Notef("the neighbour has kept working, and the protected volume works again after a restart of its pod")
	t.Run(kubectl + "delete pod/app pod/neighbour pvc/neighbour")
}

func (p *recipe) replacePeerMon(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	p.startAgents(t)
	prometheus.ExposeAgent(t, "east")
	p.WestCeph.Kubectl(ctx, st, "patch", "cephcluster/my-cluster", "--type=merge", "-p",
		"spec: {"+sites.FastFailover+"}")
	// A reconcile would wait for the stopped mon instead of replacing it.
	sites.WaitForIdleRook(ctx, st, p.WestCeph)
	sites.WaitForReconcile(ctx, st, p.WestCeph)
	require.NoError(st, p.WestCeph.FailOver(ctx, "c"))
	added := rig.Need(realceph.MonDump(ctx, p.WestCeph.Shell))(st)["d"].Addr()
	knowsMon := sites.InAgent("east") + "sh -c 'grep -F " + added.String() + ": $CEPH_CONF'"
	t.Eventually(knowsMon)
	sites.KillAgent(t, "east")
	t.Eventually(knowsMon)
	scrapeAgent(p.East, t).WaitFor(prometheus.InState("default", "data", "protected"))
}

const (
	// The kubelet waits half a second after the first failure to mount a volume, and twice as long after each further
	// one, up to longestBackOff.
	failuresUntilLongestBackOff = 9
	longestBackOff              = 122 * time.Second
)

// startEarlyPods follows the advice of a failover for pods that have been waiting for minutes. They have to start
// before the kubelet would have tried again. If they don't, the kubelet's log tells a slow guest from advice that
// doesn't work. The pod of the Deployment "control" is merely deleted, for comparison.
func (p *recipe) startEarlyPods(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	const kubectl = "kubectl --context west -n early "
	apps := []string{"db", "web", "control"}
	t.Run("for c in east west; do kubectl --context $c create namespace early; done")
	for _, app := range apps {
		t.Run(fmt.Sprintf(`echo '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: `+
			`{storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}}' | `+
			`sed '1i ---' | kubectl --context east -n early create -f -`, app))
	}
	t.Run("kubectl --context east -n early wait pvc --all --for=jsonpath={.status.phase}=Bound " + sites.UntilHang)
	t.Run("kubectl rook-clusterset volume protect east west -n early --all")
	t.Run(kubectl + "apply -f " + rig.Need(filepath.Abs("testdata/early.yaml"))(st))

	// firstAtLongest is no later than the last attempt for any of the volumes.
	var firstAtLongest time.Time
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(time.Second)
		failures := p.mountFailures(ctx, st, apps)
		if firstAtLongest.IsZero() && slices.Max(failures) >= failuresUntilLongestBackOff {
			firstAtLongest = time.Now()
		}
		if slices.Min(failures) < failuresUntilLongestBackOff {
			return fmt.Errorf("the mounts have failed %v times", failures)
		}
		return nil
	}))

	out := t.Run("kubectl rook-clusterset volume failover east west -n early --all --yes")
	st.Notef("%s", rig.OneLine(out))
	require.Contains(st, rig.OneLine(out), "scale Deployment web to 0, and back when the pod is gone")
	require.Contains(st, rig.OneLine(out), "scale StatefulSet db to 0, and back when the pod is gone")
	logged := len(rig.Need(p.West.Guest.Console())(st))
	began := time.Now()
	t.Run(kubectl + "delete pod -l app=control --wait=false")
	t.Run(kubectl + "scale deployment/web statefulset/db --replicas=0")
	t.Run(kubectl + "wait pod -l 'app in (web,db)' --for=delete " + sites.UntilHang)
	t.Run(kubectl + "scale deployment/web statefulset/db --replicas=1")
	for _, app := range apps {
		require.NoError(st, rig.Until(ctx, func() error {
			time.Sleep(time.Second)
			phase := p.WestCeph.Kubectl(ctx, st, "-n", "early", "get", "pods", "-l", "app="+app, "-o",
				"jsonpath={.items[*].status.phase}")
			if strings.TrimSpace(phase) != "Running" {
				return fmt.Errorf("the pods of %s are %q", app, phase)
			}
			return nil
		}))
		volume := p.WestCeph.Kubectl(ctx, st, "-n", "early", "get", "pvc", app, "-o", "jsonpath={.spec.volumeName}")
		isReset := hasResetBackOff(rig.Need(p.West.Guest.Console())(st)[logged:], strings.TrimSpace(volume))
		st.Notef("%s runs after %.0fs, and the back-off would have ended after %.0fs. Reset by the kubelet: %t", app,
			time.Since(began).Seconds(), firstAtLongest.Add(longestBackOff).Sub(began).Seconds(), isReset)
		if app != "control" {
			require.True(st, isReset, "the pod of %s has inherited the back-off", app)
			require.Less(st, time.Since(firstAtLongest), longestBackOff, "the back-off was reset, but %s is late", app)
		}
	}
}

// hasResetBackOff returns whether the kubelet has verified the attachment of a PersistentVolume again. It only does
// that after it has forgotten the volume, and doing so resets the back-off (see nestedpendingoperations in Kubernetes).
func hasResetBackOff(log, volume string) bool {
	return strings.Contains(log, `VerifyControllerAttachedVolume started for volume \"`+volume+`\"`)
}

// mountFailures returns how often the driver has refused the volume of each application in the namespace early.
func (p *recipe) mountFailures(ctx context.Context, st rig.T, apps []string) []int {
	failures := make([]int, len(apps))
	events := p.WestCeph.Kubectl(ctx, st, "-n", "early", "get", "events", "--field-selector=reason=FailedMount", "-o",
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
