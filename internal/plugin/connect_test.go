package plugin

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
)

func TestConnectNeedsTwoClustersAndADirection(t *testing.T) {
	for args, want := range map[string]string{
		"east --pool a":                         "give the contexts of two clusters",
		"east --pool a east":                    "give the contexts of two clusters",
		"east west":                             "give --pool or --filesystem",
		"east west --filesystem a":              "give --from east or --from west",
		"east west --filesystem a --from north": "give --from east or --from west",
		"east west --pool a --from north":       "give east or west",
	} {
		var errOut bytes.Buffer
		code := execute(t, "", strings.Fields("rook-clusterset connect "+args), nil, io.Discard, &errOut)
		require.Equal(t, exitUnknown, code, args)
		require.Contains(t, errOut.String(), want, args)
	}
}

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
