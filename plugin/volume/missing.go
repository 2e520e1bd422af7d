package volume

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// This file is about the PVCs that have no copy, although others in their namespace have one. After a failover, the
// application would silently get an empty volume for each of them.

const optOutAdvice = "if it doesn't need a copy, give the PVC the label " + v1alpha1.ProtectLabel + "=false"

// claim returns the PVC that exists in one of the clusters, or nil.
func (p pair) claim() *corev1.PersistentVolumeClaim {
	for _, s := range p.sides() {
		if s.HasClaim() {
			return s.Claim
		}
	}
	return nil
}

// exemptIfUnneeded exempts a PVC that has opted out or is temporary. Opting out never ends a protection that has begun.
func (v *volume) exemptIfUnneeded() {
	if v.protection == protected || v.from.IsMarked() || v.to.IsMarked() || v.claim() == nil {
		return
	}
	if err := pvc.CheckNeedsCopy(v.claim()); err != nil {
		v.protection, v.reason = exempt, err
	}
}

// protectedClaims returns the names of the PVCs for which one of the clusters has a protected PersistentVolume, and
// their namespaces.
func protectedClaims(clusters ...*inventory) (sets.Set[types.NamespacedName], sets.Set[string]) {
	names, namespaces := sets.New[types.NamespacedName](), sets.New[string]()
	for _, cluster := range clusters {
		for _, s := range cluster.markedSides() {
			names.Insert(client.ObjectKeyFromObject(s.Claim))
			namespaces.Insert(s.Claim.Namespace)
		}
	}
	return names, namespaces
}

// markMissingCopies sets volume.lacksCopy.
func markMissingCopies(found []*volume, from, to *inventory) {
	names, namespaces := protectedClaims(from, to)
	for _, v := range filter(found, isProtected) {
		namespaces.Insert(v.key.Namespace)
	}
	for _, v := range found {
		// A PVC from the application's manifests can wait for the standby of a protected volume.
		isWaiting := v.from.PV == nil && v.to.PV == nil && names.Has(v.key)
		isOther := v.protection == otherStorage && v.claim() != nil && !isWaiting
		v.lacksCopy = v.protection == unprotected || isOther && namespaces.Has(v.key.Namespace)
	}
}

// claimsWithoutCopy returns the PVCs of a cluster that need a copy, but whose PersistentVolumes aren't marked as
// protected. It only looks in the given namespaces, and doesn't ask Ceph.
func claimsWithoutCopy(
	ctx context.Context, i *inventory, namespaces sets.Set[string],
) []*corev1.PersistentVolumeClaim {
	covered := sets.New[*corev1.PersistentVolumeClaim]()
	for _, s := range i.markedSides() {
		covered.Insert(s.Claim)
	}
	return filter(slices.Collect(maps.Values(i.Claims)), func(claim *corev1.PersistentVolumeClaim) bool {
		if covered.Has(claim) || !namespaces.Has(claim.Namespace) || pvc.CheckNeedsCopy(claim) != nil {
			return false
		}
		return !obstacle.IsRefused((&pvc.Volume{Cluster: i.Inventory, Claim: claim}).CheckUnmanaged(ctx))
	})
}

// reportMissingCopies tells the peer which PVCs of a cluster have no copy, so that a forced failover can
// name them. The volume agent keeps the same records up to date.
func reportMissingCopies(ctx context.Context, r *runner, from *inventory) error {
	if r.DryRun {
		return nil
	}
	_, namespaces := protectedClaims(from)
	missing := claimsWithoutCopy(ctx, from, namespaces)
	pools := map[string]*side{}
	for _, v := range r.volumes {
		if v.to.image.IsMirrored() {
			pools[v.to.rookNamespace+"/"+v.to.poolName] = v.to
		}
		// Its first copy hasn't arrived.
		if v.from.IsMarked() && v.from.IsClaimed() && !v.to.HasPV() {
			missing = append(missing, v.from.Claim)
		}
	}
	var errs []error
	for _, s := range pools {
		stored, err := learnedRecords(ctx, s)
		if err == nil {
			wanted := stored.withMissingClaims(r.Namespace, missing)
			err = storeRecords(ctx, s, v1alpha1.PeerRecordsObject, stored, wanted)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// warnOfMissingCopies names the selected PVCs of the lost cluster that a forced failover can't bring back. It relies on
// what the survivor last learned, except for the PVCs that the lost cluster's API server still shows.
func warnOfMissingCopies(ctx context.Context, r *runner, lost, survivor *inventory, found []*volume) {
	images, inUse := sets.New[string](), sets.New[types.NamespacedName]()
	for _, v := range filter(found, isProtected) {
		if images.Insert(v.imageSpec()); !v.to.IsRetired() && !v.from.IsRetired() {
			inUse.Insert(v.key)
		}
	}
	_, namespaces := protectedClaims(lost, survivor)
	missing := claimsWithoutCopy(ctx, lost, namespaces)
	for _, s := range lost.markedSides() {
		if s.IsClaimed() && !images.Has(s.spec()) {
			missing = append(missing, s.Claim)
		}
	}
	for _, pool := range survivor.pools() {
		if info, _ := pool.poolInfo(ctx); !info.IsMirrored() {
			continue
		}
		learned, err := learnedRecords(ctx, pool)
		if err != nil {
			r.warn("it is unknown whether %s had PVCs without a copy: %v", lost.Name, err)
		}
		missing = append(missing, filter(learned.missingClaims(), func(claim *corev1.PersistentVolumeClaim) bool {
			// The record can be older than the protection.
			key := client.ObjectKeyFromObject(claim)
			return lost.Claims[key] == nil && !inUse.Has(key)
		})...)
	}
	names := sets.New[string]()
	for _, claim := range filter(missing, r.Selects) {
		names.Insert(r.Label(client.ObjectKeyFromObject(claim)))
	}
	var warnings []advice.Warning
	for _, name := range sets.List(names) {
		warnings = append(warnings, advice.Warning{
			Subject: name,
			Text: fmt.Sprintf("the PVC had no copy when %s last heard from %s, so the failover can't recover it.",
				survivor.Name, lost.Name),
		})
	}
	r.warnOfAll(warnings)
}
