package status

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// staleIntervals is the number of intervals after which a copy is too old by default. A healthy copy gets as old as
// one interval plus the time of a transfer. The alert VolumeCopyTooOld has the same number.
const staleIntervals = 3

// firstReportTimeout is how long a new copy may go without a report of rbd-mirror, which writes one every 30 seconds.
const firstReportTimeout = 5 * time.Minute

// Facts are what a command or an agent has found out about one volume.
type Facts struct {
	// These fields, up to Release, go into the Status unchanged.
	Namespace, Claim, PersistentVolume, Image string
	Primary                                   []string
	Release                                   *pvc.Release
	// IsUnprotected is true if nobody mirrors the image. Findings then says why.
	IsUnprotected bool
	// IsNewClone is the result of volume.Pair.IsNewClone. It only matters for an unprotected volume.
	IsNewClone bool
	// IsWaiting is true if an agent still has to start the first copy, or to create the standby objects.
	IsWaiting bool
	// Deletion is the result of volume.CheckNotDeleted. It comes before all other problems.
	Deletion error

	// Copies has the copy, or both images if neither is primary. It is empty if no copy was examined.
	Copies []Copy
	// Interval is the time between two snapshots that applies to the primary image, or zero if that is unknown.
	// ExpectedInterval is the time in which a new copy should arrive.
	Interval, ExpectedInterval rbd.Interval
	// Verification is the last comparison of the copy with its original, or nil.
	Verification *volume.Verification
	// Verifying is the progress of an unfinished comparison, or nil.
	Verifying *volume.VerificationProgress
	// RecoveryPoints go into the Status unchanged.
	RecoveryPoints []Points

	// Findings are the errors of the caller's own checks and requests. A refusal counts as a problem, and any other
	// error as something unknown. They can be nil.
	Findings []error
	// Warnings don't change the state.
	Warnings []string
}

// Copy is an image that isn't primary.
type Copy struct {
	// Cluster is the name of its cluster, and OriginalCluster that of the other one.
	Cluster, OriginalCluster string
	// Image is zero if the copy doesn't exist yet, and Original is zero if it couldn't be read.
	Image, Original rbd.Image
	// Daemon is what the pods of the rbd-mirror in Cluster show.
	Daemon rbdmirror.State
	// IsDisconnected is true if the original's cluster no longer hears from the copy's rbd-mirror. That daemon keeps
	// reporting up+replaying in its own cluster, but its report in the other one goes down within a minute.
	IsDisconnected bool
	// IsLastKnown is true if the cluster doesn't answer now. The copy then has at least the data that Image shows, but
	// its present state is unknown.
	IsLastKnown bool
	// IsOriginalLastKnown is true if the other cluster doesn't answer now, so Original can lack its newest snapshots.
	IsOriginalLastKnown bool
}

// Options are the intended differences between the callers of Decide. The zero value is that of volume status.
type Options struct {
	// MaxAge is the age above which a copy is a problem. If it is zero, that age is three intervals.
	MaxAge time.Duration
	// AllowsPending is for an agent, which looks again in the next round. A first copy, and a copy that rbd-mirror is
	// only beginning to follow, are then Pending instead of a Problem.
	AllowsPending bool
	// AcceptsEstimatedAge is for an agent, which doesn't read an image again to find the exact time of its copy. An
	// estimate that isn't too old then doesn't make the state Unknown.
	AcceptsEstimatedAge bool
}

// Decide returns the status of a volume. volume status, the agent, its metrics and the alerts all get it from here, so
// the same facts lead to the same state. The callers don't collect quite the same facts: only the command checks the
// delete delay and the data pool, and only the primary's agent checks the annotations of the PVC.
func Decide(f Facts, o Options, now time.Time) Status {
	s := Status{
		Namespace: f.Namespace, Claim: f.Claim, PersistentVolume: f.PersistentVolume, Image: f.Image,
		Primary: append([]string{}, f.Primary...), Released: f.Release, Verification: f.Verification,
		Verifying: f.Verifying, RecoveryPoints: f.RecoveryPoints, Problems: []string{},
		Warnings: slices.Clone(f.Warnings),
	}
	if f.Interval != 0 {
		s.Interval = f.Interval.String()
	}
	s.add(f.Deletion)
	for _, err := range f.Findings {
		s.add(err)
	}
	isPending := f.IsWaiting
	isAgeCurrent := true
	for _, c := range f.Copies {
		s.noteData(c)
		if o.AllowsPending && c.isStarting(now) {
			isPending = true
		} else if !c.IsLastKnown {
			s.checkMirroring(c)
		}
		isAgeCurrent = isAgeCurrent && !c.IsLastKnown
	}
	if s.Copy != nil && isAgeCurrent {
		if isTooOld := s.checkAge(now, f.ExpectedInterval, o); isTooOld {
			s.add(explainAge(f, now))
		}
	}
	s.checkVerification()

	switch {
	case f.IsUnprotected && f.IsNewClone:
		s.State = NewClone
		s.Warnings = slices.Concat([]string{volume.NewCloneNotice}, s.Problems, s.Warnings)
		s.Problems = []string{}
	case f.IsUnprotected:
		s.State = Unprotected
	case len(s.Problems) > 0:
		s.State = Problem
	case f.Release != nil:
		s.State = Released
	case len(s.Unknown) > 0:
		s.State = Unknown
	case isPending:
		s.State = Pending
	default:
		s.State = Protected
	}
	return s
}

