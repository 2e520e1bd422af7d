package volume

import (
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"
)

// MaxParallel limits the number of volumes that are worked on at the same time. Most of that work is waiting for the
// mons, which commit the changes of many images together.
const MaxParallel = 64

// ForEach calls a function for all volumes concurrently, even if some of the calls fail. Each error is marked with its
// volume.
func ForEach[T Item](volumes []T, do func(T) error) error {
	return errors.Join(CallConcurrently(MaxParallel, volumes, do)...)
}

// CallConcurrently is like ForEach, but makes at most limit calls at a time. The result has one error or nil for each
// volume, in the same order.
func CallConcurrently[T Item](limit int, volumes []T, do func(T) error) []error {
	errs := make([]error, len(volumes))
	var group errgroup.Group
	group.SetLimit(limit)
	for i, v := range volumes {
		group.Go(func() error {
			errs[i] = FailureOf(v, do(v))
			return nil
		})
	}
	_ = group.Wait()
	return errs
}

// Failure is an error that only concerns one volume.
type Failure struct {
	Volume *Volume
	Err    error
}

func (e Failure) Error() string { return e.Volume.Label + ": " + e.Err.Error() }
func (e Failure) Unwrap() error { return e.Err }

// FailureOf marks an error as concerning only one volume, so that it appears in that volume's result and starts with
// its name. It returns nil if err is nil.
func FailureOf(item Item, err error) error {
	if err == nil {
		return nil
	}
	return Failure{item.GetVolume(), err}
}

// SplitErrors returns the individual errors that errors.Join has combined, however deeply they are nested.
func SplitErrors(err error) []error {
	if err == nil {
		return nil
	}
	joined, isJoined := err.(interface{ Unwrap() []error })
	if !isJoined {
		return []error{err}
	}
	var errs []error
	for _, part := range joined.Unwrap() {
		errs = append(errs, SplitErrors(part)...)
	}
	return errs
}

// ConcernsCommand returns whether any of the joined errors isn't marked with a volume.
func ConcernsCommand(err error) bool {
	return slices.ContainsFunc(SplitErrors(err), func(part error) bool {
		_, isOfVolume := errors.AsType[Failure](part)
		return !isOfVolume
	})
}

// Filter returns the items for which keep is true, in a new slice. Unlike slices.DeleteFunc on a clone, it only
// allocates for those items, which matters if each volume keeps its own part of a long list.
func Filter[T any](items []T, keep func(T) bool) []T {
	var kept []T
	for _, item := range items {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// GroupBy returns the items by their keys, in their original order. It saves each volume a search of the whole list.
func GroupBy[T any, K comparable](items []T, keyOf func(T) K) map[K][]T {
	groups := map[K][]T{}
	for _, item := range items {
		key := keyOf(item)
		groups[key] = append(groups[key], item)
	}
	return groups
}
