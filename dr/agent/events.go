package agent

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

const (
	eventReason = "NotProtected"
	// eventRenewal is the time after which an Event is repeated, because the API server deletes it after an hour.
	eventRenewal = 50 * time.Minute
	// maxEventMessage is the length in bytes that the API server accepts, with room for an ellipsis.
	maxEventMessage = 1000
)

// notifier gives each PVC that isn't protected an Event with the remedy.
type notifier struct {
	client client.Client
	log    *slog.Logger
	// sent has the last Event of each PVC that isn't protected.
	sent map[types.UID]sentEvent
}

type sentEvent struct {
	// cause is the message without its numbers, which can change in every round.
	cause string
	at    time.Time
}

var numbers = regexp.MustCompile(`[0-9.]+`)

// eventMessage returns "" for a volume that needs no Event.
func eventMessage(status volume.AgentStatus) string {
	if status.ClaimUID == "" || !slices.Contains([]volume.State{volume.Unprotected, volume.Problem, volume.Unknown},
		status.State) {
		return ""
	}
	causes := strings.Join(slices.Concat(status.Problems, status.Unknown), "; ")
	return reason.Shorten("This PVC isn't protected: "+causes, maxEventMessage)
}

// notify writes the Events that are new or about to expire. One that fails is tried again in the next round.
func (n *notifier) notify(ctx context.Context, volumes []volume.AgentStatus, now time.Time) {
	sent := map[types.UID]sentEvent{}
	for _, status := range volumes {
		message := eventMessage(status)
		if message == "" {
			continue
		}
		last, cause := n.sent[status.ClaimUID], numbers.ReplaceAllString(message, "")
		if last.cause == cause && now.Sub(last.at) < eventRenewal {
			sent[status.ClaimUID] = last
			continue
		}
		n.log.Warn(message, "pvc", status.Namespace+"/"+status.Claim)
		if err := n.client.Create(ctx, newEvent(status, message, now)); err != nil {
			n.log.Warn("an Event couldn't be written", "error", err)
			continue
		}
		sent[status.ClaimUID] = sentEvent{cause, now}
	}
	n.sent = sent
}

func newEvent(status volume.AgentStatus, message string, now time.Time) *corev1.Event {
	return &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: status.Namespace, Name: fmt.Sprintf("%s.%x", status.ClaimUID, now.UnixNano()),
		},
		InvolvedObject: corev1.ObjectReference{
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: status.Namespace, Name: status.Claim,
			UID: status.ClaimUID,
		},
		Type: corev1.EventTypeWarning, Reason: eventReason, Message: message, Count: 1,
		Source:         corev1.EventSource{Component: v1alpha1.AgentName},
		FirstTimestamp: metav1.NewTime(now), LastTimestamp: metav1.NewTime(now),
	}
}
