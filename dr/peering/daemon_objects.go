package peering

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// cephRBDMirrors returns the CephRBDMirrors in the site's namespace. A missing CRD isn't an error.
func (s Site) cephRBDMirrors(ctx context.Context) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
	list.SetKind(rbdMirrorKind + "List")
	if err := s.Client.List(ctx, list, client.InNamespace(s.Namespace)); err != nil && !kube.Absent(err) {
		return nil, fmt.Errorf("list the %ss in %s: %w", rbdMirrorKind, s.Name, err)
	}
	return list.Items, nil
}

// checkNoDaemonPeers returns an error if a CephRBDMirror lists tokens. Rook 1.20 still imports them in each reconcile,
// which would replace a renewed token with the old one, or bring back a peer that was disconnected.
func (s Site) checkNoDaemonPeers(ctx context.Context) error {
	daemons, err := s.cephRBDMirrors(ctx)
	if err != nil {
		return err
	}
	for _, daemon := range daemons {
		names, _, _ := unstructured.NestedStringSlice(daemon.Object, "spec", "peers", "secretNames")
		if len(names) > 0 {
			return fmt.Errorf("%s %s in %s lists %s in the deprecated field spec.peers.secretNames. Rook keeps "+
				"importing the tokens in that list, which can undo this command's changes. Move each name to "+
				"spec.mirroring.peers.secretNames of the CephBlockPool that its Secret is for, or remove the name if "+
				"the Secret is gone. Then run the command again",
				rbdMirrorKind, daemon.GetName(), s.Name, strings.Join(names, ", "))
		}
	}
	return nil
}
