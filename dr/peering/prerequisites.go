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
)

// MissingPrerequisites returns, for each of the two sites, an error for everything that the site lacks to mirror the
// pools. Each error carries the command that adds what is missing. from is the name of the only site that sends
// data, or empty for a two-way mirror.
func MissingPrerequisites(
	ctx context.Context, sites [2]Site, pools []string, from string,
) (missing [2][]advice.Error, err error) {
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
	// An existing mirror can be one-way even if from is empty, so one missing daemon isn't necessarily a problem. If it
	// turns out to be one, newLink reports it.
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

// adviseMirroring returns the error for a pool that isn't mirrored yet, with a patch that leaves its other fields
// alone. We suggest image mode, in which Ceph doesn't mirror an image until somebody enables that.
func (s Site) adviseMirroring(pool Resource) advice.Error {
	return advice.Error{
		//nolint:staticcheck // The message is printed on its own, as whole sentences.
		Err: fmt.Errorf("Mirroring isn't set up for %s in %s. Enable it in image mode, which doesn't copy a volume "+
			"until you protect it", pool, s.Name),
		Command: advice.MirrorPool(s.Namespace, pool.Name),
	}
}

func (s Site) adviseDaemon() advice.Error {
	return advice.Error{
		//nolint:staticcheck // The message is printed on its own, as whole sentences.
		Err:     fmt.Errorf("There is no %s in %s. Create one to start the rbd-mirror daemon", rbdMirrorKind, s.Name),
		Command: advice.CreateRBDMirror(s.Namespace),
	}
}

// NoDaemonError means that a site needs rbd-mirror, but doesn't have a CephRBDMirror from which Rook would start it.
type NoDaemonError struct{ Site Site }

func (e NoDaemonError) Error() string { return e.Unwrap().Error() }
func (e NoDaemonError) Unwrap() error { return e.Site.adviseDaemon() }

// lacksDaemon returns whether the site has neither an rbd-mirror pod nor a CephRBDMirror. It returns false if the user
// isn't allowed to list CephRBDMirrors.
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

// LacksToolbox returns whether the site doesn't have a pod of Rook's toolbox. It returns false if the pods can't be
// listed.
func (s Site) LacksToolbox(ctx context.Context) bool {
	pods := &corev1.PodList{}
	err := s.Client.List(ctx, pods, client.InNamespace(s.Namespace))
	return err == nil && !slices.ContainsFunc(pods.Items, toolbox.Is)
}
