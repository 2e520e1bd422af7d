package inventory

import (
	"net/netip"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// AddressRequest is a value of v1alpha1.AskedAnnotation, with which the leader or an admin asks the webhook to change
// the address of an existing daemon. The zero value stands for a missing annotation. These values are in use:
//
//	242.0.0.9 2026-03-01T12:00:00Z   the leader requests this address, and notes when it did so
//	pod-ip 2026-03-01T12:00:00Z      the pod IP; admins leave out the time
//	next-update                      the OSD's target, but only in Rook's next update of the Deployment
//	any other text                   the daemon's target; admins use this
type AddressRequest struct {
	// text is kept because a request only takes effect when the annotation changes, whatever the two values mean.
	text    string
	address netip.Addr
	at      time.Time
}

// ParseAddressRequest parses a value of the annotation. It can't fail, because admins may use any text.
func ParseAddressRequest(text string) AddressRequest {
	address, at, _ := strings.Cut(text, " ")
	return AddressRequest{text: text, address: rook.AddressOrNone(address), at: rook.TimeOrNone(at)}
}

// AddressRequestOf returns the request in the annotations of a daemon's Deployment.
func AddressRequestOf(deployment metav1.Object) AddressRequest {
	return ParseAddressRequest(deployment.GetAnnotations()[v1alpha1.AskedAnnotation])
}

// NextUpdateRequest returns the request that gives an OSD its target in Rook's next update.
func NextUpdateRequest() AddressRequest { return ParseAddressRequest(v1alpha1.AskedAtNextUpdate) }

// Request returns the request that the leader writes to make this change.
func (c AddressChange) Request() AddressRequest {
	address := v1alpha1.AskedForPodIP
	if c.For.IsValid() {
		address = c.For.String()
	}
	return ParseAddressRequest(address + " " + c.At.UTC().Format(time.RFC3339))
}

// String returns the value of the annotation, exactly as it was written.
func (r AddressRequest) String() string { return r.text }

// Equal reports whether both requests have the same text.
func (r AddressRequest) Equal(other AddressRequest) bool { return r.text == other.text }

// IsZero reports whether the annotation is missing or empty.
func (r AddressRequest) IsZero() bool { return r.text == "" }

// IsForNextUpdate reports whether the address should only change in Rook's next update.
func (r AddressRequest) IsForNextUpdate() bool { return r.text == v1alpha1.AskedAtNextUpdate }

// IsForPodIP reports whether the daemon should return to its pod IP.
func (r AddressRequest) IsForPodIP() bool { return strings.HasPrefix(r.text, v1alpha1.AskedForPodIP) }

// Address returns the requested address. It is invalid if the request doesn't name one.
func (r AddressRequest) Address() netip.Addr { return r.address }

// Time returns when the leader made the request, to the second. It is zero if the request doesn't say.
func (r AddressRequest) Time() time.Time { return r.at }
