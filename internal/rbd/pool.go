// Package rbd runs operations on RBD pools and images. They are functions of script.py, which runs in Rook's toolbox
// with the Python bindings that are part of every Ceph image.
package rbd

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"time"
)

// Pool is an RBD pool in one Ceph cluster. Its methods return an Error with the number NotFound if it doesn't exist.
type Pool struct {
	Name string
	Call Caller
}

// call runs an operation of the script and decodes its result, unless into is nil.
func (p Pool) call(ctx context.Context, into any, operation string, args ...any) error {
	result, err := p.Call(ctx, Request{Operation: operation, Pool: p.Name, Args: args})
	if err != nil || into == nil {
		return err
	}
	if err := json.Unmarshal(result, into); err != nil {
		return fmt.Errorf("decode the result of %s: %w", operation, err)
	}
	return nil
}

// Query runs the program rbd with --format=json, and decodes its output. That starts a process, so it is meant for
// questions about the whole pool or cluster.
func (p Pool) Query(ctx context.Context, into any, args ...any) error {
	var out string
	if err := p.call(ctx, &out, "command", append(args, "--format=json")...); err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(out), into); err != nil {
		return fmt.Errorf("decode the output of rbd %v: %w", args, err)
	}
	return nil
}

// ID returns the number of the pool, which differs between clusters.
func (p Pool) ID(ctx context.Context) (id int64, err error) { return id, p.call(ctx, &id, "pool_id") }

// DataPoolFor returns the data pool that rbd-mirror chooses for the copy of an image whose data pool has the given
// name. It is empty if the copy gets none, so that its data goes into this pool.
func (p Pool) DataPoolFor(ctx context.Context, original string) (name string, err error) {
	return name, p.call(ctx, &name, "data_pool_for", original)
}

// Describe decodes an image from the JSON of `rbd info`, with times in UTC. The field snapshots has the output of
// `rbd snap ls --all`, and the field report has that of `rbd mirror image status` unless the image is primary. The
// object is empty if the image doesn't exist. Of the features, it only lists deep-flatten, non-primary and clone-child.
func (p Pool) Describe(ctx context.Context, image string, into any) error {
	return p.call(ctx, into, "describe", image)
}

// Report decodes the JSON of `rbd mirror image status`.
func (p Pool) Report(ctx context.Context, image string, into any) error {
	return p.call(ctx, into, "report", image)
}

// Descendants returns POOL/NAME for each image outside of the trash that depends on a snapshot of the image.
func (p Pool) Descendants(ctx context.Context, image string) (specs []string, err error) {
	return specs, p.call(ctx, &specs, "descendants", image)
}

// Client is a client that has an image open for writing, or follows its changes.
type Client struct {
	// Name has the form client.NUMBER.
	Name    string `json:"name"`
	Address string `json:"address"`
	// IsMirror is true for the mirror daemons of all clusters.
	IsMirror bool `json:"isMirror"`
}

// Clients returns the clients of an image, except for the script itself.
func (p Pool) Clients(ctx context.Context, image string) (clients []Client, err error) {
	return clients, p.call(ctx, &clients, "clients", image)
}

// Mirror does what `rbd mirror image ACTION` does. The action is enable, disable, snapshot, demote, promote or resync,
// and enable selects snapshot mirroring.
func (p Pool) Mirror(ctx context.Context, action, image string) error {
	return p.call(ctx, nil, "mirror", action, image)
}

// Schedule does what `rbd mirror snapshot schedule ACTION` does for one image. The action is add or remove, and
// startTime can be empty.
func (p Pool) Schedule(ctx context.Context, action, image, interval, startTime string) error {
	return p.call(ctx, nil, "schedule", action, image, interval, startTime)
}

// Omap returns the values of those keys that exist in the omap of a RADOS object, which doesn't have to exist.
func (p Pool) Omap(ctx context.Context, object string, keys ...string) (values map[string]string, err error) {
	return values, p.call(ctx, &values, "omap", object, keys)
}

// SetOmap writes keys into the omap of a RADOS object in one step. An empty value removes its key.
func (p Pool) SetOmap(ctx context.Context, object string, values map[string]string) error {
	return p.call(ctx, nil, "set_omap", object, values)
}

