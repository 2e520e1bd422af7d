package drtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestManyVolumesAreSummedUpAndShareTheirQuestions(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		var names []string
		for i := range 30 {
			names = append(names, fmt.Sprint("v", i))
		}
		w.withVolumes(names...)
		for _, name := range names {
			w.east.resize(name, "1Mi", "1Mi")
		}
		w.command().must(runProtect)
		c, asked := w.command(), map[string]int{}
		c.before = func(s *site, text string) error {
			c.mu.Lock()
			defer c.mu.Unlock()
			if !strings.Contains(text, "csi") {
				asked[s.name+": "+text]++
			}
			return nil
		}
		output := c.must(toWest)
		require.Contains(t, output, "30 of 30 volumes: primary in west\n")
		require.Less(t, strings.Count(output, "\n"), len(names), output)
		require.NotEmpty(t, asked)
		for question, count := range asked {
			require.Equal(t, 1, count, question)
		}

		verbose := w.command()
		verbose.Verbose = true
		require.Contains(t, verbose.must(toEast), "v29: primary in east\n")
	})
}

func TestFailoverThatDemotedNothingNeedsNoWayBack(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(_ *site, text string) error {
			if strings.Contains(text, "demote") {
				return errNoImage
			}
			return nil
		}
		require.Error(t, toWest(c))
		require.Contains(t, c.output(), "a: now primary in east")
		require.NotContains(t, c.output(), "To go")
	})
}
