package rebind_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const rebindAdvice = "run volume rebind for this PVC in west"

func rebindEast(c *drtest.Command) error { return drtest.RebindIn(c.East, c) }

func reportsShadowed(a *drtest.Agent) bool {
	return len(volume.Filter(a.Last.Volumes, func(s agent.VolumeStatus) bool { return s.IsShadowed })) > 0
}

// requireSecondRetained requires that the volume which had shadowed the other one can't be deleted with its PVC.
func requireSecondRetained(s *drtest.Site) {
	s.T.Helper()
	require.Equal(s.T, corev1.PersistentVolumeReclaimRetain,
		drtest.Get(s, drtest.VolumeNamed("second")).Spec.PersistentVolumeReclaimPolicy)
	require.True(s.T, s.Image("second").Exists())
}

func TestShadowedVolumeIsReportedUntilItIsBoundAgain(t *testing.T) {
	for name, c := range map[string]struct {
		shadow func(w *drtest.World, inform func())
		// finish is what the admin still has to run after rebind.
		finish drtest.Action
	}{
		"a standby": {func(w *drtest.World, _ func()) { w.West.ReplaceClaim() }, drtest.ToWest},
		"a standby that a pod has found empty": {
			func(w *drtest.World, _ func()) { w.West.ReplaceClaim(); w.West.RunPod("a") }, drtest.ToWest,
		},
		"a standby whose original was pruned to stop the application": {
			func(w *drtest.World, inform func()) { w.East.DeleteClaim("a"); inform(); w.West.ReplaceClaim() },
			func(c *drtest.Command) error { return drtest.ToWest(c.WithReleased(failover.MoveReleased)) },
		},
		"a promoted volume": {
			func(w *drtest.World, inform func()) { w.Command().Must(drtest.ToWest); inform(); w.West.ReplaceClaim() },
			nil,
		},
		"a promoted volume that was released for a moment": {func(w *drtest.World, inform func()) {
			w.Command().Must(drtest.ToWest)
			w.West.DeleteClaim("a")
			inform()
			w.West.Provision("a", "second")
			w.West.Write("second", "of the second volume")
		}, nil},
		"the former primary": {func(w *drtest.World, inform func()) {
			w.Command().Must(drtest.ToWest)
			w.West.RunPod("a")
			inform()
			w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-a"})
			w.Command().Must(drtest.ToEast)
			w.West.ReplaceClaim()
		}, drtest.ToWest},
	} {
		for _, informer := range []string{"the agents", "protect"} {
			t.Run(name+", with "+informer, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want := w.WithProtected("a").East.Read("a")
					inform := func() {
						_ = drtest.RunProtect(w.Command())
						back := w.Command()
						protect.Run(t.Context(), back.Options, w.West.Cluster(back), w.East.Cluster(back),
							protect.Options{})
					}
					var a *drtest.Agents
					if informer == "the agents" {
						a = w.StartAgents()
						inform = a.Settle
					}
					inform()
					c.shadow(w, inform)
					inform()
					time.Sleep(2 * drtest.RetirementDelay)
					inform()

					report := w.Statuses()
					require.Contains(t, drtest.Encode(report), rebindAdvice)
					require.NotContains(t, drtest.Encode(report), "prune")
					for _, v := range report.Volumes {
						require.Contains(t, []status.State{status.Problem, status.Unprotected}, v.State, "%+v",
							v)
					}
					require.False(t, w.West.Image("second").IsMirrored())
					require.True(t, a == nil || reportsShadowed(a.OfWest) && !reportsShadowed(a.OfEast))
					require.ErrorContains(t, drtest.ToWest(w.Command("a")), rebindAdvice)
					_ = drtest.RunPrune(w.Command())
					require.True(t, w.East.Image("a").Exists() && w.West.Image("a").Exists())

					w.Command().Must(drtest.RebindWest)
					inform()
					require.Equal(t, drtest.VolumeNamed("a").Name,
						drtest.Get(w.West, drtest.ClaimNamed("a")).Spec.VolumeName)
					if c.finish != nil {
						w.Command().Must(c.finish)
					}
					w.West.RequireUsable("a", want)
					requireSecondRetained(w.West)
					inform()
					require.Contains(t, drtest.Encode(w.Statuses().Volumes), `"state":"protected"`)
					require.True(t, a == nil || !reportsShadowed(a.OfWest))
				})
			})
		}
	}
}

