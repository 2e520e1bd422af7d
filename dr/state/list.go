package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Namespace has the volumes that are decided together.
type Namespace struct {
	Name string
	// Selected are the volumes for which Choose chooses.
	Selected []*Listing
	// Others are the remaining members of a consistency group. They count too, so that all commands decide alike,
	// whichever members they select. They have no Owner, and those that can't be read have no Newest.
	Others []*Listing
	// IsGroup is true if the namespace is a consistency group.
	IsGroup bool
	// SetErr says why no recovery point can be used as a part of a set, whichever there are.
	SetErr error
}

// List fills in the listings, which are all in one cluster, and returns them by their namespaces. other is the other
// cluster, and can be nil. List doesn't scan any image, so a command that is going to write has to call
// Listing.Examine too. Each error belongs to one volume, which then has no Newest.
func List(ctx context.Context, listings []*Listing, other *volume.Inventory) ([]*Namespace, error) {
	byName := map[string]*Namespace{}
	for _, l := range listings {
		name := l.Owner.Key.Namespace
		if byName[name] == nil {
			byName[name] = &Namespace{Name: name}
		}
		byName[name].Selected = append(byName[name].Selected, l)
	}
	var namespaces []*Namespace
	var others []*Listing
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		n := byName[name]
		n.findMembers(ctx, other)
		namespaces = append(namespaces, n)
		if n.IsGroup {
			others = append(others, n.Others...)
		}
	}
	// Another command records its choice before it promotes, so the records have to be read after the images.
	_ = volume.ForEach(others, func(l *Listing) error {
		// The user is warned of the members that are left out anyway, so one that can't be read doesn't count.
		if observe.ReadImage(ctx, l.Side) == nil && l.Image.Exists() {
			l.rereadPV(ctx)
			l.readReplay(ctx, l.Image)
			l.noteImage()
			l.isManaged = obstacle.IsRefused(l.CheckUnmanaged(ctx))
		}
		return nil
	})
	err := volume.ForEach(listings, func(l *Listing) error { return l.readNewest(ctx) })
	pools := newPoolPoints(namespaces)
	for _, n := range namespaces {
		n.readPoints(ctx, pools)
	}
	return namespaces, err
}

// rereadPV gets the record of the failover that has made an image primary. If that fails, the group gets a doubt.
func (l *Listing) rereadPV(ctx context.Context) {
	pv := &corev1.PersistentVolume{}
	if l.isUsable() && l.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(l.PV), pv) == nil {
		l.PV = pv
	}
}

// findMembers finds out whether the namespace is a group, and which of its volumes aren't selected.
func (n *Namespace) findMembers(ctx context.Context, other *volume.Inventory) {
	first := n.Selected[0]
	// If it is unknown whether the other cluster has ended the group, a doubt is the lesser evil.
	annotations, _ := observe.GroupAnnotations(ctx, first.Side)
	if other != nil && other.Err == nil {
		there, _ := other.Namespace(ctx, n.Name)
		annotations = append(annotations, there.Annotations[v1alpha1.ConsistencyGroupAnnotation])
	}
	size := 0
	selected := map[volume.Location]bool{}
	for _, l := range n.Selected {
		selected[l.Location] = true
		if !l.HasPV() && l.Owner.Release == nil {
			// The standbys can have been lost together with their namespace.
			size++
		}
	}
	for _, member := range group.Members(first.Cluster, n.Name) {
		if size++; !selected[member.Location] {
			n.Others = append(n.Others, &Listing{Side: new(*member)})
		}
	}
	n.IsGroup = annotations.IsGroup(size)
}

// readPoints only reads the pools of the other members if they matter, because their Ceph cluster can be down.
func (n *Namespace) readPoints(ctx context.Context, pools poolPoints) {
	listings := n.Selected
	if n.IsGroup {
		listings = slices.Concat(n.Selected, n.Others)
	}
	for _, l := range listings {
		pools.fill(ctx, l)
		n.SetErr = cmp.Or(n.SetErr, l.PointsErr)
	}
}

// poolPoints has the points of each pool, by its Location without an image.
type poolPoints map[volume.Location]*pointsOfPool

// pointsOfPool reads the points of all volumes that can matter together, when the first of them is needed.
type pointsOfPool struct {
	images []string
	isRead bool
	stored points.Stored
	err    error
}

