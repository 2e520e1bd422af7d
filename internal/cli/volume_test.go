package cli

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/volume"
)

func TestVolumeCommandsRejectWrongArguments(t *testing.T) {
	for args, want := range map[string]string{
		"volume protect east":                          "contexts of two clusters",
		"volume failover east --all east":              "contexts of two clusters",
		"volume failover east west":                    "names of claims, -l or --all",
		"volume failover east west data --all":         "names of claims, -l or --all",
		"volume protect east west data --interval 30s": "minutes, hours or days",
		"volume resync east west data":                 "--discard east or --discard west",
		"disconnect west":                              "give --pool",
	} {
		t.Run(args, func(t *testing.T) {
			err := run(t.Context(), "test", strings.Fields("rook-clusterset "+args), nil, io.Discard, io.Discard)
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

func TestMaxAge(t *testing.T) {
	at := time.Date(2026, 12, 28, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		data  volume.DataTime
		shown string
		fails bool
	}{
		"a recent copy": {volume.DataTime{Time: at.Add(-4 * time.Minute)}, " 4m ", false},
		"an old copy":   {volume.DataTime{Time: at.Add(-20 * time.Minute)}, " 20m ", true},
		"a copy whose age is unknown": {
			volume.DataTime{Time: at.Add(-4 * time.Minute), IsUpperBound: true}, ">4m ", true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			err := printVolumes(&out, &outputFlags{}, "shop",
				withAges([]volume.Status{{Claim: "data", Copy: &c.data}}, at, 15*time.Minute))
			require.Contains(t, out.String(), c.shown)
			require.Equal(t, c.fails, exitCode(err) == exitUnhealthy)
		})
	}
}
