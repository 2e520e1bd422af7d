package main

import (
	"io"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin"
)

// controller-runtime only accepts the first logger, so the plugin's hook would discard the manager's logs for good.
func TestTheManagerDoesNotInheritThePluginsLogger(t *testing.T) {
	manager, _, err := rootCommand("rook-clusterset").Find([]string{"manager"})
	require.NoError(t, err)
	require.NotNil(t, manager.PersistentPreRun)
}

func TestOnlyTheProgramOfTheImageOffersTheManager(t *testing.T) {
	for call, offersManager := range map[string]bool{
		"/usr/local/bin/rook-clusterset --help":            true,
		"/usr/local/bin/kubectl-rook_clusterset --help":    false,
		"kubectl-rook_clusterset.exe --help":               false,
		"/usr/local/bin/kubectl_complete-rook_clusterset ": false,
	} {
		t.Run(call, func(t *testing.T) {
			args := strings.Split(call, " ")
			var out strings.Builder
			require.Zero(t, plugin.Main(t.Context(), rootCommand(args[0]), args, nil, &out, io.Discard))
			require.Contains(t, out.String(), "status")
			require.Equal(t, offersManager, strings.Contains(out.String(), "manager"), out.String())
			require.NotContains(t, out.String(), "add-address")
		})
	}
}

func TestVersionComesFromTheLinkerOrFromTheModule(t *testing.T) {
	module := func(version string) *debug.BuildInfo { return &debug.BuildInfo{Main: debug.Module{Version: version}} }
	require.Equal(t, "v0.2.0", versionOf("v0.2.0", module("v0.1.1-0.20260301120000-0123456789ab")), "make build")
	require.Equal(t, "v0.1.0", versionOf("", module("v0.1.0")), "go install")
	require.Equal(t, "devel", versionOf("", module("(devel)")), "go build without Git")
	require.Equal(t, "devel", versionOf("", module("")), "go run with a file")
	require.Equal(t, "devel", versionOf("", nil), "no build information")
}
