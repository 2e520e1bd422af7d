package monlist_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestFailoverIsDetectedFromObjects(t *testing.T) {
	a, b, c := fixture.CreatedMon("242.0.0.1", "10.96.0.1"), fixture.CreatedMon("242.0.0.2", "10.96.0.2"),
		fixture.CreatedMon("242.0.0.3", "10.96.0.3")
	d := newMonWith("242.0.0.4", "10.96.0.4")
	stopped, dCreated := b, fixture.CreatedMon("242.0.0.4", "10.96.0.4")
	stopped.Stopped = true
	floating := inventory.Observed{Floating: true}
	const three, four = "a=242.0.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789",
		"a=242.0.0.1:6789,b=242.0.0.2:6789,c=242.0.0.3:6789,d=242.0.0.4:6789"
	type mons = map[string]inventory.Observed
	for name, tc := range map[string]struct {
		data, out, externals string
		mons                 mons
		want                 bool
	}{
		"no failover":                    {data: three, mons: mons{"a": a, "b": b, "c": c}},
		"a mon is out of quorum":         {data: three, out: "b", mons: mons{"a": a, "b": b, "c": c}, want: true},
		"the failed mon is scaled down":  {data: three, mons: mons{"a": a, "b": stopped, "c": c}, want: true},
		"the new mon has only a Service": {data: three, mons: mons{"a": a, "b": b, "c": c, "d": d}, want: true},
		"the new mon is only listed (from v1.20.5)": {
			data: four, mons: mons{"a": a, "b": b, "c": c, "d": d}, want: true,
		},
		"the new mon is only deployed (before v1.20.5)": {
			data: three, mons: mons{"a": a, "b": b, "c": c, "d": dCreated}, want: true,
		},
		"the failed mon is still listed": {data: four, mons: mons{"a": a, "b": b, "c": c, "d": dCreated}, want: true},
		"the failed mon still has a Deployment": {
			data: "a=242.0.0.1:6789,c=242.0.0.3:6789,d=242.0.0.4:6789",
			mons: mons{"a": a, "b": b, "c": c, "d": dCreated}, want: true,
		},
		"an external mon has no Deployment": {
			data: three + ",x=192.0.2.1:6789", externals: "x", mons: mons{"a": a, "b": b, "c": c},
		},
		"a floating mon": {
			data: "a=242.0.0.1:6789,b=242.0.0.2:6789,c=10.96.0.3:6789", mons: mons{"a": a, "b": b, "c": floating},
		},
		"a mon with an ID that Rook never gives": {
			data: three + ",ext-mon-1=192.0.2.1:6789", mons: mons{"a": a, "b": b, "c": c},
		},
		"an orphan is no mon": {
			data: three, mons: mons{"a": a, "b": b, "c": c, "q": {Export: fixture.ReadyExport("242.0.0.9")}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			endpoints := fixture.Changed(endpointsMap(tc.data), func(c *corev1.ConfigMap) {
				c.Data[rook.EndpointsOutOfQuorum], c.Data[rook.EndpointsExternalMons] = tc.out, tc.externals
			})
			require.Equal(t, tc.want, monlist.FailoverUnderWay(inventory.Cluster{MonCount: 3}, endpoints, tc.mons))
		})
	}
	require.False(t, monlist.FailoverUnderWay(inventory.Cluster{MonCount: 3}, nil, nil))
	require.False(t,
		monlist.FailoverUnderWay(inventory.Cluster{}, endpointsMap(four), mons{"a": a, "b": b, "c": c, "d": dCreated}),
		"how many are wanted is not known")
}
