package check

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

func seeLogs(namespace string) advice.Text {
	return advice.ReadinessLog(namespace).After("Check the logs to see why a pod isn't ready")
}

// WebhookFailures returns what prevents the API server from calling the webhook, each with its remedy, and what the
// user cannot read about that.
func WebhookFailures(ctx context.Context, e *Env) (failures []outcome.Outcome, unread []advice.Text) {
	for _, run := range []func(context.Context, *Env) (outcome.Outcome, error){checkConfiguration, checkEndpoints} {
		switch finding, err := run(ctx, e); {
		case err != nil:
			unread = append(unread, advice.Say("the state of the webhook is unknown: %s", unknown(err).Found))
		case finding.Verdict == outcome.Unknown:
			unread = append(unread, finding.Advised())
		case finding.Verdict == outcome.Failure:
			failures = append(failures, finding)
		}
	}
	return failures, unread
}

func checkCertificate(ctx context.Context, e *Env) (outcome.Outcome, error) {
	certificate := kube.Object(schema.GroupVersionKind{Group: "cert-manager.io", Version: "v1", Kind: "Certificate"})
	if err := e.Client.Get(ctx, client.ObjectKey{Namespace: e.ManagerNamespace, Name: certs.CertificateName},
		certificate); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "read Certificate %s", certs.CertificateName)
	}
	return certificateOutcome(certificate, e.Now), nil
}

// renewalGrace is the time that cert-manager may take to renew a certificate.
const renewalGrace = time.Hour

// certificateOutcome does not use the Go types of cert-manager, which would link those of the Gateway API.
func certificateOutcome(c *unstructured.Unstructured, now time.Time) outcome.Outcome {
	describeCertificate := advice.Describe(c.GetNamespace(), "certificate").After("See what cert-manager reports")
	isPast := func(field string, grace time.Duration) bool {
		text, _, _ := unstructured.NestedString(c.Object, "status", field)
		at, err := time.Parse(time.RFC3339, text)
		return err == nil && now.After(at.Add(grace))
	}
	switch ready := kube.Latest(kube.Conditions(c), "Ready"); {
	case isPast("notAfter", 0):
		return outcome.Fail(describeCertificate, "Certificate %s has expired", c.GetName())
	case ready == nil:
		return outcome.Fail(describeCertificate, "cert-manager hasn't issued Certificate %s yet", c.GetName())
	case ready.Status != metav1.ConditionTrue:
		return outcome.Fail(describeCertificate, "Certificate %s isn't ready: %s", c.GetName(),
			reason.Foreign(ready.Message))
	case isPast("renewalTime", renewalGrace):
		return outcome.Warn(describeCertificate, "Certificate %s is overdue for renewal", c.GetName())
	}
	return outcome.Pass("Certificate %s is ready", c.GetName())
}

var webhookPaths = webhook.Paths()

// checkConfiguration lists the configuration, because the manager may list but not get it.
func checkConfiguration(ctx context.Context, e *Env) (outcome.Outcome, error) {
	found := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	if err := e.Client.List(ctx, found,
		client.MatchingFields{"metadata.name": certs.WebhookConfigurationName}); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "read MutatingWebhookConfiguration %s",
			certs.WebhookConfigurationName)
	}
	if len(found.Items) == 0 {
		return outcome.Fail(e.Installer.Reapply(),
			"MutatingWebhookConfiguration %s is missing, so Rook creates mons and OSDs without global IPs",
			certs.WebhookConfigurationName), nil
	}
	return e.configurationOutcome(found.Items[0].Webhooks), nil
}

