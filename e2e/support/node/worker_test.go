package node_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// peer is a pod with a Service, on a given node. It answers each connection with the address of the client.
const peer = `
apiVersion: v1
kind: Pod
metadata: {name: %[1]s, labels: {app: %[1]s}}
spec:
  nodeName: %[1]s
  containers: [{name: server, image: %q, command: %s}]
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s}
spec: {selector: {app: %[1]s}, ports: [{port: 7000}]}
`

// member is a node, with the commands of a server and of a client for the image that it has.
type member struct{ name, image, server, client string }

func withPython(name string) member {
	return member{
		name: name, image: node.CephImage, client: "timeout 10 bash -c 'cat </dev/tcp/%s/7000'",
		server: `[python3, -c, "import socket\ns = socket.create_server(('', 7000))\nwhile True:\n` +
			` c, a = s.accept(); c.send(a[0].encode()); c.close()"]`,
	}
}

func withBusybox(name string) member {
	return member{
		name: name, image: assets.BusyboxImage, client: "nc -w 10 %s 7000",
		server: `[nc, -ll, -p, "7000", -e, sh, -c, "netstat -tn | grep :7000.*ESTABLISHED"]`,
	}
}

func TestPodsOfAllKindsOfNodesReachEachOther(t *testing.T) {
	ctx, dir, programs := t.Context(), dirOf(nodeName), programs(t)
	ceph, err := assets.Ceph(ctx)
	require.NoError(t, err)
	first, err := node.Start(ctx, node.Options{
		Name: nodeName, Dir: dir, Programs: programs, Images: []string{filepath.Join(ceph, "ceph.tar")},
	})
	require.NoError(t, err)
	t.Cleanup(func() {
		require.NoError(t, first.Stop())
		require.Empty(t, node.Leftovers(dir, nodeName))
		require.NoFileExists(t, "/run/netns/"+nodeName+"-worker1")
	})

	began := time.Now()
	worker, err := first.AddWorker(ctx)
	require.NoError(t, err)
	t.Logf("the worker has imported its images and is Ready after %s", time.Since(began).Round(time.Second))
	_, err = worker.AddWorker(ctx)
	require.ErrorContains(t, err, "add further workers to "+nodeName)

	_, err = exec.LookPath("qemu-system-x86_64")
	require.NoError(t, err, "make e2e-controls installs QEMU")
	_, err = assets.Guest(ctx)
	require.NoError(t, err)
	began = time.Now()
	guest, err := first.AddGuest(ctx, node.GuestOptions{Files: []string{"worker_test.go"}})
	require.NoError(t, err)
	t.Logf("the guest is Ready after %s", time.Since(began).Round(time.Second))
	out, err := guest.Run(ctx, "ls /sys/bus/rbd >/dev/null\nhead -n 1 "+node.GuestDir+"/worker_test.go")
	require.NoError(t, err)
	require.Equal(t, "package node_test", out)
	_, err = guest.Run(ctx, "echo why; false; echo too far")
	require.ErrorContains(t, err, "exit code 1: why")
	require.NotContains(t, err.Error(), "too far")

	checkPodNetwork(t, first, withPython(first.Name), withPython(worker.Name), withBusybox(guest.Name))
}

// checkPodNetwork asserts that each pod reaches the others through their Services, and that they see its pod IP.
func checkPodNetwork(t *testing.T, n *node.Node, members ...member) {
	t.Helper()
	for _, m := range members {
		_, err := n.Kubectl(t.Context(), fmt.Appendf(nil, peer, m.name, m.image, m.server), "apply", "-f", "-")
		require.NoError(t, err)
	}
	_, err := n.Kubectl(t.Context(), nil, "wait", "--for=condition=Ready", "pods", "--all",
		"--timeout="+process.HangTimeout.String())
	require.NoError(t, err)
	for _, from := range members {
		var pod corev1.Pod
		require.NoError(t, n.Client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: from.name}, &pod))
		for _, to := range members {
			if from == to {
				continue
			}
			var service corev1.Service
			key := client.ObjectKey{Namespace: "default", Name: to.name}
			require.NoError(t, n.Client.Get(t.Context(), key, &service))
			what := fmt.Sprintf("%s sees %s as its client", to.name, from.name)
			require.NoError(t, process.Await(t.Context(), time.Second, what, func() error { return nil },
				func(ctx context.Context) error {
					out, err := n.Exec(ctx, "default", from.name, "", nil, "sh", "-c",
						fmt.Sprintf(from.client, service.Spec.ClusterIP))
					if err == nil && !strings.Contains(out, pod.Status.PodIP) {
						err = fmt.Errorf("it sees %q instead of %s", out, pod.Status.PodIP)
					}
					return err
				}))
		}
	}
}
