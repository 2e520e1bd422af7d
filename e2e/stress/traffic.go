package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

const (
	// writers is the number of OSDs that are updated, each by one client.
	writers = 25
	// createInterval is the time between two new OSDs.
	createInterval = time.Second
	callTimeout    = 40 * time.Second
	// before and after are the times with load but without the fault.
	before = 2 * time.Second
	after  = 3 * time.Second
	host   = "node-0"
)

// traffic simulates the writes of Rook for one CephCluster.
type traffic struct {
	world *world.World
	ceph  *measure.Cluster
	// rate is the number of updates per second.
	rate int
	// updates are the Deployments of the updated OSDs. They are parsed once, because the API server needs the CPU time.
	updates [writers]*appsv1.Deployment
	// osds is the number of OSDs, including rejected ones.
	osds atomic.Int64
	// globalIPs has the last global IP of each Service, because a stopped Globalnet returns none.
	globalIPs sync.Map
}

// startTraffic creates the OSDs that are updated later.
func startTraffic(ctx context.Context, w *world.World, namespace string, rate int) (*traffic, error) {
	ceph, err := measure.NewCluster(ctx, w, namespace, measure.Enabled())
	if err != nil {
		return nil, err
	}
	t := &traffic{world: w, ceph: ceph, rate: rate}
	for id := range writers {
		// Rook also retries until the address is known.
		err := measure.Until(ctx, time.Second, func() (bool, error) {
			_, err := ceph.CreateOSD(ctx, host, id)
			return err == nil, nil
		})
		if err == nil {
			t.updates[id], err = ceph.OSD(host, id)
		}
		if err != nil {
			return nil, fmt.Errorf("create OSD %d: %w", id, err)
		}
	}
	t.osds.Store(writers)
	return t, nil
}

// load writes OSDs while the function runs, and for some time before and after. The fault can limit the writes.
func (t *traffic) load(
	ctx context.Context, f fault, action func(ctx context.Context, counts *callCounts) error,
) (*callCounts, error) {
	counts := &callCounts{}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sendCtx, end := context.WithCancel(ctx)
	defer end()
	var group sync.WaitGroup
	rate := min(t.rate, cmp.Or(f.maxRate, t.rate))
	period := writers * time.Second / time.Duration(rate)
	for id := range writers {
		group.Go(func() {
			phase := period * time.Duration(id) / writers
			every(sendCtx, phase, period, func() { t.update(ctx, id, counts) })
		})
	}
	if !f.onlyUpdates {
		createNext := func() { t.create(ctx, int(t.osds.Add(1))-1, counts) }
		group.Go(func() { every(sendCtx, 0, createInterval, func() { group.Go(createNext) }) })
	}
	err := measure.Pause(ctx, before)
	if err == nil {
		err = action(ctx, counts)
	}
	if err == nil {
		err = measure.Pause(ctx, after)
	}
	end()
	group.Wait()
	if err != nil {
		return counts, err
	}
	return counts, t.checkStored(ctx, counts)
}

