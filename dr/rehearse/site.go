package rehearse

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A rehearsal of all namespaces reads the clusters and asks its question once. In between, each namespace goes through
// its steps at its own pace, and a volume that waits or fails only holds up its own namespace.

// site has what the namespaces of a rehearsal share.
type site struct {
	*run.Runner

	cluster volume.Cluster
	// chosenInto is the namespace that the user has chosen for the PVCs, or empty.
	chosenInto string
	// target is the standby cluster, with the PVCs of the rehearsal's namespaces.
	target *volume.Inventory

	course run.Course[*rehearsedVolume]
	// all are the selected namespaces in the order of their names, and namespaces are those that still take part.
	all, namespaces []*rehearser
	// slots limits the volumes that all namespaces together work on, because they share the memory of a toolbox.
	slots *semaphore.Weighted
	// snapshots is the queue of snapshotWithLock.
	snapshots chan *snapshotRequest
	// test is nil until it has been started, and in a dry run.
	test *enforcementTest
}

type stepsOf = func(*rehearser) []run.Step[*rehearsedVolume]

func newSite(r *run.Runner, cluster volume.Cluster, into string) *site {
	s := &site{Runner: r, cluster: cluster, chosenInto: into, slots: semaphore.NewWeighted(volume.MaxParallel)}
	r.LocksBriefly = true
	r.WayBack = run.WayBack{Text: "To go back, run", Commands: []advice.Command{s.endCommand()}}
	return s
}

// isWhole returns whether the selection covers all namespaces.
func (s *site) isWhole() bool { return s.Namespace == "" }

// intoFor returns the namespace for the PVCs of a namespace. It returns "", which selects all namespaces, for "".
func (s *site) intoFor(source string) string {
	if source == "" {
		return ""
	}
	return cmp.Or(s.chosenInto, NamespaceFor(source))
}

func (s *site) endCommand() advice.Command {
	if s.isWhole() {
		return advice.Volume("end-rehearsal", s.cluster.Name, "-A")
	}
	return advice.Volume("end-rehearsal", s.cluster.Name, "-n", s.intoFor(s.Namespace))
}

func byNamespace(volumes []*rehearsedVolume) map[string][]*rehearsedVolume {
	return volume.GroupBy(volumes, func(v *rehearsedVolume) string { return v.Key.Namespace })
}

// begin takes the result of the search for the volumes, and returns whether the command goes on.
func (s *site) begin(selected []*volume.Volume, err error) bool {
	if endsCommand := s.RecordError(err); endsCommand || err != nil && !s.isWhole() {
		return false
	}
	var volumes []*rehearsedVolume
	for _, v := range selected {
		volumes = append(volumes, &rehearsedVolume{Volume: v})
	}
	s.course = run.Begin(s.Runner, volumes)
	grouped := byNamespace(volumes)
	for _, source := range slices.Sorted(maps.Keys(grouped)) {
		s.all = append(s.all, &rehearser{
			site: s, source: source, into: s.intoFor(source), volumes: grouped[source], plan: &namespacePlan{},
		})
	}
	s.namespaces = s.all
	s.dropFailed()
	return true
}

// dropFailed leaves out the namespaces in which a volume has failed, so that no application gets only some of its PVCs.
func (s *site) dropFailed() {
	hasFailed := map[string]bool{}
	for _, v := range s.Volumes {
		hasFailed[v.Key.Namespace] = hasFailed[v.Key.Namespace] || len(v.Errors) > 0
	}
	s.namespaces = volume.Filter(s.namespaces, func(n *rehearser) bool { return !s.isWhole() || !hasFailed[n.source] })
}

// together takes all remaining volumes through one step.
func (s *site) together(ctx context.Context, step run.Step[*rehearsedVolume]) {
	var volumes []*rehearsedVolume
	for _, n := range s.namespaces {
		volumes = append(volumes, n.volumes...)
	}
	step.IsIndependent = s.isWhole()
	if !s.course.Only(volumes).Continue(ctx, []run.Step[*rehearsedVolume]{step}) {
		s.namespaces = nil
	}
	s.dropFailed()
}

