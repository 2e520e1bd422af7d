package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPhase(t *testing.T) {
	snapshot := func(name, state, primary string, isComplete bool) Snapshot {
		s := Snapshot{Name: ".mirror." + name + ".x"}
		s.Namespace.State, s.Namespace.PrimaryUUID, s.Namespace.Complete = state, primary, isComplete
		return s
	}
	var (
		own              = snapshot("primary", "primary", "", true)
		ownDemotion      = snapshot("primary", "demoted", "", true)
		received         = snapshot("non_primary", "non-primary", "east", true)
		receivedDemotion = snapshot("non_primary", "demoted", "east", true)
		arriving         = snapshot("non_primary", "non-primary", "east", false)
		arrivingDemotion = snapshot("non_primary", "demoted", "east", false)
		orphan           = snapshot("non_primary", "non-primary", "", true)
		readOnly         = []string{"non-primary"}
	)
	copyWith := func(snapshots ...Snapshot) Image {
		i := Image{ID: "1", Features: readOnly, Snapshots: snapshots}
		i.Mirroring.State, i.Mirroring.Mode = "enabled", "snapshot"
		return i
	}
	primary := func(features []string) Image {
		i := copyWith(own)
		i.Mirroring.Primary, i.Features = true, features
		return i
	}
	hidden := func(i Image) Image { i.IsHidden = true; return i }
	journaled, disabling := primary(nil), primary(nil)
	journaled.Mirroring.Mode, disabling.Mirroring.State = "journal", "disabling"

	for name, c := range map[string]struct {
		image Image
		want  Phase
	}{
		"there is no image":                    {Image{}, Absent},
		"an ordinary image":                    {Image{ID: "1"}, Unmirrored},
		"mirroring is being disabled":          {disabling, Unmirrored},
		"a copy from the trash":                {Image{ID: "1", Features: readOnly}, Unlinked},
		"a journal":                            {journaled, Journaled},
		"no snapshot has begun":                {copyWith(), FirstCopy},
		"the first snapshot is arriving":       {copyWith(arriving), FirstCopy},
		"somebody tried to promote the first":  {copyWith(arriving, orphan), Orphaned},
		"a snapshot has arrived":               {copyWith(received), CompleteCopy},
		"the peer's demotion has arrived":      {copyWith(received, receivedDemotion), CompleteCopy},
		"a former primary follows its peer":    {copyWith(ownDemotion, received), CompleteCopy},
		"a later snapshot is arriving":         {copyWith(received, arriving), HalfCopied},
		"the peer's demotion is arriving":      {copyWith(received, arrivingDemotion), HalfCopied},
		"a former primary begins to follow":    {copyWith(ownDemotion, arriving), HalfCopied},
		"it has just been demoted":             {copyWith(own, ownDemotion), Demoted},
		"a forced promotion waits":             {copyWith(received, orphan), Orphaned},
		"a forced promotion waits for a mix":   {copyWith(received, arriving, orphan), Orphaned},
		"hidden before the promotion":          {hidden(copyWith(received, arriving)), Hidden},
		"hidden while the promotion waits":     {hidden(copyWith(received, arriving, orphan)), Hidden},
		"hidden after the promotion":           {hidden(primary(nil)), Restoring},
		"hidden, and the promotion was killed": {hidden(primary(readOnly)), Restoring},
		"the promotion was killed at its end":  {primary(readOnly), Promoting},
		"writable":                             {primary(nil), Primary},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, c.image.Phase()) })
	}
}
