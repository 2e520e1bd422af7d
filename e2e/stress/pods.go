package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	// endpointsLag is the time that the kubelet, the EndpointSlice and kube-proxy need to remove an ended pod.
	endpointsLag = time.Second
	// restartPause is the first restart delay of the kubelet.
	restartPause = time.Second
	pollInterval = 100 * time.Millisecond
	probeTimeout = 5 * time.Second
	readyTimeout = 5 * time.Minute
	// probePeriod is the period of the readiness probe in the chart.
	probePeriod = 5 * time.Second
)

// pods simulates the Deployment, the kubelet and kube-proxy for the replicas.
type pods struct {
	plane *controlplane.Plane
	proxy *proxy
	args  []string

	mu   sync.Mutex
	pods []*pod
	// started counts all pods, and restarts those that replaced a crashed pod.
	started, restarts int
}

type pod struct {
	*controlplane.Replica
	// notReadySince is the time at which the pod ended, began to stop, or failed its readiness probe.
	notReadySince time.Time
	// stopping is set when the pod stops; it is not restarted.
	stopping bool
	probed   time.Time
}

func (p *pod) address() string { return strings.TrimPrefix(p.WebhookURL(""), "https://") }

// startPods starts two replicas, and restarts them until ctx ends.
func startPods(ctx context.Context, plane *controlplane.Plane, args ...string) (*pods, error) {
	host, err := url.Parse(plane.Config.Host)
	if err != nil {
		return nil, fmt.Errorf("read the address of the API server: %w", err)
	}
	p := &pods{plane: plane, args: args}
	if p.proxy, err = startProxy(ctx, host.Host); err != nil {
		return nil, err
	}
	for range 2 {
		if err := p.add(ctx); err != nil {
			return nil, err
		}
	}
	p.updateEndpoints()
	go wait.UntilWithContext(ctx, p.update, pollInterval)
	return p, nil
}

// add starts a replica that connects to the API server through the proxy.
func (p *pods) add(ctx context.Context, args ...string) error {
	path, err := p.plane.ServiceAccountKubeconfig(ctx, controlplane.Namespace, "rook-clusterset")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read the kubeconfig of a replica: %w", err)
	}
	text = []byte(strings.ReplaceAll(string(text), p.plane.Config.Host, "https://"+p.proxy.address()))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return fmt.Errorf("write the kubeconfig of a replica: %w", err)
	}
	p.mu.Lock()
	p.started++
	name := fmt.Sprintf("pod-%d", p.started)
	p.mu.Unlock()
	replica, err := p.plane.StartReplica(ctx, name, slices.Concat([]string{"--kubeconfig=" + path}, p.args, args)...)
	if err != nil {
		return err
	}
	added := &pod{Replica: replica, probed: time.Now()}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pods = append(p.pods, added)
	return nil
}

// active returns the pods that do not stop.
func (p *pods) active() []*pod {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(p.pods), func(pod *pod) bool { return pod.stopping })
}

// replicas returns all replicas whose processes run.
func (p *pods) replicas() []*controlplane.Replica {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []*controlplane.Replica
	for _, pod := range p.pods {
		if pod.Ended() == nil {
			all = append(all, pod.Replica)
		}
	}
	return all
}

// remove stops the pod without the preStop delay of the Deployment.
func (p *pods) remove(pod *pod) error {
	p.mu.Lock()
	pod.stopping, pod.notReadySince = true, time.Now()
	p.mu.Unlock()
	return pod.Stop()
}

// update restarts crashed pods, probes the others and updates the Service.
func (p *pods) update(ctx context.Context) {
	for _, pod := range p.active() {
		if pod.Ended() != nil {
			p.mu.Lock()
			pod.stopping, pod.notReadySince = true, time.Now()
			p.restarts++
			p.mu.Unlock()
			go p.restart(ctx)
			continue
		}
		p.probe(ctx, pod)
	}
	p.updateEndpoints()
}

func (p *pods) restart(ctx context.Context) {
	for ctx.Err() == nil {
		_ = measure.Pause(ctx, restartPause)
		if err := p.add(ctx); err == nil {
			return
		}
	}
}

func (p *pods) probe(ctx context.Context, pod *pod) {
	if time.Since(pod.probed) < probePeriod {
		return
	}
	pod.probed = time.Now()
	go func() {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		err := pod.Ready(ctx)
		p.mu.Lock()
		defer p.mu.Unlock()
		switch {
		case pod.stopping:
		case err == nil:
			pod.notReadySince = time.Time{}
		case pod.notReadySince.IsZero():
			pod.notReadySince = time.Now()
		}
	}()
}

func (p *pods) updateEndpoints() {
	p.mu.Lock()
	defer p.mu.Unlock()
	var endpoints []*controlplane.Replica
	for _, pod := range p.pods {
		if pod.notReadySince.IsZero() || time.Since(pod.notReadySince) < endpointsLag {
			endpoints = append(endpoints, pod.Replica)
		}
	}
	p.plane.Serve(endpoints...)
}

func (p *pods) restartCount() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.restarts
}

func (p *pods) leader(ctx context.Context) (*pod, error) {
	for _, pod := range p.active() {
		text, err := pod.Metrics(ctx)
		if err == nil && strings.Contains(text, measure.ElectedMetric) {
			return pod, nil
		}
	}
	return nil, errors.New("no replica leads")
}

// waitReady waits until two replicas are ready and one of them leads.
func (p *pods) waitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	err := measure.Until(ctx, pollInterval, func() (bool, error) {
		all := p.active()
		if len(all) != 2 {
			return false, nil
		}
		unready := func(pod *pod) bool { return pod.Ready(ctx) != nil }
		_, err := p.leader(ctx)
		return !slices.ContainsFunc(all, unready) && err == nil, nil
	})
	if err != nil {
		return fmt.Errorf("wait until two replicas are ready and one leads: %w", err)
	}
	return nil
}
