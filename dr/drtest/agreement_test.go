package drtest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The three readers of a volume's state. East has the application at the beginning of each case.
const (
	theCommand = "volume status"
	eastsAgent = "the agent of east"
	westsAgent = "the agent of west"
)

// notListed stands for the state of a PVC that a reader leaves out.
const notListed status.State = ""

// fault is something that can go wrong with the protected PVC "a", or that keeps the new PVC "new" from being
// protected.
type fault struct {
	cause func(*agents)
	// claim is "a" unless it is set.
	claim string
	// Each reader has to report this state, with a message that contains this text.
	state status.State
	text  string
	// isHealed is true if the agents remove the fault unless their writes are denied.
	isHealed bool
	// differences are the only exceptions, by their readers.
	differences map[string]difference
}

// difference is a state that a reader reports on purpose, although the others report another one.
type difference struct {
	state  status.State
	reason string
	// notChecked is what the reader has to admit to.
	notChecked volume.Subject
}

func forBothAgents(d difference) map[string]difference {
	return map[string]difference{eastsAgent: d, westsAgent: d}
}

func inBothClusters(do func(*site)) func(*agents) {
	return func(a *agents) { do(a.east); do(a.west) }
}

// recordVerification stores a result for the volume a in one cluster.
func (w *world) recordVerification(in *site, result volume.VerificationResult, at time.Time) {
	w.t.Helper()
	record := records.Verification{
		Result: result, Time: at,
		Images: [2]string{w.east.image("a").ID, w.west.image("a").ID},
	}
	require.NoError(w.t, in.pool().SetOmap(w.t.Context(), v1alpha1.VerificationsObject,
		map[string]string{imageOf("a"): encode(record)}))
}

// recreateClaimByHand replaces the PVC a with one that names the same PersistentVolume, and leaves its claimRef alone.
func (s *site) recreateClaimByHand() {
	s.t.Helper()
	claim := get(s, claimNamed("a"))
	s.deleteClaim("a")
	claim.ResourceVersion, claim.UID, claim.ManagedFields = "", "made by hand", nil
	claim.Status.Phase = corev1.ClaimPending
	s.add(claim)
}

func (s *site) addVolumeReplication(claim string) {
	s.t.Helper()
	s.apply(`{apiVersion: replication.storage.openshift.io/v1alpha1, kind: VolumeReplication,
  metadata: {name: r, namespace: shop}, spec: {dataSource: {name: ` + claim + `}}}`)
}

// inLabeledNamespace provisions the PVC team/new, which has no neighbors, and changes its PersistentVolume.
func inLabeledNamespace(change func(*corev1.CSIPersistentVolumeSource)) func(*agents) {
	return func(a *agents) {
		a.east.add(&corev1.Namespace{
			Name: "team", Labels: map[string]string{v1alpha1.ProtectLabel: "true"},
		})
		a.east.provision("team/new", "new")
		a.east.editVolume("new", func(pv *corev1.PersistentVolume) { change(pv.Spec.CSI) })
	}
}

