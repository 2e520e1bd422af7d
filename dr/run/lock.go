package run

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	lockRenewal = 5 * time.Second
	// lockValidity is how long a command relies on its lock after a renewal.
	lockValidity = 20 * time.Second
	// lockExpiry is how long another command must see no renewal before it removes the lock. Like a Lease, this
	// doesn't need the clocks of two machines to agree.
	lockExpiry = 30 * time.Second
)

// lockEntry is what one command has stored in the ConfigMap VolumeLocksName, under a random key. With all entries in
// one object, a single update checks and locks any number of volumes.
type lockEntry struct {
	Holder   string    `json:"holder"`
	Since    time.Time `json:"since"`
	Renewals int       `json:"renewals"`
	// Images has POOL/NAME for each volume.
	Images []string `json:"images"`
	// IsBrief is true for the volume agent and for a rehearsal, which only lock around short writes. A command that
	// finds a brief entry adds its own, so that the volume can't be locked briefly again, and then waits until the
	// brief entry is gone. A second brief entry is only added after that, so that the two can't wait for each other.
	IsBrief bool `json:"isBrief,omitempty"`
	// IsRestore is as in Runner.
	IsRestore bool `json:"isRestore,omitempty"`
}

// heldError means that another command is at work on some of the images.
type heldError struct {
	error

	images []string
}

func (e heldError) Unwrap() error { return e.error }

// lock is one command's lock on some images of one Ceph cluster.
type lock struct {
	cluster   *volume.Inventory
	namespace string
	// site is the name of the Ceph cluster, which is the same for all users.
	site string
	key  string
	// others has the entries of other commands for the same images, as they were last read, and watch knows their age.
	// The goroutine that renews the lock doesn't use either of them.
	others map[string]string
	watch  LockWatch

	checks singleflight.Group

	mu         sync.Mutex
	entry      lockEntry
	validUntil time.Time
}

// heldLocks are the locks of a command, one for each Ceph cluster. Its methods also work on nil.
type heldLocks struct {
	locks []*lock
	// abort cancels the command when it has lost a lock.
	abort context.CancelCauseFunc
	// stopRenewing ends the goroutines that renew the locks, and renewing waits for that.
	stopRenewing context.CancelFunc
	renewing     sync.WaitGroup
}

// check returns an error unless the command holds its locks.
func (h *heldLocks) check(ctx context.Context) error {
	if h == nil {
		return errors.New("the command hasn't locked the volume")
	}
	for _, l := range h.locks {
		if err := l.check(ctx); err != nil {
			h.abort(err)
			return err
		}
	}
	return nil
}

// release releases all locks at the same time, so that a cluster that is down doesn't delay the other one.
func (h *heldLocks) release(ctx context.Context) {
	if h == nil {
		return
	}
	h.stopRenewing()
	h.renewing.Wait()
	var releasing sync.WaitGroup
	for _, l := range h.locks {
		releasing.Go(func() { l.release(ctx) })
	}
	releasing.Wait()
}

// LockBothSides returns the step that locks volumes in both clusters. It has to come before the step that reads their
// images, and so does LockAvailable.
func LockBothSides[V volume.Item](r *Runner) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error { return r.lock(ctx, volume.BothSides(volumes)) }
}

// LockSources returns the step that locks volumes only in the cluster where they are primary. That is enough for writes
// to the primary image, because every command that could get in their way locks that cluster too.
//
// The command only knows where a volume is primary because it has read the images without the lock. So the step reads
// them again once it has the lock, and refuses each volume that a failover has overtaken.
func LockSources[V volume.Item](r *Runner) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error {
		if err := r.lock(ctx, volume.Sources(volumes)); err != nil {
			return err
		}
		return volume.ForEach(volumes, func(v V) error { return observe.CheckNotOvertaken(ctx, v.GetVolume().Pair) })
	}
}

// LockAvailable returns the step that locks the chosen sides of the volumes. It refuses the volumes that another
// command has locked, and goes on with the rest.
func LockAvailable[V volume.Item](r *Runner, sidesOf func([]V) []*volume.Side) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error {
		var errs []error
		for len(volumes) > 0 {
			err := r.lock(ctx, sidesOf(volumes))
			held, isHeld := errors.AsType[heldError](err)
			if !isHeld {
				return errors.Join(append(errs, err)...)
			}
			volumes = volume.Filter(volumes, func(v V) bool {
				isTaken := slices.Contains(held.images, v.GetVolume().ImageSpec())
				if isTaken {
					errs = append(errs, volume.FailureOf(v, err))
				}
				return !isTaken
			})
		}
		return errors.Join(errs...)
	}
}

// Unlock returns the step that releases all locks before the command ends.
func Unlock[V volume.Item](r *Runner) func(context.Context, []V) error {
	return func(ctx context.Context, _ []V) error {
		r.Unlock(ctx)
		return nil
	}
}

// Unlock releases all locks of the command, even if the context has been cancelled, and returns when that is done. It
// does nothing if there are no locks.
func (r *Runner) Unlock(ctx context.Context) {
	r.locks.release(ctx)
	r.locks = nil
}

