package probe

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTargetsOfArguments(t *testing.T) {
	for text, want := range map[string]Target{
		"rook-ceph/osd.1=242.0.0.10": {Daemon: "rook-ceph/osd.1", Want: EntityOSD, Ports: []uint16{6800, 6801}},
		"mon=242.0.0.10":             {Daemon: "mon", Want: EntityMon, Ports: []uint16{3300, 6789}},
		"osd=242.0.0.10":             {Daemon: "osd", Want: EntityOSD, Ports: []uint16{6800, 6801}},
		"mds=242.0.0.10":             {Daemon: "mds", Want: EntityMDS, Ports: []uint16{6800, 6801}},
		"osd=242.0.0.10:6808":        {Daemon: "osd", Want: EntityOSD, Ports: []uint16{6808}},
		"242.0.0.10:6789":            {Daemon: "242.0.0.10:6789", Want: EntityMon, Ports: []uint16{6789}},
		"242.0.0.10:6808":            {Daemon: "242.0.0.10:6808", Ports: []uint16{6808}},
		"242.0.0.10":                 {Daemon: "242.0.0.10", Ports: []uint16{3300, 6789, 6800, 6801}},
	} {
		t.Run(text, func(t *testing.T) {
			got, err := ParseTarget(text)
			require.NoError(t, err)
			require.Equal(t, "242.0.0.10", got.Address.String())
			want.Address = got.Address
			require.Equal(t, want, got)
		})
	}
	none, err := ParseTarget("rook-ceph/osd.1=")
	require.NoError(t, err)
	require.False(t, none.Address.IsValid())
	for _, wrong := range []string{"", "mon", "rgw=242.0.0.10", "mon=a.example", "a.example:3300"} {
		_, err := ParseTarget(wrong)
		require.Error(t, err, wrong)
	}
}
