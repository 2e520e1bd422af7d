package disasters

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxDisks limits the CPU time of a seed.
const maxDisks = 6

func (w *world) addClaim() {
	if len(w.disks) < maxDisks {
		w.createClaim(w.newClaimName())
	}
}

func (w *world) createClaim(name string) {
	switch w.random.IntN(4) {
	case 0:
		d := w.provision(name, drtest.OnlyLayering...)
		w.Model.Edit(func() { w.home.model.Images[d.image()].HasClient = true })
		w.note("add %s, which is mapped without exclusive-lock", d)
	case 1:
		d := w.provision(name)
		w.Model.Edit(func() { w.Model.Stalled[d.image()] = true })
		w.note("add %s, whose first copy is slow", d)
	default:
		w.note("add %s", w.provision(name))
	}
	w.startApplication()
}

func (w *world) deleteClaim() {
	if len(w.mounted) > 2 {
		w.delete(pick(w, w.mounted))
	}
}

func (w *world) recreateClaim() {
	if len(w.disks) < maxDisks {
		d := pick(w, w.mounted)
		w.delete(d)
		w.createClaim(d.claim)
	}
}

func (w *world) delete(d *disk) {
	w.home.DeleteClaimOf(d.claim, d.id)
	w.Model.Edit(func() { w.home.model.Images[d.image()].HasClient = false })
	d.deletedAt = w.now()
	w.note("delete the PVC of %s", d)
	if w.oneIn(3) {
		w.note("delete its PV and its image")
		w.home.Remove(drtest.VolumeNamed(d.id))
		w.home.RBD("rm pool/%s", d.image())
		// That also removes the only record of its failover.
		delete(w.handouts, d)
	}
	w.startApplication()
}

func (w *world) growClaim() {
	d := pick(w, w.mounted)
	d.objects += 2
	w.note("grow %s", d)
	size := resource.MustParse(sizeOf(d.objects) + "i")
	w.home.RBD("resize pool/%s --size=%s", d.image(), sizeOf(d.objects))
	w.home.EditVolume(d.id, func(pv *corev1.PersistentVolume) { pv.Spec.Capacity[corev1.ResourceStorage] = size })
	w.home.EditClaim(d.claim, func(claim *corev1.PersistentVolumeClaim) { pvc.SetRequest(claim, size) })
	w.write()
}

func (w *world) stallTransfer() {
	d := pick(w, w.mounted)
	w.note("stall the transfers of %s", d)
	w.Model.Edit(func() { w.Model.Stalled[d.image()] = true })
}

func (w *world) resumeTransfers() {
	w.Model.Edit(func() {
		if len(w.Model.Stalled) > 0 {
			w.note("resume all transfers")
			clear(w.Model.Stalled)
		}
	})
}

func (w *world) snapshotByHand() {
	d := pick(w, w.mounted)
	if w.home.Image(d.id).IsMirrored() && !w.oneIn(3) {
		w.note("take a mirror snapshot of %s", d)
		w.home.RBD("mirror image snapshot pool/%s", d.image())
	} else {
		w.note("take a user snapshot of %s", d)
		w.home.RBD("snap create pool/%s@backup", d.image())
	}
	w.write()
}

func (w *world) runningSite() *site {
	return pick(w, volume.Filter(w.sites(), func(s *site) bool { return !s.IsDown.Load() }))
}

// restartMirror takes the standby, because the other daemon has nothing to receive.
func (w *world) restartMirror() {
	if w.phase == outage {
		// A set only has to survive the restart if the agent has had the time to see it.
		w.pass(interval)
	}
	w.note("restart rbd-mirror in %s", w.standby.Name)
	w.standby.RestartMirrorWithPod()
}

func (w *world) setClock() {
	s := w.runningSite()
	ahead := pick(w, []time.Duration{0, 20 * time.Second, 5 * time.Minute, time.Hour})
	if w.oneIn(2) {
		ahead = -ahead
	}
	w.note("set the clock of Ceph in %s off by %s", s.Name, ahead)
	w.hasHadWrongClock = w.hasHadWrongClock || ahead != 0
	if ahead.Abs() > interval {
		w.hasHadFarClock, w.settled = true, nil
	}
	w.Model.Edit(func() { s.model.ClockAhead = ahead })
}

func (w *world) killAgent() {
	s, writes := w.runningSite(), 1+w.random.IntN(12)
	w.note("kill the agent in %s after %d writes", s.Name, writes)
	w.killAfter(s.agent.Command, writes)
	for end := time.Now().Add(interval); time.Now().Before(end) && !s.agent.Command.IsKilled(); {
		w.pass(step)
	}
	if s.agent.Command.IsKilled() {
		w.count("agent: killed")
	}
	w.restartAgent(s)
}

func (w *world) cutLink() {
	w.note("cut the link")
	require.NoError(w.T, w.Link.Cut(w.T.Context()))
	w.pass(time.Duration(1+w.random.IntN(2)) * interval)
	w.note("repair the link")
	require.NoError(w.T, w.Link.Repair(w.T.Context()))
}

func (w *world) loseHome() {
	w.note("lose %s", w.home.Name)
	w.stopApplication()
	require.NoError(w.T, w.Link.Cut(w.T.Context()))
	w.home.IsDown.Store(true)
	w.phase, w.lostAt, w.settled, w.askedFor = outage, time.Now(), nil, nil
}

// loseHomeAfterQuiet leaves the volumes that wait for a first copy or a restart as they are, since they mustn't hold up
// the others.
func (w *world) loseHomeAfterQuiet() {
	// A clock that is far off can keep a set from being proved, which is a doubt.
	if w.hasLongInterval || w.hasHadFarClock {
		w.loseHome()
		return
	}
	settled := volume.Filter(w.mounted, w.standby.hasCopy)
	w.Model.Edit(func() {
		for _, d := range settled {
			delete(w.Model.Stalled, d.image())
		}
		settled = slices.DeleteFunc(settled, func(d *disk) bool { return w.home.model.Images[d.image()].HasClient })
	})
	w.note("three quiet intervals for %v", settled)
	w.pass(3*interval + step)
	w.loseHome()
	w.settled = slices.DeleteFunc(settled, w.standby.hasNamesake)
}

func (w *world) bringBack() {
	lost := w.standby
	w.note("%s returns", lost.Name)
	require.NoError(w.T, w.Link.Repair(w.T.Context()))
	lost.IsDown.Store(false)
	lost.RestartMirrorWithPod()
	w.restartAgent(lost)
	w.phase = returned
}
