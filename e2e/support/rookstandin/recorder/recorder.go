// Package recorder records all writes of objects that contain mon addresses.
package recorder

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Write is a stored version of such an object, or of the Service of a mon.
type Write struct {
	// Revision is the order of all writes.
	Revision uint64
	Kind     string
	Deleted  bool
	Object   client.Object
	// Text is the part with the addresses, without annotations.
	Text string
}

// Name returns the kind, the namespace and the name.
func (w Write) Name() string {
	return w.Kind + " " + w.Object.GetNamespace() + "/" + w.Object.GetName()
}

// Holds reports whether the object contains the address.
func (w Write) Holds(address netip.Addr) bool {
	return !w.Deleted && holds(w.Text, address)
}

func holds(text string, address netip.Addr) bool {
	end := `($|[^0-9.])`
	if address.Is6() {
		end = `($|[^0-9a-f:])`
	}
	pattern := `(^|[^0-9a-f.:]|v[12]:)` + regexp.QuoteMeta(address.String()) + end
	found, _ := regexp.MatchString(pattern, text)
	return found
}

// Recorder records the mon endpoints, the Secret rook-ceph-config, the EndpointSlices of the mons, the CSI config, the
// CephConnection, the Deployments of mons and OSDs, and the Services of mons.
type Recorder struct {
	mu     sync.Mutex
	writes []Write
}

// Start records the writes in the namespace until ctx ends, starting with the existing objects. The operator must run
// in the same namespace.
func Start(ctx context.Context, c client.WithWatch, namespace string) (*Recorder, error) {
	r := &Recorder{}
	return r, follow.Namespace(ctx, c, namespace, r.observe,
		&corev1.ConfigMapList{}, &corev1.SecretList{}, &corev1.ServiceList{}, &discoveryv1.EndpointSliceList{},
		&appsv1.DeploymentList{},
		shapes.ListOf(shapes.CephConnectionKind),
	)
}

// Writes returns all writes in order.
func (r *Recorder) Writes() []Write {
	r.mu.Lock()
	defer r.mu.Unlock()
	writes := slices.Clone(r.writes)
	slices.SortStableFunc(writes, func(a, b Write) int { return cmp.Compare(a.Revision, b.Revision) })
	return writes
}

// Of returns the writes of one object.
func (r *Recorder) Of(kind, name string) []Write {
	return slices.DeleteFunc(r.Writes(), func(w Write) bool { return w.Kind != kind || w.Object.GetName() != name })
}

// Mons returns the sorted IDs of all mons that ever had a Deployment.
func (r *Recorder) Mons() []string {
	var all []string
	for _, w := range r.Writes() {
		if id, ok := strings.CutPrefix(w.Object.GetName(), shapes.MonResource("")); ok && w.Kind == "Deployment" &&
			!shapes.IsCanary(w.Object) {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Created returns the revision at which the Deployment of the mon was created, or 0.
func (r *Recorder) Created(mon string) uint64 {
	for _, w := range r.Of("Deployment", shapes.MonResource(mon)) {
		return w.Revision
	}
	return 0
}

// ClusterIPs returns all ClusterIPs that the Service of the mon ever had.
func (r *Recorder) ClusterIPs(mon string) []netip.Addr {
	var all []netip.Addr
	for _, w := range r.Of("Service", shapes.MonResource(mon)) {
		for _, text := range w.Object.(*corev1.Service).Spec.ClusterIPs {
			if address, err := netip.ParseAddr(text); err == nil && !slices.Contains(all, address) {
				all = append(all, address)
			}
		}
	}
	return all
}

// Containing returns the versions that contained the address at the revision or later.
func (r *Recorder) Containing(address netip.Addr, since uint64) []Write {
	last := map[string]Write{}
	var found []Write
	for _, w := range r.Writes() {
		switch {
		case w.Kind == "Service":
		case w.Revision < since:
			last[w.Name()] = w
		default:
			found = append(found, w)
		}
	}
	found = slices.AppendSeq(found, maps.Values(last))
	found = slices.DeleteFunc(found, func(w Write) bool { return !w.Holds(address) })
	slices.SortFunc(found, func(a, b Write) int { return cmp.Compare(a.Revision, b.Revision) })
	return found
}

// StaleClusterIPs returns a line for each stored version with the ClusterIP of a mon whose Deployment already existed.
func (r *Recorder) StaleClusterIPs() []string {
	var lines []string
	for _, mon := range r.Mons() {
		created := r.Created(mon)
		for _, address := range r.ClusterIPs(mon) {
			for _, w := range r.Containing(address, created) {
				lines = append(lines,
					fmt.Sprintf("%s has the ClusterIP of mon %[3]q (%[4]s) at revision %[2]d, but its Deployment "+
						"exists since revision %[5]d",
						w.Name(), w.Revision, mon, address, created))
			}
		}
	}
	return lines
}

func (r *Recorder) observe(_ context.Context, event watch.EventType, o client.Object) {
	kind, text, recorded := addressText(o)
	if !recorded {
		return
	}
	w := Write{
		Revision: follow.RevisionOf(o), Kind: kind, Object: o, Text: text, Deleted: event == watch.Deleted,
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writes = append(r.writes, w)
}

// addressText returns the part of an object with mon addresses, and whether the object is recorded.
func addressText(o client.Object) (kind, text string, recorded bool) {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		text = o.Data[shapes.EndpointsKey] + "\n" + o.Data[shapes.CSIKey]
		return "ConfigMap", text, o.Name == shapes.EndpointsConfigMap || o.Name == shapes.CSIConfigMap
	case *corev1.Secret:
		return "Secret", shapes.SecretText(o, "mon_host"), o.Name == shapes.ConfigSecret
	case *corev1.Service:
		return "Service", "", o.Labels["app"] == shapes.MonApp
	case *discoveryv1.EndpointSlice:
		for _, endpoint := range o.Endpoints {
			text += strings.Join(endpoint.Addresses, "\n") + "\n"
		}
		return "EndpointSlice", text, strings.HasPrefix(o.Name, shapes.ActiveMons)
	case *appsv1.Deployment:
		app := o.Labels["app"]
		return "Deployment", shapes.CommandLines(o), app == shapes.MonApp || app == shapes.OSDApp
	case *unstructured.Unstructured:
		monitors, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "monitors")
		return "CephConnection", strings.Join(monitors, "\n"), true
	}
	return "", "", false
}
