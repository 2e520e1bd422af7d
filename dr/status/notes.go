package status

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// notes returns the sentences that concern a cluster, a pool or a namespace, beginning with the most urgent ones.
func (report *Report) notes(view View, h headline, now time.Time) []string {
	notes := volume.Filter(report.Unknown, func(text string) bool { return !report.isSilent(report.unreadable[text]) })
	if !h.isDisaster {
		notes = append(notes, report.describePeerProblems()...)
	}
	notes = append(notes, report.Notes...)
	if sums := SumUpUncopied(report.Volumes); len(sums) > 0 && view.Namespace == "" {
		for _, sum := range sums {
			notes = append(notes, sum.String())
		}
		notes = append(notes, UncopiedAdvice)
	}
	if note := report.DescribeLastRehearsals(); note != "" {
		notes = append(notes, note)
	}
	for _, rehearsal := range report.Rehearsals {
		notes = append(notes, rehearsal.Describe(now))
	}
	if view.IsVerbose {
		notes = append(notes, report.describeGroups()...)
	}
	// Without any volume, what takes up space is all that the user can have asked for.
	showsAll := view.IsVerbose || len(report.Volumes) == 0
	if showsAll || !h.isDisaster {
		notes = append(notes, report.describePools(showsAll)...)
	}
	return notes
}

// describePeerProblems covers the agent of a standby cluster. For a primary image, it is a problem of the volume.
func (report *Report) describePeerProblems() []string {
	var notes []string
	for i, site := range report.Sites {
		peer := report.Sites[1-i]
		isPrimary := func(v Status) bool { return v.Released == nil && slices.Contains(v.Primary, site.Name) }
		if site.PeerProblem != "" && peer.Err == nil && !slices.ContainsFunc(report.Volumes, isPrimary) {
			notes = append(notes, site.describePeerProblem(peer.Name))
		}
	}
	return notes
}

func (report *Report) describeGroups() []string {
	var notes []string
	described := sets.New[string]()
	for _, v := range report.Volumes {
		if v.Group != nil && !described.Has(v.Namespace) {
			described.Insert(v.Namespace)
			notes = append(notes, v.Group.Describe(v.Namespace))
		}
		if note := v.Disaster.Describe(v.Namespace); note != "" && !described.Has(note) {
			described.Insert(note)
			notes = append(notes, note)
		}
	}
	return notes
}

// describePools returns the notes about space and keys. Unless showsAll is true, those have to need attention.
func (report *Report) describePools(showsAll bool) []string {
	notes := DescribeDiscarded(volume.Filter(report.Discarded, func(d Discarded) bool {
		return showsAll || d.HeldBy == HeldByMissingPeer || d.HeldBy == HeldByMirror
	}))
	for _, orphaned := range report.OrphanedPoints {
		notes = append(notes, orphaned.DescribeOrphaned())
	}
	for _, room := range report.Rooms {
		if showsAll || room.BeforeExpendable() <= 0 {
			notes = append(notes, room.String())
		}
	}
	for _, exposure := range report.Exposures {
		if showsAll || exposure.PeerWrites == WritesEverything {
			notes = append(notes, exposure.String())
		}
	}
	return notes
}
