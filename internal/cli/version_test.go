package cli

import (
	"io"
	"testing"
)

func TestVersionOutput(t *testing.T) {
	for name, c := range map[string]struct {
		versions
		format string
	}{
		"same":          {versions{"v0.1.0", "v0.1.0", "v1.37.2"}, ""},
		"skew":          {versions{"v0.1.0", "v0.2.0", "v1.37.2"}, ""},
		"not-installed": {versions{"v0.1.0", unknownVersion, "v1.37.2"}, ""},
		"no-cluster":    {versions{Client: "v0.1.0"}, ""},
		"json":          {versions{"v0.1.0", "v0.1.0", "v1.37.2"}, "json"},
	} {
		t.Run(name, func(t *testing.T) {
			compareText(t, "version-"+name, func(w io.Writer) error { return c.print(w, w, as(c.format)) })
		})
	}
}