// deny makes the API server refuse the requests of an agent for which the function returns true.
func (a *testAgent) deny(isDenied func(verb string, o runtime.Object) bool) {
	check := func(verb string, o runtime.Object, send func() error) error {
		if isDenied(verb, o) {
			return apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("a policy denies it"))
		}
		return send()
	}
	type api = client.WithWatch
	a.Client = interceptor.NewClient(a.Client.(api), interceptor.Funcs{
		Get: func(ctx context.Context, to api, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			return check("read", o, func() error { return to.Get(ctx, key, o) })
		},
		List: func(ctx context.Context, to api, list client.ObjectList, opts ...client.ListOption) error {
			return check("read", list, func() error { return to.List(ctx, list, opts...) })
		},
		Create: func(ctx context.Context, to api, o client.Object, opts ...client.CreateOption) error {
			return check("write", o, func() error { return to.Create(ctx, o, opts...) })
		},
		Update: func(ctx context.Context, to api, o client.Object, opts ...client.UpdateOption) error {
			return check("write", o, func() error { return to.Update(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, to api, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			return check("write", o, func() error { return to.Patch(ctx, o, p, opts...) })
		},
	})
}

func is[T runtime.Object](o runtime.Object) bool {
	_, hasType := o.(T)
	return hasType
}

// preventHealing denies an agent's writes to PVs, PVCs and schedules.
func (a *testAgent) preventHealing() {
	a.deny(func(verb string, o runtime.Object) bool {
		return verb == "write" && (is[*corev1.PersistentVolume](o) || is[*corev1.PersistentVolumeClaim](o))
	})
	a.run.before = func(_ *site, text string) error {
		if strings.HasPrefix(text, "schedule ") {
			return errors.New("access denied")
		}
		return nil
	}
}

func (a *testAgent) stop() { a.run.lastWrite = 1 }

// runFor runs the rounds of the agents that haven't stopped, and takes the scheduled snapshots. A round may fail in
// part.
func (a *agents) runFor(d time.Duration) {
	a.t.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(a.period) {
		a.model.takeDueSnapshots()
		time.Sleep(5 * time.Second)
		for _, agent := range []*testAgent{a.ofEast, a.ofWest} {
			if agent.site.isDown.Load() || agent.run.isKilled() {
				agent.last.Volumes = nil
				continue
			}
			var err error
			agent.last, err = agent.Round(a.t.Context())
			require.NoError(a.t, err)
		}
	}
}

func faultsOfObjects() map[string]fault {
	type pv = *corev1.PersistentVolume
	inWest := func(change func(pv)) func(*agents) {
		return func(a *agents) { a.west.editVolume("a", change) }
	}
	deletes := func(p pv) { p.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete }
	loses := func(c *corev1.PersistentVolumeClaim) { c.Status.Phase = corev1.ClaimLost }
	unusable := func(text string, change func(pv)) fault {
		return fault{cause: inWest(change), state: status.Problem, text: text}
	}
	healed := func(text string, cause func(*agents)) fault {
		return fault{cause: cause, state: status.Problem, text: text, isHealed: true}
	}
	return map[string]fault{
		"nothing": {cause: func(*agents) {}, state: status.Protected},
		"the standby has no objects": healed("",
			func(a *agents) { a.west.remove(claimNamed("a"), volumeNamed("a")) }),
		"the primary has no PV": {
			cause: func(a *agents) { a.east.remove(volumeNamed("a")) }, state: status.Problem,
			text: "has no PersistentVolume",
		},
		"the primary has lost both objects": {
			cause: func(a *agents) { a.east.remove(claimNamed("a"), volumeNamed("a")) }, state: status.Problem,
			text: "have both disappeared",
		},
		"the primary's PV waits for a PVC": {cause: func(a *agents) {
			a.east.remove(claimNamed("a"))
			a.east.editVolume("a", func(p pv) { p.Spec.ClaimRef.UID = "" })
		}, state: status.Problem, text: "has no PVC there"},
		"the primary's PVC is deleted": {
			cause: func(a *agents) { a.east.deleteClaim("a") }, state: status.Released,
		},
		"the standby's reclaim policy is Delete": healed("can delete both images", inWest(deletes)),
		"the primary's reclaim policy is Delete": healed("can delete both images",
			func(a *agents) { a.east.editVolume("a", deletes) }),
		"the standby's PVC is lost": {cause: func(a *agents) {
			claim := get(a.west, claimNamed("a"))
			loses(claim)
			require.NoError(a.t, a.west.admin.Status().Update(a.t.Context(), claim))
		}, state: status.Problem, text: "has lost its PersistentVolume"},
		"the standby is marked as released": healed("still considers it released",
			inWest(func(p pv) { p.Annotations[v1alpha1.ReleasedAnnotation] = "unknown" })),
		"a hand-made standby PVC can't bind": healed("can't bind", func(a *agents) { a.west.recreateClaimByHand() }),
		"a hand-made primary PVC can't bind": healed("can't bind", func(a *agents) { a.east.recreateClaimByHand() }),
		"a new PVC shadows the copy": {cause: func(a *agents) {
			a.west.replaceClaim()
			a.west.label("a", v1alpha1.ProtectLabel, "false")
		}, state: status.Problem, text: "shadows the mirrored volume"},
		"the PVC is a hook": {
			cause: func(a *agents) { a.east.annotate("a", "helm.sh/hook", "pre-install") }, state: status.Problem,
			text: "helm.sh/hook",
		},
		"a VolumeReplication manages the primary": {
			cause: func(a *agents) { a.east.addVolumeReplication("a") }, state: status.Problem,
			text: "VolumeReplication r",
		},
		"a VolumeReplication manages the standby": {
			cause: func(a *agents) { a.west.addVolumeReplication("a") }, state: status.Problem,
			text: "VolumeReplication r",
		},
		"the standby's agent may not copy a new label": {
			cause: func(a *agents) { a.ofWest.preventHealing(); a.east.label("a", "tier", "gold") },
			state: status.Unknown, text: "a policy denies it",
			differences: map[string]difference{
				theCommand: {status.Protected, "a request of an agent has failed, and none of its own", ""},
			},
		},
		"the standby has another driver": unusable("which no StorageClass there has",
			func(p pv) { p.Spec.CSI.Driver = "other.rbd.csi.ceph.com" }),
		"the standby names no Secret": unusable("no nodeStageSecretRef",
			func(p pv) { p.Spec.CSI.NodeStageSecretRef = nil }),
		"the standby has another fsType": unusable("has the fsType btrfs", func(p pv) { p.Spec.CSI.FSType = "btrfs" }),
		"the standby is read-only":       unusable("is read-only", func(p pv) { p.Spec.CSI.ReadOnly = true }),
		"the standby's handle names another pool": unusable("has a volumeHandle for pool ID 9", func(p pv) {
			p.Spec.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 9, UUID: uuidOf("a")}.String()
		}),
		"the driver knows the handle as another image": {cause: func(a *agents) {
			require.NoError(a.t, a.west.pool().SetOmap(a.t.Context(), "csi.volume."+uuidOf("a"),
				map[string]string{"csi.imagename": "other"}))
		}, state: status.Problem, text: "knows its volumeHandle as image"},
		"the standby's Secret is deleted": {
			cause: func(a *agents) {
				a.west.remove(&corev1.Secret{
					Namespace: "rook-west",
					Name:      "node-of-west",
				})
			}, state: status.Problem, text: "which doesn't exist",
			differences: forBothAgents(difference{status.Protected, "an agent may not read Secrets", volume.Secrets}),
		},
		"no node matches the standby": {
			cause: inWest(func(p pv) {
				p.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{}}
			}), state: status.Problem, text: "no node there matches",
			differences: forBothAgents(difference{status.Protected, "an agent may not list nodes", volume.Nodes}),
		},
	}
}

