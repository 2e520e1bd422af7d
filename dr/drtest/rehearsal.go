package drtest

import (
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PastState is a state of the volume a that west has as a point.
type PastState struct {
	Time time.Time
	Data Content
}

// WithMistake gives the volumes a point with good data, and a newer one with bad data.
func (w *World) WithMistake(names ...string) (h *History, good, bad PastState) {
	w.T.Helper()
	h = w.WithPoints("3x1s", names...)
	for _, name := range names {
		w.East.Resize(name, "1Mi", "1Mi")
		w.West.Resize(name, "1Mi", "1Mi")
	}
	h.Advance("second")
	good = PastState{h.Advance("good"), w.East.Read("a")}
	bad = PastState{h.Advance("bad"), w.East.Read("a")}
	h.Advance("worse")
	return h, good, bad
}

// RequireRehearsed requires that the rehearsal's PVC a has this data, followed by zeros if it is larger.
func (s *Site) RequireRehearsed(want Content, about string) {
	s.T.Helper()
	got := s.ReadImage(s.RehearsedImage("a"))
	padded := make(Content, max(len(want), len(got)))
	copy(padded, want)
	RequireData(s.T, padded, got, about)
}

// RehearsedImage returns the image that a pod gets for a PVC of the rehearsal in the namespace trial, or for
// NAMESPACE/NAME.
func (s *Site) RehearsedImage(name string) string {
	s.T.Helper()
	if !strings.Contains(name, "/") {
		name = "trial/" + name
	}
	pv := &corev1.PersistentVolume{}
	pv.Name = Get(s, ClaimNamed(name)).Spec.VolumeName
	h, isKnown := volume.HandleOf(Get(s, pv))
	require.True(s.T, isKnown)
	record, err := s.Pool().CSIRecord(s.T.Context(), h)
	require.NoError(s.T, err)
	return record.Image
}
