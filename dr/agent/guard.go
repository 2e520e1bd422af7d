package agent

import (
	"context"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// The agent lists the PVCs of its standby copies in a StandbyClaims object. An admission policy refuses to create one
// of those PVCs unless it names a PersistentVolume, so a tool that deletes a standby PVC can't replace it with an empty
// one. The next round or a failover creates the PVC again, and the tool adopts it.

// standbyClaims returns the value of StandbyClaims.Volumes.
func (w *round) standbyClaims(ctx context.Context) map[string]string {
	claims := map[string]string{}
	for _, t := range w.volumes {
		key := t.Key.String()
		// observe has listed the namespaces.
		namespace, _ := w.local.Namespace(ctx, t.Key.Namespace)
		if !t.isGuarded(namespace) {
			continue
		}
		// A successor takes precedence over the released volume whose name it is about to get.
		if claims[key] == "" || t.Release == nil {
			claims[key] = t.status.PersistentVolume
		}
	}
	return claims
}

// isGuarded returns whether a new PVC of the volume's name would hide a standby copy.
func (t *agentVolume) isGuarded(namespace *corev1.Namespace) bool {
	switch s := t.From; {
	case t.pool == nil || s.Image.IsPrimary():
		return false
	case s.HasPV():
		return s.AwaitsApplication()
	}
	// The first copy is under way. Without the label, the other cluster could block PVCs in any namespace.
	return t.status.Role == StandbyRole && t.Release == nil && pvc.AcceptsStandby(namespace)
}

// guardStandbyClaims brings the StandbyClaims object up to date, and creates it if it is missing.
func (w *round) guardStandbyClaims(ctx context.Context) error {
	wanted := w.standbyClaims(ctx)
	list := &v1alpha1.StandbyClaims{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v1alpha1.AgentName},
	}
	err := w.Client.Get(ctx, client.ObjectKeyFromObject(list), list)
	switch {
	case apierrors.IsNotFound(err):
		list.Volumes = wanted
		err = w.Client.Create(ctx, list, client.FieldOwner(v1alpha1.Manager))
	case err == nil && !maps.Equal(list.Volumes, wanted):
		list.Volumes = wanted
		err = w.Client.Update(ctx, list, client.FieldOwner(v1alpha1.Manager))
	}
	if err != nil {
		return fmt.Errorf("list the standby PVCs in StandbyClaims %s: %w", client.ObjectKeyFromObject(list), err)
	}
	return nil
}