// apart takes each remaining namespace through steps that aren't the last ones, and waits for all of them.
func (s *site) apart(ctx context.Context, steps stepsOf) {
	s.sideBySide(func(n *rehearser, course run.Course[*rehearsedVolume]) {
		n.isStopped = !course.Continue(ctx, s.limited(steps(n)))
	})
	s.namespaces = volume.Filter(s.namespaces, func(n *rehearser) bool { return !n.isStopped })
}

// prepareNamespaces asks about the namespaces that aren't isolated, creates the missing ones, and starts the test.
func (s *site) prepareNamespaces(ctx context.Context) {
	s.together(ctx, run.Step[*rehearsedVolume]{Name: "check the namespace", All: s.settleDoubts})
	s.apart(ctx, (*rehearser).creatingSteps)
	s.together(ctx, run.Step[*rehearsedVolume]{Name: "check the isolation", All: s.startTest})
}

// finish is like apart for the last steps, and then tells the user the result. A namespace in which the first steps
// raise a doubt waits until the others are done, because the command can only ask while nothing else runs.
func (s *site) finish(ctx context.Context, first, last stepsOf) {
	s.snapshots = make(chan *snapshotRequest, len(s.namespaces))
	var serving sync.WaitGroup
	serving.Go(func() { s.serveSnapshots(ctx) })
	isInDoubt := func(n *rehearser) bool { return slices.ContainsFunc(n.volumes, (*rehearsedVolume).isInDoubt) }
	takeLast := func(n *rehearser, course run.Course[*rehearsedVolume]) { course.Finish(ctx, s.limited(last(n))) }
	s.sideBySide(func(n *rehearser, course run.Course[*rehearsedVolume]) {
		n.isStopped = !course.Continue(ctx, s.limited(first(n)))
		if !n.isStopped && !isInDoubt(n) {
			takeLast(n, course)
			n.isStopped = true
		}
	})
	close(s.snapshots)
	serving.Wait()
	s.namespaces = volume.Filter(s.namespaces, func(n *rehearser) bool { return !n.isStopped })
	s.together(ctx, run.Step[*rehearsedVolume]{Name: "check the isolation", All: s.settleDoubts})
	s.sideBySide(takeLast)
	s.conclude()
}

func (s *site) sideBySide(do func(*rehearser, run.Course[*rehearsedVolume])) {
	var running sync.WaitGroup
	for _, n := range s.namespaces {
		if s.isWhole() {
			running.Go(func() { do(n, s.course.Apart(n.volumes)) })
		} else {
			do(n, s.course)
		}
	}
	running.Wait()
}

// limited makes each call for a volume take one of the slots.
func (s *site) limited(steps []run.Step[*rehearsedVolume]) []run.Step[*rehearsedVolume] {
	for i, step := range steps {
		if step.Each != nil {
			steps[i].Each = func(ctx context.Context, v *rehearsedVolume) error {
				return s.withSlots(ctx, 1, func() error { return step.Each(ctx, v) })
			}
		}
	}
	return steps
}

func (s *site) withSlots(ctx context.Context, volumes int, do func() error) error {
	slots := int64(min(volumes, volume.MaxParallel))
	// After Ctrl-C, the work that has the slots ends at once, and so does this.
	_ = s.slots.Acquire(context.WithoutCancel(ctx), slots)
	defer s.slots.Release(slots)
	return do()
}

func (s *site) readTarget(ctx context.Context, _ []*rehearsedVolume) error {
	s.target = observe.ReadInventory(ctx, s.cluster, s.intoFor(s.Namespace))
	return s.target.Err
}

// warnOfData warns about the data of the namespace, and names the namespace if there can be others.
func (r rehearser) warnOfData(text string) {
	if r.isWhole() {
		text = fmt.Sprintf("in namespace %s, %s", r.source, text)
	}
	r.Warn("%s", text)
}
