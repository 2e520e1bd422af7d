//go:build linux

package disaster

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pluginsites"
)

// demoVolumeSize is in bytes. Over the slow link, a transfer of all of it would take more than a minute.
const demoVolumeSize = 16 << 20

// demo is a Sites that can be used from a shell.
type demo struct {
	*pluginsites.Sites

	// dir has the programs and the kubeconfig, and the file "environment", which makes a shell use them.
	dir string
}

// startDemo returns two sites with volume agents, of which east has the empty PVC shop/data.
func startDemo(t testing.TB) *demo {
	t.Helper()
	d := &demo{Sites: pluginsites.Start(t, plainceph.Start)}
	d.dir = filepath.Dir(d.Kubeconfig)
	d.AllowsFailures.Store(true)
	for _, s := range []*drtest.Site{d.East, d.West} {
		s.MapOptions, s.Capacity = "krbd:notrim,noshare", fmt.Sprint(demoVolumeSize>>20, "Mi")
		s.EditClass(func(class *storagev1.StorageClass) {
			class.UID, class.VolumeBindingMode = "", new(storagev1.VolumeBindingWaitForFirstConsumer)
			class.Parameters["imageFeatures"], class.Parameters["mapOptions"] = drtest.ImageFeatures, s.MapOptions
		})
		// The documentation reaches the toolbox through its Deployment.
		s.Apply(fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s, namespace: rook-%s},
  spec: {selector: {matchLabels: {app: %[1]s}},
    template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: toolbox, image: ceph}]}}}}`,
			toolbox.App, s.Name))
		go wait.UntilWithContext(t.Context(), func(ctx context.Context) { bindVolumes(ctx, s) }, 200*time.Millisecond)
	}
	d.writeFiles()
	d.provision("data")
	d.startAgent(d.East, d.Toolboxes[0], d.Toolboxes[1])
	d.startAgent(d.West, d.Toolboxes[1], d.Toolboxes[0])
	return d
}

// provision creates a PVC in east, and tells the site command about it.
func (d *demo) provision(name string) {
	d.T.Helper()
	d.East.Provision(name, name, fmt.Sprintf("--size=%dM", demoVolumeSize>>20), "--object-size=256K")
	require.NoError(d.T, os.WriteFile(filepath.Join(d.dir, "pvcs", name), []byte(drtest.ImageOf(name)), 0o600))
}

// provisionOnRequest does the work of site add-pvc until the demo ends.
func (d *demo) provisionOnRequest() {
	wait.UntilWithContext(d.T.Context(), func(context.Context) {
		paths, _ := filepath.Glob(filepath.Join(d.dir, "pvcs", "*"))
		for _, path := range paths {
			switch info, err := os.Stat(path); {
			case err != nil || info.Size() > 0:
			case d.East.Has(drtest.ClaimNamed(info.Name())):
				require.NoError(d.T, os.Remove(path))
			default:
				d.provision(info.Name())
			}
		}
	}, time.Second)
}

// bindVolumes does what Kubernetes' controllers do with a PVC that names its PersistentVolume, and lets deleted objects
// go. It ignores errors, because it runs again soon.
func bindVolumes(ctx context.Context, s *drtest.Site) {
	claims, volumes := &corev1.PersistentVolumeClaimList{}, &corev1.PersistentVolumeList{}
	_, _ = s.Admin.List(ctx, claims), s.Admin.List(ctx, volumes)
	release := func(object client.Object) {
		if object.GetDeletionTimestamp() != nil {
			object.SetFinalizers(nil)
			_ = s.Admin.Update(ctx, object)
		}
	}
	for _, pv := range volumes.Items {
		release(&pv)
	}
	for _, claim := range claims.Items {
		release(&claim)
		pv := &corev1.PersistentVolume{}
		if claim.Status.Phase == corev1.ClaimBound ||
			s.Admin.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, pv) != nil || pv.Spec.ClaimRef == nil {
			continue
		}
		pv.Spec.ClaimRef.UID = claim.UID
		err := s.Admin.Update(ctx, pv)
		pv.Status.Phase = corev1.VolumeBound
		if err == nil && s.Admin.Status().Update(ctx, pv) == nil {
			claim.Status = corev1.PersistentVolumeClaimStatus{
				Phase: corev1.ClaimBound, Capacity: pv.Spec.Capacity, AccessModes: pv.Spec.AccessModes,
			}
			_ = s.Admin.Status().Update(ctx, &claim)
		}
	}
}

// writeFiles fills the directory with what testdata/demo/site and a shell need.
func (d *demo) writeFiles() {
	d.T.Helper()
	write := func(name, text string) {
		require.NoError(d.T, os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o700))
	}
	require.NoError(d.T, os.CopyFS(d.dir, os.DirFS("testdata/demo")))
	require.NoError(d.T, os.Symlink(*demoProgram, filepath.Join(d.dir, "kubectl-rook_clusterset")))
	kubectl, err := assets.Program(d.T.Context(), "kubectl")
	require.NoError(d.T, err)
	require.NoError(d.T, os.Symlink(kubectl, filepath.Join(d.dir, "kubectl")))
	write("environment", fmt.Sprintf(
		"export PATH=%[1]q:$PATH:/usr/sbin KUBECONFIG=%[1]q/kubeconfig KUBECACHEDIR=%[1]q/cache\n", d.dir))
	require.NoError(d.T, os.Mkdir(filepath.Join(d.dir, "pvcs"), 0o700))
	for i, s := range []*drtest.Site{d.East, d.West} {
		write(s.Name+".pid", d.Toolboxes[i].PID())
		write(s.Name+".toolbox", strings.Join(d.Toolboxes[i].Shell(), "\n"))
	}
	config, err := os.ReadFile(d.Kubeconfig)
	require.NoError(d.T, err)
	write("kubeconfig.with-east", string(config))
	d.RefuseConnectionsToEast(filepath.Join(d.dir, "kubeconfig.without-east"))
}
