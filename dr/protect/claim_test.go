package protect_test

import (
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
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
	for loss, lose := range map[string]func(*drtest.World){
		"nothing is deleted":    func(*drtest.World) {},
		"both PVCs are deleted": func(w *drtest.World) { w.East.DeleteClaim("a"); w.West.DeleteClaim("a") },
		"west's objects are deleted": func(w *drtest.World) {
			w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		},
	} {
		for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
			t.Run(loss+", "+kind, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					w.WithVolumes("a").East.EditClaim("a", fromChart)
					want := drtest.Get(w.East, drtest.ClaimNamed("a")).Spec
					w.Command().Must(drtest.RunProtect)
					lose(w)
					w.Command().WithReleased(failover.MoveReleased).Must(do)
					claim := drtest.Get(w.West, drtest.ClaimNamed("a"))
					require.Equal(t, helmAnnotations, claim.Annotations)
					require.JSONEq(t, drtest.Encode(want), drtest.Encode(claim.Spec))
				})
			})
		}
	}
}

func TestAnnotationThatIsAddedLaterReachesThePeer(t *testing.T) {
	for name, do := range map[string]drtest.Action{"protect": drtest.RunProtect, "failover": drtest.ToWest} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").East.EditClaim("a", fromChart)
				require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), "Helm may not recognize it")
				w.Command().Must(do)
				require.Equal(t, helmAnnotations, drtest.Get(w.West, drtest.ClaimNamed("a")).Annotations)
			})
		})
	}
}

func TestAnnotationThatChangesReachesThePeer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		const key = "meta.helm.sh/release-name"
		w.WithVolumes("a").East.EditClaim("a", fromChart)
		w.Command().Must(drtest.RunProtect)
		w.East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Annotations[key] = "renamed" })
		w.Command().Must(drtest.RunProtect)
		require.Equal(t, "renamed", drtest.Get(w.West, drtest.ClaimNamed("a")).Annotations[key])
	})
}

func TestPVCThatWouldBeOverwrittenInThePeerIsRefused(t *testing.T) {
	for key, c := range map[string]struct{ value, want string }{
		"helm.sh/hook":                      {"pre-install", "would replace the PVC"},
		"cdi.kubevirt.io/storage.pod.phase": {"Running", "still importing"},
	} {
		t.Run(key, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a").East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
					claim.Annotations = map[string]string{key: c.value}
				})
				require.ErrorContains(t, drtest.RunProtect(w.Command("a")), c.want)
			})
		})
	}
}

func TestStatefulSetThatHasShrunkAndGrownGetsItsNewVolume(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("db-2").East.DeleteClaim("db-2")
		w.East.Provision("db-2", "second")
		want := w.East.Write("second", "new")
		w.Command("db-2").Must(drtest.RunProtect)
		w.Command("db-2").Must(drtest.ToWest)
		require.True(t, w.East.IsMountable("db-2"), "its predecessor stays")
		require.Equal(t, drtest.VolumeNamed("second").Name,
			drtest.Get(w.West, drtest.ClaimNamed("db-2")).Spec.VolumeName)
		drtest.RequireData(t, want, w.West.Read("second"), "the new volume")
	})
}

func TestPVCThatWaitsInThePeerGetsTheVolume(t *testing.T) {
	deploy := func(w *drtest.World) {
		claim := drtest.ClaimNamed("a")
		claim.UID, claim.Labels = "waiting", map[string]string{"app": "a"}
		w.West.Add(claim)
	}
	redeploy := func(w *drtest.World) {
		w.Command().Must(drtest.RunProtect)
		w.West.DeleteClaim("a")
		deploy(w)
	}
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		actions []drtest.Action
	}{
		"before protect":            {deploy, []drtest.Action{drtest.RunProtect, drtest.ToWest}},
		"before a planned failover": {redeploy, []drtest.Action{drtest.ToWest}},
		"before a forced failover":  {redeploy, []drtest.Action{drtest.ForceWest}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithVolumes("a"))
				for _, do := range c.actions {
					w.Command().Must(do)
				}
				require.EqualValues(t, "waiting", drtest.Get(w.West, drtest.ClaimNamed("a")).UID)
				w.West.RequireUsable("a", w.East.Read("a"))
			})
		})
	}
}

func TestPVCThatStopsWaitingDuringProtectIsNoSuccess(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").West.Add(drtest.ClaimNamed("a"))
		c := w.Command()
		c.AfterWrite = sync.OnceFunc(func() {
			w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeName = "empty" })
		})
		require.ErrorContains(t, drtest.RunProtect(c), "shadows the mirrored volume")
	})
}

