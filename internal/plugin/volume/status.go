package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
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
	// Unprotected is for a PVC whose image nobody mirrors.
	Unprotected State = "unprotected"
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
	// Primary has the clusters that answer and have a primary image.
	Primary []string `json:"primary"`
	// Interval is the time between two snapshots that Ceph applies to the primary image. It is empty if it is unknown.
	Interval string `json:"interval,omitempty"`
	// CopyIn is the cluster with the newest complete copy, Copy the time of its data, and AgeSeconds the age of that
	// data when it was read. All are empty without such a copy.
	CopyIn     string        `json:"copyIn,omitempty"`
	Copy       *rbd.DataTime `json:"copy,omitempty"`
	AgeSeconds *int64        `json:"ageSeconds,omitempty"`
	// Problems says why the volume isn't protected, and Unknown what couldn't be read. Warnings don't change the state.
	Problems []string `json:"problems"`
	Unknown  []string `json:"unknown,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// note adds an error to the list in which it belongs, and returns whether it was nil.
func (s *Status) note(err error) bool {
	list := &s.Unknown
	if obstacle.IsRefused(err) {
		list = &s.Problems
	}
	if err != nil && !slices.Contains(*list, err.Error()) {
		*list = append(*list, err.Error())
	}
	return err == nil
}

// Status returns the state of the selected volumes, sorted by namespace and name. It omits PVCs of other storage,
// unless they are named. A copy is a problem if it is older than maxAge or, if that is zero, than three intervals.
// Status only fails if neither cluster answers, or if it finds no volume.
func (r Run) Status(ctx context.Context, a, b Cluster, maxAge time.Duration) ([]Status, error) {
	first, second := r.readInventories(ctx, a, b)
	if first.Err != nil && second.Err != nil {
		return nil, errors.Join(first.Err, second.Err)
	}
	found := r.find(ctx, first, second)
	if err := r.checkNames(found, func(*candidate) bool { return true }); err != nil {
		return nil, errors.Join(err, first.Err, second.Err)
	}
	shown := slices.DeleteFunc(slices.Clone(found),
		func(v *candidate) bool { return v.protection == otherStorage && len(r.Names) == 0 })
	if len(shown) == 0 {
		return nil, errors.Join(r.errNothingSelected(found, "PVC in a mirrored pool"), first.Err, second.Err)
	}
	states := make([]Status, len(shown))
	each(shown, func(v *candidate) error {
		states[slices.Index(shown, v)] = v.status(ctx, maxAge)
		return nil
	})
	return states, nil
}

func (v *candidate) status(ctx context.Context, maxAge time.Duration) Status {
	s := Status{Namespace: v.key.Namespace, Claim: v.key.Name, Primary: []string{}, Problems: []string{}}
	if v.protection == protected {
		s.examine(ctx, v.pair, maxAge)
	} else {
		s.note(v.reason)
	}
	for _, c := range v.sides() {
		if c.imageName != "" {
			s.Image = c.spec()
		}
	}
	switch {
	case v.protection == unprotected || v.protection == otherStorage:
		s.State = Unprotected
	case len(s.Problems) > 0:
		s.State = Problem
	case len(s.Unknown) > 0:
		s.State = Unknown
	default:
		s.State = Protected
	}
	return s
}

// examine reads both images. A failed read only leaves its own part unknown.
func (s *Status) examine(ctx context.Context, p pair, maxAge time.Duration) {
	s.note(p.complete(ctx, ""))
	isFromRead, isToRead := s.examineSide(ctx, p.from), s.examineSide(ctx, p.to)
	if isFromRead && isToRead && (p.lacksOriginal() || pair{p.to, p.from}.lacksOriginal()) {
		// A copy can have arrived between the two reads.
		s.note(p.readProgress(ctx))
	}
	s.Primary = p.primaries()
	if isFromRead && isToRead {
		if !s.note(p.checkSameData()) {
			return
		}
		s.note(p.checkNotSplit())
		if len(s.Primary) == 0 {
			s.note(obstacle.Refuse("it is primary in neither cluster: finish with volume failover"))
		}
	}
	var every rbd.Interval
	for _, direction := range []pair{p, {p.to, p.from}} {
		if direction.from.image.IsPrimary() {
			every = s.examinePrimary(ctx, direction)
		}
	}
	for _, direction := range []pair{p, {p.to, p.from}} {
		if c := direction.to; c.image.IsMirrored() && !c.image.IsPrimary() {
			s.examineCopy(ctx, direction)
			every = c.interval(every)
		}
	}
	s.checkAge(time.Now(), every, maxAge)
}

// lacksOriginal returns whether only the start of the newest copy is known, although both images were read.
func (p pair) lacksOriginal() bool {
	at := p.to.image.DataTime(p.from.image)
	return !p.to.image.IsPrimary() && at != nil && at.IsUpperBound
}

// examineSide reads the objects and the image in one cluster, and returns whether it has found a mirrored image.
func (s *Status) examineSide(ctx context.Context, c *replica) bool {
	if !s.note(c.cluster.Err) || c.PV == nil {
		return false
	}
	switch {
	case !c.HasPV():
		s.note(obstacle.Refuse("%s has no PersistentVolume for it: run volume protect", c.cluster.Name))
	case c.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain:
		s.note(obstacle.Refuse("deleting the PVC in %s can delete both images: run volume protect", c.cluster.Name))
	case c.Claim.Status.Phase == corev1.ClaimLost:
		s.note(obstacle.Refuse("the PVC in %s has lost its PersistentVolume: run volume protect", c.cluster.Name))
	case s.note(c.CheckClaimName()) && !c.HasClaim():
		warning := fmt.Sprintf("%[1]s has no PVC for it, but a failover to %[1]s creates one", c.cluster.Name)
		if ref := c.PV.Spec.ClaimRef; ref == nil || ref.UID != "" {
			warning += ". If you create the PVC there yourself before the failover, it gets an empty volume. Run " +
				"volume protect to prevent that"
		}
		s.Warnings = append(s.Warnings, warning)
	}
	// The pool is only read once, so that not every volume waits for a Ceph that is down.
	if _, err := c.poolInfo(ctx); !s.note(err) {
		return false
	}
	if !s.note(c.read(ctx)) {
		c.image = rbd.Image{}
		return false
	}
	if c.image.IsPrimary() || c.image.IsHidden {
		s.note(c.checkWritable())
	}
	return s.note(c.checkMirrored())
}

// examinePrimary checks that snapshots are taken and fetched, and returns their interval.
func (s *Status) examinePrimary(ctx context.Context, p pair) rbd.Interval {
	c := p.from
	if p.to.image.IsMirrored() && !p.to.image.IsPrimary() {
		// The daemon keeps reporting up+replaying in its own cluster, but its report here goes down within a minute.
		sent, err := c.readReport(ctx)
		if heard, exists := p.peerReport(ctx, sent); s.note(err) && exists && heard.IsDown() {
			s.note(obstacle.Refuse("no data arrives, because rbd-mirror of %s has lost its connection to %s",
				p.to.cluster.Name, c.cluster.Name))
		}
	}
	current, err := c.schedule(ctx)
	if !s.note(err) {
		return 0
	}
	applied, promised := current.Interval(), c.promisedInterval()
	switch {
	case applied == 0:
		s.note(obstacle.Refuse("no schedule in %s takes snapshots of it: run volume protect", c.cluster.Name))
		return 0
	case promised != 0 && applied > promised:
		s.note(obstacle.Refuse("%s takes a snapshot every %s, but it was protected with an interval of %s: run volume protect",
			c.cluster.Name, applied, promised))
	}
	if p.to.HasPV() && p.to.interval() > applied {
		s.Warnings = append(s.Warnings, fmt.Sprintf("after a forced failover, %s would only take a snapshot every %s: "+
			"run volume protect", p.to.cluster.Name, p.to.interval()))
	}
	if p.to.LacksMetadata(&p.from.Volume) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("the PVC in %s lacks some labels or annotations, so -l or Helm "+
			"may not recognize it after a disaster: run volume protect", p.to.cluster.Name))
	}
	s.note(pvc.CheckNotHook(c.Claim))
	s.Warnings = append(s.Warnings, p.to.DeploymentWarnings(&p.from.Volume)...)
	s.Interval = applied.String()
	return applied
}

// examineCopy checks the image that receives.
func (s *Status) examineCopy(ctx context.Context, p pair) {
	c, source := p.to, p.from
	if source.PV == nil || source.cluster.Err != nil {
		source = nil
	}
	if s.note(c.checkUsable(ctx, source)) && c.HasPV() {
		s.note(c.checkRecorded(ctx))
	}
	s.note(p.checkDataPool(ctx))
	if c.image.Report.State != rbd.Replaying {
		s.note(obstacle.Refuse("rbd-mirror in %s reports %s", c.cluster.Name, c.image.Report))
	}
	delay, err := once(c, "delete delay of "+c.pool,
		func() (rbd.DeleteDelay, error) { return c.script().DeleteDelay(ctx, "") })
	if s.note(c.cluster.unreadable("read "+rbd.DeleteDelayOption, err)) && delay.Seconds == 0 {
		risk := fmt.Sprintf("Ceph deletes the copy in %s together with its original, because %s is 0 for pool %s",
			c.cluster.Name, rbd.DeleteDelayOption, c.pool)
		if delay.IsSet {
			s.Warnings = append(s.Warnings, risk)
		} else {
			s.note(obstacle.Refuse("%s: run connect, which sets it", risk))
		}
	}
	switch at := c.image.DataTime(p.from.image); {
	case at == nil:
		s.note(obstacle.Refuse("%s has no complete copy", c.cluster.Name))
	case s.Copy == nil || at.Time.Before(s.Copy.Time):
		// If neither image is primary, the newer one is the original.
		s.CopyIn, s.Copy = c.cluster.Name, at
	}
}

// checkAge sets the age of the copy, and reports one that is too old. maxAge is zero unless the user has chosen it.
func (s *Status) checkAge(now time.Time, every rbd.Interval, maxAge time.Duration) {
	if s.Copy == nil {
		return
	}
	age := max(0, now.Sub(s.Copy.Time))
	s.AgeSeconds = new(int64(age.Seconds()))
	switch {
	case maxAge > 0 && age > maxAge:
		s.note(obstacle.Refuse("the copy has the data of %s, which is older than --max-age (%s)", s.Copy, maxAge))
	case maxAge == 0 && age > staleIntervals*every.Duration():
		s.note(obstacle.Refuse("the copy is %s old, although a new one should arrive every %s",
			duration.HumanDuration(age), every))
	case s.Copy.IsUpperBound:
		s.note(fmt.Errorf("the age of the copy is unknown, because it has the data of %s", s.Copy))
	}
}
