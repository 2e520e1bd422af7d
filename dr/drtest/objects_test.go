package drtest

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
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (s *site) editClass(change func(*storagev1.StorageClass)) {
	s.t.Helper()
	class := get(s, &storagev1.StorageClass{Name: "block"})
	s.remove(class)
	class.ResourceVersion = ""
	change(class)
	s.add(class)
}

func TestVolumeInThePeerIsAnOrdinaryOneOfItsDriver(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		// These say how to store new data. The driver would take the copy for an encrypted one.
		w.west.editClass(func(class *storagev1.StorageClass) {
			class.Parameters["encrypted"], class.Parameters["mapOptions"] = "true", "krbd:notrim"
		})
		pv := get(w.withProtected("a").west, volumeNamed("a"))
		provisioner := &corev1.SecretReference{Name: "provisioner-of-west", Namespace: "rook-west"}
		require.Equal(t, &corev1.CSIPersistentVolumeSource{
			Driver: "west.rbd.csi.ceph.com", FSType: "xfs",
			VolumeHandle: "0001-0009-rook-west-0000000000000002-" + uuidOf("a"),
			VolumeAttributes: map[string]string{
				"clusterID": "rook-west", "pool": "pool", "journalPool": "pool", "imageName": imageOf("a"),
				"imageFeatures": imageFeatures, "mapOptions": "krbd:notrim",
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
		require.Equal(t, recordsOf("a"), w.west.records("a"))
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
			csi.VolumeHandle = strings.Replace(csi.VolumeHandle, uuidOf("a"), uuidOf("b"), 1)
		},
		"a static original": func(csi *corev1.CSIPersistentVolumeSource) {
			csi.VolumeHandle, csi.VolumeAttributes["staticVolume"] = imageOf("a"), "true"
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").east.editVolume("a", func(pv *corev1.PersistentVolume) { change(pv.Spec.CSI) })
				require.Contains(t, w.command().must(runProtect), "its PersistentVolume in west is static")
				require.Equal(t, imageOf("a"), get(w.west, volumeNamed("a")).Spec.CSI.VolumeHandle)
				require.Empty(t, w.west.records("a"))
				w.awaitProtected("a")
				w.command().must(toWest)
				w.awaitProtected("a")
				w.command().must(toEast)
			})
		})
	}
}

// restoreInWest gives west the objects of east, as a restored backup does, after an admin has adapted them.
func restoreInWest(w *world, adapt func(*corev1.PersistentVolumeSpec)) {
	w.t.Helper()
	pv, claim := get(w.east, volumeNamed("a")), get(w.east, claimNamed("a"))
	pv.ResourceVersion, claim.ResourceVersion = "", ""
	csi := pv.Spec.CSI
	csi.Driver, csi.VolumeAttributes["clusterID"] = "west.rbd.csi.ceph.com", "rook-west"
	csi.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 2, UUID: uuidOf("a")}.String()
	csi.NodeStageSecretRef = &corev1.SecretReference{Name: "node-of-west", Namespace: "rook-west"}
	csi.ControllerPublishSecretRef = nil
	adapt(&pv.Spec)
	w.west.add(pv, claim)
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
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 1, UUID: uuidOf("a")}.String()
			}, "for pool ID 1",
		},
		"east's cluster ID": {
			func(s spec) {
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-east", PoolID: 2, UUID: uuidOf("a")}.String()
			}, "of rook-east",
		},
		"the handle of another volume": {
			func(s spec) {
				s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 2, UUID: uuidOf("b")}.String()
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
			withModel(t, func(t *testing.T, w *world) {
				restoreInWest(w.withVolumes("a"), c.adapt)
				refused := w.command()
				require.ErrorContains(t, runProtect(refused), c.want)
				require.Zero(t, refused.writes)

				w.east.rbd("mirror image enable pool/%s snapshot", imageOf("a"))
				w.mirror(w.east, w.west, "a")
				require.Contains(t, encode(w.command().status()["a"].Problems), c.want)
				require.ErrorContains(t, toWest(w.command()), c.want)

				// This is the advice.
				w.west.remove(claimNamed("a"), volumeNamed("a"))
				w.command().must(runProtect)
				w.command().must(toWest)
				w.west.requireUsable("a", w.east.read("a"))
			})
		})
	}
}

func TestRestoredVolumeThatFitsGetsItsRecords(t *testing.T) {
	withModel(t, func(_ *testing.T, w *world) {
		restoreInWest(w.withVolumes("a"), func(*corev1.PersistentVolumeSpec) {})
		w.command().must(runProtect)
		w.command().must(toWest)
		w.west.requireUsable("a", w.east.read("a"))
	})
}

