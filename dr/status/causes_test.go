package status_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func crashMirror(s *drtest.Site) {
	s.T.Helper()
	require.NoError(s.T, s.StopMirror(s.T.Context()))
	pod := s.MirrorPod()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: "rbd-mirror", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}},
	}
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pod))
}

func TestOldCopyNamesOnlyThePartThatHasStopped(t *testing.T) {
	const (
		scheduler  = "ceph mgr fail"
		noPod      = "it has no pod"
		crash      = "it has crashed"
		connection = "run connect"
		bandwidth  = "the transfer is too slow"
	)
	for name, c := range map[string]struct {
		change func(*drtest.Agents)
		want   string
	}{
		// The model doesn't follow schedules by itself.
		"the mgr takes no snapshots":   {func(*drtest.Agents) {}, scheduler},
		"rbd-mirror is scaled to zero": {func(a *drtest.Agents) { a.West.ScaleMirrorToZero() }, noPod},
		"rbd-mirror crashes":           {func(a *drtest.Agents) { crashMirror(a.West) }, crash},
		"the link is down for rbd-mirror": {func(a *drtest.Agents) {
			a.OfEast.Peer, a.OfWest.Peer = a.West.Call, a.East.Call
			require.NoError(a.T, a.Link.Cut(a.T.Context()))
		}, connection},
		"a large snapshot takes long": {func(a *drtest.Agents) {
			require.NoError(a.T, a.Link.Slow(a.T.Context()))
			a.East.RBD("resize pool/%s --size=32768K", drtest.ImageOf("a"))
			a.East.Snapshot("a")
		}, bandwidth},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.Await("a", status.Protected)
				c.change(a)
				time.Sleep(20 * time.Minute)
				a.Settle()
				for who, s := range a.Statuses("a") {
					problems := strings.Join(s.Problems, "\n")
					require.Contains(t, problems, "should arrive every 5m", who)
					named := volume.Filter([]string{scheduler, noPod, crash, connection, bandwidth},
						func(cause string) bool { return strings.Contains(problems, cause) })
					require.Equal(t, []string{c.want}, named, "%s: %s", who, problems)
				}
			})
		})
	}
}

func TestAgentDoesNotNameACauseThatItCannotSee(t *testing.T) {
	t.Run("the pods of the peer", func(t *testing.T) {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			a := w.WithVolumes("a").StartAgents()
			a.Await("a", status.Protected)
			w.West.ScaleMirrorToZero()
			time.Sleep(20 * time.Minute)
			a.OfEast.RunRound()
			time.Sleep(20 * time.Minute)
			a.OfEast.RunRound()
			problems := drtest.Encode(a.OfEast.Status("a").Problems)
			require.Contains(t, problems, "either isn't running or can't connect")
			require.NotContains(t, problems, "delete its pod")
		})
	})
	t.Run("the snapshots of a peer that doesn't answer", func(t *testing.T) {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			a := w.WithVolumes("a").StartAgents()
			a.Await("a", status.Protected)
			w.Disaster()
			time.Sleep(20 * time.Minute)
			a.Round()
			problems := drtest.Encode(a.OfWest.Status("a").Problems)
			require.Contains(t, problems, "or the link to it may be down")
			require.NotContains(t, problems, "mgr")
		})
	})
}

func TestCommandsThatWaitSayThatTheMirrorDaemonHasNoPod(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").West.ScaleMirrorToZero()
		w.Await("Ceph has noticed it", func() bool { return w.West.Image("a").Report.IsDown() })
		messages := map[string]string{"status": drtest.Encode(w.Command().Status()["a"].Problems)}
		for name, do := range map[string]drtest.Action{"protect": drtest.RunProtect, "failover": drtest.ToWest} {
			c := w.Command()
			c.Timeout = time.Second
			err := do(c)
			require.Error(t, err, name)
			messages[name] = err.Error()
		}
		for name, message := range messages {
			require.Equal(t, 1, strings.Count(message, "rbd-mirror in west isn't running, because it has no pod"),
				"%s: %s", name, message)
			require.NotContains(t, message, "connect", name)
		}
	})
}

func TestFirstCopyDoesNotStayPendingWithoutAMirrorDaemon(t *testing.T) {
	for name, c := range map[string]struct {
		stop func(*drtest.Agents)
		// after is how long the agent may take to notice it.
		after time.Duration
		want  string
	}{
		"west's agent sees that it has no pod": {
			func(a *drtest.Agents) { a.West.ScaleMirrorToZero() }, 0, "it has no pod",
		},
		"its pod looks healthy": {
			func(a *drtest.Agents) { require.NoError(a.T, a.West.StopMirror(a.T.Context())) }, 5 * time.Minute,
			"hasn't reported on the copy",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				c.stop(a)
				a.Settle()
				time.Sleep(c.after)
				a.Round()
				for who, s := range map[string]status.Status{
					"the agent": a.OfEast.Status("a").Status, "volume status": w.Command().Status()["a"],
				} {
					require.Equal(t, status.Problem, s.State, who)
				}
				require.Contains(t, drtest.Encode(a.OfEast.Status("a").Problems), c.want)
				require.Equal(t, c.after == 0,
					strings.Contains(drtest.Encode(w.Command().Status()["a"]), "it has no pod"))
			})
		})
	}
}

