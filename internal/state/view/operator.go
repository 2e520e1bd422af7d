package view

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// OperatorNamespace returns the namespace of Rook's operator from the labels of the mon Services. It returns "" if
// there are none, or if they differ.
func (v *View) OperatorNamespace(ctx context.Context, namespace string) (string, error) {
	services, err := daemonServices(ctx, v.from.Cached, client.InNamespace(namespace), resolver.OnlyMons)
	return operatorNamespace(services), err
}

func operatorNamespace(services []corev1.Service) (known string) {
	for i := range services {
		if name := services[i].Labels[rook.OperatorNamespaceLabel]; name != "" && name != known &&
			rook.MonPort(&services[i]) != 0 {
			if known != "" {
				return ""
			}
			known = name
		}
	}
	return known
}

// IsOperator returns whether Rook's operator runs under the ServiceAccount. Only Deployments in the namespace of the
// account count, so that users of another namespace, such as that of the CephCluster, cannot change the result.
func (v *View) IsOperator(ctx context.Context, account types.NamespacedName) (isOperator bool, err error) {
	switch {
	case account.Namespace == "":
		return false, nil
	case account.Name == rook.OperatorAccount:
		return true, nil
	}
	// Any client in the network can ask for any namespace. One list at a time limits the memory that this takes.
	if err := v.listingOperators.Acquire(ctx, 1); err != nil {
		return false, fmt.Errorf("wait for another list of the Deployments of Rook's operator: %w", err)
	}
	defer v.listingOperators.Release(1)
	err = visitOperators(ctx, v.from.Live, account.Namespace, func(d *appsv1.Deployment) bool {
		isOperator = rook.AccountOf(d) == account
		return isOperator
	})
	return isOperator, err
}

// Operator returns the state of Rook's operator in the namespace. It is zero if the namespace is empty, which means
// that it is unknown.
func (v *View) Operator(ctx context.Context, namespace string) (operator rook.Operator, err error) {
	if namespace == "" {
		return operator, nil
	}
	err = visitOperators(ctx, v.from.Live, namespace, func(d *appsv1.Deployment) bool {
		operator.Known = true
		operator.Running = d.Status.ReadyReplicas > 0
		return operator.Running
	})
	return operator, err
}

const (
	// operatorPage is smaller than pageSize, because any client in the network can start a search. maxOperatorPages
	// limits the responses.
	operatorPage     = 5
	maxOperatorPages = 200
)

// notDaemon omits the mons and OSDs, of which there can be thousands.
const notDaemon = "!" + rook.DaemonTypeLabel

// visitOperators calls visit with each Deployment of Rook's operator in the namespace, until it returns true. It reads
// a few Deployments at a time from the API server, because they can belong to any user.
func visitOperators(
	ctx context.Context, from client.Reader, namespace string, visit func(*appsv1.Deployment) bool,
) error {
	next := ""
	for range maxOperatorPages {
		// Without a ResourceVersion. With "0", the API server ignores the limit.
		page := &appsv1.DeploymentList{}
		err := from.List(ctx, page, &client.ListOptions{
			Namespace: namespace, Limit: operatorPage, Continue: next,
			Raw: &metav1.ListOptions{LabelSelector: notDaemon},
		})
		if err != nil {
			return fmt.Errorf("list the Deployments of Rook's operator in namespace %s: %w", namespace, err)
		}
		for i := range page.Items {
			if rook.RunsOperator(&page.Items[i]) && visit(&page.Items[i]) {
				return nil
			}
		}
		if next = page.Continue; next == "" {
			return nil
		}
	}
	return fmt.Errorf("namespace %s has too many Deployments to find that of Rook's operator: more than %d",
		namespace, operatorPage*maxOperatorPages)
}