// isStarting returns whether rbd-mirror doesn't replay the copy yet, but nothing shows that it has stopped or failed.
func (c Copy) isStarting(now time.Time) bool {
	report := c.Image.Report
	isNew := c.isNew(now)
	// The original's cluster may not have heard of a new copy yet.
	c.IsDisconnected = c.IsDisconnected && !isNew
	if c.describeStop() != "" {
		return false
	}
	if report.IsMissing() {
		return isNew
	}
	isReplaying := c.Image.DataTime(c.Original) != nil && report.State == rbd.Replaying
	return !isReplaying && !report.IsError()
}

// isNew returns whether rbd-mirror can still be about to create the copy, or to write its first report.
func (c Copy) isNew(now time.Time) bool {
	began := c.Image.Created
	if began == "" && len(c.Original.Snapshots) > 0 {
		began = c.Original.Snapshots[0].Timestamp
	}
	return began == "" || now.Sub(rbd.ParseTime(began)) < firstReportTimeout
}

// noteData sets the time of the copy's data. If neither image is primary, the newer one is the original.
func (s *Status) noteData(c Copy) {
	at := c.Image.DataTime(c.Original)
	if at == nil {
		return
	}
	if s.Copy != nil && !at.Time.Before(s.Copy.Time) {
		return
	}
	s.CopyIn = c.Cluster
	s.Copy = at
	if at.ClockAheadSeconds > 0 {
		s.Warnings = append(s.Warnings, volume.DescribeClockSkew(*at, c.Cluster))
	}
}

// checkMirroring reports a copy that rbd-mirror doesn't replay, or that has no complete data.
func (s *Status) checkMirroring(c Copy) {
	switch report, stop := c.Image.Report, c.describeStop(); {
	case stop != "":
		s.addProblem("%s", stop)
	case report.IsMissing():
		s.addProblem("rbd-mirror in %s hasn't reported on the copy. For a new copy, that takes about 30 seconds. "+
			"Otherwise, check that rbd-mirror is running and can reach the other cluster", c.Cluster)
	case report.State != rbd.Replaying:
		s.addProblem("rbd-mirror in %s reports %s", c.Cluster, report)
	}
	if c.Image.DataTime(c.Original) == nil {
		s.addProblem("%s has no complete copy", c.Cluster)
	}
}

// checkAge sets the age of the copy. It reports a copy that is too old, and returns whether it has.
func (s *Status) checkAge(now time.Time, every rbd.Interval, o Options) (isTooOld bool) {
	age := max(0, now.Sub(s.Copy.Time))
	s.AgeSeconds = new(int64(age.Seconds()))
	switch {
	case o.MaxAge > 0 && age > o.MaxAge:
		s.addProblem("the copy has the data as of %s, which is older than --max-age (%s)", s.Copy, o.MaxAge)
		return true
	case o.MaxAge == 0 && age > staleIntervals*every.Duration():
		s.addProblem("the copy is %s old, although a new one should arrive every %s",
			duration.HumanDuration(age), every)
		return true
	case s.Copy.IsUpperBound && !o.AcceptsEstimatedAge:
		s.add(fmt.Errorf("the age of the copy is unknown, because its data is dated %s", s.Copy))
	}
	return false
}

// checkVerification reports the damage that the last comparison has found.
func (s *Status) checkVerification() {
	switch last := s.Verification; {
	case last == nil:
	case last.Result == volume.Different:
		s.addProblem("when the copy was verified at %s, %s of it didn't match the original: run volume verify "+
			"with --repair", last.Time.Format(time.RFC3339), volume.FormatBytes(last.DifferentBytes))
	case last.TrimmedBytes > 0:
		s.Warnings = append(s.Warnings, last.DescribeTrimmed())
	}
}

// add lists a refusal as a problem and any other error as unknown, each of them once.
func (s *Status) add(err error) {
	list := &s.Unknown
	if obstacle.IsRefused(err) {
		list = &s.Problems
	}
	if err != nil && !slices.Contains(*list, err.Error()) {
		*list = append(*list, err.Error())
	}
}

func (s *Status) addProblem(format string, args ...any) { s.add(obstacle.Refuse(format, args...)) }