func TestProtectDoesNotPromiseAnIntervalThatWasMissed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").West.DeleteClaim("a")
		w.Model.Edit(func() { w.Model.IsSchedulerStuck = true })
		time.Sleep(25 * time.Minute)
		c := w.Command()
		require.ErrorContains(t, drtest.RunProtect(c), `"ceph mgr fail" in the toolbox of east`)
		require.NotContains(t, c.Output(), "gets a new one")
		require.True(t, w.West.Has(drtest.ClaimNamed("a")), "the rest of its work")
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "ceph mgr fail")

		w.Model.Edit(func() { w.Model.IsSchedulerStuck = false })
		require.Contains(t, w.Command().Must(drtest.RunProtect), "gets a new one every 5m")
	})
}

func TestProtectDoesNotBlameTheMgrForTheTimeWithoutAPeer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Write("a", "while the peer is rebuilt")
		w.Model.Edit(func() {
			w.Model.IsSchedulerStuck = true
			w.Model.East.Images[drtest.ImageOf("a")].IsUnlinked = true
		})
		time.Sleep(25 * time.Minute)
		problems := drtest.Encode(w.Command().Status()["a"].Problems)
		require.Contains(t, problems, "should arrive every 5m")
		require.NotContains(t, problems, "mgr")
		require.Contains(t, w.Command().Must(drtest.RunProtect), "gets a new one every 5m")
		drtest.RequireData(t, want, w.West.Read("a"), "the copy")
	})
}

func TestProtectRepairsAScheduleThatWasRemoved(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
		want := w.East.Write("a", "later")
		time.Sleep(25 * time.Minute)
		require.NotContains(t, drtest.Encode(w.Command().Status()["a"].Problems), "mgr")
		require.Contains(t, w.Command().Must(drtest.RunProtect), "gets a new one every 5m")
		drtest.RequireData(t, want, w.West.Read("a"), "the copy")
	})
}

func TestDeletedPrimaryImageComesFirst(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		command   string
		isLabeled bool
	}{
		"rbd rm without the label":    {"rm", false},
		"rbd trash mv with the label": {"trash mv", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
				a := w.WithProtected("a").StartAgents()
				if !c.isLabeled {
					w.East.EditNamespace(drtest.WithoutLabels)
					w.West.EditNamespace(drtest.WithoutLabels)
				}
				a.Await("a", status.Protected)
				want, copyID, originalID := w.East.Read("a"), w.West.Image("a").ID, w.East.Image("a").ID
				w.East.RBD("%s pool/%s", c.command, drtest.ImageOf("a"))
				w.Await("the copy is gone", func() bool { return !w.West.Image("a").Exists() })
				a.Round()

				messages := map[string]string{}
				for who, s := range a.Statuses("a") {
					require.Equal(t, status.Problem, s.State, who)
					require.Len(t, s.Problems, 1, who)
					messages[who] = s.Problems[0]
				}
				for who, do := range map[string]drtest.Action{
					"protect": drtest.RunProtect, "verify": drtest.RunVerify, "failover": drtest.ToWest,
					"unprotect": drtest.RunUnprotect,
					"rehearse":  drtest.RunRehearse, "resync": drtest.DiscardWest,
				} {
					err := do(w.Command())
					require.Error(t, err, who)
					messages[who] = strings.TrimPrefix(err.Error(), "a: ")
				}

				recovered, _ := w.RecoverFromTrash(w.West)
				drtest.RequireData(t, want, recovered, "the copy in the trash")
				deadline := regexp.MustCompile(copyID + `, and you can recover it until (\S+) \(https:`)
				for who, message := range messages {
					require.Regexp(t, "^its primary image pool/"+drtest.ImageOf("a")+" is gone", message, who)
					require.Regexp(t, deadline, message, who)
					until, err := time.Parse(time.RFC3339, deadline.FindStringSubmatch(message)[1])
					require.NoError(t, err)
					require.WithinDuration(t, time.Now().Add(7*24*time.Hour), until, drtest.HangTimeout, who)
					require.Equal(t, c.command == "trash mv", strings.Contains(message, "ID "+originalID+","), message)
				}
				if c.command == "trash mv" && w.Model == nil {
					w.East.RBD("trash restore pool/%s", originalID)
					w.Command().Must(drtest.RunProtect)
					drtest.RequireData(t, want, w.West.Read("a"), "the new copy")
				}
			})
		})
	}
}

func TestCopyThatOutlivesItsPrimaryImageCanBePromoted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		want := w.East.Read("a")
		require.NoError(t, w.West.StopMirror(t.Context()))
		w.East.RBD("rm pool/%s", drtest.ImageOf("a"))
		a.Round()
		const advice = "promote it now with volume failover --force"
		for who, s := range a.Statuses("a") {
			require.Contains(t, s.Problems[0], advice, who)
		}
		for who, do := range map[string]drtest.Action{
			"protect": drtest.RunProtect, "verify": drtest.RunVerify, "failover": drtest.ToWest,
		} {
			require.ErrorContains(t, do(w.Command()), advice, who)
		}
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}

func TestDeletedImageIsNotCalledRecoverableAfterItsDeleteDelay(t *testing.T) {
	for delay, want := range map[string]string{
		"0": "It isn't in the trash of east or west either", "10": "recover it right away",
	} {
		t.Run(delay+" seconds", func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "older")
				if delay != "0" {
					// rbd-mirror only keeps an image beyond its delay if an older one is still waiting.
					w.Command("older").Must(drtest.RunUnprotect)
				}
				w.West.RBD("config pool set pool rbd_mirroring_delete_delay %s", delay)
				w.East.RBD("rm pool/%s", drtest.ImageOf("a"))
				time.Sleep(time.Minute)
				require.Contains(t, w.Command().Status()["a"].Problems[0], want)
			})
		})
	}
}
