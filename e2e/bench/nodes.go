package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/miekg/dns"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// maxDelays limits the additional time, as a multiple of one delay per node.
const maxDelays = 1.1

// measureNodes creates OSDs on several nodes in Rook's serial order, with and without a delay for each global IP, and
// some in Rook's native mode.
func measureNodes(ctx context.Context, w *world.World, s sizes, r *measure.Report) error {
	osds := s.nodes * s.osdsPerNode
	nodes := measure.NodesOf(osds, s.osdsPerNode)
	var took [2]time.Duration
	for i, delay := range []time.Duration{0, s.allocation} {
		ceph, err := measure.NewCluster(ctx, w, fmt.Sprintf("nodes-%d", i), measure.Enabled())
		if err != nil {
			return err
		}
		if took[i], err = timeProvision(ctx, ceph, nodes, delay); err != nil {
			return fmt.Errorf("with %s per allocation: %w", delay, err)
		}
		if err := ceph.EveryOSDAdvertises(ctx, osds); err != nil {
			return err
		}
	}
	native, err := measureNative(ctx, w, s)
	if err != nil {
		return err
	}
	each := func(d time.Duration, osds int) string { return measure.Seconds(d / time.Duration(osds)) }
	r.Table(fmt.Sprintf("Time to create OSDs one after the other, on %d nodes", s.nodes),
		[]string{"", "time for a global IP", "OSDs", "total", "per OSD"},
		[]string{"rook-clusterset", "none", fmt.Sprint(osds), measure.Seconds(took[0]), each(took[0], osds)},
		[]string{
			"rook-clusterset", s.allocation.String(), fmt.Sprint(osds), measure.Seconds(took[1]), each(took[1], osds),
		},
		[]string{
			"model of Rook's multiClusterService", s.allocation.String(), fmt.Sprint(s.native), measure.Seconds(native),
			each(native, s.native),
		})
	delays := time.Duration(s.nodes) * s.allocation
	r.CheckLimit(fmt.Sprintf("time that %s per global IP adds to %d OSDs on %d nodes", s.allocation, osds, s.nodes),
		(took[1] - took[0]).Seconds(), maxDelays*delays.Seconds(), " s")
	return nil
}

func timeProvision(
	ctx context.Context, c *measure.Cluster, nodes []measure.Node, delay time.Duration,
) (time.Duration, error) {
	for _, n := range nodes {
		for _, id := range n.OSDs {
			c.World.MCS.SetFault(c.Namespace, measure.OSDName(id), mcsstandin.Fault{Delay: delay})
		}
	}
	started := time.Now()
	err := c.Provision(ctx, nodes)
	return time.Since(started), err
}

// Rook's polling of the clusterset DNS.
const (
	nativeTries    = 20
	nativeInterval = 5 * time.Second
)

// measureNative creates OSDs like Rook with spec.network.multiClusterService, one after the other: a Deployment without
// an address, a Service and its export, DNS queries, then an update of the Deployment. The rest of Rook's reconcile is
// not simulated.
func measureNative(ctx context.Context, w *world.World, s sizes) (time.Duration, error) {
	c, err := measure.NewCluster(ctx, w, "native", nil)
	if err != nil {
		return 0, err
	}
	for id := range s.native {
		w.MCS.SetFault(c.Namespace, measure.OSDName(id), mcsstandin.Fault{Delay: s.allocation})
	}
	started := time.Now()
	for id := range s.native {
		if err := createNativeOSD(ctx, c, id); err != nil {
			return 0, fmt.Errorf("create OSD %d in native mode: %w", id, err)
		}
	}
	return time.Since(started), nil
}

func createNativeOSD(ctx context.Context, c *measure.Cluster, id int) error {
	if _, err := c.CreateOSD(ctx, "node-0", id); err != nil {
		return err
	}
	service := &corev1.Service{
		Namespace: c.Namespace, Name: measure.OSDName(id), OwnerReferences: c.OwnerReferences(),
	}
	service.Spec.Ports = []corev1.ServicePort{{Name: "osd-port-v2", Port: 6800}, {Name: "osd-port-v1", Port: 6801}}
	service.Spec.Selector = map[string]string{"ceph-osd-id": fmt.Sprint(id)}
	if err := c.Rook.Create(ctx, service); err != nil {
		return fmt.Errorf("create its Service: %w", err)
	}
	export := world.Object("multicluster.x-k8s.io/v1alpha1", "ServiceExport", c.Namespace, service.Name)
	if err := c.Rook.Create(ctx, export); err != nil {
		return fmt.Errorf("export its Service: %w", err)
	}
	address, err := lookUp(ctx, c, service.Name)
	if err != nil {
		return err
	}
	d, err := c.OSD("node-0", id)
	if err != nil {
		return err
	}
	osd := &d.Spec.Template.Spec.Containers[0]
	osd.Args = append(osd.Args, "--public-addr="+address.String(), "--public-bind-addr=$(ROOK_POD_IP)",
		"--cluster-addr=$(ROOK_POD_IP)")
	if err := c.Rook.Update(ctx, d); err != nil {
		return fmt.Errorf("set its address: %w", err)
	}
	return nil
}

func lookUp(ctx context.Context, c *measure.Cluster, service string) (netip.Addr, error) {
	question := new(dns.Msg).SetQuestion("east."+service+"."+c.Namespace+".svc.clusterset.local.", dns.TypeA)
	for range nativeTries {
		answer, err := dns.ExchangeContext(ctx, question, c.World.MCS.DNSAddr())
		if err != nil {
			return netip.Addr{}, fmt.Errorf("query DNS: %w", err)
		}
		for _, record := range answer.Answer {
			if a, ok := record.(*dns.A); ok {
				address, _ := netip.AddrFromSlice(a.A.To4())
				return address, nil
			}
		}
		if err := measure.Pause(ctx, nativeInterval); err != nil {
			return netip.Addr{}, err
		}
	}
	return netip.Addr{}, errors.New("DNS did not return the address")
}