func faultsOfTheGuard() map[string]fault {
	isList := func(verb string, o runtime.Object) bool { return verb == "write" && is[*v1alpha1.StandbyClaims](o) }
	removeList := func(s *site) {
		s.remove(&v1alpha1.StandbyClaims{
			Namespace: "rook-" + s.name, Name: v1alpha1.AgentName,
		})
	}
	const notEnforced = "or its binding is missing or has been changed"
	return map[string]fault{
		"the policy is gone": {
			cause: func(a *agents) { a.west.remove(guardPolicy()) }, state: status.Problem,
			text: notEnforced,
		},
		"the binding is gone": {
			cause: func(a *agents) { a.west.remove(a.west.guardBinding()) }, state: status.Problem, text: notEnforced,
		},
		"the binding only warns": {cause: func(a *agents) {
			binding := get(a.west, a.west.guardBinding())
			binding.Spec.ValidationActions = []admissionregistrationv1.ValidationAction{admissionregistrationv1.Warn}
			require.NoError(a.t, a.west.admin.Update(a.t.Context(), binding))
		}, state: status.Problem, text: notEnforced},
		"the primary's cluster has no policy": {
			cause: func(a *agents) { a.east.remove(guardPolicy()) }, state: status.Protected,
		},
		"the list is deleted": {cause: func(a *agents) { removeList(a.west) }, state: status.Protected},
		"the list is deleted, and the agent may not write it": {
			cause: func(a *agents) { removeList(a.west); a.ofWest.deny(isList) }, state: status.Problem,
			text: "can't list the PVCs to guard",
		},
		"the list is deleted, and the agent has stopped": {
			cause: func(a *agents) { removeList(a.west); a.ofWest.stop() }, state: status.Problem,
			text: "isn't running",
			differences: map[string]difference{
				eastsAgent: {status.Unknown, "it only knows west's objects from the agent there", volume.Objects},
			},
		},
		"the policy is gone, and the agent has stopped": {
			cause: func(a *agents) { a.west.remove(guardPolicy()); a.ofWest.stop() }, state: status.Problem,
			text: notEnforced,
			differences: map[string]difference{
				eastsAgent: {status.Unknown, "it only knows west's objects from the agent there", volume.Objects},
			},
		},
		"the binding is for another policy": {cause: func(a *agents) {
			binding := get(a.west, a.west.guardBinding())
			binding.Spec.PolicyName = "other"
			require.NoError(a.t, a.west.admin.Update(a.t.Context(), binding))
		}, state: status.Problem, text: notEnforced},
		"the list is deleted, and the agent may neither read nor write it": {
			cause: func(a *agents) {
				removeList(a.west)
				a.ofWest.deny(func(_ string, o runtime.Object) bool {
					return is[*v1alpha1.StandbyClaims](o) ||
						o.GetObjectKind().GroupVersionKind().Kind == "StandbyClaims"
				})
			}, state: status.Problem, text: "can't list the PVCs to guard",
		},
		"the agent may not read the policy": {
			cause: func(a *agents) {
				a.west.remove(guardPolicy())
				a.ofWest.deny(func(_ string, o runtime.Object) bool {
					return is[*admissionregistrationv1.ValidatingAdmissionPolicy](o)
				})
			}, state: status.Problem, text: notEnforced,
			differences: forBothAgents(difference{status.Protected, "its ClusterRole has been changed", volume.Guard}),
		},
	}
}

