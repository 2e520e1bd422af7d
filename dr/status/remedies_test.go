package status_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// remedy is a message of volume status, and what it tells the user to do.
type remedy struct {
	// fault is the name of one of those that all readers have to agree on. cause follows it. Either can be empty.
	fault string
	cause func(*drtest.Agents)
	// message is a regular expression, which includes the words of the remedy.
	message string
	// next is the command on the last line, if the output has to end with one.
	next   string
	follow func(*drtest.Agents)
}

func running(do drtest.Action, names ...string) func(*drtest.Agents) {
	return func(a *drtest.Agents) { a.Command(names...).Must(do) }
}

func remediesWithProtect() []remedy {
	protects := func(fault, message string) remedy {
		return remedy{
			fault: fault, message: message + ": run volume protect", next: "protect east west -n shop a",
			follow: running(drtest.RunProtect, "a"),
		}
	}
	warns := func(message string, cause func(*drtest.Agents)) remedy {
		return remedy{cause: cause, message: message + ": run volume protect", follow: running(drtest.RunProtect)}
	}
	return []remedy{
		protects("the standby has no objects", "west has no PersistentVolume for it"),
		protects("the primary has no PV", "east has no PersistentVolume for it"),
		protects("the standby's reclaim policy is Delete", "in west can delete both images"),
		protects("the primary's reclaim policy is Delete", "in east can delete both images"),
		protects("the standby is marked as released", "would leave it behind"),
		protects("no schedule", "no schedule in east takes snapshots of it"),
		protects("only a longer schedule of the pool", "protected with an interval of 5m"),
		{
			fault: "a hand-made standby PVC can't bind", message: "can't bind.*volume protect",
			follow: running(drtest.RunProtect),
		},
		{fault: "a clone", message: "--flatten", follow: running(drtest.ProtectFlattened, "new")},
		warns("may not recognize it after a disaster", func(a *drtest.Agents) { a.East.Label("a", "tier", "gold") }),
		warns("west would only take a snapshot every 5m", func(a *drtest.Agents) {
			a.East.RBD("mirror snapshot schedule add --pool=pool --image=%s 1m", drtest.ImageOf("a"))
		}),
		warns("can still find its standby PVC", func(a *drtest.Agents) {
			a.East.DeleteClaim("a")
			time.Sleep(2 * drtest.RetirementDelay)
		}),
	}
}

func remediesWithOtherCommands() []remedy {
	rebind := func(in func(*drtest.Agents) *drtest.Site) func(*drtest.Agents) {
		return func(a *drtest.Agents) { require.NoError(a.T, drtest.RebindIn(in(a), a.Command("a"))) }
	}
	east := func(a *drtest.Agents) *drtest.Site { return a.East }
	west := func(a *drtest.Agents) *drtest.Site { return a.West }
	const disappeared = "have both disappeared. Bring them back with volume rebind, or delete .* volume prune"
	return []remedy{
		{fault: "the primary has lost both objects", message: disappeared, follow: rebind(east)},
		{fault: "the primary has lost both objects", message: disappeared, follow: running(drtest.RunPrune, "a")},
		{fault: "the primary's PVC is deleted", message: "it is released.*volume rebind east", follow: rebind(east)},
		{fault: "the primary's PVC is deleted", message: "it is released", follow: running(drtest.PruneRecent, "a")},
		{fault: "a new PVC shadows the copy", message: "shadows the mirrored volume.*rebind", follow: rebind(west)},
		{
			fault: "the primary's PV waits for a PVC", message: "has no PVC there: run the failover again",
			follow: running(drtest.ToEast),
		},
		{
			fault: "both images are primary", message: "east is back", next: "failback east west -A",
			follow: running(drtest.FailBack),
		},
		{
			fault:   "both images are primary",
			cause:   running(drtest.Despite(drtest.ForceEast, volume.OutdatedDoubt), "a"),
			message: "discard one version with volume resync", follow: running(drtest.DiscardNewerWest, "a"),
		},
		{
			fault: "neither image is primary", message: "primary in neither cluster: finish with volume failover",
			follow: running(drtest.ToWest),
		},
		{fault: "the copy is damaged", message: "didn't match the original.*--repair", follow: running(drtest.Repair)},
		{
			cause: func(a *drtest.Agents) {
				a.Command().Must(drtest.RunVerify)
				time.Sleep(time.Minute)
				a.ResumeTransfer("a", a.RestartMirrorPod)
			},
			message: "may have resumed a transfer.*run volume verify",
			follow:  func(a *drtest.Agents) { time.Sleep(time.Minute); a.Command().Must(drtest.RunVerify) },
		},
	}
}

