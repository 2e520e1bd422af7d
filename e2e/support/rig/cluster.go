package rig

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
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/kubeapi"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

//go:embed testdata/cert-manager.yaml
var certManager []byte

// Cluster is one of the two Kubernetes clusters, with rook-clusterset installed.
type Cluster struct {
	// LinkEnd has no Node in a cluster that the test hasn't started.
	LinkEnd
	API *kubeapi.API
	// ID is also the name of its context.
	ID string
	// Worker and Guest are further nodes, which most clusters don't have.
	Worker *node.Node
	Guest  *node.Guest
	// MCS and StopSubmariner are nil in a cluster without Submariner.
	MCS            *mcsstandin.Standin
	StopSubmariner func()
	// GlobalIP returns the address at which the cluster serves a Service of a daemon.
	GlobalIP func(namespace, service string) (netip.Addr, bool)
	// Dir has the files of the node, CephRoot is Ceph's root directory, and program is the path of rook-clusterset.
	Dir, CephRoot, program string
}

// Member has the differences between the two clusters.
type Member struct {
	ID              string
	Global          string
	egress, address string
	peer            mcsstandin.Peer
}

// Members describes east and west for the tests with the simulated Submariner.
var Members = []Member{
	{
		ID: "east", Global: "242.0.0.0/16", egress: "242.0.0.1", address: "198.51.100.1",
		peer: mcsstandin.Peer{ClusterID: "west", GlobalCIDR: netip.MustParsePrefix("242.1.0.0/16")},
	},
	{
		ID: "west", Global: "242.1.0.0/16", egress: "242.1.0.1", address: "198.51.100.2",
		peer: mcsstandin.Peer{ClusterID: "east", GlobalCIDR: netip.MustParsePrefix("242.0.0.0/16")},
	},
}

func (m Member) linkEnd(n *node.Node) LinkEnd {
	return LinkEnd{
		Node: n, device: "to-peer", address: netip.MustParseAddr(m.address),
		Global: netip.MustParsePrefix(m.Global), egress: netip.MustParseAddr(m.egress),
	}
}

// startNode starts a cluster. It sets the name and the paths in the options.
func startNode(ctx context.Context, id string, p Paths, o node.Options) (*Cluster, error) {
	o.Name, o.Dir, o.Programs, o.Images = p.Name(id), p.dir(id), p.programs, p.images()
	n, err := node.Start(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("start the cluster %s: %w", id, err)
	}
	return &Cluster{
		Node: n, API: &n.API, ID: id,
		Dir: p.dir(id), CephRoot: filepath.Join(p.ceph, "ceph-root"), program: p.program,
	}, nil
}

// StartSubmariner starts the simulated Submariner, which runs until StopSubmariner.
func (c *Cluster) StartSubmariner(ctx context.Context, m Member) error {
	ctx, cancel := context.WithCancel(ctx)
	mcs, err := mcsstandin.Start(ctx, mcsstandin.Options{
		Config: c.API.Config, ClusterID: m.ID, GlobalCIDR: c.Global, Peers: []mcsstandin.Peer{m.peer},
		Release:    mcsstandin.V024,
		DNSAddress: net.JoinHostPort(c.Node.NodeIP.String(), "53"), Inside: c.Node.InNetNS,
	})
	if err != nil {
		cancel()
		return err
	}
	c.MCS, c.GlobalIP = mcs, mcs.GlobalIP
	c.StopSubmariner = func() {
		cancel()
		mcs.Wait()
	}
	return nil
}

// ShortSettle shortens the time that all daemons must be healthy before the next one is migrated.
const ShortSettle = "--migrate-settle=3s"

