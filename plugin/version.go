package plugin

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// versions is the output of the command version. Only the client's is known if the API server does not answer.
type versions struct {
	Client     string `json:"clientVersion"`
	Server     string `json:"serverVersion,omitempty"`
	Kubernetes string `json:"kubernetesVersion,omitempty"`
	// Images are those of the replicas that run. There are two during an upgrade.
	Images []string `json:"serverImages,omitempty"`
}

func versionCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Show the versions of the plugin and of rook-clusterset in the cluster",
		Long: "Show the version of this plugin, the version and image of rook-clusterset in the cluster, and the " +
			"Kubernetes version. Use --client to show only the plugin's version, without connecting to a cluster.",
		Args: cmdline.NoArguments,
	}
	clusterFlags, outputFlags := cluster.AddFlags(cmd, false), output.AddFlags(cmd, "")
	// Like kubectl version, the command accepts -n, which an alias can contain.
	cmd.Flags().Lookup("namespace").Hidden, cmd.Flags().Lookup("no-headers").Hidden = true, true
	clientOnly := cmd.Flags().Bool("client", false, "show only the plugin's version, without connecting to a cluster")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		v := versions{Client: version}
		if *clientOnly {
			return v.print(cmd.OutOrStdout(), cmd.ErrOrStderr(), outputFlags)
		}
		c, err := clusterFlags.Connect(cmd.Context(), version, "")
		if err == nil {
			pods, listErr := c.ManagerPods(cmd.Context())
			if listErr != nil {
				output.Warn(cmd.ErrOrStderr(), advice.Warning{Text: cluster.WithRightsAdvice(listErr).Error()})
			}
			v.Server, v.Images = cluster.RunningVersion(pods)
			v.Kubernetes = c.Kubernetes.String()
		}
		if printErr := v.print(cmd.OutOrStdout(), cmd.ErrOrStderr(), outputFlags); printErr != nil {
			return printErr
		}
		return err
	}
	return cmd
}

func (v versions) print(out, errOut io.Writer, outputFlags *output.Flags) (err error) {
	switch {
	case !outputFlags.ForPeople():
		object := struct {
			metav1.TypeMeta
			versions
		}{metav1.TypeMeta{APIVersion: output.APIVersion, Kind: "Version"}, v}
		if v.Server == cluster.UnknownVersion {
			object.Server = ""
		}
		_, err = outputFlags.Print(out, object,
			&metav1.Table{Rows: []metav1.TableRow{output.NewRow(output.APIVersion+" Version", "", v.Client)}}, false)
	case v.Server == "":
		fmt.Fprintf(out, "Client Version: %s\n", v.Client)
	default:
		fmt.Fprintf(out, "Client Version: %s\nServer Version: %s\n", v.Client, v.Server)
		for _, image := range v.Images {
			fmt.Fprintf(out, "Server Image: %s\n", output.OneLine(image))
		}
		fmt.Fprintf(out, "Kubernetes Version: %s\n", v.Kubernetes)
	}
	if v.Server != v.Client && v.Server != "" && v.Server != cluster.UnknownVersion {
		output.Warn(errOut, advice.Warning{
			Text: "the plugin and rook-clusterset in the cluster have different versions, so the results of check " +
				"and plan may be wrong",
			Remedy: "Install version " + v.Server + " of the plugin.",
		})
	}
	return err
}
