package cluster

import (
	"context"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// ObjectReader returns a function for advice.Connection.Read. It reads each object once, because a thousand daemons
// can have the same advice. A user who can't read the object gets the advice for kubectl.
func (c Connection) ObjectReader(ctx context.Context) func(advice.Object) metav1.Object {
	known := map[advice.Object]metav1.Object{}
	return func(o advice.Object) metav1.Object {
		if object, isKnown := known[o]; isKnown {
			return object
		}
		object := &unstructured.Unstructured{}
		object.SetAPIVersion(o.APIVersion)
		object.SetKind(o.Kind)
		known[o] = nil
		if err := c.Get(ctx, client.ObjectKey{Namespace: o.Namespace, Name: o.Name}, object); err == nil {
			known[o] = object
		}
		return known[o]
	}
}

// AdaptAdvice makes the advice that a command prints depend on who manages the objects of this cluster.
func (c Connection) AdaptAdvice(cmd *cobra.Command) {
	to := output.ConnectionFlags(cmd)
	to.Read = c.ObjectReader(cmd.Context())
	cmd.SetOut(output.About(cmd.OutOrStdout(), to))
	cmd.SetErr(output.About(cmd.ErrOrStderr(), to))
}
