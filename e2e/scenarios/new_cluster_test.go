package scenarios_test

import (
	"encoding/base64"
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

func TestNewCluster(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	// GitOps applies this object together with the CephCluster, and waits for it.
	require.NoError(t, c.World.Plane.Client.Create(t.Context(), addressesObject(c.Namespace)))
	c.waitUntil("the condition reports that there is no CephCluster", func() bool {
		return c.ready() == "False CephClusterUnknown"
	})
	c.createRookDeployment()
	c.createCephCluster()
	c.startOperator()

	c.step("every daemon is created with its global IP", func(t *testing.T) {
		c.waitForRook()
		c.waitForGlobalIPs(3)
		require.Empty(t, c.Recorder.StaleClusterIPs(), "no object had a mon at its ClusterIP after its creation")
		c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv4", "CephConnection "+c.Namespace)
		c.requireUntouchedCanaries("a", "b", "c")
		c.waitUntil("the condition is true", func() bool { return c.ready() == "True Ok" })
		// The first mon fails one reconcile. After another failure, as on a slow machine, Rook reads its mon list again
		// by itself.
		retried := c.Operator.Journal().Count(rookstandin.ReconcileFailed) > 1
		c.waitUntil("the events report it", func() bool {
			reasons := c.events()
			has := func(reason string) bool { return slices.Contains(reasons, reason) }
			return has("Exported") && has("AddressResolved") && has("PeerTokenRight") &&
				(retried || has("ReloadRequested"))
		})
		require.True(t, c.peerTokenIsRight())
		said := c.status()
		require.Zero(t, said.Code, said.Err)
		require.Len(t, said.Daemons, 6)
	})
	c.step("every check succeeds", func(t *testing.T) {
		c.waitForChecks("-n", c.Namespace, "--dns-server="+c.World.MCS.DNSAddr())
		require.Contains(t, c.status().Out, "fallback Services are off")
	})
	c.step("the commands need no admin", c.commandsNeedNoAdmin)
	c.step("a reconcile restarts no pod", func(t *testing.T) {
		before := c.deployment("rook-ceph-osd-0")
		c.reconcile()
		require.Equal(t, before.Spec.Template, c.deployment("rook-ceph-osd-0").Spec.Template)
		sets := &appsv1.ReplicaSetList{}
		require.NoError(
			t, c.World.Plane.Client.List(t.Context(), sets, client.InNamespace(c.Namespace),
				client.MatchingLabels{"ceph-osd-id": "0"}))
		require.Len(t, sets.Items, 1)
	})
	c.step("a mon list that was edited by hand is restored", c.restoresMonList)
	c.step("other Deployments are admitted unchanged", c.admitsOtherDeployments)
	c.step("a dry run of a new OSD stores nothing", func(t *testing.T) {
		osd := c.copyOfOSD("9")
		require.ErrorContains(t, c.World.Plane.Client.Create(t.Context(), osd, client.DryRunAll), `osd "9"`)
		require.NotContains(t, c.exports(), osd.Name)
	})
	c.step("Rook replaces a failed mon", func(*testing.T) {
		c.Ceph.Kill("b")
		c.waitUntil("Rook has removed the mon", func() bool { return !c.knowsMon("b") })
		c.waitForGlobalIPs(3)
		c.waitUntil("the global IP of the old mon is released", func() bool { return !c.isExported("rook-ceph-mon-b") })
		c.waitUntil("the token for peers has the new mon", c.peerTokenIsRight)
	})
	c.step("Rook creates a deleted OSD again", c.recreatesOSD)
	c.step("the Service of an OSD follows a change of its ports", func(*testing.T) {
		c.patch(&corev1.ConfigMap{}, "rook-config-override",
			map[string]any{"data": map[string]string{"config": "[osd]\nms_bind_port_min = 6900"}})
		c.waitUntil("it has the new ports", func() bool {
			return len(get(c, "rook-ceph-osd-0", &corev1.Service{}).Spec.Ports) == 4
		})
	})
}

// restoresMonList checks the response to the edit, because Rook can write the list in another order at any time.
func (c *cluster) restoresMonList(t *testing.T) {
	list := get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{})
	before := list.Data["data"]
	edited := strings.Replace(before, c.globalIP("rook-ceph-mon-b").String(), "10.0.0.6", 1)
	c.patch(list, list.Name, map[string]any{"data": map[string]string{"data": edited}})
	require.Equal(t, before, list.Data["data"])
}