func TestPVCThatWasRenamedInOneCluster(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		renamed := drtest.Get(w.WithProtected("a").East, drtest.ClaimNamed("a"))
		w.East.Remove(drtest.ClaimNamed("a"))
		renamed.Name, renamed.ResourceVersion = "renamed", ""
		w.East.Add(renamed)
		w.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.Name = "renamed" })
		const refusal = "its PVC in west is shop/a"
		require.ErrorContains(t, drtest.RunProtect(w.Command()), refusal)
		require.ErrorContains(t, drtest.ToWest(w.Command()), refusal)
		require.Contains(t, drtest.Encode(w.Command().Status()["renamed"].Problems), refusal)

		w.West.Remove(drtest.ClaimNamed("a"))
		w.Command().Must(drtest.ToWest)
		require.Equal(t, pvc.ReferenceTo(renamed), drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.ClaimRef)
		require.Equal(t, drtest.VolumeNamed("a").Name, drtest.Get(w.West, drtest.ClaimNamed("renamed")).Spec.VolumeName)
	})
}

func TestVolumeThatIsLeftBehindWaitsForItsNextPVC(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command().Everywhere()
		// helm uninstall returns before its PVCs are gone.
		c.Confirm = func(string) error { w.East.Remove(drtest.ClaimNamed("a")); return nil }
		c.Must(drtest.ToWest)
		require.Equal(t, pvc.ReferenceTo(drtest.ClaimNamed("a")),
			drtest.Get(w.East, drtest.VolumeNamed("a")).Spec.ClaimRef)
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
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("data-db-0").East.EditClaim("data-db-0", func(claim *corev1.PersistentVolumeClaim) {
					owner := metav1.OwnerReference{Kind: c.kind, Name: c.owner, Controller: new(true)}
					claim.OwnerReferences = []metav1.OwnerReference{owner}
				})
				run := w.Command("data-db-0")
				if c.refusal != "" {
					require.ErrorContains(t, drtest.RunProtect(run), c.refusal)
					return
				}
				output := run.Must(drtest.RunProtect)
				require.Contains(t, output, c.warning)
				require.Equal(t, c.warning != "", len(w.Command().Status()["data-db-0"].Warnings) > 0)
				claim := drtest.Get(w.West, drtest.ClaimNamed("data-db-0"))
				require.Empty(t, claim.OwnerReferences, "the garbage collector would delete it")
				require.Equal(t, c.annotations, claim.Annotations)
			})
		})
	}
}

// withAPIServerInWest returns a world with the model of Ceph, in which west has a real API server.
func withAPIServerInWest(t *testing.T) *drtest.World {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts an API server")
	}
	w := drtest.StartModel(t)
	w.West.StartAPIServer()
	return w
}

func TestAPIServerOfThePeerAcceptsTheManifest(t *testing.T) {
	w := withAPIServerInWest(t)
	apply := func(label, size string) error {
		manifest := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(`{apiVersion: v1, kind: PersistentVolumeClaim,
  metadata: {name: a, namespace: shop, labels: {app: `+label+`}},
  spec: {accessModes: [ReadWriteOnce], storageClassName: block, resources: {requests: {storage: `+size+`}},
    dataSourceRef: {apiGroup: volsync.backube, kind: ReplicationDestination, name: restore}}}`), manifest))
		return w.West.Admin.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(manifest),
			client.FieldOwner("helm"))
	}
	run := func(do drtest.Action) {
		c := w.Command()
		c.Interval = 100 * time.Millisecond
		c.Must(do)
	}

	w.WithVolumes("a").East.EditClaim("a", fromChart)
	run(drtest.RunProtect)
	// No controller runs here, and only a bound PVC can grow.
	claim := drtest.Get(w.West, drtest.ClaimNamed("a"))
	claim.Status.Phase = corev1.ClaimBound
	require.NoError(t, w.West.Admin.Status().Update(t.Context(), claim))
	require.NoError(t, apply("a", "1Gi"), "the same manifest")
	require.NoError(t, apply("b", "1Gi"), "a later version of the chart")

	w.East.Resize("a", "2Gi", "2Gi")
	run(drtest.ToWest)
	require.Equal(t, "2Gi of 2Gi", w.West.Sizes("a"))
	require.NoError(t, apply("c", "3Gi"), "a larger size in Git")
	require.Equal(t, drtest.VolumeNamed("a").Name, drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName)
}