func TestForceReportsAVolumeThatNoPodCanMount(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		restoreInWest(w.withVolumes("a"), func(s *corev1.PersistentVolumeSpec) {
			s.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 1, UUID: uuidOf("a")}.String()
		})
		w.east.rbd("mirror image enable pool/%s snapshot", imageOf("a"))
		w.mirror(w.east, w.west, "a")
		w.disaster()
		require.ErrorContains(t, forceWest(w.command()), "for pool ID 1")
		// The record of the failover goes with the PersistentVolume.
		w.west.remove(claimNamed("a"), volumeNamed("a"))
		w.command().withReleased(failover.MoveReleased).accepting(volume.OutdatedDoubt).must(forceWest)
		w.west.requireUsable("a", w.east.read("a"))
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
			withModel(t, func(t *testing.T, w *world) {
				w.west.editClass(change)
				w.withVolumes("a").east.editClaim("a", func(claim *corev1.PersistentVolumeClaim) {
					claim.Annotations = map[string]string{"site": "west"}
				})
				w.command().must(runProtect)
				require.Equal(t, "block", *get(w.west, claimNamed("a")).Spec.StorageClassName)
				pv := get(w.west, volumeNamed("a"))
				require.Equal(t, "block", pv.Spec.StorageClassName)
				require.Equal(t, "node-of-west", pv.Spec.CSI.NodeStageSecretRef.Name)
			})
		})
	}
}

func TestCopyNeedsAPoolForItsData(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.east.provision("a", "a", "--data-pool=data")
		renameInWest := func(from, to string) {
			if w.model != nil {
				w.model.edit(func() { w.model.west.dataPool = strings.TrimSuffix(to, "other") })
				return
			}
			_, err := w.west.Run(t.Context(), nil, "ceph", "osd", "pool", "rename", from, to)
			require.NoError(t, err)
			w.await("the session knows the new name", func() bool {
				// A session only gets a new map of the pools when it talks to an OSD.
				w.west.image("a")
				chosen, _ := w.west.pool().DataPoolFor(t.Context(), to)
				return chosen == to
			})
		}
		renameInWest("data", "other")
		require.ErrorContains(t, runProtect(w.command()), "its data is in pool data, which west lacks")

		w.east.rbd("mirror image enable pool/%s snapshot", imageOf("a"))
		w.mirror(w.east, w.west, "a")
		require.Empty(t, w.west.image("a").DataPool, "Ceph stores the copy in the other pool without a word")
		renameInWest("other", "data")
		require.Contains(t, encode(w.command().status()["a"].Problems), "rbd mirror image resync")
	})
}

func (s *site) resize(name, request, capacity string) {
	s.t.Helper()
	s.editVolume(name, func(pv *corev1.PersistentVolume) {
		pv.Spec.Capacity[corev1.ResourceStorage] = resource.MustParse(capacity)
	})
	s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) { pvc.SetRequest(claim, resource.MustParse(request)) })
}

// sizes returns the request of the PVC and the capacity of the PersistentVolume.
func (s *site) sizes(name string) string {
	s.t.Helper()
	return get(s, claimNamed(name)).Spec.Resources.Requests.Storage().String() + " of " +
		get(s, volumeNamed(name)).Spec.Capacity.Storage().String()
}

func TestSizesFollowInBothDirections(t *testing.T) {
	for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
		t.Run(kind, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").east.resize("a", "1500Mi", "2Gi")
				w.command().must(runProtect)
				require.Equal(t, "1Gi of 2Gi", w.west.sizes("a"), "the driver can't resize a copy")
				w.command().must(do)
				require.Equal(t, "1500Mi of 2Gi", w.west.sizes("a"), "the manifest may not ask for less than the PVC")

				w.command().must(discardEast)
				w.west.resize("a", "3Gi", "3Gi")
				w.west.deleteClaim("a")
				w.command("a").must(toEast)
				require.Equal(t, "3Gi of 3Gi", w.east.sizes("a"))
			})
		})
	}
}

func TestForceTakesTheSizeFromTheImage(t *testing.T) {
	for request, want := range map[string]string{"1Mi": "2Mi of 2Mi", "1M": "1M of 2Mi"} {
		t.Run(request, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a").east.resize("a", request, "1Mi")
				w.command().must(runProtect)
				w.east.rbd("resize pool/%s --size=2048K", imageOf("a"))
				w.mirror(w.east, w.west, "a")
				w.disaster()
				w.command().must(forceWest)
				require.Equal(t, want, w.west.sizes("a"))
			})
		})
	}
}

func TestPeerThatCannotResizeIsReported(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.west.editClass(func(class *storagev1.StorageClass) { class.AllowVolumeExpansion = nil })
		require.Contains(t, w.withVolumes("a").command().must(runProtect), "it can't be resized in west")
	})
}

