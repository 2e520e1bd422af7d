package iprange

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestAddressesOfAnotherNamespace(t *testing.T) {
	inOther := func(o client.Object) client.Object {
		o.SetNamespace("other")
		return o
	}
	withoutRange := namespace("other", nil)
	withSameRange := namespace("other", map[string]string{v1alpha1.CIDRAnnotation: testRange})
	const overlaps = "range_invalid: 10.200.1.0/24 overlaps with "
	for name, c := range map[string]struct {
		objects []client.Object
		// want is the address of mon a, or the beginning of its problem.
		want string
	}{
		"its mon has lost the Service and the annotation": {
			[]client.Object{withoutRange, inOther(deployment("mon-a", "10.200.1.1"))},
			overlaps + `10.200.1.1 (mon "a" of namespace other)`,
		},
		"only its OSDs were migrated": {
			[]client.Object{withoutRange, inOther(deployment("osd-0", "10.200.1.32"))}, overlaps + "10.200.1.32",
		},
		"its mon is in another range": {
			[]client.Object{withoutRange, inOther(deployment("mon-a", "10.200.2.1"))}, "10.200.1.1",
		},
		"it asks for the address of a mon that has lost its Service": {
			[]client.Object{withSameRange, deployment("mon-a", "10.200.1.4")}, "10.200.1.4",
		},
		"it is the original of this copy, and has replaced the mon since": {
			[]client.Object{
				withSameRange, inOther(served("mon-d", "10.200.1.4", testRange)),
				deployment("mon-a", "10.200.1.1"), withoutStatus(served("mon-a", "10.200.1.1", testRange)),
			},
			"load_balancer_pending",
		},
		"it is a copy, and neither has Services": {
			[]client.Object{
				withSameRange, deployment("mon-a", "10.200.1.4"), inOther(deployment("mon-a", "10.200.1.4")),
			},
			overlaps + "10.200.1.4",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := newCluster(t, append(c.objects, withRange(testRange))...).allocate("mon-a")
			require.Equal(t, c.want, got[:min(len(got), len(c.want))], got)
		})
	}
}

func TestRemovedMonsDoNotTakeAddressesFromEachOther(t *testing.T) {
	// Rook has failed to delete its Services of both mons.
	c := newCluster(t, withRange(testRange), monList(4), monService("a", "10.96.0.1"), monService("b", "10.96.0.2"),
		served("mon-a", "10.200.1.1", testRange))
	require.Equal(t, "10.200.1.2", c.allocate("mon-b"))
	require.NotNil(t, c.service("mon-a"))
}

func TestOnlyANamedNamespaceCanClaimARange(t *testing.T) {
	for want, named := range map[string][]string{
		"10.200.1.1": {testNamespace}, "range_invalid": {testNamespace, "other"},
	} {
		c := newCluster(t, withRange(testRange),
			namespace("other", map[string]string{v1alpha1.CIDRAnnotation: testRange}))
		c.options.Namespaces = named
		require.Contains(t, c.allocate("mon-a"), want)
	}
}
