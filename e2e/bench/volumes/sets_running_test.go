//go:build linux

package volumes

import (
	"flag"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

var (
	setInterval       = flag.String("set-interval", "1m", "the interval at which sets-200 measures ages and pauses")
	measuredIntervals = flag.Int("set-intervals", 2, "for how many intervals sets-200 measures ages and pauses")
)

const (
	// agentPeriod is the default of the agent's --period.
	agentPeriod = 30 * time.Second
	// looksPerInterval is how often the copies of each group are read in one interval.
	looksPerInterval = 2
)

// runningSite is what a site costs and achieves while nothing goes wrong.
type runningSite struct {
	// age is the median age of the volumes' data, and pauses is the sum of a writer's pauses in one interval.
	age, pauses time.Duration
	// looks counts how often a group was read, and gaps how often it had no set.
	looks, gaps int
}

// compareRunning lets the agents and the mgr run in real time, first with Ceph's schedule and then with sets.
func (s *groupedSite) compareRunning() {
	every := rbd.ParseInterval(*setInterval)
	require.NotZero(s.T, every, "the interval is valid")
	s.annotate(s.East, v1alpha1.ConsistencyGroupAnnotation, "false")
	s.awaitReports(s.West)
	s.run("protect", "east", "west", "-A", "--interval="+*setInterval)
	defer s.runAgents()()
	without := s.measureRunning(every, false)
	s.annotate(s.East, v1alpha1.ConsistencyGroupAnnotation, "")
	with := s.measureRunning(every, true)

	s.results.add("sets-200: the median age of the data, with sets and without", with.age, without.age, setAgeLimit)
	s.results.add("sets-200: a writer's pauses in one interval, with sets and without", with.pauses, without.pauses,
		setPauseLimit)
	s.results.Check(with.gaps == 0, fmt.Sprintf("sets-200: a group had a set in %d of %d looks, with an interval of %s",
		with.looks-with.gaps, with.looks, every))
}

// runAgents starts new agents, and calls them as often as their pods would. It leaves out the verification.
func (s *groupedSite) runAgents() (stop func()) {
	s.startAgents()
	ended := make(chan struct{})
	var running sync.WaitGroup
	repeat := func(pause time.Duration, do func()) {
		running.Go(func() {
			for {
				do()
				select {
				case <-ended:
					return
				case <-time.After(pause):
				}
			}
		})
	}
	for _, a := range []*agent.Agent{s.ofEast, s.ofWest} {
		repeat(agentPeriod, func() { s.round(a) })
	}
	repeat(time.Second, func() {
		running.Go(func() {
			if err := s.ofEast.TakeSets(s.T.Context(), time.Now()); err != nil {
				s.logf("a group hasn't got its set: %.500v", err)
			}
		})
	})
	return func() {
		close(ended)
		running.Wait()
	}
}

func (s *groupedSite) measureRunning(every rbd.Interval, hasSets bool) runningSite {
	app := startWriter(s.East, s.groups[0])
	defer app.stop()
	s.awaitNewData(hasSets)
	s.logf("all groups have new data")

	var result runningSite
	var ages []time.Duration
	var mu sync.Mutex
	look := func(n int) {
		times, isSet := s.dataTimes(n)
		mu.Lock()
		defer mu.Unlock()
		for _, at := range times {
			ages = append(ages, time.Since(at))
		}
		if result.looks++; !isSet {
			result.gaps++
		}
	}
	_, sum := app.pausesDuring(func() {
		began := time.Now()
		var running sync.WaitGroup
		for n := range s.groups {
			for _, at := range s.timesToLook(n, began, every, hasSets) {
				running.Go(func() {
					time.Sleep(time.Until(at))
					look(n)
				})
			}
		}
		running.Go(func() {
			for i := range *measuredIntervals {
				time.Sleep(time.Until(began.Add(time.Duration(i) * every.Duration())))
				s.runClient(s.East, "write", intoChunks(s.names[volumesPerGroup:], time.Now().String(), 1, smallChange))
			}
		})
		time.Sleep(time.Duration(*measuredIntervals) * every.Duration())
		running.Wait()
	})
	result.age, result.pauses = measure.Percentile(ages, 50), sum/time.Duration(*measuredIntervals)
	s.logf("the median age was %.1f s, and the pauses were %.2f s in each interval", result.age.Seconds(),
		result.pauses.Seconds())
	return result
}

// awaitNewData waits until each group has data from after the call, so that the change of settings isn't measured.
func (s *groupedSite) awaitNewData(needsSet bool) {
	began := time.Now()
	for n := range s.groups {
		s.Await(namespaceOf(n)+" has new data", func() bool {
			times, isSet := s.dataTimes(n)
			for _, at := range times {
				if at.Before(began) {
					return false
				}
			}
			return len(times) > 0 && isSet == needsSet
		})
	}
}

// timesToLook returns when to read the copies of a group. The looks of all groups together are spread evenly over the
// time between two snapshots, because as few looks at random times would leave much of the median to chance.
func (s *groupedSite) timesToLook(n int, began time.Time, every rbd.Interval, hasSets bool) (times []time.Time) {
	interval := every.Duration()
	due := began.Truncate(interval)
	if hasSets {
		due = group.PeriodOf(namespaceOf(n), every, began)
	}
	looks := *measuredIntervals * looksPerInterval
	for i := range looks {
		phase := interval * time.Duration(2*(i*len(s.groups)+n)+1) / time.Duration(2*looks*len(s.groups))
		wait := (phase + interval - began.Sub(due)) % interval
		times = append(times, began.Add(wait+time.Duration(i%*measuredIntervals)*interval))
	}
	return times
}

// dataTimes returns the times of the data that a forced failover would give the members of a group.
func (s *groupedSite) dataTimes(n int) (times []time.Time, isSet bool) {
	held := group.Holdings{}
	for _, name := range s.groups[n] {
		// East removes a snapshot as soon as west has the next one, so it has to be read first.
		original, copied := s.East.Image(name), s.West.Image(name)
		held[s.West.SideOf(name).Location] = group.PartsOf(copied, namespaceOf(n), group.Evidence{})
		complete, _ := copied.NewestComplete()
		for _, snapshot := range original.Snapshots {
			if snapshot.ID == complete.Namespace.PrimaryID {
				times = append(times, rbd.ParseTime(snapshot.Timestamp))
			}
		}
	}
	if set := held.NewestWhole(); len(set.Parts) == len(held) {
		return slices.Repeat([]time.Time{set.Time}, len(held)), true
	}
	return times, false
}