// InstallWith installs cert-manager, and rook-clusterset with the flags, and waits until they are ready.
func (c *Cluster) InstallWith(ctx context.Context, settings install.Settings, flags ...string) error {
	if err := c.InstallCertManager(ctx); err != nil {
		return err
	}
	for _, name := range settings.RookNamespaces() {
		err := c.API.Client.Create(ctx, &corev1.Namespace{Name: name})
		if client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create Namespace %s: %w", name, err)
		}
	}
	product, err := settings.Manifest(flags...)
	if err != nil {
		return err
	}
	for _, manifest := range [][]byte{product, manifests.KeepAddresses} {
		if _, err := c.API.Kubectl(ctx, manifest, "apply", "-f", "-"); err != nil {
			return err
		}
	}
	return c.WaitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset")
}

// InstallCertManager installs cert-manager and its CRDs. It doesn't wait for the pod.
func (c *Cluster) InstallCertManager(ctx context.Context) error {
	crds, err := assets.CertManagerCRDs(ctx)
	if err != nil {
		return err
	}
	if _, err := envtest.InstallCRDs(c.API.Config, envtest.CRDInstallOptions{
		Paths: []string{crds}, ErrorIfPathMissing: true, MaxTime: process.HangTimeout,
	}); err != nil {
		return fmt.Errorf("install cert-manager's CRDs in %s: %w", c.ID, err)
	}
	_, err = c.API.Kubectl(ctx, certManager, "apply", "-f", "-")
	return err
}

// WaitForRollout waits for a Deployment. Its error contains the state and the logs of the pods.
func (c *Cluster) WaitForRollout(ctx context.Context, namespace, deployment string) error {
	_, err := c.API.Kubectl(ctx, nil, "-n", namespace, "rollout", "status", deployment,
		"--timeout="+process.HangTimeout.String())
	if err == nil {
		return nil
	}
	pods, _ := c.API.Kubectl(ctx, nil, "-n", namespace, "describe", "pods")
	logs, _ := c.API.Kubectl(ctx, nil, "-n", namespace, "logs", deployment, "--tail=20", "--all-pods=true")
	return fmt.Errorf("%w\n%s\n%s", err, pods, logs)
}

// Paths has the files and directories that a run uses.
type Paths struct {
	// root has the files of the run, programs those that are built once, and Image is the image archive of
	// rook-clusterset. program is the program in this image.
	root, programs, Image, program string
	// ceph has the image and the root directory of Ceph. RookImage is the image archive of Rook, or empty.
	ceph, RookImage string
	// CSI has the image archives of the CSI driver, if the test needs it.
	CSI string
}

// findPaths returns the same directory for each run with this name, so that it can clean up after an interrupted one.
func findPaths(ctx context.Context, run string) (Paths, error) {
	p := Paths{root: RunDir(run), Image: os.Getenv(imageVariable)}
	if _, err := os.Stat(p.Image); err != nil {
		return Paths{}, fmt.Errorf("read the image in %s, which make e2e sets: %w", imageVariable, err)
	}
	// make image builds both.
	p.program = filepath.Join(filepath.Dir(p.Image), "linux-"+runtime.GOARCH, "rook-clusterset")
	var err error
	p.programs, err = assets.Nodes(ctx)
	return p, err
}

// RunDir returns the directory with the files of a run.
func RunDir(run string) string { return "/var/tmp/" + runPrefix + run }

const imageVariable = "ROOK_CLUSTERSET_IMAGE"

// runPrefix and the name of the run begin the names of its directory, its nodes and its network namespaces.
const runPrefix = "clusterset-"

// Name returns the name of a node or of another network namespace, which is unique on the machine.
func (p Paths) Name(id string) string { return filepath.Base(p.root) + "-" + id }

func (p Paths) dir(id string) string { return filepath.Join(p.root, id) }

func (p Paths) images() []string {
	images := []string{filepath.Join(p.programs, "cert-manager.tar"), filepath.Join(p.ceph, "ceph.tar"), p.Image}
	if p.RookImage != "" {
		images = append(images, p.RookImage)
	}
	return images
}

// OneLine joins the lines of an output.
func OneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
