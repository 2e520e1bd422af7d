package proof_test

import (
	"context"
	_ "embed"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

//go:embed testdata/cert-manager.yaml
var certManager []byte

// cluster is one of the two Kubernetes clusters, with rook-clusterset installed.
type cluster struct {
	linkEnd
	// id is also the name of its context.
	id string
	// worker and guest are further nodes, which most clusters don't have.
	worker *node.Node
	guest  *node.Guest
	// mcs and stopSubmariner are nil in a cluster without Submariner.
	mcs            *mcsstandin.Standin
	stopSubmariner func()
	// globalIP returns the address at which the cluster serves a Service of a daemon.
	globalIP func(namespace, service string) (netip.Addr, bool)
	// dir has the files of the node, cephRoot is Ceph's root directory, and program is the path of rook-clusterset.
	dir, cephRoot, program string
}

// member has the differences between the two clusters.
type member struct {
	id              string
	global          string
	egress, address string
	peer            mcsstandin.Peer
}

var members = []member{
	{
		id: "east", global: "242.0.0.0/16", egress: "242.0.0.1", address: "198.51.100.1",
		peer: mcsstandin.Peer{ClusterID: "west", GlobalCIDR: netip.MustParsePrefix("242.1.0.0/16")},
	},
	{
		id: "west", global: "242.1.0.0/16", egress: "242.1.0.1", address: "198.51.100.2",
		peer: mcsstandin.Peer{ClusterID: "east", GlobalCIDR: netip.MustParsePrefix("242.0.0.0/16")},
	},
}

func (m member) linkEnd(n *node.Node) linkEnd {
	return linkEnd{
		node: n, device: "to-peer", address: netip.MustParseAddr(m.address),
		global: netip.MustParsePrefix(m.global), egress: netip.MustParseAddr(m.egress),
	}
}

// startNode starts a cluster. It sets the name and the paths in the options.
func startNode(ctx context.Context, id string, p paths, o node.Options) (*cluster, error) {
	o.Name, o.Dir, o.Programs, o.Images = p.name(id), p.dir(id), p.programs, p.images()
	n, err := node.Start(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("start the cluster %s: %w", id, err)
	}
	return &cluster{
		linkEnd: linkEnd{node: n}, id: id,
		dir: p.dir(id), cephRoot: filepath.Join(p.ceph, "ceph-root"), program: p.program,
	}, nil
}

// startSubmariner starts the simulated Submariner, which runs until stopSubmariner.
func (c *cluster) startSubmariner(ctx context.Context, m member) error {
	ctx, cancel := context.WithCancel(ctx)
	mcs, err := mcsstandin.Start(ctx, mcsstandin.Options{
		Config: c.node.Config, ClusterID: m.id, GlobalCIDR: c.global, Peers: []mcsstandin.Peer{m.peer},
		Release:    mcsstandin.V024,
		DNSAddress: net.JoinHostPort(c.node.NodeIP.String(), "53"), Inside: c.node.InNetNS,
	})
	if err != nil {
		cancel()
		return err
	}
	c.mcs, c.globalIP = mcs, mcs.GlobalIP
	c.stopSubmariner = func() {
		cancel()
		mcs.Wait()
	}
	return nil
}

// shortSettle shortens the time that all daemons must be healthy before the next one is migrated.
const shortSettle = "--migrate-settle=3s"

// install installs the CRDs of the simulated Rook, cert-manager and rook-clusterset, and waits until they are ready.
func (c *cluster) install(ctx context.Context, settings install.Settings) error {
	if err := rookstandin.InstallKinds(c.node.Config); err != nil {
		return err
	}
	return c.installWith(ctx, settings, shortSettle)
}

// installWith installs cert-manager, and rook-clusterset with the flags, and waits until they are ready.
func (c *cluster) installWith(ctx context.Context, settings install.Settings, flags ...string) error {
	if err := c.installCertManager(ctx); err != nil {
		return err
	}
	for _, name := range settings.RookNamespaces() {
		err := c.node.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
		if client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create Namespace %s: %w", name, err)
		}
	}
	product, err := settings.Manifest(flags...)
	if err != nil {
		return err
	}
	for _, manifest := range [][]byte{product, manifests.KeepAddresses} {
		if _, err := c.node.Kubectl(ctx, manifest, "apply", "-f", "-"); err != nil {
			return err
		}
	}
	return c.waitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset")
}

func (c *cluster) installCertManager(ctx context.Context) error {
	crds, err := assets.CertManagerCRDs(ctx)
	if err != nil {
		return err
	}
	if _, err := envtest.InstallCRDs(c.node.Config, envtest.CRDInstallOptions{
		Paths: []string{crds}, ErrorIfPathMissing: true, MaxTime: process.HangTimeout,
	}); err != nil {
		return fmt.Errorf("install cert-manager's CRDs in %s: %w", c.node.Name, err)
	}
	_, err = c.node.Kubectl(ctx, certManager, "apply", "-f", "-")
	return err
}

// waitForRollout waits for a Deployment. Its error contains the state and the logs of the pods.
func (c *cluster) waitForRollout(ctx context.Context, namespace, deployment string) error {
	_, err := c.node.Kubectl(ctx, nil, "-n", namespace, "rollout", "status", deployment,
		"--timeout="+process.HangTimeout.String())
	if err == nil {
		return nil
	}
	pods, _ := c.node.Kubectl(ctx, nil, "-n", namespace, "describe", "pods")
	logs, _ := c.node.Kubectl(ctx, nil, "-n", namespace, "logs", deployment, "--tail=20", "--all-pods=true")
	return fmt.Errorf("%w\n%s\n%s", err, pods, logs)
}

type paths struct {
	// root has the files of the run, programs those that are built once, and image is the image archive of
	// rook-clusterset. program is the program in this image.
	root, programs, image, program string
	// ceph has the image and the root directory of Ceph. rookImage is the image archive of Rook, or empty.
	ceph, rookImage string
	// csi has the image archives of the CSI driver, if the part needs it.
	csi string
}

// findPaths returns the same directory for each run with this name, so that it can clean up after an interrupted one.
func findPaths(ctx context.Context, run string) (paths, error) {
	p := paths{root: "/var/tmp/" + runPrefix + run, image: os.Getenv(imageVariable)}
	if _, err := os.Stat(p.image); err != nil {
		return paths{}, fmt.Errorf("read the image in %s, which make e2e sets: %w", imageVariable, err)
	}
	// make image builds both.
	p.program = filepath.Join(filepath.Dir(p.image), "linux-"+runtime.GOARCH, "rook-clusterset")
	var err error
	p.programs, err = assets.Nodes(ctx)
	return p, err
}

const imageVariable = "ROOK_CLUSTERSET_IMAGE"

// runPrefix and the name of the run begin the names of its directory, its nodes and its network namespaces.
const runPrefix = "clusterset-"

// name returns the name of a node or of another network namespace, which is unique on the machine.
func (p paths) name(id string) string { return filepath.Base(p.root) + "-" + id }

func (p paths) dir(id string) string { return filepath.Join(p.root, id) }

func (p paths) images() []string {
	images := []string{filepath.Join(p.programs, "cert-manager.tar"), filepath.Join(p.ceph, "ceph.tar"), p.image}
	if p.rookImage != "" {
		images = append(images, p.rookImage)
	}
	return images
}

// oneLine joins the lines of an output.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