func faultsOfCeph() map[string]fault {
	problem := func(text string, cause func(*agents)) fault {
		return fault{cause: cause, state: status.Problem, text: text}
	}
	inModel := func(change func(*model)) func(*agents) {
		return func(a *agents) { a.model.edit(func() { change(a.model) }) }
	}
	unschedule := func(a *agents) { a.east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a")) }
	inTwoDays := func() time.Time { return time.Now().Add(48 * time.Hour) }
	return map[string]fault{
		"no schedule": {cause: unschedule, state: status.Problem, text: "no schedule", isHealed: true},
		"only a longer schedule of the pool": {cause: func(a *agents) {
			unschedule(a)
			a.east.rbd("mirror snapshot schedule add --pool=pool 24h")
		}, state: status.Problem, text: "it was protected with an interval of 5m", isHealed: true},
		"the scheduler is stuck": problem("ceph mgr fail", func(a *agents) {
			inModel(func(m *model) { m.isSchedulerStuck = true })(a)
			a.runFor(5 * time.Minute)
		}),
		"no delete delay": problem("run connect, which sets it",
			func(a *agents) { a.west.rbd("config pool remove pool rbd_mirroring_delete_delay") }),
		"the admin wants no delete delay": {
			cause: func(a *agents) { a.west.setDeleteDelay(0) }, state: status.Protected,
		},
		"the standby lacks the data pool": problem("Ceph would store the copy in pool", inModel(func(m *model) {
			m.east.images[imageOf("a")].DataPool, m.west.dataPool = "data", ""
		})),
		"the copy is in the wrong data pool": problem("To copy it again",
			inModel(func(m *model) { m.east.images[imageOf("a")].DataPool = "data" })),
		"rbd-mirror has no pod": problem("it has no pod", func(a *agents) { a.west.scaleMirrorToZero() }),
		"rbd-mirror crashes":    problem("it has crashed", func(a *agents) { a.west.crashMirror() }),
		"rbd-mirror has stopped in a running pod": problem("although its pod is running",
			func(a *agents) { require.NoError(a.t, a.west.StopMirror(a.t.Context())) }),
		"rbd-mirror has lost its link": problem("has lost its connection", func(a *agents) {
			a.ofEast.Peer, a.ofWest.Peer = a.west.Call, a.east.Call
			require.NoError(a.t, a.link.Cut(a.t.Context()))
		}),
		"the primary image is deleted": problem("is gone, and so is its copy",
			func(a *agents) { a.east.rbd("rm pool/%s", imageOf("a")) }),
		"the copy is deleted, and stays away": problem("has no image", inModel(func(m *model) {
			delete(m.west.images, imageOf("a"))
			m.west.isMirrorStopped = true
		})),
		"the mirroring is disabled": {cause: func(a *agents) {
			inBothClusters(func(s *site) { s.editNamespace(withoutLabels) })(a)
			a.east.rbd("mirror image disable pool/%s", imageOf("a"))
		}, state: status.Unprotected, text: "isn't mirrored"},
		"both images are primary": problem("split-brain", func(a *agents) { splitBrain(a.world) }),
		"neither image is primary": problem("primary in neither cluster",
			func(a *agents) { a.east.rbd("mirror image demote pool/%s", imageOf("a")) }),
		"the copy is damaged": problem("didn't match the original", func(a *agents) {
			a.spoil("a")
			require.Error(a.t, runVerify(a.command()))
		}),
		"the primary's equal is from the future": problem("didn't match the original", func(a *agents) {
			a.recordVerification(a.east, volume.Equal, inTwoDays())
			a.recordVerification(a.west, volume.Different, time.Now())
		}),
		"the standby's equal is a little ahead": problem("didn't match the original", func(a *agents) {
			a.recordVerification(a.east, volume.Different, time.Now())
			a.recordVerification(a.west, volume.Equal, time.Now().Add(10*time.Minute))
		}),
		"the damage is from the future": problem("didn't match the original",
			func(a *agents) { a.recordVerification(a.east, volume.Different, inTwoDays()) }),
		"east is down": {cause: func(a *agents) {
			a.disaster()
			inModel(func(m *model) { m.isSchedulerStuck = true })(a)
		}, state: status.Unknown, text: "no route to host"},
		"the standby's agent has stopped": {
			cause: func(a *agents) { a.ofWest.stop() }, state: status.Protected,
			differences: map[string]difference{
				eastsAgent: {status.Unknown, "it only knows west's objects from the agent there", volume.Objects},
			},
		},
		"the primary's agent has stopped, and its PV could be deleted": {
			cause: func(a *agents) {
				a.ofEast.stop()
				a.east.editVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
				})
			}, state: status.Problem, text: "can delete both images",
			differences: map[string]difference{
				westsAgent: {status.Protected, "it only knows east's objects from the agent there", volume.Objects},
			},
		},
	}
}

