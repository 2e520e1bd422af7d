package view

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// isOperator holds the label that marks the Deployment of Rook's operator.
var isOperator = labels.Set{rook.OperatorLabel: rook.OperatorLabelValue}

// addSettings completes a CephCluster with the settings that live in other objects: the rook-config-override ConfigMap
// and the configuration of Rook's operator. If the cluster turns out to be unsupported, it also records whether the
// mons already have global IPs. services and deployments must include those of all mons.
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
		// Mons on the host network don't have Services, so their Deployments are the second place to look.
		namespace := operatorNamespace(services)
		if namespace == "" {
			namespace = operatorNamespaceOfMons(deployments)
		}
		if namespace == "" {
			namespace, err = v.findOperator(ctx, cluster.Namespace)
		}
		if err == nil {
			s.Operator, err = operatorIn(ctx, v.from.Operators, namespace)
		}
		if err != nil {
			return err
		}
		cluster.OperatorNamespace = namespace
		if s.OperatorConfig, err = kube.Get(ctx, v.from.Operators, namespace, rook.OperatorConfigName, "ConfigMap",
			&corev1.ConfigMap{}); err != nil {
			return err
		}
	}
	cluster.Add(s)
	cluster.RookSkips = append(cluster.RookSkips, s.Skips(cluster.Namespace)...)
	cluster.MonTimeout = s.OfOperator(rook.MonTimeoutSetting)
	cluster.MonInterval = s.OfOperator(rook.MonIntervalSetting)
	if cluster.NetworkProblem().Code == "" && !cluster.RookTooOld() {
		return nil
	}
	ranges := provider.Ranges(ctx)
	for _, d := range combine(cluster.Namespace, nil, services, deployments) {
		if d.Daemon.Type == rook.Mon && d.AdvertisesGlobalIP(ranges) {
			cluster.HasGlobalIPs = true
		}
	}
	// The check above misses a mon whose Deployment is lost or stopped, and a global IP that is also a ClusterIP. The
	// records cover both cases.
	return v.records.WithRecords(ctx, cluster.Namespace, func(records map[string]inventory.Record) {
		for _, r := range records {
			// Only a mon's record has both of these addresses.
			if r.GlobalIP.IsValid() && r.Advertised.IsValid() {
				cluster.HasGlobalIPs = true
			}
		}
	})
}

// operatorNamespaceOfMons returns the namespace of Rook's operator according to the label on a mon Deployment, or "" if
// there is no such Deployment.
func operatorNamespaceOfMons(deployments []appsv1.Deployment) string {
	for i := range deployments {
		if mon, code := rook.IdentifyManaged(&deployments[i]); code == "" && mon.Type == rook.Mon {
			return deployments[i].Labels[rook.OperatorNamespaceLabel]
		}
	}
	return ""
}

// findOperator searches for the namespace of Rook's operator when there is no mon yet whose labels would name it. It
// prefers the CephCluster's own namespace. If no operator runs there and exactly one other enabled namespace has one,
// it returns that namespace.
//
// Namespaces that aren't enabled are ignored, because anyone could give a Deployment the operator's label there.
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
		return namespace, kube.IgnoreForbidden(err)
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

// operatorIn returns the Deployment of Rook's operator in the namespace, or nil. It runs for every admission request,
// so it reads from a cache, which only holds Deployments with the operator's label. visitOperators also finds operators
// without that label, but has to ask the API server.
func operatorIn(ctx context.Context, from client.Reader, namespace string) (*appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	err := from.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels(isOperator),
		client.UnsafeDisableDeepCopy)
	if kube.IgnoreForbidden(err) != nil {
		return nil, kube.Failed(err, "list the Deployments of Rook's operator in %s", namespace)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	return &list.Items[0], nil
}
