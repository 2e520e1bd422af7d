package drtest

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (s *site) mirrorPod() *corev1.Pod {
	s.t.Helper()
	return get(s, &corev1.Pod{Namespace: "rook-" + s.name, Name: "mirror"})
}

func (s *site) scaleMirrorToZero() {
	s.t.Helper()
	require.NoError(s.t, s.StopMirror(s.t.Context()))
	s.remove(s.mirrorPod())
}

func (s *site) crashMirror() {
	s.t.Helper()
	require.NoError(s.t, s.StopMirror(s.t.Context()))
	pod := s.mirrorPod()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: "rbd-mirror", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}},
	}
	require.NoError(s.t, s.admin.Status().Update(s.t.Context(), pod))
}

// statuses returns what the command and both agents say about a PVC, by who says it.
func (a *agents) statuses(claim string) map[string]status.Status {
	a.t.Helper()
	return map[string]status.Status{
		"volume status":     a.command().status()[claim],
		"the agent of east": a.ofEast.status(claim).Status,
		"the agent of west": a.ofWest.status(claim).Status,
	}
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
		change func(*agents)
		want   string
	}{
		// The model doesn't follow schedules by itself.
		"the mgr takes no snapshots":   {func(*agents) {}, scheduler},
		"rbd-mirror is scaled to zero": {func(a *agents) { a.west.scaleMirrorToZero() }, noPod},
		"rbd-mirror crashes":           {func(a *agents) { a.west.crashMirror() }, crash},
		"the link is down for rbd-mirror": {func(a *agents) {
			a.ofEast.Peer, a.ofWest.Peer = a.west.Call, a.east.Call
			require.NoError(a.t, a.link.Cut(a.t.Context()))
		}, connection},
		"a large snapshot takes long": {func(a *agents) {
			require.NoError(a.t, a.link.Slow(a.t.Context()))
			a.east.rbd("resize pool/%s --size=32768K", imageOf("a"))
			a.east.snapshot("a")
		}, bandwidth},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				a.await("a", status.Protected)
				c.change(a)
				time.Sleep(20 * time.Minute)
				a.settle()
				for who, s := range a.statuses("a") {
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
		withModel(t, func(t *testing.T, w *world) {
			a := w.withVolumes("a").startAgents()
			a.await("a", status.Protected)
			w.west.scaleMirrorToZero()
			time.Sleep(20 * time.Minute)
			a.ofEast.round()
			time.Sleep(20 * time.Minute)
			a.ofEast.round()
			problems := encode(a.ofEast.status("a").Problems)
			require.Contains(t, problems, "either isn't running or can't connect")
			require.NotContains(t, problems, "delete its pod")
		})
	})
	t.Run("the snapshots of a peer that doesn't answer", func(t *testing.T) {
		withModel(t, func(t *testing.T, w *world) {
			a := w.withVolumes("a").startAgents()
			a.await("a", status.Protected)
			w.disaster()
			time.Sleep(20 * time.Minute)
			a.round()
			problems := encode(a.ofWest.status("a").Problems)
			require.Contains(t, problems, "or the link to it may be down")
			require.NotContains(t, problems, "mgr")
		})
	})
}

func TestCommandsThatWaitSayThatTheMirrorDaemonHasNoPod(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withProtected("a").west.scaleMirrorToZero()
		w.await("Ceph has noticed it", func() bool { return w.west.image("a").Report.IsDown() })
		messages := map[string]string{"status": encode(w.command().status()["a"].Problems)}
		for name, do := range map[string]action{"protect": runProtect, "failover": toWest} {
			c := w.command()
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
		stop func(*agents)
		// after is how long the agent may take to notice it.
		after time.Duration
		want  string
	}{
		"west's agent sees that it has no pod": {func(a *agents) { a.west.scaleMirrorToZero() }, 0, "it has no pod"},
		"its pod looks healthy": {
			func(a *agents) { require.NoError(a.t, a.west.StopMirror(a.t.Context())) }, 5 * time.Minute,
			"hasn't reported on the copy",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				c.stop(a)
				a.settle()
				time.Sleep(c.after)
				a.round()
				for who, s := range map[string]status.Status{
					"the agent": a.ofEast.status("a").Status, "volume status": w.command().status()["a"],
				} {
					require.Equal(t, status.Problem, s.State, who)
				}
				require.Contains(t, encode(a.ofEast.status("a").Problems), c.want)
				require.Equal(t, c.after == 0, strings.Contains(encode(w.command().status()["a"]), "it has no pod"))
			})
		})
	}
}

func TestProtectDoesNotPromiseAnIntervalThatWasMissed(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").west.deleteClaim("a")
		w.model.edit(func() { w.model.isSchedulerStuck = true })
		time.Sleep(25 * time.Minute)
		c := w.command()
		require.ErrorContains(t, runProtect(c), `"ceph mgr fail" in the toolbox of east`)
		require.NotContains(t, c.output(), "gets a new one")
		require.True(t, w.west.has(claimNamed("a")), "the rest of its work")
		require.Contains(t, encode(w.command().status()["a"].Problems), "ceph mgr fail")

		w.model.edit(func() { w.model.isSchedulerStuck = false })
		require.Contains(t, w.command().must(runProtect), "gets a new one every 5m")
	})
}

