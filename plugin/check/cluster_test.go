package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

func TestSourcesOnlyCountsAnsweredLookups(t *testing.T) {
	failed := lookup{refusal: &reason.Reason{Code: reason.DNSFailed}}
	for name, c := range map[string]struct {
		lookups    []lookup
		reachesDNS bool
		verdict    outcome.Verdict
		says       string
	}{
		"DNS is out of reach": {[]lookup{failed, failed}, false, outcome.OK, "not checked"},
		"some are answered":   {[]lookup{failed, {}, {}}, false, outcome.OK, "of 2 daemons"},
		"DNS should answer":   {[]lookup{failed}, true, outcome.Failure, "DNS server failed"},
	} {
		t.Run(name, func(t *testing.T) {
			found := sourcesOutcome(c.lookups, c.reachesDNS)
			require.Equal(t, c.verdict, found.Verdict)
			require.Contains(t, found.Found, c.says)
		})
	}
}
