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
	"github.com/rook-clusterset/rook-clusterset/dr/status"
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
func eventMessage(v VolumeStatus) string {
	needsAttention := slices.Contains([]status.State{status.Unprotected, status.Problem, status.Unknown}, v.State)
	if v.ClaimUID == "" || !needsAttention {
		return ""
	}
	causes := strings.Join(slices.Concat(v.Problems, v.Unknown), "; ")
	return reason.Shorten("This PVC isn't protected: "+causes, maxEventMessage)
}

// notify writes the Events that are new or about to expire. One that fails is tried again in the next round.
func (n *notifier) notify(ctx context.Context, volumes []VolumeStatus, now time.Time) {
	sent := map[types.UID]sentEvent{}
	for _, v := range volumes {
		message := eventMessage(v)
		if message == "" {
			continue
		}
		last := n.sent[v.ClaimUID]
		cause := numbers.ReplaceAllString(message, "")
		if last.cause == cause && now.Sub(last.at) < eventRenewal {
			sent[v.ClaimUID] = last
			continue
		}
		n.log.Warn(message, "pvc", v.Namespace+"/"+v.Claim)
		if err := n.client.Create(ctx, newEvent(v, message, now)); err != nil {
			n.log.Warn("an Event couldn't be written", "error", err)
			continue
		}
		sent[v.ClaimUID] = sentEvent{cause, now}
	}
	n.sent = sent
}

func newEvent(v VolumeStatus, message string, now time.Time) *corev1.Event {
	return &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: v.Namespace, Name: fmt.Sprintf("%s.%x", v.ClaimUID, now.UnixNano()),
		},
		InvolvedObject: corev1.ObjectReference{
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: v.Namespace, Name: v.Claim,
			UID: v.ClaimUID,
		},
		Type: corev1.EventTypeWarning, Reason: eventReason, Message: message, Count: 1,
		Source:         corev1.EventSource{Component: v1alpha1.AgentName},
		FirstTimestamp: metav1.NewTime(now), LastTimestamp: metav1.NewTime(now),
	}
}