func TestProtectDoesNotBlameTheMgrForTheTimeWithoutAPeer(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a").east.write("a", "while the peer is rebuilt")
		w.model.edit(func() {
			w.model.isSchedulerStuck = true
			w.model.east.images[imageOf("a")].IsUnlinked = true
		})
		time.Sleep(25 * time.Minute)
		problems := encode(w.command().status()["a"].Problems)
		require.Contains(t, problems, "should arrive every 5m")
		require.NotContains(t, problems, "mgr")
		require.Contains(t, w.command().must(runProtect), "gets a new one every 5m")
		requireData(t, want, w.west.read("a"), "the copy")
	})
}

func TestProtectRepairsAScheduleThatWasRemoved(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a"))
		want := w.east.write("a", "later")
		time.Sleep(25 * time.Minute)
		require.NotContains(t, encode(w.command().status()["a"].Problems), "mgr")
		require.Contains(t, w.command().must(runProtect), "gets a new one every 5m")
		requireData(t, want, w.west.read("a"), "the copy")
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
			withEachCeph(t, func(t *testing.T, w *world) {
				a := w.withProtected("a").startAgents()
				if !c.isLabeled {
					w.east.editNamespace(withoutLabels)
					w.west.editNamespace(withoutLabels)
				}
				a.await("a", status.Protected)
				want, copyID, originalID := w.east.read("a"), w.west.image("a").ID, w.east.image("a").ID
				w.east.rbd("%s pool/%s", c.command, imageOf("a"))
				w.await("the copy is gone", func() bool { return !w.west.image("a").Exists() })
				a.round()

				messages := map[string]string{}
				for who, s := range a.statuses("a") {
					require.Equal(t, status.Problem, s.State, who)
					require.Len(t, s.Problems, 1, who)
					messages[who] = s.Problems[0]
				}
				for who, do := range map[string]action{
					"protect": runProtect, "verify": runVerify, "failover": toWest, "unprotect": runUnprotect,
					"rehearse": runRehearse, "resync": discardWest,
				} {
					err := do(w.command())
					require.Error(t, err, who)
					messages[who] = strings.TrimPrefix(err.Error(), "a: ")
				}

				recovered, _ := w.recoverFromTrash(w.west)
				requireData(t, want, recovered, "the copy in the trash")
				deadline := regexp.MustCompile(copyID + `, and you can recover it until (\S+) \(https:`)
				for who, message := range messages {
					require.Regexp(t, "^its primary image pool/"+imageOf("a")+" is gone", message, who)
					require.Regexp(t, deadline, message, who)
					until, err := time.Parse(time.RFC3339, deadline.FindStringSubmatch(message)[1])
					require.NoError(t, err)
					require.WithinDuration(t, time.Now().Add(7*24*time.Hour), until, hangTimeout, who)
					require.Equal(t, c.command == "trash mv", strings.Contains(message, "ID "+originalID+","), message)
				}
				if c.command == "trash mv" && w.model == nil {
					w.east.rbd("trash restore pool/%s", originalID)
					w.command().must(runProtect)
					requireData(t, want, w.west.read("a"), "the new copy")
				}
			})
		})
	}
}

func TestCopyThatOutlivesItsPrimaryImageCanBePromoted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		want := w.east.read("a")
		require.NoError(t, w.west.StopMirror(t.Context()))
		w.east.rbd("rm pool/%s", imageOf("a"))
		a.round()
		const advice = "promote it now with volume failover --force"
		for who, s := range a.statuses("a") {
			require.Contains(t, s.Problems[0], advice, who)
		}
		for who, do := range map[string]action{"protect": runProtect, "verify": runVerify, "failover": toWest} {
			require.ErrorContains(t, do(w.command()), advice, who)
		}
		w.command().must(forceWest)
		w.west.requireUsable("a", want)
	})
}

func TestDeletedImageIsNotCalledRecoverableAfterItsDeleteDelay(t *testing.T) {
	for delay, want := range map[string]string{
		"0": "It isn't in the trash of east or west either", "10": "recover it right away",
	} {
		t.Run(delay+" seconds", func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "older")
				if delay != "0" {
					// rbd-mirror only keeps an image beyond its delay if an older one is still waiting.
					w.command("older").must(runUnprotect)
				}
				w.west.rbd("config pool set pool rbd_mirroring_delete_delay %s", delay)
				w.east.rbd("rm pool/%s", imageOf("a"))
				time.Sleep(time.Minute)
				require.Contains(t, w.command().status()["a"].Problems[0], want)
			})
		})
	}
}
