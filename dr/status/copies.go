package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the checks of the data that reaches a copy.

// staleIntervals is the number of intervals after which a copy is too old by default. A healthy copy gets as old as
// one interval plus the time of a transfer. The alert VolumeCopyTooOld has the same number.
const staleIntervals = 3

// firstReportTimeout is how long a new copy may go without a report of rbd-mirror, which writes one every 30 seconds.
const firstReportTimeout = 5 * time.Minute

// checkCopies checks that rbd-mirror keeps the copy up to date. If neither image is primary, both count as copies.
func checkCopies(v *verdict) {
	if v.Released != nil {
		return
	}
	var copies []observe.Direction
	for _, d := range v.seen.Directions() {
		if d.Here.HasCopy() || d.AwaitsCopy() {
			copies = append(copies, d)
		}
	}
	applied, expected := intervalsOf(v)
	if applied != 0 {
		v.Interval = applied.String()
	}
	for _, s := range v.seen.Sites {
		if s.HasPV() && s.PromisedInterval() != 0 && (v.PromisedInterval == "" || s.Image.IsPrimary()) {
			v.PromisedInterval = s.PromisedInterval().String()
		}
	}

	isAgeCurrent := true
	for _, d := range copies {
		v.noteData(d)
		switch {
		case !v.add(d.There.WayErr):
			// Nothing else about the mirror daemon matters then.
		case !d.Here.IsRead:
			// The copy has at least the data that it had when it was last seen, but its present state is unknown.
			isAgeCurrent = false
		case v.Agent != nil && isStarting(d, v.now):
			v.isPending = true
		case v.Agent == nil && d.AwaitsCopy():
			// checkImages has reported the missing image, but this can be why.
			if outage := d.Here.MirrorState.DescribeOutage(d.Here.Cluster.Name); outage != "" {
				v.addProblem("%s", outage)
			}
		case d.Here.MirrorState.DescribeOutage(d.Here.Cluster.Name) != "":
			// The loss of the other cluster doesn't explain a daemon that isn't running.
			v.checkMirroring(d)
		default:
			v.aboutTransfers(func() { v.checkMirroring(d) })
		}
	}
	if v.Copy == nil || !isAgeCurrent {
		return
	}
	v.aboutTransfers(func() {
		isTooOld := v.checkAge(expected)
		if isTooOld && len(copies) == 1 && !v.isDeleted && copies[0].There.WayErr == nil {
			v.addAs(explainAge(copies[0], applied, expected, v.now))
		}
	})
}

// intervalsOf returns the time between two snapshots that applies to the primary image, or zero if that is unknown, and
// the time in which a new copy should arrive. That is the shorter of the applied interval and the promised one.
func intervalsOf(v *verdict) (applied, expected rbd.Interval) {
	var promised rbd.Interval
	for _, d := range v.seen.Directions() {
		switch s := d.Here; {
		case s.Schedule != nil:
			applied = cmp.Or(s.Schedule.SetsEvery, s.Schedule.Interval())
		case s.PV == nil:
		case s.HasCopy() && s.HasAPI():
			promised = s.PromisedInterval()
		case s.Cluster.IsReadOnly && !d.There.Image.IsPrimary():
			// The other agent keeps the schedule at this interval.
			applied = s.PromisedInterval()
		}
	}
	expected = cmp.Or(rbd.Shortest(applied, promised), volume.DefaultInterval)
	if v.Agent != nil && applied == 0 {
		// The alert for an old copy needs an interval.
		applied = promised
	}
	return applied, expected
}

// receiverOf returns what is known about the rbd-mirror that writes the copy in a site.
func receiverOf(d observe.Direction) volume.Receiver {
	return volume.Receiver{
		Cluster: d.Here.Cluster.Name, OriginalCluster: d.There.Cluster.Name, Daemon: d.Here.MirrorState,
		Report: d.Here.Image.Report, IsDisconnected: d.Here.IsDisconnected,
	}
}

// isStarting returns whether rbd-mirror doesn't replay the copy yet, but nothing shows that it has stopped or failed.
func isStarting(d observe.Direction, now time.Time) bool {
	receiver, isNew := receiverOf(d), isNewCopy(d, now)
	if isNew && receiver.IsDisconnected {
		// The original's cluster may not have heard of the copy yet.
		receiver.IsDisconnected = false
		return receiver.DescribeStop() == ""
	}
	if receiver.DescribeStop() != "" {
		return false
	}
	if receiver.Report.IsMissing() {
		return isNew
	}
	isReplaying := d.Here.Image.DataTime(d.There.Image) != nil && receiver.Report.State == rbd.Replaying
	return !isReplaying && !receiver.Report.IsError()
}

// isNewCopy returns whether rbd-mirror can still be about to create the copy, or to write its first report.
func isNewCopy(d observe.Direction, now time.Time) bool {
	began := d.Here.Image.Created
	if snapshots := d.There.Image.Snapshots; began == "" && len(snapshots) > 0 {
		began = snapshots[0].Timestamp
	}
	return began == "" || now.Sub(rbd.ParseTime(began)) < firstReportTimeout
}

