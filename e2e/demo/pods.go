package main

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

// replicaPods runs one process of rook-clusterset for each pod of its Deployment, so that kubectl can stop a replica.
type replicaPods struct {
	site *site
	// running has the process of each pod, by the name of the pod.
	running map[string]*controlplane.Replica
}

// runReplicasInPods makes the pods of rook-clusterset ready, and assigns the running processes to them.
func runReplicasInPods(ctx context.Context, s *site) (*replicaPods, error) {
	if err := ceph.RunKubelet(ctx, s.Plane.Client, controlplane.Namespace, rookstandin.DefaultNodes); err != nil {
		return nil, err
	}
	p := &replicaPods{site: s, running: map[string]*controlplane.Replica{}}
	var names []string
	if err := await(ctx, "rook-clusterset has its pods", func() (done bool, err error) {
		names, err = p.podNames(ctx)
		return len(names) == len(s.Replicas), err
	}); err != nil {
		return nil, err
	}
	for i, name := range names {
		p.running[name] = s.Replicas[i]
	}
	s.Plane.UseEndpointsOfPods()
	s.Plane.Serve(s.Replicas...)
	return p, nil
}

// sync stops the process of each deleted pod, and starts one for each new pod.
func (p *replicaPods) sync(ctx context.Context) error {
	names, err := p.podNames(ctx)
	if err != nil {
		return err
	}
	for name, replica := range p.running {
		if slices.Contains(names, name) {
			continue
		}
		delete(p.running, name)
		p.site.Replicas = slices.Collect(maps.Values(p.running))
		p.site.Plane.Serve(p.site.Replicas...)
		if err := replica.Stop(); err != nil {
			return err
		}
		logf("manager pod %s has stopped", name)
	}
	for _, name := range names {
		if p.running[name] != nil {
			continue
		}
		if err := p.site.AddReplica(ctx, name, managerFlags...); err != nil {
			return err
		}
		p.running[name] = p.site.Replicas[len(p.site.Replicas)-1]
		logf("manager pod %s has started", name)
	}
	return nil
}

func (p *replicaPods) podNames(ctx context.Context) ([]string, error) {
	pods := &corev1.PodList{}
	if err := p.site.Plane.Client.List(ctx, pods, client.InNamespace(controlplane.Namespace),
		client.MatchingLabels{"app.kubernetes.io/name": "rook-clusterset"}); err != nil {
		return nil, fmt.Errorf("list the manager's pods: %w", err)
	}
	var names []string
	for i := range pods.Items {
		names = append(names, pods.Items[i].Name)
	}
	return names, nil
}
