package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Report is the result of volume status.
type Report struct {
	// Volumes are sorted by namespace and name.
	Volumes []Status
	// Rehearsals are those that take their data from, or run in, the selected namespace.
	Rehearsals []rehearse.Rehearsal
	// Discarded are the former images of the selected volumes that are still in the trash.
	Discarded []Discarded
	// OrphanedPoints are the recovery points of the selected namespace that belong to none of the volumes. They are
	// left out if the user has selected PVCs by name or by label.
	OrphanedPoints []ImagePoints
	// Unknown says which pools or images couldn't be searched for volumes, so that Volumes may be incomplete.
	Unknown []string
	// Notes concern a whole cluster, and don't change the state of any volume.
	Notes []string
}

// Read returns the state of the selected volumes, and doesn't change anything. Unless the user has named a PVC, Read
// omits it if it needs no copy, or if it uses other storage and its namespace has no protected PVC.
//
// A copy is a problem if it is older than maxAge or, if that is zero, than three intervals. Read only fails if neither
// cluster answers, or if it finds no volume.
func Read(ctx context.Context, o run.Options, a, b volume.Cluster, maxAge time.Duration) (Report, error) {
	var report Report
	// The notes are printed with the result.
	o.Print = func(string) {}
	run := o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		checks, err := findChecks(ctx, r, a, b, &report)
		if err != nil {
			return err
		}
		run.Steps(ctx, r, checks, steps())
		isInUse := func(c *check) bool { return c.Protection == volume.Protected && c.Release == nil }
		inUse := volume.Filter(checks, isInUse)
		risk.WarnOfUnsafeClasses(r, volume.BothSides(inUse))
		risk.WarnOfImmediateBinding(r, volume.BothSides(inUse))
		risk.WarnOfUserIDs(ctx, r, inUse)
		for _, c := range checks {
			report.Volumes = append(report.Volumes, Decide(c.finish(r), Options{MaxAge: maxAge}, time.Now()))
		}
		return nil
	})
	report.Notes = append(report.Notes, run.Notes...)
	return report, run.Err()
}

// steps returns the steps that examine a volume. They never fail: each one adds what it finds to the facts, and a
// failed read only leaves its own part unknown.
func steps() []run.Step[*check] {
	examine := func(name string, do func(*check, context.Context)) run.Step[*check] {
		return run.Step[*check]{
			Name: name, IsIndependent: true,
			When: func(c *check) bool {
				return c.Protection == volume.Protected && !c.isUnrelated && c.Release == nil
			},
			Each: func(ctx context.Context, c *check) error {
				do(c, ctx)
				return nil
			},
		}
	}
	return []run.Step[*check]{
		examine("read", (*check).readSides),
		examine("compare the images", (*check).compareImages),
		examine("check the PVCs", (*check).checkObjects),
		examine("check the primary", (*check).checkPrimaries),
		examine("check the copy", (*check).checkCopies),
		examine("read the last verification", (*check).readVerification),
		examine("check the recovery points", (*check).checkPointsAreTaken),
	}
}

// check collects the facts about one volume.
type check struct {
	*volume.Volume

	facts Facts
	// areBothRead is true if both clusters have shown a mirrored image, and isUnrelated if those images aren't copies
	// of each other.
	areBothRead, isUnrelated bool
}

// findChecks returns a check for each volume that the command shows. It also adds the rehearsals, the discarded
// images and the orphaned points to the report, and the pools and images that couldn't be searched.
func findChecks(ctx context.Context, r *run.Runner, a, b volume.Cluster, report *Report) ([]*check, error) {
	first, second := run.ReadInventories(ctx, r, a, b)
	if first.Err != nil && second.Err != nil {
		return nil, errors.Join(first.Err, second.Err)
	}
	found := run.Find(ctx, r, first, second)
	if err := run.CheckNames(r, found, func(*volume.Volume) bool { return true }); err != nil {
		return nil, errors.Join(err, first.Err, second.Err)
	}
	report.Rehearsals = rehearse.List(ctx, r, first, second)
	readDiscarded(ctx, r, report, first, second)
	var checks []*check
	for _, v := range found {
		if v.Protection == volume.Undecided && v.Key.Namespace == "" {
			report.Unknown = append(report.Unknown, volume.FailureOf(v, v.Reason).Error())
			continue
		}
		isUnrelatedStorage := v.Protection == volume.OtherStorage && !v.LacksCopy
		isLeftAlone := v.Protection == volume.Exempt || isUnrelatedStorage
		if !isLeftAlone || len(r.Names) > 0 {
			// A user who names a clone wants to know whether it is protected, however new it is.
			isNewClone := len(r.Names) == 0 && v.IsNewClone(time.Now())
			checks = append(checks, &check{Volume: v, facts: Facts{IsNewClone: isNewClone}})
		}
	}
	remaining := assignPoints(readPoints(ctx, report, first, second), checks, r.Namespace)
	if len(r.Names) == 0 && !hasSelector(r) {
		report.OrphanedPoints = remaining
	}
	if len(checks) == 0 && !report.isUsefulWithoutVolumes(r, first.Err == nil && second.Err == nil) {
		return nil, errors.Join(run.NothingSelectedError(r, found, "PVC in a mirrored pool"), first.Err, second.Err)
	}
	risk.WarnOfUntestedReleases(ctx, r, first, second)
	return checks, nil
}

