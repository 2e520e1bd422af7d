package status

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// withGlobalnet returns a cluster with Globalnet and the mon. If denial isn't empty, the API server gives it as the
// reason for rejecting Services with external IPs.
func withGlobalnet(t *testing.T, mon plugintest.Mon, denial string, more ...client.Object) cluster.Connection {
	t.Helper()
	kind := schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "Cluster"}
	member := kube.Named(kind, "submariner-operator", "east")
	member.Object["spec"] = map[string]any{"cluster_id": "east", "global_cidr": []any{"242.0.0.0/16"}}
	api := interceptor.NewClient(mon.Stored(t, append(more, member)...), interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			if s, isService := o.(*corev1.Service); isService && len(s.Spec.ExternalIPs) > 0 && denial != "" {
				return errors.New(denial)
			}
			return nil
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, isConfigMaps := list.(*corev1.ConfigMapList); isConfigMaps {
				// The fake client has no index for the name, by which Cilium's ConfigMap is selected.
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
	return cluster.NewConnection(t.Context(), plugintest.InstalledIn(v1alpha1.Name, api), "")
}

func TestStatusNamesThePolicyWhileAnExportWaits(t *testing.T) {
	const denial = "policy no-external-ips denied the request"
	for name, c := range map[string]struct {
		valid   string
		isNamed bool
	}{
		"the export waits":    {"False", true},
		"the export is Valid": {"True", false},
	} {
		t.Run(name, func(t *testing.T) {
			mon := monWith(plugintest.Exported(nil), c.valid, "", globalIP)
			form, err := Read(t.Context(), withGlobalnet(t, mon, denial))
			require.NoError(t, err)
			warnings := advice.Join(form.Warnings...).Words
			require.Equal(t, c.isNamed, strings.Contains(warnings, denial), warnings)
			require.Equal(t, c.isNamed, strings.Contains(warnings, "ServiceExport rook-ceph/rook-ceph-mon-a"), warnings)
		})
	}
}

func TestPlanWarnsOfWhatCheckFinds(t *testing.T) {
	proxy := &corev1.Pod{
		Namespace: "kube-system", Name: "kube-proxy", Labels: map[string]string{"k8s-app": "kube-proxy"},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{{Args: []string{"--feature-gates=AllowServiceExternalIPs=false"}}},
		},
	}
	for name, c := range map[string]struct {
		denial, operator string
		objects          []client.Object
		want             string
	}{
		"external IPs are denied":  {denial: "no external IPs", want: "no external IPs"},
		"external IPs are ignored": {objects: []client.Object{proxy}, want: "kube-proxy ignores external IPs"},
		"there is no gateway":      {want: "no gateway has ever run"},
		"the operator's namespace": {operator: "rook-system", want: "namespace rook-system, which isn't enabled"},
	} {
		t.Run(name, func(t *testing.T) {
			service := &corev1.Service{
				Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{
					rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
					rook.OperatorNamespaceLabel: cmp.Or(c.operator, "rook-ceph"),
				},
				Spec: corev1.ServiceSpec{
					ClusterIP: clusterIP, ClusterIPs: []string{clusterIP},
					Ports: []corev1.ServicePort{
						{Protocol: corev1.ProtocolTCP, Port: 3300, TargetPort: intstr.FromInt32(3300)},
					},
					Selector: rook.MonSelector(rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph"}),
				},
			}
			mon := plugintest.Mon{Advertised: clusterIP, Listed: clusterIP}
			plans, err := readPlans(t.Context(), withGlobalnet(t, mon, c.denial, append(c.objects, service)...))
			require.NoError(t, err)
			warnings := advice.Join(plans[0].warnings...).Words
			require.Contains(t, warnings, c.want, plans[0].unread)
			require.Equal(t, c.operator != "", strings.Contains(warnings, "Rook's operator"), warnings)
		})
	}
}