func newPoolPoints(namespaces []*Namespace) poolPoints {
	pools := poolPoints{}
	for _, n := range namespaces {
		for _, l := range slices.Concat(n.Selected, n.Others) {
			pool := pools.of(l)
			pool.images = append(pool.images, l.ImageName)
		}
	}
	return pools
}

func (pools poolPoints) of(l *Listing) *pointsOfPool {
	at := volume.Location{RookNamespace: l.RookNamespace, PoolName: l.PoolName}
	if pools[at] == nil {
		pools[at] = &pointsOfPool{}
	}
	return pools[at]
}

// fill gives a listing its points and its Restore.
func (pools poolPoints) fill(ctx context.Context, l *Listing) {
	pool := pools.of(l)
	if !pool.isRead {
		pool.stored, pool.err = points.ReadVolumes(ctx, l.Side, pool.images...)
		pool.isRead = true
	}
	l.Points, l.PointsErr, l.Restore = nil, pool.err, records.Restore{}
	for _, p := range pool.stored.Points[l.ImageName].Finished() {
		l.Points = append(l.Points, l.stateOf(p))
	}
	// A resync replaces the image, and the record then no longer applies.
	if restore := pool.stored.Restores[l.ImageName]; restore.ImageID == l.Image.ID || !l.Image.Exists() {
		l.Restore = restore
	}
}

func (l *Listing) stateOf(p records.Point) State {
	s := State{
		Source: Point, Time: p.DataTime, Set: p.Set, IsUnverified: p.IsUnverified, Point: p,
		Origin: rbd.Origin{ImageID: p.Kept.ID, Snapshot: p.Kept.Snapshot, Size: p.Kept.Size, NeedsCopy: true},
	}
	if p.IsDamaged || l.Verification.MayHaveDamaged(p.Time) {
		s.Doubts = []volume.Doubt{{Kind: volume.DamagedDoubt, Text: fmt.Sprintf("a verification has found damage in "+
			"the copy, which the data of %s can have too", p.DataTime)}}
	}
	return s
}

// readNewest sets Newest or Missing, and what that needs.
func (l *Listing) readNewest(ctx context.Context) error {
	if !l.Image.Exists() {
		return l.readTrash(ctx)
	}
	l.readVerification(ctx, l.Image)
	if l.Image.Phase() == rbd.Restoring {
		saved, err := observe.Saved(ctx, l.Side)
		if err != nil {
			l.Missing = err
			return err
		}
		if saved != nil {
			l.Interrupted = saved.Point
		}
	}
	l.readReplay(ctx, l.Image)
	l.noteImage()
	l.judge(l.Image)
	return nil
}

// readVerification also asks the other cluster if that answers, because a result is recorded there first. verified is
// the image of the copy, which can be in the trash.
func (l *Listing) readVerification(ctx context.Context, verified rbd.Image) {
	own := *l.Side
	own.Image = verified
	sides := []*volume.Side{&own}
	if l.Peer != nil {
		sides = append(sides, l.Peer)
	}
	l.Verification, l.VerificationErr = nil, nil
	l.verified = records.NewestVerification(sides, func(s *volume.Side) records.Verification {
		stored, err := observe.Omap(ctx, s, records.Verifications.Object)
		l.VerificationErr = errors.Join(l.VerificationErr, err)
		return records.Verifications.Lookup(stored, s.ImageName)
	}, time.Now())
	if l.verified != nil {
		l.Verification = new(l.verified.Verification)
	}
}

// judge adds to Newest what the last verification and a resumed transfer mean for it.
func (l *Listing) judge(verified rbd.Image) {
	if !l.Newest.Exists() || verified.IsPrimary() && !verified.IsHidden {
		return
	}
	last, isSuspect := l.Verification, l.Replay.IsDataSuspect()
	isDamaged := last != nil && last.Result == volume.Different
	l.Newest.IsUnverified = l.ReplayErr != nil || l.Newest.MayBeTorn() || isSuspect || isDamaged
	if last != nil && !isDamaged && (isSuspect || l.ReplayErr != nil) {
		last.Result = volume.Outdated
	}
	switch {
	case verified.IsPrimary():
		// The user has decided about its data before.
	case isDamaged:
		l.Newest.Doubts = []volume.Doubt{{Kind: volume.DamagedDoubt, Text: last.DescribeDamage()}}
	case isSuspect:
		l.Newest.Doubts = []volume.Doubt{unverifiedDoubt()}
	}
}
