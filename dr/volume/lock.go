package volume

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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

const (
	lockRenewal = 5 * time.Second
	// LockValidity is how long a command relies on its lock after a renewal.
	LockValidity = 20 * time.Second
	// lockExpiry is how long another command must see no renewal before it removes the lock. Like a Lease, this
	// doesn't need the clocks of two machines to agree.
	lockExpiry = 30 * time.Second
)

// LockEntry is what one command has stored in the ConfigMap VolumeLocksName, under a random key. With all entries in
// one object, a single update checks and locks any number of volumes.
type LockEntry struct {
	Holder   string    `json:"holder"`
	Since    time.Time `json:"since"`
	Renewals int       `json:"renewals"`
	// Images has POOL/NAME for each volume.
	Images []string `json:"images"`
	// IsBrief is true for the volume agent and for a rehearsal, which only lock around short writes. A command adds its
	// own entry beside such a one, which keeps them from locking again, and then waits for it to go.
	IsBrief bool `json:"isBrief,omitempty"`
}

// heldError means that another command is at work on some of the images.
type heldError struct {
	error

	images []string
}

func (e heldError) Unwrap() error { return e.error }

// Lock is the hold of one command on images of one Ceph cluster.
type Lock struct {
	Cluster   *Inventory
	Namespace string
	// site is the name of the Ceph cluster, which is the same for all users.
	site string
	Key  string
	// others has the entries of other commands for the same images, and seen is when they were first read.
	others map[string]string
	seen   time.Time

	checks singleflight.Group

	mu         sync.Mutex
	Entry      LockEntry
	ValidUntil time.Time
}

// heldLocks are the locks of a command, one for each Ceph cluster. Its methods also work on nil.
type heldLocks struct {
	// verify asks the API servers whether the command still holds the locks.
	verify func() error
	// stopRenewing makes the goroutines that renew the locks release them, and renewing waits for that.
	stopRenewing context.CancelFunc
	renewing     sync.WaitGroup
}

// check returns an error unless the command holds its locks.
func (h *heldLocks) check() error {
	if h == nil {
		return errors.New("the command hasn't locked the volume")
	}
	return h.verify()
}

func (h *heldLocks) release() {
	if h != nil {
		h.stopRenewing()
		h.renewing.Wait()
	}
}

// LockBothSides returns the step that locks volumes in both clusters.
func LockBothSides[V Item](r *Runner) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error { return r.lock(ctx, BothSides(volumes)) }
}

// LockSources returns the step that locks volumes only in the cluster where they are primary. That is enough for writes
// to the primary image, because every command that could get in their way locks that cluster too.
func LockSources[V Item](r *Runner) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error { return r.lock(ctx, Sources(volumes)) }
}

// LockAvailable returns the step that locks the chosen sides of the volumes. It refuses the volumes that another
// command has locked, and goes on with the rest.
func LockAvailable[V Item](r *Runner, sidesOf func([]V) []*Side) func(context.Context, []V) error {
	return func(ctx context.Context, volumes []V) error {
		var errs []error
		for len(volumes) > 0 {
			err := r.lock(ctx, sidesOf(volumes))
			held, isHeld := errors.AsType[heldError](err)
			if !isHeld {
				return errors.Join(append(errs, err)...)
			}
			volumes = Filter(volumes, func(v V) bool {
				isTaken := slices.Contains(held.images, v.GetVolume().ImageSpec())
				if isTaken {
					errs = append(errs, FailureOf(v, err))
				}
				return !isTaken
			})
		}
		return errors.Join(errs...)
	}
}

// Unlock returns the step that releases all locks before the command ends.
func Unlock[V Item](r *Runner) func(context.Context, []V) error {
	return func(context.Context, []V) error {
		r.Unlock()
		return nil
	}
}

func (r *Runner) Unlock() {
	r.locks.release()
	r.locks = nil
}

// lock keeps other commands from changing the images until this command ends. If it fails, it holds no lock. If a lock
// is lost later, the command is cancelled.
func (r *Runner) lock(ctx context.Context, sides []*Side) error {
	if r.DryRun {
		return nil
	}
	locks, err := r.planLocks(ctx, sides)
	if err != nil {
		return err
	}
	return r.Hold(ctx, locks, func(l *Lock) error { return l.acquire(ctx, r) })
}

// Hold acquires the locks in their order, and renews them until they are released.
func (r *Runner) Hold(ctx context.Context, locks []*Lock, acquire func(*Lock) error) error {
	holding, stopRenewing := context.WithCancel(ctx)
	held := &heldLocks{stopRenewing: stopRenewing}
	for _, l := range locks {
		if err := acquire(l); err != nil {
			// The answer to the write can have been lost.
			l.release(ctx)
			held.release()
			return err
		}
		held.renewing.Go(func() {
			l.keep(holding, r.abort)
			l.release(holding)
		})
	}
	for _, l := range locks {
		if err := l.awaitBriefLocks(ctx, r); err != nil {
			held.release()
			return err
		}
	}
	held.verify = func() error {
		for _, l := range locks {
			if err := l.check(ctx); err != nil {
				r.abort(err)
				return err
			}
		}
		return nil
	}
	r.locks = held
	return nil
}

