package manifests

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// holdLimit is the longest hold that the manager allows.
const holdLimit = 25

// hookSettings are the settings in which the webhooks differ. TestWebhooksReceiveOnlyChangesOfAddresses tests the
// conditions.
type hookSettings struct {
	path, group, version, resource string
	operations                     []admissionregistrationv1.OperationType
	apps, conditions               []string
	failure                        admissionregistrationv1.FailurePolicyType
	sideEffects                    admissionregistrationv1.SideEffectClass
	timeout                        int32
}

const (
	fail   = admissionregistrationv1.Fail
	ignore = admissionregistrationv1.Ignore

	none         = admissionregistrationv1.SideEffectClassNone
	noneOnDryRun = admissionregistrationv1.SideEffectClassNoneOnDryRun
)

var (
	createAndUpdate = []admissionregistrationv1.OperationType{
		admissionregistrationv1.Create, admissionregistrationv1.Update,
	}
	createOnly = createAndUpdate[:1]
	updateOnly = createAndUpdate[1:]
)

var wanted = map[string]hookSettings{
	"deployments.rook-clusterset.io": {
		"/mutate-deployment", "apps", "v1", "deployments", createAndUpdate,
		[]string{rook.MDS.App(), rook.Mgr.App(), rook.MonApp, rook.OSDApp},
		[]string{"pod-network", "not-maintenance", "address-can-change"},
		fail, noneOnDryRun, 30,
	},
	"mon-endpoints.rook-clusterset.io": {
		"/mutate-mon-endpoints", "", "v1", "configmaps", updateOnly, nil,
		[]string{"mon-endpoints", "mons-differ"},
		fail, noneOnDryRun, 30,
	},
	"created-mon-endpoints.rook-clusterset.io": {
		"/mutate-mon-endpoints", "", "v1", "configmaps", createOnly, nil,
		[]string{"mon-endpoints"},
		ignore,
		noneOnDryRun, 30,
	},
	"ceph-config.rook-clusterset.io": {
		"/mutate-ceph-config", "", "v1", "secrets", createAndUpdate, nil,
		[]string{"ceph-config", "mons-differ"},
		fail,
		none, 10,
	},
	"active-mons.rook-clusterset.io": {
		"/mutate-active-mons", "discovery.k8s.io", "v1", "endpointslices", updateOnly, nil,
		[]string{"active-mons", "mons-differ"},
		fail, none, 10,
	},
	"created-active-mons.rook-clusterset.io": {
		"/mutate-active-mons", "discovery.k8s.io", "v1", "endpointslices", createOnly, nil,
		[]string{"active-mons"},
		ignore, none, 10,
	},
	"csi-config.rook-clusterset.io": {
		"/mutate-csi-config", "", "v1", "configmaps", createAndUpdate, nil,
		[]string{"csi-config", "mons-differ"},
		fail,
		none, 10,
	},
	"ceph-connections.rook-clusterset.io": {
		"/mutate-ceph-connection", "csi.ceph.io", "*", "cephconnections", createAndUpdate, nil,
		[]string{"mons-differ"},
		fail, none, 10,
	},
	"mon-services.rook-clusterset.io": {
		"/mutate-mon-service", "", "v1", "services", createOnly,
		[]string{rook.MonApp},
		[]string{"requests-address"},
		ignore, none, 10,
	},
	heartbeat: {"/mutate-heartbeat", "", "v1", "configmaps", updateOnly, nil, []string{"dry-run"}, fail, none, 10},
}

const heartbeat = "heartbeat.rook-clusterset.io"

func hooks(t *testing.T) []admissionregistrationv1.MutatingWebhook {
	t.Helper()
	return one[*admissionregistrationv1.MutatingWebhookConfiguration](t, "rook-clusterset").Webhooks
}

func TestWebhookNames(t *testing.T) {
	var names []string
	for _, hook := range hooks(t) {
		names = append(names, hook.Name)
	}
	require.ElementsMatch(t, slices.Collect(maps.Keys(wanted)), names)
}

func TestWebhookRules(t *testing.T) {
	for _, hook := range hooks(t) {
		t.Run(hook.Name, func(t *testing.T) {
			want := wanted[hook.Name]
			require.Equal(t, []admissionregistrationv1.RuleWithOperations{{
				Operations: want.operations,
				APIGroups:  []string{want.group}, APIVersions: []string{want.version},
				Resources: []string{want.resource},
				Scope:     new(admissionregistrationv1.NamespacedScope),
			}}, hook.Rules)
			var conditions []string
			for _, condition := range hook.MatchConditions {
				conditions = append(conditions, condition.Name)
			}
			require.Equal(t, want.conditions, conditions)
			if hook.Name == heartbeat {
				// TestHeartbeatBlocksNoOtherWrite tests its selectors.
				return
			}
			require.Equal(t, &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: v1alpha1.EnabledLabel, Operator: metav1.LabelSelectorOpIn, Values: []string{"true"}},
				{Key: "kubernetes.io/metadata.name", Operator: metav1.LabelSelectorOpIn, Values: []string{"rook-ceph"}},
			}}, hook.NamespaceSelector)
			require.Equal(t, want.apps, appsOf(t, hook.ObjectSelector))
		})
	}
}

func appsOf(t *testing.T, selector *metav1.LabelSelector) []string {
	t.Helper()
	switch {
	case selector == nil:
		return nil
	case len(selector.MatchExpressions) == 0:
		require.Len(t, selector.MatchLabels, 1)
		return []string{selector.MatchLabels[rook.AppLabel]}
	}
	require.Empty(t, selector.MatchLabels)
	require.Len(t, selector.MatchExpressions, 1)
	require.Equal(t, rook.AppLabel, selector.MatchExpressions[0].Key)
	require.Equal(t, metav1.LabelSelectorOpIn, selector.MatchExpressions[0].Operator)
	return selector.MatchExpressions[0].Values
}

func TestWebhookFailures(t *testing.T) {
	for _, hook := range hooks(t) {
		t.Run(hook.Name, func(t *testing.T) {
			require.Equal(t, wanted[hook.Name].failure, *hook.FailurePolicy)
			require.Equal(t, admissionregistrationv1.Equivalent, *hook.MatchPolicy)
			require.Equal(t, admissionregistrationv1.IfNeededReinvocationPolicy, *hook.ReinvocationPolicy)
			require.Equal(t, wanted[hook.Name].sideEffects, *hook.SideEffects)
			require.Equal(t, wanted[hook.Name].timeout, *hook.TimeoutSeconds)
			if wanted[hook.Name].sideEffects == noneOnDryRun {
				require.Greater(t, int(*hook.TimeoutSeconds), holdLimit,
					"the API server must receive the answer after the longest hold")
			}
		})
	}
}

func TestWebhooksCallTheService(t *testing.T) {
	service := one[*corev1.Service](t, "rook-clusterset-webhook")
	for _, hook := range hooks(t) {
		t.Run(hook.Name, func(t *testing.T) {
			require.Equal(t, &admissionregistrationv1.ServiceReference{
				Namespace: service.Namespace, Name: service.Name, Path: new(wanted[hook.Name].path),
				Port: new(service.Spec.Ports[0].Port),
			}, hook.ClientConfig.Service)
			require.Empty(t, hook.ClientConfig.CABundle, "an apply must not remove the CA that cert-manager injects")
		})
	}
}
