package failover_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

func TestManyVolumesAreSummedUpAndShareTheirQuestions(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		var names []string
		for i := range 30 {
			names = append(names, fmt.Sprint("v", i))
		}
		w.WithVolumes(names...)
		for _, name := range names {
			w.East.Resize(name, "1Mi", "1Mi")
		}
		w.Command().Must(drtest.RunProtect)
		c, asked := w.Command(), map[string]int{}
		c.Before = func(s *drtest.Site, text string) error {
			c.Mu.Lock()
			defer c.Mu.Unlock()
			if !strings.Contains(text, "csi") {
				asked[s.Name+": "+text]++
			}
			return nil
		}
		output := c.Must(drtest.ToWest)
		require.Contains(t, output, "30 of 30 volumes: primary in west\n")
		require.Less(t, strings.Count(output, "\n"), len(names), output)
		require.NotEmpty(t, asked)
		for question, count := range asked {
			require.Equal(t, 1, count, question)
		}

		verbose := w.Command()
		verbose.Verbose = true
		require.Contains(t, verbose.Must(drtest.ToEast), "v29: primary in east\n")
	})
}

func TestFailoverThatDemotedNothingNeedsNoWayBack(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.Contains(text, "demote") {
				return drtest.ErrNoImage
			}
			return nil
		}
		require.Error(t, drtest.ToWest(c))
		require.Contains(t, c.Output(), "a: now primary in east")
		require.NotContains(t, c.Output(), "To go")
	})
}
