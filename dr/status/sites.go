package status

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the checks that need the API server of a cluster.

// checkSites applies the siteChecks to each cluster whose objects have been read. For the peer of the volume agent, it
// passes on what the agent there has found with the same checks.
func checkSites(v *verdict) {
	for _, d := range v.seen.Directions() {
		if d.Here.Cluster.IsReadOnly {
			checkPeerAgent(v, d)
		}
		if !d.Here.HasAPI() {
			continue
		}
		site := &verdict{Options: v.Options, seen: v.seen, now: v.now, isDeleted: v.isDeleted}
		site.Released, site.protect = v.Released, v.protect
		for _, check := range siteChecks {
			check(site, d)
		}
		v.addSite(site, d.Here)
	}
}

// addSite takes over the result of the siteChecks for one cluster.
func (v *verdict) addSite(site *verdict, s *observe.Site) {
	v.Warnings = append(v.Warnings, site.Warnings...)
	v.Differences = append(v.Differences, site.Differences...)
	if v.Agent != nil {
		if v.Agent.IsPostponed {
			v.isPending = true
			return
		}
		for _, err := range volume.SplitErrors(v.Agent.Err) {
			site.add(err)
		}
		v.Own.Findings = slices.Concat(site.Problems, site.Unknown)
		v.Own.IsUnknown = len(site.Problems) == 0 && len(site.Unknown) > 0
		v.Own.HasStandby = len(v.Own.Findings) == 0 && s.HasPV() && s.IsMarked() && !s.IsMarkedReleased()
	}
	v.isPending = v.isPending || site.isPending
	for _, problem := range site.Problems {
		v.addProblem("%s", problem)
	}
	for _, unknown := range site.Unknown {
		v.add(errors.New(unknown))
	}
	for message, found := range site.traits {
		v.mark(message, func(t *traits) { *t = found })
	}
}

// checkPeerAgent passes on what the agent of the other cluster reports about that cluster. A volume is only protected
// once that agent has confirmed the standby objects.
func checkPeerAgent(v *verdict, d observe.Direction) {
	s, agent := d.Here, d.Here.Agent
	hasCompleteCopy := s.HasCopy() && s.Image.DataTime(d.There.Image) != nil
	needsStandby := hasCompleteCopy && d.There.Image.IsPrimary() && v.Released == nil
	switch {
	case !s.IsRead || agent.IsSilent:
		v.addUnchecked(s.Cluster.Name, volume.Objects)
		return
	case agent.Record.IsUnknown:
		v.add(fmt.Errorf(`the volume agent in %s reports: "%s"`, s.Cluster.Name,
			records.QuoteAgent(agent.Record.Problem)))
	case agent.Record.Problem != "":
		v.addProblem(`the volume agent in %s reports: "%s"`, s.Cluster.Name, records.QuoteAgent(agent.Record.Problem))
	case needsStandby && !agent.Record.HasStandby:
		v.isPending = true
	}
	v.addUnchecked(s.Cluster.Name, agent.Record.NotChecked...)
}

// checkUnmanaged reports another tool that promotes and demotes the image.
func checkUnmanaged(v *verdict, d observe.Direction) { v.add(d.Here.ManagedErr) }

func checkNotShadowed(v *verdict, d observe.Direction) {
	if !v.seen.IsGivenUp() {
		v.add(d.Here.CheckNotShadowed())
	}
}

func checkMetadataSize(v *verdict, d observe.Direction) {
	if d.Here.Image.IsPrimary() {
		v.add(d.Here.CheckMetadataSize())
	}
}

