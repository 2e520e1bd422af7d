package rbd

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMapsDisagree(t *testing.T) {
	side := func(versions string, hasMap bool) Versions {
		found := Versions{Sets: map[int64]string{}, HasMap: hasMap}
		if versions != "" {
			found.Sets[0] = versions
		}
		return found
	}
	mapped := func(versions string) Versions { return side(versions, true) }
	scanned := func(versions string) Versions { return side(versions, false) }
	for name, c := range map[string]struct {
		a, b Versions
		want bool
	}{
		"both have the object":                      {mapped("7"), mapped("9"), false},
		"neither has it":                            {mapped(""), mapped(""), false},
		"one map lacks it":                          {mapped("7"), mapped(""), true},
		"one map has it, although it doesn't exist": {mapped("empty"), mapped(""), true},
		"one map lacks one object of a striped set": {mapped("7,8"), mapped("7,-"), true},
		"both maps lack the same object of a set":   {mapped("7,-"), mapped("9,-"), false},
		"without maps, only the data counts":        {scanned("7"), scanned(""), false},
		"the only valid map lacks it":               {scanned("7"), mapped(""), true},
		"the only valid map has it":                 {scanned(""), mapped("7"), false},
		"one image has been flattened":              {mapped("7"), mapped("parent"), false},
		"flattening has left out the zeros":         {mapped(""), mapped("parent"), false},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, MapsDisagree(c.a, c.b, 0))
			require.Equal(t, c.want, MapsDisagree(c.b, c.a, 0))
		})
	}
}
