package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	admissionv1 "k8s.io/api/admission/v1"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

type decider interface {
	decide(ctx context.Context, req admission.Request) (answer, error)
}

// handler does what is the same for all paths: it ignores requests of disabled namespaces, and handles internal errors.
type handler struct {
	decider
	// object is the name of the path in the metrics.
	object  string
	view    View
	metrics *metrics
}

func (h handler) Handle(ctx context.Context, req admission.Request) admission.Response {
	a, err := h.attempt(ctx, req)
	if err != nil {
		a = failed(req, a, err)
	}
	return respond(ctx, h.metrics, h.object, req, a)
}

// attempt decides on the request. It returns a panic as an error, because the library would refuse the request.
func (h handler) attempt(ctx context.Context, req admission.Request) (a answer, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = panicked(ctx, req, cause)
		}
	}()
	if req.SubResource != "" || (req.Operation != admissionv1.Create && req.Operation != admissionv1.Update) {
		return answer{code: reason.AlreadyRight}, nil
	}
	reads, cancel := reading(ctx)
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

// failed returns the answer to a request that could not be decided on. Only the creation of a daemon is refused,
// because a mon would store a wrong address. An updated daemon keeps its address. Everything else can be corrected
// later.
func failed(req admission.Request, a answer, err error) answer {
	_, _, isDaemon := rook.ParseName(req.Name)
	a.refuse = req.Kind.Kind == "Deployment" && req.Operation == admissionv1.Create && isDaemon && !a.exists
	a.code = reason.InternalFault
	a.message = err.Error()
	a.fault = err
	a.patch = keptAddress(req)
	if a.refuse {
		a.code = faultCode(err)
		a.message = fmt.Sprintf("%s %s/%s %s (%v); Rook will retry",
			req.Kind.Kind, req.Namespace, req.Name, a.code.Sentence(), err)
	}
	return a
}

// faultCode returns the reason for a request that is refused after an internal error.
func faultCode(fault error) reason.Code {
	if _, isDenied := errors.AsType[*inventory.Denial](fault); isDenied {
		return reason.WriteDenied
	}
	if errors.Is(fault, context.DeadlineExceeded) {
		return reason.APIServerSilent
	}
	return reason.InternalFault
}

// panicked logs the stack of a panic and returns it as an error. For a Secret it omits the value, which can be a part
// of the Secret.
func panicked(ctx context.Context, req admission.Request, cause any) error {
	err := fmt.Errorf("panic: %v", cause)
	if req.Kind.Kind == secretKind {
		err = fmt.Errorf("panic: a value of type %T", cause)
	}
	logf.FromContext(ctx).Error(err, "Recovered from a panic", "stack", string(debug.Stack()))
	return err
}

// Handlers are the handlers of all paths, without the HTTP server.
type Handlers struct {
	byPath  map[string]handler
	holds   *holds
	changes *signals
	sources []kube.Kind
}

// NewHandlers returns the handlers of all paths.
func NewHandlers(view View, ensurer Ensurer, global GlobalRange, opts Options) *Handlers {
	m, changes := registeredMetrics(), newSignals()
	h := &Handlers{
		byPath: map[string]handler{}, holds: newHolds(opts, changes, m), changes: changes, sources: opts.Sources,
	}
	for path, d := range newDeciders(view, ensurer, global, h.holds, opts.Image) {
		h.byPath[path] = handler{decider: d, object: objectOf(path), view: view, metrics: m}
	}
	return h
}

// Handle answers a request of a path.
func (h *Handlers) Handle(ctx context.Context, path string, req admission.Request) admission.Response {
	to, known := h.byPath[path]
	if !known {
		return admission.Errored(http.StatusNotFound, fmt.Errorf("path %s has no handler", path))
	}
	return to.Handle(ctx, req)
}
