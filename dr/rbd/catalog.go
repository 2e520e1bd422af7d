package rbd

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// maxDescriptionAge limits how long a Catalog relies on a description, because the report of rbd-mirror can change
	// while the image stays the same.
	maxDescriptionAge = 5 * time.Minute
	// maxOpenImages is the number of images that a Catalog opens at the same time.
	maxOpenImages = 8
)

// Catalog keeps the descriptions of the mirrored images in a pool's default RADOS namespace. Opening an image takes
// dozens of requests, so it only describes an image again if its header has changed. The zero value is ready to use,
// and isn't safe for concurrent use.
type Catalog struct{ entries map[string]CatalogEntry }

// CatalogEntry is the result of Pool.Find for one image.
type CatalogEntry struct {
	Image Image
	// Err says why this image couldn't be described. Image is then zero.
	Err error

	version string
	readAt  time.Time
}

// isCurrent returns false for an image whose next change may not show in its version.
func (e CatalogEntry) isCurrent(version string, now time.Time) bool {
	isSettled := e.Image.IsPrimary() || e.Image.Report.State == Replaying
	return e.version == version && isSettled && !e.Image.IsHidden && now.Sub(e.readAt) < maxDescriptionAge
}

// Entries returns the result of the last successful Update, by the names of the images. The caller must not change it.
func (c *Catalog) Entries() map[string]CatalogEntry { return c.entries }

// Update reads the pool. It only fails if the images can't be listed, and then keeps the earlier entries.
func (c *Catalog) Update(ctx context.Context, p Pool) error {
	versions, err := ask[map[string]string](ctx, p, "image_versions")
	if err != nil {
		return err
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
		if c.entries[name].isCurrent(version, now) {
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
