package measure

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// Cluster is a CephCluster with a client that writes like its Rook operator.
type Cluster struct {
	Namespace string
	World     *world.World
	Rook      client.Client
	stored    *unstructured.Unstructured
	// hasRange is set if the namespace selects the range provider.
	hasRange bool
	templates
}

const clusterName = "my-cluster"

// RangeAnnotation is the annotation of a namespace that selects the range provider.
const RangeAnnotation = "rook-clusterset.io/cidr"

// Enabled returns the namespace label that enables rook-clusterset.
func Enabled() map[string]string { return map[string]string{"rook-clusterset.io/enabled": "true"} }

// Numbered returns the names of namespaces that consist of the prefix and a number, from 0.
func Numbered(prefix string, count int) []string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprintf("%s-%d", prefix, i)
	}
	return names
}

// NewCluster creates an empty CephCluster.
func NewCluster(ctx context.Context, w *world.World, namespace string, labels map[string]string) (*Cluster, error) {
	return NewClusterIn(ctx, w, metav1.ObjectMeta{Name: namespace, Labels: labels})
}

// NewClusterIn creates a namespace with the metadata, and an empty CephCluster in it. It can only be enabled if the
// settings of the world name it.
func NewClusterIn(ctx context.Context, w *world.World, metadata metav1.ObjectMeta) (*Cluster, error) {
	namespace := metadata.Name
	if err := w.Plane.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metadata}); err != nil {
		return nil, fmt.Errorf("create Namespace %s: %w", namespace, err)
	}
	if err := w.Bind(ctx, namespace); err != nil {
		return nil, err
	}
	if err := rookstandin.Install(ctx, w.Plane.Config, namespace); err != nil {
		return nil, err
	}
	ceph := rookstandin.NewCephCluster(namespace, clusterName)
	if err := w.Plane.Client.Create(ctx, ceph); err != nil {
		return nil, fmt.Errorf("create CephCluster %s/%s: %w", namespace, clusterName, err)
	}
	c, err := clusterOf(ctx, w, ceph)
	if err != nil {
		return nil, err
	}
	c.hasRange = metadata.Annotations[RangeAnnotation] != ""
	return c, nil
}

func clusterOf(ctx context.Context, w *world.World, ceph *unstructured.Unstructured) (*Cluster, error) {
	c := &Cluster{Namespace: ceph.GetNamespace(), World: w, stored: ceph}
	var err error
	if c.templates, err = readTemplates(ctx); err != nil {
		return nil, err
	}
	if c.Rook, err = client.New(c.OperatorConfig(), client.Options{Scheme: scheme.Scheme}); err != nil {
		return nil, fmt.Errorf("create the client of Rook's operator: %w", err)
	}
	return c, nil
}

// OwnerReferences returns the owner references of the CephCluster's objects.
func (c *Cluster) OwnerReferences() []metav1.OwnerReference {
	return []metav1.OwnerReference{*metav1.NewControllerRef(c.stored, rookstandin.CephClusterKind)}
}

// OperatorConfig returns the client configuration of Rook's operator.
func (c *Cluster) OperatorConfig() *rest.Config {
	return rookstandin.ConfigOf(c.World.Plane.Config, c.Namespace, rookstandin.OperatorServiceAccount)
}

// NewClusterWithMons creates a CephCluster in an enabled namespace. The simulated Rook operator creates three mons and
// stops. Then their Deployments get the size of real ones.
func NewClusterWithMons(ctx context.Context, w *world.World, namespace string) (*Cluster, error) {
	rook, stopRook := context.WithCancel(ctx)
	defer stopRook()
	cluster, err := w.NewCluster(rook, namespace, true)
	if err != nil {
		return nil, err
	}
	if err := BringUp(rook, cluster, rookstandin.Options{OSDs: []rookstandin.OSD{}}); err != nil {
		return nil, err
	}
	stopRook()
	cluster.Operator.Wait()

	ceph := rookstandin.NewCephCluster(namespace, clusterName)
	if err := w.Plane.Client.Get(ctx, client.ObjectKeyFromObject(ceph), ceph); err != nil {
		return nil, fmt.Errorf("read CephCluster %s/%s: %w", namespace, clusterName, err)
	}
	c, err := clusterOf(ctx, w, ceph)
	if err != nil {
		return nil, err
	}
	for _, id := range []string{"a", "b", "c"} {
		address, _ := cluster.Ceph.Advertised(id)
		d, err := c.monDeployment(id, address.String())
		if err != nil {
			return nil, err
		}
		if err := c.Rook.Update(ctx, d); err != nil {
			return nil, fmt.Errorf("update mon %s: %w", id, err)
		}
	}
	return c, nil
}