// noteData sets the time of the copy's data. If neither image is primary, the original is the one that has been
// demoted, or else the newer one.
func (v *verdict) noteData(d observe.Direction) {
	isDemoted := func(s *observe.Site) bool { return s.Image.NewestNonOrphan().IsOwnDemotion() }
	hasCompleteCopy := d.There.HasCopy() && d.There.Image.DataTime(d.Here.Image) != nil
	if isDemoted(d.Here) && hasCompleteCopy && !isDemoted(d.There) {
		return
	}
	at := d.Here.Image.DataTime(d.There.Image)
	if at == nil {
		return
	}
	if v.Copy != nil && !at.Time.Before(v.Copy.Time) {
		return
	}
	v.CopyIn = d.Here.Cluster.Name
	v.Copy = at
	if at.ClockAheadSeconds > 0 {
		v.addWarning("%s", volume.DescribeClockSkew(*at, v.CopyIn))
	}
}

// checkMirroring reports a copy that rbd-mirror doesn't replay, or that has no complete data.
func (v *verdict) checkMirroring(d observe.Direction) {
	cluster := d.Here.Cluster.Name
	switch report, stop := d.Here.Image.Report, receiverOf(d).DescribeStop(); {
	case stop != "":
		v.addProblem("%s", stop)
	case report.IsMissing():
		v.addProblem("rbd-mirror in %s hasn't reported on the copy. For a new copy, that takes about 30 seconds. "+
			"Otherwise, check that rbd-mirror is running and can reach the other cluster", cluster)
	case report.State != rbd.Replaying:
		v.addProblem("rbd-mirror in %s reports %s", cluster, report)
	}
	if d.Here.Image.DataTime(d.There.Image) == nil {
		v.addProblem("%s has no complete copy", cluster)
	}
}

// checkAge sets the age of the copy. It reports a copy that is too old, and returns whether it has.
func (v *verdict) checkAge(every rbd.Interval) (isTooOld bool) {
	age := max(0, v.now.Sub(v.Copy.Time))
	v.AgeSeconds = new(int64(age.Seconds()))
	switch {
	case v.MaxAge > 0 && age > v.MaxAge:
		v.addAs(oldCopy,
			obstacle.Refuse("the copy has the data as of %s, which is older than --max-age (%s)", v.Copy, v.MaxAge))
		return true
	case v.MaxAge == 0 && age > staleIntervals*every.Duration():
		v.addAs(oldCopy, obstacle.Refuse("the copy is %s old, although a new one should arrive every %s",
			duration.HumanDuration(age), every))
		return true
	case v.Copy.IsUpperBound && v.Agent == nil:
		v.addAs(unknownAge, fmt.Errorf("the age of the copy is unknown, because its data is dated %s", v.Copy))
	}
	return false
}

// checkVerification reports the damage that the last comparison has found, and doesn't call a copy equal if a resumed
// transfer can have damaged it since.
func checkVerification(v *verdict) {
	if c := v.seen.Checkpoint; c != nil {
		v.Verifying = &c.VerificationProgress
	}
	if v.seen.LastVerification == nil {
		return
	}
	last := v.seen.LastVerification.Verification
	v.Verification = &last
	if last.Result == volume.Different {
		v.add(last.CheckNotDamaged())
		for _, s := range v.seen.Sites {
			if why := s.Agent.Record.RepairProblem; why != "" && !s.Agent.IsSilent {
				v.addProblem("the volume agent in %s has put off the repair, because %s", s.Cluster.Name,
					records.QuoteAgent(why))
			}
		}
		return
	}
	if last.TrimmedBytes > 0 {
		v.addWarning("%s", last.DescribeTrimmed())
	}
	for _, d := range v.seen.Directions() {
		switch s := d.Here; {
		case s.Replay.AwaitsComparison():
			v.Verification.Result = volume.Outdated
		case slices.Contains(s.NotChecked, volume.Restarts), last.Time.After(v.now.Add(time.Minute)),
			s.PV != nil && s.LastForcedFailover() != nil && s.LastForcedFailover().At.After(last.Time):
			// A restart can't be ruled out, or the images have gone their own ways since.
			v.Verification.Result = volume.Outdated
		}
	}
}

// checkResumed keeps a copy from counting as protected until its resumed transfer has been compared. That normally
// takes minutes, so an agent reports no problem.
func checkResumed(v *verdict) {
	const text = "rbd-mirror in %s may have resumed a transfer, which can leave out a part of the data. The volume " +
		"agent compares the copy as soon as that transfer has ended, or you can run volume verify"
	for _, s := range v.seen.Sites {
		switch {
		case v.Released != nil || !s.HasCopy() || !s.Replay.AwaitsComparison():
		case v.Agent != nil:
			v.isPending = true
			v.addWarning(text, s.Cluster.Name)
		default:
			v.addProblem(text, s.Cluster.Name)
		}
	}
}
