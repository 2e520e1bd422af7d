package connect

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/plugintest"
)

func TestAStaleTokenDoesNotPreventItsRenewal(t *testing.T) {
	result := func(name string, verdict outcome.Verdict) check.Result {
		return check.Result{Check: name, Outcome: outcome.Outcome{Verdict: verdict}}
	}
	require.True(t, preventsConnect(result("leader", outcome.Failure)))
	require.False(t, preventsConnect(result("encryption", outcome.Warning)))
	require.False(t, preventsConnect(result("health", outcome.Failure)))
}

func TestConnectPrintsTheContextOfTheClusterWithTheProblem(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(plugintest.WithoutInstall))
	defer server.Close()
	o := connectOptions{TwoContexts: cluster.TwoContexts{Kubeconfig: os.DevNull}}
	flags := o.Select("", "rook-ceph")
	flags.Overrides.ClusterInfo.Server = server.URL
	c, err := flags.Connect(t.Context(), "", "")
	require.NoError(t, err)
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetOut(io.Discard)
	var out bytes.Buffer
	err = o.checkBoth(cmd, site{connection: c, flags: o.FlagsFor("north", "south")}, site{}, nil)
	output.PrintError(&out, "", output.ErrorAbout(err, plugintest.West))
	require.Contains(t, out.String(), "check --kubeconfig="+os.DevNull+" --context=north --pre")
	require.Contains(t, advice.StatusOfPeer().Line(o.FlagsFor("north", "south")), "--context=south")
}
