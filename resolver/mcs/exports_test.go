package mcs

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// exportWith reads a managed ServiceExport with the conditions that are not nil. It checks that the cache keeps all
// that is read.
func exportWith(t *testing.T, conditions ...*metav1.Condition) resolver.Export {
	t.Helper()
	var reported []any
	for _, c := range conditions {
		if c != nil {
			reported = append(reported,
				map[string]any{"type": c.Type, "status": string(c.Status), "reason": c.Reason, "message": c.Message})
		}
	}
	object := kube.Named(ServiceExport.WithVersion("v1beta1"), "ns", "rook-ceph-mon-a")
	object.SetLabels(v1alpha1.ManagedLabels())
	object.Object["status"] = map[string]any{"conditions": reported}
	export := readExport(object)
	require.Equal(t, export, readExport(keepExport(object)))
	return export
}

func TestRestrictedNamespaceNeedsAnAdmin(t *testing.T) {
	e := exportWith(t, &metav1.Condition{Type: "Valid", Status: metav1.ConditionFalse, Reason: "RestrictedNamespace"})
	require.Equal(t, reason.NamespaceRestricted, e.NotReadyReason(rook.Daemon{Type: rook.Mon, ID: "a"}).Code)
}

func TestReasonAndMessageOfValidAreRead(t *testing.T) {
	e := exportWith(t,
		&metav1.Condition{Type: "Valid", Status: metav1.ConditionFalse, Reason: "AwaitingExport", Message: "m"})
	require.Equal(t, metav1.ConditionFalse, e.Valid)
	require.Equal(t, "AwaitingExport", e.ValidReason)
	require.Equal(t, "m", e.ValidMessage)
	require.Empty(t, exportWith(t).Valid, "the condition is not reported")
}

func TestOtherConditionsWithProblemsAreReported(t *testing.T) {
	of := func(kind, status, why, message string) *metav1.Condition {
		return &metav1.Condition{Type: kind, Status: metav1.ConditionStatus(status), Reason: why, Message: message}
	}
	for name, c := range map[string]struct {
		valid  *metav1.Condition
		beside []*metav1.Condition
		want   string
		why    string
	}{
		"neither Ready nor Conflict is reported": {
			of("Valid", "False", "NoService", "m"),
			[]*metav1.Condition{nil, nil},
			"",
			"ServiceExport ns/rook-ceph-mon-a: NoService: m",
		},
		"Ready without a conflict": {
			of("Valid", "False", "NoService", "m"),
			[]*metav1.Condition{of("Ready", "True", "Ready", ""), of("Conflict", "False", "NoConflicts", "")},
			"",
			"ServiceExport ns/rook-ceph-mon-a: NoService: m",
		},
		"not Ready": {
			of("Valid", "False", "NoService", "m"),
			[]*metav1.Condition{of("Ready", "False", "Pending", "p")},
			"Ready False (Pending: p)", "ServiceExport ns/rook-ceph-mon-a: NoService: m; Ready False (Pending: p)",
		},
		"Valid with a conflict": {
			of("Valid", "True", "", ""),
			[]*metav1.Condition{nil, of("Conflict", "True", "PortConflict", "")},
			"Conflict True (PortConflict)", "ServiceExport ns/rook-ceph-mon-a is Valid; Conflict True (PortConflict)",
		},
		"not Ready and with a conflict, without Valid": {
			nil,
			[]*metav1.Condition{of("Ready", "Unknown", "", ""), of("Conflict", "True", "", "c")},
			"Ready Unknown (no reason given), Conflict True (c)",
			"ServiceExport ns/rook-ceph-mon-a: the Valid condition hasn't been reported yet; " +
				"Ready Unknown (no reason given), Conflict True (c)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := exportWith(t, append(c.beside, c.valid)...)
			require.Equal(t, c.want, e.OtherConditions)
			require.Equal(t, c.why, e.NotReadyReason(rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "ns"}).Detail)
		})
	}
}
