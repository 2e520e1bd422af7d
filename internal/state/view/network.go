package view

import (
	"cmp"
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

var isOperator = labels.Set{rook.OperatorLabel: rook.OperatorLabelValue}

// addSettings adds the settings of other objects to a CephCluster, given the Services and Deployments of at least its
// mons.
func (v *View) addSettings(
	ctx context.Context, cluster *inventory.Cluster, provider resolver.Selected, services []corev1.Service,
	deployments []appsv1.Deployment,
) error {
	err := v.addDeferral(ctx, cluster, provider, services, deployments)
	if err != nil {
		return err
	}
	s := rook.Settings{Services: services}
	if v.from.Overrides != nil {
		if s.Override, err = kube.Get(ctx, v.from.Overrides, cluster.Namespace, rook.OverrideName, "ConfigMap",
			&corev1.ConfigMap{}); err != nil {
			return err
		}
	}
	if v.from.Operators != nil {
		// Mons on the host network have no Services.
		namespace := cmp.Or(operatorNamespace(services), operatorNamespaceOfMons(deployments))
		if namespace == "" {
			namespace, err = v.findOperator(ctx, cluster.Namespace)
		}
		if err == nil {
			s.Operator, err = operatorIn(ctx, v.from.Operators, namespace)
		}
		if err != nil {
			return err
		}
		if s.OperatorConfig, err = kube.Get(ctx, v.from.Operators, namespace, rook.OperatorConfigName, "ConfigMap",
			&corev1.ConfigMap{}); err != nil {
			return err
		}
	}
	cluster.Add(s)
	if cluster.NetworkProblem().Code == "" && !cluster.RookTooOld() {
		return nil
	}
	ranges := provider.Ranges(ctx)
	for _, d := range combine(cluster.Namespace, nil, services, deployments) {
		if d.Daemon.Type == rook.Mon && d.AdvertisesGlobalIP(ranges) {
			cluster.HasGlobalIPs = true
		}
	}
	// The records also know a mon whose Deployment is lost or stopped, and a global IP that is also a ClusterIP.
	return v.records.WithRecords(ctx, cluster.Namespace, func(records map[string]inventory.Record) {
		for _, r := range records {
			// Only the record of a mon has both.
			if r.GlobalIP.IsValid() && r.Advertised.IsValid() {
				cluster.HasGlobalIPs = true
			}
		}
	})
}

// operatorNamespaceOfMons returns the namespace of Rook's operator from the label of a mon, or "".
func operatorNamespaceOfMons(deployments []appsv1.Deployment) string {
	for i := range deployments {
		if mon, code := rook.IdentifyManaged(&deployments[i]); code == "" && mon.Type == rook.Mon {
			return deployments[i].Labels[rook.OperatorNamespaceLabel]
		}
	}
	return ""
}

// findOperator returns the namespace of the operator if no mon names it, because there is none yet.
// The result is the namespace of the CephCluster, or the only other enabled namespace with an operator. Other
// namespaces are ignored, because anyone can label a Deployment there.
func (v *View) findOperator(ctx context.Context, namespace string) (string, error) {
	own, err := operatorIn(ctx, v.from.Operators, namespace)
	if err != nil {
		return namespace, err
	}
	if own != nil {
		return namespace, nil
	}
	enabled, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return namespace, ignoreForbidden(err)
	}
	var others []string
	for _, other := range enabled {
		operator, err := operatorIn(ctx, v.from.Operators, other)
		if err != nil {
			return namespace, err
		}
		if operator != nil {
			others = append(others, other)
		}
	}
	if len(others) == 1 {
		return others[0], nil
	}
	return namespace, nil
}

// operatorIn returns the Deployment of Rook's operator in the namespace, or nil. It is called for each request, so it
// uses a cache, which only has Deployments with Rook's label. visitOperators also finds others, but reads them from the
// API server.
func operatorIn(ctx context.Context, from client.Reader, namespace string) (*appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	err := from.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels(isOperator),
		client.UnsafeDisableDeepCopy)
	if ignoreForbidden(err) != nil {
		return nil, fmt.Errorf("list the Deployments of Rook's operator in %s: %w", namespace, err)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	return &list.Items[0], nil
}

// ignoreForbidden returns nil if the user lacks rights. A person who runs a command can have rights in one namespace
// only.
func ignoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}
