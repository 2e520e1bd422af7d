package mcs

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

func TestLeasesShowADeadGateway(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	lease := func(holder string, age time.Duration) *coordinationv1.Lease {
		return &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{
			HolderIdentity: &holder, LeaseDurationSeconds: new(int32(10)),
			RenewTime: &metav1.MicroTime{Time: now.Add(-age)},
		}}
	}
	held, expired, released := lease("node-1", time.Second), lease("node-1", 2*time.Minute), lease("", time.Second)
	for name, c := range map[string]struct {
		gateway, globalnet *coordinationv1.Lease
		withoutGlobalnet   bool
		want               outcome.Verdict
		text               string
	}{
		"both are active":                 {held, held, false, outcome.OK, "gateway and Globalnet are active"},
		"the user's clock is a bit ahead": {lease("node-1", 40*time.Second), held, false, outcome.OK, "are active"},
		"the gateway node has died":       {expired, expired, false, outcome.Failure, "no active gateway"},
		"the gateway has shut down":       {released, held, false, outcome.Failure, "no active gateway"},
		"only Globalnet has died":         {held, expired, false, outcome.Failure, "Globalnet isn't running"},
		"Globalnet has never run":         {held, nil, false, outcome.Warning, "is missing"},
		"Globalnet isn't used":            {held, expired, true, outcome.OK, "gateway is active"},
		"no gateway has ever run":         {nil, nil, false, outcome.Warning, "no gateway has ever run"},
	} {
		t.Run(name, func(t *testing.T) {
			found := submarinerLeases{"submariner-operator", c.gateway, c.globalnet, !c.withoutGlobalnet}.outcome(now)
			require.Equal(t, c.want, found.Verdict)
			require.Contains(t, found.Found, c.text)
			require.Equal(t, c.want != outcome.OK, found.Do.Words != "")
		})
	}
}
