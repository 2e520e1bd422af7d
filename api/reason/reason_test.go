package reason_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

func TestReasonFormat(t *testing.T) {
	snake := regexp.MustCompile(`^[a-z]+(_[a-z]+)*$`)
	camel := regexp.MustCompile(`^[A-Z][A-Za-z]+$`)
	events := map[string]reason.Code{}
	for _, c := range reason.With(0) {
		require.Regexp(t, snake, string(c))
		require.Regexp(t, camel, c.Event())
		require.NotEqual(t, string(c), c.Sentence())
		require.NotContains(t, events, c.Event(), "%s and %s would be the same event", c, events[c.Event()])
		events[c.Event()] = c
	}
}

func TestErrorContainsItsDetail(t *testing.T) {
	require.EqualError(t, reason.Errorf(reason.DNSFailed, "192.0.2.53 after %s", "2s"),
		"couldn't be looked up, because the DNS server failed or didn't answer in time (192.0.2.53 after 2s)")
	require.EqualError(t, &reason.Reason{Code: reason.AddressUnknown}, "has no global IP yet")
	require.Equal(t, "not_in_the_table", reason.Code("not_in_the_table").Sentence())
	require.Equal(t, "OutsideGlobalCIDR", reason.OutsideGlobalCIDR.Event())
}
