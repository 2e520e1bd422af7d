package rbd

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDifferences(t *testing.T) {
	// sums has one block for each letter, and a dot stands for zeros.
	sums := func(blocks string) []byte {
		var all []byte
		for _, letter := range []byte(strings.ReplaceAll(blocks, ".", "\x00")) {
			all = append(all, bytes.Repeat([]byte{letter}, blockSumSize)...)
		}
		return all
	}
	const start = 1 << 20
	at := func(block, blocks int64, isZero bool) Extent {
		return Extent{Offset: start + block*BlockSize, Length: blocks * BlockSize, IsZero: isZero}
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
		"damage beside trimmed space": {"..cd", "abxd", []Extent{at(0, 2, true), at(2, 1, false)}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Differences(start, sums(c.original), sums(c.copied))
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
	for _, blocks := range [][2]string{{"ab", "a"}, {"", ""}} {
		_, err := Differences(start, sums(blocks[0]), sums(blocks[1]))
		require.Error(t, err, "what wasn't read isn't equal")
	}
}
