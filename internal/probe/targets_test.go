package probe

import (
	"encoding/base64"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

const key = "AQBsecretsecretsecretsecretsecretsecret=="

func tokenOf(t testing.TB, monHost string) []byte {
	t.Helper()
	text, err := json.Marshal(map[string]string{
		"fsid": "c9a1", "client_id": "rbd-mirror-peer", "key": key, "mon_host": monHost, "namespace": "rook-ceph",
	})
	require.NoError(t, err)
	return []byte(base64.StdEncoding.EncodeToString(text) + "\n")
}

func TestTargetsOfToken(t *testing.T) {
	for name, c := range map[string]struct {
		monHost string
		want    []string
	}{
		"as Rook writes it": {"242.0.0.10:3300,242.0.0.11:3300", []string{"242.0.0.10", "242.0.0.11"}},
		"as Ceph writes it": {
			"[v2:242.0.0.10:3300/0,v1:242.0.0.10:6789/0],[v2:242.0.0.11:3300/0,v1:242.0.0.11:6789/0]",
			[]string{"242.0.0.10", "242.0.0.11"},
		},
		"IPv6": {
			"[v2:[fd00::10]:3300,v1:[fd00::10]:6789],[fd00::11]:3300,fd00::12",
			[]string{"fd00::10", "fd00::11", "fd00::12"},
		},
		"without ports, and separated by a space": {"242.0.0.10 242.0.0.11", []string{"242.0.0.10", "242.0.0.11"}},
		"groups of one, separated by a semicolon": {
			"[v2:242.0.0.10:3300];[v1:242.0.0.11:6789]", []string{"242.0.0.10", "242.0.0.11"},
		},
		"a mon with two entries": {"242.0.0.10:3300,242.0.0.10:6789", []string{"242.0.0.10"}},
	} {
		t.Run(name, func(t *testing.T) {
			targets, err := TargetsOfToken(tokenOf(t, c.monHost))
			require.NoError(t, err)
			for i := range c.want {
				c.want[i] = "mon=" + c.want[i]
			}
			require.Equal(t, c.want, targets)
		})
	}
}

func TestTokenErrorsDoNotContainTheToken(t *testing.T) {
	whole := tokenOf(t, "mon.example")
	for name, token := range map[string][]byte{
		"not base64": []byte(key + "!"),
		"not JSON":   []byte(base64.StdEncoding.EncodeToString([]byte(key))),
		"mon_host is not a string": []byte(
			base64.StdEncoding.EncodeToString([]byte(`{"key":"` + key + `","mon_host":["` + key + `"]}`))),
		"no mon_host":        tokenOf(t, ""),
		"a name in mon_host": whole,
		"a key in mon_host":  tokenOf(t, key),
	} {
		t.Run(name, func(t *testing.T) {
			_, err := TargetsOfToken(token)
			require.Error(t, err)
			require.NotContains(t, err.Error(), "secret")
			require.NotContains(t, err.Error(), string(whole[:8]))
		})
	}
}

func TestTargetsOfStatus(t *testing.T) {
	const form = `{"apiVersion": "status.rook-clusterset.io/v1", "kind": "Status", "fieldOfTomorrow": true, "daemons": `
	targets, err := TargetsOfStatus([]byte(form + `[
	  {"namespace": "rook-ceph", "type": "mon", "id": "a", "globalIP": "242.0.0.10", "state": "ok"},
	  {"namespace": "rook-ceph", "type": "mon", "id": "b", "globalIP": "242.0.0.11", "state": "leaving"},
	  {"namespace": "rook-ceph", "type": "mon", "id": "c", "globalIP": "242.0.0.12", "state": "mon_being_replaced"},
	  {"namespace": "rook-ceph", "type": "mgr", "id": "a", "globalIP": "", "state": "host_network"},
	  {"namespace": "rook-ceph", "type": "osd", "id": "12", "globalIP": "242.0.0.20"},
	  {"namespace": "rook-ceph", "type": "osd", "id": "13", "globalIP": ""}]}`))
	require.NoError(t, err)
	require.Equal(t, []string{"rook-ceph/mon.a=242.0.0.10", "rook-ceph/osd.12=242.0.0.20", "rook-ceph/osd.13="},
		targets)

	for _, wrong := range []string{
		"", "{}", "[]", form + "[]}",
		`{"apiVersion": "status.rook-clusterset.io/v2", "daemons": [{"type":"mon","id":"a"}]}`,
	} {
		_, err := TargetsOfStatus([]byte(wrong))
		require.Error(t, err, wrong)
	}
}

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

func FuzzTargetsOfToken(f *testing.F) {
	f.Add(tokenOf(f, "[v2:242.0.0.10:3300/0,v1:242.0.0.10:6789/0],[fd00::11]:3300"))
	f.Add([]byte("e30="))
	f.Fuzz(func(t *testing.T, token []byte) {
		targets, err := TargetsOfToken(token)
		if err == nil {
			require.NotEmpty(t, targets)
		}
		for _, text := range targets {
			target, err := ParseTarget(text)
			require.NoError(t, err)
			require.True(t, target.Address.IsValid())
		}
	})
}
