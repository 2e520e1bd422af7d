package proof_test

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

//go:embed testdata/cert-manager.yaml
var certManager []byte

// cluster is one of the two Kubernetes clusters, with rook-clusterset installed.
type cluster struct {
	linkEnd
	mcs *mcsstandin.Standin
	// dir has the files of the node, and cephRoot is Ceph's root directory.
	dir, cephRoot string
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

func startNode(ctx context.Context, m member, p paths) (*cluster, error) {
	n, err := node.Start(ctx, node.Options{
		Name: nodeName(m.id), Dir: p.dir(m.id), Programs: p.programs, Images: p.images(),
	})
	if err != nil {
		return nil, fmt.Errorf("start the cluster %s: %w", m.id, err)
	}
	return &cluster{dir: p.dir(m.id), cephRoot: filepath.Join(p.programs, "ceph-root"), linkEnd: linkEnd{
		node: n, device: "to-peer", address: netip.MustParseAddr(m.address),
		global: netip.MustParsePrefix(m.global), egress: netip.MustParseAddr(m.egress),
	}}, nil
}

// nodeName is also the name of a network namespace, so it must be unique on the machine.
func nodeName(id string) string { return "clusterset-" + id }

// install installs cert-manager, the simulated Submariner and rook-clusterset, and waits until they are ready.
func (c *cluster) install(ctx context.Context, m member) error {
	crds, err := assets.CertManagerCRDs(ctx)
	if err != nil {
		return err
	}
	if _, err := envtest.InstallCRDs(c.node.Config,
		envtest.CRDInstallOptions{Paths: []string{crds}, ErrorIfPathMissing: true}); err != nil {
		return fmt.Errorf("install cert-manager's CRDs in %s: %w", m.id, err)
	}
	if err := mcsstandin.Install(c.node.Config, mcsstandin.V024.MCSVersions()); err != nil {
		return err
	}
	if err := rookstandin.InstallKinds(c.node.Config); err != nil {
		return err
	}
	c.mcs, err = mcsstandin.Start(ctx, mcsstandin.Options{
		Config: c.node.Config, ClusterID: m.id, GlobalCIDR: c.global, Peers: []mcsstandin.Peer{m.peer},
		Release:    mcsstandin.V024,
		DNSAddress: net.JoinHostPort(c.node.NodeIP.String(), "53"), Inside: c.node.InNetNS,
	})
	if err != nil {
		return err
	}
	for _, manifest := range [][]byte{certManager, withShortSettle(manifests.Install)} {
		if _, err := c.node.Kubectl(ctx, manifest, "apply", "-f", "-"); err != nil {
			return err
		}
	}
	return c.waitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset")
}

// withShortSettle shortens the time that all daemons must be healthy before the next one is migrated.
func withShortSettle(install []byte) []byte {
	const args = "args:\n            - manager\n"
	if !bytes.Contains(install, []byte(args)) {
		panic("manifests/install.yaml has unexpected arguments")
	}
	return bytes.Replace(install, []byte(args), []byte(args+"            - --migrate-settle=3s\n"), 1)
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
	// rook-clusterset.
	root, programs, image string
}

func findPaths(ctx context.Context) (paths, error) {
	p := paths{root: rootDir, image: os.Getenv(imageVariable)}
	if _, err := os.Stat(p.image); err != nil {
		return paths{}, fmt.Errorf("read the image in %s, which make e2e sets: %w", imageVariable, err)
	}
	var err error
	p.programs, err = assets.Nodes(ctx)
	return p, err
}

const imageVariable = "ROOK_CLUSTERSET_IMAGE"

// rootDir is constant, so that a run can clean up after an interrupted one.
const rootDir = "/var/tmp/rook-clusterset-proof"

func (p paths) dir(id string) string { return filepath.Join(p.root, id) }

func (p paths) images() []string {
	var images []string
	for _, name := range []string{"pause.tar", "cert-manager.tar", "ceph.tar"} {
		images = append(images, filepath.Join(p.programs, name))
	}
	return append(images, p.image)
}

// oneLine joins the lines of an output.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
