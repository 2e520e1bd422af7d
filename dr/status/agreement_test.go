package status_test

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
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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
	cause func(*drtest.Agents)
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

func inBothClusters(do func(*drtest.Site)) func(*drtest.Agents) {
	return func(a *drtest.Agents) { do(a.East); do(a.West) }
}

// recreateClaimByHand replaces the PVC a with one that names the same PersistentVolume, and leaves its claimRef alone.
func recreateClaimByHand(s *drtest.Site) {
	s.T.Helper()
	claim := drtest.Get(s, drtest.ClaimNamed("a"))
	s.DeleteClaim("a")
	claim.ResourceVersion, claim.UID, claim.ManagedFields = "", "made by hand", nil
	claim.Status.Phase = corev1.ClaimPending
	s.Add(claim)
}

// inLabeledNamespace provisions the PVC team/new, which has no neighbors, and changes its PersistentVolume.
func inLabeledNamespace(change func(*corev1.CSIPersistentVolumeSource)) func(*drtest.Agents) {
	return func(a *drtest.Agents) {
		a.East.Add(&corev1.Namespace{
			Name: "team", Labels: map[string]string{v1alpha1.ProtectLabel: "true"},
		})
		a.East.Provision("team/new", "new")
		a.East.EditVolume("new", func(pv *corev1.PersistentVolume) { change(pv.Spec.CSI) })
	}
}

// deny makes the API server refuse the requests of an agent for which the function returns true.
func deny(a *drtest.Agent, isDenied func(verb string, o runtime.Object) bool) {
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
func preventHealing(a *drtest.Agent) {
	deny(a, func(verb string, o runtime.Object) bool {
		return verb == "write" && (is[*corev1.PersistentVolume](o) || is[*corev1.PersistentVolumeClaim](o))
	})
	a.Command.Before = func(_ *drtest.Site, text string) error {
		if strings.HasPrefix(text, "schedule ") {
			return errors.New("access denied")
		}
		return nil
	}
}

func stop(a *drtest.Agent) { a.Command.LastWrite = 1 }

// runFor runs the rounds of the agents that haven't stopped, and takes the scheduled snapshots. A round may fail in
// part.
func runFor(a *drtest.Agents, d time.Duration) {
	a.T.Helper()
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(a.Period) {
		a.Model.TakeDueSnapshots()
		time.Sleep(5 * time.Second)
		for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
			if agent.Site.IsDown.Load() || agent.Command.IsKilled() {
				agent.Last.Volumes = nil
				continue
			}
			var err error
			agent.Last, err = agent.Round(a.T.Context())
			require.NoError(a.T, err)
		}
	}
}

