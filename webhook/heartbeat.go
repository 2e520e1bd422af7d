package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"gomodules.xyz/jsonpatch/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

const (
	// heartbeatHook is the name of the heartbeat's webhook, as it appears in the API server's errors.
	heartbeatHook = "heartbeat.rook-clusterset.io"

	// The values of v1alpha1.HeartbeatLabel.
	heartbeatSent     = "sent"
	heartbeatAnswered = "answered"
)

// ErrUnreachable means that the API server handled a heartbeat, but the webhook didn't answer it.
var ErrUnreachable = errors.New("the API server cannot call the webhook")

// SendHeartbeat tests whether the API server can call the webhook, and returns nil if it can. It adds a label to the
// settings ConfigMap in a dry run, and checks that the webhook has changed the label's value. An error other than
// ErrUnreachable says nothing about the webhook.
func SendHeartbeat(ctx context.Context, c client.Writer, namespace string) error {
	settings := &corev1.ConfigMap{Namespace: namespace, Name: v1alpha1.SettingsName}
	patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%q}}}`, v1alpha1.HeartbeatLabel, heartbeatSent)
	err := c.Patch(ctx, settings, client.RawPatch(types.MergePatchType, patch), client.DryRunAll)
	switch {
	case err != nil && strings.Contains(err.Error(), heartbeatHook):
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	case err != nil:
		return fmt.Errorf("label ConfigMap %s/%s in a dry run: %w", namespace, v1alpha1.SettingsName, err)
	case settings.Labels[v1alpha1.HeartbeatLabel] != heartbeatAnswered:
		return fmt.Errorf("%w: it accepted a dry run without a call of %s, so MutatingWebhookConfiguration %s is "+
			"missing or was changed", ErrUnreachable, heartbeatHook, v1alpha1.Name)
	}
	return nil
}

// answerHeartbeats returns the handler for HeartbeatPath. It closes the connection after each response. An established
// connection would keep working, and so hide problems that prevent new ones, such as a NetworkPolicy, a Service without
// endpoints or an expired certificate.
func answerHeartbeats() http.Handler {
	answer := &admission.Webhook{
		Handler: admission.HandlerFunc(func(context.Context, admission.Request) admission.Response {
			path := "/metadata/labels/" + strings.ReplaceAll(v1alpha1.HeartbeatLabel, "/", "~1")
			return admission.Patched("", jsonpatch.NewOperation("replace", path, heartbeatAnswered))
		}),
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Connection", "close")
		answer.ServeHTTP(w, r)
	})
}
