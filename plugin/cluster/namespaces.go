package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// RequireNamespace returns an error if the namespace does not exist. It ignores other errors, such as a missing
// permission.
func RequireNamespace(ctx context.Context, c client.Reader, name string) error {
	if err := c.Get(ctx, client.ObjectKey{Name: name}, &corev1.Namespace{}); apierrors.IsNotFound(err) {
		return fmt.Errorf("namespace %q not found", name)
	}
	return nil
}

// OrAllNamespaces returns a connection for all namespaces if the user has named none, and that of the context has no
// CephCluster.
func (c Connection) OrAllNamespaces(ctx context.Context) Connection {
	if !c.IsDefault {
		return c
	}
	found, err := c.View.ClusterNamespaces(ctx)
	// The rights of the user can be limited to the namespace of the context.
	if !apierrors.IsForbidden(err) && !slices.Contains(found, c.Namespace) {
		c.Namespace = ""
	}
	return c
}

// Namespaces returns the namespace that the user selected. If it is empty, it returns the result of all.
func Namespaces(ctx context.Context, selected string, all func(context.Context) ([]string, error)) ([]string, error) {
	if selected != "" {
		return []string{selected}, nil
	}
	return all(ctx)
}

// readNamespace returns the state of a namespace for `status` and `plan`.
func (c Connection) readNamespace(ctx context.Context, namespace string) (method.Input, error) {
	input, err := migration.ReadInput(ctx, c.View, namespace, manager.MigrationSettings(c.Settings), time.Now())
	if apierrors.IsForbidden(err) && input.Cluster != nil {
		// The user may not list pods or nodes. The leader's report then says how far a move has come.
		err = nil
	}
	if c := input.Cluster; c != nil {
		// The settings of the manager contain this too, but the user may not be allowed to read them.
		c.Provider.AllowsIPv6 = c.Provider.AllowsIPv6 ||
			slices.ContainsFunc(input.Daemons, func(d inventory.Daemon) bool { return d.Export.GlobalIP.Is6() })
	}
	return input, err
}

// ReadCephCluster reads a namespace that has a CephCluster.
func (c Connection) ReadCephCluster(ctx context.Context, namespace string) (method.Input, error) {
	input, err := c.readNamespace(ctx, namespace)
	if err != nil {
		return method.Input{}, err
	}
	if input.Cluster == nil {
		if err := RequireNamespace(ctx, c, namespace); err != nil {
			return method.Input{}, err
		}
		return method.Input{}, fmt.Errorf("no CephCluster was found in namespace %s: select another one with -n",
			namespace)
	}
	if input.MoveSupport, err = c.View.MoveSupport(ctx); err != nil {
		return method.Input{}, err
	}
	return input, nil
}
