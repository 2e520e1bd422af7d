package status

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file decides how the output of volume status begins and ends.

// headline is the state of the pair, and what to do about it.
type headline struct {
	verdict []string
	next    advice.Text
	// isDisaster is true from the loss of a cluster until the failback has begun. isOutage ends when it answers again.
	isDisaster, isOutage bool
}

func (report *Report) headline(now time.Time) headline {
	first, second := report.Sites[0], report.Sites[1]
	returned := volume.Filter(report.Volumes, awaitsFailback)
	switch {
	case first.Err != nil && second.Err != nil:
		return headline{verdict: []string{
			fmt.Sprintf("The state of the volumes is unknown, because neither %s nor %s can be read.", first.Name,
				second.Name),
			first.describeErr(), second.describeErr(),
		}}
	case first.Err != nil:
		return report.outageHeadline(first, second, now)
	case second.Err != nil:
		return report.outageHeadline(second, first, now)
	case len(returned) > 0:
		return report.returnHeadline(returned, now)
	}
	return headline{verdict: report.describeProtection(), next: report.recommendProtect()}
}

func awaitsFailback(s Status) bool { return s.takeover != nil && s.takeover.hasReturned }

func (site *Site) describeErr() string {
	return fmt.Sprintf("The error for %s is: %s", site.Name, site.Err)
}

func (site *Site) describeSilence() string {
	switch {
	case site.Name == UnnamedCluster:
		return "You have only named one cluster, so the state of the other one is unknown."
	case site.LacksAccess:
		return fmt.Sprintf("This command has no access to %s.", site.Name)
	case site.IsCephSilent:
		return fmt.Sprintf("Ceph in %s doesn't answer, although the API server there does.", site.Name)
	}
	return site.Name + " doesn't answer."
}

func (report *Report) outageHeadline(lost, survivor Site, now time.Time) headline {
	var waiting, takenOver, running []Status
	for _, v := range report.Volumes {
		switch {
		case v.Released != nil:
		case v.takeover != nil:
			takenOver = append(takenOver, v)
		case slices.Contains(v.Primary, survivor.Name):
			running = append(running, v)
		case v.Disaster != nil:
			waiting = append(waiting, v)
		}
	}
	copies := volume.Filter(waiting, func(v Status) bool { return v.Disaster.Data != nil })

	verdict := lost.describeSilence()
	if len(waiting) > 0 {
		verdict += " " + describeCopies(survivor.Name, copies, len(waiting), now)
	}
	if len(takenOver) > 0 {
		verdict += fmt.Sprintf(" %s has taken over %s.", survivor.Name, volume.Count(len(takenOver)))
	}
	if len(running) > 0 {
		verdict += fmt.Sprintf(" %s is the usual primary of %s, so no failover is needed there.", survivor.Name,
			volume.Count(len(running)))
	}

	isDown := !lost.LacksAccess || survivor.PeerProblem != ""
	h := headline{verdict: []string{verdict}, isDisaster: isDown, isOutage: isDown}
	if lost.Name != UnnamedCluster {
		h.verdict = append(h.verdict, lost.describeErr())
	}
	// The agent shows whether the cluster is down, or only out of the user's reach.
	if survivor.PeerProblem != "" {
		h.verdict = append(h.verdict, survivor.describePeerProblem(lost.Name))
	} else if !survivor.AgentSeen.IsZero() && isDown {
		h.verdict = append(h.verdict, fmt.Sprintf("The volume agent in %s could still read Ceph in %s %s ago, "+
			"so check your own connection first.", survivor.Name, lost.Name, since(survivor.AgentSeen, now)))
	}

	switch {
	case lost.Name == UnnamedCluster:
		h.next = report.recommend("status", "OTHER_CONTEXT", survivor.Name).After("To check both clusters, run")
	case !isDown:
	case len(copies) > 0:
		h.next = report.recommend("failover", lost.Name, survivor.Name, "--force").After(fmt.Sprintf(
			"If you can't wait for %[1]s, make sure that its applications can't serve users, and fail over to %[2]s. "+
				"Whatever was written after the copies is lost, so the command asks before it changes anything",
			lost.Name, survivor.Name))
	case len(takenOver) > 0:
		h.next = report.recommend("failback", lost.Name, survivor.Name).After(fmt.Sprintf(
			"The applications can run in %s, but their data has no second copy. %s", survivor.Name,
			stopCaution(takenOver).Before("When "+lost.Name+" is back, stop the applications there, and run")))
	case len(running) > 0:
		h.next = advice.Say("Nothing is mirrored until %s is back. Ceph then catches up by itself.", lost.Name)
	}
	return h
}

// describeCopies goes by the data that a forced failover would choose, which for a consistency group is its newest set.
func describeCopies(cluster string, copies []Status, total int, now time.Time) string {
	if len(copies) == 0 {
		return cluster + " has no copy that a failover could use."
	}
	oldest := slices.MinFunc(copies,
		func(a, b Status) int { return a.Disaster.Data.Time.Compare(b.Disaster.Data.Time) })
	age := describeAge(*oldest.Disaster.Data, now)
	switch {
	case total == 1:
		return fmt.Sprintf("%s has a copy of the volume, which is %s old.", cluster, age)
	case len(copies) == total:
		return fmt.Sprintf("%s has copies of all %d volumes, and the oldest is %s old.", cluster, total, age)
	}
	return fmt.Sprintf("%s only has copies of %d of the %d volumes, and the oldest is %s old.", cluster, len(copies),
		total, age)
}