func hasSelector(r *run.Runner) bool { return r.Labels != nil && !r.Labels.Empty() }

// isUsefulWithoutVolumes returns whether the report has something to show although no volume was found.
func (report *Report) isUsefulWithoutVolumes(r *run.Runner, haveBothAnswered bool) bool {
	runsHere := func(rehearsal rehearse.Rehearsal) bool { return rehearsal.Namespace == r.Namespace }
	// What still takes up space is worth showing after the last volume is gone, but must not hide that a selector
	// matches nothing, or that the volumes may be in a cluster that doesn't answer.
	hasLeftovers := len(report.Discarded) > 0 || len(report.OrphanedPoints) > 0
	showsLeftovers := hasLeftovers && !hasSelector(r) && haveBothAnswered
	return showsLeftovers || slices.ContainsFunc(report.Rehearsals, runsHere)
}

// add keeps the result of a check or a request, which can be nil, for Decide.
func (c *check) add(err error) { c.facts.Findings = append(c.facts.Findings, err) }

// passes is add for a result on which later checks depend. It returns whether err is nil.
func (c *check) passes(err error) bool {
	c.add(err)
	return err == nil
}

func (c *check) addProblem(format string, args ...any) { c.passes(obstacle.Refuse(format, args...)) }

func (c *check) addWarning(format string, args ...any) {
	c.facts.Warnings = append(c.facts.Warnings, fmt.Sprintf(format, args...))
}

// finish returns all facts about the volume, including why it is unprotected or released.
func (c *check) finish(r *run.Runner) Facts {
	shadowed := cmp.Or(c.From.Shadows(), c.To.Shadows())
	switch {
	case c.Protection == volume.Protected:
	case shadowed != nil:
		c.addProblem("this is the volume that shadows PersistentVolume %s, so it isn't protected", shadowed.PV.Name)
	default:
		c.add(c.Reason)
		if c.LacksCopy && !volume.OffersOptOut(c.Reason) {
			c.addWarning("%s", volume.OptOutAdvice)
		}
	}
	// A shadowed volume only looks released, and checkObjects reports it.
	if c.Release != nil && c.CheckNotShadowed() == nil {
		c.addWarning("%s", describeRelease(r, c.Volume))
	}
	facts := c.facts
	facts.Namespace, facts.Claim = c.Key.Namespace, c.Key.Name
	facts.PersistentVolume = c.VolumeName()
	facts.Image = c.ImageSpec()
	facts.Release = c.Release
	facts.IsUnprotected = c.Protection != volume.Protected && c.Protection != volume.Undecided
	return facts
}

// describeRelease says what a failover does with a released volume, and what the user can do with it.
func describeRelease(r *run.Runner, v *volume.Volume) string {
	const pruning = "If you don't need it, volume prune deletes it"
	wayBack := v.DescribeRebind()
	if v.Original().Cluster.Err != nil {
		wayBack = fmt.Sprintf("To promote it in %s, run volume failover --force with %s", v.Standby().Cluster.Name,
			v.Arguments())
	}
	switch {
	case run.IsSuperseded(r, v):
		return fmt.Sprintf("%s, and another volume has taken its name, so a failover leaves it behind. %s. %s",
			v.DescribeRelease(), wayBack, pruning)
	case v.Original().IsUnused():
		return fmt.Sprintf("%s, before a pod was seen using it there. A new PVC would get an empty volume. %s",
			v.DescribeRelease(), wayBack)
	}
	return fmt.Sprintf("%s. A failover only moves it if you name it, answer yes when asked, or add --released=move. "+
		"%s. %s", v.DescribeRelease(), wayBack, pruning)
}

