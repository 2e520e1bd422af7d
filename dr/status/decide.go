package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Options are the intended differences between the callers of Decide. The zero value is that of volume status.
type Options struct {
	// MaxAge is the age above which a copy is a problem. If it is zero, that age is three intervals.
	MaxAge time.Duration
	// IsNamed is true if the user has asked for this very volume, and so wants to know whether it is protected even if
	// it is a new clone.
	IsNamed bool
	// Agent is only set by the volume agent. Unlike the command, it looks again in the next round, so a volume that is
	// on its way to being protected is Pending. It also accepts an estimate of a copy's age that isn't too old.
	Agent *Work
}

// Work is what the volume agent has done about a volume in its own cluster.
type Work struct {
	// Err says why the agent can't protect the volume, or why its last write has failed.
	Err error
	// IsQueued is true for a PVC without a copy that the agent is going to protect.
	IsQueued bool
	// IsPostponed is true if the agent has had to leave the volume to a command. Its cluster can be between two steps
	// of that command, so what is wrong there doesn't count yet.
	IsPostponed bool
	// IsRestoring is true while volume restore is at work on the volume, so that nothing about it is a fault.
	IsRestoring bool
}

// volumeChecks and siteChecks are all rules that decide whether a volume with a copy is protected. volume status, the
// agent, its metrics and the alerts get the state from Decide, so the same observation leads to the same state.
//
// The volumeChecks only need what both agents can read, which is the pools of both clusters.
var volumeChecks = []func(*verdict){
	checkNotDeleted, checkReads, checkImages, checkAgreement, checkSites, checkCopies, checkVerification, checkRelease,
	checkGroup, checkAgents, checkResumed, checkRemapVerified, checkCanKeepPoints, noteTakeover, addFirstCopy,
}

// The siteChecks need the API server of a cluster, and checkSites applies them to each one that has been read. An agent
// publishes their result for the other agent.
var siteChecks = []func(*verdict, observe.Direction){
	checkUnmanaged, checkNotShadowed, checkObjects, checkPrimary, checkStandby, checkDeleteDelay, checkGuard,
	checkEncryption, checkAgentImage, checkToolbox, checkMapping, checkPoints, checkMetadataSize,
	checkNotBlocklisted,
}

// verdict is a Status while the checks add to it.
type verdict struct {
	Status
	Options
	seen *observe.Observation
	now  time.Time
	// isDeleted is true if the primary image is gone, and isUnrelated if the images aren't copies of each other. Most
	// other checks would then only distract.
	isDeleted, isUnrelated bool
	// isUnmirrored is true if somebody has ended the mirroring by hand.
	isUnmirrored bool
	// isPending is true if the volume waits for something that an agent or rbd-mirror is about to do.
	isPending bool
}

// Decide returns the status of a volume.
func Decide(seen *observe.Observation, o Options, now time.Time) Status {
	v := &verdict{
		Options: o, seen: seen, now: now,
		Namespace: seen.Key.Namespace, Claim: seen.Key.Name, PersistentVolume: seen.VolumeName(),
		Image: seen.ImageSpec(), Released: seen.Release, Primary: []string{}, Problems: []string{},
	}
	v.protect = refusalOfProtect(seen)
	if seen.Protection != volume.Protected {
		v.State = explainMissingCopy(v)
		return v.Status
	}
	if o.Agent != nil && o.Agent.IsRestoring {
		v.addWarning("volume restore is taking it back to a recovery point")
		v.State, v.Own.HasStandby = Pending, seen.Sites[0].HasPV()
		return v.Status
	}
	for _, check := range volumeChecks {
		if check(v); v.isUnrelated {
			break
		}
	}
	v.State = v.summarize()
	return v.Status
}

func (v *verdict) summarize() State {
	switch {
	case v.isUnmirrored:
		return Unprotected
	case len(v.Problems) > 0:
		return Problem
	case v.Released != nil:
		return Released
	case len(v.Unknown) > 0:
		return Unknown
	case v.isPending:
		return Pending
	}
	return Protected
}

// explainMissingCopy says why a volume has no copy, or why that is unknown, and returns its state.
func explainMissingCopy(v *verdict) State {
	seen := v.seen
	if seen.Protection == volume.Undecided {
		v.add(seen.Reason)
		return v.summarize()
	}
	work := ptr.Deref(v.Agent, Work{})
	shadowed := cmp.Or(seen.From.Shadows(), seen.To.Shadows())
	reason := cmp.Or(seen.Need.LabelErr, work.Err, seen.Reason)
	switch {
	case seen.IsMirroredByOthers():
		v.add(seen.Need.ManagedErr)
		v.addWarning("if you don't rely on these commands to fail it over, give the PVC the label %s=false",
			v1alpha1.ProtectLabel)
		return Unprotected
	case shadowed != nil:
		v.addProblem("this is the volume that shadows PersistentVolume %s, so it isn't protected", shadowed.PV.Name)
		v.add(work.Err)
		return Unprotected
	case work.IsQueued && work.Err == nil && seen.Need.LabelErr == nil:
		v.addWarning("the volume agent protects it as soon as it is bound and its turn has come")
		return Pending
	}

	if seen.AgentRefusal != "" && seen.Need.LabelErr == nil {
		v.addProblem(`it has no copy, and the volume agent in %s reports: "%s"`, seen.ClaimedSide().Cluster.Name,
			records.QuoteAgent(seen.AgentRefusal))
	} else {
		v.addProblem("%s", v.protect.apply(reason))
	}
	if s := seen.ClaimedSide(); s != nil {
		isOnlyCounted := seen.Need.IsUndecided() && seen.Protection != volume.Unprotected && !v.IsNamed
		v.ClaimIn, v.IsOnlyCounted = s.Cluster.Name, isOnlyCounted
	}
	if seen.LacksCopy() && !volume.OffersOptOut(reason) {
		v.addWarning("%s", volume.OptOutAdvice)
	}
	if v.IsNamed || !seen.IsNewClone(v.now) {
		return Unprotected
	}
	v.Warnings = slices.Concat([]string{volume.NewCloneNotice}, v.Problems, v.Warnings)
	v.Problems = []string{}
	return NewClone
}

// add lists a refusal as a problem and any other error as unknown, each of them once. It returns whether err is nil.
func (s *Status) add(err error) bool {
	err = s.protect.apply(err)
	list := &s.Unknown
	if obstacle.IsRefused(err) {
		list = &s.Problems
	}
	if err != nil && !slices.Contains(*list, err.Error()) {
		*list = append(*list, err.Error())
		s.Commands = append(s.Commands, advice.CommandsOf(err)...)
		s.mark(err.Error(), func(t *traits) { t.unreadable = unreadableCluster(err) })
	}
	return err == nil
}

func (s *Status) addProblem(format string, args ...any) { s.add(obstacle.Refuse(format, args...)) }

func (s *Status) addWarning(format string, args ...any) {
	s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
}

func (s *Status) addUnchecked(cluster string, subjects ...volume.Subject) {
	for _, subject := range subjects {
		u := volume.Unchecked{Subject: subject, Cluster: cluster}
		if subject.IsKnown() && !slices.Contains(s.NotChecked, u) {
			s.NotChecked = append(s.NotChecked, u)
		}
	}
}
