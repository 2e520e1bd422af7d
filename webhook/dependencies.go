package webhook

import (
	"context"
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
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

// GlobalRange tells whether an address is one of this cluster's global IPs. It is implemented by *resolver.Resolver.
type GlobalRange interface {
	IsGlobal(ctx context.Context, namespace string, address netip.Addr) bool
}

// Ensurer makes the writes that admission needs. It is implemented by *exporter.Ensurer.
type Ensurer interface {
	EnsureExport(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) error
	StoreEndpoints(ctx context.Context, cluster inventory.Cluster, mons map[string]inventory.Observed) error
	StoreRookMemory(ctx context.Context, cluster inventory.Cluster, before, after monlist.RookMemory) error
	StoreRejection(ctx context.Context, daemon rook.Daemon, message string, now time.Time) error
}

// isOtherClient returns true only if the request certainly doesn't come from Rook. It returns false for a dry run, so
// that anyone can preview what Rook would get.
//
// The operator's namespace is derived from labels that other clients can change, so a different namespace isn't proof
// enough, and the service account is checked as well.
func isOtherClient(ctx context.Context, view View, req admission.Request) (bool, error) {
	if isDryRun(req) {
		return false, nil
	}
	ctx, cancel := readContext(ctx)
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

// isOperator returns true only if the request certainly comes from Rook's operator.
func isOperator(ctx context.Context, view View, req admission.Request) (bool, error) {
	ctx, cancel := readContext(ctx)
	defer cancel()
	return view.IsOperator(ctx, rook.ServiceAccount(req.UserInfo.Username))
}

// readTimeout limits how long the reads for one decision may take.
const readTimeout = 3 * time.Second

// readContext returns a context that expires after readTimeout. It isn't cancelled with the request, so that the
// decision is still made and logged if the client disconnects.
func readContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
}

// creationTimeout limits the calls to the API server that must succeed before a daemon can be created.
const creationTimeout = 10 * time.Second

// detach returns a context that expires after limit or at the request's deadline, but isn't cancelled with the request.
// controller-runtime cancels all requests at shutdown, and we still want to answer them.
func detach(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline {
		limit = min(limit, time.Until(deadline))
	}
	return context.WithTimeout(context.WithoutCancel(ctx), limit)
}
