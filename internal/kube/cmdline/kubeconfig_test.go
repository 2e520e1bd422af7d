package cmdline

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

func TestRequestsAreNotThrottledByTheClient(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(
		t, os.WriteFile(file,
			[]byte("clusters: [{name: c, cluster: {server: 'https://127.0.0.1:1'}}]\ncontexts: [{name: c, context: "+
				"{cluster: c}}]\ncurrent-context: c\n"), 0o600))
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags := AddKubeconfigFlags(set)
	require.NoError(t, set.Set("kubeconfig", file))
	config, err := flags.RESTConfig("v0.0.0-test")
	require.NoError(t, err)
	require.Negative(t, config.QPS)
}
