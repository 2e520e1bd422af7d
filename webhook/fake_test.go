package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	rookNamespace     = "rook-ceph"
	operatorNamespace = "rook-operator"
)

var errCacheNotReady = errors.New("the cache is not started, can not read objects")

// fakeCluster is the cluster that admission reads and writes. A test can change it while requests are held.
type fakeCluster struct {
	mu          sync.Mutex
	enabled     map[string]bool
	cluster     *inventory.Cluster
	deployments map[string]*appsv1.Deployment
	exports     map[string]inventory.Export
	mons        map[string]inventory.Observed
	// otherEndpoints are the mon endpoints of another CephCluster, in the namespace of the operator.
	otherEndpoints *corev1.ConfigMap
	// latest are daemons whose state in the API server differs from the cache.
	latest map[string]inventory.Observed
	// inUseBy is the other daemon that advertises an address.
	inUseBy map[netip.Addr]string
	// globalCIDR is the range of global IPs, and invalid if it is unknown.
	globalCIDR netip.Prefix
	// endpoints are the mon endpoints in the cache, and liveEndpoints those in the API server if they differ.
	endpoints     *corev1.ConfigMap
	liveEndpoints *corev1.ConfigMap
	// rookMemory is the stored state of the memory of Rook's operator.
	rookMemory monlist.RookMemory
	// endpointsReads has the namespace of each read of the mon endpoints from the API server.
	endpointsReads []string
	// operatorReads counts the searches for Rook's operator in the API server.
	operatorReads int
	// unreachable is set if the API server does not answer.
	unreachable bool
	// unreadable and panicking make all reads fail, namespaceUnreadable that of the namespace, latestUnreadable those
	// from the API server, and unwritable makes exports fail.
	unreadable          error
	latestUnreadable    error
	namespaceUnreadable error
	panicking           any
	unwritable          error

	// operator is the namespace of Rook's operator, and empty if it is unknown.
	operator string
	// unexpected is set if no object of the cluster announces a new daemon.
	unexpected bool

	// patient are the timeouts of the reads from the API server for new daemons.
	patient []time.Duration
	// beforeLatest is called before a daemon is read from the API server.
	beforeLatest func()

	// rejections has the daemon and the message of each stored rejection.
	rejections []string

	ensured []string
	// ensuring is the duration of each export.
	ensuring time.Duration
	stored   []*corev1.ConfigMap
}

func newFakeCluster() *fakeCluster {
	return &fakeCluster{
		enabled: map[string]bool{rookNamespace: true, operatorNamespace: true},
		cluster: &inventory.Cluster{
			Namespace: rookNamespace, Name: rookNamespace, UID: "cluster-uid", CephVersion: "18.2.7-0", Phase: "Ready",
			RookVersion: "v1.18.9",
		},
		deployments: map[string]*appsv1.Deployment{},
		exports:     map[string]inventory.Export{},
		mons:        map[string]inventory.Observed{},
	}
}

// change changes the cluster. All later reads return the new state.
func (w *fakeCluster) change(f func(*fakeCluster)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f(w)
}

func (w *fakeCluster) read(ctx context.Context) (func(), error) {
	w.mu.Lock()
	if w.panicking != nil {
		w.mu.Unlock()
		panic(w.panicking)
	}
	return w.mu.Unlock, errors.Join(ctx.Err(), w.unreadable)
}

func (w *fakeCluster) Enabled(_ context.Context, namespace string) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.enabled[namespace], w.namespaceUnreadable
}

func (w *fakeCluster) EnabledNamespaces(ctx context.Context) ([]string, error) {
	done, err := w.read(ctx)
	defer done()
	return []string{operatorNamespace, rookNamespace}, err
}

func (w *fakeCluster) Cluster(ctx context.Context, namespace string) (*inventory.Cluster, error) {
	done, err := w.read(ctx)
	defer done()
	if namespace != rookNamespace {
		return nil, err
	}
	return w.cluster, err
}

func (w *fakeCluster) Deployment(ctx context.Context, _, name string) (*appsv1.Deployment, error) {
	done, err := w.read(ctx)
	defer done()
	return w.deployments[name], err
}

func (w *fakeCluster) LatestMonEndpoints(ctx context.Context, namespace string) (*corev1.ConfigMap, bool, error) {
	done, err := w.read(ctx)
	defer done()
	w.endpointsReads = append(w.endpointsReads, namespace)
	switch {
	case namespace != rookNamespace:
		return w.otherEndpoints, true, err
	case w.liveEndpoints != nil && !w.unreachable:
		return w.liveEndpoints, true, err
	}
	return w.endpoints, !w.unreachable, err
}