func (e *Env) configurationOutcome(hooks []admissionregistrationv1.MutatingWebhook) outcome.Outcome {
	missing := slices.Clone(webhookPaths)
	for _, hook := range hooks {
		if service := hook.ClientConfig.Service; service != nil && service.Path != nil {
			missing = slices.DeleteFunc(missing, func(path string) bool { return path == *service.Path })
		}
		if len(hook.ClientConfig.CABundle) == 0 {
			return outcome.Fail(
				advice.Get("cert-manager", "pods").After("Check that cert-manager's cainjector is running"),
				"webhook %s has no CA bundle, so the API server can't call it", hook.Name)
		}
		if hook.Name == deploymentHook && ptr.Deref(hook.FailurePolicy, "") == admissionregistrationv1.Ignore {
			return outcome.Warn(e.Installer.Reapply(),
				"webhook %s has the failure policy Ignore, so Rook can create a mon with the wrong address while "+
					"rook-clusterset is down", hook.Name)
		}
	}
	if len(missing) > 0 {
		return e.lacking("webhooks", outcome.Fail(e.Installer.Reapply(),
			"the webhooks for these paths are missing: %s", strings.Join(missing, ", ")))
	}
	return outcome.Pass("all %d webhooks are configured and have a CA bundle", len(hooks))
}

// keepAddresses is the name of the objects in keep-addresses.yaml.
const keepAddresses = "rook-clusterset-keep-addresses"

// checkKeepAddresses reports whether Rook can update existing daemons without a replica.
func checkKeepAddresses(ctx context.Context, e *Env) (outcome.Outcome, error) {
	found := &admissionregistrationv1.MutatingAdmissionPolicyBindingList{}
	err := e.Client.List(ctx, found, client.MatchingFields{"metadata.name": keepAddresses})
	switch {
	case kube.Absent(err):
		return outcome.Pass(
			"Kubernetes before 1.36 has no MutatingAdmissionPolicies, so Rook can only update mons and OSDs while " +
				"rook-clusterset runs"), nil
	case err != nil:
		return outcome.Outcome{}, kube.Failed(err, "read MutatingAdmissionPolicyBinding %s", keepAddresses)
	case len(found.Items) == 0:
		return outcome.Warn(addKeepAddresses(e.Installer),
			"MutatingAdmissionPolicyBinding %s isn't installed, so Rook can only update mons and OSDs while "+
				"rook-clusterset runs", keepAddresses), nil
	}
	return outcome.Pass("Rook can update existing mons and OSDs even while rook-clusterset is down"), nil
}

func addKeepAddresses(installer advice.Installer) string {
	switch {
	case installer.HelmRelease != "" && installer.Owner != "":
		return installer.Reapply()
	case installer.HelmRelease != "":
		return "Upgrade Helm release " + installer.HelmRelease + " with your values, which adds the policy."
	case installer.IsManifests:
		return "Add keep-addresses.yaml to your manifests. If they are rendered from the chart, set its " +
			"keepAddresses.force value instead."
	}
	return "With Helm, upgrade the release with your values. Without Helm, add keep-addresses.yaml to your manifests."
}

func checkEndpoints(ctx context.Context, e *Env) (outcome.Outcome, error) {
	found := &discoveryv1.EndpointSliceList{}
	err := e.Client.List(ctx, found, client.InNamespace(e.ManagerNamespace),
		client.MatchingLabels{discoveryv1.LabelServiceName: certs.ServiceName})
	if err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the endpoints of Service %s", certs.ServiceName)
	}
	return endpointsOutcome(e.ManagerNamespace, found.Items), nil
}

func endpointsOutcome(namespace string, all []discoveryv1.EndpointSlice) outcome.Outcome {
	ready := 0
	for _, s := range all {
		for _, endpoint := range s.Endpoints {
			if len(endpoint.Addresses) > 0 && ptr.Deref(endpoint.Conditions.Ready, true) {
				ready++
			}
		}
	}
	switch ready {
	case 0:
		return outcome.Fail(seeLogs(namespace),
			"Service %s/%s has no ready endpoints, so Rook can't create mons or OSDs", namespace, certs.ServiceName)
	case 1:
		return outcome.Warn(seeLogs(namespace),
			"only one endpoint is ready. If that pod stops, Rook can't create mons or OSDs")
	}
	return outcome.Pass("%d endpoints are ready", ready)
}