func faultsOfEncryption() map[string]fault {
	// The model doesn't name the user of its peer, so the modes are set for a user without a name.
	with := func(in func(*model) *modelSite, osd rbd.Daemon, modes ...string) func(*agents) {
		osd.Name = "osd.0"
		transport := rbd.Transport{Daemons: []rbd.Daemon{osd}}
		for _, value := range modes {
			transport.Config = []rbd.ConfigEntry{{Name: rbd.ClientModeOption, Value: value}}
		}
		return func(a *agents) { a.model.edit(func() { in(a.model).transport = transport }) }
	}
	east, west := func(m *model) *modelSite { return m.east }, func(m *model) *modelSite { return m.west }
	return map[string]fault{
		"the mirror is encrypted":      {cause: with(east, rbd.Daemon{}, "secure"), state: status.Protected},
		"the admin wants clear text":   {cause: with(east, rbd.Daemon{}, "crc secure"), state: status.Protected},
		"the way back isn't encrypted": {cause: with(west, rbd.Daemon{}), state: status.Protected},
		"the mirror isn't encrypted": {
			cause: with(east, rbd.Daemon{}), state: status.Problem, text: "without encryption. Run connect",
		},
		"an OSD ignores the demand for encryption": {
			cause: with(east, rbd.Daemon{HasOnlyMsgr1: true}, "secure"), state: status.Problem,
			text: "osd.0 only speaks msgr1",
		},
		"the mirror isn't encrypted, and the standby's agent has stopped": {
			cause: func(a *agents) { with(east, rbd.Daemon{})(a); a.ofWest.stop() }, state: status.Problem,
			text: "without encryption",
			differences: map[string]difference{
				eastsAgent: {status.Unknown, "its key can't read the options of its own Ceph cluster", volume.Objects},
			},
		},
	}
}

