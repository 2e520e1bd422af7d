package volume

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

func TestPVCsCanBeNamedAsTheyArePrinted(t *testing.T) {
	for args, want := range map[string]string{
		"shop/data":                            "-n shop data",
		"-A shop/data shop/logs":               "-n shop data logs",
		"-n shop shop/data logs":               "-n shop data logs",
		"shop/data pv/one persistentvolume/to": "-n shop data pv/one pv/to",
		"-n blog shop/data":                    "isn't in namespace blog",
		"shop/data blog/data":                  "once for shop and once for blog",
		"shop/data logs":                       "Write shop/logs",
		"shop/":                                "isn't the name of a volume",
		"shop/data --all":                      "exactly one of",
	} {
		var o volumeOptions
		cmd := &cobra.Command{}
		o.addSelection(cmd)
		require.NoError(t, cmd.ParseFlags(strings.Fields("east west "+args)))
		if selection, err := o.selection(cmd.Flags().Args()); strings.HasPrefix(want, "-n ") {
			require.NoError(t, err, args)
			require.Equal(t, want, strings.Join(selection.Arguments(), " "))
		} else {
			require.ErrorContains(t, err, want, args)
		}
	}
}

func TestMistypedContextNamesTheOthers(t *testing.T) {
	var o volumeOptions
	o.Kubeconfig = filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(o.Kubeconfig,
		[]byte("contexts: [{name: west, context: {cluster: w}}, {name: east, context: {cluster: e}}]"), 0o600))
	err := o.open("wset").Err
	require.ErrorIs(t, err, obstacle.ErrNoContext)
	require.EqualError(t, err, "the kubeconfig has no context wset. Its contexts are east, west")
}
