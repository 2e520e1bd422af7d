package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

const (
	maxResponseTime = 100
	// heldFor is the time after which a held OSD gets its address.
	heldFor      = 500 * time.Millisecond
	watchTimeout = 30 * time.Second
)

// measureHolds creates OSDs that get their addresses late, and measures from the condition Valid of the ServiceExport
// to the response.
func measureHolds(ctx context.Context, w *world.World, s sizes, r *measure.Report) error {
	ceph, err := measure.NewCluster(ctx, w, "hold", measure.Enabled())
	if err != nil {
		return err
	}
	var after []time.Duration
	for id := range s.holds {
		d, err := hold(ctx, ceph, id)
		if err != nil {
			return fmt.Errorf("hold OSD %d: %w", id, err)
		}
		after = append(after, d)
	}
	r.Table("Time from the condition Valid to the response for a held OSD",
		[]string{"holds", "p50", "p95", "max"},
		[]string{
			strconv.Itoa(s.holds), measure.Milliseconds(measure.Percentile(after, 50)),
			measure.Milliseconds(measure.Percentile(after, 95)), measure.Milliseconds(measure.Percentile(after, 100)),
		})
	r.CheckLimit("response after the address is known, p95", float64(measure.Percentile(after, 95).Microseconds())/1000,
		maxResponseTime, " ms")
	return nil
}

// hold returns the time between the address of an OSD and the response to its creation.
func hold(ctx context.Context, c *measure.Cluster, id int) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	c.World.MCS.SetFault(c.Namespace, measure.OSDName(id), mcsstandin.Fault{Delay: heldFor})
	exports := &unstructured.UnstructuredList{}
	exports.SetAPIVersion("multicluster.x-k8s.io/v1beta1")
	exports.SetKind("ServiceExportList")
	events, err := c.World.Plane.Client.Watch(ctx, exports, client.InNamespace(c.Namespace))
	if err != nil {
		return 0, fmt.Errorf("watch the ServiceExports: %w", err)
	}
	defer events.Stop()
	validAt := make(chan time.Time, 1)
	go func() {
		defer close(validAt)
		for event := range events.ResultChan() {
			export, ok := event.Object.(*unstructured.Unstructured)
			if ok && event.Type != watch.Deleted && export.GetName() == measure.OSDName(id) &&
				meta.IsStatusConditionTrue(kube.Conditions(export), "Valid") {
				validAt <- time.Now()
				return
			}
		}
	}()
	took, err := c.CreateOSD(ctx, "node-0", id)
	answered := time.Now()
	if err != nil {
		return 0, err
	}
	// The export is older than the Deployment.
	if took < heldFor/2 {
		return 0, fmt.Errorf("the response came after %s, before the address was known", took)
	}
	at, ok := <-validAt
	if !ok {
		return 0, errors.New("the ServiceExport was never Valid")
	}
	return max(0, answered.Sub(at)), nil
}
