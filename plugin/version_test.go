package plugin

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestVersionOutput(t *testing.T) {
	running := func(version string) versions {
		return versions{"v0.1.0", version, "v1.37.2", []string{"registry.example/rook-clusterset:" + version}}
	}
	for name, c := range map[string]struct {
		versions
		format string
	}{
		"same":          {running("v0.1.0"), ""},
		"skew":          {running("v0.2.0"), ""},
		"not-installed": {versions{"v0.1.0", cluster.UnknownVersion, "v1.37.2", nil}, ""},
		"no-cluster":    {versions{Client: "v0.1.0"}, ""},
		"json":          {running("v0.1.0"), "json"},
	} {
		t.Run(name, func(t *testing.T) {
			plugintest.CompareText(t, "version-"+name, func(w io.Writer) error {
				return c.print(w, w, plugintest.OutputFlags(c.format))
			})
		})
	}
}

func TestClientVersionNeedsNoCluster(t *testing.T) {
	var out bytes.Buffer
	args := []string{"rook-clusterset", "version", "--client", "--kubeconfig=/does/not/exist"}
	require.Zero(t, execute(t, "v0.1.0", args, nil, &out, &out))
	require.Equal(t, "Client Version: v0.1.0\n", out.String())
}
