// Package rbd is the Ceph side of a mirrored volume: it inspects and changes RBD pools and images, and interprets their
// mirroring state. It doesn't use the Kubernetes API, and leaves it to its callers to decide which operations to run
// and in which order.
//
// The methods of Pool call a Python script, which runs in Rook's toolbox or in the volume agent, and uses the bindings
// that come with every Ceph container image. The script consists of the modules in the ops directory, and
// ops/operations.py lists its operations. Their docstrings say what each operation writes, and what is left if it is
// killed. A Session keeps the script running between requests. Image describes the state of one image, and Image.Phase
// summarizes it.
//
// An operation that fails in Ceph returns an Error. This package doesn't return the errors of package obstacle: the
// caller decides whether a failure is a reason to refuse or to wait.
package rbd

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"time"
)

// Pool is an RBD pool in one Ceph cluster. If the pool doesn't exist, its methods return an Error with the number
// NotFound, unless their comments say otherwise.
type Pool struct {
	Name string
	Call Caller
}

// do runs an operation of the script that has no result.
func (p Pool) do(ctx context.Context, operation string, args ...any) error {
	_, err := p.Call(ctx, Request{Operation: operation, Pool: p.Name, Args: args})
	return err
}

// ask runs an operation of the script and returns its result.
func ask[T any](ctx context.Context, p Pool, operation string, args ...any) (T, error) {
	var result T
	text, err := p.Call(ctx, Request{Operation: operation, Pool: p.Name, Args: args})
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal(text, &result); err != nil {
		return result, fmt.Errorf("decode the result of %s: %w", operation, err)
	}
	return result, nil
}

// query runs the rbd program with --format=json and returns its output. That starts a process, so it is meant for
// questions about the whole pool or cluster.
func query[T any](ctx context.Context, p Pool, args ...any) (T, error) {
	var result T
	out, err := ask[string](ctx, p, "command", append(args, "--format=json")...)
	if err != nil {
		return result, err
	}
	if err := json.Unmarshal([]byte(out), &result); err != nil {
		return result, fmt.Errorf("decode the output of rbd %v: %w", args, err)
	}
	return result, nil
}

// ID returns the numeric ID of the pool. Pools with the same name can have different IDs in different clusters.
func (p Pool) ID(ctx context.Context) (int64, error) {
	return ask[int64](ctx, p, "pool_id")
}

// DataPoolFor predicts which data pool rbd-mirror will choose for the copy of an image. original is the name of the
// image's data pool in the other cluster. The result is empty if the copy won't have a separate data pool, and so will
// keep its data in this pool.
func (p Pool) DataPoolFor(ctx context.Context, original string) (string, error) {
	return ask[string](ctx, p, "data_pool_for", original)
}

// Describe returns the image that a client gets when it opens this name. It returns the zero Image if the image or the
// pool doesn't exist.
func (p Pool) Describe(ctx context.Context, name string) (Image, error) {
	i, err := ask[Image](ctx, p, "describe", name)
	if HasNumber(err, NotFound) {
		return Image{}, nil
	}
	if err != nil {
		return Image{}, err
	}
	return i, nil
}

// Find is like Describe, but also finds an image that a forced failover has hidden. It then sets Image.IsHidden.
func (p Pool) Find(ctx context.Context, name string) (Image, error) {
	i, err := p.Describe(ctx, name)
	if err != nil || i.Exists() {
		return i, err
	}
	hidden, err := p.Describe(ctx, HiddenName(name))
	if !hidden.IsMirrored() {
		return Image{}, err
	}
	hidden.IsHidden = true
	return hidden, nil
}

// Report returns the mirror status of an image. Unlike Describe, it also does so for a primary image.
func (p Pool) Report(ctx context.Context, image string) (Report, error) {
	return ask[Report](ctx, p, "report", image)
}

// Descendants returns POOL/NAME for each image outside of the trash that depends on a snapshot of the image.
func (p Pool) Descendants(ctx context.Context, image string) ([]string, error) {
	return ask[[]string](ctx, p, "descendants", image)
}

// Client is a Ceph client that watches an image, because it has the image open for writing or follows its changes.
type Client struct {
	// Name has the form client.NUMBER.
	Name    string `json:"name"`
	Address string `json:"address"`
	// Watch identifies the watch. It changes when the client opens the image again.
	Watch uint64 `json:"watch"`
	// IsMirror is true for the mirror daemons of all clusters.
	IsMirror bool `json:"isMirror"`
}

// Clients returns the clients of an image, except for the script itself.
func (p Pool) Clients(ctx context.Context, image string) ([]Client, error) {
	return ask[[]Client](ctx, p, "clients", image)
}

// Mirror does what `rbd mirror image ACTION` does. The action is enable, disable, snapshot, demote, promote or resync,
// and enable selects snapshot mirroring.
//
// snapshot and demote first wait as AwaitSchedule does. If a client has the image open after such a wait, demote
// fails with Busy.
func (p Pool) Mirror(ctx context.Context, action, image string) error {
	return p.do(ctx, "mirror", action, image)
}

// Omap reads keys from the omap, which is the key-value store of a RADOS object. The result omits the keys that don't
// exist, and is empty if the object doesn't exist.
func (p Pool) Omap(ctx context.Context, object string, keys ...string) (map[string]string, error) {
	return ask[map[string]string](ctx, p, "omap", object, keys)
}

// WholeOmap returns all keys and values in the omap of a RADOS object, or an empty map if the object doesn't exist. It
// fails with TooLarge if the keys and values exceed 32 MiB.
func (p Pool) WholeOmap(ctx context.Context, object string) (map[string]string, error) {
	return ask[map[string]string](ctx, p, "whole_omap", object)
}

