package volume

import (
	"fmt"
	"net/http"
	"net/http/httptest"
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
		"-n shop persistentvolumeclaim/data pvc/logs": "-n shop data logs",
		"-n shop persistentvolumeclaims/a PVC/b":      "-n shop a b",
		"-n shop persistentvolumes/one pvs/two":       "-n shop pv/one pv/two",
		"-n pvc pvc/data":                             "-n pvc data",
		"-A pvc/data":                                 "-n pvc data",
		"pv/":                                         "isn't the name of a volume",
		"shop/data --all":                             "exactly one of",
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

func TestNamespaceThatIsCalledLikeAKindKeepsItsMeaning(t *testing.T) {
	answers := map[string]string{
		"/api":  `{"kind":"APIVersions","versions":["v1"]}`,
		"/apis": `{"kind":"APIGroupList","groups":[]}`,
		"/api/v1": `{"kind":"APIResourceList","groupVersion":"v1",` +
			`"resources":[{"name":"namespaces","kind":"Namespace"}]}`,
		"/api/v1/namespaces/pvc": `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"pvc"}}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answers[r.URL.Path] == "" {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, answers[r.URL.Path])
	}))
	defer server.Close()
	var o volumeOptions
	o.addSelection(&cobra.Command{})
	o.Kubeconfig = filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(o.Kubeconfig, fmt.Appendf(nil, "clusters: [{name: w, cluster: {server: %q}}]\n"+
		"contexts: [{name: west, context: {cluster: w, namespace: shop}}]", server.URL), 0o600))
	for name, want := range map[string]string{"pvc/data": "-n pvc data", "persistentvolumeclaim/data": "-n shop data"} {
		selection, err := o.selection([]string{"east", "west", name})
		require.NoError(t, err)
		require.Equal(t, want, strings.Join(selection.Arguments(), " "))
	}
}
