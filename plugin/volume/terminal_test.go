package volume

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestQuestionWithoutATerminalNeedsYes(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.SetIn(strings.NewReader("yes\n"))
	require.ErrorContains(t, output.Confirm(cmd, io.Discard, "Discard?", false), "Add --yes")
	require.NoError(t, output.Confirm(cmd, io.Discard, "Discard?", true))
}

func TestVolumeStatusNamesAllVolumesInOneWarning(t *testing.T) {
	var out strings.Builder
	require.NoError(t, PrintStatus(&out, &output.Flags{}, "shop", status.Report{Volumes: []status.Status{
		{Claim: "a", State: status.Protected, Warnings: []string{"it is slow"}},
		{Claim: "b", State: status.Protected, Warnings: []string{"it is slow"}},
	}}))
	require.Contains(t, out.String(), "\na, b: it is slow\n")
	require.Equal(t, 1, strings.Count(out.String(), "it is slow"))
}

func TestAllVolumesWithAWarningAreNamedBeforeTheQuestion(t *testing.T) {
	var screen strings.Builder
	terminal, _ := output.NewTerminals(&screen, &screen)
	r := &run.Runner{PrintWarning: func(
		warning advice.Warning,
	) {
		output.Warn(terminal, warning)
	}}
	for _, name := range []string{"a", "b", "c"} {
		v := &volume.Volume{Label: name}
		r.WarnOf(&volume.Side{Owner: v}, "it stays in east")
		require.Equal(t, []string{"warning: it stays in east"}, v.Notes, "the report has it for each volume")
	}
	require.Error(t, output.Confirm(&cobra.Command{}, terminal, "Continue?", false))
	require.Equal(t, "a: warning: it stays in east\nThe warning \"it stays in east\" above also applies to b, c.\n"+
		"Continue?\n", screen.String())
}

func TestVolumeStatusListsANewCloneAndSucceeds(t *testing.T) {
	var out strings.Builder
	require.NoError(t, PrintStatus(&out, &output.Flags{}, "shop", status.Report{Volumes: []status.Status{{
		Namespace: "shop", Claim: "backup", State: status.NewClone, Warnings: []string{"it has no copy"},
	}}}))
	require.Regexp(t, `(?m)^backup .* new-clone .*\nbackup: it has no copy$`, out.String())
}

func TestVolumeStatusOnlySucceedsIfAllAreProtected(t *testing.T) {
	for _, state := range []status.State{status.Protected, status.Unprotected, status.Problem, status.Unknown} {
		t.Run(string(state), func(t *testing.T) {
			var out strings.Builder
			err := PrintStatus(&out, &output.Flags{}, "", status.Report{Volumes: []status.Status{{
				Namespace: "shop", Claim: "data", State: state, Primary: []string{"east"}, Interval: "5m",
				CopyIn: "west", Copy: &rbd.DataTime{IsUpperBound: true}, AgeSeconds: new(int64(240)),
				Warnings: []string{"a warning"},
			}}})
			require.Regexp(t, `(?m)^shop +data +east +west +>4m +5m +`+string(state)+` +never\nshop/data: a warning$`,
				out.String())
			require.Equal(t, state != status.Protected, output.ExitCode(err) == output.ExitUnhealthy)
		})
	}
}
