package protect_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestVolumeInThePeerIsAnOrdinaryOneOfItsDriver(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		// These say how to store new data. The driver would take the copy for an encrypted one.
		w.West.EditClass(func(class *storagev1.StorageClass) {
			class.Parameters["encrypted"], class.Parameters["mapOptions"] = "true", "krbd:notrim"
		})
		pv := drtest.Get(w.WithProtected("a").West, drtest.VolumeNamed("a"))
		provisioner := &corev1.SecretReference{Name: "provisioner-of-west", Namespace: "rook-west"}
		require.Equal(t, &corev1.CSIPersistentVolumeSource{
			Driver: "west.rbd.csi.ceph.com", FSType: "xfs",
			VolumeHandle: "0001-0009-rook-west-0000000000000002-" + drtest.UUIDOf("a"),
			VolumeAttributes: map[string]string{
				"clusterID": "rook-west", "pool": "pool", "journalPool": "pool", "imageName": drtest.ImageOf("a"),
				"imageFeatures": drtest.ImageFeatures, "mapOptions": "krbd:notrim",
			},
			NodeStageSecretRef:        &corev1.SecretReference{Name: "node-of-west", Namespace: "rook-west"},
			ControllerExpandSecretRef: provisioner, ControllerPublishSecretRef: provisioner,
			NodeExpandSecretRef: provisioner, NodePublishSecretRef: provisioner,
		}, pv.Spec.CSI)
		require.Subset(t, pv.Annotations, map[string]string{
			"pv.kubernetes.io/provisioned-by":                       "west.rbd.csi.ceph.com",
			"volume.kubernetes.io/provisioner-deletion-secret-name": "provisioner-of-west",
		})
		require.Equal(t, corev1.PersistentVolumeReclaimRetain, pv.Spec.PersistentVolumeReclaimPolicy)
		require.Equal(t, drtest.RecordsOf("a"), w.West.Records("a"))
	})
}

func TestUnknownHandleGivesAStaticVolume(t *testing.T) {
	for name, change := range map[string]func(*corev1.CSIPersistentVolumeSource){
		"a later format": func(csi *corev1.CSIPersistentVolumeSource) {
			csi.VolumeHandle = "0002" + csi.VolumeHandle[4:]
		},
		"a wrong length": func(csi *corev1.CSIPersistentVolumeSource) {
			csi.VolumeHandle = strings.Replace(csi.VolumeHandle, "0009", "0008", 1)
		},
		"the UUID of another image": func(csi *corev1.CSIPersistentVolumeSource) {
			csi.VolumeHandle = strings.Replace(csi.VolumeHandle, drtest.UUIDOf("a"), drtest.UUIDOf("b"), 1)
		},
		"a static original": func(csi *corev1.CSIPersistentVolumeSource) {
			csi.VolumeHandle, csi.VolumeAttributes["staticVolume"] = drtest.ImageOf("a"), "true"
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a").East.EditVolume("a", func(pv *corev1.PersistentVolume) { change(pv.Spec.CSI) })
				require.Contains(t, w.Command().Must(drtest.RunProtect), "its PersistentVolume in west is static")
				require.Equal(t, drtest.ImageOf("a"), drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.CSI.VolumeHandle)
				require.Empty(t, w.West.Records("a"))
				w.AwaitProtected("a")
				w.Command().Must(drtest.ToWest)
				w.AwaitProtected("a")
				w.Command().Must(drtest.ToEast)
			})
		})
	}
}

// restoreInWest gives west the objects of east, as a restored backup does, after an admin has adapted them.
func restoreInWest(w *drtest.World, adapt func(*corev1.PersistentVolumeSpec)) {
	w.T.Helper()
	pv, claim := drtest.Get(w.East, drtest.VolumeNamed("a")), drtest.Get(w.East, drtest.ClaimNamed("a"))
	pv.ResourceVersion, claim.ResourceVersion = "", ""
	csi := pv.Spec.CSI
	csi.Driver, csi.VolumeAttributes["clusterID"] = "west.rbd.csi.ceph.com", "rook-west"
	csi.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 2, UUID: drtest.UUIDOf("a")}.String()
	csi.NodeStageSecretRef = &corev1.SecretReference{Name: "node-of-west", Namespace: "rook-west"}
	csi.ControllerPublishSecretRef, csi.NodePublishSecretRef, csi.NodeExpandSecretRef = nil, nil, nil
	adapt(&pv.Spec)
	w.West.Add(pv, claim)
}

