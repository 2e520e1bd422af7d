package records_test

import (
	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func oldAttachment() *storagev1.VolumeAttachment {
	return &storagev1.VolumeAttachment{Name: "of-a", UID: "old", Spec: storagev1.VolumeAttachmentSpec{
		NodeName: "n1", Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &drtest.VolumeNamed("a").Name},
	}}
}

// awaitingRestart leaves a volume whose mapping is older than its map options, and has damaged the copy.
func awaitingRestart(w *drtest.World) drtest.Expected {
	w.East.Provision("a", "a", drtest.OnlyLayering...)
	w.East.Write("a", "first")
	w.RunPod("a")
	w.East.Add(oldAttachment())
	agents := w.StartAgents()
	agents.Settle()
	w.Deallocate("a")
	agents.Round()
	require.NotEqual(w.T, w.East.Read("a"), w.West.Read("a"))
	return expect(w.East.Read("a"))
}

func checkRemap(w *drtest.World, want drtest.Expected) {
	agents := resumeAgents(w)
	agents.OfEast.Repair = true
	agents.Settle()
	require.Equal(w.T, status.Problem, w.Command().Status()["a"].State, "the old mapping still exists")

	w.East.Remove(oldAttachment())
	agents.Settle()
	w.Mirror(w.East, w.West, "a")
	agents.Round()
	require.Equal(w.T, 1, agents.OfEast.VerifyAll())
	agents.Await("a", status.Protected)
	drtest.RequireData(w.T, want.Data["a"], w.West.Read("a"), "the repaired copy")
}

func checkMapOptionsAreUndone(w *drtest.World, want drtest.Expected) {
	w.East.EditNamespace(drtest.WithoutLabels)
	require.NotEmpty(w.T, w.East.Image("a").MapOptions)
	w.Command().Must(drtest.RunUnprotect)
	require.Empty(w.T, w.East.Image("a").MapOptions)
	drtest.RequireData(w.T, want.Data["a"], w.East.Read("a"), "the unprotected volume")
}

// restricted leaves restrictions that west only has in its record, because rbd-mirror has replaced the copy.
func restricted(w *drtest.World) drtest.Expected {
	want := unprotected(w)
	w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("a")].Metadata[drtest.ServiceAccountsKey] = "db" })
	w.ProtectAll()
	w.RecreateCopy()
	require.Empty(w.T, w.West.Image("a").Restrictions)
	return want
}

func checkRestrictions(w *drtest.World, want drtest.Expected) {
	checkForcedSet(w, want)
	require.Equal(w.T, "db", w.West.Image("a").Restrictions.ServiceAccounts)
}
