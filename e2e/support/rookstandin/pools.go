package rookstandin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// poolInterval is the time between two reads of the CephBlockPools and their Secrets.
const poolInterval = time.Second

// blockPool has the fields of a CephBlockPool that the operator reads.
type blockPool struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Mirroring struct {
			Enabled bool   `json:"enabled"`
			Mode    string `json:"mode"`
			Peers   struct {
				SecretNames []string `json:"secretNames"`
			} `json:"peers"`
		} `json:"mirroring"`
		StatusCheck struct {
			Mirror struct {
				Interval metav1.Duration `json:"interval"`
			} `json:"mirror"`
		} `json:"statusCheck"`
	} `json:"spec"`
}

// mirroredPool is what the operator remembers about a pool.
type mirroredPool struct {
	generation int64
	// imported has the last imported token of each Secret.
	imported map[string]string
	checked  time.Time
}

// poolLoop imports the tokens of mirrored pools, and writes their mirroringStatus. The pools must exist in Ceph.
//
// It imports each token once, whereas Rook imports all of them in each reconcile of the pool. It also creates the users
// of the CephClients.
func (o *Operator) poolLoop(ctx context.Context) {
	pools := map[types.UID]*mirroredPool{}
	for o.sleep(ctx, poolInterval) == nil {
		list := shapes.ListOf(shapes.CephBlockPoolKind)
		if !o.monitoring.Load() || o.write.client.List(ctx, list, client.InNamespace(o.options.Namespace)) != nil {
			continue
		}
		if err := o.createUsers(ctx); err != nil && ctx.Err() == nil {
			o.journal.add(Continued, shapes.CephClientKind.Kind, o.options.Namespace, "%v", err)
		}
		for i := range list.Items {
			u := &list.Items[i]
			if pools[u.GetUID()] == nil {
				pools[u.GetUID()] = &mirroredPool{imported: map[string]string{}}
			}
			if err := o.reconcilePool(ctx, u, pools[u.GetUID()]); err != nil && ctx.Err() == nil {
				o.journal.add(Continued, u.GetKind(), u.GetNamespace()+"/"+u.GetName(), "%v", err)
			}
		}
	}
}

func (o *Operator) reconcilePool(ctx context.Context, u *unstructured.Unstructured, known *mirroredPool) error {
	var pool blockPool
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &pool); err != nil {
		return fmt.Errorf("failed to read the pool: %w", err)
	}
	if !pool.Spec.Mirroring.Enabled {
		return nil
	}
	commands, access := o.options.Mirroring, o.memory.access()
	if known.generation == 0 {
		if err := commands.EnableMirroring(ctx, access, pool.Name, pool.Spec.Mirroring.Mode); err != nil {
			return fmt.Errorf("failed to enable mirroring: %w", err)
		}
	}
	if err := o.importTokens(ctx, pool, known); err != nil {
		return err
	}
	if known.generation != pool.Generation {
		ready := map[string]any{"phase": "Ready", "observedGeneration": pool.Generation}
		if err := o.patchStatus(ctx, u, ready); err != nil {
			return err
		}
		known.generation = pool.Generation
	}
	if o.now().Sub(known.checked) < cmp.Or(pool.Spec.StatusCheck.Mirror.Interval.Duration, time.Minute) {
		return nil
	}
	known.checked = o.now()
	status := map[string]any{"summary": nil, "lastChecked": nil, "details": nil}
	if summary, err := commands.MirrorSummary(ctx, access, pool.Name); err != nil {
		status["details"] = err.Error()
	} else {
		status["summary"] = summary
		status["lastChecked"] = o.now().UTC().Format(time.RFC3339)
	}
	return o.patchStatus(ctx, u, map[string]any{"mirroringStatus": status})
}

func (o *Operator) importTokens(ctx context.Context, pool blockPool, known *mirroredPool) error {
	for _, name := range pool.Spec.Mirroring.Peers.SecretNames {
		secret := &corev1.Secret{}
		if err := o.write.get(ctx, pool.Namespace, name, secret); err != nil {
			return err
		}
		token := string(secret.Data["token"])
		if known.imported[name] == token {
			continue
		}
		direction := string(secret.Data["direction"])
		if err := o.options.Mirroring.ImportToken(ctx, o.memory.access(), pool.Name, token, direction); err != nil {
			return fmt.Errorf("failed to import bootstrap peer token: %w", err)
		}
		known.imported[name] = token
	}
	return nil
}

func (o *Operator) patchStatus(ctx context.Context, u *unstructured.Unstructured, status map[string]any) error {
	patch, err := json.Marshal(map[string]any{"status": status})
	if err != nil {
		return fmt.Errorf("failed to encode the status: %w", err)
	}
	if err := o.write.client.Status().Patch(ctx, u, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("failed to update the status: %w", err)
	}
	return nil
}

// peerKey returns the key in the token for peers. It is empty unless pools can be mirrored.
func (o *Operator) peerKey(ctx context.Context) (string, error) {
	if o.options.Mirroring == nil {
		return "", nil
	}
	return o.commands.CreateKey(ctx, o.memory.access(), "client.rbd-mirror-peer",
		"mon", "profile rbd-mirror-peer", "osd", "profile rbd")
}
