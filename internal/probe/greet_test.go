package probe

import (
	"bytes"
	"context"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestGreet(t *testing.T) {
	for name, c := range map[string]struct {
		says string
		want string
	}{
		"msgr v2":                     {"ceph v2\n\x10\x00", ""},
		"msgr v1":                     {"ceph v027", ""},
		"another server":              {"SSH-2.0-OpenSSH", "this is not Ceph"},
		"a server that sends nothing": {"", "wait for the banner of Ceph"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				err := readGreeting(ctx, connect(saying([]byte(c.says))))
				if c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
			})
		})
	}
	require.NoError(t, Greet(t.Context(), serve(t, ceph(EntityMon, maxAnswer)), time.Minute))
	require.Error(t, Greet(t.Context(), netip.MustParseAddrPort("127.0.0.1:1"), time.Minute))
}

func TestAdvertisedAddress(t *testing.T) {
	for name, c := range map[string]struct {
		says          []byte
		want, problem string
	}{
		"msgr v1 has it":         {says: recorded(t, "mon-v1"), want: "10.9.0.1"},
		"msgr v2 does not":       {says: []byte("ceph v2\n\x10\x00"), want: "invalid IP"},
		"only the banner of v1":  {says: []byte("ceph v027"), problem: "wait for the address"},
		"another server answers": {says: []byte("SSH-2.0-OpenSSH"), problem: "this is not Ceph"},
	} {
		t.Run(name, func(t *testing.T) {
			advertised, err := readAdvertised(bytes.NewReader(c.says))
			if c.problem != "" {
				require.ErrorContains(t, err, c.problem)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, advertised.String())
		})
	}
}
