package view_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// servedMon has the objects with which Globalnet serves the address of mon a.
const servedMon = `
apiVersion: submariner.io/v1
kind: Cluster
metadata: {name: east, namespace: submariner-operator}
spec: {cluster_id: east, global_cidr: [242.0.0.0/16]}
---
apiVersion: submariner.io/v1
kind: GlobalIngressIP
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph}
status: {allocatedIP: 242.0.0.1}
---
apiVersion: v1
kind: Service
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph}
spec: {selector: {app: rook-ceph-mon, mon: a}, ports: [{port: 3300, targetPort: 3300}]}
---
apiVersion: v1
kind: Service
metadata:
  name: submariner-newxv5cnlmwdl5h3xtmp6qwbqp3p3qtp
  namespace: rook-ceph
  labels: {submariner.io/exportedServiceRef: rook-ceph-mon-a}
  finalizers: [submariner.io/globalnet-internal-service]
spec: {externalIPs: [242.0.0.1], selector: {mon: a, app: rook-ceph-mon}, ports: [{targetPort: 3300, port: 3300}]}
`

// submarinerKinds says whether Submariner's CRDs are installed.
type submarinerKinds bool

func (k submarinerKinds) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	return gk.WithVersion("v1"), bool(k) && gk.Group == "submariner.io"
}

func (submarinerKinds) Wait(context.Context) error { return nil }

func TestObjectsThatServeAnAddress(t *testing.T) {
	const internal, ingressIP = "name: submariner-", "kind: GlobalIngressIP"
	broken := reason.InternalServiceBroken
	forbidden := apierrors.NewForbidden(corev1.Resource("services"), "", errors.New(`User "guest" cannot list`))
	for name, c := range map[string]struct {
		// edits are pairs of an old and a new text.
		edits              []string
		withoutSubmariner  bool
		mayNotListClusters bool
		failure            error
		want               reason.Code
		detail             string
	}{
		"all are right":                  {},
		"another MCS implementation":     {withoutSubmariner: true, edits: []string{internal, "name: other-"}},
		"Globalnet is off":               {edits: []string{ingressIP, "kind: Other", "242.0.0.0/16", ""}},
		"it routes without external IPs": {edits: []string{"[242.0.0.1]", "[]"}},
		"a permission is missing":        {failure: forbidden},
		"the API server fails":           {failure: errors.New("timeout"), want: reason.SourceUnreadable},
		"the GlobalIngressIP is missing": {edits: []string{ingressIP, "kind: Other"}, want: reason.AllocationLost},
		"it has another address": {
			edits: []string{"IP: 242.0.0.1", "IP: 242.0.0.2"}, want: reason.AllocationLost,
		},
		"the daemon's Service selects another pod": {
			edits: []string{"mon: a", "mon: b"}, want: reason.ServiceUnexpected,
		},
		"another Service only has the label of the internal one": {
			edits: []string{internal, "name: forged-"}, want: broken, detail: "is missing",
		},
		"the internal Service is being deleted": {
			edits: []string{"finalizers:", "deletionTimestamp: 2026-01-01T00:00:00Z\n  finalizers:"},
			want:  reason.InternalServiceDeleted,
		},
		"it has another external IP": {
			edits: []string{"[242.0.0.1]", "[242.0.0.2]"}, want: broken, detail: "242.0.0.2",
		},
		"the user may not list Submariner's Clusters": {
			mayNotListClusters: true, edits: []string{internal, "name: other-"}, want: broken,
		},
		"the mon's Service has another target port": {
			edits: []string{"targetPort: 3300", "targetPort: 80"}, want: reason.ServiceUnexpected, detail: "port 3300",
		},
		"the mon's Service lacks port 3300": {
			edits: []string{"3300", "6789"}, want: reason.ServiceUnexpected, detail: "port 3300",
		},
		"it has another selector": {edits: []string{"{mon: a", "{mon: b"}, want: broken, detail: "selector"},
		"it has another target port": {
			edits: []string{"{targetPort: 3300", "{targetPort: 80"}, want: broken, detail: "port 3300",
		},
	} {
		t.Run(name, func(t *testing.T) {
			scheme := runtime.NewScheme()
			require.NoError(t, clientgoscheme.AddToScheme(scheme))
			builder := fake.NewClientBuilder().WithScheme(scheme)
			for text := range strings.SplitSeq(strings.NewReplacer(c.edits...).Replace(servedMon), "---") {
				object := &unstructured.Unstructured{}
				require.NoError(t, yaml.Unmarshal([]byte(text), object))
				builder.WithObjects(object)
			}
			api := builder.WithInterceptorFuncs(interceptor.Funcs{
				List: func(ctx context.Context, w client.WithWatch, l client.ObjectList, o ...client.ListOption) error {
					if c.mayNotListClusters && l.GetObjectKind().GroupVersionKind().Kind == "ClusterList" {
						return forbidden
					}
					if c.failure != nil {
						return c.failure
					}
					return w.List(ctx, l, o...)
				},
			}).Build()
			mon := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
			mon.Daemon = fixture.MonA
			v := fixture.View(view.Readers{Cached: api, Live: api}, submarinerKinds(!c.withoutSubmariner))
			faults, isDenied := v.Unserved(t.Context(), inventory.Snapshot{
				Enabled: true, Cluster: &inventory.Cluster{Namespace: "rook-ceph"}, Daemons: []inventory.Daemon{mon},
			})
			fault := faults["rook-ceph-mon-a"]
			require.Equal(t, reason.LacksRight(c.failure), isDenied)
			require.Equal(t, c.want, fault.Code, fault.Detail)
			require.Contains(t, fault.Detail, c.detail)
		})
	}
}
