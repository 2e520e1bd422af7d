package status_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestNamespacesOfOneDayShareASentence(t *testing.T) {
	var report status.Report
	require.Empty(t, report.DescribeLastRehearsals())
	day := time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC)
	last := map[string]time.Time{}
	for i := range 40 {
		namespace := fmt.Sprint("app", i)
		report.Volumes = append(report.Volumes, status.Status{Namespace: namespace, CopyIn: "west"})
		last[namespace] = day
	}
	report.Journal.LastRehearsals = last
	require.Equal(t, "These 40 namespaces were last rehearsed on 2027-01-09.", report.DescribeLastRehearsals())

	delete(last, "app1")
	last["app2"], last["app3"] = day.AddDate(0, -1, 0), day.AddDate(0, -1, 0)
	require.Equal(t, "No rehearsal of namespace app1 is on record. Namespaces app2, app3 were last rehearsed on "+
		"2026-12-09. The other 37 namespaces were last rehearsed on 2027-01-09.", report.DescribeLastRehearsals())
}