// RemoveObject deletes a RADOS object, if it exists.
func (p Pool) RemoveObject(ctx context.Context, object string) error {
	return p.call(ctx, nil, "remove_object", object)
}

// Checksums reads all data of an image, and returns a checksum for each chunk by its offset in bytes. It omits chunks
// that only have zeros. An image and its copy are divided into the same chunks.
func (p Pool) Checksums(ctx context.Context, image string) (sums map[int64]string, err error) {
	return sums, p.call(ctx, &sums, "checksums", image)
}

// Rewrite writes chunks of Checksums again with the data that they have, so that the next mirror snapshot contains
// them. It fails if a client other than a mirror daemon has the image open.
func (p Pool) Rewrite(ctx context.Context, image string, offsets []int64) error {
	return p.call(ctx, nil, "rewrite", image, offsets)
}

// MirroredImage is an image for which mirroring is enabled.
type MirroredImage struct {
	// Namespace is the RADOS namespace, which is usually empty.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// GlobalID is the same for an image and its copies.
	GlobalID  string `json:"globalID"`
	IsPrimary bool   `json:"isPrimary"`
}

// Spec returns the name by which rbd knows the image: POOL/NAME, or POOL/NAMESPACE/NAME.
func (p Pool) Spec(image MirroredImage) string { return path.Join(p.Name, image.Namespace, image.Name) }

// MirroredImages returns the mirrored images in all RADOS namespaces of the pool. It doesn't depend on rbd-mirror.
func (p Pool) MirroredImages(ctx context.Context) (images []MirroredImage, err error) {
	return images, p.call(ctx, &images, "images")
}

// Metadata returns values that are stored with an image. That of a missing key is empty. Ceph mirrors them with each
// snapshot.
func (p Pool) Metadata(ctx context.Context, image MirroredImage, keys ...string) (values map[string]string, err error) {
	return values, p.call(ctx, &values, "metadata", image.Namespace, image.Name, keys)
}

// SetMetadata stores a value with an image. An empty value removes the key.
func (p Pool) SetMetadata(ctx context.Context, image, key, value string) error {
	return p.call(ctx, nil, "set_metadata", image, key, value)
}

// DeleteDelayOption is how long rbd-mirror keeps a copy in the trash before it deletes it, in seconds.
const DeleteDelayOption = "rbd_mirroring_delete_delay"

// DeleteDelay is the value of DeleteDelayOption.
type DeleteDelay struct {
	Seconds int64 `json:"seconds"`
	// IsSet is false if nobody has set the option, so that Ceph's default of 0 applies.
	IsSet bool `json:"isSet"`
}

// Duration returns the delay.
func (d DeleteDelay) Duration() time.Duration { return time.Duration(d.Seconds) * time.Second }

// DeleteDelay returns the delay that applies to an image, or to the pool if the name is empty. It looks at the image,
// the pool and the configuration database of the mons. It can't see a value in the daemon's own ceph.conf.
func (p Pool) DeleteDelay(ctx context.Context, image string) (delay DeleteDelay, err error) {
	return delay, p.call(ctx, &delay, "delete_delay", image)
}

// SetDeleteDelay sets the delay for all images of the pool.
func (p Pool) SetDeleteDelay(ctx context.Context, delay time.Duration) error {
	seconds := strconv.Itoa(int(delay.Seconds()))
	return p.call(ctx, nil, "command", "config", "pool", "set", p.Name, DeleteDelayOption, seconds)
}

// Space has sizes in bytes, before replication.
type Space struct {
	// Used is the allocated size of an image, without its snapshots.
	Used int64 `json:"used"`
	// Available is what DataPool can still store before it is full or reaches its quota.
	DataPool  string `json:"dataPool"`
	Available int64  `json:"available"`
}

// Space returns the size of an image and the free space in the pool that has its data.
func (p Pool) Space(ctx context.Context, image string) (space Space, err error) {
	return space, p.call(ctx, &space, "space", image)
}

