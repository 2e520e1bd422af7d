package plugin

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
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

const unknownVersion = "unknown"

func versionCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version of this client, and the image that runs in the cluster",
		Args:  cmdline.NoArguments,
	}
	cluster, output := newNamespaceFlags(cmd, version, false), newOutputFlags(cmd, "")
	// Like kubectl version, the command accepts -n, which an alias can contain.
	cmd.Flags().Lookup("namespace").Hidden, cmd.Flags().Lookup("no-headers").Hidden = true, true
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		v := versions{Client: version}
		c, err := cluster.connect(cmd.Context(), version, "")
		if err == nil {
			pods, listErr := c.managerPods(cmd.Context())
			if listErr != nil {
				printText(cmd.ErrOrStderr(), "WARNING: ", withRightsAdvice(listErr).Error())
			}
			v.Server, v.Images = runningVersion(pods)
			v.Kubernetes = c.kubernetes.String()
		}
		if printErr := v.print(cmd.OutOrStdout(), cmd.ErrOrStderr(), output); printErr != nil {
			return printErr
		}
		return err
	}
	return cmd
}

// managerPods returns the pods of the replicas.
func (c connection) managerPods(ctx context.Context) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := c.List(ctx, pods, client.InNamespace(c.managerNamespace),
		client.MatchingLabels{"app.kubernetes.io/name": v1alpha1.Name})
	if err != nil {
		return nil, fmt.Errorf("list the pods of rook-clusterset: %w", err)
	}
	return pods.Items, nil
}

// versionTag finds the tag of an image that is a version. A digest can follow it.
var versionTag = regexp.MustCompile(`:(v\d+\.\d+\.\d+[\w.-]*)(@|$)`)

// runningVersion returns the images of the replicas that run, and their version if they agree on one. It does not use
// the label with the version, because that stays when only the image is changed.
func runningVersion(pods []corev1.Pod) (version string, images []string) {
	for i := range pods {
		for _, container := range pods[i].Spec.Containers {
			if container.Name == "manager" && pods[i].Status.Phase == corev1.PodRunning {
				images = append(images, container.Image)
			}
		}
	}
	slices.Sort(images)
	images = slices.Compact(images)
	if len(images) == 1 {
		if tag := versionTag.FindStringSubmatch(images[0]); tag != nil {
			return tag[1], images
		}
	}
	return unknownVersion, images
}

func (v versions) print(out, errOut io.Writer, output *outputFlags) (err error) {
	switch {
	case !output.forPeople():
		_, err = output.print(out, v,
			&metav1.Table{Rows: []metav1.TableRow{newRow(probe.StatusVersion+" Version", "", v.Client)}}, false)
	case v.Server == "":
		fmt.Fprintf(out, "Client Version: %s\n", v.Client)
	default:
		fmt.Fprintf(out, "Client Version: %s\nServer Version: %s\n", v.Client, v.Server)
		for _, image := range v.Images {
			fmt.Fprintf(out, "Server Image: %s\n", oneLine(image))
		}
		fmt.Fprintf(out, "Kubernetes Version: %s\n", v.Kubernetes)
	}
	if v.Server != v.Client && v.Server != "" && v.Server != unknownVersion {
		printText(errOut, "WARNING: ",
			"check and plan can be wrong, because the client and the server have different versions. Install the "+
				"client "+v.Server)
	}
	return err
}
