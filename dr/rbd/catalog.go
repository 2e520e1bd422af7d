package rbd

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// maxDescriptionAge limits how long a Catalog caches a description, because the status that rbd-mirror reports can
	// change while the image stays the same.
	maxDescriptionAge = 5 * time.Minute
	// maxOpenImages is the number of images that a Catalog opens at the same time. Each one takes dozens of round
	// trips, so a large pool in the other cluster needs many.
	maxOpenImages = 32
)

// Catalog caches the descriptions of the mirrored images in a pool's default RADOS namespace. Opening an image takes
// dozens of requests, so the Catalog normally only describes an image again after its header has changed. The zero
// value is ready to use. A Catalog isn't safe for concurrent use.
type Catalog struct {
	entries map[string]CatalogEntry
}

// CatalogEntry is the result of Pool.Find for one image.
type CatalogEntry struct {
	Image Image
	// Err says why this image couldn't be described. Image is then zero.
	Err error

	// version is the value that the script's image_versions returned just before the image was described.
	version string
	readAt  time.Time
}

// isCurrent returns whether the cached entry can be used for an image that now has this version. It is always false for
// a hidden image and for a copy that isn't replaying, because their state can change without a new version.
func (e CatalogEntry) isCurrent(version string, now time.Time) bool {
	isSettled := e.Image.IsPrimary() || e.Image.Report.State == Replaying
	return e.version == version && isSettled && !e.Image.IsHidden && now.Sub(e.readAt) < maxDescriptionAge
}

// Entries returns the result of the last successful Update, keyed by image name. The caller must not modify the map.
func (c *Catalog) Entries() map[string]CatalogEntry { return c.entries }

// Update lists the mirrored images of the pool, and describes those whose entries are missing or outdated. An error for
// a single image goes into that image's entry. If the images can't be listed or the context ends, Update returns an
// error and keeps the earlier entries.
func (c *Catalog) Update(ctx context.Context, p Pool) error {
	versions, err := ask[map[string]string](ctx, p, "image_versions")
	if err != nil {
		return err
	}
	replaying, err := ask[[]string](ctx, p, "replaying")
	if err != nil {
		return err
	}
	isReplaying := map[string]bool{}
	for _, id := range replaying {
		isReplaying[id] = true
	}
	now := time.Now()
	entries := maps.Clone(c.entries)
	if entries == nil {
		entries = map[string]CatalogEntry{}
	}
	maps.DeleteFunc(entries, func(name string, _ CatalogEntry) bool { return versions[name] == "" })
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(maxOpenImages)
	for name, version := range versions {
		earlier := c.entries[name]
		// A report changes without its image.
		hasStaleReport := !earlier.Image.IsPrimary() && !isReplaying[earlier.Image.ID]
		if earlier.isCurrent(version, now) && !hasStaleReport {
			continue
		}
		group.Go(func() error {
			image, err := p.Find(ctx, name)
			mu.Lock()
			defer mu.Unlock()
			entries[name] = CatalogEntry{Image: image, Err: err, version: version, readAt: now}
			return nil
		})
	}
	_ = group.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	c.entries = entries
	return nil
}
