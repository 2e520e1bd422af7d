package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const rebindAdvice = "run volume rebind for this PVC in west"

func rebindEast(c *command) error { return rebindIn(c.east, c) }
func rebindWest(c *command) error { return rebindIn(c.west, c) }

// rebindIn also plays Kubernetes, which marks the PVC a as bound once it names a PersistentVolume that isn't
// reserved for another PVC.
func rebindIn(s *site, c *command) error {
	tool := c.afterWrite
	bind := func() {
		if claim := claimNamed("a"); s.has(claim) && claim.Spec.VolumeName != "" {
			pv := get(s, &corev1.PersistentVolume{Name: claim.Spec.VolumeName})
			if ref := pv.Spec.ClaimRef; ref.UID != "" && ref.UID != claim.UID {
				return
			}
			claim.Status.Phase = corev1.ClaimBound
			require.NoError(c.t, s.admin.Status().Update(c.t.Context(), claim))
		}
	}
	c.afterWrite = func() {
		if tool != nil {
			tool()
		}
		bind()
	}
	bind()
	return c.keep(rebind.Run(c.t.Context(), c.Options, s.cluster(c)))
}

// replaceClaim deletes the PVC a, and creates it again with the volume "second", as a deployment tool would.
func (s *site) replaceClaim() {
	s.t.Helper()
	s.deleteClaim("a")
	s.provision("a", "second")
	s.write("second", "of the second volume")
}

func (s *site) runPod(claim string) {
	s.t.Helper()
	s.add(&corev1.Pod{
		Namespace: "shop", Name: "of-" + claim,
		Spec: corev1.PodSpec{Volumes: []corev1.Volume{{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning},
	})
}

// statuses returns what the command status says about all volumes. Several of them can have the same PVC name.
// The model doesn't take scheduled snapshots, so the age of a copy doesn't count.
func (w *world) statuses() status.Report {
	w.t.Helper()
	c := w.command()
	report, err := status.Read(w.t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 24*time.Hour)
	require.NoError(w.t, err)
	return report
}

func (a *testAgent) reportsShadowed() bool {
	return len(volume.Filter(a.last.Volumes, func(s agent.VolumeStatus) bool { return s.IsShadowed })) > 0
}

// requireSecondRetained requires that the volume which had shadowed the other one can't be deleted with its PVC.
func (s *site) requireSecondRetained() {
	s.t.Helper()
	require.Equal(s.t, corev1.PersistentVolumeReclaimRetain,
		get(s, volumeNamed("second")).Spec.PersistentVolumeReclaimPolicy)
	require.True(s.t, s.image("second").Exists())
}

func TestShadowedVolumeIsReportedUntilItIsBoundAgain(t *testing.T) {
	for name, c := range map[string]struct {
		shadow func(w *world, inform func())
		// finish is what the admin still has to run after rebind.
		finish action
	}{
		"a standby": {func(w *world, _ func()) { w.west.replaceClaim() }, toWest},
		"a standby that a pod has found empty": {
			func(w *world, _ func()) { w.west.replaceClaim(); w.west.runPod("a") }, toWest,
		},
		"a standby whose original was pruned to stop the application": {
			func(w *world, inform func()) { w.east.deleteClaim("a"); inform(); w.west.replaceClaim() },
			func(c *command) error { return toWest(c.withReleased(failover.MoveReleased)) },
		},
		"a promoted volume": {
			func(w *world, inform func()) { w.command().must(toWest); inform(); w.west.replaceClaim() }, nil,
		},
		"a promoted volume that was released for a moment": {func(w *world, inform func()) {
			w.command().must(toWest)
			w.west.deleteClaim("a")
			inform()
			w.west.provision("a", "second")
		}, nil},
		"the former primary": {func(w *world, inform func()) {
			w.command().must(toWest)
			w.west.runPod("a")
			inform()
			w.west.remove(&corev1.Pod{Namespace: "shop", Name: "of-a"})
			w.command().must(toEast)
			w.west.replaceClaim()
		}, toWest},
	} {
		for _, informer := range []string{"the agents", "protect"} {
			t.Run(name+", with "+informer, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					want := w.withProtected("a").east.read("a")
					inform := func() {
						_ = runProtect(w.command())
						back := w.command()
						protect.Run(t.Context(), back.Options, w.west.cluster(back), w.east.cluster(back),
							protect.Options{})
					}
					var a *agents
					if informer == "the agents" {
						a = w.startAgents()
						inform = a.settle
					}
					inform()
					c.shadow(w, inform)
					inform()
					time.Sleep(2 * retirementDelay)
					inform()

					report := w.statuses()
					require.Contains(t, encode(report), rebindAdvice)
					require.NotContains(t, encode(report), "prune")
					for _, v := range report.Volumes {
						require.Contains(t, []status.State{status.Problem, status.Unprotected}, v.State, "%+v",
							v)
					}
					require.False(t, w.west.image("second").IsMirrored())
					require.True(t, a == nil || a.ofWest.reportsShadowed() && !a.ofEast.reportsShadowed())
					require.ErrorContains(t, toWest(w.command("a")), rebindAdvice)
					_ = runPrune(w.command())
					require.True(t, w.east.image("a").Exists() && w.west.image("a").Exists())

					w.command().must(rebindWest)
					inform()
					require.Equal(t, volumeNamed("a").Name, get(w.west, claimNamed("a")).Spec.VolumeName)
					if c.finish != nil {
						w.command().must(c.finish)
					}
					w.west.requireUsable("a", want)
					w.west.requireSecondRetained()
					inform()
					require.Contains(t, encode(w.statuses().Volumes), `"state":"protected"`)
					require.True(t, a == nil || !a.ofWest.reportsShadowed())
				})
			})
		}
	}
}