func remediesByHand() []remedy {
	restartAgents := func(a *drtest.Agents) {
		a.OfEast, a.OfWest = a.NewAgent(a.East, a.West), a.NewAgent(a.West, a.East)
		runFor(a, 2*time.Minute)
	}
	wait := func(a *drtest.Agents) { runFor(a, 11*time.Minute) }
	adding := func(object func(*drtest.Agents) client.Object) func(*drtest.Agents) {
		return func(a *drtest.Agents) { a.West.Add(object(a)) }
	}
	const manifests = "Apply the manifests of the volume agent there again"
	return []remedy{
		{
			fault: "the policy is gone", message: manifests,
			follow: adding(func(*drtest.Agents) client.Object { return drtest.GuardPolicy() }),
		},
		{
			fault: "the binding is gone", message: manifests,
			follow: adding(func(a *drtest.Agents) client.Object { return a.West.GuardBinding() }),
		},
		{
			fault: "the list is deleted, and the agent may not write it", cause: wait,
			message: "Allow this write", follow: restartAgents,
		},
		{
			fault: "the standby's agent has stopped", cause: wait,
			message: "hasn't worked on pool .* Check its Deployment", follow: restartAgents,
		},
		{
			fault: "CephFS beside a protected PVC", message: "CephFS.*" + v1alpha1.ProtectLabel + "=false",
			follow: func(a *drtest.Agents) { a.East.Label("new", v1alpha1.ProtectLabel, "false") },
		},
		{
			fault: "the scheduler is stuck", cause: wait, message: "ceph mgr fail",
			follow: func(a *drtest.Agents) {
				a.Model.Edit(func() { a.Model.IsSchedulerStuck = false })
				runFor(a, 6*time.Minute)
			},
		},
		{
			cause:   func(a *drtest.Agents) { drtest.SplitBrain(a.World); a.East.RunPod("a") },
			message: "runs on outdated data.* Stop the application in east", next: "failback east west -A",
			follow: func(a *drtest.Agents) { a.East.Remove(&corev1.Pod{Namespace: "shop", Name: "of-a"}) },
		},
	}
}

func remediesInSettings() []remedy {
	inWest := func(change func(*drtest.ModelSite)) func(*drtest.Agents) {
		return func(a *drtest.Agents) { a.Model.Edit(func() { change(a.Model.West) }) }
	}
	runAs := func(s *drtest.Site, ids string) {
		s.EditNamespace(func(n *corev1.Namespace) { n.Annotations["openshift.io/sa.scc.uid-range"] = ids })
	}
	return []remedy{
		{
			cause:   inWest(func(m *drtest.ModelSite) { m.Available = 0 }),
			message: "is full, so rbd-mirror can't go on. Add capacity",
			follow:  inWest(func(m *drtest.ModelSite) { m.Available = 1 << 40 }),
		},
		{
			cause:   inWest(func(m *drtest.ModelSite) { m.Missing = []string{"IoCtx::mapext"} }),
			message: "Give Deployment rook-ceph-tools the image of the CephCluster",
			follow:  inWest(func(m *drtest.ModelSite) { m.Missing = nil }),
		},
		{
			cause:   func(a *drtest.Agents) { runAs(a.East, "1000/10"); runAs(a.West, "2000/10") },
			message: "Copy these annotations of the namespace to the standby cluster: openshift.io/sa.scc.uid-range",
			follow:  func(a *drtest.Agents) { runAs(a.West, "1000/10") },
		},
	}
}

// The agents don't run unless a case needs them, because they would carry out many of the remedies by themselves.
func TestMessageGoesAwayWithItsRemedy(t *testing.T) {
	faults := faultsOfObjects()
	for _, more := range []map[string]fault{faultsOfTheGuard(), faultsOfCeph(), faultsOfNewClaims()} {
		maps.Copy(faults, more)
	}
	remedies := slices.Concat(remediesWithProtect(), remediesWithOtherCommands(), remediesByHand(),
		remediesInSettings())
	for _, r := range remedies {
		t.Run(strings.TrimSpace(r.fault+" "+r.message), func(t *testing.T) {
			t.Parallel()
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				// The second volume keeps the output from being empty when the first one has been pruned.
				a := w.WithVolumes("a", "b").StartAgents()
				a.Await("a", status.Protected)
				if r.fault != "" {
					faults[r.fault].cause(a)
				}
				if r.cause != nil {
					r.cause(a)
				}
				before := look(w)
				require.Regexp(t, r.message, before.words())
				if r.next != "" {
					require.Equal(t, program+r.next, before.lastLine())
				}
				r.follow(a)
				require.NotRegexp(t, r.message, look(w).words())
			})
		})
	}
}
