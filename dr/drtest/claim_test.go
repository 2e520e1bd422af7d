package drtest

import (
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
)

var helmAnnotations = map[string]string{"meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "shop"}

// fromChart makes a PVC look as if Helm had created it, a backup tool had filled it, and Kubernetes had bound it.
func fromChart(claim *corev1.PersistentVolumeClaim) {
	claim.Annotations = map[string]string{
		"pv.kubernetes.io/bind-completed": "yes", "volume.kubernetes.io/selected-node": "east-1",
		"volume.beta.kubernetes.io/storage-provisioner": "east.rbd.csi.ceph.com",
	}
	maps.Copy(claim.Annotations, helmAnnotations)
	claim.Spec.DataSourceRef = &corev1.TypedObjectReference{
		APIGroup: new("volsync.backube"), Kind: "ReplicationDestination", Name: "restore",
	}
}

func TestPVCInThePeerIsThatOfTheApplication(t *testing.T) {
	for loss, lose := range map[string]func(*world){
		"nothing is deleted":         func(*world) {},
		"both PVCs are deleted":      func(w *world) { w.east.deleteClaim("a"); w.west.deleteClaim("a") },
		"west's objects are deleted": func(w *world) { w.west.remove(claimNamed("a"), volumeNamed("a")) },
	} {
		for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
			t.Run(loss+", "+kind, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					w.withVolumes("a").east.editClaim("a", fromChart)
					want := get(w.east, claimNamed("a")).Spec
					w.command().must(runProtect)
					lose(w)
					w.command().withReleased(failover.MoveReleased).must(do)
					claim := get(w.west, claimNamed("a"))
					require.Equal(t, helmAnnotations, claim.Annotations)
					require.JSONEq(t, encode(want), encode(claim.Spec))
				})
			})
		}
	}
}

func TestAnnotationThatIsAddedLaterReachesThePeer(t *testing.T) {
	for name, do := range map[string]action{"protect": runProtect, "failover": toWest} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").east.editClaim("a", fromChart)
				require.Contains(t, encode(w.command().status()["a"].Warnings), "Helm may not recognize it")
				w.command().must(do)
				require.Equal(t, helmAnnotations, get(w.west, claimNamed("a")).Annotations)
			})
		})
	}
}

func TestAnnotationThatChangesReachesThePeer(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		const key = "meta.helm.sh/release-name"
		w.withVolumes("a").east.editClaim("a", fromChart)
		w.command().must(runProtect)
		w.east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Annotations[key] = "renamed" })
		w.command().must(runProtect)
		require.Equal(t, "renamed", get(w.west, claimNamed("a")).Annotations[key])
	})
}

func TestPVCThatWouldBeOverwrittenInThePeerIsRefused(t *testing.T) {
	for key, c := range map[string]struct{ value, want string }{
		"helm.sh/hook":                      {"pre-install", "would replace the PVC"},
		"cdi.kubevirt.io/storage.pod.phase": {"Running", "still importing"},
	} {
		t.Run(key, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
					claim.Annotations = map[string]string{key: c.value}
				})
				require.ErrorContains(t, runProtect(w.command("a")), c.want)
			})
		})
	}
}

func TestStatefulSetThatHasShrunkAndGrownGetsItsNewVolume(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("db-2").east.deleteClaim("db-2")
		w.east.provision("db-2", "second")
		want := w.east.write("second", "new")
		w.command("db-2").must(runProtect)
		w.command("db-2").must(toWest)
		require.True(t, w.east.isMountable("db-2"), "its predecessor stays")
		require.Equal(t, volumeNamed("second").Name, get(w.west, claimNamed("db-2")).Spec.VolumeName)
		requireData(t, want, w.west.read("second"), "the new volume")
	})
}

func TestPVCThatWaitsInThePeerGetsTheVolume(t *testing.T) {
	deploy := func(w *world) {
		claim := claimNamed("a")
		claim.UID, claim.Labels = "waiting", map[string]string{"app": "a"}
		w.west.add(claim)
	}
	redeploy := func(w *world) {
		w.command().must(runProtect)
		w.west.deleteClaim("a")
		deploy(w)
	}
	for name, c := range map[string]struct {
		prepare func(*world)
		actions []action
	}{
		"before protect":            {deploy, []action{runProtect, toWest}},
		"before a planned failover": {redeploy, []action{toWest}},
		"before a forced failover":  {redeploy, []action{forceWest}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withVolumes("a"))
				for _, do := range c.actions {
					w.command().must(do)
				}
				require.EqualValues(t, "waiting", get(w.west, claimNamed("a")).UID)
				w.west.requireUsable("a", w.east.read("a"))
			})
		})
	}
}

func TestPVCThatStopsWaitingDuringProtectIsNoSuccess(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").west.add(claimNamed("a"))
		c := w.command()
		c.afterWrite = sync.OnceFunc(func() {
			w.west.editClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeName = "empty" })
		})
		require.ErrorContains(t, runProtect(c), "shadows the mirrored volume")
	})
}

