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
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// The reasons of the Events.
	notProtectedReason = "NotProtected"
	noPointsReason     = "RecoveryPointsNotTaken"
	deletedEarlyReason = "RecoveryPointsDeletedEarly"
	differsReason      = "StandbyDiffers"
	// eventRenewal is the time after which an Event is repeated, because the API server deletes it after an hour.
	eventRenewal = 50 * time.Minute
	// maxEventMessage is the length in bytes that the API server accepts, with room for an ellipsis.
	maxEventMessage = 1000
)

// notifier gives each PVC that isn't protected, or doesn't get its recovery points, an Event with the remedy.
type notifier struct {
	client client.Client
	log    *slog.Logger
	// sent has the last Event about each problem that still exists.
	sent map[eventKey]sentEvent
}

type eventKey struct {
	claim  types.UID
	reason string
}

type sentEvent struct {
	// cause is the message without its numbers, which can change in every round.
	cause string
	at    time.Time
}

var numbers = regexp.MustCompile(`[0-9.]+`)

// notice is the content of an Event.
type notice struct{ reason, message string }

// noticesFor returns the Events that a volume needs.
func noticesFor(v VolumeStatus) []notice {
	if v.ClaimUID == "" {
		return nil
	}
	var notices []notice
	if slices.Contains([]status.State{status.Unprotected, status.Problem, status.Unknown}, v.State) {
		causes := strings.Join(slices.Concat(v.Problems, v.Unknown), "; ")
		if slices.Contains(v.Warnings, volume.OptOutAdvice) {
			causes += "; " + volume.OptOutAdvice
		}
		notices = append(notices, notice{notProtectedReason, "This PVC isn't protected: " + causes})
	}
	if err := v.Points.Problem; err != nil {
		notices = append(notices, notice{noPointsReason, "This PVC isn't getting recovery points: " + err.Error()})
	}
	if deletion := v.Points.DeletedEarly; deletion != nil {
		notices = append(notices, notice{deletedEarlyReason, "This PVC has lost recovery points: " + deletion.String()})
	}
	if len(v.Differences) > 0 {
		notices = append(notices,
			notice{differsReason, "This standby PVC isn't up to date: " + strings.Join(v.Differences, "; ")})
	}
	return notices
}

// notify writes the Events that are new or about to expire. One that fails is tried again in the next round.
func (n *notifier) notify(ctx context.Context, volumes []VolumeStatus, now time.Time) {
	sent := map[eventKey]sentEvent{}
	for _, v := range volumes {
		for _, content := range noticesFor(v) {
			key := eventKey{v.ClaimUID, content.reason}
			last := n.sent[key]
			cause := numbers.ReplaceAllString(content.message, "")
			if last.cause == cause && now.Sub(last.at) < eventRenewal {
				sent[key] = last
				continue
			}
			event := newEvent(v, content, now)
			n.log.Warn(event.Message, "pvc", v.Namespace+"/"+v.Claim)
			if err := n.client.Create(ctx, event); err != nil {
				n.log.Warn("an Event couldn't be written", "error", err)
				continue
			}
			sent[key] = sentEvent{cause, now}
		}
	}
	n.sent = sent
}

func newEvent(v VolumeStatus, content notice, now time.Time) *corev1.Event {
	return &corev1.Event{
		Namespace: v.Namespace,
		Name:      fmt.Sprintf("%s.%s.%x", v.ClaimUID, strings.ToLower(content.reason), now.UnixNano()),
		InvolvedObject: corev1.ObjectReference{
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: v.Namespace, Name: v.Claim,
			UID: v.ClaimUID,
		},
		Type: corev1.EventTypeWarning, Reason: content.reason, Count: 1,
		Message:        reason.Shorten(reason.Foreign(content.message), maxEventMessage),
		Source:         corev1.EventSource{Component: v1alpha1.AgentName},
		FirstTimestamp: metav1.NewTime(now), LastTimestamp: metav1.NewTime(now),
	}
}