func TestPVCThatBothClustersHaveProvisioned(t *testing.T) {
	for name, start := range map[string]func(*drtest.World) func(){
		"protect":     func(w *drtest.World) func() { return func() { _ = drtest.RunProtect(w.Command()) } },
		"both agents": func(w *drtest.World) func() { return w.StartAgents().Settle },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithVolumes("a").East.Read("a")
				w.West.Provision("a", "second")
				inform := start(w)
				inform()
				inform()
				report := w.Statuses()
				require.Contains(t, drtest.Encode(report.Volumes), "the PVC in west has a volume of its own")
				require.NotContains(t, drtest.Encode(report.Volumes), `"protected"`)

				w.Command().Must(drtest.RebindWest)
				inform()
				require.NotContains(t, drtest.Encode(w.Statuses()), "shadows")
				w.Disaster()
				w.Command().Must(drtest.ForceWest)
				w.West.RequireUsable("a", want)
				requireSecondRetained(w.West)
			})
		})
	}
}

func TestForcedFailoverDoesNotPreferTheStandbysOwnVolume(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").West.Provision("a", "second")
		w.West.Write("second", "of the second volume")
		w.StartAgents().Settle()
		w.West.IsDown.Store(true)
		err := drtest.ForceEast(w.Command())
		require.ErrorContains(t, err, "in the cluster where the application hasn't been running")
		require.NotContains(t, err.Error(), "for this PVC in east")
	})
}

func TestPromotedVolumeThatLosesItsPVCIsNotOfferedForPruning(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		w.Command().Must(drtest.ToWest)
		w.West.DeleteClaim("a")
		require.Contains(t, drtest.Encode(w.Statuses()), "volume rebind west -n shop "+drtest.PVOf("a"))
		require.NotContains(t, drtest.Encode(w.Statuses()), "prune")
		w.Command("a").Must(drtest.RebindWest)
		w.West.RequireUsable("a", want)
	})
}

// The volume of the standby cluster can be the first to be mirrored.
func TestVolumeThatAPodUsesIsMirroredAlthoughItShadowsACopy(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.West.Provision("a", "second")
		w.West.Write("second", "of the second volume")
		a := w.StartAgents()
		a.OfEast.RunRound()
		w.East.EditNamespace(drtest.WithoutLabels)
		w.WithVolumes("a").East.EditNamespace(func(namespace *corev1.Namespace) {
			namespace.Labels = map[string]string{v1alpha1.StandbyLabel: "true"}
		})
		a.Settle()
		w.East.Label("a", v1alpha1.ProtectLabel, "true")
		a.Settle()
		require.False(t, w.East.Image("a").IsMirrored())
		w.East.RunPod("a")
		a.Settle()
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
	})
}

