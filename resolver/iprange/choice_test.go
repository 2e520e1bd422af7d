package iprange

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func onHostNetwork(d *appsv1.Deployment) *appsv1.Deployment {
	d.Spec.Template.Spec.HostNetwork = true
	return d
}

func TestChoiceOfProviderAndRange(t *testing.T) {
	running := func(more ...client.Object) []client.Object {
		return append(more, deployment("mon-a", "10.200.1.1"), served("mon-a", "10.200.1.1", testRange))
	}
	const otherProvider = "the default provider"
	for name, c := range map[string]struct {
		annotation string
		objects    []client.Object
		exported   []string
		want       string
		problem    reason.Code
		detail     string
	}{
		"no annotation":   {want: otherProvider},
		"a new namespace": {annotation: testRange, want: testRange},
		"IPv6":            {annotation: "fd00:200:1::/112", want: "fd00:200:1::/112"},
		"mons at ClusterIPs, which are about to be migrated": {
			annotation: testRange, want: testRange, exported: []string{"mon-a"},
			objects: []client.Object{deployment("mon-a", "10.96.0.1"), monService("a", "10.96.0.1")},
		},
		"a mon on a node whose address is in the allowed range": {
			objects: []client.Object{onHostNetwork(deployment("mon-a", "10.200.1.1")), monList(0, "a=10.200.1.1")},
			want:    otherProvider,
		},
		"a mon at an address of the other provider in the allowed range": {
			objects: []client.Object{deployment("mon-a", "10.200.1.1")}, exported: []string{"mon-a"},
			want: otherProvider,
		},
		"not a range": {annotation: "10.200.1.0", problem: reason.RangeInvalid, detail: "specify a single range"},
		"not the first address": {
			annotation: "10.200.1.1/24", problem: reason.RangeInvalid, detail: "network address, 10.200.1.0/24",
		},
		"too small": {annotation: "10.200.1.0/27", problem: reason.RangeInvalid, detail: "at least 64 addresses (/26)"},
		"not allowed": {
			annotation: "10.201.1.0/24", problem: reason.RangeInvalid, detail: "ranges (10.200.0.0/16",
		},
		"wider than allowed": {annotation: "10.200.0.0/15", problem: reason.RangeInvalid, detail: "outside the"},
		"unchanged":          {annotation: testRange, objects: running(), want: testRange},
		"grown":              {annotation: "10.200.0.0/22", objects: running(), want: "10.200.0.0/22"},
		"shrunk around all daemons": {
			annotation: "10.200.1.0/26", objects: running(deployment("osd-31", "10.200.1.63")), want: "10.200.1.0/26",
		},
		"shrunk past an OSD": {
			annotation: "10.200.1.0/26", objects: running(deployment("osd-32", "10.200.1.64")), want: testRange,
			problem: reason.RangeInvalid,
		},
		"changed": {
			annotation: "10.200.2.0/24", objects: running(), want: testRange, problem: reason.RangeInvalid,
			detail: "kubectl annotate namespace rook-ceph --overwrite rook-clusterset.io/cidr=10.200.1.0/24",
		},
		"mistyped": {annotation: "x", objects: running(), want: testRange, problem: reason.RangeInvalid},
		"removed":  {objects: running(), want: testRange, problem: reason.RangeInvalid, detail: "has no annotation"},
		"removed, and all Services are lost": {
			objects: []client.Object{deployment("mon-a", "10.200.1.1"), deployment("osd-40", "10.200.1.72")},
			want:    "10.200.1.0/25", problem: reason.RangeInvalid,
		},
		"removed while only an OSD has an address": {
			objects: []client.Object{served("mon-a", "10.200.1.1", testRange), deployment("osd-0", "10.200.1.32")},
			want:    testRange, problem: reason.RangeInvalid,
		},
		"changed before any daemon has an address": {
			annotation: "10.200.2.0/24", objects: []client.Object{served("mon-a", "10.200.1.1", testRange)},
			want: "10.200.2.0/24",
		},
		"removed before any daemon has an address": {
			objects: []client.Object{served("mon-a", "10.200.1.1", testRange)}, want: otherProvider,
		},
		"added while a mon has an address of the other provider": {
			annotation: testRange, objects: []client.Object{deployment("mon-a", "242.0.255.253")},
			want: otherProvider, problem: reason.RangeInvalid, detail: `mon "a" advertises 242.0.255.253`,
		},
		"added while only an OSD has an address of the other provider": {
			annotation: testRange, objects: []client.Object{deployment("osd-0", "242.0.255.250")},
			exported: []string{"osd-0"}, want: otherProvider, problem: reason.RangeInvalid,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := newCluster(t, append(c.objects, withRange(c.annotation))...)
			cluster.other.exported = c.exported
			choice, err := cluster.Choose(t.Context(), testNamespace, []resolver.Exports{cluster.other})
			require.NoError(t, err)
			got, problem := otherProvider, choice.Ignored
			if choice.Provider != nil {
				text, _ := choice.Provider.Properties().Range.MarshalText()
				got, problem = string(text), cluster.problem()
			}
			require.Equal(t, c.want, got)
			if c.problem == "" {
				require.Nil(t, problem)
				return
			}
			require.NotNil(t, problem)
			require.Equal(t, c.problem, problem.Code)
			require.Contains(t, problem.Advised(problem.Detail).Words, c.detail)
		})
	}
}

func TestManagerWithoutRangesKeepsTheProviderOfRunningDaemons(t *testing.T) {
	c := newCluster(t, withRange(testRange), deployment("mon-a", "10.200.1.1"),
		withoutStatus(served("mon-a", "10.200.1.1", testRange)))
	c.options.Allowed = nil
	require.Contains(t, c.problem().Detail, "range.cidrs")
	require.Contains(t, c.allocate("mon-a"), "load_balancer_pending", "it must write nothing")
	require.Contains(t, c.allocate("osd-0"), "range_invalid")
}
