package connect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var errPrerequisites = errors.New("the clusters aren't ready for mirroring, so nothing was changed. Make the " +
	"changes above, and then run this command again. If Helm or a GitOps tool manages a pool or file system, change " +
	"it there instead, so that the change isn't reverted")

// checkPrerequisites prints everything that the two clusters lack for mirroring, so that the user can fix it in one
// go. It returns an error if it has printed anything.
func (o connectOptions) checkPrerequisites(ctx context.Context, w io.Writer, sites [2]site) error {
	var missing [2][]string
	for _, kind := range []Kind{Pool, Filesystem} {
		ofKind, err := o.missingFor(ctx, kind, sites)
		if err != nil {
			return err
		}
		for i := range sites {
			missing[i] = append(missing[i], ofKind[i]...)
		}
	}
	if len(missing[0])+len(missing[1]) == 0 {
		return nil
	}
	for i, s := range sites {
		for _, text := range missing[i] {
			output.PrintText(output.About(w, s.flags), "", text)
		}
		// On its own, a missing toolbox is no reason to stop here, because --dry-run can work without one.
		if s.lacksToolbox(ctx) {
			output.PrintText(w, "", fmt.Sprintf("Rook's toolbox isn't running in %s. Create it from Rook's "+
				"deploy/examples/toolbox.yaml, or set toolbox.enabled in the rook-ceph-cluster chart.", s.Name))
		}
	}
	return output.Unhealthy(errPrerequisites)
}

// missingFor returns a message for each thing that a site lacks to mirror the selected pools or file systems.
func (o connectOptions) missingFor(ctx context.Context, kind Kind, sites [2]site) (missing [2][]string, err error) {
	names := o.pools
	if kind == Filesystem {
		names = o.filesystems
	}
	if len(names) == 0 {
		return missing, nil
	}
	var lacksDaemon [2]bool
	for i, s := range sites {
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			m := Mirror{Kind: kind, Name: name}
			object, err := s.mirrorable(ctx, m)
			if err != nil {
				return missing, err
			}
			// Rook refuses a pool that enables mirroring without a mode.
			mode, _, _ := unstructured.NestedString(object.Object, "spec", "mirroring", "mode")
			lacksMode := kind == Pool && mode == ""
			if !enablesMirroring(object) || lacksMode {
				missing[i] = append(missing[i], s.adviseMirroring(m))
			}
		}
		if lacksDaemon[i], err = s.lacksDaemon(ctx, kind); err != nil {
			return missing, err
		}
	}
	// A mirror that already works can be one-way without --from. NewLink then reports a missing daemon.
	isNew := len(missing[0])+len(missing[1]) > 0 || lacksDaemon == [2]bool{true, true}
	for i, s := range sites {
		// rbd-mirror pulls from the source, and cephfs-mirror pushes to the target.
		needsDaemon := isNew && s.Name != o.from
		if kind == Filesystem {
			needsDaemon = s.Name == o.from
		}
		if needsDaemon && lacksDaemon[i] {
			missing[i] = append(missing[i], s.adviseDaemon(kind))
		}
	}
	return missing, nil
}

// adviseMirroring returns the message for a pool or file system without mirroring. Its patch keeps all other fields.
// In the mode image, Ceph doesn't mirror an image until somebody asks for it.
func (s Site) adviseMirroring(m Mirror) string {
	if m.Kind == Filesystem {
		return advice.MirrorFilesystem(s.Namespace, m.Name).After(fmt.Sprintf("Mirroring isn't enabled for %s in %s. "+
			"Enabling it turns on Ceph's mirroring module, which can restart the mgr", m, s.Name))
	}
	return advice.MirrorPool(s.Namespace, m.Name).After(fmt.Sprintf("Mirroring isn't set up for %s in %s. Enable "+
		"it in image mode, which doesn't copy a volume until you protect it", m, s.Name))
}

func (s Site) adviseDaemon(kind Kind) string {
	create := advice.CreateRBDMirror
	if kind == Filesystem {
		create = advice.CreateFilesystemMirror
	}
	return create(s.Namespace).After(fmt.Sprintf("There is no %s in %s. Create one to start the %s daemon",
		kinds[kind].daemonKind, s.Name, kinds[kind].daemon))
}

// noDaemonError is about a cluster that needs a mirror daemon, and has no object from which Rook would start one.
type noDaemonError struct {
	site Site
	kind Kind
}

func (e noDaemonError) Error() string { return e.site.adviseDaemon(e.kind) }

// lacksDaemon returns whether the site is known to have neither a mirror daemon nor the object that creates one.
func (s Site) lacksDaemon(ctx context.Context, kind Kind) (bool, error) {
	pods, err := s.daemonPods(ctx, kind)
	if err != nil {
		return false, err
	}
	if len(pods) > 0 {
		return false, nil
	}
	objects := &unstructured.UnstructuredList{}
	objects.SetGroupVersionKind(schema.GroupVersionKind{
		Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: kinds[kind].daemonKind + "List",
	})
	err = s.Client.List(ctx, objects, client.InNamespace(s.Namespace))
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("list the %ss in %s: %w", kinds[kind].daemonKind, s.Name, err)
	}
	return len(objects.Items) == 0, nil
}

// lacksToolbox returns whether the site is known to have no pod of the toolbox.
func (s Site) lacksToolbox(ctx context.Context) bool {
	pods := &corev1.PodList{}
	err := s.Client.List(ctx, pods, client.InNamespace(s.Namespace), client.MatchingLabels{rook.AppLabel: toolbox.App})
	return err == nil && len(pods.Items) == 0
}
