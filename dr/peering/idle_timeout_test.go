package peering

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConnectSetsTheIdleTimeoutUnlessTheAdminHas(t *testing.T) {
	entry := func(section, name, value string) map[string]string {
		return map[string]string{"section": section, "name": name, "value": value}
	}
	ours := entry("client.rook-clusterset-peer-data", "ms_connection_idle_timeout", "30")
	for name, c := range map[string]struct {
		existing map[string]string
		isSet    bool
	}{
		"another option for the user": {entry("client.rook-clusterset-peer-data", "debug_ms", "1"), true},
		"the option for another user": {entry("client.backup", "ms_connection_idle_timeout", "60"), true},
		"the option for OSDs":         {entry("osd", "ms_connection_idle_timeout", "60"), true},
		"the option for the user":     {entry(ours["section"], "ms_connection_idle_timeout", "900"), false},
		"the option for all clients":  {entry("client", "ms_connection_idle_timeout", "60"), false},
		"the option for everything":   {entry("global", "ms_connection_idle_timeout", "60"), false},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			east.config = append(east.config, c.existing)
			want := []map[string]string{c.existing}
			if c.isSet {
				want = append(want, ours)
			}

			_, err := east.plan(west, Choices{})
			require.NoError(t, err)
			require.Len(t, east.config, 1, "a dry run changes nothing")
			east.connect(west, Choices{})

			require.Equal(t, want, east.config)
			require.Equal(t, []map[string]string{ours}, west.config)
		})
	}
}
