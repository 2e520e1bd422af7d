package proof_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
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

// startDriver lets the CSI operator deploy the RBD driver of Rook's manifests. Without a guest, the driver provisions,
// resizes and deletes volumes, but can't mount them.
func (p *proof) startDriver(ctx context.Context, pt point, c *cluster) {
	require.NoError(pt, c.node.ImportImages(ctx, need(filepath.Glob(filepath.Join(p.paths.csi, "*.tar")))(pt)...))
	for _, args := range [][]string{
		// Each driver costs a pod on the guest.
		{"delete", "driver/rook-ceph.cephfs.csi.ceph.com"},
		{"patch", "driver/" + rbdDriver, "--type=merge", "-p", fmt.Sprintf(driverPatch, node.GuestLabel, c.node.Name)},
		{"patch", "deployment/ceph-csi-controller-manager", "-p", fmt.Sprintf(csiOperatorPatch, c.node.Name)},
		{"wait", "--for=create", controllerPlugin, "--timeout=" + process.HangTimeout.String()},
	} {
		need(c.node.Kubectl(ctx, nil, append([]string{"-n", cephNamespace}, args...)...))(pt)
	}
	require.NoError(pt, c.waitForRollout(ctx, cephNamespace, controllerPlugin))
	pt.logf("%s: the controller plugin of the CSI driver runs", c.id)
}

// addGuest adds a guest that has the program writer and the images. Pods with a PVC then run there.
func (c *cluster) addGuest(ctx context.Context, pt point, images ...string) {
	writer := filepath.Join(pt.TempDir(), filepath.Base(writerPath))
	out, err := exec.CommandContext(ctx, "go", "build", "-o", writer, "./writer").CombinedOutput()
	require.NoError(pt, err, "%s", out)
	began := time.Now()
	c.guest = need(c.node.AddGuest(ctx, node.GuestOptions{Images: images, Files: []string{writer}}))(pt)
	need(c.node.Kubectl(ctx, podsOnTheGuest, "apply", "-f", "-"))(pt)
	pt.logf("%s: a guest with Linux %s is Ready after %.0fs", c.id, need(c.guest.Run(ctx, "uname -r"))(pt),
		time.Since(began).Seconds())
}

func (p *proof) addGuestWithDriver(ctx context.Context, pt point, c *cluster, images ...string) {
	c.addGuest(ctx, pt, append(images, filepath.Join(p.paths.csi, "cephcsi.tar"),
		filepath.Join(p.paths.csi, "csi-node-driver-registrar.tar"))...)
	p.startDriver(ctx, pt, c)
	// The pod of the node plugin is Ready long before the plugin answers.
	require.NoError(pt, until(ctx, func() error {
		var csiNode storagev1.CSINode
		if err := c.node.Client.Get(ctx, client.ObjectKey{Name: c.guest.Name}, &csiNode); err != nil {
			return err
		}
		if len(csiNode.Spec.Drivers) == 0 {
			return errors.New("the node plugin hasn't registered with the kubelet of the guest")
		}
		return nil
	}))
	pt.logf("%s: the node plugin runs on the guest", c.id)
}

const requestedClaim = `---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %s}
spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: %dMi}}}
`

// requestClaims creates small PVCs with the StorageClass of the tutorial.
func (c *cluster) requestClaims(ctx context.Context, pt point, names ...string) {
	var manifest []byte
	for _, name := range names {
		manifest = fmt.Appendf(manifest, requestedClaim, name, imageSize)
	}
	need(c.node.Kubectl(ctx, manifest, "create", "-f", "-"))(pt)
}

// volumeOf is volumeIn for the default namespace.
func (c *cluster) volumeOf(ctx context.Context, pt point, name string) disk {
	return c.volumeIn(ctx, pt, "default", name)
}

// volumeIn waits until a PVC is bound, and returns its image.
func (c *cluster) volumeIn(ctx context.Context, pt point, namespace, name string) disk {
	var claim corev1.PersistentVolumeClaim
	require.NoError(pt, until(ctx, func() error {
		err := c.node.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &claim)
		if err == nil && claim.Status.Phase != corev1.ClaimBound {
			err = fmt.Errorf("PVC %s in %s is %s", name, c.id, claim.Status.Phase)
		}
		return err
	}))
	var pv corev1.PersistentVolume
	require.NoError(pt, c.node.Client.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &pv))
	attributes := pv.Spec.CSI.VolumeAttributes
	return disk{pool: attributes["pool"], image: attributes["imageName"]}
}

// waitForDetach waits until no volume is attached. The kernel has then written all data, and dropped its caches.
func (c *cluster) waitForDetach(ctx context.Context, pt point) {
	require.NoError(pt, until(ctx, func() error {
		var attachments storagev1.VolumeAttachmentList
		err := c.node.Client.List(ctx, &attachments)
		if err == nil && len(attachments.Items) > 0 {
			err = fmt.Errorf("%s still has a VolumeAttachment: %v", c.id, &attachments.Items[0].Status)
		}
		return err
	}))
}