func TestPVCThatBothClustersHaveProvisioned(t *testing.T) {
	for name, start := range map[string]func(*world) func(){
		"protect":     func(w *world) func() { return func() { _ = runProtect(w.command()) } },
		"both agents": func(w *world) func() { return w.startAgents().settle },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withVolumes("a").east.read("a")
				w.west.provision("a", "second")
				inform := start(w)
				inform()
				inform()
				report := w.statuses()
				require.Contains(t, encode(report.Volumes), "the PVC in west has a volume of its own")
				require.Contains(t, encode(report.Notes),
					"StorageClass block in west: warning: without volumeBindingMode")
				require.NotContains(t, encode(report.Volumes), `"protected"`)

				w.command().must(rebindWest)
				inform()
				require.NotContains(t, encode(w.statuses()), "shadows")
				w.disaster()
				w.command().must(forceWest)
				w.west.requireUsable("a", want)
				w.west.requireSecondRetained()
			})
		})
	}
}

func TestForcedFailoverDoesNotPreferTheStandbysOwnVolume(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").west.provision("a", "second")
		w.startAgents().settle()
		w.west.isDown.Store(true)
		err := forceEast(w.command())
		require.ErrorContains(t, err, "in the cluster where the application hasn't been running")
		require.NotContains(t, err.Error(), "for this PVC in east")
	})
}

func TestPromotedVolumeThatLosesItsPVCIsNotOfferedForPruning(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		w.command().must(toWest)
		w.west.deleteClaim("a")
		require.Contains(t, encode(w.statuses()), "volume rebind west -n shop "+pvOf("a"))
		require.NotContains(t, encode(w.statuses()), "prune")
		w.command("a").must(rebindWest)
		w.west.requireUsable("a", want)
	})
}

// The empty volume of the standby cluster can be the first to be mirrored.
func TestVolumeThatAPodUsesIsMirroredAlthoughItShadowsACopy(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.west.provision("a", "second")
		a := w.startAgents()
		a.ofEast.round()
		w.east.editNamespace(withoutLabels)
		w.withVolumes("a").east.editNamespace(func(namespace *corev1.Namespace) {
			namespace.Labels = map[string]string{v1alpha1.StandbyLabel: "true"}
		})
		a.settle()
		w.east.label("a", v1alpha1.ProtectLabel, "true")
		a.settle()
		require.False(t, w.east.image("a").IsMirrored())
		w.east.runPod("a")
		a.settle()
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy")
	})
}

