package scenarios_test

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
)

const labelPause = "kubectl -n rook-ceph label cephcluster my-cluster ceph.rook.io/do-not-reconcile"

func (u user) pauseRook() { u.run(labelPause + "=rook-clusterset-2026-03-01T120000Z") }

func (u user) cleansUpAfterUninstallation(t *testing.T) {
	u.pauseRook()
	out := u.run("! kubectl rook-clusterset check --uninstall --context west")
	require.Contains(t, out, "rook-ceph-mon-")
	commands := regexp.MustCompile(`(?m)^ +kubectl --context=west .*$`).FindAllString(out, -1)
	require.Len(t, commands, 1, "the daemons still need their exports:\n%s", out)
	u.run(commands[0])
	require.False(t, u.isPaused())
}

func (u user) helmStopsDuringAPause(t *testing.T) {
	// A leader would end the pause.
	u.stopReplicas()
	u.pauseRook()
	log := u.runUninstallJob()
	u.run("! helm uninstall rook-clusterset --namespace rook-clusterset")
	require.Regexp(t, "has paused Rook.* --no-hooks", log())
	require.NotEmpty(t, u.webhooks().Webhooks)
	require.Empty(t, u.run("kubectl get clusterrolebinding rook-clusterset-uninstall-check --ignore-not-found"))
	u.run(labelPause + "-")
}

// runUninstallJob runs the next Job of the Helm hook with its arguments and its rights, because the control plane runs
// no Jobs. The returned function waits for the log.
func (u user) runUninstallJob() (log func() string) {
	ctx, k8s, job := u.t.Context(), u.World.Plane.Client, &batchv1.Job{}
	key := client.ObjectKey{Namespace: controlplane.Namespace, Name: "rook-clusterset-uninstall-check"}
	isNew := func(ctx context.Context) (bool, error) {
		job = &batchv1.Job{}
		err := k8s.Get(ctx, key, job)
		return err == nil && job.Status.StartTime == nil, client.IgnoreNotFound(err)
	}
	var output string
	var running errgroup.Group
	running.Go(func() error {
		if err := wait.PollUntilContextTimeout(ctx, time.Second/5, process.HangTimeout, true, isNew); err != nil {
			return err
		}
		pod := job.Spec.Template.Spec
		account := "--as=system:serviceaccount:" + job.Namespace + ":" + pod.ServiceAccountName
		said, err := u.World.Run(ctx, append(pod.Containers[0].Args, account)...)
		if err != nil {
			return err
		}
		output = said.Out + said.Err
		status := `{"status":{"startTime":%[1]q,"completionTime":%[1]q,"succeeded":1,"conditions":[
			{"type":"SuccessCriteriaMet","status":"True"},{"type":"Complete","status":"True"}]}}`
		if said.Code != 0 {
			status = `{"status":{"startTime":%q,"failed":1,"conditions":[
				{"type":"FailureTarget","status":"True"},{"type":"Failed","status":"True"}]}}`
		}
		return k8s.Status().Patch(ctx, job, mergePatch(fmt.Sprintf(status, time.Now().Format(time.RFC3339))))
	})
	return func() string {
		require.NoError(u.t, running.Wait())
		return strings.Join(strings.Fields(output), " ")
	}
}
