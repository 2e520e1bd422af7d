package probe

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
)

func podIn(phase corev1.PodPhase, states ...corev1.ContainerState) *corev1.Pod {
	pod := &corev1.Pod{Status: corev1.PodStatus{Phase: phase}}
	for _, state := range states {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{State: state})
	}
	return pod
}

func TestProgressOfAPodIsReported(t *testing.T) {
	waits := func(why, message string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: why, Message: message}}
	}
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}}
	cannotStart := corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{ExitCode: 128, Reason: "StartError", Message: "exec format error"},
	}
	unschedulable := podIn(corev1.PodPending)
	unschedulable.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes are available"},
	}
	late := podIn(corev1.PodFailed, ended)
	late.Status.Reason, late.Status.Message = "DeadlineExceeded",
		"Pod was active on the node longer than the specified deadline"
	for name, c := range map[string]struct {
		pod     *corev1.Pod
		ended   bool
		waiting string
		err     string
	}{
		"the pod is new":       {podIn(corev1.PodPending), false, "its phase is Pending", ""},
		"no node is available": {unschedulable, false, "0/3 nodes are available", ""},
		"the image is being pulled": {
			podIn(corev1.PodPending, waits("ContainerCreating", "")), false, "ContainerCreating", "",
		},
		"the first pull of the image has failed": {
			podIn(corev1.PodPending, waits("ErrImagePull", "timeout")), false, "ErrImagePull: timeout", "",
		},
		"the image cannot be pulled": {
			podIn(corev1.PodPending, waits("ImagePullBackOff", "not found")), false, "ImagePullBackOff: not found",
			"Specify another image",
		},
		"the image is for another CPU": {podIn(corev1.PodFailed, cannotStart), false, "", "exec format error"},
		"the pod runs": {
			podIn(corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}), false,
			"its phase is Running", "",
		},
		"the probe has found a failure":     {podIn(corev1.PodFailed, ended), true, "", ""},
		"the pod has exceeded its deadline": {late, false, "", "longer than the specified deadline"},
		"the pod was evicted":               {podIn(corev1.PodFailed), false, "", "no reason was reported"},
	} {
		t.Run(name, func(t *testing.T) {
			isEnded, waiting, err := progressOf(c.pod)
			require.Equal(t, c.ended, isEnded)
			require.Equal(t, c.waiting, waiting)
			if c.err == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.err)
			}
		})
	}
}

func TestPodIsAlwaysDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		interrupt bool
		timeout   time.Duration
		refuse    error
		says      string
	}{
		"the command is interrupted": {interrupt: true, timeout: time.Minute, says: "context canceled"},
		"the pod takes too long": {
			timeout: 10 * time.Millisecond, says: "didn't finish within 10ms (its phase is Pending)",
		},
		"the result of the creation is unknown": {
			timeout: time.Minute, refuse: errors.New("connection reset"), says: "connection reset",
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			core := newFakeCore()
			core.PrependReactor("create", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
				pod, _ := action.(clienttesting.CreateAction).GetObject().(*corev1.Pod)
				pod.Status.Phase = corev1.PodPending
				require.NoError(t, core.stored.Add(pod))
				if c.interrupt {
					interrupt()
				}
				return true, pod, c.refuse
			})
			_, err := outputOf(ctx, core, probePod("rook-ceph", "rook-clusterset-probe-x", "i", nil, time.Minute),
				c.timeout)
			require.ErrorContains(t, err, c.says)
			remaining, err := core.Pods("").List(t.Context(), metav1.ListOptions{})
			require.NoError(t, err)
			require.Empty(t, remaining.Items)
		})
	}
}

// The fake client ignores the context of a request, so this test needs a server.
func TestPodIsDeletedAfterAnInterrupt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	var deleted atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		interrupt()
		deleted.Store(r.Method == http.MethodDelete)
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"apiVersion":"v1","kind":"Pod"}`))
	}))
	t.Cleanup(server.Close)
	core, err := typedcorev1.NewForConfig(&rest.Config{Host: server.URL})
	require.NoError(t, err)
	_, err = outputOf(ctx, core, probePod("rook-ceph", "rook-clusterset-probe-x", "i", nil, time.Minute),
		time.Minute)
	require.ErrorIs(t, err, context.Canceled)
	require.True(t, deleted.Load())
}

func TestPodThatCannotBeDeletedIsReported(t *testing.T) {
	core := newFakeCore()
	core.PrependReactor("delete", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, errors.New("connection refused")
	})
	_, err := outputOf(t.Context(), core, probePod("rook-ceph", "rook-clusterset-probe-x", "i", nil, time.Minute),
		time.Millisecond)
	require.ErrorContains(t, err, "kubectl -n rook-ceph delete pod rook-clusterset-probe-x")
}

func TestPodHasTheImageOfTheManager(t *testing.T) {
	installed := &appsv1.Deployment{
		Namespace: "rook-clusterset", Name: "rook-clusterset",
	}
	installed.Spec.Template.Spec.Containers = []corev1.Container{
		{Name: "istio-proxy", Image: "sidecar"}, {Name: "manager", Image: "registry.example/rook-clusterset:v9"},
	}
	require.Equal(t, "registry.example/rook-clusterset:v9", manager.InstalledImage(installed, "v1"))
	require.Equal(t, "ghcr.io/rook-clusterset/rook-clusterset:v1", manager.InstalledImage(&appsv1.Deployment{}, "v1"))
}

func TestResultIsFoundInALogWithErrors(t *testing.T) {
	const result, failed = "[\n    {\n        \"verdict\": \"refused\"\n    }\n]\n",
		"error: 1 of 1 connections failed\n"
	for name, log := range map[string]string{
		"no error":            result,
		"the error follows":   result + failed,
		"the error is first":  failed + result,
		"the error is within": result[:8] + failed + result[8:],

		"a library warns about a slow start": "[controller-runtime] log.SetLogger(...) was never called\n" + result,
	} {
		t.Run(name, func(t *testing.T) { require.JSONEq(t, result, string(onlyJSON([]byte(log)))) })
	}
}
