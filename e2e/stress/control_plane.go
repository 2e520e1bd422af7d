package main

import (
	"context"
	"fmt"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

// controlPlaneFaults returns the faults of the API server, etcd and cert-manager.
func controlPlaneFaults() []fault {
	return []fault{
		{name: "the certificate is renewed", inject: renew("rook-clusterset-serving")},
		{
			name:   "the CA and the certificate are renewed",
			inject: renew("rook-clusterset-ca", "rook-clusterset-serving"), long: true,
		},
		{
			name: "the API server is killed and started again",
			inject: func(ctx context.Context, e *environment, _ *callCounts) error {
				return e.plane.RestartAPIServer(ctx)
			}, allowUnserved: true, allowRejected: true,
		},
		{
			name: "etcd pauses for 12 s", inject: pauseEtcd(12 * time.Second), maxFailed: maxFailedPerLease,
			allowUnserved: true, allowRejected: true,
		},
		{
			name: "etcd pauses for 25 s", inject: pauseEtcd(25 * time.Second), maxFailed: 2 * maxFailedPerLease,
			allowUnserved: true, allowRejected: true, long: true,
		},
		{
			name: "all connections of the replicas to the API server are closed, five times", inject: cutWatches,
			long: true,
		},
		{name: "the CRDs of Submariner are removed for 10 s", inject: removeCRDs, allowRejected: true, long: true},
	}
}

func pauseEtcd(pause time.Duration) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error { return e.plane.PauseEtcd(ctx, pause) }
}

func cutWatches(ctx context.Context, e *environment, _ *callCounts) error {
	for range 5 {
		if e.pods.proxy.cut() == 0 {
			return fmt.Errorf("no replica was connected to the API server")
		}
		if err := measure.Pause(ctx, 2*time.Second); err != nil {
			return err
		}
	}
	return nil
}

const removedTime = 10 * time.Second

// removedCRDs has the CRDs whose objects the simulated Submariner does not have to recreate.
var removedCRDs = []string{"clusterproperties.about.k8s.io", "clusters.submariner.io", "endpoints.submariner.io"}

func removeCRDs(ctx context.Context, e *environment, _ *callCounts) error {
	c := e.plane.Client
	var kept []unstructured.Unstructured
	for _, name := range removedCRDs {
		crd := &apiextensionsv1.CustomResourceDefinition{}
		if err := c.Get(ctx, client.ObjectKey{Name: name}, crd); err != nil {
			return fmt.Errorf("read CRD %s: %w", name, err)
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(schema.GroupVersionKind{
			Group: crd.Spec.Group, Version: crd.Spec.Versions[0].Name, Kind: crd.Spec.Names.ListKind,
		})
		if err := c.List(ctx, list); err != nil {
			return fmt.Errorf("list the objects of %s: %w", name, err)
		}
		kept = append(kept, list.Items...)
		if err := c.Delete(ctx, crd); err != nil {
			return fmt.Errorf("delete CRD %s: %w", name, err)
		}
	}
	if err := measure.Pause(ctx, removedTime); err != nil {
		return err
	}
	if err := mcsstandin.InstallSubmariner(e.plane.Config); err != nil {
		return err
	}
	for _, o := range kept {
		o.SetResourceVersion("")
		o.SetUID("")
		err := measure.Until(ctx, pollInterval, func() (bool, error) {
			return client.IgnoreAlreadyExists(c.Create(ctx, &o)) == nil, nil
		})
		if err != nil {
			return fmt.Errorf("recreate %s %s: %w", o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}