func TestExistingVolumeInThePeerIsChecked(t *testing.T) {
	type spec = *corev1.PersistentVolumeSpec
	inZoneA := &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: "In", Values: []string{"east-a"}}},
	}}}}
	for name, c := range map[string]struct {
		adapt func(spec)
		want  string
	}{
		"east's pool ID": {
			func(s spec) {
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 1, UUID: drtest.UUIDOf("a")}.String()
			}, "for pool ID 1",
		},
		"east's cluster ID": {
			func(s spec) {
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-east", PoolID: 2, UUID: drtest.UUIDOf("a")}.String()
			}, "of rook-east",
		},
		"the handle of another volume": {
			func(s spec) {
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 2, UUID: drtest.UUIDOf("b")}.String()
			},
			"doesn't lead to its image",
		},
		"east's Secret for attaching": {func(s spec) {
			s.CSI.ControllerPublishSecretRef = &corev1.SecretReference{Namespace: "rook-east", Name: "provisioner"}
		}, "doesn't exist"},
		"a shared file system": {func(s spec) { s.AccessModes[0] = corev1.ReadWriteMany }, "ReadWriteMany"},
		"east's driver":        {func(s spec) { s.CSI.Driver = "east.rbd.csi.ceph.com" }, "names the driver"},
		"east's Secret":        {func(s spec) { s.CSI.NodeStageSecretRef.Name = "node-of-east" }, "doesn't exist"},
		"no Secret":            {func(s spec) { s.CSI.NodeStageSecretRef = nil }, "no nodeStageSecretRef"},
		"east's zone":          {func(s spec) { s.NodeAffinity = inZoneA }, "nodeAffinity"},
		"another file system":  {func(s spec) { s.CSI.FSType = "" }, "fsType ext4 instead of xfs"},
		"a block device":       {func(s spec) { s.VolumeMode = new(corev1.PersistentVolumeBlock) }, "volumeMode"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				restoreInWest(w.WithVolumes("a"), c.adapt)
				refused := w.Command()
				require.ErrorContains(t, drtest.RunProtect(refused), c.want)
				require.Zero(t, refused.Writes)

				w.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("a"))
				w.Mirror(w.East, w.West, "a")
				require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), c.want)
				require.ErrorContains(t, drtest.ToWest(w.Command()), c.want)

				// This is the advice.
				w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
				w.Command().Must(drtest.RunProtect)
				w.Command().Must(drtest.ToWest)
				w.West.RequireUsable("a", w.East.Read("a"))
			})
		})
	}
}

func TestRestoredVolumeThatFitsGetsItsRecords(t *testing.T) {
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		restoreInWest(w.WithVolumes("a"), func(*corev1.PersistentVolumeSpec) {})
		w.Command().Must(drtest.RunProtect)
		w.Command().Must(drtest.ToWest)
		w.West.RequireUsable("a", w.East.Read("a"))
	})
}

func TestForceReportsAVolumeThatNoPodCanMount(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		restoreInWest(w.WithVolumes("a"), func(s *corev1.PersistentVolumeSpec) {
			s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 1, UUID: drtest.UUIDOf("a")}.String()
		})
		w.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("a"))
		w.Mirror(w.East, w.West, "a")
		w.Disaster()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "for pool ID 1")
		// The record of the failover goes with the PersistentVolume.
		w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		w.Command().WithReleased(failover.MoveReleased).Accepting(volume.OutdatedDoubt).Must(drtest.ForceWest)
		w.West.RequireUsable("a", w.East.Read("a"))
	})
}

func TestClassOfThePeerOnlyNamesTheDriverAndTheSecrets(t *testing.T) {
	for name, change := range map[string]func(*storagev1.StorageClass){
		"it has another name": func(class *storagev1.StorageClass) { class.Name = "other" },
		"the pool is that of a zone": func(class *storagev1.StorageClass) {
			class.Parameters["pool"] = "plain"
			class.Parameters["topologyConstrainedPools"] = `[{"poolName":"pool","domainSegments":[]}]`
		},
		"the name of its Secret is a template": func(class *storagev1.StorageClass) {
			class.Parameters[pvc.ParameterPrefix+"node-stage-secret-name"] = "node-of-${pvc.annotations['site']}"
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.West.EditClass(change)
				w.WithVolumes("a").East.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
					claim.Annotations = map[string]string{"site": "west"}
				})
				w.Command().Must(drtest.RunProtect)
				require.Equal(t, "block", *drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.StorageClassName)
				pv := drtest.Get(w.West, drtest.VolumeNamed("a"))
				require.Equal(t, "block", pv.Spec.StorageClassName)
				require.Equal(t, "node-of-west", pv.Spec.CSI.NodeStageSecretRef.Name)
			})
		})
	}
}

