package main

import (
	"context"
	"fmt"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

func sourceFaults() []fault {
	return []fault{
		{
			name: "the condition Valid of all ServiceExports changes every second", inject: flap(10 * time.Second),
			allowRejected: true, long: true,
		},
		{
			name: "Globalnet is down for 10 s, and then Lighthouse", inject: restartSubmariner, allowRejected: true,
			long: true,
		},
	}
}

// flap switches the condition Valid of all exports on and off.
func flap(during time.Duration) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error {
		set := func(f mcsstandin.Fault) {
			for id := range int(e.traffic.osds.Load()) {
				e.world.MCS.SetFault(e.traffic.ceph.Namespace, measure.OSDName(id), f)
			}
		}
		for end := time.Now().Add(during); time.Now().Before(end); {
			for _, f := range []mcsstandin.Fault{{NeverValid: &mcsstandin.AwaitingExport}, {}} {
				set(f)
				if err := measure.Pause(ctx, time.Second); err != nil {
					return err
				}
			}
		}
		set(mcsstandin.Fault{})
		return nil
	}
}

func restartSubmariner(ctx context.Context, e *environment, _ *callCounts) error {
	const downTime = 10 * time.Second
	e.world.MCS.RestartGlobalnet(downTime)
	if err := measure.Pause(ctx, downTime); err != nil {
		return err
	}
	e.world.MCS.RestartLighthouse(downTime)
	return measure.Pause(ctx, downTime)
}

// dnsFaults returns the faults of DNS, for clusters in which it is the only source of global IPs.
func dnsFaults() []fault {
	return []fault{
		{name: "DNS does not answer", inject: breakDNS(mcsstandin.DNSSilent, 10*time.Second), allowRejected: true},
		{
			name: "DNS answers SERVFAIL", inject: breakDNS(mcsstandin.DNSServerFailure, 5*time.Second),
			allowRejected: true, long: true,
		},
		{name: "DNS answers after 0.5 s", inject: breakDNS(mcsstandin.DNSSlow, 5*time.Second)},
		{name: "DNS answers only over TCP", inject: breakDNS(mcsstandin.DNSTruncated, 5*time.Second)},
		{
			name: "DNS returns the address of another daemon", inject: breakDNS(mcsstandin.DNSLying, 10*time.Second),
			allowRejected: true,
		},
	}
}

func breakDNS(f mcsstandin.DNSFault, during time.Duration) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error {
		e.world.MCS.SetDNSFault(f)
		defer e.world.MCS.SetDNSFault(mcsstandin.DNSHealthy)
		return measure.Pause(ctx, during)
	}
}

// removeSources deletes the CRDs whose objects contain global IPs.
func removeSources(ctx context.Context, c client.Client) error {
	for _, name := range []string{"globalingressips.submariner.io", "serviceimports.multicluster.x-k8s.io"} {
		crd := &apiextensionsv1.CustomResourceDefinition{Name: name}
		err := measure.Until(ctx, pollInterval, func() (bool, error) {
			err := c.Delete(ctx, crd)
			return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
		})
		if err != nil {
			return fmt.Errorf("delete CRD %s: %w", name, err)
		}
	}
	return nil
}
