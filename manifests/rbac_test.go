package manifests

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func rules(t *testing.T) []rbacv1.PolicyRule {
	t.Helper()
	return slices.Concat(one[*rbacv1.ClusterRole](t, "rook-clusterset").Rules,
		one[*rbacv1.ClusterRole](t, v1alpha1.WriterName).Rules, one[*rbacv1.Role](t, "rook-clusterset").Rules)
}

func TestRolesHaveNoWildcards(t *testing.T) {
	for _, rule := range rules(t) {
		for _, words := range [][]string{rule.APIGroups, rule.Resources, rule.Verbs, rule.ResourceNames} {
			require.NotContains(t, words, "*")
		}
		require.Empty(t, rule.NonResourceURLs)
	}
}

// The scenarios in e2e run with these rights, and fail if one is missing or unused.
func TestRights(t *testing.T) {
	rights := map[string][]string{}
	for _, rule := range rules(t) {
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				if group != "" {
					resource += "." + group
				}
				if len(rule.ResourceNames) > 0 {
					resource += " " + strings.Join(rule.ResourceNames, ",")
				}
				rights[resource] = append(rights[resource], rule.Verbs...)
			}
		}
	}
	watched := []string{"list", "watch"}
	const readConfigMaps = "rook-ceph-mon-endpoints,rook-ceph-operator-config,rook-config-override," +
		"rook-clusterset-peer-tokens"
	const movePolicy = ".admissionregistration.k8s.io rook-clusterset-move-mon"
	require.Equal(t, map[string][]string{
		"namespaces":                           {"get", "list", "watch"},
		"configmaps rook-clusterset-settings":  {"get", "patch"},
		"deployments.apps":                     {"get", "list", "watch", "patch"},
		"deployments/scale.apps":               {"patch"},
		"services":                             {"get", "list", "watch", "create", "patch", "delete"},
		"serviceexports.multicluster.x-k8s.io": {"get", "list", "watch", "create", "patch", "delete"},
		"configmaps rook-ceph-mon-endpoints":   {"update"},
		"configmaps rook-clusterset-reload":    {"delete"},
		"configmaps " + readConfigMaps:         {"get"},
		"rolebindings.rbac.authorization.k8s.io rook-clusterset-writer": {"get", "list", "watch"},
		"configmaps": {"list", "watch", "create"},
		"cephclusteraddresses.rook-clusterset.io":             {"list", "watch", "create"},
		"cephclusteraddresses/status.rook-clusterset.io":      {"patch"},
		"cephclusters.ceph.rook.io":                           {"list", "watch", "patch"},
		"serviceimports.multicluster.x-k8s.io":                {"get", "list", "watch"},
		"globalingressips.submariner.io":                      {"get", "list", "watch"},
		"clusters.submariner.io":                              watched,
		"clusterproperties.about.k8s.io":                      watched,
		"endpointslices.discovery.k8s.io":                     {"list"},
		"servicecidrs.networking.k8s.io":                      {"list"},
		"customresourcedefinitions.apiextensions.k8s.io":      watched,
		"events.events.k8s.io":                                {"create", "patch"},
		"events":                                              {"create", "patch"},
		"leases.coordination.k8s.io":                          {"create"},
		"leases.coordination.k8s.io rook-clusterset-exporter": {"get", "update"},
		"mutatingwebhookconfigurations.admissionregistration.k8s.io rook-clusterset": watched,

		"monmoves.rook-clusterset.io":                  {"get", "list", "watch", "create", "patch", "delete"},
		"mutatingadmissionpolicies" + movePolicy:       {"get"},
		"mutatingadmissionpolicybindings" + movePolicy: {"get"},
		"nodes": {"list"},
		// In the named namespaces, and in that of rook-clusterset.
		"pods":          {"list", "list"},
		"pods/eviction": {"create"},
		// For fallback Services.
		"services/status": {"patch"},

		"persistentvolumeclaims":                           {"get"},
		"persistentvolumes":                                {"get"},
		"poddisruptionbudgets.policy":                      {"create"},
		"poddisruptionbudgets.policy rook-clusterset-mons": {"get", "delete"},
		"cephconnections.csi.ceph.io":                      {"get", "update"},
	}, rights)
}

func TestRolesHaveNoRightsForSecrets(t *testing.T) {
	for _, rule := range rules(t) {
		require.NotContains(t, rule.Resources, "secrets")
	}
}

func TestObjectsOfRookCannotBeDeleted(t *testing.T) {
	deletable := map[string][]string{}
	for _, rule := range rules(t) {
		require.NotContains(t, rule.Verbs, "deletecollection")
		if slices.Contains(rule.Verbs, "delete") {
			for _, resource := range rule.Resources {
				deletable[resource] = rule.ResourceNames
			}
		}
	}
	require.Equal(t, map[string][]string{
		"serviceexports":       nil,
		"services":             nil,
		"monmoves":             nil,
		"configmaps":           {v1alpha1.ReloadName},
		"poddisruptionbudgets": {v1alpha1.MonBudgetName},
	}, deletable)
}

func TestOtherConfigMapsCannotBeChanged(t *testing.T) {
	for _, rule := range rules(t) {
		changed := slices.Equal(rule.ResourceNames, []string{rook.MonEndpointsName}) ||
			slices.Equal(rule.ResourceNames, []string{v1alpha1.SettingsName})
		if !slices.Contains(rule.Resources, "configmaps") || changed {
			continue
		}
		for _, verb := range rule.Verbs {
			readsOrCreates := slices.Contains([]string{"get", "list", "watch", "create"}, verb)
			deletesReload := verb == "delete" && slices.Equal(rule.ResourceNames, []string{v1alpha1.ReloadName})
			require.True(t, readsOrCreates || deletesReload, rule)
		}
	}
}