func (c *check) readSides(ctx context.Context) {
	c.add(observe.PlanMissingObjects(ctx, c.Pair, ""))
	read := volume.Filter(c.Sides(), func(s *volume.Side) bool { return c.readSide(ctx, s) })
	if c.facts.Deletion = observe.CheckNotDeleted(ctx, read...); c.facts.Deletion != nil {
		return
	}
	mirrored := volume.Filter(read, func(s *volume.Side) bool { return c.passes(s.CheckMirrored()) })
	c.areBothRead = len(mirrored) == len(c.Sides())
	isCopyAhead := func() bool { return hasEstimatedTime(c.Pair) || hasEstimatedTime(c.Reversed()) }
	if c.areBothRead && isCopyAhead() {
		// A copy can have arrived between the two reads.
		c.add(observe.RefreshPair(ctx, c.Pair))
	}
	c.facts.Primary = c.Primaries()
}

// hasEstimatedTime returns whether only an upper bound is known for the time of the receiving image's data. That is
// usually because the sending image was read before it had the snapshot that has been copied.
func hasEstimatedTime(p volume.Pair) bool {
	at := p.To.Image.DataTime(p.From.Image)
	return !p.To.Image.IsPrimary() && at != nil && at.IsUpperBound
}

// checkObjects finds out whether the volume is released, and checks its PersistentVolumes and PVCs.
func (c *check) checkObjects(context.Context) {
	c.Release = c.FindRelease(time.Now())
	for _, err := range volume.SplitErrors(c.CheckNotShadowed()) {
		c.add(err)
	}
	if c.Release != nil {
		if s := c.Standby(); s.Cluster.Err == nil && s.Binding() == pvc.Claimed &&
			c.NeedsRetiring(*c.Release, time.Now()) {
			c.addWarning("an application in %s can still find its standby PVC: run volume protect to delete it",
				s.Cluster.Name)
		}
		return
	}
	for _, s := range c.Sides() {
		if s.Cluster.Err == nil && s.PV != nil {
			c.checkObjectsOf(s)
		}
	}
}

func (c *check) checkObjectsOf(s *volume.Side) {
	switch {
	case !s.HasPV():
		c.addProblem("%s has no PersistentVolume for it: run volume protect", s.Cluster.Name)
	case s.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain:
		c.addProblem("deleting the PVC in %s can delete both images: run volume protect", s.Cluster.Name)
	case s.Claim.Status.Phase == corev1.ClaimLost:
		c.addProblem("the PVC in %s has lost its PersistentVolume: run volume protect", s.Cluster.Name)
	case s.IsMarkedReleased() && !s.Image.IsPrimary():
		c.addProblem("%s still considers it released, so a forced failover would leave it behind: run "+
			"volume protect", s.Cluster.Name)
	case c.passes(s.CheckClaimName()) && !s.HasClaim():
		warning := fmt.Sprintf("%[1]s has no PVC for it, but a failover to %[1]s creates one", s.Cluster.Name)
		if ref := s.PV.Spec.ClaimRef; ref == nil || ref.UID != "" {
			warning += ". If you create the PVC there yourself before the failover, it gets an empty volume. Run " +
				"volume protect to prevent that"
		}
		c.addWarning("%s", warning)
	}
}