func TestRebindInADisaster(t *testing.T) {
	for name, c := range map[string]struct {
		// recreate is what the tool does as soon as the PVC is gone.
		recreate func(*drtest.Site)
		want     string
	}{
		"nothing recreates the PVC": {func(*drtest.Site) {}, ""},
		"a tool recreates it at once": {func(s *drtest.Site) {
			claim := drtest.ClaimNamed("a")
			claim.Labels = map[string]string{"app": "a"}
			require.Empty(s.T, drtest.Get(s, drtest.VolumeNamed("a")).Spec.ClaimRef.UID,
				"Kubernetes would provision a volume")
			s.Add(claim)
		}, ""},
		"its manifest doesn't fit": {func(s *drtest.Site) { s.Provision("a", "third") }, "was created again"},
	} {
		for order, actions := range map[string][]drtest.Action{
			"before the failover": {drtest.RebindWest, drtest.ForceWest},
			"after the failover": {func(c *drtest.Command) error {
				require.ErrorContains(c.T, drtest.ForceWest(c), rebindAdvice)
				require.True(c.T, c.West.IsMountable("a"))
				return nil
			}, drtest.RebindWest},
		} {
			t.Run(name+", "+order, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want := w.WithProtected("a").East.Read("a")
					w.West.ReplaceClaim()
					w.Disaster()
					for _, do := range actions {
						run := w.Command()
						run.AfterWrite = func() {
							if !w.West.Has(drtest.ClaimNamed("a")) {
								c.recreate(w.West)
							}
						}
						if err := do(run); err != nil {
							require.NotEmpty(t, c.want, "%v", err)
							require.ErrorContains(t, err, c.want)
							require.True(t, w.West.Has(drtest.ClaimNamed("a")), "nobody has agreed to delete that PVC")
							return
						}
					}
					require.Empty(t, c.want)
					w.West.RequireUsable("a", want)
					requireSecondRetained(w.West)
				})
			})
		}
	}
}

func TestRebindEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write := 1; write <= 4; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want := w.WithProtected("a").East.Read("a")
			w.West.ReplaceClaim()
			killed := w.Command("a")
			killed.LastWrite = write
			require.ErrorIs(t, drtest.RebindWest(killed), drtest.ErrKilled)
			w.Command("a").Must(drtest.RebindWest)
			w.Command().Must(drtest.ToWest)
			w.West.RequireUsable("a", want)
			requireSecondRetained(w.West)
		})
	}
}

func TestRebindChangesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World, *drtest.Command)
		want    string
	}{
		"without a yes": {func(_ *drtest.World, c *drtest.Command) { c.Impatient() }, "declined"},
		"in a dry run":  {func(_ *drtest.World, c *drtest.Command) { c.DryRun = true }, ""},
		"for a wrong PVC": {
			func(_ *drtest.World, c *drtest.Command) { c.Names = []string{"b"} }, "no PVC or protected volume b",
		},
		"without a copy": {
			func(w *drtest.World, _ *drtest.Command) {
				w.Model.Edit(func() { delete(w.Model.West.Images, drtest.ImageOf("a")) })
			},
			"no complete copy",
		},
		"if the PVC replaces the volume on purpose": {
			func(w *drtest.World, _ *drtest.Command) {
				w.West.Annotate("a", v1alpha1.ReplacesAnnotation, drtest.VolumeNamed("a").Name)
			}, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").West.ReplaceClaim()
				w.Disaster()
				run := w.Command()
				c.prepare(w, run)
				if err := drtest.RebindWest(run); c.want == "" {
					require.NoError(t, err)
				} else {
					require.ErrorContains(t, err, c.want)
				}
				require.Zero(t, run.Writes)
			})
		})
	}
}

func TestSuccessorOfAPromotedVolumeIsProtected(t *testing.T) {
	for name, replace := range map[string]func(*drtest.Agents){
		"after a pod has used the volume": func(a *drtest.Agents) {
			a.West.RunPod("a")
			a.Settle()
			a.West.ReplaceClaim()
		},
		"with the annotation": func(a *drtest.Agents) {
			a.West.ReplaceClaim()
			a.West.Annotate("a", v1alpha1.ReplacesAnnotation, drtest.VolumeNamed("a").Name)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithProtected("a").StartAgents()
				w.Command().Must(drtest.ToWest)
				replace(a)
				a.Settle()
				a.Settle()
				require.Equal(t, status.Protected, a.OfWest.Status("a").State)
				require.Contains(t, drtest.Encode(w.Statuses()), "another volume has taken its name")
				require.Equal(t, drtest.VolumeNamed("second").Name,
					drtest.Get(w.East, drtest.ClaimNamed("a")).Spec.VolumeName)
			})
		})
	}
}

