package disasters

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// interval is that of the snapshots in most runs. In each step, the application writes after each agent's turn.
	// The agents have a round in every third step.
	interval      = time.Minute
	step          = 10 * time.Second
	stepsPerRound = 3
	// firstObjects is the size of a new volume.
	firstObjects = 4
)

// phase says where the namespace is in the course of a disaster.
type phase int

const (
	mirroring phase = iota
	// outage lasts from the loss of the home site until the forced failover.
	outage
	// takenOver lasts until the lost site returns, and returned until the failback.
	takenOver
	returned
	// stuck means that a command has left the volumes in a state that the admin of this test can't get out of.
	stuck
)

// site is a cluster with its model of Ceph and its agent.
type site struct {
	*drtest.Site

	model *drtest.ModelSite
	agent *drtest.Agent
	// roomForTrash is what has been added to the room of a tight pool for the images in its trash.
	roomForTrash int64
}

// disk is one volume. Several can have had the same PVC name, but each has its own id.
type disk struct {
	id, claim string
	objects   int
	// deletedAt is the last instant before its PVC was deleted, or zero.
	deletedAt instant
}

func (d *disk) String() string { return d.id }

func (d *disk) image() string { return drtest.ImageOf(d.id) }

// world is the namespace shop in two sites.
type world struct {
	*drtest.World
	*logbook
	oracle

	random *rand.Rand
	// spaceRandom is nil unless the pools are tight.
	spaceRandom *rand.Rand
	phase       phase
	// The application runs in home.
	home, standby *site
	disks         []*disk
	// mounted are the disks that the application writes to. There are none while it is stopped.
	mounted []*disk
	steps   int
	// hasLongInterval is true if the whole run takes less than one interval, so that no set gets too old to be chosen.
	hasLongInterval bool
}

func newWorld(model *drtest.World, seed uint64, log *logbook) *world {
	w := &world{
		World: model.WithDefaults(), logbook: log, oracle: newOracle(),
		random: rand.New(rand.NewPCG(seed, 0)),
	}
	// From here on, nothing happens at the same moment as a step of rbd-mirror, whose order would be a matter of luck.
	time.Sleep(time.Duration(w.random.IntN(60))*time.Second + 137*time.Millisecond)
	w.Model.Edit(func() { w.Model.Tick = 2 * time.Second })
	w.hasLongInterval = w.oneIn(4)
	every := "1m"
	if w.hasLongInterval {
		every = "1h"
	}
	agents := w.StartAgents()
	w.home = &site{Site: w.East, model: w.Model.East, agent: agents.OfEast}
	w.standby = &site{Site: w.West, model: w.Model.West, agent: agents.OfWest}
	w.tighten(seed)
	policy := pick(w, []string{"", "3x1m", "3x2m,2x10m"})
	for _, s := range w.sites() {
		s.Capacity = sizeOf(firstObjects) + "i"
		s.AskForPoints(policy)
		s.EditNamespace(func(namespace *corev1.Namespace) {
			metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.SnapshotIntervalAnnotation, every)
		})
	}
	for range 2 + w.random.IntN(2) {
		w.provision(w.newClaimName())
	}
	w.note("start with %v, the interval %s and the recovery points %q", w.disks, every, policy)
	w.startApplication()
	w.pass(2 * interval)
	return w
}

func pick[T any](w *world, items []T) T { return items[w.random.IntN(len(items))] }

func (w *world) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *world) sites() []*site { return []*site{w.home, w.standby} }

func (w *world) note(format string, args ...any) {
	w.lines = append(w.lines, fmt.Sprintf("%s #%-3d %s", time.Now().UTC().Format(time.TimeOnly), w.now(),
		fmt.Sprintf(format, args...)))
}

func sizeOf(objects int) string { return fmt.Sprint(objects*drtest.ObjectSize>>10, "K") }

func (w *world) newClaimName() string { return string(rune('a' + len(w.disks))) }

func (w *world) provision(claim string, flags ...string) *disk {
	d := &disk{id: claim, claim: claim, objects: firstObjects}
	if slices.ContainsFunc(w.disks, func(other *disk) bool { return other.claim == claim }) {
		d.id += strconv.Itoa(len(w.disks))
	}
	w.home.Provision(claim, d.id, append(flags, "--size="+sizeOf(d.objects))...)
	w.disks = append(w.disks, d)
	return d
}

// hasClaim returns whether a pod that asks for the disk's PVC gets this disk, and not another one of that name.
func (s *site) hasClaim(d *disk) bool {
	claim := drtest.ClaimNamed(d.claim)
	return s.Has(claim) && claim.Spec.VolumeName == drtest.VolumeNamed(d.id).Name
}

// hasNamesake returns whether the disk's PVC name leads to another disk, so that the admin has to choose between them.
func (s *site) hasNamesake(d *disk) bool { return s.Has(drtest.ClaimNamed(d.claim)) && !s.hasClaim(d) }

func (s *site) canMount(d *disk) bool {
	if !s.hasClaim(d) {
		return false
	}
	i := s.Image(d.id)
	return i.Exists() && !i.IsMirrored() || s.IsMountable(d.id)
}

func (s *site) hasCopy(d *disk) bool {
	_, isComplete := s.Image(d.id).NewestComplete()
	return isComplete
}

// startApplication also lets a running application pick up the PVCs that it has now.
func (w *world) startApplication() {
	w.mounted = volume.Filter(w.disks, w.home.canMount)
	w.write()
}

func (w *world) stopApplication() {
	w.mounted = nil
	w.Model.Edit(func() {
		for _, i := range w.home.model.Images {
			i.HasClient = false
		}
	})
}

// write fills all mounted disks with the next instant.
func (w *world) write() {
	w.writtenAt = append(w.writtenAt, time.Now())
	label := strconv.Itoa(int(w.now()))
	for _, d := range w.mounted {
		changes := slices.Repeat([]*string{&label}, len(w.home.Read(d.id)))
		require.NoError(w.T, w.home.WriteObjects(w.T.Context(), d.image(), changes, false))
	}
}

// pass lets time pass with all that runs by itself. The agents may fail, as long as the properties hold.
func (w *world) pass(d time.Duration) {
	ctx := w.T.Context()
	for range d / step {
		w.Model.TakeDueSnapshots()
		for _, s := range w.sites() {
			if s.IsDown.Load() {
				continue
			}
			if w.steps%stepsPerRound == 0 {
				_, _ = s.agent.Round(ctx)
			}
			_ = s.agent.TakeSets(ctx, time.Now())
			w.write()
		}
		w.steps++
		time.Sleep(step)
	}
}

// passSome is often short, because most faults need a second event before the agents have dealt with the first.
func (w *world) passSome() { w.pass(step * time.Duration(pick(w, []int{0, 0, 1, 2, 3, 4, 7}))) }

func (w *world) restartAgent(s *site) {
	peer := w.home
	if s == w.home {
		peer = w.standby
	}
	s.agent = w.NewAgent(s.Site, peer.Site)
}
