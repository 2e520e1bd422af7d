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
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestAStaleTokenDoesNotPreventItsRenewal(t *testing.T) {
	result := func(name string, verdict outcome.Verdict) check.Result {
		return check.Result{Check: name, Verdict: verdict}
	}
	require.True(t, preventsConnect(result("leader", outcome.Failure)))
	require.False(t, preventsConnect(result("encryption", outcome.Warning)))
	require.False(t, preventsConnect(result("health", outcome.Failure)))
}

func TestConnectMergesTheWarningsOfBothClusters(t *testing.T) {
	unencrypted := check.Result{Check: "encryption", Outcome: outcome.Warn("Turn it on.", "it is off")}
	noLeader := check.Result{Check: "leader", Outcome: outcome.Fail("Read the log.", "there is none")}
	for name, c := range map[string]struct {
		ofWest    check.Report
		subjects  string
		isRefused bool
	}{
		"only east has the warning": {subjects: "east"},
		"both have it":              {ofWest: check.Report{unencrypted}, subjects: "east, west"},
		"west also has a failure": {
			ofWest: check.Report{unencrypted, noLeader}, subjects: "east, west", isRefused: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var screen bytes.Buffer
			cmd := &cobra.Command{}
			cmd.SetOut(&screen)
			cmd.SetErr(&screen)
			err := printChecks(cmd, []checkedSite{
				{site{Name: "east"}, check.Report{unencrypted}},
				{site{Name: "west"}, c.ofWest},
			})
			require.Equal(t, c.isRefused, err != nil, err)
			require.Equal(t, c.isRefused, strings.Contains(screen.String(), "Read the log."))
			require.Contains(t, screen.String(),
				"\n"+c.subjects+": warning: the encryption check reports: it is off. Turn it on.\n")
			require.Equal(t, 1, strings.Count(screen.String(), "it is off"))
		})
	}
}

func TestConnectPrintsTheContextOfTheClusterWithTheProblem(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(plugintest.WithoutInstall))
	defer server.Close()
	o := connectOptions{Kubeconfig: os.DevNull}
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

func TestADryRunFailsOnlyIfAKeyHasToChange(t *testing.T) {
	west := func(changes ...string) peering.KeyExchange {
		return peering.KeyExchange{Agents: []peering.AgentChanges{{Cluster: "west", Peer: "east", Changes: changes}}}
	}
	for name, c := range map[string]struct {
		keys        peering.KeyExchange
		prints      string
		isUnhealthy bool
	}{
		"no agents":     {},
		"a warning":     {keys: peering.KeyExchange{Warning: "Install the agent."}, prints: "Install the agent."},
		"a current key": {keys: west(), prints: "Volume agent in west: the key for east is current"},
		"a missing key": {
			keys: west("create Secret a"), prints: "Volume agent in west: would create Secret a", isUnhealthy: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var screen bytes.Buffer
			cmd := &cobra.Command{}
			cmd.SetOut(&screen)
			cmd.SetErr(&screen)
			err := printDryRun(cmd, peering.Plan{}, c.keys)
			require.Contains(t, screen.String(), c.prints)
			require.Equal(t, c.prints == "", screen.Len() == 0)
			if c.isUnhealthy {
				require.Equal(t, output.ExitUnhealthy, output.ExitCode(err))
			} else {
				require.NoError(t, err)
			}
		})
	}
}