// returnHeadline is about one direction at a time, like volume failback.
func (report *Report) returnHeadline(returned []Status, now time.Time) headline {
	first := returned[0].takeover
	returned = volume.Filter(returned, func(v Status) bool { return v.takeover.by == first.by })
	verdict := fmt.Sprintf("%[1]s is back, but has outdated data for %[3]s that %[2]s took over by force %[4]s ago. "+
		"The current data is in %[2]s, and isn't mirrored until you have discarded the version in %[1]s.",
		first.from, first.by, volume.Count(len(returned)), since(first.at, now))
	next := fmt.Sprintf("Stop the applications in %[1]s, and leave them running in %[2]s. This command then discards "+
		"the version in %[1]s, copies the one in %[2]s, and moves the volumes back to %[1]s", first.from, first.by)
	next = stopCaution(returned).Before(next)
	return headline{
		verdict: []string{verdict}, next: report.recommend("failback", first.from, first.by).After(next),
		isDisaster: true,
	}
}

func stopCaution(volumes []Status) pvc.Caution {
	var claims []string
	for _, v := range volumes {
		claims = append(claims, v.Claim)
	}
	return pvc.CautionForClaims(claims...)
}

// describeProtection is the verdict while both clusters answer.
func (report *Report) describeProtection() []string {
	protected := volume.Filter(report.Volumes, func(v Status) bool { return v.State == Protected })
	failed, total := report.CountFailed(), len(report.Volumes)
	var verdict string
	switch {
	case total == 0:
		verdict = "No volume was found."
	case failed > 0 && total == 1:
		verdict = "Both clusters answer, but the volume may not be protected."
	case failed > 0:
		verdict = fmt.Sprintf("Both clusters answer, but %d of %d volumes may not be protected.", failed, total)
	case len(protected) < total:
		verdict = fmt.Sprintf("No volume has a problem. Released volumes and new clones make up %d of %d.",
			total-len(protected), total)
	case total == 1:
		verdict = "The volume is protected."
	default:
		verdict = fmt.Sprintf("All %d volumes are protected.", total)
	}
	if len(report.Unknown) > 0 {
		verdict += " The list may be incomplete."
	} else if failed == 0 && slices.ContainsFunc(protected, lacksSet) {
		verdict += " A consistency group has no complete set yet, so its copies may not fit together."
	} else if age, isKnown := longestRPO(protected); isKnown && failed == 0 {
		verdict += fmt.Sprintf(" A disaster would now lose up to %s of data.", duration.HumanDuration(age))
	}
	return []string{verdict}
}

func lacksSet(v Status) bool {
	return v.Group != nil && (v.Group.AgeSeconds == nil || v.Group.IsLeftOut)
}

func longestRPO(volumes []Status) (longest time.Duration, isKnown bool) {
	for _, v := range volumes {
		if v.AgeSeconds == nil {
			return 0, false
		}
		seconds := *v.AgeSeconds
		if v.Group != nil && v.Group.AgeSeconds != nil {
			seconds = max(seconds, *v.Group.AgeSeconds)
		}
		longest = max(longest, time.Duration(seconds)*time.Second)
	}
	return longest, len(volumes) > 0
}

// recommendProtect returns the command for the first namespace that volume protect can repair. It names the PVCs,
// because with --all, the command would also begin to mirror PVCs that nobody has chosen.
func (report *Report) recommendProtect() advice.Text {
	repairable := volume.Filter(report.Volumes, func(v Status) bool {
		needsProtect := func(problem string) bool { return v.traits[problem].needsProtect }
		return len(v.Primary) == 1 && slices.ContainsFunc(v.Problems, needsProtect)
	})
	if len(repairable) == 0 {
		return advice.Text{}
	}
	namespace, primary, standby := repairable[0].Namespace, repairable[0].Primary[0], report.Sites[0].Name
	if standby == primary {
		standby = report.Sites[1].Name
	}
	words := []string{"protect", primary, standby, "-n", namespace}
	for _, v := range repairable {
		if v.Namespace == namespace && v.Primary[0] == primary {
			words = append(words, v.Claim)
		}
	}
	return advice.Volume(words...).After("To repair the volumes of namespace " + namespace + ", run")
}

// recommend returns another volume command for the same selection.
func (report *Report) recommend(name, first, second string, flags ...string) advice.Command {
	return advice.Volume(slices.Concat([]string{name, first, second}, report.Selection.Arguments(), flags)...)
}

func since(at, now time.Time) string { return duration.HumanDuration(max(0, now.Sub(at))) }

func describeAge(data rbd.DataTime, now time.Time) string {
	if data.IsUpperBound {
		return "more than " + since(data.Time, now)
	}
	return since(data.Time, now)
}