// lock keeps other commands from changing the images until this command ends. If it fails, it holds no lock. If a lock
// is lost later, the command is cancelled.
func (r *Runner) lock(ctx context.Context, sides []*volume.Side) error {
	if r.DryRun {
		return nil
	}
	locks, err := r.planLocks(ctx, sides)
	if err != nil {
		return err
	}
	return r.hold(ctx, locks, func(l *lock) error { return l.acquire(ctx, r) })
}

// hold acquires the locks in their order, and renews them until they are released.
func (r *Runner) hold(ctx context.Context, locks []*lock, acquire func(*lock) error) error {
	holding, stopRenewing := context.WithCancel(ctx)
	held := &heldLocks{abort: r.abort, stopRenewing: stopRenewing}
	for _, l := range locks {
		// The entry may be written even if the request fails, so it has to be released in either case.
		held.locks = append(held.locks, l)
		if err := acquire(l); err != nil {
			held.release(ctx)
			return err
		}
		held.renewing.Go(func() { l.keep(holding, r.abort) })
	}
	for _, l := range locks {
		if err := l.awaitBriefLocks(ctx, r); err != nil {
			held.release(ctx)
			return err
		}
	}
	r.locks = held
	return nil
}

// planLocks returns a lock for each Ceph cluster. Every command gets them in the same order, so two commands can't end
// up with one lock each.
func (r *Runner) planLocks(ctx context.Context, sides []*volume.Side) (locks []*lock, err error) {
	key := rand.Text()
	for _, s := range sides {
		isSame := func(l *lock) bool { return l.cluster == s.Cluster && l.namespace == s.RookNamespace }
		if !slices.ContainsFunc(locks, isSame) {
			pool, err := observe.PoolInfo(ctx, s)
			if err != nil {
				return nil, err
			}
			locks = append(locks, &lock{
				cluster: s.Cluster, namespace: s.RookNamespace, site: pool.Site, key: key,
				entry: lockEntry{
					Holder: r.Holder, Since: time.Now().UTC().Truncate(time.Second), IsBrief: r.LocksBriefly,
					IsRestore: r.IsRestore,
				},
			})
		}
		l := locks[slices.IndexFunc(locks, isSame)]
		l.entry.Images = append(l.entry.Images, s.Spec())
	}
	slices.SortFunc(locks, func(a, b *lock) int { return cmp.Compare(a.site, b.site) })
	// Read all locks before waiting for the first, so that those of a killed command expire at the same time in both
	// clusters.
	for _, l := range locks {
		table, err := l.read(ctx)
		if err != nil {
			return nil, err
		}
		l.observe(table.Data)
	}
	return locks, nil
}

func decodeLock(text string) (entry lockEntry) {
	// A damaged entry only locks the images that can still be read from it.
	_ = json.Unmarshal([]byte(text), &entry)
	return entry
}

// observe takes the entries that have just been read, and removes those for the same images that have expired. It
// returns the remaining ones for these images, in a stable order.
//
// Entries for other images stay, because a command that is waiting for one of them would take its removal as a sign
// that its holder is alive.
func (l *lock) observe(entries map[string]string) (remaining []lockEntry) {
	l.others = l.overlaps(entries)
	for _, key := range l.watch.expired(l.others) {
		delete(entries, key)
	}
	for _, text := range slices.Sorted(maps.Values(l.overlaps(entries))) {
		remaining = append(remaining, decodeLock(text))
	}
	return remaining
}

// overlaps returns all other entries that have one of the images.
func (l *lock) overlaps(entries map[string]string) map[string]string {
	found := map[string]string{}
	isWanted := func(image string) bool { return slices.Contains(l.entry.Images, image) }
	for key, text := range entries {
		if key != l.key && slices.ContainsFunc(decodeLock(text).Images, isWanted) {
			found[key] = text
		}
	}
	return found
}

func (l *lock) table() *corev1.ConfigMap {
	return &corev1.ConfigMap{Namespace: l.namespace, Name: v1alpha1.VolumeLocksName}
}

func (l *lock) read(ctx context.Context) (*corev1.ConfigMap, error) {
	table := l.table()
	err := client.IgnoreNotFound(l.cluster.Client.Get(ctx, client.ObjectKeyFromObject(table), table))
	if table.Data == nil {
		table.Data = map[string]string{}
	}
	return table, l.cluster.Unreadable("read ConfigMap "+v1alpha1.VolumeLocksName, err)
}

// update changes the entries atomically, unless change fails or leaves them as they are. It deletes the ConfigMap when
// the last entry is removed.
func (l *lock) update(ctx context.Context, change func(entries map[string]string) error) error {
	for {
		table, err := l.read(ctx)
		if err != nil {
			return err
		}
		before := maps.Clone(table.Data)
		if err := change(table.Data); err != nil {
			return err
		}
		owner := client.FieldOwner(v1alpha1.Manager)
		switch {
		case maps.Equal(before, table.Data):
		case len(table.Data) == 0:
			err = l.cluster.Client.Delete(ctx, table, client.Preconditions{ResourceVersion: &table.ResourceVersion})
		case pvc.IsStored(table):
			err = l.cluster.Client.Update(ctx, table, owner)
		default:
			err = l.cluster.Client.Create(ctx, table, owner)
		}
		wasDeleted := pvc.IsStored(table) && apierrors.IsNotFound(err)
		if !apierrors.IsConflict(err) && !apierrors.IsAlreadyExists(err) && !wasDeleted {
			return l.cluster.Unreadable("write ConfigMap "+v1alpha1.VolumeLocksName, err)
		}
	}
}