func TestPVCThatWasRenamedInOneCluster(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		renamed := get(w.withProtected("a").east, claimNamed("a"))
		w.east.remove(claimNamed("a"))
		renamed.Name, renamed.ResourceVersion = "renamed", ""
		w.east.add(renamed)
		w.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.Name = "renamed" })
		const refusal = "its PVC in west is shop/a"
		require.ErrorContains(t, runProtect(w.command()), refusal)
		require.ErrorContains(t, toWest(w.command()), refusal)
		require.Contains(t, encode(w.command().status()["renamed"].Problems), refusal)

		w.west.remove(claimNamed("a"))
		w.command().must(toWest)
		require.Equal(t, pvc.ReferenceTo(renamed), get(w.west, volumeNamed("a")).Spec.ClaimRef)
		require.Equal(t, volumeNamed("a").Name, get(w.west, claimNamed("renamed")).Spec.VolumeName)
	})
}

func TestVolumeThatIsLeftBehindWaitsForItsNextPVC(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command().everywhere()
		// helm uninstall returns before its PVCs are gone.
		c.Confirm = func(string) error { w.east.remove(claimNamed("a")); return nil }
		c.must(toWest)
		require.Equal(t, pvc.ReferenceTo(claimNamed("a")), get(w.east, volumeNamed("a")).Spec.ClaimRef)
	})
}

func TestPVCWithAnOwner(t *testing.T) {
	for name, c := range map[string]struct {
		kind, owner, refusal, warning string
		annotations                   map[string]string
	}{
		"an ephemeral volume":        {kind: "Pod", owner: "data", refusal: "ephemeral volume of pod data"},
		"the PVC of a populator":     {kind: "PersistentVolumeClaim", owner: "disk", refusal: "temporary PVC"},
		"a StatefulSet":              {kind: "StatefulSet", owner: "db"},
		"a pod that is scaled down":  {kind: "Pod", owner: "db-0"},
		"the operator of a database": {kind: "Cluster", owner: "db", warning: "belongs to Cluster db"},
		"the disk of a virtual machine": {
			kind: "DataVolume", owner: "disk",
			annotations: map[string]string{"cdi.kubevirt.io/storage.populatedFor": "disk"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("data-db-0").east.editClaim("data-db-0", func(claim *corev1.PersistentVolumeClaim) {
					owner := metav1.OwnerReference{Kind: c.kind, Name: c.owner, Controller: new(true)}
					claim.OwnerReferences = []metav1.OwnerReference{owner}
				})
				run := w.command("data-db-0")
				if c.refusal != "" {
					require.ErrorContains(t, runProtect(run), c.refusal)
					return
				}
				output := run.must(runProtect)
				require.Contains(t, output, c.warning)
				require.Equal(t, c.warning != "", len(w.command().status()["data-db-0"].Warnings) > 0)
				claim := get(w.west, claimNamed("data-db-0"))
				require.Empty(t, claim.OwnerReferences, "the garbage collector would delete it")
				require.Equal(t, c.annotations, claim.Annotations)
			})
		})
	}
}

// withAPIServerInWest returns a world with the model of Ceph, in which west has a real API server.
func withAPIServerInWest(t *testing.T) *world {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts an API server")
	}
	m := startModel(t, false)
	w := newWorld(t, m.east, m.west, m)
	w.west.startAPIServer()
	return w
}

// startAPIServer replaces the fake client of a new site with a real API server, and returns its admin's configuration.
func (s *site) startAPIServer() *rest.Config {
	s.t.Helper()
	environment, err := controlplane.NewEnvironment(s.t.Context())
	require.NoError(s.t, err)
	config, err := environment.Start()
	require.NoError(s.t, err)
	s.t.Cleanup(func() { require.NoError(s.t, environment.Stop()) })
	s.admin, err = client.NewWithWatch(config, client.Options{})
	require.NoError(s.t, err)
	s.addRook()
	s.add(&corev1.Namespace{Name: "shop"})
	return config
}

func TestAPIServerOfThePeerAcceptsTheManifest(t *testing.T) {
	w := withAPIServerInWest(t)
	apply := func(label, size string) error {
		manifest := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(`{apiVersion: v1, kind: PersistentVolumeClaim,
  metadata: {name: a, namespace: shop, labels: {app: `+label+`}},
  spec: {accessModes: [ReadWriteOnce], storageClassName: block, resources: {requests: {storage: `+size+`}},
    dataSourceRef: {apiGroup: volsync.backube, kind: ReplicationDestination, name: restore}}}`), manifest))
		return w.west.admin.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(manifest),
			client.FieldOwner("helm"))
	}
	run := func(do action) {
		c := w.command()
		c.Interval = 100 * time.Millisecond
		c.must(do)
	}

	w.withVolumes("a").east.editClaim("a", fromChart)
	run(runProtect)
	// No controller runs here, and only a bound PVC can grow.
	claim := get(w.west, claimNamed("a"))
	claim.Status.Phase = corev1.ClaimBound
	require.NoError(t, w.west.admin.Status().Update(t.Context(), claim))
	require.NoError(t, apply("a", "1Gi"), "the same manifest")
	require.NoError(t, apply("b", "1Gi"), "a later version of the chart")

	w.east.resize("a", "2Gi", "2Gi")
	run(toWest)
	require.Equal(t, "2Gi of 2Gi", w.west.sizes("a"))
	require.NoError(t, apply("c", "3Gi"), "a larger size in Git")
	require.Equal(t, volumeNamed("a").Name, get(w.west, claimNamed("a")).Spec.VolumeName)
}
