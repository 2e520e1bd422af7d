package cli

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/cli/check"
)

// gathered returns the kinds whose objects are in the archive, and true for those of all namespaces.
func (c connection) gathered(usesMCS bool) map[schema.GroupKind]bool {
	kinds := map[schema.GroupKind]bool{{Kind: "Event"}: false, v1alpha1.AddressesKind.GroupKind(): false}
	for _, kind := range c.resolver.Kinds() {
		if _, installed := c.installed.InstalledAs(kind.GroupKind); !kind.HasSecrets &&
			(installed || kind.Needed && usesMCS) {
			kinds[kind.GroupKind] = kind.Home != ""
		}
	}
	return kinds
}

// maxLog limits the log of a pod.
const maxLog = 16 << 20

func gatherCommand(version string) *cobra.Command {
	var file string
	cmd := &cobra.Command{
		Use:   "gather",
		Short: "Write an archive for a bug report",
		Long: "gather writes an archive with the output of status and check, the events, exports and sources of " +
			"global IPs, and the logs of rook-clusterset. It reads no Secrets. What cannot be read is listed in " +
			"errors.json.",
		Example: "  " + called + " gather -n rook-ceph",
	}
	cmd.Flags().StringVarP(&file, "filename", "f", "", "name of the new archive; by default rook-clusterset-TIME.zip")
	return onCluster(cmd, version, true, func(cmd *cobra.Command, c connection) error {
		file = cmp.Or(file, time.Now().Format("rook-clusterset-20060102-150405.zip"))
		out, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return fmt.Errorf("create the archive: %w", err)
		}
		if err := errors.Join(c.gather(cmd.Context(), version, out), out.Close()); err != nil {
			return fmt.Errorf("%w: %s is not complete. Delete it, and run gather again", err, file)
		}
		fmt.Fprintln(cmd.OutOrStdout(), file)
		return nil
	})
}

// gather writes the archive. An error means that the archive is not complete.
func (c connection) gather(ctx context.Context, version string, w io.Writer) error {
	archive := zip.NewWriter(w)
	unreadable := []string{}
	var failed error
	add := func(name string, text []byte, err error) {
		if err != nil {
			unreadable = append(unreadable, name+": "+err.Error())
			return
		}
		file, err := archive.Create("rook-clusterset/" + name)
		if err == nil {
			_, err = file.Write(text)
		}
		failed = errors.Join(failed, err)
	}
	addObject := func(name string, object any, err error) {
		text, encoding := json.MarshalIndent(object, "", "  ")
		add(name+".json", text, errors.Join(err, encoding))
	}
	addObject("version", map[string]any{"client": version, "kubernetes": c.kubernetes}, nil)
	addObject("settings", c.settings, c.settingsErr)
	form, err := gatherStatus(ctx, c, c.namespace, check.WebhookFailures(ctx, c.Client, c.managerNamespace))
	addObject("status", form, err)
	env := c.checkEnv()
	addObject("check", check.Run(ctx, &env), nil)
	balancers := &corev1.ServiceList{}
	err = c.List(ctx, balancers, client.InNamespace(c.namespace), client.MatchingLabels{v1alpha1.ManagedLabel: "true"})
	balancers.Items = slices.DeleteFunc(balancers.Items, func(s corev1.Service) bool {
		return s.Spec.Type != corev1.ServiceTypeLoadBalancer
	})
	if err != nil || len(balancers.Items) > 0 {
		addObject("Service", balancers, err)
	}
	// After an error, all kinds are tried.
	usesMCS, _ := check.UsesMCS(ctx, c.view, c.namespace, c.settings)
	for kind, inAll := range c.gathered(usesMCS) {
		gvk, _ := c.installed.InstalledAs(kind)
		found, namespace := &unstructured.UnstructuredList{}, c.namespace
		found.SetGroupVersionKind(gvk)
		if inAll {
			namespace = ""
		}
		err := c.List(ctx, found, client.InNamespace(namespace))
		addObject(kind.Kind, found, err)
		if err != nil && len(found.Items) > 0 {
			// A part of the list is still useful. errors.json reports that it is not complete.
			addObject(kind.Kind, found, nil)
		}
	}
	pods := &corev1.PodList{}
	if err := c.List(ctx, pods, client.InNamespace(c.managerNamespace),
		client.MatchingLabels{"app.kubernetes.io/name": v1alpha1.Name}); err != nil {
		add("logs", nil, err)
	}
	for i := range pods.Items {
		for name, options := range map[string]*corev1.PodLogOptions{".log": {}, "-previous.log": {Previous: true}} {
			options.LimitBytes = new(int64(maxLog))
			text, err := c.clients.CoreV1().Pods(c.managerNamespace).GetLogs(pods.Items[i].Name, options).DoRaw(ctx)
			add(pods.Items[i].Name+name, text, err)
		}
	}
	addObject("errors", unreadable, nil)
	if ctx.Err() != nil {
		failed = errors.Join(failed, errors.New("gather was interrupted"))
	}
	return errors.Join(failed, archive.Close())
}
