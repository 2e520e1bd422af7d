package cli

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/probe"
)

// versions is the output of the command version. Only the client's is known if the API server does not answer.
type versions struct {
	Client     string `json:"clientVersion"`
	Server     string `json:"serverVersion,omitempty"`
	Kubernetes string `json:"kubernetesVersion,omitempty"`
}

const unknownVersion = "unknown"

func versionCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the versions of this client and of rook-clusterset in the cluster",
		Args:  noArguments,
	}
	cluster, output := newNamespaceFlags(cmd, version, false), newOutputFlags(cmd, "")
	// Like kubectl version, the command accepts -n, which an alias can contain.
	cmd.Flags().Lookup("namespace").Hidden, cmd.Flags().Lookup("no-headers").Hidden = true, true
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		v := versions{Client: version}
		c, err := cluster.connect(cmd.Context(), version, "")
		if err == nil {
			v.Server = cmp.Or(c.manager.Labels["app.kubernetes.io/version"], unknownVersion)
			v.Kubernetes = c.kubernetes.String()
		}
		if printErr := v.print(cmd.OutOrStdout(), cmd.ErrOrStderr(), output); printErr != nil {
			return printErr
		}
		return err
	}
	return cmd
}

func (v versions) print(out, errOut io.Writer, output *outputFlags) (err error) {
	switch {
	case !output.forPeople():
		_, err = output.print(out, v,
			&metav1.Table{Rows: []metav1.TableRow{newRow(probe.StatusVersion+" Version", "", v.Client)}}, false)
	case v.Server == "":
		fmt.Fprintf(out, "Client Version: %s\n", v.Client)
	default:
		fmt.Fprintf(out,
			"Client Version: %s\nServer Version: %s\nKubernetes Version: %s\n", v.Client, v.Server, v.Kubernetes)
	}
	if v.Server != v.Client && v.Server != "" && v.Server != unknownVersion {
		printText(errOut, "WARNING: ",
			"check and plan can be wrong, because the client and the server have different versions. Install the "+
				"client "+v.Server)
	}
	return err
}
