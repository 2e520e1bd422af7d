package drtest

import "github.com/stretchr/testify/require"

// RestartMirrorWithPod restarts rbd-mirror, and lets its pod show that.
func (s *Site) RestartMirrorWithPod() {
	s.T.Helper()
	require.NoError(s.T, s.RestartMirror(s.T.Context()))
	s.restartMirrorPod()
}
