package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"gomodules.xyz/jsonpatch/v2"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// answer is a handler's decision on one request, before it is turned into an admission response.
type answer struct {
	code reason.Code
	// message says why the request is denied, or has the details of a warning. See also clientMessage.
	message string
	refuse  bool
	// mon is the ID of the new mon for whose sake a write of the mon endpoints is denied.
	mon string
	// exists is true if the daemon already has a Deployment.
	exists bool
	// patch is a JSON patch, or empty if the object doesn't change.
	patch []byte
	held  time.Duration
	// fault is the internal error behind the codes InternalFault and APIServerSilent. It goes to the log, while the
	// client sees it in message.
	fault error
}

// action returns what was done with the request, as the log and the metrics name it.
func (a answer) action() string {
	switch {
	case a.refuse:
		return actionRefused
	case len(a.patch) > 0:
		return actionPatched
	default:
		return actionAllowed
	}
}

// clientMessage returns the message as the client and the log get it. A denial ends with the reassurance that Rook will
// retry, except for that of the first mon, whose message already explains what Rook does next.
func (a answer) clientMessage() string {
	if a.refuse && a.code != reason.FirstMonStored {
		return a.message + "; Rook will retry"
	}
	return a.message
}

// respond logs and counts an answer, and converts it into an admission response.
func respond(ctx context.Context, m *metrics, object string, req admission.Request, a answer) admission.Response {
	a.message = quoted(a.message)
	// Don't count dry runs. They never block Rook, and the check command sends one that it expects to be denied.
	if !isDryRun(req) {
		m.admissions.WithLabelValues(object, a.action(), string(a.code)).Inc()
	}
	log := logf.FromContext(ctx).WithValues("action", a.action(), "reason", a.code, "operation", req.Operation,
		"dryRun", isDryRun(req))
	if a.held > 0 {
		log = log.WithValues("held", a.held.Round(time.Millisecond).String())
	}
	if a.message != "" {
		log = log.WithValues("detail", a.clientMessage())
	}
	switch {
	case a.fault != nil:
		log.Error(errors.New(quoted(a.fault.Error())), "Decided after an internal error")
	case a.code == reason.AlreadyRight:
		// Rook rewrites all of its objects in every reconcile, and most of them need no change.
		log.V(1).Info("Decided")
	default:
		log.Info("Decided")
	}

	response := admission.Allowed("")
	switch {
	case a.refuse:
		response = admission.Denied(a.clientMessage())
		if after := a.code.RetryAfter(); after > 0 {
			// client-go, which Rook uses, retries a 503 with a retry delay, and another pod may handle the retry.
			response.Result.Code = http.StatusServiceUnavailable
			response.Result.Reason = metav1.StatusReasonServiceUnavailable
			response.Result.Details = &metav1.StatusDetails{RetryAfterSeconds: after}
		}
	case a.code.Is(reason.WarnsWriter):
		response = admission.Allowed("").WithWarnings(warning(req, a))
	}
	if len(a.patch) > 0 {
		response.Patch = a.patch
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
	}
	response.AuditAnnotations = map[string]string{"reason": string(a.code)}
	return response
}

// maxMessage limits a message in the log and in a response.
const maxMessage = 2 * reason.MaxDetail

// quoted prepares a message for the log and the client, because it can repeat any part of the request.
func quoted(message string) string {
	return reason.Shorten(reason.Foreign(reason.Shorten(message, maxMessage)), maxMessage)
}

func warning(req admission.Request, a answer) string {
	text := fmt.Sprintf("rook-clusterset: %s %s/%s %s", req.Kind.Kind, req.Namespace, req.Name, a.code.Sentence())
	if a.message != "" {
		text += ": " + a.message
	}
	return text
}

func isDryRun(req admission.Request) bool {
	return req.DryRun != nil && *req.DryRun
}

// objectPatch returns the JSON patch that turns before into after, which must differ. It compares the two encoded Go
// values rather than the raw request, so that the patch doesn't remove fields that our Go types don't know.
func objectPatch(before, after any) ([]byte, error) {
	was, errBefore := json.Marshal(before)
	is, errAfter := json.Marshal(after)
	operations, err := jsonpatch.CreatePatch(was, is)
	if err = errors.Join(errBefore, errAfter, err); err != nil {
		return nil, fmt.Errorf("compare the corrected object with the object as it came: %w", err)
	}
	return json.Marshal(operations)
}