// faultsOfNewClaims are about a PVC that asks for protection, but doesn't get it.
func faultsOfNewClaims() map[string]fault {
	type csi = *corev1.CSIPersistentVolumeSource
	onlyInEast := difference{notListed, "west has nothing of this PVC", ""}
	unprotected := func(text string, cause func(*agents)) fault {
		return fault{
			cause: cause, claim: "new", state: status.Unprotected, text: text,
			differences: map[string]difference{westsAgent: onlyInEast},
		}
	}
	unbound := unprotected("not bound", func(a *agents) { a.east.add(claimNamed("new")) })
	unbound.differences[eastsAgent] = difference{status.Pending, "it protects the PVC when that is bound", ""}
	return map[string]fault{
		"CephFS beside a protected PVC": unprotected("CephFS", func(a *agents) { a.east.provisionCephFS("new") }),
		"CephFS without neighbors": unprotected("CephFS",
			inLabeledNamespace(func(c csi) { c.Driver = "east.cephfs.csi.ceph.com" })),
		"a RADOS namespace without neighbors": unprotected("", inLabeledNamespace(func(c csi) {
			c.VolumeAttributes["clusterID"] = "5f1e0c7a9b3d4e2f8a6c1b0d7e9f3a21"
			c.VolumeAttributes["radosNamespace"] = "team"
		})),
		"another pool without neighbors": unprotected("its pool plain",
			inLabeledNamespace(func(c csi) { c.VolumeAttributes["pool"] = "plain" })),
		"an encrypted volume": unprotected("encrypted",
			inLabeledNamespace(func(c csi) { c.VolumeAttributes["encrypted"] = "true" })),
		"a wrong label": unprotected("must be true or false", func(a *agents) {
			a.withVolumes("new").east.label("new", v1alpha1.ProtectLabel, "yes")
		}),
		"a VolumeReplication that hasn't begun": unprotected("VolumeReplication r",
			func(a *agents) { a.withVolumes("new").east.addVolumeReplication("new") }),
		"a VolumeReplication that mirrors it": unprotected("VolumeReplication r", func(a *agents) {
			a.withVolumes("new").east.addVolumeReplication("new")
			a.east.rbd("mirror image enable pool/%s snapshot", imageOf("new"))
		}),
		"a clone": unprotected("--flatten", func(a *agents) { a.withVolumes("new").makeClone("new") }),
		"a PVC that KubeVirt is filling": unprotected("still importing", func(a *agents) {
			a.withVolumes("new").east.annotate("new", "cdi.kubevirt.io/storage.pod.phase", "Running")
		}),
		"a PVC that isn't bound": unbound,
	}
}

// afterFault causes a fault, and gives the agents time to notice it and to tell each other.
func afterFault(w *world, f fault, mayHeal bool) *agents {
	a := w.withVolumes("a").startAgents()
	a.await("a", status.Protected)
	for _, agent := range []*testAgent{a.ofEast, a.ofWest} {
		// This is as in the agent's ClusterRole.
		agent.deny(func(_ string, o runtime.Object) bool { return is[*corev1.NodeList](o) })
		if !mayHeal {
			agent.preventHealing()
		}
	}
	f.cause(a)
	a.runFor(11 * time.Minute)
	return a
}

func (a *agents) requireAgreement(f fault) {
	a.t.Helper()
	claim := cmp.Or(f.claim, "a")
	byReader := map[string]status.Status{theCommand: a.command().everywhere().status()[claim]}
	for reader, agent := range map[string]*testAgent{eastsAgent: a.ofEast, westsAgent: a.ofWest} {
		if !agent.site.isDown.Load() && !agent.run.isKilled() {
			byReader[reader] = agent.status(claim).Status
		}
	}
	for reader, s := range byReader {
		d, differs := f.differences[reader]
		if !differs {
			require.Equal(a.t, f.state, s.State, "%s: %s", reader, encode(s))
			require.Contains(a.t, strings.Join(slices.Concat(s.Problems, s.Unknown), "\n"), f.text, reader)
			continue
		}
		require.Equal(a.t, d.state, s.State, "%s differs because %s: %s", reader, d.reason, encode(s))
		if d.notChecked != "" {
			require.Contains(a.t, encode(s.NotChecked), `"subject":"`+d.notChecked+`"`, reader)
		}
	}
}

func TestCommandAndAgentsGiveOneAnswer(t *testing.T) {
	for _, faults := range []map[string]fault{
		faultsOfObjects(), faultsOfTheGuard(), faultsOfCeph(),
		faultsOfEncryption(), faultsOfNewClaims(),
	} {
		for name, f := range faults {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				withModel(t, func(t *testing.T, w *world) {
					a := afterFault(w, f, !f.isHealed)
					a.requireAgreement(f)
					if f.isHealed {
						a.ofEast, a.ofWest = w.newAgent(w.east, w.west), w.newAgent(w.west, w.east)
						a.runFor(3 * time.Minute)
						a.requireAgreement(fault{state: status.Protected})
					}
				})
			})
		}
	}
}

