package measure

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
)

// templates are golden files of package advertise: the Deployments of OSD 3 and of mon a, written by Rook 1.20.6.
type templates struct{ osd, mon string }

const (
	// lastApplied contains a zip archive of the Deployment, which is shortened in the golden files.
	lastApplied     = "banzaicloud.com/last-applied"
	lastAppliedSize = 4096

	templateUID = "0f8b1c9e-8d2f-4b52-9d5e-2c1d7f3a9b40"
	// The name of the node in CRUSH, and in Kubernetes.
	templateHost, templateNode = "node-b-example-net", "node-b.example.net"
)

func readTemplates(ctx context.Context) (templates, error) {
	root, err := assets.ModuleRoot(ctx)
	if err != nil {
		return templates{}, err
	}
	var texts [2]string
	for i, name := range []string{"osd-v1.20.6-node.in.yaml", "mon-v1.20.6-after-reload.in.yaml"} {
		text, err := os.ReadFile(filepath.Join(root, "webhook", "advertise", "testdata", name))
		if err != nil {
			return templates{}, fmt.Errorf("read the template of a Deployment: %w", err)
		}
		texts[i] = string(text)
	}
	return templates{osd: texts[0], mon: texts[1]}, nil
}

// OSDName returns the name of the Deployment, Service and ServiceExport of an OSD.
func OSDName(id int) string { return "rook-ceph-osd-" + strconv.Itoa(id) }

// OSD returns the Deployment that Rook writes for an OSD, without an address.
func (c *Cluster) OSD(node string, id int) (*appsv1.Deployment, error) {
	number := strconv.Itoa(id)
	return c.fill(strings.NewReplacer(
		"'3'", "'"+number+"'", "osd-3", "osd-"+number, "ceph-osd.3.", "ceph-osd."+number+".", "ceph-3", "ceph-"+number,
		templateHost, node, templateNode, node).Replace(c.osd))
}

// monDeployment returns the Deployment that Rook writes for a mon.
func (c *Cluster) monDeployment(id, address string) (*appsv1.Deployment, error) {
	return c.fill(strings.NewReplacer(
		"mon-a", "mon-"+id, "ceph-a", "ceph-"+id, "ceph-mon.a.", "ceph-mon."+id+".", "--id=a", "--id="+id, "mon: a",
		"mon: "+id,
		"ceph_daemon_id: a", "ceph_daemon_id: "+id, "instance: a", "instance: "+id, "242.0.0.10",
		address).Replace(c.mon))
}

func (c *Cluster) fill(text string) (*appsv1.Deployment, error) {
	d := &appsv1.Deployment{}
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(text, templateUID, string(c.stored.GetUID()))), d); err != nil {
		return nil, fmt.Errorf("read the template of a Deployment: %w", err)
	}
	d.Namespace, d.Spec.Template.Namespace, d.OwnerReferences = c.Namespace, c.Namespace, c.OwnerReferences()
	for _, labels := range []map[string]string{d.Labels, d.Spec.Selector.MatchLabels, d.Spec.Template.Labels} {
		labels["rook_cluster"] = c.Namespace
		if _, isMon := labels["mon_cluster"]; isMon {
			labels["mon_cluster"] = c.Namespace
		}
	}
	d.Annotations[lastApplied] = strings.Repeat("UEsDBBQACAgIAAAA", lastAppliedSize/16)
	return d, nil
}

// Advertises returns the public address of an OSD, or "".
func Advertises(d *appsv1.Deployment) string {
	for _, arg := range d.Spec.Template.Spec.Containers[0].Args {
		if address, ok := strings.CutPrefix(arg, "--public-addr="); ok {
			return address
		}
	}
	return ""
}

// CreateObjects creates objects in parallel, without client-side rate limits.
func CreateObjects(
	ctx context.Context, plane *controlplane.Plane, writers, count int, object func(i int) client.Object,
) error {
	group, writing := errgroup.WithContext(ctx)
	group.SetLimit(writers)
	for i := range count {
		group.Go(func() error {
			o := object(i)
			if err := plane.Client.Create(writing, o); err != nil {
				return fmt.Errorf("create %T %s/%s: %w", o, o.GetNamespace(), o.GetName(), err)
			}
			return nil
		})
	}
	return group.Wait()
}

// PausedDeployment returns a Deployment for which Kubernetes creates no ReplicaSet.
func PausedDeployment(meta metav1.ObjectMeta, container corev1.Container) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: meta}
	d.Spec.Replicas, d.Spec.Paused = new(int32(0)), true
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: meta.Labels}
	d.Spec.Template.Labels = meta.Labels
	d.Spec.Template.Spec.Containers = []corev1.Container{container}
	return d
}