// checkObjects checks the PersistentVolume and the PVC in a cluster.
func checkObjects(v *verdict, d observe.Direction) {
	s, cluster := d.Here, d.Here.Cluster.Name
	if v.Released != nil {
		checkObjectsOfReleased(v, s)
		return
	}
	switch {
	case v.Agent != nil && !s.HasPV() && !s.Image.IsPrimary():
		// The agent creates the objects when the first copy is complete, or says why it can't.
		v.isPending = true
	case s.PV == nil:
		// They couldn't even be planned, which checkReads reports.
	case !s.HasPV() && v.Agent == nil && !s.Agent.IsSilent && s.Agent.Record.Problem != "":
		v.addProblem(`%s has no PersistentVolume for it, and the volume agent there reports: "%s"`, cluster,
			records.QuoteAgent(s.Agent.Record.Problem))
	case !s.HasPV() && !s.Agent.IsSilent && s.Image.Phase() == rbd.FirstCopy:
		// The agent creates the objects when the copy is complete, and checkCopies reports that it isn't.
	case !s.HasPV():
		v.addRepairable("%s has no PersistentVolume for it", cluster)
	case s.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain:
		v.addRepairable("deleting the PVC in %s can delete both images", cluster)
	case s.Claim.Status.Phase == corev1.ClaimLost:
		v.addRepairable("the PVC in %s has lost its PersistentVolume", cluster)
	case s.IsMarkedReleased() && !s.Image.IsPrimary():
		v.addRepairable("%s still considers it released, so a forced failover would leave it behind", cluster)
	case !v.add(s.CheckClaimName()) || !v.add(s.CheckBindable()) || s.HasClaim():
	case s.Image.IsPrimary() && !d.There.Image.IsPrimary():
		v.addProblem("it is primary in %s, but has no PVC there: run the failover again", cluster)
	default:
		warning := fmt.Sprintf("%[1]s has no PVC for it, but a failover to %[1]s creates one", cluster)
		if ref := s.PV.Spec.ClaimRef; ref != nil && ref.UID == "" {
			v.addWarning("%s", warning)
			return
		}
		v.warnOf(obstacle.NeedsProtectAs(warning+". If you create the PVC there yourself before the failover, it gets "+
			"an empty volume", "Run volume protect to prevent that"))
	}
}

func checkObjectsOfReleased(v *verdict, s *observe.Site) {
	if s.Image.IsPrimary() && !s.HasPV() && v.Released.Since.IsZero() {
		// The cluster may have lost all of its objects.
		v.addProblem("its PVC and its PersistentVolume in %s have both disappeared. Bring them back with volume "+
			"rebind, or delete the volume with volume prune", s.Cluster.Name)
	}
	if s.Side == v.seen.Standby() && s.Binding() == pvc.Claimed && v.seen.NeedsRetiring(*v.Released, v.now) {
		v.warnOf(obstacle.NeedsProtect("an application in %s can still find its standby PVC", s.Cluster.Name))
	}
}

// checkPrimary checks that snapshots of a primary image are taken, and that its PVC could be deployed elsewhere.
func checkPrimary(v *verdict, d observe.Direction) {
	s, standby := d.Here, d.There
	if s.Schedule == nil {
		return
	}
	applied, promised := cmp.Or(s.Schedule.SetsEvery, s.Schedule.Interval()), s.PromisedInterval()
	switch {
	case applied == 0:
		v.addRepairable("no schedule in %s takes snapshots of it", s.Cluster.Name)
	case promised != 0 && applied > promised:
		v.addRepairable("%s takes a snapshot every %s, but it was protected with an interval of %s",
			s.Cluster.Name, applied, promised)
	}
	v.add(pvc.CheckNotHook(s.Claim))

	if !standby.HasAPI() {
		return
	}
	if chosen := s.Schedule.Chosen(); chosen != 0 && standby.HasPV() && standby.Interval() > chosen {
		v.warnOf(obstacle.NeedsProtect("after a forced failover, %s would only take a snapshot every %s",
			standby.Cluster.Name, standby.Interval()))
	}
	if standby.LacksMetadata(&s.Volume) {
		v.warnOf(obstacle.NeedsProtect("the PVC in %s lacks some labels or annotations, so -l or Helm may not "+
			"recognize it after a disaster", standby.Cluster.Name))
	}
}