func TestRolesAreOnlyBoundToTheServiceAccount(t *testing.T) {
	want := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: "rook-clusterset", Namespace: "rook-clusterset"}}
	cluster := one[*rbacv1.ClusterRoleBinding](t, "rook-clusterset")
	require.Equal(t, want, cluster.Subjects)
	require.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "rook-clusterset"},
		cluster.RoleRef)
	own := one[*rbacv1.RoleBinding](t, "rook-clusterset")
	require.Equal(t, want, own.Subjects)
	require.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "rook-clusterset"}, own.RoleRef)
	writer := one[*rbacv1.RoleBinding](t, v1alpha1.WriterName)
	require.Equal(t, "rook-ceph", writer.Namespace)
	require.Equal(t, want, writer.Subjects)
	require.Equal(t, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: v1alpha1.WriterName},
		writer.RoleRef)
}

func TestRoleForTheWholeClusterChangesNoObject(t *testing.T) {
	for _, object := range installed(t) {
		if binding, isBinding := object.(*rbacv1.ClusterRoleBinding); isBinding {
			require.Equal(t, v1alpha1.Name, binding.RoleRef.Name)
		}
	}
	for _, rule := range one[*rbacv1.ClusterRole](t, v1alpha1.Name).Rules {
		require.Subset(t, []string{"get", "list", "watch"}, rule.Verbs, rule.Resources)
	}
}

// Uninstalling would delete any other namespace, with everything in it.
func TestOnlyOurOwnNamespaceIsInstalled(t *testing.T) {
	var names []string
	for _, object := range slices.Concat(installed(t), decoded(t, KeepAddresses)) {
		if _, isNamespace := object.(*corev1.Namespace); isNamespace {
			names = append(names, object.GetName())
		}
	}
	require.Equal(t, []string{v1alpha1.Name}, names)
}

func TestManagerCanOnlyWriteInNamedNamespaces(t *testing.T) {
	config, admin := apiServer(t)
	manager, ctx := managerClient(t, config), t.Context()
	require.Eventually(t, func() bool {
		return manager.Create(ctx, serviceExport(named("rook-ceph", "a", nil)), client.DryRunAll) == nil
	}, timeout, interval, "the kind is served")
	annotation := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"a":"b"}}}`))
	create := func(o client.Object) error { return manager.Create(ctx, o, client.DryRunAll) }
	patch := func(o client.Object) error { return manager.Patch(ctx, o, annotation, client.DryRunAll) }
	update := func(o client.Object) error { return manager.Update(ctx, o, client.DryRunAll) }
	remove := func(o client.Object) error { return manager.Delete(ctx, o, client.DryRunAll) }
	scale := func(o client.Object) error {
		return manager.SubResource("scale").Patch(ctx, o,
			client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":0}}`)),
			client.WithSubResourceBody(&autoscalingv1.Scale{}), client.DryRunAll)
	}
	for _, namespace := range []string{"rook-ceph", "unnamed", "dropped"} {
		stored, other := named(namespace, "stored", nil), named(namespace, "other", nil)
		configMap := func(name string) client.Object {
			return &corev1.ConfigMap{ObjectMeta: named(namespace, name, nil)}
		}
		for _, o := range []client.Object{
			deployment(stored), service(stored), serviceExport(stored), configMap("stored"),
			configMap(rook.MonEndpointsName), configMap(v1alpha1.ReloadName),
		} {
			require.NoError(t, admin.Create(ctx, o))
		}
		// The API server checks the right before it looks for the pod.
		evicted := client.IgnoreNotFound(
			manager.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: other}, &policyv1.Eviction{}))
		for name, c := range map[string]struct {
			err            error
			allowedIfNamed bool
		}{
			"create a Deployment":         {create(deployment(other)), false},
			"patch a Deployment":          {patch(deployment(stored)), true},
			"scale a Deployment":          {scale(deployment(stored)), true},
			"delete a Deployment":         {remove(deployment(stored)), false},
			"create a Service":            {create(service(other)), true},
			"patch a Service":             {patch(service(stored)), true},
			"delete a Service":            {remove(service(stored)), true},
			"create a ServiceExport":      {create(serviceExport(other)), true},
			"patch a ServiceExport":       {patch(serviceExport(stored)), true},
			"delete a ServiceExport":      {remove(serviceExport(stored)), true},
			"create a ConfigMap":          {create(configMap("other")), true},
			"patch a ConfigMap":           {patch(configMap("stored")), false},
			"delete a ConfigMap":          {remove(configMap("stored")), false},
			"update the mon endpoints":    {update(configMap(rook.MonEndpointsName)), true},
			"delete the reload ConfigMap": {remove(configMap(v1alpha1.ReloadName)), true},
			"list the pods":               {manager.List(ctx, &corev1.PodList{}, client.InNamespace(namespace)), true},
			"evict a pod":                 {evicted, true},
		} {
			t.Run(name+" in "+namespace, func(t *testing.T) {
				if c.allowedIfNamed && namespace == "rook-ceph" {
					require.NoError(t, c.err)
					return
				}
				denial, isDenial := errors.AsType[*inventory.Denial](inventory.DeniedWrite("", "", c.err))
				require.True(t, isDenial, c.err)
				require.Contains(t, denial.Message, "is forbidden: User ")
				require.Equal(t, reason.NoRights.Remedy(namespace, "").Words, denial.Remedy(namespace)+".")
			})
		}
	}
}
