package pvc

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	storagehelpers "k8s.io/component-helpers/storage/volume"
)

// Dependencies is what a cluster has of the other objects that a pod needs to mount a volume.
type Dependencies struct {
	MissingSecrets []corev1.SecretReference
	// LacksNode is true if no node matches the node affinity of the PersistentVolume.
	LacksNode bool
	// AreSecretsUnchecked and AreNodesUnchecked are true if they matter, but the user isn't allowed to read them.
	AreSecretsUnchecked, AreNodesUnchecked bool
}

// ReadDependencies looks for the Secrets and the nodes that the PersistentVolume needs. It reads each of them only once
// for the cluster.
func (v *Volume) ReadDependencies(ctx context.Context) (Dependencies, error) {
	var found Dependencies
	for _, kind := range secretKinds {
		ref := kind.inPV(v.PV)
		if ref == nil || !kind.isForMounting {
			continue
		}
		if isInvalid := !v.HasPV() && !isValidSecret(ref); isInvalid {
			// CheckDependencies refuses it.
			continue
		}
		switch isMissing, err := v.Cluster.lacksSecret(ctx, ref); {
		case errors.Is(err, errMayNotRead):
			found.AreSecretsUnchecked = true
		case err != nil:
			return found, err
		case isMissing:
			found.MissingSecrets = append(found.MissingSecrets, *ref)
		}
	}
	if v.PV.Spec.NodeAffinity == nil {
		return found, nil
	}

	nodes, err := Once(v.Cluster, "nodes", func() (*corev1.NodeList, error) {
		nodes := &corev1.NodeList{}
		return nodes, v.Cluster.Client.List(ctx, nodes)
	})
	if apierrors.IsForbidden(err) {
		found.AreNodesUnchecked = true
		return found, nil
	}
	if err != nil {
		return found, v.Cluster.unreadable("list the nodes", err)
	}
	fits := func(node corev1.Node) bool { return storagehelpers.CheckNodeAffinity(v.PV, node.Labels) == nil }
	found.LacksNode = !slices.ContainsFunc(nodes.Items, fits)
	return found, nil
}

// CheckDependencies returns a refusal if a pod couldn't mount the volume for lack of a Secret or a node. pool is only
// used in the messages.
func (v *Volume) CheckDependencies(found Dependencies, pool string) error {
	if err := v.checkSecrets(found.MissingSecrets, pool); err != nil {
		return err
	}
	if found.LacksNode {
		return v.UnusableError("has a nodeAffinity that no node there matches")
	}
	return nil
}
