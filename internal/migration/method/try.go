package method

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// TryStop sends the write that stops a mon as a dry run.
func TryStop(ctx context.Context, api client.Client, mon inventory.Daemon) error {
	return scale(ctx, client.NewDryRunClient(api), mon, 0)
}

// TryAnnotation sends the write that gives a daemon its new address as a dry run.
func TryAnnotation(ctx context.Context, api client.Client, in Input, d inventory.Daemon) error {
	asked := inventory.AddressChange{For: in.TargetOf(d).IP, At: in.Timestamp()}
	return Annotate(ctx, client.NewDryRunClient(api), d, asked)
}

// TryEviction sends the eviction of a pod as a dry run. A PodDisruptionBudget only delays it, which isn't an error.
func TryEviction(ctx context.Context, api client.Client, namespace string, pod inventory.Pod) error {
	if err := EvictPod(ctx, client.NewDryRunClient(api), namespace, pod); !apierrors.IsTooManyRequests(err) {
		return err
	}
	return nil
}
