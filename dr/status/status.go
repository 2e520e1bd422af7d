package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// staleIntervals is the number of intervals after which a copy is too old by default. A healthy copy gets as old as
// one interval plus the time of a transfer.
const staleIntervals = 3

// State sums up a Status.
type State string

// The values of State.
const (
	// Protected means that data arrives as promised.
	Protected State = "protected"
	// Unprotected means that nobody mirrors the image of the PVC.
	Unprotected State = "unprotected"
	// Released means that the PVC is gone in the cluster where the volume is primary. Both images still exist.
	Released State = "released"
	// Pending means that the volume waits for its first copy. Only the volume agent reports this state.
	Pending State = "pending"
	// Problem means that Status.Problems isn't empty.
	Problem State = "problem"
	// Unknown means that no problem was found, but Status.Unknown isn't empty.
	Unknown State = "unknown"
)

// Status is the state of one volume.
type Status struct {
	Namespace string `json:"namespace"`
	Claim     string `json:"claim"`
	State     State  `json:"state"`
	// Image is POOL/NAME.
	Image string `json:"image,omitempty"`
	// Primary lists the clusters that answer and have a primary image.
	Primary []string `json:"primary"`
	// Interval is the time between two snapshots that Ceph applies to the primary image. It is empty if it is unknown.
	Interval string `json:"interval,omitempty"`
	// CopyIn is the cluster with the newest complete copy, Copy is the time of its data, and AgeSeconds is the age of
	// that data when it was read. All three are empty if there is no such copy.
	CopyIn     string        `json:"copyIn,omitempty"`
	Copy       *rbd.DataTime `json:"copy,omitempty"`
	AgeSeconds *int64        `json:"ageSeconds,omitempty"`
	// Verification is the result of the last comparison of the copy with its original. It is nil if there was none.
	Verification *volume.Verification `json:"verification,omitempty"`
	// Released is only set for a released volume.
	Released *pvc.Release `json:"released,omitempty"`
	// Problems says why the volume isn't protected, and Unknown says what couldn't be read. Warnings don't change the
	// state.
	Problems []string `json:"problems"`
	Unknown  []string `json:"unknown,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// Report is the result of the command status.
type Report struct {
	// Volumes are sorted by namespace and name.
	Volumes []Status
	// Rehearsals are those that take their data from, or run in, the selected namespace.
	Rehearsals []rehearse.Rehearsal
	// Unknown says which pools or images couldn't be searched for volumes, so that Volumes may be incomplete.
	Unknown []string
	// Notes concern a whole cluster, and don't change the state of any volume.
	Notes []string
}

// Read returns the state of the selected volumes, and doesn't change anything. It omits PVCs that need no copy,
// and those of other storage in namespaces without protected PVCs, unless they are named. A copy is a problem if it is
// older than maxAge or, if that is zero, than three intervals. Status only fails if neither cluster answers, or if it
// finds no volume.
func Read(ctx context.Context, o volume.Options, a, b volume.Cluster, maxAge time.Duration) (Report, error) {
	var report Report
	// The notes are printed with the result.
	o.Print = func(string) {}
	run := o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		exams, err := findChecks(ctx, r, a, b, maxAge, &report)
		if err != nil {
			return err
		}
		volume.RunSteps(ctx, r, exams, statusSteps())
		inUse := volume.Filter(exams,
			func(e *statusCheck) bool { return e.Protection == volume.Protected && e.Release == nil })
		risk.WarnOfUnsafeClasses(r, volume.BothSides(inUse))
		risk.WarnOfImmediateBinding(r, volume.BothSides(inUse))
		risk.WarnOfUserIDs(ctx, r, inUse)
		for _, e := range exams {
			report.Volumes = append(report.Volumes, e.conclude())
		}
		return nil
	})
	report.Notes = run.Notes
	return report, run.Err()
}

// statusSteps never fail. Each one adds what it finds to the status, and a failed read only leaves its own part
// unknown.
func statusSteps() []volume.Step[*statusCheck] {
	examine := func(name string, do func(*statusCheck, context.Context)) volume.Step[*statusCheck] {
		return volume.Step[*statusCheck]{
			Name: name, IsIndependent: true,
			When: func(e *statusCheck) bool {
				return e.Protection == volume.Protected && !e.isUnrelated && e.Release == nil
			},
			Each: func(ctx context.Context, e *statusCheck) error {
				do(e, ctx)
				return nil
			},
		}
	}
	return []volume.Step[*statusCheck]{
		examine("read", (*statusCheck).readSides),
		examine("compare the images", (*statusCheck).compareImages),
		examine("check the PVCs", (*statusCheck).checkObjects),
		examine("check the primary", (*statusCheck).checkPrimaries),
		examine("check the copy", (*statusCheck).checkCopies),
		examine("read the last verification", (*statusCheck).checkVerification),
	}
}

// statusCheck is the examination of one volume.
type statusCheck struct {
	*volume.Volume

	status Status
	// maxAge is zero unless the user has chosen it.
	maxAge time.Duration
	// areBothRead is true if both clusters have shown a mirrored image, and isUnrelated if those images aren't copies
	// of each other.
	areBothRead, isUnrelated bool
	// interval is the time in which a new copy should arrive.
	interval rbd.Interval
}

// findChecks also adds to the report what isn't about a single PVC.
func findChecks(
	ctx context.Context, r *volume.Runner, a, b volume.Cluster, maxAge time.Duration, report *Report,
) ([]*statusCheck, error) {
	first, second := volume.ReadInventories(ctx, r, a, b)
	if first.Err != nil && second.Err != nil {
		return nil, errors.Join(first.Err, second.Err)
	}
	found := volume.Find(ctx, r, first, second)
	if err := volume.CheckNames(r, found, func(*volume.Volume) bool { return true }); err != nil {
		return nil, errors.Join(err, first.Err, second.Err)
	}
	report.Rehearsals = rehearse.List(ctx, r, first, second)
	var exams []*statusCheck
	for _, v := range found {
		if v.Protection == volume.Undecided && v.Key.Namespace == "" {
			report.Unknown = append(report.Unknown, volume.FailureOf(v, v.Reason).Error())
			continue
		}
		isLeftAlone := v.Protection == volume.Exempt || v.Protection == volume.OtherStorage && !v.LacksCopy
		if !isLeftAlone || len(r.Names) > 0 {
			status := Status{Namespace: v.Key.Namespace, Claim: v.Key.Name, Primary: []string{}, Problems: []string{}}
			exams = append(exams, &statusCheck{Volume: v, status: status, maxAge: maxAge})
		}
	}
	runsHere := func(rehearsal rehearse.Rehearsal) bool { return rehearsal.Namespace == r.Namespace }
	if len(exams) == 0 && !slices.ContainsFunc(report.Rehearsals, runsHere) {
		return nil, errors.Join(volume.ErrNothingSelected(r, found, "PVC in a mirrored pool"), first.Err, second.Err)
	}
	risk.WarnOfUntestedReleases(ctx, r, first, second)
	return exams, nil
}

// Add lists a refusal as a problem and any other error as unknown. It returns whether err was nil.
func (s *Status) Add(err error) bool {
	list := &s.Unknown
	if obstacle.IsRefused(err) {
		list = &s.Problems
	}
	if err != nil && !slices.Contains(*list, err.Error()) {
		*list = append(*list, err.Error())
	}
	return err == nil
}

func (s *Status) AddProblem(format string, args ...any) { s.Add(obstacle.Refuse(format, args...)) }

func (s *Status) addWarning(format string, args ...any) {
	s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
}

// conclude returns the finished status.
func (e *statusCheck) conclude() Status {
	s := e.status
	s.Image = e.ImageSpec()
	hidden := cmp.Or(e.From.Hides(), e.To.Hides())
	switch {
	case e.Protection == volume.Protected:
	case hidden != nil:
		s.AddProblem("this is the volume that hides PersistentVolume %s, so it isn't protected", hidden.PV.Name)
	default:
		s.Add(e.Reason)
		if e.LacksCopy {
			s.addWarning("%s", volume.OptOutAdvice)
		}
	}
	switch s.Released = e.Release; {
	case e.Release == nil || e.CheckNotHidden() != nil:
	case e.HasSuccessor():
		// Several volumes have this name, and the user must not take another one for the released one.
		s.addWarning("its earlier volume, PersistentVolume %s, is released, because %s. A failover leaves that "+
			"volume behind, and volume prune deletes it", e.Original().PV.Name, e.DescribeDeletion())
	case e.Original().IsUnused():
		s.addWarning("%s, before a pod was seen using it there. A new PVC would get an empty volume. To get the data "+
			"back, run volume rebind for this PVC in %s", e.DescribeRelease(), e.Original().Cluster.Name)
	default:
		s.addWarning("%s. A failover leaves it behind, and volume prune deletes it", e.DescribeRelease())
	}
	switch {
	case e.Protection != volume.Protected && e.Protection != volume.Undecided:
		s.State = Unprotected
	case len(s.Problems) > 0:
		s.State = Problem
	case e.Release != nil:
		s.State = Released
	case len(s.Unknown) > 0:
		s.State = Unknown
	default:
		s.State = Protected
	}
	return s
}

func (e *statusCheck) readSides(ctx context.Context) {
	e.status.Add(volume.CompleteObjects(ctx, e.Pair, ""))
	isFromRead, isToRead := e.readSide(ctx, e.From), e.readSide(ctx, e.To)
	e.areBothRead = isFromRead && isToRead
	if e.areBothRead && (lacksOriginal(e.Pair) || lacksOriginal(e.Reversed())) {
		// A copy can have arrived between the two reads.
		e.status.Add(e.Refresh(ctx))
	}
	e.status.Primary = e.Primaries()
}

// lacksOriginal returns whether the sending image lacks the snapshot of which the receiving image is a copy.
func lacksOriginal(p volume.Pair) bool {
	at := p.To.Image.DataTime(p.From.Image)
	return !p.To.Image.IsPrimary() && at != nil && at.IsUpperBound
}

// checkObjects finds out whether the volume is released, and checks its PersistentVolumes and PVCs.
func (e *statusCheck) checkObjects(context.Context) {
	e.Release = e.FindRelease(time.Now())
	for _, err := range volume.SplitErrors(e.CheckNotHidden()) {
		e.status.Add(err)
	}
	if e.Release != nil {
		if s := e.Standby(); s.Cluster.Err == nil && s.IsClaimed() && e.NeedsRetiring(time.Now()) {
			e.status.addWarning("an application in %s can still find its standby PVC: run volume protect to delete it",
				s.Cluster.Name)
		}
		return
	}
	for _, s := range e.Sides() {
		if s.Cluster.Err == nil && s.PV != nil {
			e.checkObjectsOf(s)
		}
	}
}

func (e *statusCheck) checkObjectsOf(s *volume.Side) {
	status := &e.status
	switch {
	case !s.HasPV():
		status.AddProblem("%s has no PersistentVolume for it: run volume protect", s.Cluster.Name)
	case s.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain:
		status.AddProblem("deleting the PVC in %s can delete both images: run volume protect", s.Cluster.Name)
	case s.Claim.Status.Phase == corev1.ClaimLost:
		status.AddProblem("the PVC in %s has lost its PersistentVolume: run volume protect", s.Cluster.Name)
	case s.IsRetired() && !s.Image.IsPrimary():
		status.AddProblem("%s still considers it released, so a forced failover would leave it behind: run "+
			"volume protect", s.Cluster.Name)
	case status.Add(s.CheckClaimName()) && !s.HasClaim():
		warning := fmt.Sprintf("%[1]s has no PVC for it, but a failover to %[1]s creates one", s.Cluster.Name)
		if ref := s.PV.Spec.ClaimRef; ref == nil || ref.UID != "" {
			warning += ". If you create the PVC there yourself before the failover, it gets an empty volume. Run " +
				"volume protect to prevent that"
		}
		status.addWarning("%s", warning)
	}
}

// readSide reads the image in one cluster. It returns whether it has found a mirrored image.
func (e *statusCheck) readSide(ctx context.Context, s *volume.Side) bool {
	status := &e.status
	if !status.Add(s.Cluster.Err) || s.PV == nil {
		return false
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	if _, err := s.PoolInfo(ctx); !status.Add(err) {
		return false
	}
	if !status.Add(s.ReadImage(ctx)) {
		return false
	}
	status.Add(s.CheckWritable())
	return status.Add(s.CheckMirrored())
}

// compareImages checks that one image is the primary and the other is its copy.
func (e *statusCheck) compareImages(ctx context.Context) {
	if !e.areBothRead {
		return
	}
	if !e.status.Add(e.CheckSameData()) {
		e.isUnrelated = true
		return
	}
	e.status.Add(volume.CheckOutdatedUnused(ctx, e.Pair))
	e.status.Add(volume.CheckOutdatedUnused(ctx, e.Reversed()))
	e.status.Add(e.CheckNotSplit())
	if len(e.status.Primary) == 0 {
		e.status.AddProblem("it is primary in neither cluster: finish with volume failover")
	}
}

func (e *statusCheck) checkPrimaries(ctx context.Context) {
	for _, direction := range []volume.Pair{e.Pair, e.Reversed()} {
		if direction.From.Image.IsPrimary() {
			e.interval = e.checkPrimary(ctx, direction)
		}
	}
}

// checkPrimary checks that snapshots of the sending image are taken and fetched. It returns their interval, or zero.
func (e *statusCheck) checkPrimary(ctx context.Context, p volume.Pair) rbd.Interval {
	s, status := p.From, &e.status
	if p.To.Image.IsMirrored() && !p.To.Image.IsPrimary() {
		// The daemon keeps reporting up+replaying in its own cluster, but its report here goes down within a minute.
		sent, err := s.ReadReport(ctx)
		if heard, exists := p.PeerReport(ctx, sent); status.Add(err) && exists && heard.IsDown() {
			status.AddProblem("no data arrives, because rbd-mirror of %s has lost its connection to %s: run connect, "+
				"which tests the link. If the link works, rbd-mirror is still waiting for an old connection, so "+
				"delete its pod in %[1]s and then run volume verify", p.To.Cluster.Name, s.Cluster.Name)
		}
	}
	current, err := s.Schedule(ctx)
	if !status.Add(err) {
		return 0
	}
	applied, promised := current.Interval(), s.PromisedInterval()
	switch {
	case applied == 0:
		status.AddProblem("no schedule in %s takes snapshots of it: run volume protect", s.Cluster.Name)
		return 0
	case promised != 0 && applied > promised:
		status.AddProblem("%s takes a snapshot every %s, but it was protected with an interval of %s: run volume "+
			"protect", s.Cluster.Name, applied, promised)
	}
	if p.To.HasPV() && p.To.Interval() > applied {
		status.addWarning("after a forced failover, %s would only take a snapshot every %s: run volume protect",
			p.To.Cluster.Name, p.To.Interval())
	}
	if p.To.LacksMetadata(&s.Volume) {
		status.addWarning("the PVC in %s lacks some labels or annotations, so -l or Helm may not recognize it after a "+
			"disaster: run volume protect", p.To.Cluster.Name)
	}
	status.Add(pvc.CheckNotHook(s.Claim))
	status.Warnings = append(status.Warnings, p.To.DeploymentWarnings(&s.Volume)...)
	status.Interval = applied.String()
	return applied
}

func (e *statusCheck) checkCopies(ctx context.Context) {
	for _, direction := range []volume.Pair{e.Pair, e.Reversed()} {
		if s := direction.To; s.Image.IsMirrored() && !s.Image.IsPrimary() {
			e.checkCopy(ctx, direction)
			e.interval = s.Interval(e.interval)
		}
	}
	e.status.checkAge(time.Now(), e.interval, e.maxAge)
}

// checkCopy checks that the receiving image gets its data, and that a pod could use it after a failover.
func (e *statusCheck) checkCopy(ctx context.Context, p volume.Pair) {
	s, source, status := p.To, p.From, &e.status
	if source.PV == nil || source.Cluster.Err != nil {
		source = nil
	}
	if status.Add(volume.CheckUsable(ctx, s, source)) && s.HasPV() {
		status.Add(volume.CheckCSIRecord(ctx, s))
	}
	status.Add(volume.CheckDataPool(ctx, p))
	switch report := s.Image.Report; {
	case report.IsMissing():
		status.AddProblem("rbd-mirror in %s hasn't reported on the copy. For a new copy, that takes about 30 seconds. "+
			"Otherwise, check that rbd-mirror is running and can reach the other cluster", s.Cluster.Name)
	case report.State != rbd.Replaying:
		status.AddProblem("rbd-mirror in %s reports %s", s.Cluster.Name, report)
	}
	delay, err := volume.Once(s, "delete delay of "+s.PoolName,
		func() (rbd.DeleteDelay, error) { return s.Pool().DeleteDelay(ctx, "") })
	if status.Add(s.Cluster.Unreadable("read "+rbd.DeleteDelayOption, err)) && delay.Seconds == 0 {
		risk := fmt.Sprintf("Ceph deletes the copy in %s together with its original, because %s is 0 for pool %s",
			s.Cluster.Name, rbd.DeleteDelayOption, s.PoolName)
		if delay.IsSet {
			status.addWarning("%s", risk)
		} else {
			status.AddProblem("%s: run connect, which sets it", risk)
		}
	}
	switch at := s.Image.DataTime(p.From.Image); {
	case at == nil:
		status.AddProblem("%s has no complete copy", s.Cluster.Name)
	case status.Copy == nil || at.Time.Before(status.Copy.Time):
		// If neither image is primary, the newer one is the original.
		status.CopyIn, status.Copy = s.Cluster.Name, at
		if at.ClockAheadSeconds > 0 {
			status.addWarning("%s", volume.DescribeClock(*at, s.Cluster.Name))
		}
	}
}

// checkVerification reports the damage that the last comparison has found.
func (e *statusCheck) checkVerification(ctx context.Context) {
	last, err := volume.LastVerification(ctx, e.Sides()...)
	e.status.Add(err)
	if e.status.Verification = last; last == nil {
		return
	}
	isBlock := slices.ContainsFunc(e.Sides(), func(s *volume.Side) bool { return s.PV != nil && pvc.IsBlock(s.PV) })
	switch {
	case last.Result == volume.Different:
		e.status.AddProblem("when the copy was verified at %s, %s of it didn't match the original: run volume verify "+
			"with %s", last.Time.Format(time.RFC3339), volume.FormatBytes(last.Damage(isBlock)),
			last.RepairFlags(isBlock))
	case last.ZeroedBytes > 0:
		e.status.addWarning("%s", last.DescribeZeroed())
	}
}

// checkAge sets the age of the copy, and reports a copy that is too old. maxAge is zero unless the user has chosen it.
func (s *Status) checkAge(now time.Time, every rbd.Interval, maxAge time.Duration) {
	if s.Copy == nil {
		return
	}
	age := max(0, now.Sub(s.Copy.Time))
	s.AgeSeconds = new(int64(age.Seconds()))
	switch {
	case maxAge > 0 && age > maxAge:
		s.AddProblem("the copy has the data as of %s, which is older than --max-age (%s)", s.Copy, maxAge)
	case maxAge == 0 && age > staleIntervals*every.Duration():
		s.AddProblem("the copy is %s old, although a new one should arrive every %s",
			duration.HumanDuration(age), every)
	case s.Copy.IsUpperBound:
		s.Add(fmt.Errorf("the age of the copy is unknown, because its data is dated %s", s.Copy))
	}
}