func TestCloneIsRefusedUntilNothingDependsOnItsParent(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		spec := "pool/" + imageOf("a")
		// step runs commands with real Ceph, and makes their change in the model.
		step := func(change func(*modelImage), commands ...string) {
			if w.model != nil {
				w.model.edit(func() { change(w.model.east.images[imageOf("a")]) })
				return
			}
			for _, command := range commands {
				w.east.rbd("%s", command)
			}
		}
		const clone = "clone --rbd-default-clone-format=2 --image-feature=layering"
		w.withVolumes("a")
		// This is how ceph-csi restores a VolumeSnapshot, and how it takes one.
		step(func(i *modelImage) {
			i.Parent, i.OpFeatures = &rbd.Parent{Pool: "pool", Image: "golden"}, []string{"clone-child"}
			i.descendants = []string{"pool/csi-snap-1"}
		}, "mv "+spec+" pool/golden", "snap create pool/golden@s", clone+" pool/golden@s "+spec,
			"snap create "+spec+"@s", clone+",deep-flatten "+spec+"@s pool/csi-snap-1", "snap rm "+spec+"@s")
		err := runProtect(w.command())
		require.ErrorContains(t, err, "Its VolumeSnapshots and clones must be deleted")
		require.ErrorContains(t, protectFlattened(w.command()), "Its VolumeSnapshots and clones must be deleted")

		step(func(i *modelImage) { i.Parent = nil }, "flatten "+spec)
		require.ErrorContains(t, runProtect(w.command()), "these images: pool/csi-snap-1")
		require.False(t, w.east.image("a").IsMirrored())

		step(func(i *modelImage) { i.OpFeatures = nil }, "flatten pool/csi-snap-1")
		w.command().must(runProtect)
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy")
	})
}

func TestVolumeOfACephClusterElsewhere(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		const fsid = "11111111-2222-3333-4444-555555555555"
		w.withVolumes("a").east.editVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI.VolumeAttributes["clusterID"] = fsid
		})
		err := runProtect(w.command("a"))
		require.ErrorContains(t, err, "its clusterID "+fsid+" isn't a namespace of Rook in east")
		require.NotContains(t, err.Error(), "toolbox")
	})
}

func TestClassOfAnotherCephClusterNeedsNoRights(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.add(&storagev1.StorageClass{
			Name: "tenant", Provisioner: pvc.RBDDriver,
			Parameters: map[string]string{"pool": "pool", "clusterID": strings.Repeat("0a", 16)},
		})
		c := w.command()
		east := w.east.cluster(c)
		callers := east.RBD
		east.RBD = func(namespace string) rbd.Caller {
			if namespace == "rook-east" {
				return callers(namespace)
			}
			return func(context.Context, rbd.Request) (json.RawMessage, error) {
				return nil, apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("no such right"))
			}
		}
		require.NoError(t, failover.Planned(t.Context(), c.Options, east, w.west.cluster(c), c.choices).Err())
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
			withModel(t, func(t *testing.T, w *world) {
				w.west.add(&corev1.Node{
					Name: "n1", Labels: map[string]string{zoneLabel: c.zoneOfNode},
				})
				w.west.editClass(func(class *storagev1.StorageClass) {
					delete(class.Parameters, "pool")
					class.Parameters["topologyConstrainedPools"] = `[{"poolName": "pool", ` +
						`"domainSegments": [{"domainLabel": "zone", "value": "west-a"}]}]`
				})
				affinity := get(w.withProtected("a").west, volumeNamed("a")).Spec.NodeAffinity
				warnings := encode(w.command().status()["a"].Warnings)
				if !c.hasAffinity {
					require.Nil(t, affinity, "no pod could start")
					require.Contains(t, warnings, "has no nodeAffinity")
					return
				}
				require.JSONEq(t, `{"required": {"nodeSelectorTerms": [{"matchExpressions": `+
					`[{"key": "`+zoneLabel+`", "operator": "In", "values": ["west-a"]}]}]}}`, encode(affinity))
				require.NotContains(t, warnings, "nodeAffinity")
			})
		})
	}
}

func TestStandbyVolumeFollowsTheStorageClassOfItsCluster(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.west.editClass(func(class *storagev1.StorageClass) {
			class.MountOptions, class.ReclaimPolicy = []string{"noatime"}, new(corev1.PersistentVolumeReclaimRetain)
			class.Parameters["encrypted"], class.Parameters[pvc.ParameterPrefix+"fstype"] = "true", "xfs"
		})
		pv := get(w.withProtected("a").west, volumeNamed("a"))
		require.Equal(t, []string{"noatime"}, pv.Spec.MountOptions)
		require.Contains(t, encode(w.command().status()["a"].Warnings), "this copy isn't encrypted")

		w.command().must(toWest)
		c := w.command()
		require.NoError(t, unprotect.Run(t.Context(), c.Options, w.west.cluster(c), w.east.cluster(c)).Err())
		require.Equal(t, corev1.PersistentVolumeReclaimRetain,
			get(w.west, volumeNamed("a")).Spec.PersistentVolumeReclaimPolicy)
	})
}

func TestCopyWithXFSDoesNotGetTheMountOptionsOfAClassForExt4(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.west.editClass(func(class *storagev1.StorageClass) { class.MountOptions = []string{"data=ordered"} })
		require.NotContains(t, get(w.withProtected("a").west, volumeNamed("a")).Spec.MountOptions, "data=ordered")
	})
}
