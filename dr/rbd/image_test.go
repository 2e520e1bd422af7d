package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSnapshotRecognizesADemotion(t *testing.T) {
	const own, copied = ".mirror.primary.x", ".mirror.non_primary.x"
	for name, c := range map[string]struct {
		snapshot, state           string
		isDemotion, isOwnDemotion bool
	}{
		"a snapshot of a primary image":    {snapshot: own, state: "primary"},
		"the copy of an ordinary snapshot": {snapshot: copied, state: "non-primary"},
		"the image's own demotion":         {snapshot: own, state: "demoted", isDemotion: true, isOwnDemotion: true},
		"the copy of the peer's demotion":  {snapshot: copied, state: "demoted", isDemotion: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := Snapshot{Name: c.snapshot}
			s.Namespace.State = c.state
			require.Equal(t, c.isDemotion, s.IsDemotion())
			require.Equal(t, c.isOwnDemotion, s.IsOwnDemotion())
		})
	}
}