// every executes call once per period, or without a pause if it takes longer.
func every(ctx context.Context, phase, period time.Duration, call func()) {
	if measure.Pause(ctx, phase) != nil {
		return
	}
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for {
		call()
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// update updates an OSD like Rook, without its address.
func (t *traffic) update(ctx context.Context, id int, counts *callCounts) {
	t.write(ctx, t.updates[id].DeepCopy(), false, counts, func(ctx context.Context, d *appsv1.Deployment) error {
		return t.ceph.Rook.Update(ctx, d)
	})
}

// create reports whether the OSD was created. Writes of the prepare Job are not counted.
func (t *traffic) create(ctx context.Context, id int, counts *callCounts) bool {
	err := measure.Until(ctx, time.Second, func() (bool, error) { return t.ceph.PrepareOSD(ctx, host, id) == nil, nil })
	if err != nil {
		return false
	}
	d, err := t.ceph.OSD(host, id)
	if err != nil {
		counts.add(true, 0, err)
		return false
	}
	return t.write(ctx, d, true, counts, func(ctx context.Context, d *appsv1.Deployment) error {
		err := t.ceph.Rook.Create(ctx, d)
		if apierrors.IsAlreadyExists(err) {
			// An earlier attempt was stored, but its response was lost.
			err = t.ceph.Rook.Update(ctx, d)
		}
		return err
	})
}

func (t *traffic) write(
	ctx context.Context, d *appsv1.Deployment, isNew bool, counts *callCounts,
	write func(context.Context, *appsv1.Deployment) error,
) bool {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	started := time.Now()
	err := write(ctx, d)
	counts.add(isNew, time.Since(started), err)
	// If Globalnet has just stopped, checkStored checks the address later.
	if globalIP, ok := t.lastGlobalIP(d.Name); err == nil && ok {
		counts.checkAddress(d.Name, measure.Advertises(d), globalIP, ok)
	}
	return err == nil
}

// lastGlobalIP returns the last global IP of the Service.
func (t *traffic) lastGlobalIP(name string) (netip.Addr, bool) {
	if globalIP, ok := t.world.MCS.GlobalIP(t.ceph.Namespace, name); ok {
		t.globalIPs.Store(name, globalIP)
		return globalIP, true
	}
	stored, _ := t.globalIPs.Load(name)
	globalIP, ok := stored.(netip.Addr)
	return globalIP, ok
}

// checkStored compares all stored addresses with the global IPs.
func (t *traffic) checkStored(ctx context.Context, counts *callCounts) error {
	var osds []appsv1.Deployment
	err := measure.Until(ctx, time.Second, func() (bool, error) {
		var err error
		osds, err = t.ceph.OSDs(ctx)
		return err == nil, nil
	})
	if err != nil {
		return err
	}
	for _, d := range osds {
		globalIP, ok := t.lastGlobalIP(d.Name)
		counts.checkAddress(d.Name, measure.Advertises(&d), globalIP, ok)
	}
	if len(osds) < writers {
		return fmt.Errorf("only %d OSDs are stored", len(osds))
	}
	return nil
}

type callCounts struct {
	mu sync.Mutex
	// sent counts the writes of OSDs.
	sent int
	// failed counts the calls that the webhook failed or denied, failedUpdates those of them for existing OSDs, and
	// unserved those that the API server did not serve.
	failed, failedUpdates, unserved int
	// created counts the new OSDs, and rejected those of them that the webhook denied until their address is known.
	created, rejected int
	wrong             int
	// connections counts the additional TLS connections.
	connections int
	slowest     time.Duration
	// first is the first error.
	first string
}

func (t *callCounts) add(isNew bool, took time.Duration, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sent++
	if isNew {
		t.created++
	}
	if err == nil {
		t.slowest = max(t.slowest, took)
		return
	}
	switch {
	case !isWebhookError(err):
		t.unserved++
		return
	case isNew && isRetryLater(err):
		t.rejected++
		return
	}
	t.failed++
	if !isNew {
		t.failedUpdates++
	}
	t.first = cmp.Or(t.first, err.Error())
}

// checkAddress compares a stored address with the global IP of the Service.
func (t *callCounts) checkAddress(name, address string, globalIP netip.Addr, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !ok || address != globalIP.String() {
		t.wrong++
		t.first = cmp.Or(t.first, fmt.Sprintf("%s was stored with %q, but its Service has %s", name, address, globalIP))
	}
}

// isRetryLater reports whether a new OSD was only rejected until its address is known.
func isRetryLater(err error) bool {
	retry := apierrors.IsServiceUnavailable(err) || strings.Contains(err.Error(), "Rook will retry")
	return retry && !strings.Contains(err.Error(), "caused an internal error")
}

// unknownService is the error of an API server that has just started and has not read its Services yet.
const unknownService = `service "rook-clusterset-webhook" not found`

// isWebhookError reports whether a call failed in the webhook, and not in the API server.
func isWebhookError(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return false
	}
	message := status.ErrStatus.Message
	if strings.Contains(message, unknownService) {
		return false
	}
	return strings.Contains(message, "failed calling webhook") || strings.Contains(message, "admission webhook")
}

func (t *callCounts) addConnection(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.connections++
	if err != nil {
		t.failed++
		t.first = cmp.Or(t.first, err.Error())
	}
}