func checkLeader(ctx context.Context, e *Env) (outcome.Outcome, error) {
	lease := &coordinationv1.Lease{}
	if err := e.Client.Get(ctx, client.ObjectKey{Namespace: e.ManagerNamespace, Name: v1alpha1.LeaseName},
		lease); client.IgnoreNotFound(err) != nil {
		return outcome.Outcome{}, kube.Failed(err, "read Lease %s", v1alpha1.LeaseName)
	}
	return leaderOutcome(e.ManagerNamespace, lease.Spec, e.Now), nil
}

// maxRenewal is the lease duration, and a minute for clocks that differ.
const maxRenewal = 75 * time.Second

func leaderOutcome(namespace string, lease coordinationv1.LeaseSpec, now time.Time) outcome.Outcome {
	if ptr.Deref(lease.HolderIdentity, "") == "" || lease.RenewTime == nil ||
		now.Sub(lease.RenewTime.Time) > maxRenewal {
		return outcome.Fail(seeLogs(namespace),
			"no manager pod holds the leader Lease, so new daemons aren't exported and addresses aren't updated")
	}
	return outcome.Pass("the manager pod %s holds the Lease", *lease.HolderIdentity)
}

const (
	// deploymentHook is the name of the webhook in errors of the API server.
	deploymentHook = "deployments.rook-clusterset.io"
	// testOSD is the ID of an OSD that no cluster has.
	testOSD = "99999"
)

// checkAdmission creates an OSD as a dry run. The webhook must deny it, because it has no global IP.
func checkAdmission(ctx context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	i := slices.IndexFunc(supported, givesOSDsGlobalIPs)
	if i < 0 {
		return outcome.Pass("not checked, because no CephCluster gives its new OSDs global IPs at the moment"), nil
	}
	osd, err := runtime.DefaultUnstructuredConverter.ToUnstructured(newOSD(*supported[i].Cluster))
	if err != nil {
		return outcome.Outcome{}, fmt.Errorf("convert the OSD for the dry run: %w", err)
	}
	// RBAC can limit an apply to this name, but not a create.
	return e.admissionOutcome(e.Client.Apply(ctx,
		client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: osd}),
		client.DryRunAll, client.FieldOwner(v1alpha1.Name+"-check")))
}

// givesOSDsGlobalIPs returns whether the webhook demands a global IP for a new OSD. Otherwise it accepts the OSD, which
// looks as if it was not called.
func givesOSDsGlobalIPs(s inventory.Snapshot) bool {
	return s.Cluster.NetworkProblem().Code == "" && s.Cluster.GivesGlobalIPs(rook.OSD) && s.Cluster.HoldsNew(rook.OSD)
}

func newOSD(cluster inventory.Cluster) *appsv1.Deployment {
	osd := rook.Daemon{Type: rook.OSD, ID: testOSD, Namespace: cluster.Namespace}
	labels := map[string]string{
		rook.AppLabel: rook.OSDApp, rook.DaemonTypeLabel: string(rook.OSD), rook.DaemonIDLabel: testOSD,
		rook.OSDIDLabel: testOSD,
	}
	return &appsv1.Deployment{
		APIVersion: "apps/v1", Kind: "Deployment",
		Namespace: osd.Namespace, Name: osd.Name(), Labels: labels,
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
		Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(0)),
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: string(rook.OSD), Image: "none"}}},
			},
		},
	}
}

func (e *Env) admissionOutcome(err error) (outcome.Outcome, error) {
	switch {
	case err == nil:
		return outcome.Fail(e.Installer.Reapply(),
			"the API server doesn't call the webhook: in a dry run, it accepted an OSD without a global IP"), nil
	case !strings.Contains(err.Error(), deploymentHook):
		return outcome.Outcome{}, kube.Failed(err, "create an OSD as a dry run")
	case strings.Contains(err.Error(), "denied the request"):
		return outcome.Pass("the webhook works: in a dry run, it rejected an OSD without a global IP"), nil
	}
	return outcome.Fail(seeLogs(e.ManagerNamespace), "the API server can't call the webhook: %v", err), nil
}