// BringUp creates the CephCluster, starts its operator, and waits for the first successful reconcile.
func BringUp(ctx context.Context, cluster *world.Cluster, options rookstandin.Options) error {
	if err := cluster.CreateCephCluster(ctx); err != nil {
		return err
	}
	if err := cluster.StartOperator(ctx, options); err != nil {
		return err
	}
	if err := Until(ctx, 100*time.Millisecond, func() (bool, error) {
		return cluster.Operator.Reconciled() > 0, nil
	}); err != nil {
		return fmt.Errorf("wait for the CephCluster in %s: %w", cluster.Namespace, err)
	}
	return nil
}

// Node has the OSDs that the prepare Job of a node reports.
type Node struct {
	Name string
	OSDs []int
}

// NodesOf distributes OSDs over nodes. The simulated operator does not use these node names.
func NodesOf(osds, perNode int) []Node {
	var nodes []Node
	for id := range osds {
		if id%perNode == 0 {
			nodes = append(nodes, Node{Name: fmt.Sprintf("host-%d", len(nodes))})
		}
		last := &nodes[len(nodes)-1]
		last.OSDs = append(last.OSDs, id)
	}
	return nodes
}

// writePause is Rook's pause between the end of a prepare Job and the first Deployment.
const writePause = 22 * time.Millisecond

// Provision creates the OSDs in Rook's order: for each node the report of the prepare Job, then one Deployment after
// the other.
func (c *Cluster) Provision(ctx context.Context, nodes []Node) error {
	for _, n := range nodes {
		if err := c.provisionNode(ctx, n); err != nil {
			return fmt.Errorf("create the OSDs of %s: %w", n.Name, err)
		}
	}
	return nil
}

func (c *Cluster) provisionNode(ctx context.Context, n Node) error {
	report, err := c.prepare(ctx, n)
	if err != nil {
		return err
	}
	if err := Pause(ctx, writePause); err != nil {
		return err
	}
	for _, id := range n.OSDs {
		if _, err := c.createOSD(ctx, n.Name, id); err != nil {
			return err
		}
	}
	if err := c.Rook.Delete(ctx, report); err != nil {
		return fmt.Errorf("delete ConfigMap %s: %w", report.Name, err)
	}
	return nil
}

// prepare creates the report of a prepare Job. rook-clusterset exports only OSDs that such a report contains.
func (c *Cluster) prepare(ctx context.Context, n Node) (*corev1.ConfigMap, error) {
	report := &corev1.ConfigMap{}
	report.Namespace, report.Name = c.Namespace, "rook-ceph-osd-"+n.Name+"-status"
	report.Labels = map[string]string{"app": "rook-ceph-osd", "node": n.Name, "status": "provisioning"}
	report.OwnerReferences = c.OwnerReferences()
	report.Data = map[string]string{"status": `{"osds":null,"status":"starting","pvc-backed-osd":false,"message":""}`}
	if err := c.Rook.Create(ctx, report); err != nil {
		return nil, fmt.Errorf("create ConfigMap %s: %w", report.Name, err)
	}
	report.Data["status"] = completed(n)
	if err := c.Rook.Update(ctx, report); err != nil {
		return nil, fmt.Errorf("update ConfigMap %s: %w", report.Name, err)
	}
	return report, nil
}

