package probe

import (
	"bytes"
	"encoding/hex"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// recorded returns the bytes that a daemon of Ceph 18.2.7 sent to a probe: a mon at 10.9.0.1, and an OSD at 10.9.0.2
// that advertises 10.9.0.3.
func recorded(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".hex"))
	require.NoError(t, err)
	b, err := hex.DecodeString(strings.TrimSpace(string(text)))
	require.NoError(t, err)
	return b
}

func TestRecordedGreetingIsRead(t *testing.T) {
	greeting, err := DecodeGreeting(recorded(t, "mon-v1"))
	require.NoError(t, err)
	require.Equal(t, "10.9.0.1:6789", greeting.Advertised.String())
	require.Equal(t, "10.9.0.1", greeting.Seen.Addr().String())

	greeting, err = DecodeGreeting(recorded(t, "osd-v1"))
	require.NoError(t, err)
	require.Equal(t, "10.9.0.3:6801", greeting.Advertised.String(), "it was dialled at 10.9.0.2")
}

func TestRecordedFramesAreRead(t *testing.T) {
	for name, entity := range map[string]Entity{"mon-v2": EntityMon, "osd-v2": EntityOSD} {
		t.Run(name, func(t *testing.T) {
			said := bytes.NewBuffer(recorded(t, name))
			require.Equal(t, bannerV2, string(said.Next(len(bannerV2))))
			require.NoError(t, readFeatures(said))

			payload, err := readFrame(said, TagHello)
			require.NoError(t, err)
			hello, err := DecodeHello(payload)
			require.NoError(t, err)
			require.Equal(t, entity, hello.Entity)
			require.True(t, hello.Seen.IsValid())
			for range 2 {
				_, err := readFrame(said, TagAuthBadMethod)
				require.NoError(t, err)
			}
			require.Zero(t, said.Len())
		})
	}
}

func TestFrameRoundTrip(t *testing.T) {
	for _, text := range []string{"242.0.0.10:3300", "[fd00::10]:3300"} {
		t.Run(text, func(t *testing.T) {
			want := Hello{Entity: EntityClient, Seen: netip.MustParseAddrPort(text)}
			payload, err := readFrame(bytes.NewReader(appendHello(nil, want)), TagHello)
			require.NoError(t, err)
			got, err := DecodeHello(payload)
			require.NoError(t, err)
			require.Equal(t, want, got)
		})
	}
}

func TestInvalidFrames(t *testing.T) {
	frame := appendFrame(nil, TagHello, []byte("payload"))
	for name, change := range map[string]func([]byte) []byte{
		"the preamble is truncated":   func(b []byte) []byte { return b[:preambleSize-1] },
		"a wrong bit in the preamble": func(b []byte) []byte { b[2] ^= 1; return b },
		"the payload is truncated":    func(b []byte) []byte { return b[:len(b)-1] },
		"a wrong bit in the payload":  func(b []byte) []byte { b[preambleSize] ^= 1; return b },
		"the checksum is missing":     func(b []byte) []byte { return b[:preambleSize+crcSize-1] },
		"the frame is too long": func([]byte) []byte {
			return appendFrame(nil, TagHello, make([]byte, maxAnswer+1))
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := readFrame(bytes.NewReader(change(bytes.Clone(frame))), TagHello)
			require.Error(t, err)
		})
	}
}

func TestUnsupportedFeaturesAreReported(t *testing.T) {
	for name, c := range map[string]struct {
		features Features
		wrong    string
	}{
		"features of Ceph 18":         {Features{Supported: 3}, ""},
		"a known required feature":    {Features{Supported: 3, Required: 1}, ""},
		"no features":                 {Features{}, "older than 14.2.11"},
		"an unknown required feature": {Features{Supported: 7, Required: 4}, "0x4"},
	} {
		t.Run(name, func(t *testing.T) {
			err := readFeatures(bytes.NewReader(banner(c.features)[len(bannerV2):]))
			if c.wrong == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.wrong)
		})
	}
}

func FuzzFrames(f *testing.F) {
	for _, name := range []string{"mon-v1", "osd-v1", "mon-v2", "osd-v2"} {
		f.Add(recorded(f, name))
	}
	f.Add(recorded(f, "mon-v2")[len(bannerV2)+2+16:])
	f.Add(appendAddress([]byte{1}, netip.MustParseAddrPort("[fd00::10]:3300")))
	f.Fuzz(func(t *testing.T, b []byte) {
		if greeting, err := DecodeGreeting(b); err == nil {
			require.GreaterOrEqual(t, len(b), greetingSize)
			_ = greeting
		}
		if payload, err := readFrame(bytes.NewReader(b), TagHello); err == nil {
			require.LessOrEqual(t, len(payload), maxAnswer)
		}
		_ = readFeatures(bytes.NewReader(b))
		hello, err := DecodeHello(b)
		if err != nil || !hello.Seen.IsValid() {
			return
		}
		again, err := DecodeHello(appendAddress([]byte{byte(hello.Entity)}, hello.Seen))
		require.NoError(t, err)
		require.Equal(t, hello, again)
	})
}
