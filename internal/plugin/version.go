package plugin

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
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
		Short: "Print the version of this client, and the image that runs in the cluster",
		Args:  cmdline.NoArguments,
	}
	clusterFlags, outputFlags := cluster.AddFlags(cmd, false), output.AddFlags(cmd, "")
	// Like kubectl version, the command accepts -n, which an alias can contain.
	cmd.Flags().Lookup("namespace").Hidden, cmd.Flags().Lookup("no-headers").Hidden = true, true
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		v := versions{Client: version}
		c, err := clusterFlags.Connect(cmd.Context(), version, "")
		if err == nil {
			pods, listErr := c.ManagerPods(cmd.Context())
			if listErr != nil {
				output.PrintText(cmd.ErrOrStderr(), "WARNING: ", cluster.WithRightsAdvice(listErr).Error())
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
		_, err = outputFlags.Print(out, v,
			&metav1.Table{Rows: []metav1.TableRow{output.NewRow(probe.StatusVersion+" Version", "", v.Client)}}, false)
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
		output.PrintText(errOut, "WARNING: ",
			"check and plan can be wrong, because the client and the server have different versions. Install the "+
				"client "+v.Server)
	}
	return err
}
