package agent_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// largeLabels returns about 760 kB of valid labels.
func largeLabels() map[string]string {
	found, prefix := map[string]string{}, strings.Repeat(strings.Repeat("p", 61)+".", 4)+"io/"
	for n := range 2000 {
		found[fmt.Sprintf("%s%063d", prefix, n)] = strings.Repeat("v", 63)
	}
	return found
}

func sizeOfRecords(s *drtest.Site, object string) (size int) {
	s.T.Helper()
	stored, err := s.Pool().WholeOmap(s.T.Context(), object)
	require.NoError(s.T, err)
	for key, text := range stored {
		size += len(key) + len(text)
	}
	return size
}

func TestLargeLabelsOfPendingPVCsStayOutOfTheRecords(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		for n := range 3 {
			w.East.Add(&corev1.PersistentVolumeClaim{Namespace: "hr", Name: fmt.Sprint("p", n), Labels: largeLabels()})
		}
		a.Round()
		require.Less(t, sizeOfRecords(w.East, v1alpha1.RecordsObject), 16<<10)
		require.Less(t, sizeOfRecords(w.West, v1alpha1.PeerRecordsObject), 16<<10)

		w.Disaster()
		force := w.Command().Everywhere()
		force.Labels = labels.SelectorFromSet(labels.Set{"app": "a"})
		require.Contains(t, force.Must(drtest.ForceWest), "p0, p1, p2")
	})
}

func TestLargeMetadataIsOnlyAProblemOfItsVolume(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a", "b").StartAgents()
		w.East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Labels = labels.Merge(largeLabels(), claim.Labels)
			claim.Annotations = map[string]string{"note": strings.Repeat("<", 30<<10)}
		})
		a.Await("b", status.Protected)
		a.Await("a", status.Problem)
		require.Contains(t, strings.Join(a.OfWest.Status("a").Problems, " "), "take more than 32 KiB")
		require.Less(t, sizeOfRecords(w.East, v1alpha1.RecordsObject), 48<<10)
		require.Less(t, len(drtest.Encode(drtest.Get(w.East, drtest.VolumeNamed("a")).Annotations)), 96<<10)

		want := w.East.Read("a")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}

func TestMessagesInTheRecordsAreShort(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.WithVolumes("b")
		for _, name := range []string{"a", "b"} {
			w.East.Annotate(name, v1alpha1.SnapshotIntervalAnnotation, strings.Repeat("x", 100<<10))
		}
		a.Round()
		require.Less(t, sizeOfRecords(w.East, v1alpha1.RecordsObject), 16<<10)
	})
}

// bloat adds the records that an earlier release has written for PVCs with large labels.
func bloat(s *drtest.Site, object string) {
	s.T.Helper()
	text := drtest.Encode(records.Claim{Labels: map[string]string{"large": strings.Repeat("v", 760_000)}})
	for n := range 46 {
		entry := map[string]string{fmt.Sprint("claim/hr/p", n): text}
		require.NoError(s.T, s.Pool().SetOmap(s.T.Context(), object, entry))
	}
	_, err := s.Pool().WholeOmap(s.T.Context(), object)
	require.ErrorContains(s.T, err, "bytes of records")
}

func TestAgentsRecoverFromRecordsThatAreTooLarge(t *testing.T) {
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		bloat(w.East, v1alpha1.RecordsObject)
		bloat(w.West, v1alpha1.PeerRecordsObject)
		a.OfEast, a.OfWest = w.NewAgent(w.East, w.West), w.NewAgent(w.West, w.East)

		a.OfWest.RunRound()
		require.NoError(t, a.OfWest.Last.PeerErr, "west doesn't have to wait for the upgrade of east")
		a.OfEast.RunRound()
		require.Less(t, sizeOfRecords(w.East, v1alpha1.RecordsObject), 16<<10)
		require.Less(t, sizeOfRecords(w.West, v1alpha1.PeerRecordsObject), 16<<10)
		a.Await("a", status.Protected)
	})
}

func TestForcedFailoverReadsRecordsThatAreTooLarge(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		bloat(w.West, v1alpha1.PeerRecordsObject)
		require.NoError(t, w.West.Pool().SetOmap(t.Context(), v1alpha1.PeerRecordsObject,
			map[string]string{"claim/hr/*": `{"unlisted":7}`}))
		w.Disaster()
		output := w.Command().Everywhere().Must(drtest.ForceWest)
		require.Contains(t, output, "can't recover these PVCs of namespace hr")
		require.Contains(t, output, "namespace hr in east had 7 further PVCs")
		w.West.RequireUsable("a", want)
	})
}
