package resolver

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Objects holds the Kubernetes objects of one daemon. A missing Service or Deployment is nil, and a missing Export has
// Exists set to false.
type Objects struct {
	Service    *corev1.Service
	Deployment *appsv1.Deployment
	Export     Export
	// Prepared is true if Rook's prepare Job has reported the OSD, which means that Rook is about to create its
	// Deployment.
	Prepared bool
	// Move is the mon's MonMove, or nil if the mon isn't moving.
	Move *inventory.Move
}

// Observed summarizes what the objects say about their daemon.
func (o Objects) Observed(daemon rook.Daemon) inventory.Observed {
	f := inventory.Observed{
		Daemon: rook.Daemon{Type: daemon.Type, ID: daemon.ID, Namespace: daemon.Namespace}, Export: o.Export.Export,
		Move: o.Move,
	}
	if s := o.Service; s != nil {
		f.ClusterIPs = rook.ClusterIPs(s)
		f.Port = rook.MonPort(s)
		f.ServiceOwner = rook.OwnerCluster(s)
		f.Floating = s.Labels[rook.AppLabel] == rook.FloatingMonApp
	}
	if d := o.Deployment; d != nil {
		switch identified, code := rook.Identify(d); code {
		case "":
			f.Daemon = identified
			f.Deployed = true
			f.Rollout = inventory.ReadRollout(d)
			f.Stopped = f.Rollout.Replicas == 0
			f.Address, _ = rook.Address(d)
		case reason.FloatingMon:
			// Without this, a floating mon would look like a new mon that is waiting for its global IP.
			f.Floating = true
		}
	}
	return f
}
