package plugin

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMistypedVolumeCommandGetsASuggestion(t *testing.T) {
	for typed, want := range map[string]string{
		"failover east west -A --force": "Did you mean rook-clusterset volume failover?",
		"protect east west data":        "Did you mean rook-clusterset volume protect?",
		"failback west east":            "Did you mean rook-clusterset volume failback?",
		"volume failvoer -A":            "Did you mean rook-clusterset volume failover?",
		"volume nonsense":               "see rook-clusterset volume --help",
	} {
		t.Run(typed, func(t *testing.T) {
			var printed strings.Builder
			args := strings.Fields("rook-clusterset " + typed)
			require.NotZero(t, Main(t.Context(), Root("test", args[0]), args, nil, io.Discard, &printed))
			require.Contains(t, strings.Join(strings.Fields(printed.String()), " "), want)
		})
	}
}
