package volume

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

func TestQuestionWithoutATerminalNeedsYes(t *testing.T) {
	cmd := &cobra.Command{}
	cmd.SetIn(strings.NewReader("yes\n"))
	require.ErrorContains(t, (&volumeOptions{}).confirm(cmd, io.Discard, "Discard?"), "Add --yes")
	require.NoError(t, (&volumeOptions{yes: true}).confirm(cmd, io.Discard, "Discard?"))
}

func TestVolumeStatusOnlySucceedsIfAllAreProtected(t *testing.T) {
	for _, state := range []State{Protected, Unprotected, Problem, Unknown} {
		t.Run(string(state), func(t *testing.T) {
			var out strings.Builder
			err := printVolumes(&out, &output.Flags{}, "", StatusReport{Volumes: []Status{{
				Namespace: "shop", Claim: "data", State: state, Primary: []string{"east"}, Interval: "5m",
				CopyIn: "west", Copy: &rbd.DataTime{IsUpperBound: true}, AgeSeconds: new(int64(240)),
				Warnings: []string{"a warning"},
			}}})
			require.Regexp(t, `(?m)^shop +data +east +west +>4m +5m +`+string(state)+` +never\nshop/data: a warning$`,
				out.String())
			require.Equal(t, state != Protected, output.ExitCode(err) == output.ExitUnhealthy)
		})
	}
}
