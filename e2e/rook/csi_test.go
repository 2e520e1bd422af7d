package rook_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const (
	rbdDriver        = "rook-ceph.rbd.csi.ceph.com"
	controllerPlugin = "deployment/" + rbdDriver + "-ctrlplugin"
)

//go:embed testdata/pods-on-the-guest.yaml
var podsOnTheGuest []byte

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

func (p *part) importDriver(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	require.NoError(pt, c.Node.ImportImages(ctx, rig.Need(filepath.Glob(filepath.Join(p.Paths.CSI, "*.tar")))(pt)...))
}

// startDriver lets the CSI operator deploy the RBD driver of Rook's manifests. Without a guest, the driver provisions,
// resizes and deletes volumes, but can't mount them.
func (p *part) startDriver(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	p.importDriver(ctx, pt, c)
	for _, args := range [][]string{
		// Each driver costs a pod on the guest.
		{"delete", "driver/rook-ceph.cephfs.csi.ceph.com"},
		{"patch", "driver/" + rbdDriver, "--type=merge", "-p", fmt.Sprintf(driverPatch, node.GuestLabel, c.Node.Name)},
		{"patch", "deployment/ceph-csi-controller-manager", "-p", fmt.Sprintf(csiOperatorPatch, c.Node.Name)},
		{"wait", "--for=create", controllerPlugin, "--timeout=" + process.HangTimeout.String()},
	} {
		rig.Need(c.Node.Kubectl(ctx, nil, append([]string{"-n", rig.CephNamespace}, args...)...))(pt)
	}
	require.NoError(pt, c.WaitForRollout(ctx, rig.CephNamespace, controllerPlugin))
	pt.Notef("%s: the controller plugin of the CSI driver runs", c.ID)
}

// addGuest adds a guest that has the program writer and the images. Pods with a PVC then run there.
func addGuest(ctx context.Context, pt rig.Point, c *rig.Cluster, images ...string) {
	writer := filepath.Join(pt.TempDir(), filepath.Base(writerPath))
	out, err := exec.CommandContext(ctx, "go", "build", "-o", writer, "./writer").CombinedOutput()
	require.NoError(pt, err, "%s", out)
	began := time.Now()
	c.Guest = rig.Need(c.Node.AddGuest(ctx, node.GuestOptions{Images: images, Files: []string{writer}}))(pt)
	go func(guest *node.Guest) {
		if err := guest.AwaitPanic(ctx); err != nil {
			pt.Abort(fmt.Errorf("%s: %w", c.ID, err))
		}
	}(c.Guest)
	rig.Need(c.Node.Kubectl(ctx, podsOnTheGuest, "apply", "-f", "-"))(pt)
	pt.Notef("%s: a guest with Linux %s is Ready after %.0fs", c.ID, rig.Need(c.Guest.Run(ctx, "uname -r"))(pt),
		time.Since(began).Seconds())
}

func (p *part) addGuestWithDriver(ctx context.Context, pt rig.Point, c *rig.Cluster, images ...string) {
	addGuest(ctx, pt, c, append(images, p.nodePluginImages()...)...)
	p.startDriver(ctx, pt, c)
	waitForNodePlugin(ctx, pt, c)
}

func (p *part) nodePluginImages() []string {
	return []string{
		filepath.Join(p.Paths.CSI, "cephcsi.tar"), filepath.Join(p.Paths.CSI, "csi-node-driver-registrar.tar"),
	}
}

func waitForNodePlugin(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	// The pod of the node plugin is Ready long before the plugin answers.
	require.NoError(pt, rig.Until(ctx, func() error {
		var csiNode storagev1.CSINode
		if err := c.Node.Client.Get(ctx, client.ObjectKey{Name: c.Guest.Name}, &csiNode); err != nil {
			return err
		}
		if len(csiNode.Spec.Drivers) == 0 {
			return errors.New("the node plugin hasn't registered with the kubelet of the guest")
		}
		return nil
	}))
	pt.Notef("%s: the node plugin runs on the guest", c.ID)
}

// waitForDetach waits until no volume is attached. The kernel has then written all data, and dropped its caches.
func waitForDetach(ctx context.Context, pt rig.Point, c *rig.Cluster) {
	require.NoError(pt, rig.Until(ctx, func() error {
		var attachments storagev1.VolumeAttachmentList
		err := c.Node.Client.List(ctx, &attachments)
		if err == nil && len(attachments.Items) > 0 {
			err = fmt.Errorf("%s still has a VolumeAttachment: %v", c.ID, &attachments.Items[0].Status)
		}
		return err
	}))
}
