package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// withOSDFromDNS returns a loop with an OSD that advertises the address that DNS has answered.
func withOSDFromDNS(t *testing.T) *loop {
	t.Helper()
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil), deployment(osd0, "242.0.1.4"))
	l.withExports(osd0)
	l.source, l.answers = resolver.SourceDNS, map[string]string{osd0: "242.0.1.4"}
	l.report(osd0, "True", "Valid")
	l.settle()
	return l
}

func TestAddressFromDNSIsLookedUpAgain(t *testing.T) {
	l := withOSDFromDNS(t)
	requeueAfter, writes, events := l.reconcile()
	require.Equal(t, minPollInterval, requeueAfter)
	require.Empty(t, writes)
	require.Empty(t, events)
}

func TestPollingKeepsItsRateInALargeCluster(t *testing.T) {
	for _, osds := range []int{1, 120, 121, 5000} {
		require.LessOrEqual(t, float64(osds)/pollInterval(rook.OSD, osds).Seconds(), 4.0)
		require.Equal(t, minPollInterval, pollInterval(rook.Mon, osds))
	}
}

func TestLastingFailureOfALookupIsReportedAndChangesNothing(t *testing.T) {
	for _, code := range reason.With(reason.Unconfirmed) {
		t.Run(string(code), func(t *testing.T) {
			l := withOSDFromDNS(t)
			answers := l.answers
			l.answers, l.refusal = nil, reason.Errorf(code, "no address")
			l.reconcile()
			require.Empty(t, l.export(osd0).Refused)

			l.clock = l.clock.Add(unconfirmedDelay)
			requeueAfter, writes, _ := l.reconcile()
			require.NotZero(t, requeueAfter)
			require.Empty(t, writes)
			require.Equal(t, code, l.export(osd0).Refused)
			require.True(t, l.export(osd0).Ready())
			require.Equal(t, addr("242.0.1.4"), l.export(osd0).GlobalIP)

			l.answers = answers
			l.reconcile()
			require.Empty(t, l.export(osd0).Refused)
		})
	}
}

func TestDoubtfulOwnershipIsReportedAtOnceAndOutlastsAFailedLookup(t *testing.T) {
	for _, code := range []reason.Code{reason.SeveralExporters, reason.OtherExporter} {
		l := withOSDFromDNS(t)
		l.answers = nil
		for _, refusal := range []reason.Code{code, reason.DNSFailed} {
			l.refusal = reason.Errorf(refusal, "west")
			_, writes, _ := l.reconcile()
			require.Empty(t, writes)
			require.Equal(t, code, l.export(osd0).Refused)
			require.False(t, l.export(osd0).Ready())
			require.Equal(t, addr("242.0.1.4"), l.export(osd0).GlobalIP)
			l.clock = l.clock.Add(time.Hour)
		}
	}
}

func TestRunningMonGetsTheChecksOfANewAddress(t *testing.T) {
	facts := aCluster()
	for _, name := range []string{monA, osd0} {
		facts.deployments[name] = deployment(name, "242.0.0.1")
		facts.exports[name] = known(name, resolvedTo("242.0.0.1"))
		require.Equal(t, name == osd0, facts.of(name).lookupRequest().Known.IsValid(), name)
	}
}
