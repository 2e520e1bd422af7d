package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhenAUserCountsAsEncrypted(t *testing.T) {
	const user = "client.peer-of.pool"
	entry := func(section, name, value string) ConfigEntry {
		return ConfigEntry{Section: section, Name: name, Value: value}
	}
	ours, byRook := entry(user, ClientModeOption, "secure"), entry("global", osdModeOption, "secure")
	onDisks := func(modes string) ConfigEntry { return ConfigEntry{"osd", "class:hdd", osdModeOption, modes} }
	for name, c := range map[string]struct {
		config                  []ConfigEntry
		mon, osd                Daemon
		isEncrypted, isOptedOut bool
		obstacle                string
	}{
		"Ceph's defaults":             {},
		"after connect":               {config: []ConfigEntry{ours}, isEncrypted: true},
		"Rook's encryption":           {config: []ConfigEntry{byRook}, isEncrypted: true},
		"only some OSDs insist":       {config: []ConfigEntry{onDisks("secure")}},
		"one OSD is an exception":     {config: []ConfigEntry{byRook, entry("osd.0", osdModeOption, "crc,secure")}},
		"an OSD has yet to insist":    {config: []ConfigEntry{byRook}, osd: Daemon{RunningModes: "crc secure"}},
		"all clients have to encrypt": {config: []ConfigEntry{entry("client", ClientModeOption, "secure")}},
		"all clients needn't":         {config: []ConfigEntry{entry("client", ClientModeOption, "crc")}},
		"the user needn't": {
			config: []ConfigEntry{entry(user, ClientModeOption, "secure crc")}, isOptedOut: true,
		},
		"an OSD with msgr1": {
			config: []ConfigEntry{ours, byRook}, osd: Daemon{HasOnlyMsgr1: true}, obstacle: "osd.0 only speaks msgr1",
		},
		"a mon with msgr1": {
			config: []ConfigEntry{ours}, mon: Daemon{HasOnlyMsgr1: true}, obstacle: "mon.a only speaks msgr1",
		},
		"a mon with crc": {
			config:   []ConfigEntry{ours, entry("mon", monModeOption, "crc")},
			obstacle: "mon.a doesn't allow the secure mode",
		},
		"some OSDs with crc": {
			config: []ConfigEntry{ours, byRook, onDisks("crc")}, obstacle: "osd.0 doesn't allow the secure mode",
		},
		"crc in an OSD's file": {
			config: []ConfigEntry{ours}, osd: Daemon{RunningModes: "crc"},
			obstacle: "osd.0 doesn't allow the secure mode",
		},
		"crc is overridden": {
			config: []ConfigEntry{
				ours, entry("global", osdModeOption, "crc"), entry("osd", osdModeOption, "secure"),
			},
			isEncrypted: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.mon.Name, c.osd.Name = "mon.a", "osd.0"
			transport := Transport{Config: c.config, Daemons: []Daemon{c.mon, c.osd}}
			require.Equal(t, c.isEncrypted, transport.Encrypts(user))
			require.Equal(t, c.isOptedOut, transport.IsOptedOut(user))
			require.Equal(t, c.obstacle, transport.Obstacle())
		})
	}
}

func TestUserWithADotInItsNameInheritsOptions(t *testing.T) {
	parent := ConfigEntry{Section: "client.peer-of", Name: ConcurrencyOption, Value: "5"}
	transport := Transport{Config: []ConfigEntry{{Section: "global", Name: ConcurrencyOption, Value: "20"}, parent}}
	require.Equal(t, []ConfigEntry{parent}, transport.Settings("client.peer-of.pool", ConcurrencyOption))
}