// OmapPart is a part of an omap, of a few MiB at most.
type OmapPart struct {
	Entries map[string]string `json:"entries"`
	// Last is the key after which the next part begins. It is empty in the last part.
	Last string `json:"last,omitempty"`
}

// OmapPart returns the next entries after a key, among those whose keys continue one of the prefixes.
func (p Pool) OmapPart(ctx context.Context, object string, prefixes []string, after string) (OmapPart, error) {
	return ask[OmapPart](ctx, p, "omap_part", object, prefixes, after)
}

// SetOmap sets keys in the omap of a RADOS object in one atomic write. An empty value removes its key.
func (p Pool) SetOmap(ctx context.Context, object string, values map[string]string) error {
	return p.do(ctx, "set_omap", object, values)
}

// RemoveObject deletes a RADOS object, if it exists.
func (p Pool) RemoveObject(ctx context.Context, object string) error {
	return p.do(ctx, "remove_object", object)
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
func (p Pool) MirroredImages(ctx context.Context) ([]MirroredImage, error) {
	return ask[[]MirroredImage](ctx, p, "images")
}

// Metadata returns the values of these keys in the metadata of an image. A missing key has an empty value. Ceph mirrors
// the metadata with each snapshot.
func (p Pool) Metadata(ctx context.Context, image MirroredImage, keys ...string) (map[string]string, error) {
	return ask[map[string]string](ctx, p, "metadata", image.Namespace, image.Name, keys)
}

// SetMetadata sets a key in the metadata of an image. An empty value removes the key.
func (p Pool) SetMetadata(ctx context.Context, image, key, value string) error {
	return p.do(ctx, "set_metadata", image, key, value)
}

// DeleteDelayOption is the Ceph option that says how many seconds rbd-mirror keeps a copy in the trash before deleting
// it.
const DeleteDelayOption = "rbd_mirroring_delete_delay"

// DeleteDelay is the value of DeleteDelayOption.
type DeleteDelay struct {
	Seconds int64 `json:"seconds"`
	// IsSet is false if nobody has set the option, so that Ceph's default of 0 applies.
	IsSet bool `json:"isSet"`
}

// Duration converts the delay to a time.Duration.
func (d DeleteDelay) Duration() time.Duration { return time.Duration(d.Seconds) * time.Second }

// DeleteDelay returns the delay that applies to an image, or to the pool if the name is empty. It looks at the image,
// the pool and the configuration database of the mons. It can't see a value in the daemon's own ceph.conf.
func (p Pool) DeleteDelay(ctx context.Context, image string) (DeleteDelay, error) {
	return ask[DeleteDelay](ctx, p, "delete_delay", image)
}

// SetDeleteDelay sets the delay for all images of the pool.
func (p Pool) SetDeleteDelay(ctx context.Context, delay time.Duration) error {
	seconds := strconv.Itoa(int(delay.Seconds()))
	return p.do(ctx, "command", "config", "pool", "set", p.Name, DeleteDelayOption, seconds)
}

// Space compares the size of an image with the free space in its pool. Sizes are in bytes, before replication.
type Space struct {
	// Used is the allocated size of an image, without its snapshots.
	Used int64 `json:"used"`
	// DataPool is the pool that holds the image's data, and Available is how much more it can store before it is full
	// or reaches its quota. It comes from the statistics of the OSDs, which are some seconds old.
	DataPool  string `json:"dataPool"`
	Available int64  `json:"available"`
	// Capacity is how much the pool can store altogether, under the limit that decides Available.
	Capacity int64 `json:"capacity"`
}

// Space returns the size of an image and the free space in the pool that has its data.
func (p Pool) Space(ctx context.Context, image string) (Space, error) {
	return ask[Space](ctx, p, "space", image)
}

// ExactSpace is like Space, but only counts the part of each object that has been written, whereas Space counts whole
// objects. It has to ask for every object, even if the image has the fast-diff feature.
func (p Pool) ExactSpace(ctx context.Context, image string) (Space, error) {
	return ask[Space](ctx, p, "space", image, true)
}

// FreeSpace is like Space, but doesn't set Used, which takes a long time to compute for a large image.
func (p Pool) FreeSpace(ctx context.Context, image string) (Space, error) {
	return ask[Space](ctx, p, "free_space", image)
}

// FreeSpaceIn returns the free space in the named pool. Use it instead of FreeSpace for an image that doesn't exist
// yet.
func (p Pool) FreeSpaceIn(ctx context.Context, dataPool string) (Space, error) {
	return ask[Space](ctx, p, "pool_space", dataPool)
}

// FirstCloningRelease is the first major release of Ceph that can clone a mirror snapshot. It was tested with 20.
const FirstCloningRelease = 19

// Clone creates a writable clone of the snapshot with this ID, replacing any image named target. The clone doesn't
// inherit the image's metadata, apart from options of librbd. The error has the number Unsupported if Ceph can't clone
// the snapshot, and NotFound if rbd-mirror has removed it.
func (p Pool) Clone(ctx context.Context, image string, snapshot uint64, target string) error {
	return p.do(ctx, "clone", image, snapshot, target)
}

// Grow enlarges an image to a size in bytes. It doesn't change an image that is already at least that large.
func (p Pool) Grow(ctx context.Context, image string, size int64) error {
	return p.do(ctx, "grow", image, size)
}

// Flatten copies the data that a clone shares with its parent into the clone. Clients can keep using the image, and it
// can be repeated after an interruption.
func (p Pool) Flatten(ctx context.Context, image string) error {
	return p.do(ctx, "flatten", image)
}

// Remove deletes an image, if it exists. It doesn't leave the image in the trash, whatever librbd's options say.
func (p Pool) Remove(ctx context.Context, image string) error {
	return p.do(ctx, "remove_image", image)
}
