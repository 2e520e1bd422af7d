package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file shows the choices, and asks the user.

// showAndConfirm shows what will happen to each volume. It only asks if one of them gets data that the user hasn't
// agreed to in an earlier run.
func (f *forcedFailover) showAndConfirm(ctx context.Context, promotions []*promotion) error {
	if f.mustAllStop() {
		return errNotForAll
	}
	// The user should know before the question which volumes stay behind.
	for _, refusal := range volume.SplitErrors(f.Report().Err()) {
		f.PrintLike("refusal", refusal.Error())
	}
	f.showSets(promotions)
	for _, t := range promotions {
		f.show(t)
	}
	changing := volume.Filter(promotions, (*promotion).needsConsent)
	if len(changing) > 0 {
		f.warnOfAll(ctx, changing, promotions)
	}
	var loss string
	if !f.wish.IsNewest() {
		var goingBack []*delivery
		for _, t := range changing {
			goingBack = append(goingBack, &t.delivery)
		}
		loss = describeWayBack(goingBack, f.wish.AsOf, time.Now())
		previewLoss(f.Runner, loss)
	}
	cluster := promotions[0].Cluster.Name
	run.SettleDoubts(f.Runner, promotions, "use these volumes in "+cluster)
	switch {
	case f.mustAllStop():
		return errNotForAll
	case !slices.ContainsFunc(changing, func(t *promotion) bool { return t.Owner.IsActive() }):
		f.EndDigest()
		return nil
	case f.wish.IsNewest():
		var times []rbd.DataTime
		for _, t := range changing {
			if t.Owner.IsActive() && !t.choice.Time.Time.IsZero() {
				times = append(times, t.choice.Time)
			}
		}
		heard := observe.LastHeardFromPeer(ctx, volume.Destinations(changing))
		loss = describeLoss(times, time.Now()) + describeLossUntil(times, heard, f.lost.Name)
		previewLoss(f.Runner, loss)
		return f.RequireConfirmation(fmt.Sprintf("%s The application must not serve users in %s, even when that "+
			"cluster returns. Promote these volumes in %s?", loss, f.lost.Name, cluster))
	}
	return f.RequireConfirmation(fmt.Sprintf("%s Go back to these points in %s?", loss, cluster))
}

// checkForPods waits until the volumes are unused. A dry run only lists their users.
func (f *forcedFailover) checkForPods(ctx context.Context, promotions []*promotion) error {
	if !f.DryRun {
		return f.awaitUnused(ctx, promotions)
	}
	var inLost []*volume.Side
	for _, t := range promotions {
		if t.inLost != nil {
			inLost = append(inLost, t.inLost)
			// The real run only begins when those pods are gone, and this doubt with them.
			t.Owner.Doubts = slices.DeleteFunc(t.Owner.Doubts,
				func(d volume.Doubt) bool { return d.Kind == volume.InUseDoubt })
		}
	}
	_, err := run.ShowWorkloads(ctx, f.Runner, inLost)
	return errors.Join(err, run.ShowUsers(ctx, f.Runner, volume.Destinations(promotions)))
}

func (f *forcedFailover) mustAllStop() bool { return !f.wish.IsNewest() && f.Report().Err() != nil }

// needsConsent returns false for a volume that keeps its data, or that only gets what an earlier run has begun to
// write.
func (t *promotion) needsConsent() bool {
	if c := t.choice; c.Source == state.Point {
		isBegun := t.Interrupted != nil && t.Interrupted.Image == c.Point.Image
		return c.GoesBack() && !isBegun
	}
	return t.isCopy() || !t.Image.Exists()
}

