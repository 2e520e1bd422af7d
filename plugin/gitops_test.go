package plugin

import (
	"bytes"
	"encoding/json"
	"io"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

type marks = map[string]string

func fluxMarks(controller, namespace, name string) marks {
	prefix := controller + ".toolkit.fluxcd.io/"
	return marks{prefix + "namespace": namespace, prefix + "name": name}
}

// outputFor returns the output of a command in a cluster whose namespace rook-ceph has these labels.
func outputFor(t *testing.T, labels marks, out io.Writer) io.Writer {
	t.Helper()
	namespace := &corev1.Namespace{Name: "rook-ceph", Labels: labels}
	cmd := &cobra.Command{}
	cmd.Flags().String("context", "", "")
	require.NoError(t, cmd.Flags().Set("context", "west"))
	cmd.SetContext(t.Context())
	cmd.SetOut(out)
	cluster.Connection{Client: fake.NewClientBuilder().WithObjects(namespace).Build()}.AdaptAdvice(cmd)
	return cmd.OutOrStdout()
}

func TestAdviceIsNotUndoneByAGitOpsTool(t *testing.T) {
	flux := fluxMarks("kustomize", "flux-system", "rook")
	suspend := advice.LabelNamespace("rook-ceph", v1alpha1.MigrateLabel, "false")
	const label = "kubectl --context=west label namespace rook-ceph --overwrite rook-clusterset.io/migrate=false"
	for name, c := range map[string]struct {
		labels  marks
		command advice.Command
		// commands are all printed commands, and text is a part of the rest.
		commands []string
		text     string
	}{
		"no tool": {nil, suspend, []string{label}, ""},
		"an object that can't be read": {
			flux, advice.LabelNamespace("other", "a", "b"),
			[]string{"kubectl --context=west label namespace other --overwrite a=b"},
			"",
		},
		"a command that no tool undoes": {
			flux, advice.GetClusters(), []string{"kubectl --context=west get cephclusters -A"}, "",
		},
		"enable": {
			flux, advice.EnableSuspended("rook-ceph"), nil,
			"    metadata:\n      labels:\n        rook-clusterset.io/enabled: \"true\"\n" +
				"        rook-clusterset.io/migrate: \"false\"\n",
		},
		"resume": {
			flux, advice.LabelNamespace("rook-ceph", v1alpha1.MigrateLabel, "true"), nil,
			"Flux Kustomization flux-system/rook manages Namespace rook-ceph",
		},
		"restore the range": {
			flux, advice.AnnotateNamespace("rook-ceph", v1alpha1.CIDRAnnotation, "10.200.1.0/24"), nil,
			"annotations:\n        rook-clusterset.io/cidr: 10.200.1.0/24\n",
		},
		"suspend with a Kustomization": {flux, suspend, []string{
			"kubectl --context=west -n flux-system patch kustomization rook --field-manager=flux-client-side-apply " +
				`--type merge -p '{"spec":{"suspend":true}}'`, label,
		}, `rook-clusterset.io/migrate: "false"`},
		"suspend with a HelmRelease": {fluxMarks("helm", "apps", "rook"), suspend, []string{
			"kubectl --context=west -n apps patch helmrelease rook --field-manager=flux-client-side-apply " +
				`--type merge -p '{"spec":{"suspend":true}}'`, label,
		}, "Before you resume the tool, commit this"},
		"suspend with Argo CD": {marks{"argocd.argoproj.io/instance": "rook"}, suspend, []string{
			"kubectl --context=west -n argocd patch applications.argoproj.io rook --type merge " +
				`-p '{"spec":{"syncPolicy":{"automated":{"enabled":false}}}}'`, label,
		}, "Argo CD Application rook would undo"},
		"a hostile name":      {fluxMarks("kustomize", "a", "b;reboot"), suspend, []string{label}, "(name unknown)"},
		"a missing namespace": {fluxMarks("kustomize", "", "rook"), suspend, []string{label}, "Kustomization rook"},
	} {
		t.Run(name, func(t *testing.T) {
			var out bytes.Buffer
			output.PrintAdvice(outputFor(t, c.labels, &out), "", c.command.After("Do this"))
			var commands []string
			for line := range bytes.Lines(out.Bytes()) {
				if plugintest.StartOfCommand.Match(line) {
					commands = append(commands, string(bytes.TrimSpace(line)))
				}
			}
			require.Equal(t, c.commands, commands)
			require.Contains(t, out.String(), c.text)
			require.NotContains(t, out.String(), "reboot")
		})
	}
}

func TestAdviceForAPoolFromGit(t *testing.T) {
	read := func(o advice.Object) metav1.Object {
		require.Equal(t, "CephBlockPool rook-ceph/data", o.String())
		return &metav1.ObjectMeta{Labels: fluxMarks("helm", "apps", "rook")}
	}
	var out bytes.Buffer
	output.PrintCommand(output.About(&out, advice.Connection{Read: read}), advice.MirrorPool("rook-ceph", "data"))
	require.Contains(t, out.String(), "    spec:\n      mirroring:\n        enabled: true\n        mode: image\n")
}

func TestAdviceInJSONSaysWhatToCommit(t *testing.T) {
	var out bytes.Buffer
	result := map[string]advice.Text{
		"remedy": advice.LabelNamespace("rook-ceph", v1alpha1.MigrateLabel, "true").After("Resume"),
	}
	_, err := plugintest.OutputFlags("json").
		Print(outputFor(t, fluxMarks("helm", "apps", "rook"), &out), result, &metav1.Table{}, false)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(out.Bytes(), &result))
	require.Equal(t, "Resume: Flux HelmRelease apps/rook manages Namespace rook-ceph, so commit this to the "+
		`Namespace's manifest: {"metadata":{"labels":{"rook-clusterset.io/migrate":"true"}}}`, result["remedy"].Words)
}

func TestAdviceForAnInstallationFromGit(t *testing.T) {
	for want, metadata := range map[string]metav1.ObjectMeta{
		"Set the Helm value namespaces of Flux HelmRelease apps/rook to X, and commit": {
			Labels: fluxMarks("helm", "apps", "rook"), Annotations: marks{"meta.helm.sh/release-name": "rook"},
		},
		"commit the change so that Argo CD Application rook applies it": {
			Annotations: marks{"argocd.argoproj.io/tracking-id": "rook:apps/Deployment:a/b"},
		},
	} {
		metadata.Name = v1alpha1.Name
		installer := cluster.Connection{Manager: &appsv1.Deployment{ObjectMeta: metadata}}.Installer()
		require.Contains(t, installer.Set(advice.Namespaces, "X"), want)
		require.Contains(t, installer.Reapply(), "Force "+installer.Owner)
	}
}
