package output

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

func TestNoWarningIsPrintedTwice(t *testing.T) {
	slow := func(subject string) advice.Warning { return advice.Warning{Subject: subject, Text: "it is slow"} }
	withCommand := func(context string) advice.Warning {
		return advice.Warning{
			Subject: context, Text: "it is slow", Remedy: advice.Status("rook").After("Find out why").Words,
			Commands:   []advice.Command{advice.Status("rook")},
			Connection: &advice.Connection{Flags: []string{"--context=" + context}},
		}
	}
	for name, c := range map[string]struct {
		calls [][]advice.Warning
		want  string
	}{
		"the same warning in each call": {
			[][]advice.Warning{{slow("")}, {slow("")}, {slow(""), slow("")}}, "Warning: it is slow\n",
		},
		"the same subject again": {[][]advice.Warning{{slow("a")}, {slow("a")}}, "a: warning: it is slow\n"},
		"two subjects at once":   {[][]advice.Warning{{slow("a"), slow("b")}}, "a, b: warning: it is slow\n"},
		"subjects that follow later": {
			[][]advice.Warning{{slow("a")}, {slow("b")}, {slow("c")}},
			"a: warning: it is slow\nThe warning \"it is slow\" above also applies to b, c.\n",
		},
		"different warnings": {
			[][]advice.Warning{{slow("a"), {Subject: "a", Text: "it is full"}}},
			"a: warning: it is slow\na: warning: it is full\n",
		},
		"different warnings with one remedy": {
			[][]advice.Warning{
				{{Text: "a is full", Remedy: "Add disks."}},
				{{Text: "b is full", Remedy: "Add disks."}},
			},
			"Warning: a is full. Add disks.\nWarning: b is full. Follow the advice above.\n",
		},
		"each cluster gets its own command": {
			[][]advice.Warning{{withCommand("east"), withCommand("west")}},
			"east, west: warning: it is slow. Find out why:\n" +
				"    kubectl rook-clusterset status --context=east -n rook\n" +
				"    kubectl rook-clusterset status --context=west -n rook\n",
		},
		"so does a cluster that follows later": {
			[][]advice.Warning{{withCommand("east")}, {withCommand("west")}},
			"east: warning: it is slow. Find out why:\n" +
				"    kubectl rook-clusterset status --context=east -n rook\n" +
				"The warning \"it is slow\" above also applies to west.\n" +
				"    kubectl rook-clusterset status --context=west -n rook\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var screen strings.Builder
			out, errOut := NewTerminals(&screen, &screen)
			for i, warnings := range c.calls {
				Warn(About([]Terminal{out, errOut}[i%2], advice.Connection{}), warnings...)
			}
			FlushWarnings(out)
			FlushWarnings(errOut)
			require.Equal(t, c.want, screen.String())
		})
	}
}