// completed returns the report of a finished prepare Job.
func completed(n Node) string {
	var osds []string
	for _, id := range n.OSDs {
		osds = append(osds,
			fmt.Sprintf(
				`{"id":%d,"cluster":"ceph","uuid":"8c04c316-726b-4cd2-a906-%012d","device-part-uuid":"",`+
					`"device-class":"hdd","lv-path":"/dev/vdb","metadata-path":"","wal-path":"",`+
					`"skip-lv-release":true,"location":"root=default `+
					`host=%s","lv-backed-pv":false,"lv-mode":"raw","store":"bluestore"}`, id,
				id, n.Name))
	}
	return `{"osds":[` + strings.Join(osds, ",") + `],"status":"completed","pvc-backed-osd":false,"message":""}`
}

// CreateOSD creates an OSD with the report of its prepare Job, and returns the duration of the write.
func (c *Cluster) CreateOSD(ctx context.Context, node string, id int) (time.Duration, error) {
	if err := c.PrepareOSD(ctx, node, id); err != nil {
		return 0, err
	}
	return c.createOSD(ctx, node, id)
}

// PrepareOSD creates the report of a prepare Job for one OSD, if it does not exist.
func (c *Cluster) PrepareOSD(ctx context.Context, node string, id int) error {
	_, err := c.prepare(ctx, Node{Name: fmt.Sprintf("%s-%d", node, id), OSDs: []int{id}})
	return client.IgnoreAlreadyExists(err)
}

func (c *Cluster) createOSD(ctx context.Context, node string, id int) (time.Duration, error) {
	return c.writeOSD(node, id, func(d *appsv1.Deployment) error { return c.Rook.Create(ctx, d) })
}

// UpdateOSD updates an OSD like Rook, without its address and its revision, and returns the duration of the write.
func (c *Cluster) UpdateOSD(ctx context.Context, node string, id int) (time.Duration, error) {
	return c.writeOSD(node, id, func(d *appsv1.Deployment) error { return c.Rook.Update(ctx, d) })
}

func (c *Cluster) writeOSD(node string, id int, write func(*appsv1.Deployment) error) (time.Duration, error) {
	d, err := c.OSD(node, id)
	if err != nil {
		return 0, err
	}
	started := time.Now()
	if err := write(d); err != nil {
		return 0, fmt.Errorf("write OSD %d: %w", id, err)
	}
	return time.Since(started), nil
}

// OSDs returns the stored Deployments of the OSDs.
func (c *Cluster) OSDs(ctx context.Context) ([]appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	if err := c.Rook.List(ctx, list, client.InNamespace(c.Namespace),
		client.MatchingLabels{"app": "rook-ceph-osd"}); err != nil {
		return nil, fmt.Errorf("list the OSDs: %w", err)
	}
	return list.Items, nil
}

// EveryOSDAdvertises returns an error unless all OSDs are stored with their global IPs.
func (c *Cluster) EveryOSDAdvertises(ctx context.Context, osds int) error {
	stored, err := c.OSDs(ctx)
	if err != nil {
		return err
	}
	if len(stored) != osds {
		return fmt.Errorf("%d OSDs are stored, not %d", len(stored), osds)
	}
	var wrong []error
	for _, d := range stored {
		globalIP, err := c.globalIP(ctx, d.Name)
		if err != nil {
			return err
		}
		if advertised := Advertises(&d); advertised != globalIP {
			wrong = append(wrong, fmt.Errorf("%s advertises %q, but its Service has %s", d.Name, advertised, globalIP))
		}
	}
	return errors.Join(wrong...)
}

// globalIP returns the address that is served for the daemon of a Deployment, or an error if there is none.
func (c *Cluster) globalIP(ctx context.Context, deployment string) (string, error) {
	if !c.hasRange {
		address, ok := c.World.MCS.GlobalIP(c.Namespace, deployment)
		if !ok {
			return "", fmt.Errorf("the Service of %s has no global IP", deployment)
		}
		return address.String(), nil
	}
	service, name := &corev1.Service{}, strings.Replace(deployment, "rook-ceph-", "rook-clusterset-", 1)
	if err := c.World.Plane.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, service); err != nil {
		return "", fmt.Errorf("read the Service of %s: %w", deployment, err)
	}
	if len(service.Status.LoadBalancer.Ingress) == 0 {
		return "", fmt.Errorf("the Service of %s has no global IP", deployment)
	}
	return service.Status.LoadBalancer.Ingress[0].IP, nil
}
