package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// perRound is the number of OSDs in each setup.
const perRound = 20

// routedRange is the range of the namespace with the range provider.
const routedRange = "10.200.1.0/24"

// setup is a namespace with one kind of admission.
type setup struct {
	name string
	// labels and annotations are those of the namespace.
	labels, annotations map[string]string
	// advertises is set if admission gives the OSDs global IPs.
	advertises bool

	cluster          *measure.Cluster
	creates, updates []time.Duration
}

// measureRequests creates and updates OSDs with four kinds of admission, alternately.
func measureRequests(ctx context.Context, w *world.World, s sizes, r *measure.Report) error {
	noop, err := startNoop(ctx, w)
	if err != nil {
		return err
	}
	idle, none := &setup{name: "a webhook that does nothing", labels: noop.labels()}, &setup{name: "no webhook"}
	setups := []*setup{
		{name: "rook-clusterset, provider mcs", labels: measure.Enabled(), advertises: true},
		{
			name: "rook-clusterset, provider range", labels: measure.Enabled(), advertises: true,
			annotations: map[string]string{measure.RangeAnnotation: routedRange},
		},
		idle, none,
	}
	for i, s := range setups {
		name := fmt.Sprintf("requests-%d", i)
		namespace := metav1.ObjectMeta{Name: name, Labels: s.labels, Annotations: s.annotations}
		if s.cluster, err = measure.NewClusterIn(ctx, w, namespace); err != nil {
			return err
		}
	}
	// The first round fills the caches, and is not counted.
	if err := round(ctx, setups); err != nil {
		return err
	}
	for _, s := range setups {
		s.creates, s.updates = nil, nil
	}
	noop.calls.Store(0)
	for len(setups[0].creates) < s.requests {
		if err := round(ctx, setups); err != nil {
			return err
		}
	}
	if counted := len(idle.creates) + len(idle.updates); int(noop.calls.Load()) < counted {
		return fmt.Errorf("the webhook that does nothing was called %d times, not %d", noop.calls.Load(), counted)
	}
	reportRequests(r, setups, idle, none)
	return nil
}

// round creates, updates and deletes OSDs. Each request is sent to all setups before the next one, in changing order.
func round(ctx context.Context, setups []*setup) error {
	forEachSetup := func(request func(s *setup, id int) error) error {
		for id := range perRound {
			for i := range setups {
				if err := request(setups[(id+i)%len(setups)], id); err != nil {
					return err
				}
			}
		}
		return nil
	}
	if err := forEachSetup(func(s *setup, id int) error {
		took, err := s.cluster.CreateOSD(ctx, "node-0", id)
		s.creates = append(s.creates, took)
		return err
	}); err != nil {
		return err
	}
	if err := forEachSetup(func(s *setup, id int) error {
		took, err := s.cluster.UpdateOSD(ctx, "node-0", id)
		s.updates = append(s.updates, took)
		return err
	}); err != nil {
		return err
	}
	var failed []error
	for _, s := range setups {
		if s.advertises {
			failed = append(failed, s.cluster.EveryOSDAdvertises(ctx, perRound))
		}
		failed = append(failed, deleteOSDs(ctx, s.cluster))
	}
	return errors.Join(failed...)
}

// deleteOSDs deletes the Deployments of all OSDs and waits until they are gone. Their exports remain.
func deleteOSDs(ctx context.Context, c *measure.Cluster) error {
	return measure.Until(ctx, 200*time.Millisecond, func() (bool, error) {
		osds, err := c.OSDs(ctx)
		if err != nil {
			return false, err
		}
		for _, d := range osds {
			err := c.Rook.Delete(ctx, &d, client.PropagationPolicy(metav1.DeletePropagationBackground))
			if client.IgnoreNotFound(err) != nil {
				return false, fmt.Errorf("delete %s: %w", d.Name, err)
			}
		}
		return len(osds) == 0, nil
	})
}

func reportRequests(r *measure.Report, setups []*setup, noop, none *setup) {
	rows := [][]string{
		{"", "", "requests", "p50", "p95", "p99", "p50, ratio to no webhook", "p50, ratio to one that does nothing"},
	}
	for _, kind := range []struct {
		name string
		of   func(s *setup) []time.Duration
	}{
		{"CREATE", func(s *setup) []time.Duration { return s.creates }},
		{"UPDATE", func(s *setup) []time.Duration { return s.updates }},
	} {
		median := func(s *setup) time.Duration { return measure.Percentile(kind.of(s), 50) }
		for _, s := range setups {
			took := kind.of(s)
			rows = append(rows, []string{
				kind.name, s.name, fmt.Sprint(len(took)),
				measure.Milliseconds(measure.Percentile(took, 50)), measure.Milliseconds(measure.Percentile(took, 95)),
				measure.Milliseconds(measure.Percentile(took, 99)),
				fmt.Sprintf("%.2f", ratio(median(s), median(none))),
				fmt.Sprintf("%.2f", ratio(median(s), median(noop))),
			})
		}
	}
	r.Table("Writes of OSDs with known addresses through the API server", rows...)
}
