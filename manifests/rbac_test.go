package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func rules(t *testing.T) []rbacv1.PolicyRule {
	t.Helper()
	return slices.Concat(one[*rbacv1.ClusterRole](t, "rook-clusterset").Rules,
		one[*rbacv1.Role](t, "rook-clusterset").Rules)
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
	const movePolicy = ".admissionregistration.k8s.io rook-clusterset-move-mon"
	require.Equal(t, map[string][]string{
		"namespaces":                           {"get", "list", "watch"},
		"configmaps rook-clusterset-settings":  {"get", "patch"},
		"deployments.apps":                     {"get", "list", "watch", "patch"},
		"deployments/scale.apps":               {"patch"},
		"services":                             {"get", "list", "watch", "create", "patch", "delete"},
		"serviceexports.multicluster.x-k8s.io": {"get", "list", "watch", "create", "patch", "delete"},
		"configmaps rook-ceph-mon-endpoints":   {"get", "update"},
		"configmaps rook-clusterset-reload":    {"delete"},
		"configmaps rook-ceph-operator-config,rook-config-override,rook-clusterset-peer-tokens": {"get"},
		"configmaps": {"list", "watch", "create"},
		"cephclusteraddresses.rook-clusterset.io":                                    {"list", "watch", "create"},
		"cephclusteraddresses/status.rook-clusterset.io":                             {"patch"},
		"cephclusters.ceph.rook.io":                                                  {"list", "watch", "patch"},
		"serviceimports.multicluster.x-k8s.io":                                       {"get", "list", "watch"},
		"globalingressips.submariner.io":                                             {"get", "list", "watch"},
		"submariners.submariner.io":                                                  watched,
		"clusters.submariner.io":                                                     watched,
		"clusterproperties.about.k8s.io":                                             watched,
		"endpointslices.discovery.k8s.io":                                            {"list"},
		"servicecidrs.networking.k8s.io":                                             {"list"},
		"customresourcedefinitions.apiextensions.k8s.io":                             watched,
		"tokenreviews.authentication.k8s.io":                                         {"create"},
		"subjectaccessreviews.authorization.k8s.io":                                  {"create"},
		"events.events.k8s.io":                                                       {"create", "patch"},
		"events":                                                                     {"create", "patch"},
		"leases.coordination.k8s.io":                                                 {"create"},
		"leases.coordination.k8s.io rook-clusterset-exporter":                        {"get", "update"},
		"mutatingwebhookconfigurations.admissionregistration.k8s.io rook-clusterset": watched,

		"monmoves.rook-clusterset.io":                  {"get", "list", "watch", "create", "patch", "delete"},
		"mutatingadmissionpolicies" + movePolicy:       {"get"},
		"mutatingadmissionpolicybindings" + movePolicy: {"get"},
		"nodes":         {"list"},
		"pods":          {"list"},
		"pods/eviction": {"create"},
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
		"serviceexports": nil,
		"services":       nil,
		"monmoves":       nil,
		"configmaps":     {v1alpha1.ReloadName},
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
			require.True(t, slices.Contains([]string{"get", "list", "watch", "create"}, verb) ||
				verb == "delete" && slices.Equal(rule.ResourceNames, []string{v1alpha1.ReloadName}), rule)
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
}