func TestAgentOnlyGuardsStandbyCopies(t *testing.T) {
	for name, c := range map[string]struct {
		change         func(*drtest.Agents)
		inEast, inWest bool
	}{
		"a standby":           {func(*drtest.Agents) {}, false, true},
		"its PVC is deleted":  {func(a *drtest.Agents) { a.Disaster(); a.West.DeleteClaim("a") }, false, true},
		"its list is deleted": {func(a *drtest.Agents) { a.West.Remove(standbyList(a.West)) }, false, true},
		"the original's PVC goes": {
			func(a *drtest.Agents) { a.East.DeleteClaim("a"); a.West.DeleteClaim("a") }, false, true,
		},
		"a failover": {func(a *drtest.Agents) { a.Command().Must(drtest.ToWest) }, true, false},
		"it is retired": {func(a *drtest.Agents) {
			a.East.DeleteClaim("a")
			time.Sleep(2 * drtest.RetirementDelay)
		}, false, false},
		"a tool has pruned both PVCs long ago": {func(a *drtest.Agents) {
			a.East.AdoptWithTools("a")
			a.Settle()
			a.East.DeleteClaim("a")
			a.West.DeleteClaim("a")
			time.Sleep(2 * drtest.RetirementDelay)
		}, false, true},
		"a failover leaves it behind": {func(a *drtest.Agents) {
			a.WithVolumes("b")
			a.Await("b", status.Protected)
			a.East.DeleteClaim("a")
			a.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		}, false, false},
		"unprotect": {func(a *drtest.Agents) {
			a.East.Label("a", v1alpha1.ProtectLabel, "false")
			a.Command().Must(drtest.RunUnprotect)
		}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.Await("a", status.Protected)
				c.change(a)
				a.Settle()
				for s, want := range map[*drtest.Site]bool{w.East: c.inEast, w.West: c.inWest} {
					require.Equal(t, want, standbyList(s).Volumes["shop/a"] == drtest.VolumeNamed("a").Name, s.Name)
				}
			})
		})
	}
}

func standbyList(s *drtest.Site) *v1alpha1.StandbyClaims {
	s.T.Helper()
	return drtest.Get(s, &v1alpha1.StandbyClaims{
		Namespace: "rook-" + s.Name, Name: v1alpha1.AgentName,
	})
}

func TestFirstCopyIsOnlyGuardedWhereStandbysAreAllowed(t *testing.T) {
	for name, isAllowed := range map[string]bool{"with the label": true, "without it": false} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				if !isAllowed {
					w.West.EditNamespace(drtest.WithoutLabels)
				}
				require.NoError(t, w.Link.Slow(t.Context()))
				a.Period = time.Second
				w.Await("the copy has begun", func() bool { a.Round(); return w.West.Image("a").Exists() })
				a.Round()
				require.False(t, w.West.Has(drtest.VolumeNamed("a")))
				require.Equal(t, isAllowed, len(standbyList(w.West).Volumes) == 1)
			})
		})
	}
}

func TestPodOnTheOldPrimaryIsReported(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a", "stopped").StartAgents()
		a.Await("a", status.Protected)
		w.East.RunPod("a")
		w.East.Label("a", "kustomize.toolkit.fluxcd.io/name", "shop")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RunPod("a")
		a.Settle()
		w.Repair()
		a.Settle()

		status := w.Command().Status()
		require.Regexp(t, "^pod of-a in east runs on outdated data, .* Stop the application in east with a commit",
			strings.Join(status["a"].Problems, "\n"))
		require.NotContains(t, drtest.Encode(status), "in west runs")
		require.NotContains(t, drtest.Encode(status["stopped"]), "outdated")
		require.True(t, a.OfEast.Status("a").IsOutdatedInUse)
		require.False(t, a.OfEast.Status("stopped").IsOutdatedInUse || a.OfWest.Status("a").IsOutdatedInUse)
	})
}