func TestRebindInADisaster(t *testing.T) {
	for name, c := range map[string]struct {
		// recreate is what the tool does as soon as the PVC is gone.
		recreate func(*site)
		want     string
	}{
		"nothing recreates the PVC": {func(*site) {}, ""},
		"a tool recreates it at once": {func(s *site) {
			claim := claimNamed("a")
			claim.Labels = map[string]string{"app": "a"}
			require.Empty(s.t, get(s, volumeNamed("a")).Spec.ClaimRef.UID, "Kubernetes would provision a volume")
			s.add(claim)
		}, ""},
		"its manifest doesn't fit": {func(s *site) { s.provision("a", "third") }, "was created again"},
	} {
		for order, actions := range map[string][]action{
			"before the failover": {rebindWest, forceWest},
			"after the failover": {func(c *command) error {
				require.ErrorContains(c.t, forceWest(c), rebindAdvice)
				require.True(c.t, c.west.isMountable("a"))
				return nil
			}, rebindWest},
		} {
			t.Run(name+", "+order, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					want := w.withProtected("a").east.read("a")
					w.west.replaceClaim()
					w.disaster()
					for _, do := range actions {
						run := w.command()
						run.afterWrite = func() {
							if !w.west.has(claimNamed("a")) {
								c.recreate(w.west)
							}
						}
						if err := do(run); err != nil {
							require.NotEmpty(t, c.want, "%v", err)
							require.ErrorContains(t, err, c.want)
							require.True(t, w.west.has(claimNamed("a")), "nobody has agreed to delete that PVC")
							return
						}
					}
					require.Empty(t, c.want)
					w.west.requireUsable("a", want)
					w.west.requireSecondRetained()
				})
			})
		}
	}
}

func TestRebindEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write := 1; write <= 4; write++ {
		withModel(t, func(t *testing.T, w *world) {
			want := w.withProtected("a").east.read("a")
			w.west.replaceClaim()
			killed := w.command("a")
			killed.lastWrite = write
			require.ErrorIs(t, rebindWest(killed), errKilled)
			w.command("a").must(rebindWest)
			w.command().must(toWest)
			w.west.requireUsable("a", want)
			w.west.requireSecondRetained()
		})
	}
}

func TestRebindChangesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world, *command)
		want    string
	}{
		"without a yes":   {func(_ *world, c *command) { c.impatient() }, "declined"},
		"in a dry run":    {func(_ *world, c *command) { c.DryRun = true }, ""},
		"for a wrong PVC": {func(_ *world, c *command) { c.Names = []string{"b"} }, "no PVC or protected volume b"},
		"without a copy": {
			func(w *world, _ *command) { w.model.edit(func() { delete(w.model.west.images, imageOf("a")) }) },
			"no complete copy",
		},
		"if the PVC replaces the volume on purpose": {
			func(w *world, _ *command) { w.west.annotate("a", v1alpha1.ReplacesAnnotation, volumeNamed("a").Name) }, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").west.replaceClaim()
				w.disaster()
				run := w.command()
				c.prepare(w, run)
				if err := rebindWest(run); c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
				require.Zero(t, run.writes)
			})
		})
	}
}

func TestSuccessorOfAPromotedVolumeIsProtected(t *testing.T) {
	for name, replace := range map[string]func(*agents){
		"after a pod has used the volume": func(a *agents) { a.west.runPod("a"); a.settle(); a.west.replaceClaim() },
		"with the annotation": func(a *agents) {
			a.west.replaceClaim()
			a.west.annotate("a", v1alpha1.ReplacesAnnotation, volumeNamed("a").Name)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withProtected("a").startAgents()
				w.command().must(toWest)
				replace(a)
				a.settle()
				a.settle()
				require.Equal(t, status.Protected, a.ofWest.status("a").State)
				require.Contains(t, encode(w.statuses()), "another volume has taken its name")
				require.Equal(t, volumeNamed("second").Name, get(w.east, claimNamed("a")).Spec.VolumeName)
			})
		})
	}
}

