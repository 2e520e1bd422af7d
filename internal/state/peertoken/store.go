package peertoken

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Store adds or replaces one record in the namespace of the CephCluster that issued the token, and leaves the other
// records alone. The client needs permission to create and patch the v1alpha1.PeerTokensName ConfigMap.
func Store(ctx context.Context, c client.Writer, namespace string, r Record) error {
	value, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode the record of %s: %w", r, err)
	}
	records := &corev1.ConfigMap{
		Namespace: namespace, Name: v1alpha1.PeerTokensName, Labels: v1alpha1.ManagedLabels(),
		Data: map[string]string{r.Key(): string(value)},
	}
	patch, err := json.Marshal(map[string]any{"data": records.Data})
	if err != nil {
		return fmt.Errorf("encode the record of %s: %w", r, err)
	}
	owner := client.FieldOwner(v1alpha1.Manager)
	err = c.Create(ctx, records, owner)
	if apierrors.IsAlreadyExists(err) {
		err = c.Patch(ctx, records, client.RawPatch(types.MergePatchType, patch), owner)
	}
	if err != nil {
		return fmt.Errorf("record %s in ConfigMap %s/%s: %w", r, namespace, v1alpha1.PeerTokensName, err)
	}
	return nil
}

// PoolKeys returns the ConfigMap keys of a pool's records. If peer isn't empty, only that peer's record is considered.
func PoolKeys(records *corev1.ConfigMap, pool, peer string) (keys []string) {
	for _, key := range slices.Sorted(maps.Keys(records.Data)) {
		r, _ := parse(records.Data[key])
		matchesPeer := peer == "" || r.Peer == peer
		if r.Pool == pool && matchesPeer {
			keys = append(keys, key)
		}
	}
	return keys
}
