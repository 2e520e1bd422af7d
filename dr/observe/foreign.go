package observe

import (
	"context"
	"errors"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// generatedClusterID matches an fsid, and the hash that Rook uses as the clusterID of a RADOS namespace.
var generatedClusterID = regexp.MustCompile(`^[0-9a-f-]{32,36}$`)

// IsForeign returns whether an error from the toolbox only means that the volume is in a Ceph cluster that has nothing
// to do with mirroring, such as an external one. Such a cluster has no toolbox, no mirror daemon and no protected
// volume.
func IsForeign(ctx context.Context, s *volume.Side, err error) bool {
	// A user with few permissions may not even look for a toolbox in a namespace that doesn't exist.
	isNoNamespace := apierrors.IsForbidden(err) && generatedClusterID.MatchString(s.RookNamespace)
	if !errors.Is(err, toolbox.ErrMissing) && !isNoNamespace {
		return false
	}
	isForeign, _ := Once(s, "is foreign", func() (bool, error) {
		for _, other := range s.Cluster.MarkedSides() {
			if other.RookNamespace == s.RookNamespace {
				return false, nil
			}
		}
		hasDaemon, err := s.RbdMirror().Exists(ctx)
		lacksDaemon := err == nil && !hasDaemon
		return isNoNamespace || lacksDaemon, nil
	})
	return isForeign
}

// foreignError says why a volume for which IsForeign is true can't be protected. err is the error from the toolbox.
func foreignError(ctx context.Context, s *volume.Side, err error) error {
	isNamespace, _ := Once(s, "is a namespace", func() (bool, error) {
		err := s.Cluster.Client.Get(ctx, client.ObjectKey{Name: s.RookNamespace}, &corev1.Namespace{})
		return !apierrors.IsNotFound(err), nil
	})
	if isNamespace && !generatedClusterID.MatchString(s.RookNamespace) {
		return obstacle.RefusedError{Err: err}
	}
	return obstacle.Refuse("its clusterID %s isn't a namespace of Rook in %s. These commands can't protect a volume "+
		"whose Ceph runs elsewhere, or that is in a RADOS namespace: see %s",
		s.RookNamespace, s.Cluster.Name, volume.UnsupportedPage)
}