// show tells the user which data a volume gets, and what it loses.
func (f *forcedFailover) show(t *promotion) {
	c, cluster := t.choice, t.Cluster.Name
	switch {
	case c.Source == state.Point && !c.IsDefault:
		showPoint(f.Runner, &t.delivery, cluster)
	case t.found == rbd.Primary || t.found == rbd.Promoting:
		f.Say(t, "it is already primary in %s and keeps its data. If it was also primary in the other cluster, it "+
			"lacks everything that was written there in that time", cluster)
		return
	case c.Source == state.Trash && !t.Image.Exists():
		f.showTrash(t)
	case c.Time.Time.IsZero():
		// The PersistentVolume of the interrupted run couldn't be written.
		return
	}
	switch {
	case c.IsWritten:
	case c.GoesBack() && !t.Image.Exists():
		f.Say(t, "its image in %s has been deleted, so the point is copied into a new one. The trash stays as it is",
			cluster)
		f.showData(t)
	case c.GoesBack() && !c.IsDefault && t.Image.IsPrimary():
		f.Say(t, "its present data in %s is discarded, and kept as a recovery point", cluster)
	default:
		f.showData(t)
		if t.needsConsent() && !t.Image.IsPrimary() && f.wish.IsNewest() {
			f.showVerification(t)
		}
	}
}

// showTrash tells the user that a volume gets its data from the trash.
func (f *forcedFailover) showTrash(t *promotion) {
	f.Say(t, "its original has been deleted, so %s takes the copy out of its trash", t.Cluster.Name)
	if t.Trashed.IsHalfCopied() {
		f.WarnOf(t, "its last transfer may lack data, because the original was deleted during it or just after it, so "+
			"it gets the one before. The newer state stays in the trash, where you can check it (%s)",
			advice.Docs+"use/delete.md#recover-a-copy-by-hand")
	}
	if t.choice.Origin.NeedsCopy {
		f.Say(t, "that data has to be copied into a new image, which takes time and space")
	}
}

// showData tells the user the time of a volume's data and of its newest copy, and warns of any doubts about that copy.
func (f *forcedFailover) showData(t *promotion) {
	c, cluster := t.choice, t.Cluster.Name
	t.Owner.DataTime = new(c.Time)
	switch {
	case c.Source != state.Point:
		f.SayDetail(t, "%s has the data as of %s", cluster, c.Time)
	case c.IsDefault && t.Image.Exists():
		f.SayDetail(t, "%s has the data as of %s in a set, and keeps the copy of %s as a recovery point", cluster,
			c.Time, t.Newest.Time)
	case c.IsDefault:
		f.SayDetail(t, "%s has the data as of %s in a set", cluster, c.Time)
	case t.Image.Exists():
		f.Say(t, "the newest data in %s, as of %s, is discarded, and kept as a recovery point", cluster, t.Newest.Time)
	}
	if doubt := c.Point.Doubt(); c.IsDefault && doubt != "" {
		f.WarnOf(t, "%s", doubt)
	}
	if t.IsRenamed() {
		f.Say(t, "its PVC has been renamed in %s, so this PVC replaces %s in %s", f.lost.Name, t.FormerName(), cluster)
	}
	if t.Image.Exists() || c.Source == state.Trash {
		f.warnOfNewest(t)
	}
}

func (f *forcedFailover) warnOfNewest(t *promotion) {
	newest := t.Newest
	if newest.Time.ClockAheadSeconds > 0 {
		f.WarnOf(t, "%s", volume.DescribeClockSkew(newest.Time, t.Cluster.Name))
	}
	for _, name := range newest.UnfinishedSnapshots {
		// The promotion removes the mirror snapshots, which are the only sign of that.
		f.WarnOf(t, "its snapshot %s hadn't arrived in full, so it has zeros or mixed data. Don't restore or "+
			"clone that snapshot", reason.Foreign(name))
	}
	if t.wasResumed {
		f.WarnOf(t, "rbd-mirror has been restarted in the middle of a transfer, and may have left a part of it out. "+
			"Check the data before you use it")
	}
	if !newest.MayBeTorn() {
		return
	}
	doubt := "an interrupted transfer may have changed a part of this data"
	if newest.Recovery.IsOlder {
		doubt = "an interrupted transfer may have damaged the newest data, so the volume is restored from the " +
			"previous copy"
	}
	f.WarnOf(t, "%s. The other state is kept as image %s/%s (%s)",
		doubt, t.PoolName, newest.Recovery.AlternativeName(t.ImageName, t.Image.ID), state.SecondImagePage)
}

