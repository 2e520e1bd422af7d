package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

func TestStuckExportIsReportedAfterAMoment(t *testing.T) {
	none := func(e *inventory.Export) {
		e.Valid, e.ValidReason, e.ValidMessage = metav1.ConditionFalse, "ServiceGlobalIPUnavailable",
			"Service doesn't have a global IP yet"
		e.New = true
	}
	for name, c := range map[string]struct {
		export       func(*inventory.Export)
		age          time.Duration
		allocated    string
		want         reason.Code
		requeueAfter time.Duration
	}{
		"Globalnet has allocated an address for a mon": {none, 15 * time.Second, "242.0.0.1", reason.ExportStuck, 0},
		"the export is new":                            {none, 5 * time.Second, "242.0.0.1", "", 10 * time.Second},
		"Globalnet has allocated no address":           {none, time.Minute, "", "", 0},
		"the export has another reason": {
			func(e *inventory.Export) { none(e); e.ValidReason = "ServiceUnavailable" }, time.Minute, "242.0.0.1", "",
			0,
		},
		"the export is Valid": {
			func(e *inventory.Export) { none(e); e.Valid = metav1.ConditionTrue }, time.Minute, "242.0.0.1", "", 0,
		},
		"the export is not managed": {
			func(e *inventory.Export) { none(e); e.Managed = false }, time.Minute, "242.0.0.1", "", 0,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := aCluster()
			f.services[monA] = monService(monA, "10.96.0.1")
			e := known(monA, c.export)
			e.Created = noon.Add(-c.age)
			f.exports[monA] = e
			facts := f.of(monA)
			l := newLoop(t)
			l.allocated = map[string]string{monA: c.allocated}
			p := l.plan(facts)
			var refused reason.Code
			if p.record != nil {
				refused = p.record.Refused
			}
			require.Equal(t, c.want, refused)
			require.Equal(t, c.requeueAfter, p.requeueAfter)
			if c.want != "" {
				require.Equal(
					t, "the GlobalIngressIP has 242.0.0.1, and the ServiceExport says ServiceGlobalIPUnavailable: "+
						"Service doesn't have a global IP yet", p.record.RefusedDetail)
				require.Equal(t, c.want,
					(inventory.Export{
						Exists: true, Managed: true, Valid: metav1.ConditionFalse, Record: *p.record,
					}).NotReadyReason(facts.daemon).Code)
			}
		})
	}
}

func TestAllocatedAddressIsReadForAnExportWithoutOne(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"))
	l.settle()
	l.allocated = map[string]string{monA: "242.0.0.1"}
	l.report(monA, "False", "ServiceGlobalIPUnavailable")
	l.settle()
	require.Equal(t, reason.ExportStuck, l.export(monA).Refused)
	l.answers = map[string]string{monA: "242.0.0.1"}
	l.report(monA, "True", "Valid")
	l.settle()
	require.Empty(t, l.export(monA).Refused)
	require.Equal(t, addr("242.0.0.1"), l.export(monA).GlobalIP)
}
