package view

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// OperatorNamespace returns the namespace of Rook's operator according to the labels on the mon Services. It returns ""
// if no Service has the label, or if the Services disagree.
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

// IsOperator reports whether Rook's operator runs under the ServiceAccount. It only looks at Deployments in the
// ServiceAccount's own namespace, so that users of another namespace, such as the CephCluster's, can't influence the
// result.
func (v *View) IsOperator(ctx context.Context, account types.NamespacedName) (isOperator bool, err error) {
	switch {
	case account.Namespace == "":
		return false, nil
	case account.Name == rook.OperatorAccount:
		return true, nil
	}
	// Any client that can reach the webhook can trigger this list for any namespace. Running one list at a time limits
	// how much memory such requests can use.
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

// Operator reports whether Rook's operator exists in the namespace and whether it is running. Callers pass an empty
// namespace if they don't know where the operator is, and then get the zero value.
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
	// operatorPage and maxOperatorPages limit the size and the number of the responses in one search for the operator.
	// The page is smaller than kube.PageSize, because any client that can reach the webhook can start a search.
	operatorPage     = 5
	maxOperatorPages = 200
)

// notDaemon is a label selector that excludes the Deployments of Ceph daemons, of which there can be thousands.
const notDaemon = "!" + rook.DaemonTypeLabel

// visitOperators calls visit for each Deployment of Rook's operator in the namespace, until visit returns true. It
// reads from the API server in small pages, because the Deployments can belong to anyone and can be arbitrarily large.
func visitOperators(
	ctx context.Context, from client.Reader, namespace string, visit func(*appsv1.Deployment) bool,
) error {
	next := ""
	for range maxOperatorPages {
		// Don't set ResourceVersion to "0" here, because the API server would then ignore the limit.
		page := &appsv1.DeploymentList{}
		err := from.List(ctx, page, &client.ListOptions{
			Namespace: namespace, Limit: operatorPage, Continue: next,
			Raw: &metav1.ListOptions{LabelSelector: notDaemon},
		})
		if err != nil {
			return kube.Failed(err, "list the Deployments of Rook's operator in namespace %s", namespace)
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
