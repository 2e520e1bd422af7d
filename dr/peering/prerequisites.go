package peering

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MissingPrerequisites returns, for each of the two sites, a message for everything that the site lacks to mirror the
// pools. Each message contains the command that adds what is missing. from is the name of the only site that sends
// data, or empty for a two-way mirror.
func MissingPrerequisites(
	ctx context.Context, sites [2]Site, pools []string, from string,
) (missing [2][]string, err error) {
	var lacksDaemon [2]bool
	for i, s := range sites {
		for _, name := range slices.Compact(slices.Sorted(slices.Values(pools))) {
			pool := Resource{Kind: PoolKind, Name: name}
			object, err := s.mirrorablePool(ctx, pool)
			if err != nil {
				return missing, err
			}
			// Rook refuses a pool that enables mirroring without a mode.
			mode, _, _ := unstructured.NestedString(object.Object, "spec", "mirroring", "mode")
			if !enablesMirroring(object) || mode == "" {
				missing[i] = append(missing[i], s.adviseMirroring(pool))
			}
		}
		if lacksDaemon[i], err = s.lacksDaemon(ctx); err != nil {
			return missing, err
		}
	}
	// A mirror that already works can be one-way without --from. NewLink then reports a missing daemon.
	isNew := len(missing[0])+len(missing[1]) > 0 || lacksDaemon == [2]bool{true, true}
	for i, s := range sites {
		// rbd-mirror pulls the data, so the source of a one-way mirror doesn't need it.
		needsDaemon := isNew && s.Name != from
		if needsDaemon && lacksDaemon[i] {
			missing[i] = append(missing[i], s.adviseDaemon())
		}
	}
	return missing, nil
}

// adviseMirroring returns the message for a pool without mirroring. Its patch keeps all other fields.
// In the mode image, Ceph doesn't mirror an image until somebody asks for it.
func (s Site) adviseMirroring(pool Resource) string {
	return advice.MirrorPool(s.Namespace, pool.Name).After(fmt.Sprintf("Mirroring isn't set up for %s in %s. Enable "+
		"it in image mode, which doesn't copy a volume until you protect it", pool, s.Name))
}

func (s Site) adviseDaemon() string {
	return advice.CreateRBDMirror(s.Namespace).After(fmt.Sprintf("There is no %s in %s. Create one to start the "+
		"rbd-mirror daemon", rbdMirrorKind, s.Name))
}

// NoDaemonError is about a cluster that needs a mirror daemon, and has no object from which Rook would start one.
type NoDaemonError struct{ Site Site }

func (e NoDaemonError) Error() string { return e.Site.adviseDaemon() }

// lacksDaemon returns whether the site is known to have neither a mirror daemon nor the object that creates one.
func (s Site) lacksDaemon(ctx context.Context) (bool, error) {
	pods, err := s.rbdMirror().Pods(ctx)
	if err != nil {
		return false, err
	}
	if len(pods) > 0 {
		return false, nil
	}
	objects, err := s.cephRBDMirrors(ctx)
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return len(objects) == 0, nil
}

// LacksToolbox returns whether the site is known to have no pod of the toolbox.
func (s Site) LacksToolbox(ctx context.Context) bool {
	pods := &corev1.PodList{}
	err := s.Client.List(ctx, pods, client.InNamespace(s.Namespace), client.MatchingLabels{rook.AppLabel: toolbox.App})
	return err == nil && len(pods.Items) == 0
}
