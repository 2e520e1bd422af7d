package inventory_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestMissingExportIsEmpty(t *testing.T) {
}

func TestDaemonNeedsAnAddressOfAValidManagedExport(t *testing.T) {
	const export = "ServiceExport rook-ceph/rook-ceph-mon-a"
	for name, c := range map[string]struct {
		change func(e *inventory.Export)
		why    *reason.Reason
	}{
		"ready": {change: func(*inventory.Export) {}},
		"absent": {
			change: func(e *inventory.Export) { *e = inventory.Export{} },
			why:    reason.Errorf(reason.ExportMissing, "export rook-ceph/rook-ceph-mon-a"),
		},
		"foreign": {
			change: func(e *inventory.Export) { e.Managed = false }, why: reason.Errorf(reason.ExportForeign, export),
		},
		"not valid": {
			change: func(e *inventory.Export) { *e = fixture.WaitingExport() },
			why: reason.Errorf(reason.ExportNotValid,
				"%s: AwaitingExport: awaiting aggregation on the broker", export),
		},
		"no longer valid": {
			change: func(e *inventory.Export) { e.Valid, e.ValidReason = metav1.ConditionFalse, "NoService" },
			why:    reason.Errorf(reason.ExportNotValid, "%s: NoService", export),
		},
		"blocked by the provider": {
			change: func(e *inventory.Export) {
				e.Valid = metav1.ConditionFalse
				e.Blocker = reason.Reason{Code: reason.NamespaceRestricted, Detail: "allow the namespace"}
			},
			why: reason.Errorf(reason.NamespaceRestricted, "allow the namespace"),
		},
		"not valid without a reason": {
			change: func(e *inventory.Export) { e.Valid = metav1.ConditionUnknown },
			why:    reason.Errorf(reason.ExportNotValid, "%s: no reason given", export),
		},
		"not valid with only a message": {
			change: func(e *inventory.Export) { e.Valid, e.ValidMessage = metav1.ConditionFalse, "soon" },
			why:    reason.Errorf(reason.ExportNotValid, "%s: soon", export),
		},
		"not reported": {
			change: func(e *inventory.Export) { e.Valid = "" },
			why:    reason.Errorf(reason.ExportNotValid, "%s: the Valid condition hasn't been reported yet", export),
		},
		"refused": {
			change: func(e *inventory.Export) {
				e.GlobalIP, e.Refused, e.RefusedDetail = netip.Addr{}, reason.OutsideGlobalCIDR, "1.2.3.4"
			},
			why: reason.Errorf(reason.OutsideGlobalCIDR, "1.2.3.4"),
		},
		"refused, and no longer Valid": {
			change: func(e *inventory.Export) {
				*e = fixture.WaitingExport()
				e.Refused = reason.NoAnswer
			},
			why: reason.Errorf(reason.ExportNotValid, "%s: AwaitingExport: awaiting aggregation on the broker", export),
		},
		"refused, and Valid is not reported": {
			change: func(e *inventory.Export) {
				*e = inventory.Export{Exists: true, Managed: true, Refused: reason.NoAnswer}
			},
			why: &reason.Reason{Code: reason.NoAnswer},
		},
		"valid without an address": {
			change: func(e *inventory.Export) { e.GlobalIP = netip.Addr{} },
			why:    reason.Errorf(reason.AddressUnknown, "%s is Valid", export),
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := fixture.ReadyExport("242.0.0.1")
			c.change(&e)
			require.Equal(t, c.why == nil, e.Ready())
			require.Equal(t, c.why, e.NotReadyReason(fixture.MonA))
		})
	}
}