// checkStandby checks that a pod could use the copy after a failover.
func checkStandby(v *verdict, d observe.Direction) {
	s := d.Here
	if isLost := d.AwaitsCopy() && s.IsRead && s.HasPV() && v.Released == nil; isLost {
		// The PersistentVolume is only created for a complete copy.
		v.add(s.CheckMirrored())
	}
	if found := s.Surroundings; found != nil {
		source := d.There.Side
		if source.PV == nil || source.Cluster.Err != nil {
			source = nil
		}
		if v.add(s.CheckUsable(source, *found)) && s.HasPV() {
			v.add(s.CheckRegistered(found.CSIRecord))
		}
	}
	if s.HasCopy() && s.PV != nil && v.Released == nil {
		v.add(s.CheckAdopted(d.There.Cluster.Inventory))
	}
	if s.IsPoolFull && v.Released == nil {
		v.addProblem("%s", s.DescribeFullPool())
	}
	checkRestrictions(v, d)
	if s.DataPool != nil {
		v.add(d.Incoming().CheckDataPool(*s.DataPool))
	}
	v.Warnings = append(v.Warnings, s.DeploymentWarnings...)
	for _, difference := range s.Differences {
		v.addWarning("%s", difference.Text)
		if !difference.IsApplied {
			v.Differences = append(v.Differences, difference.Text)
		}
	}
}

// checkDeleteDelay checks that a copy outlives the deletion of its original.
func checkDeleteDelay(v *verdict, d observe.Direction) {
	s := d.Here
	if s.DeleteDelay == nil || s.DeleteDelay.Seconds > 0 {
		return
	}
	danger := fmt.Sprintf("Ceph deletes the copy in %s together with its original, because %s is 0 for pool %s",
		s.Cluster.Name, rbd.DeleteDelayOption, s.PoolName)
	if s.DeleteDelay.IsSet {
		// An admin has chosen 0 on purpose.
		v.addWarning("%s", danger)
	} else {
		v.addProblem("%s: run connect, which sets it", danger)
	}
}

// checkEncryption checks that nobody can read the data on its way to the copy.
func checkEncryption(v *verdict, d observe.Direction) { v.add(d.Here.EncryptionErr) }

// checkGuard checks that the cluster would refuse a new PVC that shadows the copy. A cluster without a volume agent
// isn't expected to, and an agent that works lists a new standby PVC in its next round.
func checkGuard(v *verdict, d observe.Direction) {
	s, guard, agent := d.Here, d.Here.Guard, d.Here.Agent
	if guard == nil && slices.Contains(s.NotChecked, volume.Guard) && agent.GuardProblem != "" {
		// The reader may not look at the guard, but the agent knows that it couldn't write its list.
		guard = &observe.Guard{HasPolicy: true, HasBinding: true}
	}
	if guard == nil {
		return
	}
	danger := fmt.Sprintf("a deployment in %s could replace its standby PVC with an empty one", s.Cluster.Name)
	isEnforced := guard.HasPolicy && guard.HasBinding
	switch {
	case !isEnforced && agent.IsSilent && guard.Volumes == nil:
	case !isEnforced:
		v.addProblem("%s, because the ValidatingAdmissionPolicy %s or its binding is missing or has been changed. "+
			"Apply the manifests of the volume agent there again", danger, v1alpha1.GuardPolicyName)
	case guard.Volumes[v.seen.Key.String()] != "":
	case agent.IsSilent:
		v.addProblem("%s, because the volume agent that lists the PVCs to guard isn't running. Check its Deployment "+
			"%s in namespace %s", danger, v1alpha1.AgentName, s.RookNamespace)
	case agent.GuardProblem != "":
		v.addProblem(`%s, because the volume agent can't list the PVCs to guard. Allow this write: "%s"`, danger,
			records.QuoteAgent(agent.GuardProblem))
	}
}