func TestBothFailoversNameEachPVCThatAsksForProtection(t *testing.T) {
	for name, f := range faultsOfNewClaims() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withModel(t, func(t *testing.T, w *world) {
				afterFault(w, f, true)
				dryRun := func(do action) string {
					c := w.command().everywhere()
					c.DryRun = true
					return c.must(do)
				}
				require.Contains(t, dryRun(toWest), "/new: warning: it stays in east")
				const lost = `had no copy .*: new\n|/new: warning: west has a copy of its image`
				require.Regexp(t, lost, dryRun(forceWest), "while east answers")
				w.disaster()
				require.Regexp(t, lost, dryRun(forceWest), "from the agent's records")
			})
		})
	}
}

func TestNewPVCWithTheNameOfAReleasedVolumeIsListed(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := afterFault(w, fault{cause: func(a *agents) {
			a.east.deleteClaim("a")
			claim := claimNamed("a")
			claim.UID = "new"
			a.east.add(claim)
		}}, true)
		c := w.command().everywhere()
		report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
		require.NoError(t, err)
		var ofCommand, ofAgent []status.State
		for _, s := range report.Volumes {
			ofCommand = append(ofCommand, s.State)
		}
		for _, s := range a.ofEast.last.Volumes {
			ofAgent = append(ofAgent, s.State)
		}
		require.ElementsMatch(t, []status.State{status.Released, status.Unprotected}, ofCommand)
		require.ElementsMatch(t, []status.State{status.Released, status.Pending}, ofAgent)
	})
}

func TestForcedFailoverRemembersThatAVerificationIsOutdated(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		afterFault(w, fault{cause: func(a *agents) {
			require.Equal(t, 1, a.ofEast.verifyAll())
			a.runFor(time.Minute)
			a.restartMirrorPod()
		}}, true)
		w.disaster()
		require.Contains(t, w.command().must(forceWest), "a: warning: rbd-mirror has restarted since")
		require.Equal(t, volume.Outdated, w.command().status()["a"].Verification.Result)
	})
}

func TestNobodyCallsACopyEqualThatMayHaveBeenDamagedSince(t *testing.T) {
	for name, c := range map[string]struct {
		cause func(*agents)
		want  volume.VerificationResult
	}{
		"nothing has happened": {func(*agents) {}, volume.Equal},
		"rbd-mirror restarts":  {func(a *agents) { a.restartMirrorPod() }, volume.Outdated},
		"rbd-mirror restarts while the standby's agent is down": {
			func(a *agents) { a.ofWest.stop(); a.restartMirrorPod() }, volume.Outdated,
		},
		"the result is from the future": {func(a *agents) {
			inBothClusters(func(s *site) { a.recordVerification(s, volume.Equal, time.Now().Add(48*time.Hour)) })(a)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := afterFault(w, fault{cause: func(a *agents) {
					require.Equal(t, 1, a.ofEast.verifyAll())
					a.runFor(time.Minute)
					c.cause(a)
				}}, true)
				for reader, s := range a.statuses("a") {
					if s.State != notListed {
						require.Equal(t, c.want, ptr.Deref(s.Verification, volume.Verification{}).Result, reader)
					}
				}
			})
		})
	}
}

func TestAgentsReportNoProblemAfterAPlannedFailover(t *testing.T) {
	// Each agent in turn has its last round after another write of the command.
	for _, late := range []string{"east", "west"} {
		for last, isOver := 1, false; !isOver; last++ {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				a.await("a", status.Protected)
				writer, reader := a.ofEast, a.ofWest
				if late == "west" {
					writer, reader = reader, writer
				}
				c := w.command()
				c.afterWrite = func() {
					if c.writes == last {
						writer.round()
					}
				}
				c.must(toWest)
				isOver = last >= c.writes

				time.Sleep(20 * time.Second)
				reader.round()
				s := reader.status("a")
				require.Contains(t, []status.State{status.Protected, status.Pending}, s.State,
					"%s had a round after write %d: %s", late, last, encode(s.Status))
			})
		}
	}
}
