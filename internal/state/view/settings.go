package view

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

// Settings returns the rook-clusterset settings of a namespace, which the admin makes with labels and annotations.
func (v *View) Settings(ctx context.Context, namespace string) (settings.Namespace, error) {
	cluster, err := oldestCluster(ctx, v.kinds, namespace)
	if err != nil {
		return settings.Namespace{}, err
	}
	return settingsWith(ctx, v.from.Cached, namespace, cluster)
}

// settingsWith is like Settings, for a caller that has already read the CephCluster. cluster may be nil.
func settingsWith(
	ctx context.Context, from client.Reader, namespace string, cluster *unstructured.Unstructured,
) (asked settings.Namespace, err error) {
	found, err := kube.Get(ctx, from, "", namespace, "Namespace", &corev1.Namespace{})
	if found != nil {
		asked = settings.Read(found)
	}
	if cluster != nil {
		asked.AddCluster(cluster)
	}
	return asked, err
}
