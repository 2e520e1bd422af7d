package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/client-go/discovery"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

// flow has metrics of the API server about the replicas, since its start.
type flow struct {
	// served is the number of requests in the priority level of the replicas, and waited their total waiting time in
	// seconds.
	served, waited float64
	// rejected counts the rejected requests by reason: queue-full, concurrency-limit, time-out or cancelled.
	rejected map[string]float64
}

const priorityLevel = `priority_level="rook-clusterset"`

func readFlow(metrics string) (flow, error) {
	f := flow{rejected: map[string]float64{}}
	for line := range strings.Lines(metrics) {
		name, rest, _ := strings.Cut(strings.TrimSpace(line), "{")
		labels, number, _ := strings.Cut(rest, "} ")
		if !strings.Contains(labels, priorityLevel) || strings.Contains(labels, `execute="false"`) {
			continue
		}
		value, err := strconv.ParseFloat(number, 64)
		if err != nil {
			return flow{}, fmt.Errorf("read %s: %w", name, err)
		}
		switch name {
		case "apiserver_flowcontrol_rejected_requests_total":
			_, reason, _ := strings.Cut(labels, `reason="`)
			reason, _, _ = strings.Cut(reason, `"`)
			f.rejected[reason] += value
		case "apiserver_flowcontrol_request_wait_duration_seconds_count":
			f.served += value
		case "apiserver_flowcontrol_request_wait_duration_seconds_sum":
			f.waited += value
		}
	}
	return f, nil
}

// reportFlow reports how long the API server queued requests of the replicas. A restart of the API server resets the
// figures.
func (e *environment) reportFlow(ctx context.Context, report *measure.Report, name string) error {
	metrics, err := discovery.NewDiscoveryClientForConfigOrDie(e.plane.Config).RESTClient().Get().AbsPath("/metrics").
		Do(ctx).Raw()
	if err != nil {
		return fmt.Errorf("read the metrics of the API server: %w", err)
	}
	f, err := readFlow(string(metrics))
	if err != nil {
		return err
	}
	report.Table("Requests of the replicas in their priority level, "+name,
		[]string{"served", "average wait", "rejected", "reasons"},
		[]string{
			fmt.Sprintf("%.0f", f.served), fmt.Sprintf("%.2f ms", 1000*f.waited/max(f.served, 1)),
			fmt.Sprintf("%.0f", f.totalRejected()), fmt.Sprint(f.rejected),
		})
	report.CheckLimit("requests of the replicas that the API server rejected, "+name, f.totalRejected(), 0, "")
	return nil
}

func (f flow) totalRejected() float64 {
	var all float64
	for _, n := range f.rejected {
		all += n
	}
	return all
}
