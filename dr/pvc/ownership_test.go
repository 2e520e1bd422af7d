package pvc

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestCopiesOfAPVCOnlyLoseTheMarksThatMakeAToolPruneThem(t *testing.T) {
	const trackingID, fluxName = "argocd.argoproj.io/tracking-id", "kustomize.toolkit.fluxcd.io/name"
	type marks = map[string]string
	for name, c := range map[string]struct {
		manager             string
		labels, annotations marks
		want                marks
	}{
		"Helm":                    {"helm", marks{instanceLabel: "shop"}, nil, marks{instanceLabel: "shop"}},
		"Flux":                    {"kustomize-controller", marks{fluxName: "shop"}, nil, marks{}},
		"Argo CD, tracking label": {argoManager, marks{instanceLabel: "shop"}, nil, marks{}},
		"Argo CD, tracking ID": {
			argoManager, marks{instanceLabel: "shop"}, marks{trackingID: "shop:/:shop/a"}, marks{instanceLabel: "shop"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			source := &Volume{PV: &corev1.PersistentVolume{}, Claim: &corev1.PersistentVolumeClaim{
				Namespace: "shop", Name: "a", Labels: c.labels, Annotations: c.annotations,
				ManagedFields: []metav1.ManagedFieldsEntry{{Manager: c.manager}},
			}}
			for _, claim := range []*corev1.PersistentVolumeClaim{
				PeerClaim(source, source.PV), RehearsalClaim(source, "rehearsal", "clone"),
			} {
				require.Equal(t, c.want, claim.Labels)
				require.Empty(t, claim.Annotations)
			}
		})
	}
}
