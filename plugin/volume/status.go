package volume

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
	Verification *Verification `json:"verification,omitempty"`
	// Released is only set for a released volume.
	Released *pvc.Release `json:"released,omitempty"`
	// Problems says why the volume isn't protected, and Unknown says what couldn't be read. Warnings don't change the
	// state.
	Problems []string `json:"problems"`
	Unknown  []string `json:"unknown,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// StatusReport is the result of the command status.
type StatusReport struct {
	// Volumes are sorted by namespace and name.
	Volumes []Status
	// Rehearsals are those that take their data from, or run in, the selected namespace.
	Rehearsals []Rehearsal
	// Unknown says which pools or images couldn't be searched for volumes, so that Volumes may be incomplete.
	Unknown []string
	// Notes concern a whole cluster, and don't change the state of any volume.
	Notes []string
}

// ReadStatus returns the state of the selected volumes, and doesn't change anything. It omits PVCs that need no copy,
// and those of other storage in namespaces without protected PVCs, unless they are named. A copy is a problem if it is
// older than maxAge or, if that is zero, than three intervals. Status only fails if neither cluster answers, or if it
// finds no volume.
func ReadStatus(ctx context.Context, o Options, a, b Cluster, maxAge time.Duration) (StatusReport, error) {
	var report StatusReport
	// The notes are printed with the result.
	o.Print = func(string) {}
	run := o.run(ctx, func(ctx context.Context, r *runner) error {
		exams, err := findExams(ctx, r, a, b, maxAge, &report)
		if err != nil {
			return err
		}
		runSteps(ctx, r, exams, statusSteps())
		inUse := filter(exams, func(e *exam) bool { return e.protection == protected && e.release == nil })
		warnOfUnsafeClasses(r, bothSides(inUse))
		warnOfImmediateBinding(r, bothSides(inUse))
		warnOfUserIDs(ctx, r, inUse)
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
func statusSteps() []step[*exam] {
	examine := func(name string, do func(*exam, context.Context)) step[*exam] {
		return step[*exam]{
			name: name, isIndependent: true,
			when: func(e *exam) bool { return e.protection == protected && !e.isUnrelated && e.release == nil },
			each: func(ctx context.Context, e *exam) error {
				do(e, ctx)
				return nil
			},
		}
	}
	return []step[*exam]{
		examine("read", (*exam).readSides),
		examine("compare the images", (*exam).compareImages),
		examine("check the PVCs", (*exam).checkObjects),
		examine("check the primary", (*exam).checkPrimaries),
		examine("check the copy", (*exam).checkCopies),
		examine("read the last verification", (*exam).checkVerification),
	}
}

// exam is the examination of one volume.
type exam struct {
	*volume

	status Status
	// maxAge is zero unless the user has chosen it.
	maxAge time.Duration
	// areBothRead is true if both clusters have shown a mirrored image, and isUnrelated if those images aren't copies
	// of each other.
	areBothRead, isUnrelated bool
	// interval is the time in which a new copy should arrive.
	interval rbd.Interval
}

// findExams also adds to the report what isn't about a single PVC.
func findExams(
	ctx context.Context, r *runner, a, b Cluster, maxAge time.Duration, report *StatusReport,
) ([]*exam, error) {
	first, second := readInventories(ctx, r, a, b)
	if first.Err != nil && second.Err != nil {
		return nil, errors.Join(first.Err, second.Err)
	}
	found := find(ctx, r, first, second)
	if err := checkNames(r, found, func(*volume) bool { return true }); err != nil {
		return nil, errors.Join(err, first.Err, second.Err)
	}
	report.Rehearsals = findRehearsals(ctx, r, first, second)
	var exams []*exam
	for _, v := range found {
		if v.protection == undecided && v.key.Namespace == "" {
			report.Unknown = append(report.Unknown, failureOf(v, v.reason).Error())
			continue
		}
		isLeftAlone := v.protection == exempt || v.protection == otherStorage && !v.lacksCopy
		if !isLeftAlone || len(r.Names) > 0 {
			status := Status{Namespace: v.key.Namespace, Claim: v.key.Name, Primary: []string{}, Problems: []string{}}
			exams = append(exams, &exam{volume: v, status: status, maxAge: maxAge})
		}
	}
	runsHere := func(rehearsal Rehearsal) bool { return rehearsal.Namespace == r.Namespace }
	if len(exams) == 0 && !slices.ContainsFunc(report.Rehearsals, runsHere) {
		return nil, errors.Join(errNothingSelected(r, found, "PVC in a mirrored pool"), first.Err, second.Err)
	}
	warnOfUntestedReleases(ctx, r, first, second)
	return exams, nil
}

// add lists a refusal as a problem and any other error as unknown. It returns whether err was nil.
func (s *Status) add(err error) bool {
	list := &s.Unknown
	if obstacle.IsRefused(err) {
		list = &s.Problems
	}
	if err != nil && !slices.Contains(*list, err.Error()) {
		*list = append(*list, err.Error())
	}
	return err == nil
}

func (s *Status) addProblem(format string, args ...any) { s.add(obstacle.Refuse(format, args...)) }

func (s *Status) addWarning(format string, args ...any) {
	s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
}

// conclude returns the finished status.
func (e *exam) conclude() Status {
	s := e.status
	s.Image = e.imageSpec()
	hidden := cmp.Or(e.from.Hides(), e.to.Hides())
	switch {
	case e.protection == protected:
	case hidden != nil:
		s.addProblem("this is the volume that hides PersistentVolume %s, so it isn't protected", hidden.PV.Name)
	default:
		s.add(e.reason)
		if e.lacksCopy {
			s.addWarning("%s", optOutAdvice)
		}
	}
	switch s.Released = e.release; {
	case e.release == nil || e.checkNotHidden() != nil:
	case e.hasSuccessor():
		// Several volumes have this name, and the user must not take another one for the released one.
		s.addWarning("its earlier volume, PersistentVolume %s, is released, because %s. A failover leaves that "+
			"volume behind, and volume prune deletes it", e.original().PV.Name, e.describeDeletion())
	case e.original().IsUnused():
		s.addWarning("%s, before a pod was seen using it there. A new PVC would get an empty volume. To get the data "+
			"back, run volume rebind for this PVC in %s", e.describeRelease(), e.original().cluster.Name)
	default:
		s.addWarning("%s. A failover leaves it behind, and volume prune deletes it", e.describeRelease())
	}
	switch {
	case e.protection != protected && e.protection != undecided:
		s.State = Unprotected
	case len(s.Problems) > 0:
		s.State = Problem
	case e.release != nil:
		s.State = Released
	case len(s.Unknown) > 0:
		s.State = Unknown
	default:
		s.State = Protected
	}
	return s
}

func (e *exam) readSides(ctx context.Context) {
	e.status.add(completeObjects(ctx, e.pair, ""))
	isFromRead, isToRead := e.readSide(ctx, e.from), e.readSide(ctx, e.to)
	e.areBothRead = isFromRead && isToRead
	if e.areBothRead && (lacksOriginal(e.pair) || lacksOriginal(e.reversed())) {
		// A copy can have arrived between the two reads.
		e.status.add(e.refresh(ctx))
	}
	e.status.Primary = e.primaries()
}

// lacksOriginal returns whether the sending image lacks the snapshot of which the receiving image is a copy.
func lacksOriginal(p pair) bool {
	at := p.to.image.DataTime(p.from.image)
	return !p.to.image.IsPrimary() && at != nil && at.IsUpperBound
}

// checkObjects finds out whether the volume is released, and checks its PersistentVolumes and PVCs.
func (e *exam) checkObjects(context.Context) {
	e.release = e.findRelease(time.Now())
	for _, err := range splitErrors(e.checkNotHidden()) {
		e.status.add(err)
	}
	if e.release != nil {
		if s := e.standby(); s.cluster.Err == nil && s.IsClaimed() && e.needsRetiring(time.Now()) {
			e.status.addWarning("an application in %s can still find its standby PVC: run volume protect to delete it",
				s.cluster.Name)
		}
		return
	}
	for _, s := range e.sides() {
		if s.cluster.Err == nil && s.PV != nil {
			e.checkObjectsOf(s)
		}
	}
}

func (e *exam) checkObjectsOf(s *side) {
	status := &e.status
	switch {
	case !s.HasPV():
		status.addProblem("%s has no PersistentVolume for it: run volume protect", s.cluster.Name)
	case s.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain:
		status.addProblem("deleting the PVC in %s can delete both images: run volume protect", s.cluster.Name)
	case s.Claim.Status.Phase == corev1.ClaimLost:
		status.addProblem("the PVC in %s has lost its PersistentVolume: run volume protect", s.cluster.Name)
	case s.IsRetired() && !s.image.IsPrimary():
		status.addProblem("%s still considers it released, so a forced failover would leave it behind: run "+
			"volume protect", s.cluster.Name)
	case status.add(s.CheckClaimName()) && !s.HasClaim():
		warning := fmt.Sprintf("%[1]s has no PVC for it, but a failover to %[1]s creates one", s.cluster.Name)
		if ref := s.PV.Spec.ClaimRef; ref == nil || ref.UID != "" {
			warning += ". If you create the PVC there yourself before the failover, it gets an empty volume. Run " +
				"volume protect to prevent that"
		}
		status.addWarning("%s", warning)
	}
}

// readSide reads the image in one cluster. It returns whether it has found a mirrored image.
func (e *exam) readSide(ctx context.Context, s *side) bool {
	status := &e.status
	if !status.add(s.cluster.Err) || s.PV == nil {
		return false
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	if _, err := s.poolInfo(ctx); !status.add(err) {
		return false
	}
	if !status.add(s.read(ctx)) {
		return false
	}
	status.add(s.checkWritable())
	return status.add(s.checkMirrored())
}

// compareImages checks that one image is the primary and the other is its copy.
func (e *exam) compareImages(ctx context.Context) {
	if !e.areBothRead {
		return
	}
	if !e.status.add(e.checkSameData()) {
		e.isUnrelated = true
		return
	}
	e.status.add(checkOutdatedUnused(ctx, e.pair))
	e.status.add(checkOutdatedUnused(ctx, e.reversed()))
	e.status.add(e.checkNotSplit())
	if len(e.status.Primary) == 0 {
		e.status.addProblem("it is primary in neither cluster: finish with volume failover")
	}
}

func (e *exam) checkPrimaries(ctx context.Context) {
	for _, direction := range []pair{e.pair, e.reversed()} {
		if direction.from.image.IsPrimary() {
			e.interval = e.checkPrimary(ctx, direction)
		}
	}
}

// checkPrimary checks that snapshots of the sending image are taken and fetched. It returns their interval, or zero.
func (e *exam) checkPrimary(ctx context.Context, p pair) rbd.Interval {
	s, status := p.from, &e.status
	if p.to.image.IsMirrored() && !p.to.image.IsPrimary() {
		// The daemon keeps reporting up+replaying in its own cluster, but its report here goes down within a minute.
		sent, err := s.readReport(ctx)
		if heard, exists := p.peerReport(ctx, sent); status.add(err) && exists && heard.IsDown() {
			status.addProblem("no data arrives, because rbd-mirror of %s has lost its connection to %s: run connect, "+
				"which tests the link. If the link works, rbd-mirror is still waiting for an old connection, so "+
				"delete its pod in %[1]s and then run volume verify", p.to.cluster.Name, s.cluster.Name)
		}
	}
	current, err := s.schedule(ctx)
	if !status.add(err) {
		return 0
	}
	applied, promised := current.Interval(), s.promisedInterval()
	switch {
	case applied == 0:
		status.addProblem("no schedule in %s takes snapshots of it: run volume protect", s.cluster.Name)
		return 0
	case promised != 0 && applied > promised:
		status.addProblem("%s takes a snapshot every %s, but it was protected with an interval of %s: run volume "+
			"protect", s.cluster.Name, applied, promised)
	}
	if p.to.HasPV() && p.to.interval() > applied {
		status.addWarning("after a forced failover, %s would only take a snapshot every %s: run volume protect",
			p.to.cluster.Name, p.to.interval())
	}
	if p.to.LacksMetadata(&s.Volume) {
		status.addWarning("the PVC in %s lacks some labels or annotations, so -l or Helm may not recognize it after a "+
			"disaster: run volume protect", p.to.cluster.Name)
	}
	status.add(pvc.CheckNotHook(s.Claim))
	status.Warnings = append(status.Warnings, p.to.DeploymentWarnings(&s.Volume)...)
	status.Interval = applied.String()
	return applied
}

func (e *exam) checkCopies(ctx context.Context) {
	for _, direction := range []pair{e.pair, e.reversed()} {
		if s := direction.to; s.image.IsMirrored() && !s.image.IsPrimary() {
			e.checkCopy(ctx, direction)
			e.interval = s.interval(e.interval)
		}
	}
	e.status.checkAge(time.Now(), e.interval, e.maxAge)
}

// checkCopy checks that the receiving image gets its data, and that a pod could use it after a failover.
func (e *exam) checkCopy(ctx context.Context, p pair) {
	s, source, status := p.to, p.from, &e.status
	if source.PV == nil || source.cluster.Err != nil {
		source = nil
	}
	if status.add(checkUsable(ctx, s, source)) && s.HasPV() {
		status.add(checkCSIRecord(ctx, s))
	}
	status.add(checkDataPool(ctx, p))
	switch report := s.image.Report; {
	case report.IsMissing():
		status.addProblem("rbd-mirror in %s hasn't reported on the copy. For a new copy, that takes about 30 seconds. "+
			"Otherwise, check that rbd-mirror is running and can reach the other cluster", s.cluster.Name)
	case report.State != rbd.Replaying:
		status.addProblem("rbd-mirror in %s reports %s", s.cluster.Name, report)
	}
	delay, err := once(s, "delete delay of "+s.poolName,
		func() (rbd.DeleteDelay, error) { return s.pool().DeleteDelay(ctx, "") })
	if status.add(s.cluster.unreadable("read "+rbd.DeleteDelayOption, err)) && delay.Seconds == 0 {
		risk := fmt.Sprintf("Ceph deletes the copy in %s together with its original, because %s is 0 for pool %s",
			s.cluster.Name, rbd.DeleteDelayOption, s.poolName)
		if delay.IsSet {
			status.addWarning("%s", risk)
		} else {
			status.addProblem("%s: run connect, which sets it", risk)
		}
	}
	switch at := s.image.DataTime(p.from.image); {
	case at == nil:
		status.addProblem("%s has no complete copy", s.cluster.Name)
	case status.Copy == nil || at.Time.Before(status.Copy.Time):
		// If neither image is primary, the newer one is the original.
		status.CopyIn, status.Copy = s.cluster.Name, at
		if at.ClockAheadSeconds > 0 {
			status.addWarning("%s", describeClock(*at, s.cluster.Name))
		}
	}
}

// checkVerification reports the damage that the last comparison has found.
func (e *exam) checkVerification(ctx context.Context) {
	last, err := lastVerification(ctx, e.sides()...)
	e.status.add(err)
	if e.status.Verification = last; last == nil {
		return
	}
	isBlock := slices.ContainsFunc(e.sides(), func(s *side) bool { return s.PV != nil && pvc.IsBlock(s.PV) })
	switch {
	case last.Result == Different:
		e.status.addProblem("when the copy was verified at %s, %s of it didn't match the original: run volume verify "+
			"with %s", last.Time.Format(time.RFC3339), formatBytes(last.damage(isBlock)), last.repairFlags(isBlock))
	case last.ZeroedBytes > 0:
		e.status.addWarning("%s", last.describeZeroed())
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
		s.addProblem("the copy has the data as of %s, which is older than --max-age (%s)", s.Copy, maxAge)
	case maxAge == 0 && age > staleIntervals*every.Duration():
		s.addProblem("the copy is %s old, although a new one should arrive every %s",
			duration.HumanDuration(age), every)
	case s.Copy.IsUpperBound:
		s.add(fmt.Errorf("the age of the copy is unknown, because its data is dated %s", s.Copy))
	}
}
