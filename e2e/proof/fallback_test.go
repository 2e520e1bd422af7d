package proof_test

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// loseGlobalnet removes the global IPs of west under its clients, and lets Globalnet return. It only needs the points
// clusters and ceph.
func (p *proof) loseGlobalnet(ctx context.Context, pt point) {
	c, d := p.westCeph, disk{pool: "local", image: "disk"}
	// Otherwise the earlier points could have passed without the Services of Globalnet.
	for _, each := range []*cluster{p.east, p.west} {
		require.Empty(pt, need(each.fallbackServices(ctx))(pt), "fallback Services in %s", each.node.Name)
	}
	require.NoError(pt, realceph.CreatePool(ctx, c.shell, d.pool))
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, d.pool, d.image, imageSize))
	before := need(c.backendsInRules(ctx))(pt)
	require.Len(pt, before, 12, "both ports of 6 daemons")
	monA, _ := c.globalIP(c.namespace, "rook-ceph-mon-a")
	monB, _ := c.globalIP(c.namespace, "rook-ceph-mon-b")
	require.True(pt, monA.Less(monB), "Globalnet would give %s and %s to these mons in any case", monA, monB)
	clients := c.startClients(ctx, pt, d, time.Second)

	c.stopSubmariner()
	c.deleteGlobalIPs(ctx, pt)
	deleted := time.Now()
	require.NoError(pt, until(ctx, func() error { return c.checkServedByFallback(ctx) }))
	require.Equal(pt, before, need(c.backendsInRules(ctx))(pt))
	pt.logf("%.1fs later, kube-proxy serves all 6 addresses for fallback Services", time.Since(deleted).Seconds())
	c.useWithoutGlobalnet(ctx, pt, d)

	require.NoError(pt, c.startSubmariner(ctx, members[1]))
	mcsstandin.Join(p.east.mcs, p.west.mcs)
	require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
	require.NoError(pt, need(c.backendsInServices(ctx))(pt).checkUnique())
	for name, want := range map[string]netip.Addr{"rook-ceph-mon-a": monA, "rook-ceph-mon-b": monB} {
		got, _ := c.globalIP(c.namespace, name)
		require.Equal(pt, want, got, name)
	}
	pt.logf("Globalnet runs again, each daemon has its address back, and status is ok")

	all := clients.stop(ctx, pt)
	for _, what := range []string{"image", "object", "status", "new"} {
		times, took, failures := slowest(all, what)
		require.Empty(pt, failures, what)
		require.Positive(pt, times, what)
		require.Less(pt, took, maxPause, what)
		pt.logf("all %d requests of the kind %q succeeded, the slowest in %.1fs", times, what, took.Seconds())
	}
	c.reuseAddress(ctx, pt, d)
}

// fallbackServices returns the names of the fallback Services in all namespaces.
func (c *cluster) fallbackServices(ctx context.Context) (names []string, err error) {
	var services corev1.ServiceList
	if err := c.node.Client.List(ctx, &services, client.MatchingLabels{"app": "rook-clusterset-fallback"}); err != nil {
		return nil, fmt.Errorf("list the fallback Services of %s: %w", c.node.Name, err)
	}
	for _, service := range services.Items {
		names = append(names, service.Name)
	}
	return names, nil
}

// deleteGlobalIPs deletes the objects of Globalnet and all ServiceExports.
func (c *cephCluster) deleteGlobalIPs(ctx context.Context, pt point) {
	var internal corev1.ServiceList
	require.NoError(pt, c.node.Client.List(ctx, &internal, client.HasLabels{mcsstandin.ExportedServiceLabel}))
	require.Len(pt, internal.Items, 6)
	for _, service := range internal.Items {
		service.Finalizers = nil
		require.NoError(pt, c.node.Client.Update(ctx, &service))
		require.NoError(pt, c.node.Client.Delete(ctx, &service))
	}
	// The leader creates an export again, so kubectl must not wait until they are missing.
	need(c.node.Kubectl(ctx, nil, "-n", c.namespace, "delete", "globalingressips,serviceexports", "--all",
		"--wait=false"))(pt)
	pt.logf("%s: Globalnet is stopped, and its objects and all ServiceExports are deleted", c.name)
}

// checkServedByFallback returns an error unless kube-proxy serves all daemons, and has no rule of Globalnet left.
func (c *cephCluster) checkServedByFallback(ctx context.Context) error {
	rules, err := c.rules(ctx)
	if err != nil {
		return err
	}
	if strings.Contains(rules, c.namespace+"/submariner-") {
		return fmt.Errorf("kube-proxy in %s still has rules for internal Services of Globalnet", c.name)
	}
	served, err := c.backendsInRules(ctx)
	if err == nil && len(served) != 12 {
		err = fmt.Errorf("kube-proxy in %s only serves %v", c.name, served)
	}
	return err
}

