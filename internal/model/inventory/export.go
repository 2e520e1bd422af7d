package inventory

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Export is the state of the request for the global IP of a daemon, as the provider reports it, and the record of the
// daemon.
type Export struct {
	// Kind is the kind of the object in which the provider stores the request. It is empty if there is no such object.
	Kind string
	// ObjectName is the name of that object, if it differs from that of the daemon.
	ObjectName string
	// Version is its resourceVersion, if it also has the address. It saves a second read.
	Version string
	Exists  bool
	Managed bool
	// Valid is True if the provider has accepted the request, and empty if it has not answered yet.
	Valid        metav1.ConditionStatus
	ValidReason  string
	ValidMessage string
	// Blocker is set if the provider has a reason of its own for a request that it has not accepted.
	Blocker reason.Reason
	// OtherConditions describes other problems that the provider reports.
	OtherConditions string
	Created         time.Time

	Record
}

// Ready returns whether a daemon can take the global IP.
func (e Export) Ready() bool {
	return e.Managed && e.Valid == metav1.ConditionTrue && e.GlobalIP.IsValid() && e.Refused == ""
}

// Name returns how messages name the export of the daemon.
func (e Export) Name(d rook.Daemon) string {
	return cmp.Or(e.Kind, "export") + " " + d.Namespace + "/" + cmp.Or(e.ObjectName, d.Name())
}

// NotReadyReason returns why the export is not Ready, or nil if it is.
func (e Export) NotReadyReason(d rook.Daemon) *reason.Reason {
	if e.Ready() {
		return nil
	}
	name := e.Name(d)
	// A refusal can be older than a problem of the export.
	hasProblem := e.Valid != "" && e.Valid != metav1.ConditionTrue
	switch {
	case !e.Exists && e.Refused.Is(reason.NoAllocation):
		return &reason.Reason{Code: e.Refused, Detail: e.RefusedDetail}
	case !e.Exists:
		return &reason.Reason{Code: reason.ExportMissing, Detail: name}
	case !e.Managed:
		return &reason.Reason{Code: reason.ExportForeign, Detail: name}
	case e.Refused == reason.ExportStuck, e.Refused != "" && !hasProblem:
		return &reason.Reason{Code: e.Refused, Detail: e.RefusedDetail}
	case e.Blocker.Code != "":
		return &e.Blocker
	case e.Valid != metav1.ConditionTrue:
		return &reason.Reason{Code: reason.ExportNotValid, Detail: name + ": " + e.condition()}
	}
	return &reason.Reason{Code: reason.AddressUnknown, Detail: name + " is Valid" + e.OtherProblems()}
}

// condition returns the reason and the message of a Valid condition that is not True, and the problems in other
// conditions.
func (e Export) condition() string {
	if e.Valid == "" {
		return "the Valid condition hasn't been reported yet" + e.OtherProblems()
	}
	return JoinReason(e.ValidReason, e.ValidMessage) + e.OtherProblems()
}

// OtherProblems returns the problems in other conditions as a clause that can follow.
func (e Export) OtherProblems() string {
	if e.OtherConditions == "" {
		return ""
	}
	return "; " + e.OtherConditions
}

// JoinReason returns the reason and the message of a condition as one text.
func JoinReason(code, message string) string {
	if code != "" && message != "" {
		return code + ": " + message
	}
	return cmp.Or(code, message, "no reason given")
}

// Obstacle returns why the export is not Ready in a clause that can follow a colon.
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