// planLocks returns a lock for each Ceph cluster. All users get the same order, so one of two commands wins both.
func (r *Runner) planLocks(ctx context.Context, sides []*Side) (locks []*Lock, err error) {
	key := rand.Text()
	for _, s := range sides {
		isSame := func(l *Lock) bool { return l.Cluster == s.Cluster && l.Namespace == s.RookNamespace }
		if !slices.ContainsFunc(locks, isSame) {
			pool, err := s.PoolInfo(ctx)
			if err != nil {
				return nil, err
			}
			locks = append(locks, &Lock{
				Cluster: s.Cluster, Namespace: s.RookNamespace, site: pool.Site, Key: key,
				Entry: LockEntry{
					Holder: r.Holder, Since: time.Now().UTC().Truncate(time.Second), IsBrief: r.LocksBriefly,
				},
			})
		}
		l := locks[slices.IndexFunc(locks, isSame)]
		l.Entry.Images = append(l.Entry.Images, s.Spec())
	}
	slices.SortFunc(locks, func(a, b *Lock) int { return cmp.Compare(a.site, b.site) })
	// The locks of a killed command expire at the same time in both clusters.
	for _, l := range locks {
		table, err := l.read(ctx)
		if err != nil {
			return nil, err
		}
		l.others, l.seen = l.conflicts(table.Data), time.Now()
	}
	return locks, nil
}

func decodeLock(text string) (entry LockEntry) {
	// An entry that can't be decoded locks nothing.
	_ = json.Unmarshal([]byte(text), &entry)
	return entry
}

// conflicts returns the entries of other commands that have one of the images, without the brief ones.
func (l *Lock) conflicts(entries map[string]string) map[string]string {
	found := l.Overlaps(entries)
	maps.DeleteFunc(found, func(_, text string) bool { return decodeLock(text).IsBrief })
	return found
}

// Overlaps returns all other entries that have one of the images.
func (l *Lock) Overlaps(entries map[string]string) map[string]string {
	found := map[string]string{}
	isWanted := func(image string) bool { return slices.Contains(l.Entry.Images, image) }
	for key, text := range entries {
		if key != l.Key && slices.ContainsFunc(decodeLock(text).Images, isWanted) {
			found[key] = text
		}
	}
	return found
}

func (l *Lock) table() *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: l.Namespace, Name: v1alpha1.VolumeLocksName}}
}

func (l *Lock) read(ctx context.Context) (*corev1.ConfigMap, error) {
	table := l.table()
	err := client.IgnoreNotFound(l.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(table), table))
	if table.Data == nil {
		table.Data = map[string]string{}
	}
	return table, l.Cluster.Unreadable("read ConfigMap "+v1alpha1.VolumeLocksName, err)
}

// Update changes the entries atomically, unless change fails. The ConfigMap goes with its last entry.
func (l *Lock) Update(ctx context.Context, change func(entries map[string]string) error) error {
	for {
		table, err := l.read(ctx)
		if err != nil {
			return err
		}
		if err := change(table.Data); err != nil {
			return err
		}
		owner := client.FieldOwner(v1alpha1.Manager)
		switch {
		case len(table.Data) == 0 && !pvc.IsStored(table):
		case len(table.Data) == 0:
			err = l.Cluster.Client.Delete(ctx, table, client.Preconditions{ResourceVersion: &table.ResourceVersion})
		case pvc.IsStored(table):
			err = l.Cluster.Client.Update(ctx, table, owner)
		default:
			err = l.Cluster.Client.Create(ctx, table, owner)
		}
		wasDeleted := pvc.IsStored(table) && apierrors.IsNotFound(err)
		if !apierrors.IsConflict(err) && !apierrors.IsAlreadyExists(err) && !wasDeleted {
			return l.Cluster.Unreadable("write ConfigMap "+v1alpha1.VolumeLocksName, err)
		}
	}
}

// acquire refuses if another command is at work on one of the images. It waits for the lock of a dead one to expire.
func (l *Lock) acquire(ctx context.Context, r *Runner) error {
	for hasWaited := false; ; hasWaited = true {
		began := time.Now()
		err := l.Update(ctx, func(entries map[string]string) error {
			if err := l.removeExpired(entries); err != nil {
				return err
			}
			entries[l.Key] = Encode(l.Entry)
			return nil
		})
		if !obstacle.IsPending(err) {
			l.ValidUntil = began.Add(LockValidity)
			return err
		}
		if !hasWaited {
			r.Print(err.Error())
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(r.Interval):
		}
	}
}

