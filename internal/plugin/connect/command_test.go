package connect

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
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

func TestOnlyTheSourceOfAFileSystemGetsAToken(t *testing.T) {
	var east, west site
	east.Name = "east"
	west.Name = "west"
	for source, target := range map[string]string{"east": "west", "west": "east"} {
		importer, issuer := connectOptions{from: source}.direction(east, west)
		require.Equal(t, source, importer.Name)
		require.Equal(t, target, issuer.Name)
	}
}

func TestConnectWarnsThatCephFSMirroringLosesData(t *testing.T) {
	for name, tc := range map[string]struct {
		flags []string
		warns bool
	}{
		"a file system":               {flags: []string{"--filesystem=files"}, warns: true},
		"two file systems and a pool": {flags: []string{"--filesystem=files,home", "--pool=mirrored"}, warns: true},
		"only a pool":                 {flags: []string{"--pool=mirrored"}},
		"a dry run, as from cron":     {flags: []string{"--filesystem=files", "--dry-run"}},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr bytes.Buffer
			cmd := Command("")
			cmd.SilenceErrors, cmd.SilenceUsage = true, true
			cmd.SetErr(&stderr)
			cmd.SetArgs(append([]string{"east", "west", "--from=east", "--kubeconfig=" + os.DevNull}, tc.flags...))

			// The kubeconfig is empty, so the command stops as soon as it needs a cluster.
			require.ErrorContains(t, cmd.ExecuteContext(t.Context()), "east: ")

			printed := output.OneLine(stderr.String())
			if !tc.warns {
				require.Empty(t, printed)
				return
			}
			require.Equal(t, 1, strings.Count(printed, "WARNING: Don't rely on CephFS mirroring"), printed)
			require.Contains(t, printed, "Ceph 20.2.4")
			require.Contains(t, printed, "use VolSync")
			require.Contains(t, printed, advice.Docs+"use/cephfs.md")
		})
	}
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
