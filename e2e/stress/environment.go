package main

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

const trafficNamespace = "rook-stress"

// environment is a control plane with two replicas and simulated traffic.
type environment struct {
	world   *world.World
	plane   *controlplane.Plane
	pods    *pods
	traffic *traffic
	end     context.CancelFunc
}

// newEnvironment starts the environment. rate is the number of updates per second. With onlyDNS, no object contains a
// global IP. namespaces are those that the caller enables. The caller must call stop.
func newEnvironment(ctx context.Context, rate int, onlyDNS bool, namespaces ...string) (*environment, error) {
	plane, err := controlplane.Start(ctx)
	if err != nil {
		return nil, err
	}
	ctx, end := context.WithCancel(ctx)
	e := &environment{plane: plane, world: &world.World{Plane: plane}, end: end}
	e.world.Settings.Namespaces = append([]string{trafficNamespace}, namespaces...)
	if err := e.start(ctx, rate, onlyDNS); err != nil {
		return nil, errors.Join(err, e.stop())
	}
	return e, nil
}

func (e *environment) start(ctx context.Context, rate int, onlyDNS bool) error {
	if err := mcsstandin.Install(e.plane.Config, mcsstandin.V1Beta1); err != nil {
		return err
	}
	if onlyDNS {
		if err := removeSources(ctx, e.plane.Client); err != nil {
			return err
		}
	}
	if err := e.world.Install(ctx, mcsstandin.Options{}); err != nil {
		return err
	}
	var err error
	args := e.world.Settings.Flags()
	if onlyDNS {
		// A new OSD is held for a shorter time than by default.
		args = append(args, "--dns-server="+e.world.MCS.DNSAddr(), "--hold=15s")
	}
	if e.pods, err = startPods(ctx, e.plane, args...); err != nil {
		return err
	}
	if err := e.pods.waitReady(ctx); err != nil {
		return err
	}
	e.traffic, err = startTraffic(ctx, e.world, trafficNamespace, rate)
	return err
}

func (e *environment) stop() error {
	e.end()
	return e.plane.Stop()
}
