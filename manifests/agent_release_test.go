package manifests

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
)

// anyFields returns a CRD that accepts all objects of its kind.
func anyFields(group, kind, plural string) *apiextensionsv1.CustomResourceDefinition {
	crd := schemaless(group, kind)
	crd.Name, crd.Annotations = plural+"."+group, nil
	crd.Spec.Versions[0].Name = "v1"
	crd.Spec.Names = apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, Plural: plural}
	return crd
}

// newHelmShell starts an API server that has nothing of rook-clusterset, and returns a function that runs a script
// with helm and kubectl for it.
func newHelmShell(
	t *testing.T, more ...*apiextensionsv1.CustomResourceDefinition,
) func(t *testing.T, script string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("starts an API server")
	}
	empty, err := controlplane.NewEnvironment(t.Context())
	require.NoError(t, err)
	empty.CRDs = []*apiextensionsv1.CustomResourceDefinition{
		anyFields("ceph.rook.io", "CephClient", "cephclients"),
		anyFields("ceph.rook.io", "CephCluster", "cephclusters"),
		anyFields("cert-manager.io", "Issuer", "issuers"), anyFields("cert-manager.io", "Certificate", "certificates"),
	}
	empty.CRDs = append(empty.CRDs, more...)
	_, err = empty.Start()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, empty.Stop()) })
	user, err := empty.AddUser(envtest.User{Name: "helm", Groups: []string{"system:masters"}}, nil)
	require.NoError(t, err)
	kubeconfig, err := user.KubeConfig()
	require.NoError(t, err)
	home := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(home, "kubeconfig"), kubeconfig, 0o600))
	helm, err := assets.Helm(t.Context())
	require.NoError(t, err)
	kubectl, err := assets.Program(t.Context(), "kubectl")
	require.NoError(t, err)
	here, err := os.Getwd()
	require.NoError(t, err)
	for name, target := range map[string]string{
		"helm": filepath.Join(helm, "helm"), "kubectl": kubectl, "manifests": here,
	} {
		require.NoError(t, os.Symlink(target, filepath.Join(home, name)))
	}
	return func(t *testing.T, script string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script)
		cmd.Dir = home
		cmd.Env = []string{"PATH=" + home + ":" + os.Getenv("PATH"), "KUBECONFIG=kubeconfig", "HOME=" + home}
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s\n%s", script, out)
		return string(out)
	}
}

func TestHelmFindsThePlaceOfTheAgent(t *testing.T) {
	t.Parallel()
	run := newHelmShell(t)
	const upgrade = "helm upgrade --install rook-clusterset manifests/chart -n rook-clusterset --create-namespace "
	const dryRun = upgrade + "--dry-run=server "
	run(t, `kubectl create -f - <<YAML
---
{apiVersion: v1, kind: List, items: [
  {apiVersion: v1, kind: Namespace, metadata: {name: rook-ceph}},
  {apiVersion: v1, kind: Namespace, metadata: {name: storage}},
  {apiVersion: ceph.rook.io/v1, kind: CephCluster, metadata: {name: ceph, namespace: storage}}]}
YAML`)

	t.Run("a new agent goes to the CephCluster, and not to the operator", func(t *testing.T) {
		require.Contains(t, run(t, dryRun+"--set 'namespaces={rook-ceph,storage}'"), "- --namespace=storage")
	})
	t.Run("without a CephCluster, rook-ceph is no better than another namespace", func(t *testing.T) {
		out := run(t, dryRun+"--set 'namespaces={rook-ceph,default}'")
		require.NotContains(t, out, "- --namespace=")
		require.Contains(t, out, "Set agent.namespace")
	})
	t.Run("the agent of the plain manifest isn't taken over", func(t *testing.T) {
		run(t, "kubectl -n rook-ceph create deployment rook-clusterset-agent --image=agent")
		require.Contains(t, run(t, "! "+dryRun), "wasn't installed with Helm: set agent.enabled=false")
		run(t, "kubectl -n rook-ceph delete deployment rook-clusterset-agent")
	})

	run(t, "helm install rook-clusterset-agent manifests/chart -n rook-ceph "+
		"--set manager.enabled=false --set 'agent.pools={mirrored}'")
	const identity = "kubectl -n rook-ceph get cephclient/rook-clusterset-agent deployment/rook-clusterset-agent " +
		`-o jsonpath='{range .items[*]}{.metadata.uid} {.spec.caps} {end}'`
	before := run(t, identity)
	require.Contains(t, before, "pool=mirrored")

	t.Run("the agent of another release isn't taken over, even from another namespace", func(t *testing.T) {
		require.Contains(t, run(t, "! "+dryRun+"--take-ownership --set agent.namespace=storage"),
			"belongs to the Helm release rook-ceph/rook-clusterset-agent: set agent.enabled=false")
	})
	t.Run("two releases can stay", func(t *testing.T) {
		run(t, upgrade+"--set agent.enabled=false")
		require.Equal(t, before, run(t, identity))
	})
	t.Run("the documented step moves the agent into the first release", func(t *testing.T) {
		blocks, err := pages.ToRun("..", "merge-agent-release")
		require.NoError(t, err)
		require.Len(t, blocks, 1)
		run(t, blocks[0].Script)
		require.Equal(t, "rook-clusterset\n", run(t, "helm list --all-namespaces --short"))
		require.Equal(t, before, run(t, identity))
	})
	t.Run("the next upgrade owns the agent, and leaves it in its namespace", func(t *testing.T) {
		require.Contains(t, run(t, dryRun+"--set 'namespaces={storage}'"), "- --namespace=rook-ceph")
	})
}
