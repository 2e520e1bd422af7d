// Package mapping has the rules for the settings with which a node has to map a mirrored volume. Nothing in it sends a
// request.
//
//	notrim          rbd-mirror doesn't transfer a deallocated range, so the copy would keep its old data there.
//	exclusive-lock  Without it, a write that an outage of its node has delayed may never reach the copy.
//	noshare         That outage makes Ceph blocklist the client, which all volumes of the node would otherwise share.
//
// The options are stored in the image, because those of a PersistentVolume can't be changed.
package mapping

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Page is the address of the documentation of these settings.
const Page = advice.Docs + "use/storage-class.md"

// ErrUnverified refuses a volume whose old mappings are gone, but can have left damage.
var ErrUnverified = obstacle.Refuse("its copy hasn't been verified since it got the settings that mirroring needs. " +
	"The volume agent does that after the next snapshot")

// safeOptions are the map options that a mirrored volume needs, each with the one that cancels it.
var safeOptions = []struct{ name, opposite string }{{"notrim", "trim"}, {"noshare", "share"}}

// modes are the values of ms_mode, from the weakest to the strongest.
var modes = []string{legacyMode, "ms_mode=crc", DefaultMode, "ms_mode=prefer-secure", "ms_mode=secure"}

const (
	// DefaultMode uses Ceph's present protocol, and leaves the choice of encryption to the daemons.
	DefaultMode = "ms_mode=prefer-crc"
	// legacyMode is for kernels that don't know any of the others.
	legacyMode = "ms_mode=legacy"
)

func split(options string) []string {
	var list []string
	for option := range strings.SplitSeq(options, ",") {
		if option = strings.TrimSpace(option); option != "" {
			list = append(list, option)
		}
	}
	return list
}

// Options returns the options of the kernel's next mapping of a volume whose image has this value, and false if the
// volume is mapped with rbd-nbd. Of two that contradict each other, the later one counts.
func Options(pv *corev1.PersistentVolume, ofImage string) ([]string, bool) {
	options, isKernel := pvc.MapOptions(pv)
	if !isKernel {
		return options, false
	}
	return append(split(ofImage), options...), true
}

// Missing returns the settings that the next mapping of the image through this PersistentVolume would lack.
func Missing(pv *corev1.PersistentVolume, i rbd.Image) (missing []string) {
	options, isKernel := Options(pv, i.MapOptions)
	slices.Reverse(options)
	for _, safe := range safeOptions {
		last := slices.IndexFunc(options, func(o string) bool { return o == safe.name || o == safe.opposite })
		if isKernel && (last < 0 || options[last] != safe.name) {
			missing = append(missing, safe.name)
		}
	}
	if !i.HasLock() {
		missing = append(missing, rbd.LockFeature)
	}
	return missing
}

// Check refuses an image whose next mapping through a PersistentVolume of the named cluster would lack a setting.
func Check(pv *corev1.PersistentVolume, i rbd.Image, cluster string) error {
	if cancelled := Missing(pv, Safe(i, "")); len(cancelled) > 0 {
		return obstacle.Refuse("the mapOptions of its PersistentVolume in %s cancel %s, which mirroring needs. Remove "+
			"trim and share from its StorageClass, and move the data to a new volume (%s)", cluster,
			strings.Join(cancelled, " and "), Page)
	}
	if missing := Missing(pv, i); len(missing) > 0 {
		return obstacle.NeedsProtect("it lacks the settings that mirroring needs (%s), so Ceph can damage its copy "+
			"without an error", strings.Join(missing, ", "))
	}
	return nil
}

// Inherited are the map options of the images that have none of their own, in the cluster of a volume and in its peer.
type Inherited struct{ Own, Peer string }

// Safe returns the image with the settings that mirroring needs. inherited is the result of Inherited.Merge.
func Safe(i rbd.Image, inherited string) rbd.Image {
	options := split(cmp.Or(i.MapOptions, inherited))
	for _, safe := range safeOptions {
		options = slices.DeleteFunc(options, func(o string) bool { return o == safe.opposite })
		if !slices.Contains(options, safe.name) {
			options = append(options, safe.name)
		}
	}
	i.MapOptions = strings.Join(options, ",")
	if !i.HasLock() {
		i.Features = append(slices.Clone(i.Features), rbd.LockFeature)
	}
	return i
}

// Check refuses an image without a value of its own if no single mode is right for both clusters.
func (in Inherited) Check(i rbd.Image) error {
	if i.MapOptions != "" || (ModeOf(in.Own) == legacyMode) == (ModeOf(in.Peer) == legacyMode) {
		return nil
	}
	return obstacle.Refuse("only one of the clusters has %s in its rbd_default_map_options, but the image's own "+
		"options would apply in both. Give both pools the same ms_mode, or choose one for the image with rbd config "+
		"image set (%s)", legacyMode, Page)
}

// Merge returns the options with which an image begins when it gets a value of its own. That value replaces what both
// clusters would give the image, so it has the stronger of their modes.
func (in Inherited) Merge() string {
	options, own, peer := split(in.Own), ModeOf(in.Own), ModeOf(in.Peer)
	// Without a mode, rbd uses the default one or the old protocol, depending on its release.
	if rank := slices.Index(modes, peer); rank > slices.Index(modes, own) && rank >= slices.Index(modes, DefaultMode) {
		options = append(slices.DeleteFunc(options, isMode), peer)
	}
	return strings.Join(options, ",")
}

// HiddenBy returns the mode that an image with this value of its own misses, or "". Rook sets a mode when a cluster
// begins to require msgr2 or encryption, which can be long after the image got its value. Any mode other than the
// default one is somebody's choice, or already prefers encryption.
func (in Inherited) HiddenBy(options string) string {
	present, wanted := ModeOf(options), ModeOf(in.Merge())
	canFollow := options != "" && (present == "" || present == DefaultMode)
	fitsBothClusters := in.Check(rbd.Image{}) == nil
	if canFollow && fitsBothClusters && slices.Index(modes, wanted) > slices.Index(modes, present) {
		return wanted
	}
	return ""
}

// Follow returns an image's own value with the mode that it has been hiding.
func (in Inherited) Follow(options string) string {
	hidden := in.HiddenBy(options)
	if hidden == "" {
		return options
	}
	return strings.Join(append(slices.DeleteFunc(split(options), isMode), hidden), ",")
}

func isMode(option string) bool { return slices.Contains(modes, option) }

// ModeOf returns the option that sets ms_mode, or "".
func ModeOf(options string) string {
	for _, option := range slices.Backward(split(options)) {
		if isMode(option) {
			return option
		}
	}
	return ""
}

// Edit is how the settings of an image have been changed. It is stored as JSON in the image's metadata.
type Edit struct {
	// Before is empty if the image had no value of its own.
	Before string `json:"before"`
	After  string `json:"after"`
	// Locked is the name of the image if it got its lock for mirroring. A clone inherits this record, but not the lock.
	Locked string `json:"locked,omitempty"`
}

// Undo returns the present value of the image without the edit. It keeps what somebody else has changed since.
func (e Edit) Undo(present string) string {
	if present == e.After {
		return e.Before
	}
	options := split(present)
	for _, safe := range safeOptions {
		if !slices.Contains(split(e.Before), safe.name) {
			options = slices.DeleteFunc(options, func(o string) bool { return o == safe.name })
		}
	}
	return strings.Join(options, ",")
}
