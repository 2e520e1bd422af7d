package agent

import (
	"context"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// The agent lists the PVCs of its standby copies in a StandbyClaims object. An admission policy refuses to create one
// of those PVCs unless it names a PersistentVolume, so a tool that deletes a standby PVC can't replace it with an empty
// one. The next round or a failover creates the PVC again, and the tool adopts it.

// maxStandbyClaimsBytes keeps the object below the 1.5 MiB that etcd accepts.
const maxStandbyClaimsBytes = 1 << 20

// standbyClaims returns the value of StandbyClaims.Volumes.
func (r *round) standbyClaims(ctx context.Context) map[string]string {
	claims := map[string]string{}
	for _, v := range r.volumes {
		key := v.Key.String()
		// The reading has listed the namespaces, so this can't fail.
		namespace, _ := r.reading.Local.Namespace(ctx, v.Key.Namespace)
		if !v.isGuarded(namespace) {
			continue
		}
		// A successor takes precedence over the released volume whose name it is about to get.
		if claims[key] == "" || v.Release == nil {
			claims[key] = v.VolumeName()
		}
	}
	limitStandbyClaims(claims)
	return claims
}

// limitStandbyClaims removes the PVCs for which there is no room. Their volumes become a problem, because the list
// lacks them.
func limitStandbyClaims(claims map[string]string) {
	var entries []records.Entry
	for key, name := range claims {
		namespace, _, _ := strings.Cut(key, "/")
		// The API server repeats each key in the managedFields.
		bytes := len(pvc.Encode([]string{key, name, "f:" + key}))
		entries = append(entries, records.Entry{Namespace: namespace, Key: key, Bytes: bytes})
	}
	for _, e := range records.Surplus(entries, maxStandbyClaimsBytes, maxStandbyClaimsBytes) {
		delete(claims, e.Key)
	}
}

// isGuarded returns whether a new PVC of the volume's name would shadow a standby copy.
func (v *agentVolume) isGuarded(namespace *corev1.Namespace) bool {
	switch s := v.From; {
	case v.pool == nil || s.Image.IsPrimary():
		return false
	case s.HasPV():
		return s.AwaitsApplication()
	}
	// The first copy is under way. Without the label, the other cluster could block PVCs in any namespace.
	return v.role == StandbyRole && v.Release == nil && pvc.AcceptsStandby(namespace)
}

// guardStandbyClaims brings the StandbyClaims object up to date, and creates it if it is missing. A failure
// also goes into the heartbeats, so that the volumes which the list lacks become a problem.
func (r *round) guardStandbyClaims(ctx context.Context) error {
	wanted := r.standbyClaims(ctx)
	list := &v1alpha1.StandbyClaims{
		Namespace: r.Namespace, Name: v1alpha1.AgentName,
	}
	err := r.Client.Get(ctx, client.ObjectKeyFromObject(list), list)
	switch {
	case apierrors.IsNotFound(err):
		list.Volumes = wanted
		err = r.Client.Create(ctx, list, client.FieldOwner(v1alpha1.Manager))
	case err == nil && !maps.Equal(list.Volumes, wanted):
		list.Volumes = wanted
		err = r.Client.Update(ctx, list, client.FieldOwner(v1alpha1.Manager))
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("list the standby PVCs in StandbyClaims %s: %w", client.ObjectKeyFromObject(list), err)
	for _, pool := range r.reading.Pools {
		pool.Heartbeat.GuardProblem = err.Error()
	}
	return err
}
