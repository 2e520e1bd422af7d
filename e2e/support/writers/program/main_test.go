package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVerifyFindsLostWrites(t *testing.T) {
	for name, tc := range map[string]struct {
		content []byte
		want    string
	}{
		"all blocks":                {content: slices.Concat(block(0), block(1))},
		"the last block is missing": {content: block(0), want: "block 1"},
		"a block is empty":          {content: slices.Concat(make([]byte, blockSize), block(1)), want: "block 0"},
		"a block has older data":    {content: slices.Concat(block(0), block(0)), want: "block 1"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "file")
			require.NoError(t, os.WriteFile(path, tc.content, 0o600))
			if err := verify(path, "2"); tc.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, tc.want)
			}
		})
	}
}
