package exporter

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// withoutAddress is the reason of Lighthouse for an export whose address it hasn't seen.
const withoutAddress = "ServiceGlobalIPUnavailable"

func TestStuckExportIsReportedAfterAMoment(t *testing.T) {
	for name, c := range map[string]struct {
		valid, why, allocated string
		passing               time.Duration
		want                  reason.Code
	}{
		"the address stays unconfirmed": {"False", withoutAddress, "242.0.0.1", 15 * time.Second, reason.ExportStuck},
		"the address is new":            {"False", withoutAddress, "242.0.0.1", 14 * time.Second, ""},
		"no address is allocated":       {"False", withoutAddress, "", time.Minute, ""},
		"the export has another reason": {"False", "ServiceUnavailable", "242.0.0.1", time.Minute, ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"))
			l.settle()
			l.allocated = map[string]string{monA: c.allocated}
			l.report(monA, c.valid, c.why)
			l.exportWrites(c.passing)
			require.Equal(t, c.want, l.export(monA).Refused)
			l.restart()
			l.settle()
			require.Equal(t, c.want, l.export(monA).Refused, "with a new leader")

			l.allocated = nil
			l.allocate(monA, "242.0.0.1")
			require.True(t, l.export(monA).Ready())
		})
	}
}

func TestNewExportDoesNotInheritTheWaitOfAnEarlierOne(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), monService(monA, "10.96.0.1"))
	l.settle()
	l.allocated = map[string]string{monA: "242.0.0.1"}
	l.report(monA, "False", withoutAddress)
	l.settle()
	require.NoError(t, l.client.Delete(t.Context(), l.exportObject(monA)))
	l.withExports(monA)
	l.report(monA, "False", withoutAddress)
	l.clock = l.clock.Add(time.Minute)
	l.settle()
	require.Empty(t, l.export(monA).Refused)
}

func TestBusyLighthouseIsNotReported(t *testing.T) {
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil))
	var names []string
	for id := range maxPendingExports {
		names = append(names, fmt.Sprint("rook-ceph-osd-", id))
		l.create(deployment(names[id], ""))
	}
	l.settle()
	l.allocated = map[string]string{}
	for id, name := range names {
		l.allocated[name] = fmt.Sprint("242.0.0.", id+1)
		l.report(name, "False", withoutAddress)
	}
	// Lighthouse first works through its queue, and then confirms one export after the other.
	passing := time.Duration(len(names)) * 2 * time.Second
	for _, name := range names {
		l.exportWrites(passing)
		for _, other := range names {
			require.NotEqual(t, reason.ExportStuck, l.export(other).Refused, other)
		}
		l.allocate(name, l.allocated[name])
		passing = 2 * time.Second
	}
}
