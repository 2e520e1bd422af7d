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

// loseGlobalnet removes the global IPs of west under its clients, and lets Globalnet return. It only needs the steps
// clusters and ceph.
func (p *proof) loseGlobalnet(ctx context.Context, st rig.T) {
	c, d := p.WestCeph, rig.Disk{Pool: "local", Image: "disk"}
	// Otherwise the earlier steps could have passed without the Services of Globalnet.
	for _, each := range []*rig.Cluster{p.East, p.West} {
		require.Empty(st, rig.Need(fallbackServices(ctx, each))(st), "fallback Services in %s", each.Node.Name)
	}
	require.NoError(st, realceph.CreatePool(ctx, c.Shell, d.Pool))
	require.NoError(st, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	before := rig.Need(backendsInRules(ctx, c.Cluster))(st)
	require.Len(st, before, 12, "both ports of 6 daemons")
	monA, _ := c.GlobalIP(c.Namespace, "rook-ceph-mon-a")
	monB, _ := c.GlobalIP(c.Namespace, "rook-ceph-mon-b")
	require.True(st, monA.Less(monB), "Globalnet would give %s and %s to these mons in any case", monA, monB)
	clients := c.StartClients(ctx, st, d, time.Second)

	c.StopSubmariner()
	deleteGlobalIPs(ctx, st, c)
	deleted := time.Now()
	require.NoError(st, rig.Until(ctx, func() error { return checkServedByFallback(ctx, c) }))
	require.Equal(st, before, rig.Need(backendsInRules(ctx, c.Cluster))(st))
	st.Notef("%.1fs later, kube-proxy serves all 6 addresses for fallback Services", time.Since(deleted).Seconds())
	useWithoutGlobalnet(ctx, st, c, d)

	require.NoError(st, c.StartSubmariner(ctx, rig.Members[1]))
	mcsstandin.Join(p.East.MCS, p.West.MCS)
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	require.NoError(st, rig.Need(backendsInServices(ctx, c.Cluster))(st).checkUnique())
	for name, want := range map[string]netip.Addr{"rook-ceph-mon-a": monA, "rook-ceph-mon-b": monB} {
		got, _ := c.GlobalIP(c.Namespace, name)
		require.Equal(st, want, got, name)
	}
	st.Notef("Globalnet runs again, each daemon has its address back, and status is ok")

	all := clients.Stop(ctx, st)
	for _, what := range []string{"image", "object", "status", "new"} {
		times, took, failures := rig.Slowest(all, what)
		require.Empty(st, failures, what)
		require.Positive(st, times, what)
		require.Less(st, took, rig.MaxPause, what)
		st.Notef("all %d requests of the kind %q succeeded, the slowest in %.1fs", times, what, took.Seconds())
	}
	reuseAddress(ctx, st, c, d)
}

// fallbackServices returns the names of the fallback Services in all namespaces.
func fallbackServices(ctx context.Context, c *rig.Cluster) (names []string, err error) {
	var services corev1.ServiceList
	if err := c.API.Client.List(ctx, &services, client.MatchingLabels{"app": "rook-clusterset-fallback"}); err != nil {
		return nil, fmt.Errorf("list the fallback Services of %s: %w", c.Node.Name, err)
	}
	for _, service := range services.Items {
		names = append(names, service.Name)
	}
	return names, nil
}

// deleteGlobalIPs deletes the objects of Globalnet and all ServiceExports.
func deleteGlobalIPs(ctx context.Context, st rig.T, c *rig.CephCluster) {
	var internal corev1.ServiceList
	require.NoError(st, c.API.Client.List(ctx, &internal, client.HasLabels{mcsstandin.ExportedServiceLabel}))
	require.Len(st, internal.Items, 6)
	for _, service := range internal.Items {
		service.Finalizers = nil
		service.Annotations = map[string]string{"rook-clusterset.io/allow-deletion": "true"}
		require.NoError(st, c.API.Client.Update(ctx, &service))
		require.NoError(st, c.API.Client.Delete(ctx, &service))
	}
	c.Kubectl(ctx, st, "annotate", "globalingressips,serviceexports", "--all",
		"rook-clusterset.io/allow-deletion=true")
	// The leader creates an export again, so kubectl must not wait until they are missing.
	rig.Need(c.API.Kubectl(ctx, nil, "-n", c.Namespace, "delete", "globalingressips,serviceexports", "--all",
		"--wait=false"))(st)
	st.Notef("%s: Globalnet is stopped, and its objects and all ServiceExports are deleted", c.Name)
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
func useWithoutGlobalnet(ctx context.Context, st rig.T, c *rig.CephCluster, d rig.Disk) {
	newClient := rig.Need(rig.StartToolbox(ctx, c.API, c.Namespace, "without-globalnet"))(st).To(c.Shell.Access)
	writeToEachOSD(ctx, st, c, newClient, d)
	st.Notef("a new pod wrote and read an object of each OSD")

	mons := rig.Need(realceph.MonDump(ctx, newClient))(st)
	monB := map[string]string{"app": "rook-ceph-mon", "mon": "b"}
	before, after := deletePod(ctx, st, c, monB)
	require.NoError(st, rig.Until(ctx, func() error { return checkJoined(ctx, c, monB, "b") }))
	require.NoError(st, rig.Until(ctx, func() error {
		return c.CheckQuorum(ctx, newClient.At(mons["b"].Addr()), "a", "b", "c")
	}))
	st.Notef("mon.b: the pod IP changed from %s to %s, and the mon is in quorum at %s again",
		before, after, mons["b"].Addr())

	s := rig.Need(c.Status(ctx))(st)
	require.Equal(st, 1, s.ExitCode, "%+v", s)
	require.Len(st, s.Daemons, 6)
	require.Zero(st, s.States["ok"], "%+v", s)
	st.Notef("status still reports the fault, with the states %v: %s", s.States, s.Daemons[0].Message)
}

// writeToEachOSD writes and reads three objects, each with another primary OSD.
func writeToEachOSD(ctx context.Context, st rig.T, c *rig.CephCluster, from rig.Shell, d rig.Disk) {
	for _, id := range []string{"0", "1", "2"} {
		object := objectWithPrimary(ctx, st, c, d.Pool, id)
		text := "written at " + time.Now().String()
		require.NoError(st, realceph.PutObject(ctx, from, d.Pool, object, strings.NewReader(text)))
		require.Equal(st, rig.SumOf([]byte(text)), rig.Need(realceph.ObjectSum(ctx, from, d.Pool, object))(st))
	}
}

// reuseAddress lets Globalnet give osd.1 the address that osd.0 advertises, and for which it has a fallback Service.
func reuseAddress(ctx context.Context, st rig.T, c *rig.CephCluster, d rig.Disk) {
	require.Contains(st, rig.Need(fallbackServices(ctx, c.Cluster))(st), "rook-clusterset-osd-0")
	// The migration would give osd.0 its new address within seconds, which also removes the fallback Service.
	rig.Need(c.API.Kubectl(ctx, nil, "label", "--overwrite", "namespace", c.Namespace, rig.PauseLabel))(st)
	reused := rig.Need(realceph.OSDDump(ctx, c.Shell))(st)["0"].Public.V2
	// Globalnet allocates the highest free address, so osd.1 gets the one that osd.0 has released.
	c.MCS.Reallocate(c.Namespace, "rook-ceph-osd-0")
	c.MCS.Reallocate(c.Namespace, "rook-ceph-osd-1")
	started := time.Now()
	require.NoError(st, rig.Until(ctx, func() error { return checkOnlyBackend(ctx, c, reused, "1") }))
	st.Notef("Globalnet gave %s of osd.0 to osd.1; after %.1fs, no address and port has two backends in Services or "+
		"in the rules of kube-proxy", reused.Addr(), time.Since(started).Seconds())
	require.Equal(st, reused, rig.Need(realceph.OSDDump(ctx, c.Shell))(st)["0"].Public.V2, "osd.0 still advertises it")
	require.NoError(st, rig.Until(ctx, func() error {
		events, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "get", "events",
			"--field-selector=reason=FallbackRemoved", "-o", "jsonpath={.items[*].message}")
		if err == nil && !strings.Contains(events, reused.Addr().String()) {
			err = fmt.Errorf("no event FallbackRemoved names %s: %q", reused.Addr(), events)
		}
		return err
	}))

	// An OSD takes a new address with Rook's next update, but not while the migration is suspended.
	rig.Need(c.API.Kubectl(ctx, nil, "label", "--overwrite", "namespace", c.Namespace, rig.ResumeLabel))(st)
	require.NoError(st, rig.Until(ctx, func() error {
		c.Operator.Reconcile()
		return checkOSDsAtGlobalIPs(ctx, c)
	}))
	require.NoError(st, rig.Until(ctx, func() error { return checkOnlyBackend(ctx, c, reused, "1") }))
	writeToEachOSD(ctx, st, c, c.Shell, d)
	st.Notef("after Rook's update, both OSDs advertise their new addresses, and a client wrote to each OSD")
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