func faultsOfObjects() map[string]fault {
	type pv = *corev1.PersistentVolume
	inWest := func(change func(pv)) func(*drtest.Agents) {
		return func(a *drtest.Agents) { a.West.EditVolume("a", change) }
	}
	deletes := func(p pv) { p.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete }
	loses := func(c *corev1.PersistentVolumeClaim) { c.Status.Phase = corev1.ClaimLost }
	unusable := func(text string, change func(pv)) fault {
		return fault{cause: inWest(change), state: status.Problem, text: text}
	}
	healed := func(text string, cause func(*drtest.Agents)) fault {
		return fault{cause: cause, state: status.Problem, text: text, isHealed: true}
	}
	return map[string]fault{
		"nothing": {cause: func(*drtest.Agents) {}, state: status.Protected},
		"the standby has no objects": healed("",
			func(a *drtest.Agents) { a.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a")) }),
		"the primary has no PV": {
			cause: func(a *drtest.Agents) { a.East.Remove(drtest.VolumeNamed("a")) }, state: status.Problem,
			text: "has no PersistentVolume",
		},
		"the primary has lost both objects": {
			cause: func(a *drtest.Agents) { a.East.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a")) },
			state: status.Problem,
			text:  "have both disappeared",
		},
		"the primary's PV waits for a PVC": {cause: func(a *drtest.Agents) {
			a.East.Remove(drtest.ClaimNamed("a"))
			a.East.EditVolume("a", func(p pv) { p.Spec.ClaimRef.UID = "" })
		}, state: status.Problem, text: "has no PVC there"},
		"the primary's PVC is deleted": {
			cause: func(a *drtest.Agents) { a.East.DeleteClaim("a") }, state: status.Released,
		},
		"the standby's reclaim policy is Delete": healed("can delete both images", inWest(deletes)),
		"the primary's reclaim policy is Delete": healed("can delete both images",
			func(a *drtest.Agents) { a.East.EditVolume("a", deletes) }),
		"the standby's PVC is lost": {cause: func(a *drtest.Agents) {
			claim := drtest.Get(a.West, drtest.ClaimNamed("a"))
			loses(claim)
			require.NoError(a.T, a.West.Admin.Status().Update(a.T.Context(), claim))
		}, state: status.Problem, text: "has lost its PersistentVolume"},
		"the standby is marked as released": healed("still considers it released",
			inWest(func(p pv) { p.Annotations[v1alpha1.ReleasedAnnotation] = "unknown" })),
		"a hand-made standby PVC can't bind": healed("can't bind",
			func(a *drtest.Agents) { recreateClaimByHand(a.West) }),
		"a hand-made primary PVC can't bind": healed("can't bind",
			func(a *drtest.Agents) { recreateClaimByHand(a.East) }),
		"a new PVC shadows the copy": {cause: func(a *drtest.Agents) {
			a.West.ReplaceClaim()
			a.West.Label("a", v1alpha1.ProtectLabel, "false")
		}, state: status.Problem, text: "shadows the mirrored volume"},
		"the PVC is a hook": {
			cause: func(a *drtest.Agents) { a.East.Annotate("a", "helm.sh/hook", "pre-install") },
			state: status.Problem,
			text:  "helm.sh/hook",
		},
		"a VolumeReplication manages the primary": {
			cause: func(a *drtest.Agents) { a.East.AddVolumeReplication("a") }, state: status.Problem,
			text: "VolumeReplication r",
		},
		"a VolumeReplication manages the standby": {
			cause: func(a *drtest.Agents) { a.West.AddVolumeReplication("a") }, state: status.Problem,
			text: "VolumeReplication r",
		},
		"the standby's agent may not copy a new label": {
			cause: func(a *drtest.Agents) { preventHealing(a.OfWest); a.East.Label("a", "tier", "gold") },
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
			p.Spec.CSI.VolumeHandle = rbd.Handle{ClusterID: "rook-west", PoolID: 9, UUID: drtest.UUIDOf("a")}.String()
		}),
		"the driver knows the handle as another image": {cause: func(a *drtest.Agents) {
			require.NoError(a.T, a.West.Pool().SetOmap(a.T.Context(), "csi.volume."+drtest.UUIDOf("a"),
				map[string]string{"csi.imagename": "other"}))
		}, state: status.Problem, text: "knows its volumeHandle as image"},
		"the standby's Secret is deleted": {
			cause: func(a *drtest.Agents) {
				a.West.Remove(&corev1.Secret{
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
	removeList := func(s *drtest.Site) {
		s.Remove(&v1alpha1.StandbyClaims{
			Namespace: "rook-" + s.Name, Name: v1alpha1.AgentName,
		})
	}
	const notEnforced = "or its binding is missing or has been changed"
	return map[string]fault{
		"the policy is gone": {
			cause: func(a *drtest.Agents) { a.West.Remove(drtest.GuardPolicy()) }, state: status.Problem,
			text: notEnforced,
		},
		"the binding is gone": {
			cause: func(a *drtest.Agents) { a.West.Remove(a.West.GuardBinding()) },
			state: status.Problem,
			text:  notEnforced,
		},
		"the binding only warns": {cause: func(a *drtest.Agents) {
			binding := drtest.Get(a.West, a.West.GuardBinding())
			binding.Spec.ValidationActions = []admissionregistrationv1.ValidationAction{admissionregistrationv1.Warn}
			require.NoError(a.T, a.West.Admin.Update(a.T.Context(), binding))
		}, state: status.Problem, text: notEnforced},
		"the primary's cluster has no policy": {
			cause: func(a *drtest.Agents) { a.East.Remove(drtest.GuardPolicy()) }, state: status.Protected,
		},
		"the list is deleted": {cause: func(a *drtest.Agents) { removeList(a.West) }, state: status.Protected},
		"the list is deleted, and the agent may not write it": {
			cause: func(a *drtest.Agents) { removeList(a.West); deny(a.OfWest, isList) }, state: status.Problem,
			text: "can't list the PVCs to guard",
		},
		"the list is deleted, and the agent has stopped": {
			cause: func(a *drtest.Agents) { removeList(a.West); stop(a.OfWest) }, state: status.Problem,
			text: "isn't running",
			differences: map[string]difference{
				eastsAgent: {status.Problem, "it only knows west's objects from the agent there", volume.Objects},
			},
		},
		"the policy is gone, and the agent has stopped": {
			cause: func(a *drtest.Agents) { a.West.Remove(drtest.GuardPolicy()); stop(a.OfWest) },
			state: status.Problem,
			text:  notEnforced,
			differences: map[string]difference{
				eastsAgent: {status.Problem, "it only knows west's objects from the agent there", volume.Objects},
			},
		},
		"the binding is for another policy": {cause: func(a *drtest.Agents) {
			binding := drtest.Get(a.West, a.West.GuardBinding())
			binding.Spec.PolicyName = "other"
			require.NoError(a.T, a.West.Admin.Update(a.T.Context(), binding))
		}, state: status.Problem, text: notEnforced},
		"the list is deleted, and the agent may neither read nor write it": {
			cause: func(a *drtest.Agents) {
				removeList(a.West)
				deny(a.OfWest, func(_ string, o runtime.Object) bool {
					return is[*v1alpha1.StandbyClaims](o) ||
						o.GetObjectKind().GroupVersionKind().Kind == "StandbyClaims"
				})
			}, state: status.Problem, text: "can't list the PVCs to guard",
		},
		"the agent may not read the policy": {
			cause: func(a *drtest.Agents) {
				a.West.Remove(drtest.GuardPolicy())
				deny(a.OfWest, func(_ string, o runtime.Object) bool {
					return is[*admissionregistrationv1.ValidatingAdmissionPolicy](o)
				})
			}, state: status.Problem, text: notEnforced,
			differences: forBothAgents(difference{status.Protected, "its ClusterRole has been changed", volume.Guard}),
		},
	}
}

func faultsOfCeph() map[string]fault {
	problem := func(text string, cause func(*drtest.Agents)) fault {
		return fault{cause: cause, state: status.Problem, text: text}
	}
	inModel := func(change func(*drtest.Model)) func(*drtest.Agents) {
		return func(a *drtest.Agents) { a.Model.Edit(func() { change(a.Model) }) }
	}
	unschedule := func(a *drtest.Agents) {
		a.East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
	}
	inTwoDays := func() time.Time { return time.Now().Add(48 * time.Hour) }
	return map[string]fault{
		"no schedule": {cause: unschedule, state: status.Problem, text: "no schedule", isHealed: true},
		"only a longer schedule of the pool": {cause: func(a *drtest.Agents) {
			unschedule(a)
			a.East.RBD("mirror snapshot schedule add --pool=pool 24h")
		}, state: status.Problem, text: "it was protected with an interval of 5m", isHealed: true},
		"the scheduler is stuck": problem("ceph mgr fail", func(a *drtest.Agents) {
			inModel(func(m *drtest.Model) { m.IsSchedulerStuck = true })(a)
			runFor(a, 5*time.Minute)
		}),
		"no delete delay": problem("run connect, which sets it",
			func(a *drtest.Agents) { a.West.RBD("config pool remove pool rbd_mirroring_delete_delay") }),
		"the admin wants no delete delay": {
			cause: func(a *drtest.Agents) { a.West.SetDeleteDelay(0) }, state: status.Protected,
		},
		"the standby lacks the data pool": problem("Ceph would store the copy in pool", inModel(func(m *drtest.Model) {
			m.East.Images[drtest.ImageOf("a")].DataPool, m.West.DataPool = "data", ""
		})),
		"the copy is in the wrong data pool": problem("To copy it again",
			inModel(func(m *drtest.Model) { m.East.Images[drtest.ImageOf("a")].DataPool = "data" })),
		"rbd-mirror has no pod": problem("it has no pod", func(a *drtest.Agents) { a.West.ScaleMirrorToZero() }),
		"rbd-mirror crashes":    problem("it has crashed", func(a *drtest.Agents) { crashMirror(a.West) }),
		"rbd-mirror has stopped in a running pod": problem("although its pod is running",
			func(a *drtest.Agents) { require.NoError(a.T, a.West.StopMirror(a.T.Context())) }),
		"rbd-mirror has resumed a transfer": {
			cause: func(a *drtest.Agents) { a.ResumeTransfer("a", a.West.RestartMirrorWithPod) },
			state: status.Problem, text: "may have resumed a transfer",
			differences: map[string]difference{
				eastsAgent: {state: status.Pending, reason: "it is about to compare the copy"},
				westsAgent: {state: status.Pending, reason: "the other agent is about to compare the copy"},
			},
		},
		"rbd-mirror has restarted between two transfers": {
			cause: func(a *drtest.Agents) { a.West.RestartMirrorWithPod(); a.Round() }, state: status.Protected,
		},
		"rbd-mirror has lost its link": problem("has lost its connection", func(a *drtest.Agents) {
			a.OfEast.Peer, a.OfWest.Peer = a.West.Call, a.East.Call
			require.NoError(a.T, a.Link.Cut(a.T.Context()))
		}),
		"the primary image is deleted": problem("is gone, and so is its copy",
			func(a *drtest.Agents) { a.East.RBD("rm pool/%s", drtest.ImageOf("a")) }),
		"the copy is deleted, and stays away": problem("has no image", inModel(func(m *drtest.Model) {
			delete(m.West.Images, drtest.ImageOf("a"))
			m.West.IsMirrorStopped = true
		})),
		"the mirroring is disabled": {cause: func(a *drtest.Agents) {
			inBothClusters(func(s *drtest.Site) { s.EditNamespace(drtest.WithoutLabels) })(a)
			a.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a"))
		}, state: status.Unprotected, text: "isn't mirrored"},
		"both images are primary": problem("split-brain", func(a *drtest.Agents) { drtest.SplitBrain(a.World) }),
		"neither image is primary": problem("primary in neither cluster",
			func(a *drtest.Agents) { a.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a")) }),
		"the copy is damaged": problem("didn't match the original", func(a *drtest.Agents) {
			a.Spoil("a")
			require.Error(a.T, drtest.RunVerify(a.Command()))
		}),
		"the primary's equal is from the future": problem("didn't match the original", func(a *drtest.Agents) {
			a.RecordVerification(a.East, volume.Equal, inTwoDays())
			a.RecordVerification(a.West, volume.Different, time.Now())
		}),
		"the standby's equal is a little ahead": problem("didn't match the original", func(a *drtest.Agents) {
			a.RecordVerification(a.East, volume.Different, time.Now())
			a.RecordVerification(a.West, volume.Equal, time.Now().Add(10*time.Minute))
		}),
		"the damage is from the future": problem("didn't match the original",
			func(a *drtest.Agents) { a.RecordVerification(a.East, volume.Different, inTwoDays()) }),
		"east is down": {cause: func(a *drtest.Agents) {
			a.Disaster()
			inModel(func(m *drtest.Model) { m.IsSchedulerStuck = true })(a)
		}, state: status.Unknown, text: "no route to host"},
		"the standby's agent has stopped": {
			cause: func(a *drtest.Agents) { stop(a.OfWest) }, state: status.Problem, text: "nothing verifies the copy",
		},
		"the primary's agent has stopped, and its PV could be deleted": {
			cause: func(a *drtest.Agents) {
				stop(a.OfEast)
				a.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
				})
			}, state: status.Problem, text: "can delete both images",
			differences: map[string]difference{
				westsAgent: {status.Problem, "it only knows east's objects from the agent there", volume.Objects},
			},
		},
	}
}

func faultsOfEncryption() map[string]fault {
	// The model doesn't name the user of its peer, so the modes are set for a user without a name.
	with := func(in func(*drtest.Model) *drtest.ModelSite, osd rbd.Daemon, modes ...string) func(*drtest.Agents) {
		osd.Name = "osd.0"
		transport := rbd.Transport{Daemons: []rbd.Daemon{osd}}
		for _, value := range modes {
			transport.Config = []rbd.ConfigEntry{{Name: rbd.ClientModeOption, Value: value}}
		}
		return func(a *drtest.Agents) { a.Model.Edit(func() { in(a.Model).Transport = transport }) }
	}
	east := func(m *drtest.Model) *drtest.ModelSite { return m.East }
	west := func(m *drtest.Model) *drtest.ModelSite { return m.West }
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
			cause: func(a *drtest.Agents) { with(east, rbd.Daemon{})(a); stop(a.OfWest) }, state: status.Problem,
			text: "without encryption",
			differences: map[string]difference{
				eastsAgent: {status.Problem, "its key can't read the options of its own Ceph cluster", volume.Objects},
			},
		},
	}
}

// faultsOfNewClaims are about a PVC that asks for protection, but doesn't get it.
func faultsOfNewClaims() map[string]fault {
	type csi = *corev1.CSIPersistentVolumeSource
	onlyInEast := difference{notListed, "west has nothing of this PVC", ""}
	unprotected := func(text string, cause func(*drtest.Agents)) fault {
		return fault{
			cause: cause, claim: "new", state: status.Unprotected, text: text,
			differences: map[string]difference{westsAgent: onlyInEast},
		}
	}
	unbound := unprotected("not bound", func(a *drtest.Agents) { a.East.Add(drtest.ClaimNamed("new")) })
	unbound.differences[eastsAgent] = difference{status.Pending, "it protects the PVC when that is bound", ""}
	return map[string]fault{
		"CephFS beside a protected PVC": unprotected("CephFS",
			func(a *drtest.Agents) { a.East.ProvisionCephFS("new") }),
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
		"a wrong label": unprotected("must be true or false", func(a *drtest.Agents) {
			a.WithVolumes("new").East.Label("new", v1alpha1.ProtectLabel, "yes")
		}),
		"a VolumeReplication that hasn't begun": unprotected("VolumeReplication r",
			func(a *drtest.Agents) { a.WithVolumes("new").East.AddVolumeReplication("new") }),
		"a VolumeReplication that mirrors it": unprotected("VolumeReplication r", func(a *drtest.Agents) {
			a.WithVolumes("new").East.AddVolumeReplication("new")
			a.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf("new"))
		}),
		"a clone": unprotected("--flatten", func(a *drtest.Agents) { a.WithVolumes("new").MakeClone("new") }),
		"a PVC that KubeVirt is filling": unprotected("still importing", func(a *drtest.Agents) {
			a.WithVolumes("new").East.Annotate("new", "cdi.kubevirt.io/storage.pod.phase", "Running")
		}),
		"a PVC that isn't bound": unbound,
	}
}

// afterFault causes a fault, and gives the agents time to notice it and to tell each other.
func afterFault(w *drtest.World, f fault, mayHeal bool) *drtest.Agents {
	a := w.WithVolumes("a").StartAgents()
	a.Await("a", status.Protected)
	for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
		// This is as in the agent's ClusterRole.
		deny(agent, func(_ string, o runtime.Object) bool { return is[*corev1.NodeList](o) })
		if !mayHeal {
			preventHealing(agent)
		}
	}
	f.cause(a)
	runFor(a, 11*time.Minute)
	return a
}

func requireAgreement(a *drtest.Agents, f fault) {
	a.T.Helper()
	claim := cmp.Or(f.claim, "a")
	byReader := map[string]status.Status{theCommand: a.Command().Everywhere().Status()[claim]}
	for reader, agent := range map[string]*drtest.Agent{eastsAgent: a.OfEast, westsAgent: a.OfWest} {
		if !agent.Site.IsDown.Load() && !agent.Command.IsKilled() {
			byReader[reader] = agent.Status(claim).Status
		}
	}
	for reader, s := range byReader {
		d, differs := f.differences[reader]
		if !differs {
			require.Equal(a.T, f.state, s.State, "%s: %s", reader, drtest.Encode(s))
			require.Contains(a.T, strings.Join(slices.Concat(s.Problems, s.Unknown), "\n"), f.text, reader)
			continue
		}
		require.Equal(a.T, d.state, s.State, "%s differs because %s: %s", reader, d.reason, drtest.Encode(s))
		if d.notChecked != "" {
			require.Contains(a.T, drtest.Encode(s.NotChecked), `"subject":"`+d.notChecked+`"`, reader)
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
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					a := afterFault(w, f, !f.isHealed)
					requireAgreement(a, f)
					if f.isHealed {
						a.OfEast, a.OfWest = w.NewAgent(w.East, w.West), w.NewAgent(w.West, w.East)
						runFor(a, 3*time.Minute)
						requireAgreement(a, fault{state: status.Protected})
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
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				afterFault(w, f, true)
				dryRun := func(do drtest.Action) string {
					c := w.Command().Everywhere()
					c.DryRun = true
					return c.Must(do)
				}
				require.Contains(t, dryRun(drtest.ToWest), "/new: warning: it stays in east")
				const lost = `had no copy .*: new\n|/new: warning: west has a copy of its image`
				require.Regexp(t, lost, dryRun(drtest.ForceWest), "while east answers")
				w.Disaster()
				require.Regexp(t, lost, dryRun(drtest.ForceWest), "from the agent's records")
			})
		})
	}
}

func TestNewPVCWithTheNameOfAReleasedVolumeIsListed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := afterFault(w, fault{cause: func(a *drtest.Agents) {
			a.East.DeleteClaim("a")
			claim := drtest.ClaimNamed("a")
			claim.UID = "new"
			a.East.Add(claim)
		}}, true)
		c := w.Command().Everywhere()
		report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
		require.NoError(t, err)
		var ofCommand, ofAgent []status.State
		for _, s := range report.Volumes {
			ofCommand = append(ofCommand, s.State)
		}
		for _, s := range a.OfEast.Last.Volumes {
			ofAgent = append(ofAgent, s.State)
		}
		require.ElementsMatch(t, []status.State{status.Released, status.Unprotected}, ofCommand)
		require.ElementsMatch(t, []status.State{status.Released, status.Pending}, ofAgent)
	})
}

