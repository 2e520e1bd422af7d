package status

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Report is the result of volume status.
type Report struct {
	// Sites are the two clusters, and Selection is what the user has asked for.
	Sites     [2]Site
	Selection pvc.Selection
	// Volumes are sorted by namespace and name.
	Volumes []Status
	// Rehearsals are those that take their data from, or run in, the selected namespace.
	Rehearsals []rehearse.Rehearsal
	// Journal has the past rehearsals and failovers of the selected namespace.
	Journal journal.Journal
	// Discarded are the former images of the selected volumes that are still in the trash.
	Discarded []Discarded
	// OrphanedPoints are the recovery points of the selected namespace that belong to none of the volumes. They are
	// left out if the user has selected PVCs by name or by label.
	OrphanedPoints []ImagePoints
	// Rooms and Exposures are those of the pools that have recovery points.
	Rooms     []points.Room
	Exposures []Exposure
	// Unknown says which pools or images couldn't be searched for volumes, so that Volumes may be incomplete.
	Unknown []string
	// Notes concern a whole cluster, and don't change the state of any volume.
	Notes []string

	// unreadable has the cluster whose failed request has led to an entry of Unknown.
	unreadable map[string]string
}

// Read returns the state of the selected volumes, and doesn't change anything. Unless the user has named a PVC, Read
// omits it if it needs no copy.
//
// A copy is a problem if it is older than maxAge or, if that is zero, than three intervals. Read only fails if neither
// cluster answers, or if it finds no volume.
func Read(ctx context.Context, o run.Options, a, b volume.Cluster, maxAge time.Duration) (Report, error) {
	report := Report{Selection: o.Selection, unreadable: map[string]string{}}
	report.Sites[0].LacksAccess, report.Sites[1].LacksAccess = a.Err != nil, b.Err != nil
	// The notes are printed with the result.
	o.Print = func(string) {}
	result := o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		first, second := run.ReadInventories(ctx, r, a, b)
		if first.Err != nil && second.Err != nil {
			return errors.Join(first.Err, second.Err)
		}
		return report.read(ctx, r, first, second, Options{MaxAge: maxAge, IsNamed: len(r.Names) > 0})
	})
	report.Notes = append(report.Notes, result.Notes...)
	return report, result.Err()
}

func (report *Report) read(ctx context.Context, r *run.Runner, first, second *volume.Inventory, o Options) error {
	found := run.Find(ctx, r, first, second)
	if err := run.CheckNames(r, found, func(*volume.Volume) bool { return true }); err != nil {
		return errors.Join(err, first.Err, second.Err)
	}
	var shown []*volume.Volume
	for _, v := range found {
		switch {
		case v.Protection == volume.Undecided && v.Key.Namespace == "":
			text := volume.FailureOf(v, v.Reason).Error()
			report.Unknown, report.unreadable[text] = append(report.Unknown, text), unreadableCluster(v.Reason)
		case o.IsNamed || v.LacksCopy() || v.Protection == volume.Protected || v.Protection == volume.Undecided:
			shown = append(shown, v)
		}
	}
	observations := observe.Volumes(ctx, shown)
	for _, seen := range observations {
		report.Volumes = append(report.Volumes, Decide(seen, o, time.Now()))
	}
	addDisasters(ctx, report.Volumes, observations)
	report.addIneffectiveSettings(ctx, found, shown)
	for i, cluster := range []*volume.Inventory{first, second} {
		report.Sites[i].read(ctx, cluster, observations)
		switch err := observe.CheckNamespaces(ctx, cluster); {
		case err == nil || o.IsNamed:
		case volume.IsDenied(err):
			report.Notes = append(report.Notes, err.Error())
		default:
			report.Unknown = append(report.Unknown, err.Error())
		}
	}

	report.Rehearsals = rehearse.List(ctx, r, first, second)
	report.Journal = journal.Read(ctx, r.Namespace, first, second)
	readDiscarded(ctx, r, report, first, second)
	described, kept := readPoints(ctx, report, first, second)
	remaining := assignPoints(described, report.Volumes, r.Namespace)
	if err := markShortages(ctx, report.Volumes, observations, kept); err != nil {
		report.Notes = append(report.Notes, err.Error())
	}
	if !o.IsNamed && !hasSelector(r) {
		report.OrphanedPoints = remaining
	}
	if len(shown) == 0 && !report.isUsefulWithoutVolumes(r, first.Err == nil && second.Err == nil) {
		return errors.Join(run.NothingSelectedError(r, found, "PVC that needs a copy"), first.Err, second.Err)
	}

	inUse := volume.Filter(shown, func(v *volume.Volume) bool { return volume.IsProtected(v) && v.Release == nil })
	risk.WarnOfReleases(ctx, r, first, second)
	risk.WarnOfSharedKeys(ctx, r, first, second)
	risk.WarnOfUserIDs(ctx, r, inUse)
	return nil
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
