package drtest

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// RestartMirrorWithPod restarts rbd-mirror, and lets its pod show that.
func (s *Site) RestartMirrorWithPod() {
	s.T.Helper()
	require.NoError(s.T, s.RestartMirror(s.T.Context()))
	s.restartMirrorPod()
}

// ResumeTransfer lets a snapshot of a volume arrive in the model's west, and calls interrupt in the middle of its
// transfer. Like rbd-mirror after that, it leaves out the first changed object of the second half.
func (w *World) ResumeTransfer(name string, interrupt func()) {
	w.T.Helper()
	image := ImageOf(name)
	w.Model.Edit(func() { w.Model.Stalled[image] = true })
	taken := w.East.Snapshot(name)
	w.Await("the transfer is halfway", func() bool { return w.West.Image(name).Progress == ObjectCount/2 })
	interrupt()
	w.Model.Edit(func() {
		copied, original := w.Model.West.Images[image], w.Model.East.Images[image]
		for copied.copied < len(copied.Head) {
			if copied.copied++; !hasSameData(copied.Head[copied.copied-1], original.Head[copied.copied-1]) {
				break
			}
		}
		delete(w.Model.Stalled, image)
	})
	w.Await("Ceph calls the copy complete", func() bool { return w.West.Image(name).HasReceived(taken.ID) })
}

// FailReplayer lets west's rbd-mirror in the model report an error for a copy while do runs.
func (w *World) FailReplayer(name string, do func()) {
	w.T.Helper()
	w.Model.Edit(func() {
		w.Model.West.IsMirrorStopped = true
		w.Model.West.Images[ImageOf(name)].Report = rbd.Report{State: "up+error"}
	})
	do()
	require.NoError(w.T, w.West.StartMirror(w.T.Context()))
	time.Sleep(2 * ModelTick)
}
