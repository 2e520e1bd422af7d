package inventory

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// FallbackCause returns why the daemon needs its fallback Service, as a value of v1alpha1.CauseAnnotation. It returns
// "" if the daemon has no such Service or no longer needs it.
func (d Daemon) FallbackCause() string {
	if d.Fallback == nil {
		return ""
	}
	return d.Fallback.Annotations[v1alpha1.CauseAnnotation]
}

// HasFallbackFor reports whether a working fallback Service forwards the address to the daemon.
func (d Daemon) HasFallbackFor(address netip.Addr) bool {
	return d.Fallback != nil && RequestedAddress(d.Fallback) == address && BalancerProblem(d.Fallback) == nil
}

// FallbackState returns the state of a daemon that depends on this fallback Service. Its detail includes the remedy.
func FallbackState(service *corev1.Service) reason.Reason {
	if service.Annotations[v1alpha1.CauseAnnotation] == v1alpha1.CauseMonsUnreachable {
		return reason.Reason{
			Code: reason.ServedByFallback, Detail: "mons did not answer at their global IPs",
			Command: advice.UnannotateApp(service.Namespace, FallbackApp, v1alpha1.CauseAnnotation),
		}
	}
	return *reason.Errorf(reason.ServedByFallback,
		"no other Service forwards %s to the daemon: check that Submariner's Globalnet is running",
		RequestedAddress(service))
}
