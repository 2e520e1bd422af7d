package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/labels"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
)

// toolMarks returns the labels and annotations with which Flux and Argo CD claim an object for a site.
func toolMarks(site string) (inLabels, inAnnotations map[string]string) {
	return map[string]string{
		"kustomize.toolkit.fluxcd.io/name": site, "kustomize.toolkit.fluxcd.io/namespace": site,
		"helm.toolkit.fluxcd.io/name": site, "helm.toolkit.fluxcd.io/namespace": site,
		"argocd.argoproj.io/instance": site,
	}, map[string]string{
		"argocd.argoproj.io/tracking-id": site + ":/PersistentVolumeClaim:shop/a",
	}
}

func (s *site) adoptWithTools(name string) {
	s.t.Helper()
	inLabels, inAnnotations := toolMarks(s.name)
	s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		claim.Labels = labels.Merge(claim.Labels, inLabels)
		claim.Annotations = labels.Merge(claim.Annotations, inAnnotations)
	})
}

func TestOwnershipMarksStayInTheirCluster(t *testing.T) {
	instructions := map[string]string{
		"argocd.argoproj.io/sync-options": "Prune=false", "kustomize.toolkit.fluxcd.io/prune": "disabled",
		"helm.sh/resource-policy": "keep", "meta.helm.sh/release-name": "shop",
	}
	for name, keep := range map[string]func(*world) func(){
		"the agent": func(w *world) func() { return w.startAgents().settle },
		"protect":   func(w *world) func() { return func() { w.command().must(runProtect) } },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a")
				w.east.editClaim("a", func(c *corev1.PersistentVolumeClaim) { c.Annotations = instructions })
				w.east.adoptWithTools("a")
				w.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Labels, _ = toolMarks("east") })
				update := keep(w)
				update()
				standby := get(w.west, claimNamed("a"))
				require.Equal(t, map[string]string{"app": "a"}, standby.Labels)
				require.Equal(t, instructions, standby.Annotations)
				require.Empty(t, get(w.west, volumeNamed("a")).Labels)

				w.west.adoptWithTools("a")
				w.east.label("a", "tier", "gold")
				update()
				w.command().must(toWest)
				w.command().must(toEast)
				for _, s := range []*site{w.east, w.west} {
					claim := get(s, claimNamed("a"))
					inLabels, inAnnotations := toolMarks(s.name)
					require.EqualValues(t, labels.Merge(inLabels, labels.Set{"app": "a", "tier": "gold"}), claim.Labels)
					require.EqualValues(t, labels.Merge(inAnnotations, instructions), claim.Annotations)
				}
			})
		})
	}
}

func TestImmediateBindingIsOnlyAWarningForPVCsFromGit(t *testing.T) {
	const warning = "StorageClass block in west: warning: without volumeBindingMode: WaitForFirstConsumer"
	for name, c := range map[string]struct{ isFromGit, waits, warns bool }{
		"a PVC from Git":       {true, false, true},
		"WaitForFirstConsumer": {true, true, false},
		"another PVC":          {false, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a")
				if c.isFromGit {
					w.east.adoptWithTools("a")
				}
				if c.waits {
					w.west.editClass(func(class *storagev1.StorageClass) {
						class.VolumeBindingMode = new(storagev1.VolumeBindingWaitForFirstConsumer)
					})
				}
				check := require.NotContains
				if c.warns {
					check = require.Contains
				}
				check(t, w.command().must(runProtect), warning)
				check(t, encode(w.statuses().Notes), warning)
			})
		})
	}
}

// The tool would create the PVC again, and the application would start on an empty volume.
func TestStandbyOfAPVCFromGitIsNotRetired(t *testing.T) {
	for name, retire := range map[string]func(*world){
		"by the agent":          func(w *world) { w.startAgents().settle() },
		"by protect":            func(w *world) { w.command().must(runProtect) },
		"by a planned failover": func(w *world) { w.command().withReleased(failover.LeaveReleased).must(toWest) },
		"by a forced failover":  func(w *world) { w.command().must(forceWest) },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a", "b", "of-east", "scaled-down").east.adoptWithTools("of-east")
				w.command().must(runProtect)
				w.west.adoptWithTools("a")
				w.east.deleteClaim("a")
				w.east.deleteClaim("of-east")
				w.east.deleteClaim("scaled-down")
				time.Sleep(2 * retirementDelay)
				retire(w)
				for _, name := range []string{"a", "of-east"} {
					require.Equal(t, volumeNamed(name).Name, get(w.west, claimNamed(name)).Spec.VolumeName)
				}
				w.west.requireRetired("scaled-down")
			})
		})
	}
}

func TestToolOfThePeerAdoptsTheStandbyAndKeepsItsMarks(t *testing.T) {
	w := withAPIServerInWest(t)
	run := func(do action) {
		c := w.command()
		c.Interval = 100 * time.Millisecond
		c.must(do)
	}
	w.withVolumes("a").east.adoptWithTools("a")
	run(runProtect)
	standby := get(w.west, claimNamed("a"))
	require.Equal(t, map[string]string{"app": "a"}, standby.Labels)
	require.Empty(t, standby.Annotations)

	// Without force, the apply fails if we own one of its fields with another value.
	inLabels, inAnnotations := toolMarks("west")
	manifest := corev1ac.PersistentVolumeClaim("a", "shop").WithLabels(inLabels).WithAnnotations(inAnnotations)
	require.NoError(t, w.west.admin.Apply(t.Context(), manifest, client.FieldOwner("kustomize-controller")))
	w.east.label("a", "tier", "gold")
	run(toWest)
	adopted := get(w.west, claimNamed("a"))
	require.Equal(t, standby.UID, adopted.UID)
	require.EqualValues(t, labels.Merge(inLabels, labels.Set{"app": "a", "tier": "gold"}), adopted.Labels)
	require.Equal(t, inAnnotations, adopted.Annotations)
}
