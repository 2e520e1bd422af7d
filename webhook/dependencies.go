package webhook

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// View reads the state of the cluster. It is implemented by *view.View.
type View interface {
	Enabled(ctx context.Context, namespace string) (bool, error)
	EnabledNamespaces(ctx context.Context) ([]string, error)
	Cluster(ctx context.Context, namespace string) (*inventory.Cluster, error)
	Expected(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) (bool, error)
	OperatorNamespace(ctx context.Context, namespace string) (string, error)
	IsOperator(ctx context.Context, account types.NamespacedName) (bool, error)
	Deployment(ctx context.Context, namespace, name string) (*appsv1.Deployment, error)
	LatestMonEndpoints(ctx context.Context, namespace string) (endpoints *corev1.ConfigMap, latest bool, err error)
	RookMemory(ctx context.Context, namespace string) (monlist.RookMemory, error)
	Export(ctx context.Context, namespace, name string) (inventory.Export, error)
	Mons(ctx context.Context, namespace string) (map[string]inventory.Observed, error)
	LatestDaemon(ctx context.Context, daemon rook.Daemon) (inventory.Observed, error)
	InUseBy(ctx context.Context, input inventory.Observed) (string, error)
}

// GlobalRange is the range of this cluster's global IPs. It is implemented by *resolver.Resolver.
type GlobalRange interface {
	IsGlobal(ctx context.Context, namespace string, address netip.Addr) bool
}

// Ensurer does the writes of admission. It is implemented by *exporter.Ensurer.
type Ensurer interface {
	EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error
	StoreEndpoints(ctx context.Context, cluster inventory.Cluster, mons map[string]inventory.Observed) error
	StoreRookMemory(ctx context.Context, cluster inventory.Cluster, before, after monlist.RookMemory) error
}

// isOtherClient returns whether the client is certainly not Rook. For a dry run it returns false, so that any client
// can see the result for Rook. The namespace of the operator comes from labels that other clients can change, so it
// does not decide alone.
func isOtherClient(ctx context.Context, view View, req admission.Request) (bool, error) {
	if isDryRun(req) {
		return false, nil
	}
	ctx, cancel := reading(ctx)
	defer cancel()
	account := rook.ServiceAccount(req.UserInfo.Username)
	operator, err := view.OperatorNamespace(ctx, req.Namespace)
	if err != nil {
		return false, err
	}
	if operator == "" || operator == account.Namespace {
		return false, nil
	}
	isRook, err := view.IsOperator(ctx, account)
	return !isRook, err
}

// isOperator returns whether the client is certainly Rook's operator.
func isOperator(ctx context.Context, view View, req admission.Request) (bool, error) {
	ctx, cancel := reading(ctx)
	defer cancel()
	return view.IsOperator(ctx, rook.ServiceAccount(req.UserInfo.Username))
}

// readTimeout limits the reads for one decision.
const readTimeout = 3 * time.Second

// reading returns the context of such a read. It outlives the client, because the decision is also logged after the
// client has gone.
func reading(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
}

// creationTimeout limits the reads and writes in the API server without which a daemon is not created.
const creationTimeout = 10 * time.Second

// detach returns a context that ends after the limit or at the deadline of the request, but is not cancelled with the
// request. controller-runtime cancels all requests at shutdown, and they are still answered.
func detach(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline {
		limit = min(limit, time.Until(deadline))
	}
	return context.WithTimeout(context.WithoutCancel(ctx), limit)
}

// decode decodes an object of a request. It need not check the version, because the API server converts the object to
// the version in the webhook configuration.
func decode[T any](raw runtime.RawExtension, what string) (*T, error) {
	object := new(T)
	if err := json.Unmarshal(raw.Raw, object); err != nil {
		return nil, fmt.Errorf("decode the %s: %w", what, err)
	}
	return object, nil
}