func (w *fakeCluster) RookMemory(ctx context.Context, namespace string) (monlist.RookMemory, error) {
	done, err := w.read(ctx)
	defer done()
	if namespace != rookNamespace {
		return monlist.RookMemory{}, err
	}
	return w.rookMemory, err
}

func (w *fakeCluster) StoreRejection(_ context.Context, daemon rook.Daemon, message string, _ time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rejections = append(w.rejections, daemon.Name()+": "+message)
	return nil
}

func (w *fakeCluster) StoreRookMemory(_ context.Context, _ inventory.Cluster, _, after monlist.RookMemory) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.unwritable == nil {
		w.rookMemory = after
	}
	return w.unwritable
}

func (w *fakeCluster) Export(ctx context.Context, _, name string) (inventory.Export, error) {
	done, err := w.read(ctx)
	defer done()
	return w.exports[name], err
}

func (w *fakeCluster) Mons(ctx context.Context, namespace string) (map[string]inventory.Observed, error) {
	done, err := w.read(ctx)
	defer done()
	if namespace != rookNamespace {
		return nil, err
	}
	return maps.Clone(w.mons), err
}

func (w *fakeCluster) LatestDaemon(ctx context.Context, daemon rook.Daemon) (inventory.Observed, error) {
	if w.beforeLatest != nil {
		w.beforeLatest()
	}
	done, err := w.read(ctx)
	defer done()
	w.patience(ctx)
	err = errors.Join(err, w.latestUnreadable)
	if latest, ok := w.latest[daemon.ID]; ok {
		return latest, err
	}
	if m, ok := w.mons[daemon.ID]; ok {
		return m, err
	}
	export := w.exports[daemon.Name()]
	return inventory.Observed{
		Export: export, InUseBy: w.inUseBy[export.GlobalIP], Deployed: w.deployments[daemon.Name()] != nil,
	}, err
}

// patience records the timeout of a read from the API server.
func (w *fakeCluster) patience(ctx context.Context) {
	if deadline, ok := ctx.Deadline(); ok {
		w.patient = append(w.patient, time.Until(deadline))
	}
}

func (w *fakeCluster) IsGlobal(_ context.Context, _ string, address netip.Addr) bool {
	return w.globalCIDR.IsValid() && w.globalCIDR.Contains(address)
}

func (w *fakeCluster) InUseBy(ctx context.Context, facts inventory.Observed) (string, error) {
	done, err := w.read(ctx)
	defer done()
	if facts.Address == facts.Export.GlobalIP {
		return "", err
	}
	return w.inUseBy[facts.Export.GlobalIP], err
}

func (w *fakeCluster) EnsureExport(_ context.Context, daemon rook.Daemon, _ inventory.Cluster) error {
	w.mu.Lock()
	w.ensured = append(w.ensured, daemon.Name())
	takes, err := w.ensuring, w.unwritable
	w.mu.Unlock()
	time.Sleep(takes)
	return err
}

// exported returns the daemons that were exported so far. It is safe during other exports.
func (w *fakeCluster) exported() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.ensured)
}

func (w *fakeCluster) StoreEndpoints(
	ctx context.Context, cluster inventory.Cluster, mons map[string]inventory.Observed,
) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.patience(ctx)
	if first := monlist.WithFirstMon(w.endpoints, cluster, mons); first != nil {
		w.stored = append(w.stored, first)
	}
	return w.unwritable
}

func (w *fakeCluster) OperatorNamespace(context.Context, string) (string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.operator, nil
}

func (w *fakeCluster) IsOperator(_ context.Context, account types.NamespacedName) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.operatorReads++
	return account == types.NamespacedName{Namespace: operatorNamespace, Name: "rook-ceph-system"}, nil
}

func (w *fakeCluster) Expected(_ context.Context, daemon rook.Daemon, _ inventory.Cluster) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.unexpected, nil
}

// stage is admission with a fakeCluster.
type stage struct {
	*fakeCluster
	changes *signals
	holds   *holds
	metrics *metrics
	log     *bytes.Buffer
	hooks   map[string]*admission.Webhook
}

