package plugin

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/volume"
)

func TestVolumeCommandsRejectWrongArguments(t *testing.T) {
	for args, want := range map[string]string{
		"volume protect east":                          "contexts of two clusters",
		"volume failover east --all east":              "contexts of two clusters",
		"volume failover east west":                    "names of PVCs, -l, --all or -A",
		"volume failover east west data --all":         "names of PVCs, -l, --all or -A",
		"volume protect east west data --interval 30s": "minutes, hours or days",
		"volume resync east west data":                 "--discard east or --discard west",
		"volume failover east west data -A":            "names of PVCs, -l, --all or -A",
		"volume failover east west -A -n shop":         "either -n or -A",
		"volume status east west --max-age=-1m":        "a positive duration",
		"volume status west --kubeconfig=/dev/null":    "the other cluster wasn't named",
		"disconnect west":                              "give --pool",
	} {
		t.Run(args, func(t *testing.T) {
			err := runProgram(t, "test", strings.Fields("rook-clusterset "+args), nil, io.Discard, io.Discard)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestQuestionWithoutATerminalNeedsYes(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.SetIn(strings.NewReader("yes\n"))
	cmd.SetOut(io.Discard)
	require.ErrorContains(t, (&volumeOptions{}).confirm(cmd, "Discard?"), "give --yes")
	require.NoError(t, (&volumeOptions{yes: true}).confirm(cmd, "Discard?"))
}

func TestVolumeStatusOnlySucceedsIfAllAreProtected(t *testing.T) {
	for _, state := range []volume.State{volume.Protected, volume.Unprotected, volume.Problem, volume.Unknown} {
		t.Run(string(state), func(t *testing.T) {
			var out strings.Builder
			err := printVolumes(&out, &outputFlags{}, "", []volume.Status{{
				Namespace: "shop", Claim: "data", State: state, Primary: []string{"east"}, Interval: "5m",
				CopyIn: "west", Copy: &volume.DataTime{IsUpperBound: true}, AgeSeconds: new(int64(240)),
				Warnings: []string{"a warning"},
			}})
			require.Regexp(t, `(?m)^shop +data +east +west +>4m +5m +`+string(state)+`\nshop/data: a warning$`,
				out.String())
			require.Equal(t, state != volume.Protected, exitCode(err) == exitUnhealthy)
		})
	}
}
