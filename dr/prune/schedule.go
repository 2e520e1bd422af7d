package prune

import (
	"context"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file decides which released volumes --older-than keeps. Nobody reads the list of a scheduled run before it is
// deleted, so whatever isn't known counts against the deletion.

// explainAge returns why a released volume isn't old enough, or "" if it is.
func explainAge(v *volume.Volume, olderThan time.Duration, now time.Time) string {
	switch {
	case v.Release.Since.IsZero() || v.From.IsReleaseUnnoticed():
		return "it is unknown when its PVC was deleted. To delete it, run the command without --older-than"
	case now.Sub(v.Release.Since) <= olderThan:
		return "its PVC was deleted more recently than --older-than allows"
	}
	return ""
}

// explainHold returns why the recovery points of a volume count as being on hold, or "" if they don't. A Namespace
// that has been deleted holds nothing.
func explainHold(ctx context.Context, v *volume.Volume, clusters []*pvc.Inventory) string {
	name := v.Key.Namespace
	for _, cluster := range clusters {
		namespace, err := cluster.Namespace(ctx, name)
		if err != nil {
			return fmt.Sprintf("the recovery points of its namespace may be on hold: %v", err)
		}
		policy, err := points.PolicyOf(namespace)
		if err != nil {
			return fmt.Sprintf("the annotation %s of namespace %s in %s is invalid, which counts as hold",
				v1alpha1.RecoveryPointsAnnotation, name, cluster.Name)
		}
		if policy.Mode == points.Hold {
			return fmt.Sprintf("the recovery points of namespace %s are on hold in %s", name, cluster.Name)
		}
	}
	return ""
}

// skipHeld leaves out the volumes whose recovery points are on hold in either cluster. It reads the Namespaces anew
// each time, because somebody can set a hold while the command waits.
func (p pruner) skipHeld(ctx context.Context, volumes []*volume.Volume) error {
	var clusters []*pvc.Inventory
	for _, s := range volumes[0].Sides() {
		clusters = append(clusters, &pvc.Inventory{Name: s.Cluster.Name, Client: s.Cluster.Client})
	}
	return volume.ForEach(volumes, func(v *volume.Volume) error {
		if why := explainHold(ctx, v, clusters); why != "" {
			return p.leave(v, why)
		}
		return nil
	})
}
