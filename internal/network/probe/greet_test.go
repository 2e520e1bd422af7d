package probe

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAdvertised(t *testing.T) {
	address := make([]byte, legacySize)
	copy(address[8:], []byte{0, 2, 0x1a, 0x85, 242, 0, 0, 10})
	for name, c := range map[string]struct{ says, want, fault string }{
		"msgr1":             {says: bannerV1 + string(address) + string(address), want: "242.0.0.10"},
		"msgr2":             {says: bannerV2, want: "invalid IP"},
		"only the banner":   {says: bannerV1, fault: "wait for the address"},
		"another protocol":  {says: "HTTP/1.1 400 Bad Request", fault: "HTTP/1.1"},
		"the daemon closes": {fault: "wait for the banner"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := readAdvertised(strings.NewReader(c.says))
			if c.fault != "" {
				require.ErrorContains(t, err, c.fault)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, got.String())
		})
	}

	_, err := Advertised(t.Context(), serve(t, ceph(EntityMon, maxAnswer)), time.Minute)
	require.NoError(t, err)
	_, err = Advertised(t.Context(), serve(t, saying(nil)), 50*time.Millisecond)
	require.Error(t, err, "a silent peer")
}