// warnOfAll shows what concerns the changing volumes together. They are among all of the command's volumes.
func (f *forcedFailover) warnOfAll(ctx context.Context, changing, all []*promotion) {
	showTimes(f.Runner, withEarlierRuns(changing, all))
	risk.WarnOfPartialGroups(ctx, f.Runner, volume.Destinations(all))
	risk.WarnOfPointLoss(ctx, f.Runner, volume.Destinations(changing))
	if !f.wish.IsNewest() {
		mayBePrimaryInLost := func(t *promotion) bool {
			return t.Image.Exists() && (t.Peer == nil || t.Peer.Image.IsPrimary())
		}
		if slices.ContainsFunc(changing, mayBePrimaryInLost) {
			f.Warn("volumes that are primary in %[1]s stay writable there, so keep the application from running in "+
				"%[1]s. They need volume resync afterwards, which discards the data in %[1]s, including any writes "+
				"that haven't been mirrored. If both clusters work, volume restore avoids that.", f.lost.Name)
		}
		return
	}
	// The user may have named the wrong cluster as the lost one, and each pool can have a different peer.
	if i := slices.IndexFunc(changing, func(t *promotion) bool { return t.Image.Report.HasLivePeer() }); i >= 0 {
		f.Warn("the peer of pool %s was still connected to %s a moment ago. Make sure that "+
			"it is the cluster that is down.", changing[i].PoolName, changing[i].Cluster.Name)
	}
}

// withEarlierRuns returns the changing volumes together with those of the same namespaces that an earlier run has
// promoted, so that showTimes can tell whether they fit together.
func withEarlierRuns(changing, all []*promotion) (found []*delivery) {
	namespaces := byNamespace(changing)
	for _, t := range all {
		if namespaces[t.Owner.Key.Namespace] != nil && (t.needsConsent() || !t.choice.Time.Time.IsZero()) {
			found = append(found, &t.delivery)
		}
	}
	return found
}

// showVerification says when the copy was last verified.
func (f *forcedFailover) showVerification(t *promotion) {
	last := t.Verification
	switch {
	case t.VerificationErr != nil:
		f.Say(t, "it is unknown whether the copy has been verified: %v", t.VerificationErr)
	case last == nil:
		f.Say(t, "the copy has never been verified")
	case t.ReplayErr != nil:
		f.WarnOf(t, "it is unknown whether rbd-mirror has resumed a transfer since the copy was verified: %v",
			t.ReplayErr)
	case last.Result != volume.Equal:
		// That is a doubt.
	case last.TrimmedBytes > 0:
		f.Say(t, "when it was verified at %s, the only difference was that %s", last.Time.Format(time.RFC3339),
			last.DescribeTrimmed())
	default:
		f.Say(t, "the copy matched its original when it was verified at %s", last.Time.Format(time.RFC3339))
	}
}

// showSets names the set of each consistency group that gets one.
func (f *forcedFailover) showSets(promotions []*promotion) {
	getsSet := byNamespace(volume.Filter(promotions, func(t *promotion) bool { return t.choice.IsOfGroup }))
	for _, n := range f.namespaces {
		if getsSet[n.Name] == nil {
			continue
		}
		set, _ := n.NewestSet()
		f.Inform("Namespace %s is a consistency group, and gets the set of %s.", n.Name, rbd.DataTime{Time: set.Time})
		getsKeptPoint := func(t *promotion) bool { return t.choice.GoesBack() && !t.choice.IsInCopy }
		if why := n.ExplainRestart(); why != nil && slices.ContainsFunc(getsSet[n.Name], getsKeptPoint) {
			f.Inform("Namespace %s has newer copies, which may not fit together, because %v.", n.Name, why)
		}
	}
}
