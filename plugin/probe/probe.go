// Package probe has the probe command, which tests the connections between two clusters from temporary pods, or from
// this machine to a list of addresses. The code that makes the connections belongs in internal/network/probe, because
// the manager uses it too.
package probe

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// stepTimeout is the default of --timeout.
const stepTimeout = 5 * time.Second

// clusterFlags only apply to the form with two contexts.
var clusterFlags = []string{"namespace", "peer-namespace", "image"}

type options struct {
	cluster.TwoContexts

	namespace, peerNamespace string
	pods                     Pods
	output                   *output.Flags
}

// Command returns the command probe.
func Command(version string) *cobra.Command {
	o := options{pods: NewPods(version, "")}
	cmd := &cobra.Command{
		Use:   "probe {CONTEXT1 CONTEXT2 | ADDRESS...}",
		Short: "Test whether Ceph's daemons can be reached at their global IPs",
		Long: "Test whether Ceph's daemons can be reached at their global IPs. The probe connects to each daemon and " +
			"follows Ceph's protocol up to the point of authentication, so it doesn't need a Ceph key and doesn't " +
			"change anything in Ceph. It sends large frames, but doesn't test whether large replies arrive.\n" +
			"With two kubeconfig contexts, the command checks that the ranges of the clusters don't overlap, and " +
			"then runs temporary pods. They connect to each cluster's daemons from the other cluster, as rbd-mirror " +
			"does, and from the host network of each of its own nodes, as the kernel does when it mounts a volume. " +
			"This works before and after a migration. To test the addresses before anything restarts, enable both " +
			"namespaces with the migration suspended.\n" +
			"With addresses, the command connects from this machine and doesn't need a cluster. ADDRESS is IP or " +
			"IP:PORT, optionally after mon=, osd=, mds= or mgr=. An argument that is the name of a context in your " +
			"kubeconfig always means that context.\n" +
			"The exit code is 0 if every connection was tested and works, 1 if one fails or the ranges overlap, and " +
			"2 if something couldn't be tested.",
		Example: "  # Test two clusters.\n" +
			"  " + output.Program + " probe east west -n rook-ceph\n" +
			"  # Test a mon and an OSD from this machine.\n" +
			"  " + output.Program + " probe mon=10.200.1.1 osd=10.200.1.32",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args) },
	}
	o.AddTo(cmd)
	f := cmd.Flags()
	f.StringVarP(&o.namespace, "namespace", "n", "",
		"namespace of the CephClusters (default: the namespace of each context)")
	f.StringVar(&o.peerNamespace, "peer-namespace", "",
		"namespace of the CephCluster in the second cluster, if it's different")
	f.StringVar(&o.pods.image, "image", "",
		"image for the probe pods (default: the image of the installed rook-clusterset)")
	f.DurationVar(&o.pods.stepTimeout, "timeout", stepTimeout, "time limit for each step of a connection")
	o.output = output.AddFlags(cmd, "")
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
	o.CompleteFlag(cmd, "peer-namespace", cluster.NamespaceNames)
	return cmd
}

func (o options) run(cmd *cobra.Command, args []string) error {
	config, configErr := o.Select("", "").Config.RawConfig()
	targets, err := parseArguments(args, func(name string) bool { return config.Contexts[name] != nil })
	switch {
	case err != nil && configErr != nil:
		// Addresses don't need a kubeconfig, so its error only matters if the arguments are something else.
		return fmt.Errorf("read the kubeconfig: %w", configErr)
	case err != nil:
		return err
	case len(targets) == 0:
		return o.probeClusters(cmd, args)
	}
	for _, name := range clusterFlags {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s only applies to two contexts. Addresses are probed from this machine", name)
		}
	}
	findings := cephprobe.Run(cmd.Context(), targets, o.pods.stepTimeout)
	if err := printFindings(cmd.OutOrStdout(), findings, o.output); err != nil {
		return err
	}
	return verdict(findings)
}
