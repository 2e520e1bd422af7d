package records_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestSurplusSparesTheSmallerNamespaces(t *testing.T) {
	entries := []records.Entry{
		{Namespace: "large", Key: "a", Bytes: 40},
		{Namespace: "large", Key: "b", Bytes: 30},
		{Namespace: "large", Key: "c", Bytes: 20},
		{Namespace: "small", Key: "d", Bytes: 25},
	}
	require.Empty(t, records.Surplus(entries, 115, 115))
	require.Equal(t, entries[:1], records.Surplus(entries, 80, 80))
	require.ElementsMatch(t, entries[:2], records.Surplus(entries, 115, 25))
}

func TestManyPVCsOfOneNamespaceAreOnlyCounted(t *testing.T) {
	claimOf := func(namespace, name string) records.ImageClaim {
		claim := &corev1.PersistentVolumeClaim{Namespace: namespace, Name: name}
		return records.ImageClaim{PersistentVolumeClaim: claim}
	}
	bound := claimOf("hr", strings.Repeat("z", 253))
	bound.Image = volume.Location{PoolName: "pool", ImageName: "image"}
	claims := []records.ImageClaim{bound, claimOf("shop", "a")}
	for n := range 3000 {
		claims = append(claims, claimOf("hr", fmt.Sprintf("%0200d", n)))
	}
	stored := records.WithMissingClaims(nil, "", claims)

	require.Less(t, len(pvc.Encode(stored)), 300<<10)
	require.Contains(t, stored, "claim/shop/a")
	require.Contains(t, stored, "claim/hr/"+bound.Name)
	require.Len(t, claims, len(records.MissingClaimsIn(stored))+records.UnlistedClaimsIn(stored)["hr"])
	require.Equal(t, stored, records.Fit(stored))
	require.Empty(t, records.UnlistedClaimsIn(records.WithMissingClaims(stored, "hr", claims[:1])))
}

func TestManyLargeVolumesOnlyCostTheirOwnNamespaceItsRecords(t *testing.T) {
	stored := records.Omap{}
	add := func(namespace, name string, size int) {
		pv := corev1.PersistentVolume{Annotations: map[string]string{"note": strings.Repeat("x", size)}}
		pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: namespace, Name: name}
		records.Images.Set(stored, name, records.Image{GlobalID: name, PV: json.RawMessage(pvc.Encode(pv))})
	}
	add("shop", "a", 100<<10)
	add("shop", "huge", 700<<10)
	for n := range 400 {
		add("hr", fmt.Sprint(n), 90<<10)
	}
	fitted := records.Fit(stored)

	require.Less(t, len(pvc.Encode(fitted)), 25<<20)
	require.Len(t, fitted, len(stored))
	require.Equal(t, stored["volume/a"], fitted["volume/a"])
	for name, record := range records.Images.All(fitted) {
		require.Equal(t, name, record.GlobalID)
		require.Equal(t, record.PV == nil, record.Problem != "", name)
	}
	require.Contains(t, records.Images.Lookup(fitted, "huge").Problem, "no room")
}
