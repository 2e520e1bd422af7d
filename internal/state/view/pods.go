package view

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Workloads reads pods, and the nodes and volumes that decide where they can run. Only a few decisions need them, so
// they aren't cached, and every call reads the API server.
type Workloads struct {
	live client.Reader
}

// Pods returns the pods of Rook's daemons whose rook.AppLabel has one of the given values, sorted by name.
func (w Workloads) Pods(ctx context.Context, namespace string, apps ...string) ([]inventory.Pod, error) {
	return w.pods(ctx, namespace, map[string][]string{rook.AppLabel: apps})
}

// PodIPs returns the IP of each daemon's Ready pod, keyed by Deployment name. Daemons without a Ready pod are omitted.
// daemons must not be empty, and all of them must be in the same namespace.
func (w Workloads) PodIPs(ctx context.Context, daemons []rook.Daemon) (map[string]netip.Addr, error) {
	apps := sets.New[string]()
	ids := sets.New[string]()
	for _, d := range daemons {
		apps.Insert(d.Type.App())
		ids.Insert(d.ID)
	}
	pods, err := w.pods(ctx, daemons[0].Namespace,
		map[string][]string{rook.AppLabel: sets.List(apps), rook.DaemonIDLabel: sets.List(ids)})
	ips := map[string]netip.Addr{}
	for _, pod := range pods {
		if !pod.Terminating && !pod.ReadySince.IsZero() {
			ips[pod.Deployment] = pod.IP
		}
	}
	return ips, err
}

// pods returns the pods of Rook's daemons that match a set-based selector. values maps each label to its allowed
// values.
func (w Workloads) pods(ctx context.Context, namespace string, values map[string][]string) ([]inventory.Pod, error) {
	selector := labels.NewSelector()
	for label, allowed := range values {
		requirement, err := labels.NewRequirement(label, selection.In, allowed)
		if err != nil {
			return nil, fmt.Errorf("select the pods of %v: %w", allowed, err)
		}
		selector = selector.Add(*requirement)
	}
	var pods []inventory.Pod
	read := func(object runtime.Object) runtime.Object {
		found, _ := object.(*corev1.Pod)
		if pod, isOfRook := inventory.ReadPod(found); isOfRook {
			pods = append(pods, pod)
		}
		return nil
	}
	err := kube.Paged{Reader: w.live, Size: kube.PageSize, Keep: read}.List(ctx, &corev1.PodList{},
		client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector})
	if err != nil {
		return nil, kube.Failed(err, "list the pods of %s in namespace %s",
			strings.Join(values[rook.AppLabel], ", "), namespace)
	}
	slices.SortFunc(pods, func(a, b inventory.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods, nil
}
