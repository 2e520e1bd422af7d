package probe

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestDocumentationShowsTheOutputOfProbe(t *testing.T) {
	const here, mon, osd = "242.1.255.1", "mon", "osd"
	const other = "the daemon advertises 10.244.0.9:6801"
	findings := []cephprobe.Finding{
		{
			Daemon: mon, Address: "242.0.0.10:3300", Protocol: "v2", Entity: "mon", SeenAs: here, Verdict: cephprobe.OK,
			Level: cephprobe.LevelOK,
		},
		{
			Daemon: mon, Address: "242.0.0.10:6789", Protocol: "v1", Advertised: "242.0.0.10:6789", SeenAs: here,
			Verdict: cephprobe.OK, Level: cephprobe.LevelOK,
		},
		{
			Daemon: osd, Address: "242.0.0.20:6800", Protocol: "v2", Entity: "osd", SeenAs: here,
			Verdict: cephprobe.AdvertisesOther, Level: cephprobe.LevelFault, Description: other,
		},
		{
			Daemon: osd, Address: "242.0.0.20:6801", Protocol: "v1", Advertised: "10.244.0.9:6801", SeenAs: here,
			Verdict: cephprobe.AdvertisesOther, Level: cephprobe.LevelFault, Description: other,
		},
	}
	var out bytes.Buffer
	require.NoError(t, printFindings(&out, findings, plugintest.OutputFlags("")))
	plugintest.CompareText(t, "probe", func(w io.Writer) error {
		return printFindings(w, findings, plugintest.OutputFlags(""))
	})
	shown, err := pages.Shown("../..", "docs/set-up/connect.md")
	require.NoError(t, err)
	require.True(t, strings.HasPrefix(out.String(), shown[0]), out.String())
}
