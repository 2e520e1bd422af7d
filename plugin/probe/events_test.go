package probe

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"

	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestPodThatDoesNotStartIsExplained(t *testing.T) {
	event := func(second int64, kind, why, message string) corev1.Event {
		return corev1.Event{Type: kind, Reason: why, Message: message, LastTimestamp: metav1.Unix(second, 0)}
	}
	unscheduled := corev1.Event{
		Type: "Warning", Reason: "FailedScheduling", Message: "0/3 nodes are available",
		EventTime: metav1.NewMicroTime(time.Unix(1, 0)),
	}
	sandbox := event(3, "Warning", "FailedCreatePodSandBox", "no IP addresses available")
	backOff := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}
	for name, c := range map[string]struct {
		node    string
		pod     *corev1.Pod
		events  []corev1.Event
		listErr error
		ending  string
	}{
		"no node fits": {
			"", podIn(corev1.PodPending),
			[]corev1.Event{unscheduled},
			nil, "The Event FailedScheduling says: 0/3 nodes are available",
		},
		"the image can't be pulled": {
			"n1", podIn(corev1.PodPending, backOff),
			[]corev1.Event{
				event(2, "Warning", "Failed", "Failed to pull image: 401 Unauthorized"),
				event(3, "Warning", "Failed", "Error: ErrImagePull"),
				event(4, "Normal", "BackOff", "Back-off pulling image"),
				event(4, "Warning", "Failed", "Error: ImagePullBackOff"),
			},
			nil, "The Event Failed says: Failed to pull image: 401 Unauthorized",
		},
		"the sandbox can't be created": {
			"n1", podIn(corev1.PodPending),
			[]corev1.Event{sandbox, event(2, "Warning", "NetworkNotReady", "network is not ready")},
			nil, "The Event FailedCreatePodSandBox says: no IP addresses available",
		},
		"the pull is slow after a wait for a node": {
			"n1", podIn(corev1.PodPending),
			[]corev1.Event{unscheduled, event(2, "Normal", "Pulling", "Pulling image")},
			nil, "The Event Pulling says: Pulling image",
		},
		"the pod has started after all": {
			"n1", podIn(corev1.PodRunning), []corev1.Event{sandbox}, nil, "(its phase is Running)",
		},
		"there is no Event": {"n1", podIn(corev1.PodPending), nil, nil, "(its phase is Pending)"},
		"the user can't list Events": {
			"n1", podIn(corev1.PodPending), nil, errors.New("forbidden"), "Its Events couldn't be read: forbidden",
		},
	} {
		t.Run(name, func(t *testing.T) {
			core := newFakeCore()
			core.PrependReactor("list", "events", func(clienttesting.Action) (bool, runtime.Object, error) {
				return true, &corev1.EventList{Items: c.events}, c.listErr
			})
			pod := probePod("rook-ceph", "rook-clusterset-probe-x", "i", nil, time.Minute)
			pod.Spec.NodeName, pod.Status = c.node, c.pod.Status
			_, err := outputOf(t.Context(), core, pod, time.Millisecond)
			require.Error(t, err)
			require.True(t, strings.HasSuffix(err.Error(), c.ending), err)
		})
	}
}

func TestRejectedPodIsExplainedAndNotDeleted(t *testing.T) {
	pods := corev1.Resource("pods")
	for text, denial := range map[string]error{
		"exceeded quota":       apierrors.NewForbidden(pods, "p", errors.New("exceeded quota: pods")),
		"violates PodSecurity": apierrors.NewForbidden(pods, "p", errors.New(`violates PodSecurity "baseline:latest"`)),
		"already exists":       apierrors.NewAlreadyExists(pods, "p"),
	} {
		t.Run(text, func(t *testing.T) {
			core := newFakeCore()
			core.PrependReactor("create", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
				return true, nil, denial
			})
			_, err := outputOf(t.Context(), core, probePod("rook-ceph", "p", "i", nil, time.Minute), time.Minute)
			require.ErrorContains(t, err, text)
			require.Len(t, core.Actions(), 1)
		})
	}
}

func TestEachCauseIsPrintedOnce(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, printFindings(&out, []cephprobe.Finding{
		cephprobe.NotProbed("n1", errors.New("pod rook-clusterset-probe-aaaaa is forbidden")),
		cephprobe.NotProbed("n2", errors.New("the node is not Ready")),
		cephprobe.NotProbed("n3", errors.New("pod rook-clusterset-probe-bbbbb is forbidden")),
	}, &output.Flags{}))
	require.Equal(t, 1, strings.Count(out.String(), "forbidden"), out.String())
	require.Contains(t, out.String(), "not Ready")
}
