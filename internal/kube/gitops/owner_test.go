package gitops_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/gitops"
)

func TestIsOwnershipMark(t *testing.T) {
	for key, want := range map[string]bool{
		"argocd.argoproj.io/tracking-id":        true,
		"argocd.argoproj.io/installation-id":    true,
		"argocd.argoproj.io/instance":           true,
		"kustomize.toolkit.fluxcd.io/name":      true,
		"kustomize.toolkit.fluxcd.io/namespace": true,
		"helm.toolkit.fluxcd.io/name":           true,
		"helm.toolkit.fluxcd.io/namespace":      true,
		"argocd.argoproj.io/sync-options":       false,
		"kustomize.toolkit.fluxcd.io/prune":     false,
		"helm.toolkit.fluxcd.io/driftDetection": false,
		"meta.helm.sh/release-name":             false,
		"app.kubernetes.io/instance":            false,
	} {
		require.Equal(t, want, gitops.IsOwnershipMark(key), key)
	}
}

func TestOwnerOf(t *testing.T) {
	type marks = map[string]string
	flux := func(controller, namespace, name string) marks {
		prefix := controller + ".toolkit.fluxcd.io/"
		return marks{prefix + "namespace": namespace, prefix + "name": name}
	}
	tracked := func(instance string) marks {
		return marks{"argocd.argoproj.io/tracking-id": instance + ":/Namespace:shop/shop"}
	}
	for name, c := range map[string]struct {
		labels, annotations marks
		want                string
	}{
		"only Helm": {marks{"app.kubernetes.io/instance": "shop"}, marks{"meta.helm.sh/release-name": "shop"}, ""},

		"a Kustomization":     {flux("kustomize", "flux-system", "shop"), nil, "Flux Kustomization flux-system/shop"},
		"a HelmRelease":       {flux("helm", "apps", "shop"), nil, "Flux HelmRelease apps/shop"},
		"a tracking ID":       {nil, tracked("shop"), "Argo CD Application shop"},
		"another namespace":   {nil, tracked("team_shop"), "Argo CD Application team/shop"},
		"an instance label":   {marks{"argocd.argoproj.io/instance": "shop"}, nil, "Argo CD Application shop"},
		"a hostile name":      {nil, tracked("$(reboot)\x1b[2J"), "Argo CD Application (name unknown)"},
		"a hostile namespace": {nil, tracked("--all_shop"), "Argo CD Application (name unknown)"},
	} {
		t.Run(name, func(t *testing.T) {
			owner, found := gitops.OwnerOf(&metav1.ObjectMeta{Labels: c.labels, Annotations: c.annotations})
			require.Equal(t, c.want != "", found)
			if found {
				require.Equal(t, c.want, owner.String())
			}
		})
	}
}
