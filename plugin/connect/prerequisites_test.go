package connect

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestConnectPrintsAllThatIsMissingAtOnce(t *testing.T) {
	patch := func(context string) string {
		return "kubectl --context=" + context + " -n rook patch cephblockpool data --type merge " +
			`-p '{"spec":{"mirroring":{"enabled":true,"mode":"image"}}}'`
	}
	create := func(context string) string {
		return `echo '{"apiVersion":"ceph.rook.io/v1","kind":"CephRBDMirror","metadata":{"name":"mirror"},` +
			`"spec":{"count":1}}' | kubectl --context=` + context + " -n rook create -f -"
	}
	o := connectOptions{pools: []string{"data"}}
	withOrdinaryPool := func(name, peer string) site {
		scheme := runtime.NewScheme()
		require.NoError(t, corev1.AddToScheme(scheme))
		pool := kube.Object(kube.CephCluster.WithVersion("v1").GroupVersion().WithKind(string(peering.PoolKind)))
		pool.SetNamespace("rook")
		pool.SetName("data")
		api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(pool).Build()
		return site{Name: name, Namespace: "rook", Client: api, flags: o.FlagsFor(name, peer)}
	}

	var out bytes.Buffer
	sites := [2]site{withOrdinaryPool("east", "west"), withOrdinaryPool("west", "east")}
	err := o.checkPrerequisites(t.Context(), &out, sites)

	require.Equal(t, output.ExitUnhealthy, output.ExitCode(err))
	var commands []string
	for line := range strings.SplitSeq(out.String(), "\n") {
		if command, isCommand := strings.CutPrefix(line, "    "); isCommand {
			commands = append(commands, command)
		}
	}
	require.Equal(t, []string{patch("east"), create("east"), patch("west"), create("west")}, commands)
	require.Contains(t, out.String(), "toolbox isn't running in west")
}