func TestCopyNeedsAPoolForItsData(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", "--data-pool=data")
		renameInWest := func(from, to string) {
			if w.Model != nil {
				w.Model.Edit(func() { w.Model.West.DataPool = strings.TrimSuffix(to, "other") })
				return
			}
			_, err := w.West.Run(t.Context(), nil, "ceph", "osd", "pool", "rename", from, to)
			require.NoError(t, err)
			w.Await("the session knows the new name", func() bool {
				// A session only gets a new map of the pools when it talks to an OSD.
				w.West.Image("a")
				chosen, _ := w.West.Pool().DataPoolFor(t.Context(), to)
				return chosen == to
			})
		}
		renameInWest("data", "other")
		require.ErrorContains(t, drtest.RunProtect(w.Command()), "its data is in pool data, which west lacks")

		w.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("a"))
		w.Mirror(w.East, w.West, "a")
		require.Empty(t, w.West.Image("a").DataPool, "Ceph stores the copy in the other pool without a word")
		renameInWest("other", "data")
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "rbd mirror image resync")
	})
}

func TestSizesFollowInBothDirections(t *testing.T) {
	for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
		t.Run(kind, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").East.Resize("a", "1500Mi", "2Gi")
				w.Command().Must(drtest.RunProtect)
				require.Equal(t, "1Gi of 2Gi", w.West.Sizes("a"), "the driver can't resize a copy")
				w.Command().Must(do)
				require.Equal(t, "1500Mi of 2Gi", w.West.Sizes("a"), "the manifest may not ask for less than the PVC")

				w.Command().Must(drtest.DiscardEast)
				w.West.Resize("a", "3Gi", "3Gi")
				w.West.DeleteClaim("a")
				w.Command("a").Must(drtest.ToEast)
				require.Equal(t, "3Gi of 3Gi", w.East.Sizes("a"))
			})
		})
	}
}

func TestForceTakesTheSizeFromTheImage(t *testing.T) {
	for request, want := range map[string]string{"1Mi": "2Mi of 2Mi", "1M": "1M of 2Mi"} {
		t.Run(request, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a").East.Resize("a", request, "1Mi")
				w.Command().Must(drtest.RunProtect)
				w.East.RBD("resize pool/%s --size=2048K", drtest.ImageOf("a"))
				w.Mirror(w.East, w.West, "a")
				w.Disaster()
				w.Command().Must(drtest.ForceWest)
				require.Equal(t, want, w.West.Sizes("a"))
			})
		})
	}
}

func TestPeerThatCannotResizeIsReported(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.West.EditClass(func(class *storagev1.StorageClass) { class.AllowVolumeExpansion = nil })
		require.Contains(t, w.WithVolumes("a").Command().Must(drtest.RunProtect), "it can't be resized in west")
	})
}

func TestCloneIsRefusedUntilNothingDependsOnItsParent(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		spec := "pool/" + drtest.ImageOf("a")
		// step runs commands with real Ceph, and makes their change in the model.
		step := func(change func(*drtest.ModelImage), commands ...string) {
			if w.Model != nil {
				w.Model.Edit(func() { change(w.Model.East.Images[drtest.ImageOf("a")]) })
				return
			}
			for _, command := range commands {
				w.East.RBD("%s", command)
			}
		}
		const clone = "clone --rbd-default-clone-format=2 --image-feature=layering"
		w.WithVolumes("a")
		// This is how ceph-csi restores a VolumeSnapshot, and how it takes one.
		step(func(i *drtest.ModelImage) {
			i.Parent, i.OpFeatures = &rbd.Parent{Pool: "pool", Image: "golden"}, []string{"clone-child"}
			i.Descendants = []string{"pool/csi-snap-1"}
		}, "mv "+spec+" pool/golden", "snap create pool/golden@s", clone+" pool/golden@s "+spec,
			"snap create "+spec+"@s", clone+",deep-flatten "+spec+"@s pool/csi-snap-1", "snap rm "+spec+"@s")
		err := drtest.RunProtect(w.Command())
		require.ErrorContains(t, err, "Its VolumeSnapshots and clones must be deleted")
		require.ErrorContains(t, drtest.ProtectFlattened(w.Command()), "Its VolumeSnapshots and clones must be deleted")

		step(func(i *drtest.ModelImage) { i.Parent = nil }, "flatten "+spec)
		require.ErrorContains(t, drtest.RunProtect(w.Command()), "these images: pool/csi-snap-1")
		require.False(t, w.East.Image("a").IsMirrored())

		step(func(i *drtest.ModelImage) { i.OpFeatures = nil }, "flatten pool/csi-snap-1")
		w.Command().Must(drtest.RunProtect)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
	})
}

