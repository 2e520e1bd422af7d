package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// announcedMon is a cluster in which MetalLB announces the address of a mon. The mon runs on node n1.
const announcedMon = `
apiVersion: v1
kind: Service
metadata:
  name: rook-clusterset-mon-a
  namespace: rook-ceph
  labels: {app: rook-clusterset-export}
  annotations: {metallb.io/ip-allocated-from-pool: ceph}
spec: {type: LoadBalancer, externalTrafficPolicy: Cluster}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: mon-a, namespace: rook-ceph, labels: {kubernetes.io/service-name: rook-clusterset-mon-a}}
endpoints: [{addresses: [10.244.0.5], nodeName: n1}]
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: ceph, namespace: metallb-system, labels: {use: storage}}
spec: {addresses: [10.200.1.0/24]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: storage, namespace: metallb-system}
spec: {ipAddressPools: [ceph]}
---
apiVersion: metallb.io/v1beta1
kind: ServiceL2Status
metadata: {name: l2-abcde, namespace: metallb-system}
status: {serviceName: rook-clusterset-mon-a, serviceNamespace: rook-ceph}
---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: router, namespace: metallb-system}}
---
apiVersion: metallb.io/v1beta1
kind: Unused
metadata: {name: all-pools, namespace: metallb-system}
---
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {first: ""}}, status: {}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2, labels: {second: ""}}, status: {}}
---
apiVersion: v1
kind: Pod
metadata: {name: speaker-1, namespace: metallb-system}
spec: {nodeName: n1, containers: [{name: speaker, args: []}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: speaker-2, namespace: metallb-system}
spec: {nodeName: n2, containers: [{name: speaker, args: []}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
`

func TestCausesOfAnAddressThatMetalLBDoesNotAnnounce(t *testing.T) {
	const (
		pools, excluded  = "ipAddressPools: [ceph]", "node.kubernetes.io/exclude-from-external-load-balancers"
		cluster, local   = "Policy: Cluster", "Policy: Local"
		noAdvertisement  = "no L2Advertisement or BGPAdvertisement applies to its IPAddressPool ceph"
		ownStatus, other = "serviceName: rook-clusterset-mon-a", "serviceName: web"
	)
	for name, c := range map[string]struct {
		// edits are pairs of an old and a new text.
		edits   []string
		warning string
	}{
		"it is announced":                {},
		"another load balancer is used":  {edits: []string{"metallb.io/ip-", "other/", pools, "ipAddressPools: [web]"}},
		"another pool is advertised":     {[]string{pools, "ipAddressPools: [web]"}, noAdvertisement},
		"all pools are advertised":       {edits: []string{pools, ""}},
		"BGP advertises the pool":        {edits: []string{"L2Advertisement", "BGPAdvertisement", ownStatus, other}},
		"no speaker has reported it":     {[]string{ownStatus, other}, "ServiceL2Status"},
		"the daemon has no pod":          {edits: []string{ownStatus, other, ", nodeName: n1", ""}},
		"one of two nodes is excluded":   {edits: []string{"first", excluded}},
		"all nodes are excluded":         {[]string{"first", excluded, "second", excluded}, excluded},
		"the daemon's node is excluded":  {[]string{"first", excluded, cluster, local}, "node n1 has the label"},
		"another node is excluded":       {edits: []string{"second", excluded, cluster, local}},
		"no speaker is ready":            {[]string{`"True"`, `"False"`}, "lacks a ready speaker pod"},
		"its node doesn't run a speaker": {[]string{"{nodeName: n1", "{nodeName: n2", cluster, local}, "n1 lacks"},
		"BGP has no peer": {
			[]string{"L2Advertisement", "BGPAdvertisement", "BGPPeer", "Other"}, "no BGPPeer",
		},
		"BGP is meant for another peer": {
			[]string{"L2Advertisement", "BGPAdvertisement", pools, "peers: [switch]"}, "no BGPPeer",
		},
		"BGP without a peer doesn't replace layer 2": {
			[]string{"Unused", "BGPAdvertisement", "BGPPeer", "Other", ownStatus, other}, "ServiceL2Status",
		},
		"the speakers ignore the exclusion": {
			edits: []string{"first", excluded, cluster, local, "args: []", "args: [--ignore-exclude-lb]"},
		},
		"the pool is selected by its label": {
			edits: []string{pools, "ipAddressPoolSelectors: [{matchLabels: {use: storage}}]"},
		},
		"pools with another label are selected": {
			[]string{pools, "ipAddressPoolSelectors: [{matchLabels: {use: web}}]"}, noAdvertisement,
		},
		"the advertisement is in another namespace": {
			[]string{"storage, namespace: metallb-system", "storage, namespace: rook-ceph"}, noAdvertisement,
		},
		"the advertisement is for other Services": {
			[]string{pools, "serviceSelectors: [{matchLabels: {app: web}}]"}, noAdvertisement,
		},
		"the advertisement is for other nodes": {
			[]string{pools, "nodeSelectors: [{matchLabels: {edge: a}}]"}, "nodeSelectors",
		},
		"the nodes have no network": {
			[]string{"status: {}", `status: {conditions: [{type: NetworkUnavailable, status: "True"}]}`},
			"NetworkUnavailable",
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := fake.NewClientBuilder().WithScheme(plugintest.NewScheme())
			for text := range strings.SplitSeq(strings.NewReplacer(c.edits...).Replace(announcedMon), "---") {
				object := &unstructured.Unstructured{}
				require.NoError(t, yaml.Unmarshal([]byte(text), object))
				api.WithObjects(object)
			}
			supported := func() ([]inventory.Snapshot, error) {
				return []inventory.Snapshot{{Namespace: "rook-ceph"}}, nil
			}
			found, err := checkMetalLB(t.Context(), &Env{Client: api.Build(), supported: supported})
			require.NoError(t, err)
			if c.warning == "" {
				require.Equal(t, outcome.OK, found.Verdict, found.Found)
				return
			}
			require.Equal(t, outcome.Warning, found.Verdict)
			require.Contains(t, found.Found, "Service rook-ceph/rook-clusterset-mon-a")
			require.Contains(t, found.Found, c.warning)
			require.NotEmpty(t, found.Do.Words)
		})
	}
}