// updateWhenReady repeats update while change returns a pending error, and prints the first of these errors.
func (l *lock) updateWhenReady(ctx context.Context, r *Runner, change func(entries map[string]string) error) error {
	for hasWaited := false; ; hasWaited = true {
		err := l.update(ctx, change)
		if !obstacle.IsPending(err) {
			return err
		}
		if !hasWaited {
			r.Print(err.Error())
		}
		if err := Sleep(ctx, r.Interval); err != nil {
			return context.Cause(ctx)
		}
	}
}

// acquire refuses if another command is at work on one of the images. It waits for the lock of a dead one to expire.
func (l *lock) acquire(ctx context.Context, r *Runner) error {
	return l.updateWhenReady(ctx, r, func(entries map[string]string) error {
		if err := l.checkNoLiveCommand(entries); err != nil {
			return err
		}
		others := l.observe(entries)
		for _, other := range others {
			if !other.IsBrief {
				return obstacle.Pending("Another command has locked these volumes in %s (%s). If it no longer runs, "+
					"its lock expires within %s.", l.cluster.Name, reason.Foreign(other.Holder), lockExpiry)
			}
		}
		if l.entry.IsBrief && len(others) > 0 {
			return obstacle.Pending("Waiting for a short write in %s.", l.cluster.Name)
		}
		l.addTo(entries)
		return nil
	})
}

// checkNoLiveCommand returns a heldError if another command has renewed or released its lock on one of the images since
// the last read. Brief locks don't count.
func (l *lock) checkNoLiveCommand(entries map[string]string) error {
	for key, text := range l.others {
		if other := decodeLock(text); !other.IsBrief && entries[key] != text {
			return heldError{obstacle.Refuse("another command was changing the same volumes in %s a moment ago (%s, "+
				"since %s). Check with that person first, or break the lock (%s)",
				l.cluster.Name, reason.Foreign(other.Holder), other.Since.Format(time.RFC3339),
				advice.Docs+"use/failover.md#one-command-at-a-time"), other.Images}
		}
	}
	return nil
}

// addTo adds the lock's entry. Its validity begins before the write, and so before anybody else can see the entry.
func (l *lock) addTo(entries map[string]string) {
	entries[l.key] = pvc.Encode(l.entry)
	l.validUntil = time.Now().Add(lockValidity)
}

// keep renews the lock until the context ends, and calls stop if it is lost.
func (l *lock) keep(ctx context.Context, stop context.CancelCauseFunc) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(lockRenewal):
		}
		if err := l.renew(ctx); err != nil {
			if obstacle.IsRefused(err) || !l.isValid() {
				stop(fmt.Errorf("renew the lock: %w", err))
				return
			}
		}
	}
}

// renew updates the lock's entry, and fails if the entry no longer exists. It uses a patch, which unlike an update
// can't conflict with the writes of other commands.
func (l *lock) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, lockValidity)
	defer cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	began := time.Now()
	path := "/data/" + l.key
	l.entry.Renewals++
	patch := pvc.Encode([]map[string]string{
		{"op": "remove", "path": path}, {"op": "add", "path": path, "value": pvc.Encode(l.entry)},
	})
	err := l.cluster.Client.Patch(ctx, l.table(), client.RawPatch(types.JSONPatchType, []byte(patch)),
		client.FieldOwner(v1alpha1.Manager))
	if err == nil {
		l.validUntil = began.Add(lockValidity)
		return nil
	}
	if table, readErr := l.read(ctx); readErr == nil && table.Data[l.key] == "" {
		return l.lost()
	}
	return l.cluster.Unreadable("write ConfigMap "+v1alpha1.VolumeLocksName, err)
}

func (l *lock) isValid() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.validUntil)
}

func (l *lock) lost() error {
	return obstacle.Refuse("this command has lost its lock in %s, so it stops. Check volume status before you run "+
		"it again", l.cluster.Name)
}

// check returns an error unless the command still holds the lock. It asks the API server, because the clock of a
// suspended laptop stands still.
func (l *lock) check(ctx context.Context) error {
	// The volumes that are about to write at the same time share one request.
	_, err, _ := l.checks.Do("", func() (any, error) {
		table, err := l.read(ctx)
		if err == nil && table.Data[l.key] == "" {
			return nil, l.lost()
		}
		return nil, err
	})
	if err != nil {
		return err
	}
	if !l.isValid() {
		// Another command may be about to remove the entry as expired.
		return l.renew(ctx)
	}
	return nil
}

// release removes the lock's entry, even after Ctrl-C. If that fails, the lock expires by itself.
func (l *lock) release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lockRenewal)
	defer cancel()
	_ = l.update(ctx, func(entries map[string]string) error {
		delete(entries, l.key)
		return nil
	})
}
