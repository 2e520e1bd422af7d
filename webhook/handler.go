package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/utils/clock"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// decider makes the admission decision for one path.
type decider interface {
	decide(ctx context.Context, req admission.Request) (answer, error)
}

// handler wraps a decider with what all paths have in common. It lets requests in disabled namespaces pass unchanged,
// and turns internal errors into responses.
type handler struct {
	decider
	// object is the value of the "object" label in this path's metrics.
	object  string
	view    View
	ensurer Ensurer
	metrics *metrics
	clock   clock.Clock
}

func (h handler) Handle(ctx context.Context, req admission.Request) admission.Response {
	a, err := h.decideOrRecover(ctx, req)
	if err != nil {
		a = answerAfterError(req, a, err)
	}
	if a.refuse && !isDryRun(req) {
		if err := h.storeRejection(ctx, req, a); err != nil {
			logf.FromContext(ctx).Error(err, "Failed to store that a write was rejected")
		}
	}
	return respond(ctx, h.metrics, h.object, req, a)
}

// storeRejection stores a denial if it keeps Rook from creating a daemon, so that the cluster doesn't count as healthy.
func (h handler) storeRejection(ctx context.Context, req admission.Request, a answer) error {
	daemon := rook.Daemon{Type: rook.Mon, ID: a.mon, Namespace: req.Namespace}
	if a.mon == "" {
		var isDaemon bool
		if daemon.Type, daemon.ID, isDaemon = rook.ParseName(req.Name); !isDaemon {
			return nil
		}
	}
	ctx, cancel := detach(ctx, readTimeout)
	defer cancel()
	isRook, err := h.view.IsOperator(ctx, rook.ServiceAccount(req.UserInfo.Username))
	if err != nil {
		return err
	}
	if !isRook {
		return nil
	}
	message := a.message
	if a.fault != nil {
		// The text of an internal error can quote the request, which any client can forge.
		message = daemon.String() + " " + a.code.Sentence()
	}
	return h.ensurer.StoreRejection(ctx, daemon, message, h.clock.Now())
}

// decideOrRecover runs the decider and converts a panic into an error. If controller-runtime recovered the panic
// instead, it would deny the request.
func (h handler) decideOrRecover(ctx context.Context, req admission.Request) (a answer, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = panicError(ctx, req, cause)
		}
	}()
	isCreateOrUpdate := req.Operation == admissionv1.Create || req.Operation == admissionv1.Update
	if req.SubResource != "" || !isCreateOrUpdate {
		return answer{code: reason.AlreadyRight}, nil
	}
	reads, cancel := readContext(ctx)
	defer cancel()
	enabled, err := h.view.Enabled(reads, req.Namespace)
	if err != nil {
		return answer{}, err
	}
	if !enabled {
		return answer{code: reason.NamespaceNotEnabled}, nil
	}
	return h.decide(ctx, req)
}

// answerAfterError returns the answer to a request that couldn't be decided because of an internal error. It only
// denies the creation of a daemon, because a mon would store a wrong address permanently. An updated daemon keeps its
// current address, and all other writes are allowed because they can be corrected later.
func answerAfterError(req admission.Request, a answer, err error) answer {
	_, _, isDaemon := rook.ParseName(req.Name)
	a.refuse = req.Kind.Kind == "Deployment" && req.Operation == admissionv1.Create && isDaemon && !a.exists
	a.code = reason.InternalFault
	a.message = err.Error()
	a.fault = err
	a.patch = keepAddressPatch(req)
	if a.refuse {
		a.code = faultCode(err)
		a.message = fmt.Sprintf("%s %s/%s %s (%v)",
			req.Kind.Kind, req.Namespace, req.Name, a.code.Sentence(), err)
	}
	return a
}

// faultCode returns the reason to report for a request that is denied because of an internal error.
func faultCode(fault error) reason.Code {
	if _, isDenied := errors.AsType[*inventory.Denial](fault); isDenied {
		return reason.WriteDenied
	}
	if errors.Is(fault, context.DeadlineExceeded) {
		return reason.APIServerSilent
	}
	return reason.InternalFault
}

// panicError logs the stack trace of a panic and returns the panic as an error. For a Secret it leaves out the panic's
// value, which could contain some of the Secret's data.
func panicError(ctx context.Context, req admission.Request, cause any) error {
	err := fmt.Errorf("panic: %v", cause)
	if req.Kind.Kind == secretKind {
		err = fmt.Errorf("panic: a value of type %T", cause)
	}
	logf.FromContext(ctx).Error(err, "Recovered from a panic", "stack", string(debug.Stack()))
	return err
}

// Handlers holds the handlers for all paths. It can be used without an HTTP server.
type Handlers struct {
	byPath  map[string]handler
	holds   *holds
	changes *signals
	sources []kube.Kind
}

// NewHandlers creates a handler for each path that admits Rook's objects.
func NewHandlers(view View, ensurer Ensurer, global GlobalRange, opts Options) *Handlers {
	m := registeredMetrics()
	changes := newSignals()
	h := &Handlers{
		byPath: map[string]handler{}, holds: newHolds(opts, changes, m), changes: changes, sources: opts.Sources,
	}
	for path, d := range newDeciders(view, ensurer, global, h.holds, opts.Image) {
		h.byPath[path] = handler{
			decider: d, object: objectOf(path), view: view, ensurer: ensurer, metrics: m, clock: h.holds.clock,
		}
	}
	return h
}

// Handle answers an admission request that was sent to the given path.
func (h *Handlers) Handle(ctx context.Context, path string, req admission.Request) admission.Response {
	to, known := h.byPath[path]
	if !known {
		return admission.Errored(http.StatusNotFound, fmt.Errorf("path %s has no handler", path))
	}
	return to.Handle(ctx, req)
}