func (c *cluster) knowsMon(id string) bool { return c.endpoints()[id].IsValid() }

func (c *cluster) isExported(service string) bool {
	_, exported := c.exports()[service]
	return exported
}

// requireUntouchedCanaries asserts that the Deployments by which Rook finds a node for a mon never had its global IP.
func (c *cluster) requireUntouchedCanaries(mons ...string) {
	c.t.Helper()
	for _, id := range mons {
		canary := "rook-ceph-mon-" + id + "-canary"
		require.NotEmpty(c.t, c.Recorder.Of("Deployment", canary))
		for _, w := range c.Recorder.Of("Deployment", canary) {
			require.False(c.t, w.Holds(c.globalIP("rook-ceph-mon-"+id)), canary)
		}
	}
}

// peerToken returns the addresses of the mons in the token that a peer cluster copies.
func (c *cluster) peerToken() []netip.Addr {
	c.t.Helper()
	secret := get(c, "cluster-peer-token-my-cluster", &corev1.Secret{})
	text, err := base64.StdEncoding.DecodeString(string(secret.Data["token"]))
	require.NoError(c.t, err)
	var token struct {
		MonHost string `json:"mon_host"`
	}
	require.NoError(c.t, json.Unmarshal(text, &token))
	var mons []netip.Addr
	for endpoint := range strings.SplitSeq(token.MonHost, ",") {
		mons = append(mons, netip.MustParseAddrPort(endpoint).Addr())
	}
	return mons
}

// peerTokenIsRight returns whether the peer token has the global IPs of all mons.
func (c *cluster) peerTokenIsRight() bool {
	token := c.peerToken()
	for _, address := range c.endpoints() {
		if !c.isGlobal(address) || !slices.Contains(token, address) {
			return false
		}
	}
	return true
}

// copyOfOSD returns the Deployment of OSD 0 as that of another OSD that is not created yet.
func (c *cluster) copyOfOSD(id string) *appsv1.Deployment {
	c.t.Helper()
	d := c.deployment("rook-ceph-osd-0")
	d.Name, d.ResourceVersion, d.UID = "rook-ceph-osd-"+id, "", ""
	for _, labels := range []map[string]string{d.Labels, d.Spec.Template.Labels, d.Spec.Selector.MatchLabels} {
		for _, key := range []string{"ceph_daemon_id", "ceph-osd-id", "osd"} {
			if _, ok := labels[key]; ok {
				labels[key] = id
			}
		}
	}
	return d
}

func (c *cluster) admitsOtherDeployments(t *testing.T) {
	for name, edit := range map[string]func(*appsv1.Deployment){
		"an OSD without a CephCluster": func(d *appsv1.Deployment) { d.OwnerReferences = nil },
		"a floating mon": func(d *appsv1.Deployment) {
			d.Name, d.Labels["app"] = "rook-ceph-mon-f", "rook-ceph-floating-mon"
		},
		"an OSD with another name":   func(d *appsv1.Deployment) { d.Name = "my-osd" },
		"an OSD on the host network": func(d *appsv1.Deployment) { d.Spec.Template.Spec.HostNetwork = true },
	} {
		d := c.copyOfOSD("7")
		d.Spec.Template.Spec.Containers[0].Args = []string{"--foreground"}
		edit(d)
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), d, client.DryRunAll), name)
		require.Equal(t, []string{"--foreground"}, d.Spec.Template.Spec.Containers[0].Args, name)
	}
}

func (c *cluster) recreatesOSD(t *testing.T) {
	deleted := c.deployment("rook-ceph-osd-1")
	require.NoError(t, c.World.Plane.Client.Delete(t.Context(), deleted))
	c.waitUntil("the OSD has a new Deployment", func() bool {
		osd := &appsv1.Deployment{}
		return c.World.Plane.Client.Get(t.Context(), client.ObjectKeyFromObject(deleted), osd) == nil &&
			osd.UID != deleted.UID
	})
	c.waitForGlobalIPs(3)
}
