package advertise_test

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
)

var goldenRow = regexp.MustCompile("(?m)^\\| `([^`]+)` \\| (composed|changed|recorded) \\| [^|]+ \\| [^|]+ \\|$")

func TestDocumentedOriginOfGoldenFiles(t *testing.T) {
	page, err := os.ReadFile("testdata/README.md")
	require.NoError(t, err)
	var reported, there []string
	for _, row := range goldenRow.FindAllStringSubmatch(string(page), -1) {
		reported = append(reported, row[1])
	}
	for _, g := range fixture.Goldens(t) {
		there = append(there, g.Name)
	}
	require.ElementsMatch(t, there, reported)
}