// readSide reads the image in one cluster. It returns whether Ceph has answered.
func (c *check) readSide(ctx context.Context, s *volume.Side) bool {
	if !c.passes(s.Cluster.Err) || s.PV == nil {
		return false
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	if _, err := observe.PoolInfo(ctx, s); !c.passes(err) {
		return false
	}
	if !c.passes(observe.ReadImage(ctx, s)) {
		return false
	}
	c.add(s.CheckWritable())
	return true
}

// compareImages checks that one image is the primary and the other is its copy.
func (c *check) compareImages(ctx context.Context) {
	if !c.areBothRead {
		return
	}
	if !c.passes(c.CheckSameData()) {
		c.isUnrelated = true
		return
	}
	c.add(observe.CheckNoPodOnOutdatedData(ctx, c.Pair))
	c.add(observe.CheckNoPodOnOutdatedData(ctx, c.Reversed()))
	c.add(c.CheckNotSplit())
	if len(c.facts.Primary) == 0 {
		c.addProblem("it is primary in neither cluster: finish with volume failover")
	}
}

func (c *check) checkPrimaries(ctx context.Context) {
	for _, direction := range []volume.Pair{c.Pair, c.Reversed()} {
		if direction.From.Image.IsPrimary() {
			c.facts.ExpectedInterval = c.checkPrimary(ctx, direction)
		}
	}
}

// checkPrimary checks that snapshots of the sending image are taken. It returns their interval, or zero.
func (c *check) checkPrimary(ctx context.Context, p volume.Pair) rbd.Interval {
	s := p.From
	current, err := observe.Schedule(ctx, s)
	if !c.passes(err) {
		return 0
	}
	applied, promised := current.Interval(), s.PromisedInterval()
	switch {
	case applied == 0:
		c.addProblem("no schedule in %s takes snapshots of it: run volume protect", s.Cluster.Name)
		return 0
	case promised != 0 && applied > promised:
		c.addProblem("%s takes a snapshot every %s, but it was protected with an interval of %s: run volume "+
			"protect", s.Cluster.Name, applied, promised)
	}
	if p.To.HasPV() && p.To.Interval() > applied {
		c.addWarning("after a forced failover, %s would only take a snapshot every %s: run volume protect",
			p.To.Cluster.Name, p.To.Interval())
	}
	if p.To.LacksMetadata(&s.Volume) {
		c.addWarning("the PVC in %s lacks some labels or annotations, so -l or Helm may not recognize it after a "+
			"disaster: run volume protect", p.To.Cluster.Name)
	}
	c.add(pvc.CheckNotHook(s.Claim))
	c.facts.Warnings = append(c.facts.Warnings, p.To.DeploymentWarnings(ctx, &s.Volume)...)
	c.facts.Interval = applied
	return applied
}

func (c *check) checkCopies(ctx context.Context) {
	for _, direction := range []volume.Pair{c.Pair, c.Reversed()} {
		s := direction.To
		awaitsFirstCopy := direction.From.Image.IsPrimary() && s.PV != nil && !s.Image.Exists()
		if s.Image.IsMirrored() && !s.Image.IsPrimary() {
			c.checkCopy(ctx, direction)
			// This is the shorter of the applied interval and the promised one.
			c.facts.ExpectedInterval = s.Interval(c.facts.ExpectedInterval)
		} else if awaitsFirstCopy {
			// There is no copy for Decide to examine, but this can be why.
			if outage := observe.DaemonState(ctx, s).DescribeOutage(s.Cluster.Name); outage != "" {
				c.addProblem("%s", outage)
			}
		}
	}
}

// checkCopy checks that the receiving image gets its data, and that a pod could use it after a failover.
func (c *check) checkCopy(ctx context.Context, p volume.Pair) {
	s, source := p.To, p.From
	if source.PV == nil || source.Cluster.Err != nil {
		source = nil
	}
	if c.passes(observe.CheckUsable(ctx, s, source)) && s.HasPV() {
		c.add(observe.CheckCSIRecord(ctx, s))
	}
	c.add(observe.CheckDataPool(ctx, p))
	delay, err := observe.Once(s, "delete delay of "+s.PoolName,
		func() (rbd.DeleteDelay, error) { return s.Pool().DeleteDelay(ctx, "") })
	if c.passes(s.Cluster.Unreadable("read "+rbd.DeleteDelayOption, err)) && delay.Seconds == 0 {
		danger := fmt.Sprintf("Ceph deletes the copy in %s together with its original, because %s is 0 for pool %s",
			s.Cluster.Name, rbd.DeleteDelayOption, s.PoolName)
		if delay.IsSet {
			// An admin has chosen 0 on purpose.
			c.addWarning("%s", danger)
		} else {
			c.addProblem("%s: run connect, which sets it", danger)
		}
	}
	c.facts.Copies = append(c.facts.Copies, Copy{
		Cluster: s.Cluster.Name, OriginalCluster: p.From.Cluster.Name, Image: s.Image, Original: p.From.Image,
		Daemon: observe.DaemonState(ctx, s), IsDisconnected: c.isDisconnected(ctx, p),
	})
}

// isDisconnected reads what the original's cluster has last heard from the rbd-mirror that writes the copy.
func (c *check) isDisconnected(ctx context.Context, p volume.Pair) bool {
	if !p.From.Image.IsPrimary() {
		return false
	}
	sent, err := observe.ReadReport(ctx, p.From)
	heard, exists := observe.PeerReport(ctx, p, sent)
	return c.passes(err) && exists && heard.IsDown()
}

func (c *check) readVerification(ctx context.Context) {
	last, err := records.LastVerification(ctx, c.Sides()...)
	c.add(err)
	c.facts.Verification = last
	checkpoint, err := records.ReadCheckpoint(ctx, c.Pair)
	c.add(err)
	if checkpoint != nil {
		c.facts.Verifying = &checkpoint.VerificationProgress
	}
}