func TestVolumeOfACephClusterElsewhere(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		const fsid = "11111111-2222-3333-4444-555555555555"
		w.WithVolumes("a").East.EditVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI.VolumeAttributes["clusterID"] = fsid
		})
		err := drtest.RunProtect(w.Command("a"))
		require.ErrorContains(t, err, "its clusterID "+fsid+" isn't a namespace of Rook in east")
		require.NotContains(t, err.Error(), "toolbox")
	})
}

func TestClassOfAnotherCephClusterNeedsNoRights(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.Add(&storagev1.StorageClass{
			Name: "tenant", Provisioner: pvc.RBDDriver,
			Parameters: map[string]string{"pool": "pool", "clusterID": strings.Repeat("0a", 16)},
		})
		c := w.Command()
		east := w.East.Cluster(c)
		callers := east.RBD
		east.RBD = func(namespace string) rbd.Caller {
			if namespace == "rook-east" {
				return callers(namespace)
			}
			return func(context.Context, rbd.Request) (json.RawMessage, error) {
				return nil, apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no such right"))
			}
		}
		require.NoError(t, failover.Planned(t.Context(), c.Options, east, w.West.Cluster(c), c.Choices).Err())
	})
}

func TestStandbyVolumeGetsTheZoneOfItsPool(t *testing.T) {
	const zoneLabel = "topology.west.rbd.csi.ceph.com/zone"
	for name, c := range map[string]struct {
		zoneOfNode  string
		hasAffinity bool
	}{
		"the zone has a node": {"west-a", true},
		"the zone has none":   {"west-b", false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.West.Add(&corev1.Node{
					Name: "n1", Labels: map[string]string{zoneLabel: c.zoneOfNode},
				})
				w.West.EditClass(func(class *storagev1.StorageClass) {
					delete(class.Parameters, "pool")
					class.Parameters["topologyConstrainedPools"] = `[{"poolName": "pool", ` +
						`"domainSegments": [{"domainLabel": "zone", "value": "west-a"}]}]`
				})
				affinity := drtest.Get(w.WithProtected("a").West, drtest.VolumeNamed("a")).Spec.NodeAffinity
				warnings := drtest.Encode(w.Command().Status()["a"].Warnings)
				if !c.hasAffinity {
					require.Nil(t, affinity, "no pod could start")
					require.Contains(t, warnings, "has no nodeAffinity")
					return
				}
				require.JSONEq(t, `{"required": {"nodeSelectorTerms": [{"matchExpressions": `+
					`[{"key": "`+zoneLabel+`", "operator": "In", "values": ["west-a"]}]}]}}`, drtest.Encode(affinity))
				require.NotContains(t, warnings, "nodeAffinity")
			})
		})
	}
}

func TestStandbyVolumeFollowsTheStorageClassOfItsCluster(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.West.EditClass(func(class *storagev1.StorageClass) {
			class.MountOptions, class.ReclaimPolicy = []string{"noatime"}, new(corev1.PersistentVolumeReclaimRetain)
			class.Parameters["encrypted"], class.Parameters[pvc.ParameterPrefix+"fstype"] = "true", "xfs"
		})
		pv := drtest.Get(w.WithProtected("a").West, drtest.VolumeNamed("a"))
		require.Equal(t, []string{"noatime"}, pv.Spec.MountOptions)
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), "this copy isn't encrypted")

		w.Command().Must(drtest.ToWest)
		c := w.Command()
		require.NoError(t, unprotect.Run(t.Context(), c.Options, w.West.Cluster(c), w.East.Cluster(c)).Err())
		require.Equal(t, corev1.PersistentVolumeReclaimRetain,
			drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.PersistentVolumeReclaimPolicy)
	})
}

func TestCopyWithXFSDoesNotGetTheMountOptionsOfAClassForExt4(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.West.EditClass(func(class *storagev1.StorageClass) { class.MountOptions = []string{"data=ordered"} })
		require.NotContains(t, drtest.Get(w.WithProtected("a").West, drtest.VolumeNamed("a")).Spec.MountOptions,
			"data=ordered")
	})
}