func TestAgentOnlyGuardsStandbyCopies(t *testing.T) {
	for name, c := range map[string]struct {
		change         func(*agents)
		inEast, inWest bool
	}{
		"a standby":               {func(*agents) {}, false, true},
		"its PVC is deleted":      {func(a *agents) { a.disaster(); a.west.deleteClaim("a") }, false, true},
		"its list is deleted":     {func(a *agents) { a.west.remove(a.west.standbyList()) }, false, true},
		"the original's PVC goes": {func(a *agents) { a.east.deleteClaim("a"); a.west.deleteClaim("a") }, false, true},
		"a failover":              {func(a *agents) { a.command().must(toWest) }, true, false},
		"it is retired": {func(a *agents) {
			a.east.deleteClaim("a")
			time.Sleep(2 * retirementDelay)
		}, false, false},
		"a tool has pruned both PVCs long ago": {func(a *agents) {
			a.east.adoptWithTools("a")
			a.settle()
			a.east.deleteClaim("a")
			a.west.deleteClaim("a")
			time.Sleep(2 * retirementDelay)
		}, false, true},
		"a failover leaves it behind": {func(a *agents) {
			a.withVolumes("b")
			a.await("b", status.Protected)
			a.east.deleteClaim("a")
			a.command().withReleased(failover.LeaveReleased).must(toWest)
		}, false, false},
		"unprotect": {func(a *agents) {
			a.east.label("a", v1alpha1.ProtectLabel, "false")
			a.command().must(runUnprotect)
		}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				a.await("a", status.Protected)
				c.change(a)
				a.settle()
				for s, want := range map[*site]bool{w.east: c.inEast, w.west: c.inWest} {
					require.Equal(t, want, s.standbyList().Volumes["shop/a"] == volumeNamed("a").Name, s.name)
				}
			})
		})
	}
}

func (s *site) standbyList() *v1alpha1.StandbyClaims {
	s.t.Helper()
	return get(s, &v1alpha1.StandbyClaims{
		Namespace: "rook-" + s.name, Name: v1alpha1.AgentName,
	})
}

func TestFirstCopyIsOnlyGuardedWhereStandbysAreAllowed(t *testing.T) {
	for name, isAllowed := range map[string]bool{"with the label": true, "without it": false} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				if !isAllowed {
					w.west.editNamespace(withoutLabels)
				}
				require.NoError(t, w.link.Slow(t.Context()))
				a.period = time.Second
				w.await("the copy has begun", func() bool { a.round(); return w.west.image("a").Exists() })
				a.round()
				require.False(t, w.west.has(volumeNamed("a")))
				require.Equal(t, isAllowed, len(w.west.standbyList().Volumes) == 1)
			})
		})
	}
}

func TestPodOnTheOldPrimaryIsReported(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a", "stopped").startAgents()
		a.await("a", status.Protected)
		w.east.runPod("a")
		w.east.label("a", "kustomize.toolkit.fluxcd.io/name", "shop")
		w.disaster()
		w.command().must(forceWest)
		w.west.runPod("a")
		a.settle()
		w.repair()
		a.settle()

		status := w.command().status()
		require.Regexp(t, "^pod of-a in east runs on outdated data, .* Stop the application in east with a commit",
			strings.Join(status["a"].Problems, "\n"))
		require.NotContains(t, encode(status), "in west runs")
		require.NotContains(t, encode(status["stopped"]), "outdated")
		require.True(t, a.ofEast.status("a").IsOutdatedInUse)
		require.False(t, a.ofEast.status("stopped").IsOutdatedInUse || a.ofWest.status("a").IsOutdatedInUse)
	})
}
