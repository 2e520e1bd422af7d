package inventory

import (
	"cmp"
	"fmt"
	"net/netip"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Export is a daemon's request for a global IP: a ServiceExport with the mcs provider, or a LoadBalancer Service with
// the range provider. It combines what the provider reports with the Record that the leader has stored.
type Export struct {
	// Kind is the kind of the object that holds the request. It is empty if there is no such object.
	Kind string
	// ObjectName is the name of that object. It is only set if it differs from the daemon's name.
	ObjectName string
	// Version is the object's resourceVersion. It is only set if the object also holds the address, and saves reading
	// the object a second time.
	Version string
	// Exists is true if the object exists, and Managed is true if rook-clusterset created it.
	Exists  bool
	Managed bool
	// OfRook is true if Rook created the object in its multiClusterService mode, and we haven't adopted it yet.
	OfRook bool
	// Valid is True once the provider has accepted the request, and empty until the provider has answered. For a
	// ServiceExport, it is the status of the Valid condition.
	Valid        metav1.ConditionStatus
	ValidReason  string
	ValidMessage string
	// Blocker is set if the provider has a more specific reason than ExportNotValid for not accepting the request.
	Blocker reason.Reason
	// OtherConditions describes any other problems that the provider reports.
	OtherConditions string
	Created         time.Time

	Record
}

// Ready reports whether a daemon may be given the global IP. The export has to be ours and Valid, and has to have an
// address that the leader hasn't refused. The webhook holds a new mon or OSD until this is true. A lookup that
// fails after the address is known doesn't count, so that it can't make anything happen to a running daemon.
func (e Export) Ready() bool {
	isUsable := e.Refused == "" || e.Refused.Is(reason.Unconfirmed)
	return e.Managed && e.Valid == metav1.ConditionTrue && e.GlobalIP.IsValid() && isUsable
}

// MayServe reports whether the export still leads to the daemon at this address, for all we know. Unlike Ready, it
// disregards a doubt about whose address that is.
func (e Export) MayServe(address netip.Addr) bool {
	if e.Refused.Is(reason.Ownership) {
		e.SetRefusal(nil)
	}
	return e.Ready() && e.GlobalIP == address
}

// Name returns the export's name for messages, such as "ServiceExport rook-ceph/rook-ceph-mon-a".
func (e Export) Name(d rook.Daemon) string {
	return cmp.Or(e.Kind, "export") + " " + d.Namespace + "/" + cmp.Or(e.ObjectName, d.Name())
}

// NotReadyReason returns why the export is not Ready, or nil if it is.
func (e Export) NotReadyReason(d rook.Daemon) *reason.Reason {
	if e.Ready() {
		return nil
	}
	name := e.Name(d)
	// A problem that the provider reports takes precedence over a stored refusal, which may be older.
	hasProblem := e.Valid != "" && e.Valid != metav1.ConditionTrue
	isOnlyRefused := e.Refused != "" && !hasProblem
	switch {
	case !e.Exists && e.Refused.Is(reason.NoAllocation):
		return &reason.Reason{Code: e.Refused, Detail: e.RefusedDetail}
	case !e.Exists:
		return &reason.Reason{Code: reason.ExportMissing, Detail: name}
	case e.OfRook:
		return &reason.Reason{Code: reason.ExportOfRook, Detail: name}
	case !e.Managed:
		return &reason.Reason{Code: reason.ExportForeign, Detail: name}
	case e.Refused == reason.ExportStuck, isOnlyRefused:
		return &reason.Reason{Code: e.Refused, Detail: e.RefusedDetail}
	case e.Blocker.Code != "":
		return &e.Blocker
	case e.Valid != metav1.ConditionTrue:
		return &reason.Reason{Code: reason.ExportNotValid, Detail: name + ": " + e.condition()}
	}
	return &reason.Reason{Code: reason.AddressUnknown, Detail: name + " is Valid" + e.OtherProblems()}
}

// condition describes a Valid condition that isn't True, followed by the problems in other conditions.
func (e Export) condition() string {
	if e.Valid == "" {
		return "the Valid condition hasn't been reported yet" + e.OtherProblems()
	}
	return JoinReason(e.ValidReason, e.ValidMessage) + e.OtherProblems()
}

// OtherProblems returns OtherConditions with a leading semicolon, to append to a message. It is empty if there are no
// such problems.
func (e Export) OtherProblems() string {
	if e.OtherConditions == "" {
		return ""
	}
	return "; " + e.OtherConditions
}

// JoinReason combines a condition's reason and message into one text. Either of them may be empty.
func JoinReason(code, message string) string {
	switch {
	case code != "" && message != "":
		return code + ": " + message
	case code != "":
		return code
	case message != "":
		return message
	}
	return "no reason given"
}

// Obstacle returns why the export isn't Ready, as a code and as a clause for admit.NotReady. Both are empty if the
// export is Ready.
func (e Export) Obstacle(d rook.Daemon) (reason.Code, string) {
	why := e.NotReadyReason(d)
	switch {
	case why == nil:
		return "", ""
	case why.Code == reason.ExportNotValid:
		return why.Code, fmt.Sprintf("%s is not Valid (%s)", e.Name(d), e.condition())
	}
	return why.Code, "it " + why.Error()
}
