package ceph

import (
	"context"
	"net/netip"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Node is a Kubernetes node.
type Node struct {
	Name    string
	Address string
}

// Start returns a Ceph cluster whose daemons are the Deployments of mons and OSDs in the namespace. It runs until ctx
// ends.
func Start(ctx context.Context, c client.WithWatch, namespace string) (*Cluster, error) {
	ceph := New()
	ceph.stored, ceph.namespace = c, namespace
	return ceph, follow.Namespace(ctx, c, namespace, NewStarter(c, ceph).Observe, &appsv1.DeploymentList{})
}

// Starter starts and stops the simulated daemons.
type Starter struct {
	client client.Client
	ceph   *Cluster
	// running has the command lines of the running daemons.
	running map[string]string
	// monsInPods is set if the kubelet starts and stops the mons.
	monsInPods bool
}

// NewStarter returns a Starter for the cluster.
func NewStarter(c client.Client, ceph *Cluster) *Starter {
	return &Starter{client: c, ceph: ceph, running: map[string]string{}}
}

// Observe starts or stops the daemon of a Deployment, and ignores other objects.
func (n *Starter) Observe(ctx context.Context, event watch.EventType, o client.Object) {
	d, ok := o.(*appsv1.Deployment)
	if !ok {
		return
	}
	id, isMon := d.Labels["ceph_daemon_id"], d.Labels["app"] == shapes.MonApp
	if id == "" || shapes.IsCanary(d) || !isMon && d.Labels["app"] != shapes.OSDApp {
		return
	}
	stop := event == watch.Deleted || d.DeletionTimestamp != nil || d.Spec.Replicas != nil && *d.Spec.Replicas == 0
	commands := shapes.CommandLines(d)
	switch {
	case isMon && event == watch.Deleted:
		n.ceph.DeleteMon(id)
	case isMon && n.monsInPods:
		return
	case isMon && stop:
		n.ceph.StopMon(id)
	case event == watch.Deleted:
		n.ceph.deleteOSD(id)
	case stop:
		n.ceph.StopOSD(id)
	case n.running[d.Name] == commands:
		return
	case isMon:
		n.ceph.StartMon(monStartOf(ctx, n.client, d, &d.Spec.Template.Spec))
	default:
		hosts, _ := monHost(ctx, n.client, d.Namespace)
		n.ceph.StartOSD(id, PublicAddr(d.Spec.Template.Spec.Containers, "osd"), hosts)
		n.ceph.placeOSD(id, d.Labels["topology-location-host"])
	}
	if stop {
		commands = ""
	}
	n.running[d.Name] = commands
}

// monStartOf returns the configuration with which the mon of a Deployment or pod starts now.
func monStartOf(ctx context.Context, c client.Reader, mon client.Object, pod *corev1.PodSpec) MonStart {
	hosts, members := monHost(ctx, c, mon.GetNamespace())
	return MonStart{
		ID: mon.GetLabels()["ceph_daemon_id"], MkfsAddr: PublicAddr(pod.InitContainers, "init-mon-fs"),
		MonHost: hosts, InitialMembers: members,
	}
}

// monHost reads the Secret with the environment of the daemons.
func monHost(ctx context.Context, c client.Reader, namespace string) (hosts []netip.Addr, members []string) {
	secret := &corev1.Secret{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: shapes.ConfigSecret}, secret); err != nil {
		return nil, nil
	}
	return shapes.ParseMonHost(shapes.SecretText(secret, "mon_host")),
		strings.Split(shapes.SecretText(secret, "mon_initial_members"), ",")
}

// PublicAddr returns the --public-addr of a container. It is invalid if the argument is missing or refers to the pod
// IP.
func PublicAddr(containers []corev1.Container, name string) netip.Addr {
	for i := range containers {
		for _, arg := range containers[i].Args {
			if text, ok := strings.CutPrefix(arg, "--public-addr="); ok && containers[i].Name == name {
				address, _ := netip.ParseAddr(text)
				return address
			}
		}
	}
	return netip.Addr{}
}
