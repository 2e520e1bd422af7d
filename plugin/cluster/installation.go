package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// findManager returns the namespace of the installation, which the webhook configuration names. If the user cannot read
// that, it returns the default.
func findManager(ctx context.Context, c client.Reader) string {
	configurations := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	if c.List(ctx, configurations, client.MatchingFields{"metadata.name": certs.WebhookConfigurationName}) != nil {
		return v1alpha1.Name
	}
	for i := range configurations.Items {
		for _, hook := range configurations.Items[i].Webhooks {
			if service := hook.ClientConfig.Service; service != nil {
				return cmp.Or(service.Namespace, v1alpha1.Name)
			}
		}
	}
	return v1alpha1.Name
}

// SettingsNote returns a warning if the commands have to assume the default settings, or "".
func (c Connection) SettingsNote() string {
	if c.SettingsErr == nil || c.missing {
		return ""
	}
	return fmt.Sprintf("assuming that rook-clusterset runs with its default settings: %v", c.SettingsErr)
}

// Installation says which parts of rook-clusterset are left in a cluster.
type Installation struct {
	// IsUninstalled is true if the Deployment of the manager is gone, and HasWebhooks if its webhooks remain.
	IsUninstalled, HasWebhooks bool
}

// ReadInstallation returns which parts of the installation exist, or an error if that is unknown.
func (c Connection) ReadInstallation(ctx context.Context) (Installation, error) {
	if c.unread != nil {
		return Installation{}, kube.Failed(c.unread, "read the installation")
	}
	if !c.missing {
		return Installation{}, nil
	}
	configurations := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	err := c.List(ctx, configurations, client.MatchingFields{"metadata.name": certs.WebhookConfigurationName})
	if err != nil {
		return Installation{}, WithRightsAdvice(kube.Failed(err, "find the installation"))
	}
	return Installation{IsUninstalled: true, HasWebhooks: len(configurations.Items) > 0}, nil
}

// RequireInstall returns an error if the selected namespace does not exist or rook-clusterset is not installed.
// A webhook configuration without the Deployment is no such error: it blocks Rook, so the user needs the details.
func RequireInstall(ctx context.Context, c Connection) error {
	if c.Namespace != "" {
		if err := RequireNamespace(ctx, c, c.Namespace); err != nil {
			return err
		}
	}
	state, err := c.ReadInstallation(ctx)
	if err != nil {
		return err
	}
	if !state.IsUninstalled || state.HasWebhooks {
		return nil
	}
	return output.Unhealthy(advice.Error{
		Err: errors.New("rook-clusterset isn't installed in this cluster. To install it with Helm or with plain " +
			"manifests, see " + InstallPage + " and first check the prerequisites"),
		Command: advice.CheckPre(),
	})
}

// InstallPage describes each way to install. A command would choose one for the user, and objects that were applied
// from the manifests make a later `helm install` fail.
const InstallPage = advice.Docs + "set-up/install.md"

// UnknownVersion is the result of RunningVersion if the images don't tell the version.
const UnknownVersion = "unknown"

// ManagerPods returns the pods of the replicas.
func (c Connection) ManagerPods(ctx context.Context) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := c.List(ctx, pods, client.InNamespace(c.ManagerNamespace),
		client.MatchingLabels{"app.kubernetes.io/name": v1alpha1.Name})
	if err != nil {
		return nil, kube.Failed(err, "list the manager's pods")
	}
	return pods.Items, nil
}

// versionTag finds the tag of an image that is a version. A digest can follow it.
var versionTag = regexp.MustCompile(`:(v\d+\.\d+\.\d+[\w.-]*)(@|$)`)

// RunningVersion returns the images of the replicas that run, and their version if they agree on one. It does not use
// the label with the version, because that stays when only the image is changed.
func RunningVersion(pods []corev1.Pod) (version string, images []string) {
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
	return UnknownVersion, images
}