// awaitBriefLocks waits until the brief locks on the images have been released, or have expired.
func (l *Lock) awaitBriefLocks(ctx context.Context, r *Runner) error {
	if l.Entry.IsBrief {
		return nil
	}
	var watch LockWatch
	for hasWaited := false; ; hasWaited = true {
		table, err := l.read(ctx)
		if err != nil {
			return err
		}
		entries := l.Overlaps(table.Data)
		if len(entries) == 0 {
			return nil
		}
		if expired := watch.Observe(entries, time.Now()); len(expired) > 0 {
			err := l.Update(ctx, func(entries map[string]string) error {
				maps.DeleteFunc(entries, func(key, text string) bool { return expired[key] == text })
				return nil
			})
			if err != nil {
				return err
			}
			continue
		}
		if !hasWaited {
			holder := decodeLock(slices.Min(slices.Collect(maps.Values(entries)))).Holder
			r.Print(fmt.Sprintf("Waiting for a short write in %s (%s).", l.Cluster.Name, reason.Foreign(holder)))
		}
		if err := Sleep(ctx, r.Interval); err != nil {
			return context.Cause(ctx)
		}
	}
}

// LockWatch knows since when each entry, with its key, has been unchanged.
type LockWatch map[[2]string]time.Time

// Observe takes the current entries, and returns those that have expired.
func (w *LockWatch) Observe(entries map[string]string, now time.Time) map[string]string {
	seen, expired := LockWatch{}, map[string]string{}
	for key, text := range entries {
		since, isKnown := (*w)[[2]string{key, text}]
		if !isKnown {
			since = now
		}
		if seen[[2]string{key, text}] = since; now.Sub(since) >= lockExpiry {
			expired[key] = text
		}
	}
	*w = seen
	return expired
}

// removeExpired removes the conflicting entries, or returns why they still count.
func (l *Lock) removeExpired(entries map[string]string) error {
	for key, text := range l.others {
		if other := decodeLock(text); entries[key] != text {
			return heldError{obstacle.Refuse("another command was changing the same volumes in %s a moment ago (%s, "+
				"since %s). Check with that person first, or break the lock (%s)",
				l.Cluster.Name, reason.Foreign(other.Holder), other.Since.Format(time.RFC3339),
				advice.Docs+"use/failover.md#one-command-at-a-time"), other.Images}
		}
	}
	conflicts := l.conflicts(entries)
	if len(conflicts) > len(l.others) {
		l.others, l.seen = conflicts, time.Now()
	}
	for key, text := range conflicts {
		if time.Since(l.seen) < lockExpiry {
			return obstacle.Pending("Another command has locked these volumes in %s (%s). If it no longer runs, its "+
				"lock expires within %s.", l.Cluster.Name, reason.Foreign(decodeLock(text).Holder), lockExpiry)
		}
		delete(entries, key)
	}
	return nil
}

// keep renews the lock until the context ends, and calls stop if it is lost.
func (l *Lock) keep(ctx context.Context, stop context.CancelCauseFunc) {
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

// renew changes the entry, if it still exists. Unlike an update, a patch can't lose against the writes of others.
func (l *Lock) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, LockValidity)
	defer cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	began, path := time.Now(), "/data/"+l.Key
	l.Entry.Renewals++
	patch := Encode([]map[string]string{
		{"op": "remove", "path": path}, {"op": "add", "path": path, "value": Encode(l.Entry)},
	})
	err := l.Cluster.Client.Patch(ctx, l.table(), client.RawPatch(types.JSONPatchType, []byte(patch)),
		client.FieldOwner(v1alpha1.Manager))
	if err == nil {
		l.ValidUntil = began.Add(LockValidity)
		return nil
	}
	if table, readErr := l.read(ctx); readErr == nil && table.Data[l.Key] == "" {
		return l.lost()
	}
	return l.Cluster.Unreadable("write ConfigMap "+v1alpha1.VolumeLocksName, err)
}

func (l *Lock) isValid() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.ValidUntil)
}

func (l *Lock) lost() error {
	return obstacle.Refuse("this command has lost its lock in %s, so it stops. Check volume status before you run "+
		"it again", l.Cluster.Name)
}

// check returns an error unless the command still holds the lock. It asks the API server, because the clock of a
// suspended laptop stands still.
func (l *Lock) check(ctx context.Context) error {
	// The volumes that are about to write at the same time share one request.
	_, err, _ := l.checks.Do("", func() (any, error) {
		table, err := l.read(ctx)
		if err == nil && table.Data[l.Key] == "" {
			return nil, l.lost()
		}
		return nil, err
	})
	if err != nil {
		return err
	}
	if !l.isValid() {
		// Another command can be about to remove it.
		return l.renew(ctx)
	}
	return nil
}

// release also works after Ctrl-C. If it fails, the lock expires.
func (l *Lock) release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lockRenewal)
	defer cancel()
	_ = l.Update(ctx, func(entries map[string]string) error {
		if entries[l.Key] == "" {
			return l.lost()
		}
		delete(entries, l.Key)
		return nil
	})
}
