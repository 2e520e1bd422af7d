package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// podSecurityLabel is the label of a namespace with the Pod Security level that its pods must have.
const podSecurityLabel = "pod-security.kubernetes.io/enforce"

// checkCephFS checks whether the pods of MDS daemons and mgrs can run the init container that adds their global IP.
func checkCephFS(ctx context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	enabled := 0
	for _, s := range supported {
		if len(s.NamespaceSettings.Types) == 0 {
			continue
		}
		enabled++
		objects, err := readCephFS(ctx, e.Client, e.ManagerNamespace, s)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if finding := objects.finding(); finding.Verdict != outcome.OK {
			return finding, nil
		}
	}
	if enabled == 0 {
		return outcome.Pass("not needed, because no namespace gives its MDS daemons or mgrs global IPs"), nil
	}
	return outcome.Pass("found nothing that would block the init container of the MDS daemons and mgrs"), nil
}

// cephFSObjects are the objects that decide whether a peer can mount a namespace's file systems. Missing ones are
// empty.
type cephFSObjects struct {
	inventory.Snapshot
	namespace corev1.Namespace
	// pods are those of MDS daemons and mgrs.
	pods    corev1.PodList
	manager appsv1.Deployment
	// scc are Rook's SecurityContextConstraints on OpenShift.
	scc unstructured.Unstructured
}

func readCephFS(
	ctx context.Context, c client.Reader, managerNamespace string, s inventory.Snapshot,
) (*cephFSObjects, error) {
	f, in := &cephFSObjects{Snapshot: s}, client.InNamespace(s.Namespace)
	f.scc.SetGroupVersionKind(
		schema.GroupVersionKind{Group: "security.openshift.io", Version: "v1", Kind: "SecurityContextConstraints"})
	daemons, err := labels.Parse(fmt.Sprintf("%s in (%s,%s)", rook.AppLabel, rook.MDS.App(), rook.Mgr.App()))
	if err != nil {
		return nil, fmt.Errorf("select the pods: %w", err)
	}
	for _, read := range []struct {
		what string
		err  error
	}{
		{"the Pod Security level", c.Get(ctx, client.ObjectKey{Name: s.Namespace}, &f.namespace)},
		{
			"the pods of MDS daemons and mgrs",
			c.List(ctx, &f.pods, in, client.MatchingLabelsSelector{Selector: daemons}),
		},
		{
			"the pull secrets of rook-clusterset",
			c.Get(ctx, client.ObjectKey{Namespace: managerNamespace, Name: v1alpha1.Name}, &f.manager),
		},
		{"SCC rook-ceph", c.Get(ctx, client.ObjectKey{Name: "rook-ceph"}, &f.scc)},
	} {
		if read.err != nil && !kube.Absent(read.err) {
			return nil, kube.Failed(read.err, "read %s", read.what)
		}
	}
	return f, nil
}

func (f *cephFSObjects) finding() outcome.Outcome {
	if why := f.Cluster.PortProblem(); why.Code != "" {
		return outcome.Fail("Remove this setting.", "in namespace %s, %s", f.Namespace, why.Detail)
	}
	if finding := initContainerOutcome(&f.namespace, f.pods.Items, f.Daemons); finding.Verdict != outcome.OK {
		return finding
	}
	allowed, _, _ := unstructured.NestedStringSlice(f.scc.Object, "allowedCapabilities")
	if f.scc.GetName() != "" && !slices.Contains(allowed, "NET_ADMIN") && !slices.Contains(allowed, "*") {
		return outcome.Warn("Add NET_ADMIN to the allowedCapabilities of this SCC.",
			"SCC %s doesn't allow the NET_ADMIN capability, which the init container needs", f.scc.GetName())
	}
	for i := range f.pods.Items {
		pod := &f.pods.Items[i]
		kind := rook.Type(pod.Labels[rook.DaemonTypeLabel])
		// The API server copies the pull secrets of the ServiceAccount into the pod.
		if slices.Contains(f.Cluster.Settings.Types, kind) && len(f.manager.Spec.Template.Spec.ImagePullSecrets) > 0 &&
			len(pod.Spec.ImagePullSecrets) == 0 {
			return outcome.Warn(
				"Add the pull secret to ServiceAccount "+pod.Spec.ServiceAccountName+
					". The pod gets it when it restarts.",
				"rook-clusterset pulls its image with a secret, but pod %s/%s has none for its init container",
				f.Namespace, pod.Name)
		}
	}
	if i := slices.IndexFunc(f.Daemons, func(d inventory.Daemon) bool {
		return d.Daemon.Type == rook.MDS && d.Deployed && !d.Address.IsValid()
	}); i >= 0 {
		return outcome.Warn(
			advice.Say(`Until the MDS has its global IP, the peer may reach one of its own daemons at that `+
				`pod IP, which logs "could not decrypt ticket info" although the keys are correct. %s`,
				advice.Status(f.Namespace).After("See what the MDS is waiting for")),
			"%s in namespace %s still advertises its pod IP", f.Daemons[i].Daemon, f.Namespace)
	}
	return outcome.Outcome{Verdict: outcome.OK}
}

func initContainerOutcome(
	namespace *corev1.Namespace, pods []corev1.Pod, daemons []inventory.Daemon,
) outcome.Outcome {
	if level := namespace.Labels[podSecurityLabel]; level == "baseline" || level == "restricted" {
		return outcome.Fail(
			advice.LabelNamespace(namespace.Name, podSecurityLabel, "privileged").After("Allow the capability"),
			"namespace %s enforces the %s Pod Security level, which forbids the NET_ADMIN capability that the init "+
				"container needs", namespace.Name, level)
	}
	for i := range pods {
		pod := &pods[i]
		for _, container := range pod.Status.InitContainerStatuses {
			// The reason is ErrImagePull, ImagePullBackOff or InvalidImageName, for example.
			if waiting := container.State.Waiting; waiting != nil && strings.Contains(waiting.Reason, "Image") {
				return outcome.Fail(
					"Make the image available to the nodes, or add its pull secret to ServiceAccount "+
						pod.Spec.ServiceAccountName+".",
					"pod %s/%s can't pull the image %s: %s",
					namespace.Name, pod.Name, container.Image, reason.Foreign(waiting.Message))
			}
		}
	}
	global := inventory.Target{Kind: inventory.GlobalIP}
	if i := slices.IndexFunc(daemons, func(d inventory.Daemon) bool {
		return d.State(global).Code == reason.NotStarted
	}); i >= 0 {
		return outcome.Fail("Look at the events of the daemon's ReplicaSet and pods.",
			"%s in namespace %s %s", daemons[i].Daemon, namespace.Name, daemons[i].State(global))
	}
	return outcome.Outcome{Verdict: outcome.OK}
}
