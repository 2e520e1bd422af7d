package view

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// peerTokens checks whether the tokens that peers have stored for this CephCluster still match its mons and its key
// (see peertoken.State). endpoints may be nil. If from is nil, the check is skipped and the result is empty.
func peerTokens(
	ctx context.Context, from client.Reader, cluster *unstructured.Unstructured, endpoints *corev1.ConfigMap,
) (reason.Reason, error) {
	if from == nil {
		return reason.Reason{}, nil
	}
	records, err := kube.Get(ctx, from, cluster.GetNamespace(), v1alpha1.PeerTokensName, "ConfigMap",
		&corev1.ConfigMap{})
	if err != nil {
		return reason.Reason{}, err
	}
	now := peertoken.Issuer{Mons: monlist.Addresses(endpoints), KeyGeneration: peertoken.KeyGeneration(cluster)}
	return peertoken.State(records, now), nil
}
