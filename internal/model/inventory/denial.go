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

// Denial is a write of rook-clusterset that the API server denied, for example because of an admission policy or a
// quota. It is an error.
type Denial struct {
	// Kind and Name are those of the object. The scale of a Deployment has the kind Deployment.
	Kind string
	Name string
	// Message is that of the API server.
	Message string
	// Since is when the leader first got a denial of this write, and Last when it got the latest one.
	Since time.Time
	Last  time.Time
}

// maxDenial limits the message, so that an event has room for the remedy.
const maxDenial = 500

// DeniedWrite returns a *Denial if the error of a write shows that the write fails until an admin acts. It returns
// other errors, such as a conflict or a timeout, and nil as they are.
func DeniedWrite(kind, name string, err error) error {
	status, fromServer := errors.AsType[*apierrors.StatusError](err)
	if !fromServer || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return err
	}
	message := reason.Foreign(status.ErrStatus.Message)
	isRejected := apierrors.IsBadRequest(err) || apierrors.IsForbidden(err) || apierrors.IsInvalid(err)
	// A webhook can deny with any code, and one that cannot be called fails the write with an internal error.
	isByWebhook := strings.Contains(message, "denied the request") ||
		strings.Contains(message, "failed calling webhook")
	if !isRejected && !isByWebhook {
		return err
	}
	return &Denial{Kind: kind, Name: name, Message: reason.Shorten(message, maxDenial)}
}

// Error implements error.
func (d *Denial) Error() string { return "the API server denied the write: " + d.Message }

// State returns the denial with its remedy.
func (d *Denial) State(namespace string) reason.Reason {
	return reason.Reason{
		Code:   reason.WriteDenied,
		Detail: fmt.Sprintf("%s %s: %s. %s", d.Kind, d.Name, strings.TrimSuffix(d.Message, "."), d.Remedy(namespace)),
	}
}

// Action returns the action of the event. Kubernetes counts events with the same reason and action as one, and keeps
// the first text.
func (d *Denial) Action() string { return "Write" + d.Kind }

// Remedy returns what an admin can do, without a full stop.
func (d *Denial) Remedy(namespace string) string {
	// The API server doesn't say in any other way who has denied a request.
	switch {
	case strings.Contains(d.Message, "is forbidden: User "):
		return strings.TrimSuffix(reason.NoRights.Remedy(namespace, ""), ".")
	case d.isByPolicy("services"):
		return "Allow the range in the installation, and check that no other admission policy adds external IPs"
	case d.isByPolicy("migration") && d.Kind == "Deployment":
		return "Exempt the ServiceAccount of rook-clusterset from the policy that changes the pod"
	}
	const exempt = "Exempt the ServiceAccount of rook-clusterset from that rule"
	switch d.Kind {
	case "Service":
		return fmt.Sprintf("%s, or add the required metadata with the %s and %s annotations on the namespace",
			exempt, v1alpha1.ServiceLabelsAnnotation, v1alpha1.ServiceAnnotationsAnnotation)
	case rook.CephClusterKind:
		return fmt.Sprintf("%s. If a migration has paused Rook, resume it: %s",
			exempt, advice.ResumeRook(namespace, d.Name))
	}
	return exempt
}

// isByPolicy returns whether the admission policy rook-clusterset-NAME has denied the write.
func (d *Denial) isByPolicy(name string) bool {
	return strings.Contains(d.Message, "ValidatingAdmissionPolicy '"+v1alpha1.Manager+"-"+name+"'")
}

// Daemon returns the daemon whose object was denied. It returns false for an object of the whole cluster.
func (d *Denial) Daemon(namespace string) (rook.Daemon, bool) {
	kind, id, isDaemon := rook.ParseName(DaemonName(d.Name))
	return rook.Daemon{Type: kind, ID: id, Namespace: namespace},
		isDaemon && d.Kind != rook.CephClusterKind && d.Kind != v1alpha1.AddressesKind.Kind
}
