package inventory

import (
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Denial is the error for one of our writes that the API server has denied, for example because of an admission policy
// or a quota.
type Denial struct {
	// Kind and Name identify the object. A write of a Deployment's scale subresource has the kind Deployment.
	Kind string
	Name string
	// Message is the API server's message.
	Message string
	// Since is when this write was first denied, and Last is when it was most recently denied.
	Since time.Time
	Last  time.Time
	// Demand is what the whole namespace still needs, or nil if that is unknown. It isn't stored.
	Demand Demand
}

// maxDenial is the maximum length of Message in bytes. It leaves room for the remedy in an event.
const maxDenial = 500

// DeniedWrite converts the error of a write into a *Denial if the write will keep failing until an admin acts. It
// returns nil and all other errors, such as conflicts and timeouts, unchanged.
func DeniedWrite(kind, name string, err error) error {
	status, fromServer := errors.AsType[*apierrors.StatusError](err)
	if !fromServer || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return err
	}
	message := reason.Foreign(status.ErrStatus.Message)
	isRejected := apierrors.IsBadRequest(err) || apierrors.IsForbidden(err) || apierrors.IsInvalid(err)
	// A webhook can deny a request with any status code, and an unreachable webhook causes an internal error.
	isByWebhook := strings.Contains(message, "denied the request") ||
		strings.Contains(message, "failed calling webhook")
	if !isRejected && !isByWebhook {
		return err
	}
	return &Denial{Kind: kind, Name: name, Message: reason.Shorten(message, maxDenial)}
}

// Error implements error.
func (d *Denial) Error() string { return "the API server denied the write: " + d.Message }

// State returns the denial as the state WriteDenied, whose detail includes the remedy.
func (d *Denial) State(namespace string) reason.Reason {
	state := reason.Errorf(reason.WriteDenied, "%s %s: %s. %s",
		d.Kind, d.Name, strings.TrimSuffix(d.Message, "."), d.Remedy(namespace))
	if d.Kind == rook.CephClusterKind {
		state.Command = advice.ResumeRook(namespace, d.Name)
	}
	return *state
}

// Action returns the action for the denial's event. It includes the kind, because Kubernetes merges events with the
// same reason and action, and only keeps the first message.
func (d *Denial) Action() string { return "Write" + d.Kind }

// Remedy returns what an admin can do about the denial, as a sentence without the final period.
func (d *Denial) Remedy(namespace string) string {
	// The message is the only place where the API server says what has denied a request.
	switch limits := d.ExceededLimits(); {
	case len(limits) > 0:
		return d.quotaRemedy(limits)
	case strings.Contains(d.Message, "exceeded quota: "):
		return "Raise the limits of that ResourceQuota"
	case strings.Contains(d.Message, "status unknown for quota"):
		return "Check that kube-controller-manager is running, because it hasn't counted the usage of that quota yet"
	case strings.Contains(d.Message, "failed calling webhook"):
		return "Repair that webhook, because the API server denies the write for as long as it can't call it"
	case strings.Contains(d.Message, "is forbidden: User "):
		return strings.TrimSuffix(reason.NoRights.Remedy(namespace, "").Words, ".")
	case d.isByPolicy("services"):
		return "Allow the range in the installation, and check that no other admission policy adds external IPs"
	case d.isByPolicy("migration") && d.Kind == "Deployment":
		return "Exempt the ServiceAccount of rook-clusterset from the policy that changes the pod"
	}
	const exempt = "Exempt the ServiceAccount of rook-clusterset from that rule"
	if d.Kind == "Service" {
		return fmt.Sprintf("%s, or add the required metadata with the %s and %s annotations on the namespace",
			exempt, v1alpha1.ServiceLabelsAnnotation, v1alpha1.ServiceAnnotationsAnnotation)
	}
	return exempt
}

// isByPolicy reports whether our ValidatingAdmissionPolicy rook-clusterset-NAME has denied the write.
func (d *Denial) isByPolicy(name string) bool {
	return strings.Contains(d.Message, "ValidatingAdmissionPolicy '"+v1alpha1.Manager+"-"+name+"'")
}

// Daemon returns the daemon that the denied write was for. It returns false if the object belongs to the whole cluster.
func (d *Denial) Daemon(namespace string) (rook.Daemon, bool) {
	kind, id, isDaemon := rook.ParseName(DaemonName(d.Name))
	return rook.Daemon{Type: kind, ID: id, Namespace: namespace},
		isDaemon && d.Kind != rook.CephClusterKind && d.Kind != v1alpha1.AddressesKind.Kind
}
