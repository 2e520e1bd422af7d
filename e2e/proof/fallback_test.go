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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// loseGlobalnet removes the global IPs of west under its clients, and lets Globalnet return. It only needs the points
// clusters and ceph.
func (p *proof) loseGlobalnet(ctx context.Context, pt rig.Point) {
	c, d := p.WestCeph, rig.Disk{Pool: "local", Image: "disk"}
	// Otherwise the earlier points could have passed without the Services of Globalnet.
	for _, each := range []*rig.Cluster{p.East, p.West} {
		require.Empty(pt, rig.Need(fallbackServices(ctx, each))(pt), "fallback Services in %s", each.Node.Name)
	}
	require.NoError(pt, realceph.CreatePool(ctx, c.Shell, d.Pool))
	require.NoError(pt, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	before := rig.Need(backendsInRules(ctx, c.Cluster))(pt)
	require.Len(pt, before, 12, "both ports of 6 daemons")
	monA, _ := c.GlobalIP(c.Namespace, "rook-ceph-mon-a")
	monB, _ := c.GlobalIP(c.Namespace, "rook-ceph-mon-b")
	require.True(pt, monA.Less(monB), "Globalnet would give %s and %s to these mons in any case", monA, monB)
	clients := c.StartClients(ctx, pt, d, time.Second)

	c.StopSubmariner()
	deleteGlobalIPs(ctx, pt, c)
	deleted := time.Now()
	require.NoError(pt, rig.Until(ctx, func() error { return checkServedByFallback(ctx, c) }))
	require.Equal(pt, before, rig.Need(backendsInRules(ctx, c.Cluster))(pt))
	pt.Notef("%.1fs later, kube-proxy serves all 6 addresses for fallback Services", time.Since(deleted).Seconds())
	useWithoutGlobalnet(ctx, pt, c, d)

	require.NoError(pt, c.StartSubmariner(ctx, rig.Members[1]))
	mcsstandin.Join(p.East.MCS, p.West.MCS)
	require.NoError(pt, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	require.NoError(pt, rig.Need(backendsInServices(ctx, c.Cluster))(pt).checkUnique())
	for name, want := range map[string]netip.Addr{"rook-ceph-mon-a": monA, "rook-ceph-mon-b": monB} {
		got, _ := c.GlobalIP(c.Namespace, name)
		require.Equal(pt, want, got, name)
	}
	pt.Notef("Globalnet runs again, each daemon has its address back, and status is ok")

	all := clients.Stop(ctx, pt)
	for _, what := range []string{"image", "object", "status", "new"} {
		times, took, failures := rig.Slowest(all, what)
		require.Empty(pt, failures, what)
		require.Positive(pt, times, what)
		require.Less(pt, took, rig.MaxPause, what)
		pt.Notef("all %d requests of the kind %q succeeded, the slowest in %.1fs", times, what, took.Seconds())
	}
	reuseAddress(ctx, pt, c, d)
}

// fallbackServices returns the names of the fallback Services in all namespaces.
func fallbackServices(ctx context.Context, c *rig.Cluster) (names []string, err error) {
	var services corev1.ServiceList
	if err := c.Node.Client.List(ctx, &services, client.MatchingLabels{"app": "rook-clusterset-fallback"}); err != nil {
		return nil, fmt.Errorf("list the fallback Services of %s: %w", c.Node.Name, err)
	}
	for _, service := range services.Items {
		names = append(names, service.Name)
	}
	return names, nil
}

// deleteGlobalIPs deletes the objects of Globalnet and all ServiceExports.
func deleteGlobalIPs(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	var internal corev1.ServiceList
	require.NoError(pt, c.Node.Client.List(ctx, &internal, client.HasLabels{mcsstandin.ExportedServiceLabel}))
	require.Len(pt, internal.Items, 6)
	for _, service := range internal.Items {
		service.Finalizers = nil
		require.NoError(pt, c.Node.Client.Update(ctx, &service))
		require.NoError(pt, c.Node.Client.Delete(ctx, &service))
	}
	c.Kubectl(ctx, pt, "annotate", "serviceexports", "--all", "rook-clusterset.io/allow-deletion=true")
	// The leader creates an export again, so kubectl must not wait until they are missing.
	rig.Need(c.Node.Kubectl(ctx, nil, "-n", c.Namespace, "delete", "globalingressips,serviceexports", "--all",
		"--wait=false"))(pt)
	pt.Notef("%s: Globalnet is stopped, and its objects and all ServiceExports are deleted", c.Name)
}

// checkServedByFallback returns an error unless kube-proxy serves all daemons, and has no rule of Globalnet left.
func checkServedByFallback(ctx context.Context, c *rig.CephCluster) error {
	rules, err := iptablesRules(ctx, c.Cluster)
	if err != nil {
		return err
	}
	if strings.Contains(rules, c.Namespace+"/submariner-") {
		return fmt.Errorf("kube-proxy in %s still has rules for internal Services of Globalnet", c.Name)
	}
	served, err := backendsInRules(ctx, c.Cluster)
	if err == nil && len(served) != 12 {
		err = fmt.Errorf("kube-proxy in %s only serves %v", c.Name, served)
	}
	return err
}

// useWithoutGlobalnet makes new connections, because established ones need no Service.
func useWithoutGlobalnet(ctx context.Context, pt rig.Point, c *rig.CephCluster, d rig.Disk) {
	newClient := rig.Need(rig.StartToolbox(ctx, c.Node, c.Namespace, "without-globalnet"))(pt).To(c.Shell.Access)
	writeToEachOSD(ctx, pt, c, newClient, d)
	pt.Notef("a new pod wrote and read an object of each OSD")

	mons := rig.Need(realceph.MonDump(ctx, newClient))(pt)
	monB := map[string]string{"app": "rook-ceph-mon", "mon": "b"}
	before, after := deletePod(ctx, pt, c, monB)
	require.NoError(pt, rig.Until(ctx, func() error { return checkJoined(ctx, c, monB, "b") }))
	require.NoError(pt, rig.Until(ctx, func() error {
		return c.CheckQuorum(ctx, newClient.At(mons["b"].Addr()), "a", "b", "c")
	}))
	pt.Notef("mon.b: the pod IP changed from %s to %s, and the mon is in quorum at %s again",
		before, after, mons["b"].Addr())

	s := rig.Need(c.Status(ctx))(pt)
	require.Equal(pt, 1, s.ExitCode, "%+v", s)
	require.Len(pt, s.Daemons, 6)
	require.Zero(pt, s.States["ok"], "%+v", s)
	pt.Notef("status still reports the fault, with the states %v: %s", s.States, s.Daemons[0].Message)
}

// writeToEachOSD writes and reads three objects, each with another primary OSD.
func writeToEachOSD(ctx context.Context, pt rig.Point, c *rig.CephCluster, from rig.Shell, d rig.Disk) {
	for _, id := range []string{"0", "1", "2"} {
		object := objectWithPrimary(ctx, pt, c, d.Pool, id)
		text := "written at " + time.Now().String()
		require.NoError(pt, realceph.PutObject(ctx, from, d.Pool, object, strings.NewReader(text)))
		require.Equal(pt, rig.SumOf([]byte(text)), rig.Need(realceph.ObjectSum(ctx, from, d.Pool, object))(pt))
	}
}

// reuseAddress lets Globalnet give osd.1 the address that osd.0 advertises, and for which it has a fallback Service.
func reuseAddress(ctx context.Context, pt rig.Point, c *rig.CephCluster, d rig.Disk) {
	require.Contains(pt, rig.Need(fallbackServices(ctx, c.Cluster))(pt), "rook-clusterset-osd-0")
	// The migration would give osd.0 its new address within seconds, which also removes the fallback Service.
	rig.Need(c.Node.Kubectl(ctx, nil, "label", "--overwrite", "namespace", c.Namespace, rig.PauseLabel))(pt)
	reused := rig.Need(realceph.OSDDump(ctx, c.Shell))(pt)["0"].Public.V2
	// Globalnet allocates the highest free address, so osd.1 gets the one that osd.0 has released.
	c.MCS.Reallocate(c.Namespace, "rook-ceph-osd-0")
	c.MCS.Reallocate(c.Namespace, "rook-ceph-osd-1")
	started := time.Now()
	require.NoError(pt, rig.Until(ctx, func() error { return checkOnlyBackend(ctx, c, reused, "1") }))
	pt.Notef("Globalnet gave %s of osd.0 to osd.1; after %.1fs, no address and port has two backends in Services or "+
		"in the rules of kube-proxy", reused.Addr(), time.Since(started).Seconds())
	require.Equal(pt, reused, rig.Need(realceph.OSDDump(ctx, c.Shell))(pt)["0"].Public.V2, "osd.0 still advertises it")
	require.NoError(pt, rig.Until(ctx, func() error {
		events, err := c.Node.Kubectl(ctx, nil, "-n", c.Namespace, "get", "events",
			"--field-selector=reason=FallbackRemoved", "-o", "jsonpath={.items[*].message}")
		if err == nil && !strings.Contains(events, reused.Addr().String()) {
			err = fmt.Errorf("no event FallbackRemoved names %s: %q", reused.Addr(), events)
		}
		return err
	}))

	// An OSD takes a new address with Rook's next update, but not while the migration is suspended.
	rig.Need(c.Node.Kubectl(ctx, nil, "label", "--overwrite", "namespace", c.Namespace, rig.ResumeLabel))(pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		c.Operator.Reconcile()
		return checkOSDsAtGlobalIPs(ctx, c)
	}))
	require.NoError(pt, rig.Until(ctx, func() error { return checkOnlyBackend(ctx, c, reused, "1") }))
	writeToEachOSD(ctx, pt, c, c.Shell, d)
	pt.Notef("after Rook's update, both OSDs advertise their new addresses, and a client wrote to each OSD")
}

// checkOnlyBackend returns an error unless the address leads to the OSD, and no address and port has two backends.
func checkOnlyBackend(ctx context.Context, c *rig.CephCluster, at netip.AddrPort, id string) error {
	pod, err := c.PodOf(ctx, rig.OSDLabels(id))
	if err != nil {
		return err
	}
	for want, read := range map[string]func(context.Context, *rig.Cluster) (backends, error){
		"rook-ceph-osd/" + id: backendsInServices, pod.Status.PodIP: backendsInRules,
	} {
		found, err := read(ctx, c.Cluster)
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
func checkOSDsAtGlobalIPs(ctx context.Context, c *rig.CephCluster) error {
	osds, err := realceph.OSDDump(ctx, c.Shell)
	for id, osd := range osds {
		if allocated, _ := c.GlobalIP(c.Namespace, "rook-ceph-osd-"+id); osd.Up != 1 || osd.Public.Addr() != allocated {
			return fmt.Errorf("osd.%s of %s is up: %d, at %s instead of %s",
				id, c.Name, osd.Up, osd.Public.Addr(), allocated)
		}
	}
	return err
}
