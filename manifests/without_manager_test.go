package manifests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

// The API server has enabled namespaces, whose daemons would lose their global IPs without the manager.
func TestHelmDoesNotRemoveAManagerThatIsInUse(t *testing.T) {
	_, admin := apiServer(t)
	programs, err := assets.Helm(t.Context())
	require.NoError(t, err)
	user, err := server.AddUser(envtest.User{Name: "helm", Groups: []string{"system:masters"}}, nil)
	require.NoError(t, err)
	text, err := user.KubeConfig()
	require.NoError(t, err)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(kubeconfig, text, 0o600))

	const refusal = "would lose their global IPs without the manager"
	renderWithManagerOf := func(release string) string {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"meta.helm.sh/release-name":%q}}}`, release)
		manager := &appsv1.Deployment{ObjectMeta: named(v1alpha1.Name, v1alpha1.Name, nil)}
		require.NoError(t, admin.Patch(t.Context(), manager, client.RawPatch(types.MergePatchType, patch)))
		// Helm can also fail after it has rendered the chart, because the API server doesn't have CephClients.
		out, _ := exec.CommandContext(t.Context(), filepath.Join(programs, "helm"), "template", "ours", "chart",
			"--kubeconfig", kubeconfig, "--namespace", v1alpha1.Name, "--dry-run=server",
			"--set=manager.enabled=false", "--set=agent.pools={replicapool}").CombinedOutput()
		return string(out)
	}
	require.Contains(t, renderWithManagerOf("ours"), refusal)
	require.Contains(t, renderWithManagerOf("another"), "CephClient", "the agent can be a release of its own")
}