func TestForcedFailoverRemembersThatAVerificationIsOutdated(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		afterFault(w, fault{cause: func(a *drtest.Agents) {
			require.Equal(t, 1, a.OfEast.VerifyAll())
			runFor(a, time.Minute)
			a.ResumeTransfer("a", a.RestartMirrorPod)
		}}, true)
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceUnverified), "may have resumed a transfer")
		require.Equal(t, volume.Outdated, w.Command().Status()["a"].Verification.Result)
	})
}

func TestNobodyCallsACopyEqualThatMayHaveBeenDamagedSince(t *testing.T) {
	for name, c := range map[string]struct {
		cause func(*drtest.Agents)
		want  volume.VerificationResult
	}{
		"nothing has happened": {func(*drtest.Agents) {}, volume.Equal},
		"rbd-mirror resumes a transfer": {
			func(a *drtest.Agents) { a.ResumeTransfer("a", a.RestartMirrorPod) }, volume.Outdated,
		},
		"rbd-mirror restarts while the standby's agent is down": {
			func(a *drtest.Agents) { stop(a.OfWest); a.RestartMirrorPod() }, volume.Outdated,
		},
		"the result is from the future": {func(a *drtest.Agents) {
			inBothClusters(func(s *drtest.Site) {
				a.RecordVerification(s, volume.Equal, time.Now().Add(48*time.Hour))
			})(a)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := afterFault(w, fault{cause: func(a *drtest.Agents) {
					require.Equal(t, 1, a.OfEast.VerifyAll())
					runFor(a, time.Minute)
					c.cause(a)
				}}, true)
				for reader, s := range a.Statuses("a") {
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
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.Await("a", status.Protected)
				writer, reader := a.OfEast, a.OfWest
				if late == "west" {
					writer, reader = reader, writer
				}
				c := w.Command()
				c.AfterWrite = func() {
					if c.Writes == last {
						writer.RunRound()
					}
				}
				c.Must(drtest.ToWest)
				isOver = last >= c.Writes

				time.Sleep(20 * time.Second)
				reader.RunRound()
				s := reader.Status("a")
				require.Contains(t, []status.State{status.Protected, status.Pending}, s.State,
					"%s had a round after write %d: %s", late, last, drtest.Encode(s.Status))
			})
		}
	}
}