// useWithoutGlobalnet makes new connections, because established ones need no Service.
func (c *cephCluster) useWithoutGlobalnet(ctx context.Context, pt point, d disk) {
	newClient := need(startToolbox(ctx, c.node, c.namespace, "without-globalnet"))(pt).to(c.shell.access)
	c.writeToEachOSD(ctx, pt, newClient, d)
	pt.logf("a new pod wrote and read an object of each OSD")

	mons := need(realceph.MonDump(ctx, newClient))(pt)
	monB := map[string]string{"app": "rook-ceph-mon", "mon": "b"}
	before, after := c.deletePod(ctx, pt, monB)
	require.NoError(pt, until(ctx, func() error { return c.checkJoined(ctx, monB, "b") }))
	require.NoError(pt, until(ctx, func() error {
		return c.checkQuorum(ctx, newClient.at(mons["b"].Addr()), "a", "b", "c")
	}))
	pt.logf("mon.b: the pod IP changed from %s to %s, and the mon is in quorum at %s again",
		before, after, mons["b"].Addr())

	s := need(c.status(ctx))(pt)
	require.Equal(pt, 1, s.exitCode, "%+v", s)
	require.Len(pt, s.Daemons, 6)
	require.Zero(pt, s.States["ok"], "%+v", s)
	pt.logf("status still reports the fault, with the states %v: %s", s.States, s.Daemons[0].Message)
}

// writeToEachOSD writes and reads three objects, each with another primary OSD.
func (c *cephCluster) writeToEachOSD(ctx context.Context, pt point, from shell, d disk) {
	for _, id := range []string{"0", "1", "2"} {
		object := c.objectWithPrimary(ctx, pt, d.pool, id)
		text := "written at " + time.Now().String()
		require.NoError(pt, realceph.PutObject(ctx, from, d.pool, object, strings.NewReader(text)))
		require.Equal(pt, sumOf([]byte(text)), need(realceph.ObjectSum(ctx, from, d.pool, object))(pt))
	}
}

// reuseAddress lets Globalnet give osd.1 the address that osd.0 advertises, and for which it has a fallback Service.
func (c *cephCluster) reuseAddress(ctx context.Context, pt point, d disk) {
	require.Contains(pt, need(c.fallbackServices(ctx))(pt), "rook-clusterset-osd-0")
	// The migration would give osd.0 its new address within seconds, which also removes the fallback Service.
	need(c.node.Kubectl(ctx, nil, "label", "namespace", c.namespace, "rook-clusterset.io/migrate=false"))(pt)
	reused := need(realceph.OSDDump(ctx, c.shell))(pt)["0"].Public.V2
	// Globalnet allocates the highest free address, so osd.1 gets the one that osd.0 has released.
	c.mcs.Reallocate(c.namespace, "rook-ceph-osd-0")
	c.mcs.Reallocate(c.namespace, "rook-ceph-osd-1")
	started := time.Now()
	require.NoError(pt, until(ctx, func() error { return c.checkOnlyBackend(ctx, reused, "1") }))
	pt.logf("Globalnet gave %s of osd.0 to osd.1; after %.1fs, no address and port has two backends in Services or "+
		"in the rules of kube-proxy", reused.Addr(), time.Since(started).Seconds())
	require.Equal(pt, reused, need(realceph.OSDDump(ctx, c.shell))(pt)["0"].Public.V2, "osd.0 still advertises it")
	require.NoError(pt, until(ctx, func() error {
		events, err := c.node.Kubectl(ctx, nil, "-n", c.namespace, "get", "events",
			"--field-selector=reason=FallbackRemoved", "-o", "jsonpath={.items[*].message}")
		if err == nil && !strings.Contains(events, reused.Addr().String()) {
			err = fmt.Errorf("no event FallbackRemoved names %s: %q", reused.Addr(), events)
		}
		return err
	}))

	// An OSD takes a new address with Rook's next update, but not while the migration is suspended.
	need(c.node.Kubectl(ctx, nil, "label", "namespace", c.namespace, "rook-clusterset.io/migrate-"))(pt)
	require.NoError(pt, until(ctx, func() error {
		c.operator.Reconcile()
		return c.checkOSDsAtGlobalIPs(ctx)
	}))
	require.NoError(pt, until(ctx, func() error { return c.checkOnlyBackend(ctx, reused, "1") }))
	c.writeToEachOSD(ctx, pt, c.shell, d)
	pt.logf("after Rook's update, both OSDs advertise their new addresses, and a client wrote to each OSD")
}

// checkOnlyBackend returns an error unless the address leads to the OSD, and no address and port has two backends.
func (c *cephCluster) checkOnlyBackend(ctx context.Context, at netip.AddrPort, id string) error {
	pod, err := c.podOf(ctx, osdLabels(id))
	if err != nil {
		return err
	}
	for want, read := range map[string]func(context.Context) (backends, error){
		"rook-ceph-osd/" + id: c.backendsInServices, pod.Status.PodIP: c.backendsInRules,
	} {
		found, err := read(ctx)
		if err != nil {
			return err
		}
		if !slices.Contains(found[at], want) {
			return fmt.Errorf("%s has the backends %v, not %s", at, found[at], want)
		}
		if err := found.checkUnique(); err != nil {
			return err
		}
	}
	return nil
}

// checkOSDsAtGlobalIPs returns an error unless each OSD is up at the address that Globalnet has allocated.
func (c *cephCluster) checkOSDsAtGlobalIPs(ctx context.Context) error {
	osds, err := realceph.OSDDump(ctx, c.shell)
	for id, osd := range osds {
		if allocated, _ := c.globalIP(c.namespace, "rook-ceph-osd-"+id); osd.Up != 1 || osd.Public.Addr() != allocated {
			return fmt.Errorf("osd.%s of %s is up: %d, at %s instead of %s",
				id, c.name, osd.Up, osd.Public.Addr(), allocated)
		}
	}
	return err
}
