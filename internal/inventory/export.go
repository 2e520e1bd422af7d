package inventory

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The condition types of a ServiceExport (KEP-1645): it can be exported, it is exported, and clusters export it with different
// settings. Only ValidCondition is required.
const (
	ValidCondition    = "Valid"
	ReadyCondition    = "Ready"
	ConflictCondition = "Conflict"
)

// restrictedNamespace is the reason of ValidCondition for an export in a namespace that Submariner denies. By default, these are openshift,
// openshift-* and kube-* since August 2026 (lighthouse pkg/agent/controller/namespace_validator.go).
const restrictedNamespace = "RestrictedNamespace"

// Export is the state of the ServiceExport of a daemon, and the record of the daemon.
type Export struct {
	Exists  bool
	Managed bool
	// Valid is the status of the condition Valid, or empty if it is not reported yet.
	Valid        metav1.ConditionStatus
	ValidReason  string
	ValidMessage string
	// OtherConditions describes the problems that ReadyCondition and ConflictCondition report.
	OtherConditions string
	Created         time.Time

	Record
}

// ReadExport reads the labels of a ServiceExport, its condition ValidCondition, and the other conditions. A condition is nil if it is
// not reported yet.
func ReadExport(meta metav1.Object, valid *metav1.Condition, beside ...*metav1.Condition) Export {
	e := Export{Exists: true, Managed: v1alpha1.IsManaged(meta.GetLabels()), Created: meta.GetCreationTimestamp().Time}
	if valid != nil {
		e.Valid, e.ValidReason, e.ValidMessage = valid.Status, valid.Reason, valid.Message
	}
	var against []string
	for _, c := range beside {
		if IsProblem(c) {
			against = append(against, fmt.Sprintf("%s %s (%s)", c.Type, c.Status, joinReason(c.Reason, c.Message)))
		}
	}
	e.OtherConditions = strings.Join(against, ", ")
	return e
}

// IsProblem returns whether ReadyCondition or ConflictCondition reports a problem.
func IsProblem(c *metav1.Condition) bool {
	switch {
	case c == nil:
		return false
	case c.Type == ConflictCondition:
		return c.Status == metav1.ConditionTrue
	}
	return c.Status != metav1.ConditionTrue
}

// Ready returns whether a daemon can take the global IP.
func (e Export) Ready() bool {
	return e.Managed && e.Valid == metav1.ConditionTrue && e.GlobalIP.IsValid() && e.Refused == ""
}

// NotReadyReason returns why the export is not Ready, or nil if it is.
func (e Export) NotReadyReason(d rook.Daemon) *reason.Error {
	if e.Ready() {
		return nil
	}
	name := fmt.Sprintf("ServiceExport %s/%s", d.Namespace, d.Name())
	switch {
	case !e.Exists:
		return &reason.Error{Code: reason.ExportMissing, Detail: name}
	case !e.Managed:
		return &reason.Error{Code: reason.ExportForeign, Detail: name}
	case e.Refused == reason.ExportStuck, e.Refused != "" && (e.Valid == "" || e.Valid == metav1.ConditionTrue):
		return &reason.Error{Code: e.Refused, Detail: e.RefusedDetail}
	case e.Valid == metav1.ConditionFalse && e.ValidReason == restrictedNamespace:
		return reason.Errorf(reason.NamespaceRestricted, "Submariner 0.24.2 allows openshift-storage, or the namespaces in "+
			"import-namespace-allow-list of ConfigMap submariner-operator/submariner-lighthouse-agent")
	case e.Valid != metav1.ConditionTrue:
		return &reason.Error{Code: reason.ExportNotValid, Detail: name + ": " + e.condition()}
	}
	return &reason.Error{Code: reason.AddressUnknown, Detail: name + " is Valid" + e.OtherProblems()}
}

// condition returns the reason and the message of a Valid condition that is not True, and the problems in other conditions.
func (e Export) condition() string {
	if e.Valid == "" {
		return "its condition Valid is not reported yet" + e.OtherProblems()
	}
	return joinReason(e.ValidReason, e.ValidMessage) + e.OtherProblems()
}

// OtherProblems returns the problems in other conditions as a clause that can follow.
func (e Export) OtherProblems() string {
	if e.OtherConditions == "" {
		return ""
	}
	return "; " + e.OtherConditions
}

func joinReason(code, message string) string {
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
		return why.Code, fmt.Sprintf("ServiceExport %s/%s is not Valid (%s)", d.Namespace, d.Name(), e.condition())
	}
	return why.Code, "it " + why.Error()
}

// WasCreated returns whether the mon of this export was created before, given that a mon of its letter had a Deployment or not.
func (e Export) WasCreated(hadDeployment bool) bool {
	return e.Advertised.IsValid() || hadDeployment && !e.New
}
