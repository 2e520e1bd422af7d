package sites

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/writers"
)

const (
	// RBDDriver is the name of the CSI driver.
	RBDDriver = "rook-ceph.rbd.csi.ceph.com"
	// ControllerPlugin names its Deployment for kubectl.
	ControllerPlugin = "deployment/" + RBDDriver + "-ctrlplugin"
)

// PodsOnTheGuest is a policy that sends each pod with a PVC to the guest.
//
//go:embed testdata/pods-on-the-guest.yaml
var PodsOnTheGuest []byte

// driverPatch keeps the node plugin on the guest, because it ends without the kernel module rbd. The controller plugin
// stays on the first node, which has the images.
const driverPatch = `
spec:
  nodePlugin:
    tolerations: [{key: %[1]s, operator: Exists}]
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: %[1]s, operator: Exists}]}]
  controllerPlugin:
    replicas: 1
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [%s]}]}]
`

// csiOperatorPatch starts the operator without leader election, because it would lose its lease on a busy machine. An
// image that was made from the program doesn't name a user.
const csiOperatorPatch = `
spec:
  replicas: 1
  template:
    spec:
      nodeName: %s
      securityContext: {runAsUser: 65532}
      containers: [{name: manager, args: [--leader-elect=false]}]
`

// ImportDriver gives the first node the images of the driver.
func (p *Builder) ImportDriver(ctx context.Context, st rig.T, c *rig.Cluster) {
	require.NoError(st, c.Node.ImportImages(ctx, rig.Need(filepath.Glob(filepath.Join(p.Paths.CSI, "*.tar")))(st)...))
}

// StartDriver lets the CSI operator deploy the RBD driver of Rook's manifests. Without a guest, the driver provisions,
// resizes and deletes volumes, but can't mount them.
func (p *Builder) StartDriver(ctx context.Context, st rig.T, c *rig.Cluster) {
	p.ImportDriver(ctx, st, c)
	for _, args := range [][]string{
		// Each driver costs a pod on the guest.
		{"delete", "driver/rook-ceph.cephfs.csi.ceph.com"},
		{"patch", "driver/" + RBDDriver, "--type=merge", "-p", fmt.Sprintf(driverPatch, node.GuestLabel, c.Node.Name)},
		{"patch", "deployment/ceph-csi-controller-manager", "-p", fmt.Sprintf(csiOperatorPatch, c.Node.Name)},
		{"wait", "--for=create", ControllerPlugin, "--timeout=" + process.HangTimeout.String()},
	} {
		rig.Need(c.API.Kubectl(ctx, nil, append([]string{"-n", rig.CephNamespace}, args...)...))(st)
	}
	require.NoError(st, c.WaitForRollout(ctx, rig.CephNamespace, ControllerPlugin))
	st.Notef("the controller plugin of the CSI driver runs in %s", c.ID)
}

// AddGuest adds a guest that has the program writer and the images. Pods with a PVC then run there.
func AddGuest(ctx context.Context, st rig.T, c *rig.Cluster, images ...string) {
	writer := filepath.Join(st.TempDir(), filepath.Base(writers.Path))
	out, err := exec.CommandContext(ctx, "go", "build", "-o", writer, writers.Package).CombinedOutput()
	require.NoError(st, err, "%s", out)
	began := time.Now()
	c.Guest = rig.Need(c.Node.AddGuest(ctx, node.GuestOptions{Images: images, Files: []string{writer}}))(st)
	go func(guest *node.Guest) {
		if err := guest.AwaitPanic(ctx); err != nil {
			st.Abort(fmt.Errorf("%s: %w", c.ID, err))
		}
	}(c.Guest)
	rig.Need(c.API.Kubectl(ctx, PodsOnTheGuest, "apply", "-f", "-"))(st)
	st.Notef("the guest of %s with Linux %s is Ready after %.0fs", c.ID, rig.Need(c.Guest.Run(ctx, "uname -r"))(st),
		time.Since(began).Seconds())
}

// AddGuestsWithDriver gives each cluster a guest and the CSI driver.
func (p *Builder) AddGuestsWithDriver(ctx context.Context, st rig.T) { p.addGuests(ctx, st) }

// addGuests boots the guests together. They get the images.
func (p *Builder) addGuests(ctx context.Context, st rig.T, images ...string) {
	clusters := p.Clusters()
	var names []string
	for _, c := range clusters {
		names = append(names, c.ID)
	}
	st.Together(names, func(i int, st rig.T) { p.AddGuestWithDriver(ctx, st, clusters[i], images...) })
}

// AddGuestWithDriver adds a guest with the images, and returns when it can mount volumes.
func (p *Builder) AddGuestWithDriver(ctx context.Context, st rig.T, c *rig.Cluster, images ...string) {
	AddGuest(ctx, st, c, slices.Concat(images, p.NodePluginImages())...)
	p.StartDriver(ctx, st, c)
	WaitForNodePlugin(ctx, st, c)
}

// NodePluginImages returns the archives that a guest needs for the driver.
func (p *Builder) NodePluginImages() []string {
	return []string{
		filepath.Join(p.Paths.CSI, "cephcsi.tar"), filepath.Join(p.Paths.CSI, "csi-node-driver-registrar.tar"),
	}
}

// WaitForNodePlugin waits until the guest can mount volumes.
func WaitForNodePlugin(ctx context.Context, st rig.T, c *rig.Cluster) {
	// The pod of the node plugin is Ready long before the plugin answers.
	require.NoError(st, rig.Until(ctx, func() error {
		var csiNode storagev1.CSINode
		if err := c.API.Client.Get(ctx, client.ObjectKey{Name: c.Guest.Name}, &csiNode); err != nil {
			return err
		}
		if len(csiNode.Spec.Drivers) == 0 {
			return errors.New("the node plugin hasn't registered with the kubelet of the guest")
		}
		return nil
	}))
	st.Notef("the node plugin runs on the guest of %s", c.ID)
}

// AwaitMoveInDriver waits until a move has ended, and asserts that the CSI driver learns of it while Rook is paused.
func AwaitMoveInDriver(
	ctx context.Context, st rig.T, c *rig.CephCluster, observer *rig.MigrationObserver, index int,
) {
	observer.WaitForMove(ctx, st, func(rig.Move) bool {
		moves := observer.AllMoves()
		return len(moves) > index && moves[index].HasEnded()
	})
	ended := observer.AllMoves()[index]
	require.NoError(st, rig.Until(ctx, func() error {
		config := c.Kubectl(ctx, st, "get", "configmap", "ceph-csi-config", "-o", "yaml")
		if !strings.Contains(config, ended.To+":") {
			return fmt.Errorf("the configuration of the driver doesn't have %s", ended.To)
		}
		return nil
	}))
	moves := observer.AllMoves()
	require.False(st, len(moves) > index+1 && moves[index+1].HasEnded(), "the driver has waited for the next move")
	st.Notef("the driver had the new address of mon.%s after %.0fs", ended.Mon, time.Since(ended.Ended).Seconds())
}

// startSnapshotController installs what Rook leaves to the distribution of Kubernetes.
func startSnapshotController(ctx context.Context, st rig.T, c *rig.Cluster) {
	inputs := os.Getenv(csiVariable)
	rig.Need(c.API.Kubectl(ctx, nil, "apply", "--server-side", "-f", filepath.Join(inputs, "snapshot-crds")))(st)
	require.NoError(st, c.API.WaitForCRDs(ctx))
	rig.Need(c.Node.StartProcess("snapshot-controller", nil, filepath.Join(inputs, "snapshot-controller"),
		"--kubeconfig="+c.API.Kubeconfig))(st)
}
