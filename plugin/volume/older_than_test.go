package volume

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOlderThanOnlyTakesPositiveDurations(t *testing.T) {
	for text, want := range map[string]string{"7d": "7d", "48h": "2d", "1d12h": "36h0m0s", "90m": "1h30m0s"} {
		flags := pruneCommand().Flags()
		require.NoError(t, flags.Set("older-than", text))
		require.Equal(t, want, flags.Lookup("older-than").Value.String())
		require.NoError(t, flags.Set("older-than", want), "the advice to run the command again has this form")
	}
	for _, text := range []string{"", "0", "0d", "-7d", "7", "6M", "2027-01-31T14:00:00Z"} {
		require.ErrorContains(t, pruneCommand().Flags().Set("older-than", text), "such as 7d", text)
	}
}