// HasChanged returns whether an image has been written since one of its snapshots. It visits every object.
func (p Pool) HasChanged(ctx context.Context, image string, snapshot uint64) (hasChanged bool, err error) {
	return hasChanged, p.call(ctx, &hasChanged, "changed", image, snapshot)
}

// Comparison says how the two snapshots of an interrupted copy differ from each other and from the image.
type Comparison struct {
	// CompleteHasData is false if the complete snapshot has no objects.
	CompleteHasData bool `json:"completeHasData"`
	// HeadDiffers is true if the image has writes that the incomplete snapshot lacks.
	HeadDiffers bool `json:"headDiffers"`
	// The other fields say when the objects were written in which the incomplete snapshot differs from the complete
	// one: before the interrupted copy began, or after. The time is unknown for an object that was deleted, or written
	// in the same second.
	ChangedBeforeCopy    bool `json:"changedBeforeCopy"`
	ChangedDuringCopy    bool `json:"changedDuringCopy"`
	ChangedAtUnknownTime bool `json:"changedAtUnknownTime"`
}

// Compare compares the last complete mirror snapshot of an image with the incomplete one. It visits every object.
func (p Pool) Compare(ctx context.Context, image string, complete, incomplete uint64) (c Comparison, err error) {
	return c, p.call(ctx, &c, "compare", image, complete, incomplete)
}

// Saved describes an image that has the data of a snapshot of another image.
type Saved struct {
	// ImageID and Snapshot identify the source.
	ImageID  string `json:"imageID"`
	Snapshot uint64 `json:"snapshot"`
	// Complete is the newest complete snapshot of the source at that time.
	Complete uint64 `json:"complete"`
	// Size is the size to restore, in bytes.
	Size int64 `json:"size"`
}

// Save replaces the image target by a clone of a snapshot, or by a copy if Ceph can't clone it. It fails instead of
// filling the pool with a copy.
func (p Pool) Save(ctx context.Context, image, target string, what Saved) error {
	return p.call(ctx, nil, "save", image, target, what)
}

// Saved returns what Save has stored in the image target. It returns nil if Save hasn't finished, and after Restore.
func (p Pool) Saved(ctx context.Context, target string) (saved *Saved, err error) {
	return saved, p.call(ctx, &saved, "saved", target)
}

// ReplaceSnapshots replaces the mirror snapshots of a primary image by a new one. A peer that has an older version of
// the image then reports a split-brain, instead of building on that version.
func (p Pool) ReplaceSnapshots(ctx context.Context, image string) error {
	return p.call(ctx, nil, "replace_snapshots", image)
}

// Restore gives a primary image the data that Save has stored in source, and then does what ReplaceSnapshots does.
// It can be repeated after an interruption, and fails once it has finished.
func (p Pool) Restore(ctx context.Context, image, source string) error {
	return p.call(ctx, nil, "restore", image, source)
}

// Remove deletes an image, if it exists.
func (p Pool) Remove(ctx context.Context, image string) error {
	return p.call(ctx, nil, "remove_image", image)
}

// Hide makes an image unavailable under its name, and available under the alias instead. Unlike a rename, this works
// for an image that isn't primary. It doesn't affect clients that have the image open, or that open it by its ID.
func (p Pool) Hide(ctx context.Context, image, alias string) error {
	return p.call(ctx, nil, "hide", image, alias)
}

// Reveal undoes Hide, if the image is hidden.
func (p Pool) Reveal(ctx context.Context, image, alias string) error {
	return p.call(ctx, nil, "reveal", image, alias)
}

// PromoteByForce promotes an image, given the ID of its newest mirror snapshot and whether that is complete. It gives
// up if rbd-mirror begins or finishes a copy, because Ceph would then roll back to data that the caller hasn't saved.
func (p Pool) PromoteByForce(ctx context.Context, image string, newest uint64, isComplete bool) error {
	return p.call(ctx, nil, "promote_by_force", image, newest, isComplete)
}

// EndPromotion removes the feature non-primary from a primary image. A promotion that is killed just before its end
// leaves that feature, and clients then can't write.
func (p Pool) EndPromotion(ctx context.Context, image string) error {
	return p.call(ctx, nil, "end_promotion", image)
}
