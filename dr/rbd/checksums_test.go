package rbd

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDifferences(t *testing.T) {
	// sums has one block for each letter, a dot stands for a hole, and a 0 for zeros that are stored.
	sums := func(blocks string) []byte {
		var all []byte
		for _, letter := range []byte(strings.NewReplacer(".", "\x00", "0", "\x00").Replace(blocks)) {
			all = append(all, bytes.Repeat([]byte{letter}, blockSumSize)...)
		}
		return all
	}
	holes := func(blocks string) []byte {
		all := make([]byte, len(blocks))
		for i, letter := range blocks {
			if letter == '.' {
				all[i] = 1
			}
		}
		return all
	}
	const start = 1 << 20
	at := func(block, blocks int64, isTrimmed bool) Extent {
		return Extent{Offset: start + block*BlockSize, Length: blocks * BlockSize, IsTrimmed: isTrimmed}
	}
	for name, c := range map[string]struct {
		original, copied string
		want             []Extent
	}{
		"equal":                       {"ab.c", "ab.c", nil},
		"neighbours are one range":    {"abcd", "axxd", []Extent{at(1, 2, false)}},
		"separate ranges":             {"abcd", "xbcx", []Extent{at(0, 1, false), at(3, 1, false)}},
		"the copy lacks data":         {"abcd", "ab..", []Extent{at(2, 2, false)}},
		"one block was trimmed":       {"a.cd", "abcd", []Extent{at(1, 1, true)}},
		"zeros beside trimmed space":  {"0..0", "abcd", []Extent{at(0, 1, false), at(1, 2, true), at(3, 1, false)}},
		"damage beside trimmed space": {"..cd", "abxd", []Extent{at(0, 2, true), at(2, 1, false)}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Differences(start, sums(c.original), sums(c.copied), holes(c.original))
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
	got, err := Differences(start, sums("a."), sums("xx"), holes(".."))
	require.NoError(t, err)
	require.Equal(t, []Extent{at(0, 1, false), at(1, 1, true)}, got, "data in a pool that only reports holes")

	for _, blocks := range [][2]string{{"ab", "a"}, {"", ""}} {
		_, err := Differences(start, sums(blocks[0]), sums(blocks[1]), nil)
		require.Error(t, err, "what wasn't read isn't equal")
	}
}