func newStage(t testing.TB, w *fakeCluster, opts Options) *stage {
	t.Helper()
	m := newMetrics()
	changes := newSignals()
	waiting := newHolds(opts, changes, m)
	s := &stage{
		fakeCluster: w, changes: changes, holds: waiting, metrics: m, log: &bytes.Buffer{},
		hooks: map[string]*admission.Webhook{},
	}
	for path, d := range newDeciders(w, w, w, waiting, opts.Image) {
		s.hooks[path] = &admission.Webhook{
			Handler: handler{
				decider: d, object: strings.TrimPrefix(path, "/mutate-"), view: w, ensurer: w, metrics: m,
				clock: waiting.clock,
			},
			LogConstructor: func(base logr.Logger, req *admission.Request) logr.Logger {
				return admission.DefaultLogConstructor(s.logger(), req)
			},
		}
	}
	return s
}

func (s *stage) logger() logr.Logger {
	return funcr.New(func(_, args string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.log.WriteString(args + "\n")
	}, funcr.Options{Verbosity: 1})
}

func (s *stage) handle(ctx context.Context, path string, req admission.Request) admission.Response {
	return s.hooks[path].Handle(logf.IntoContext(ctx, logr.Discard()), req)
}

// reasonOf returns the reason of a response.
func reasonOf(response admission.Response) reason.Code {
	return reason.Code(response.AuditAnnotations["reason"])
}

func creation(t testing.TB, object client.Object) admission.Request {
	t.Helper()
	return requestOf(t, admissionv1.Create, object, nil)
}

func update(t testing.TB, object, old client.Object) admission.Request {
	t.Helper()
	return requestOf(t, admissionv1.Update, object, old)
}

// byHand returns the request as one of another client than Rook.
func byHand(req admission.Request) admission.Request {
	req.UserInfo.Username = "kubernetes-admin"
	return req
}

func dryRun(req admission.Request) admission.Request {
	req.DryRun = new(true)
	return req
}

func requestOf(t testing.TB, operation admissionv1.Operation, object, old client.Object) admission.Request {
	t.Helper()
	gvk := object.GetObjectKind().GroupVersionKind()
	req := admission.Request{
		UID:       "request",
		Kind:      metav1.GroupVersionKind(gvk),
		Operation: operation,
		Namespace: object.GetNamespace(),
		Name:      object.GetName(),
		Object:    rawOf(t, object),
		UserInfo: authenticationv1.UserInfo{
			Username: "system:serviceaccount:" + operatorNamespace + ":rook-ceph-system",
		},
	}
	if old != nil {
		req.OldObject = rawOf(t, old)
	}
	return req
}

func rawOf(t testing.TB, object client.Object) runtime.RawExtension {
	t.Helper()
	raw, err := json.Marshal(object)
	require.NoError(t, err)
	return runtime.RawExtension{Raw: raw}
}

// patchedRaw returns the object of the request as the API server would store it.
func patchedRaw(t testing.TB, req admission.Request, response admission.Response) []byte {
	t.Helper()
	require.True(t, response.Allowed, "%+v", response.Result)
	if len(response.Patch) == 0 {
		return req.Object.Raw
	}
	patch, err := jsonpatch.DecodePatch(response.Patch)
	require.NoError(t, err)
	patched, err := patch.ApplyWithOptions(req.Object.Raw, jsonpatch.NewApplyOptions())
	require.NoError(t, err)
	return patched
}

func patchedObject[T any](t testing.TB, req admission.Request, response admission.Response) *T {
	t.Helper()
	object := new(T)
	require.NoError(t, json.Unmarshal(patchedRaw(t, req, response), object))
	return object
}

// ready returns an export with an address.
func ready(ip string) inventory.Export {
	return inventory.Export{
		Kind: "ServiceExport", Exists: true, Managed: true, Valid: metav1.ConditionTrue,
		New: true, GlobalIP: netip.MustParseAddr(ip),
	}
}

// waiting returns an export without an address.
func waiting() inventory.Export {
	return inventory.Export{
		Kind: "ServiceExport", Exists: true, Managed: true, Valid: metav1.ConditionFalse, ValidReason: "AwaitingExport",
		ValidMessage: "awaiting aggregation on the broker", New: true,
	}
}

const (
	longHold  = time.Minute
	shortHold = 50 * time.Millisecond
)

func counted(t *testing.T, s *stage, object, action string, code reason.Code) float64 {
	t.Helper()
	return testutil.ToFloat64(s.metrics.admissions.WithLabelValues(object, action, string(code)))
}

// requireSamePatch compares patches in any order of their operations.
func requireSamePatch(t testing.TB, wanted string, got []byte) {
	t.Helper()
	var wantedOperations, operations []any
	require.NoError(t, json.Unmarshal([]byte(wanted), &wantedOperations))
	require.NoError(t, json.Unmarshal(got, &operations))
	require.ElementsMatch(t, wantedOperations, operations)
}
