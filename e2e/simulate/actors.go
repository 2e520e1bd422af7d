package main

import (
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// actor is the client that sends a write. The model of Rook does not set one.
type actor string

const (
	actorLeader  actor = "the leader"
	actorReplica actor = "admission"
	actorMCS     actor = "Submariner"
	actorMetalLB actor = "MetalLB"
	actorAdmin   actor = "an admin"
	actorGarbage actor = "the garbage collector"
	actorSetup   actor = "the setup"
	actorRook    actor = ""
)

type actorKey struct{}

func asActor(ctx context.Context, a actor) context.Context {
	return context.WithValue(ctx, actorKey{}, a)
}

func actorOf(ctx context.Context) actor {
	a, _ := ctx.Value(actorKey{}).(actor)
	return a
}

func compareNames(a, b types.NamespacedName) int {
	if c := strings.Compare(a.Namespace, b.Namespace); c != 0 {
		return c
	}
	return strings.Compare(a.Name, b.Name)
}

// describe returns the kind, namespace and name of an object, for the log.
func describe(o client.Object) string {
	return kindOf(o).Kind + " " + o.GetNamespace() + "/" + o.GetName()
}

// productWriter is the API client of the replicas. Rook sees their writes at once.
type productWriter struct {
	client.Writer
	world *world
}

func (o productWriter) write(
	ctx context.Context, object client.Object, write func(context.Context, client.Client) error,
) error {
	if actorOf(ctx) == actorRook {
		ctx = asActor(ctx, actorReplica)
	}
	if o.world.writesDown > 0 {
		o.world.faults["write failed"]++
		o.world.logf("rook-clusterset fails to write %s", describe(object))
		return apierrors.NewInternalError(errors.New("etcd is busy"))
	}
	if o.world.moves != nil {
		if err := o.world.moves.failsWrite(ctx, object); err != nil {
			return err
		}
	}
	return write(ctx, o.world.clientOf(object.GetNamespace()))
}

func (o productWriter) Create(ctx context.Context, object client.Object, opts ...client.CreateOption) error {
	// +guard=export-without-owner
	return o.write(ctx, object, func(ctx context.Context, c client.Client) error {
		return c.Create(ctx, object, opts...)
	})
}

func (o productWriter) Update(ctx context.Context, object client.Object, opts ...client.UpdateOption) error {
	return o.write(ctx, object, func(ctx context.Context, c client.Client) error {
		return c.Update(ctx, object, opts...)
	})
}

func (o productWriter) Delete(ctx context.Context, object client.Object, opts ...client.DeleteOption) error {
	return o.write(ctx, object, func(ctx context.Context, c client.Client) error {
		return c.Delete(ctx, object, opts...)
	})
}

func (o productWriter) Patch(
	ctx context.Context, object client.Object, patch client.Patch, opts ...client.PatchOption,
) error {
	return o.write(ctx, object, func(ctx context.Context, c client.Client) error {
		return c.Patch(ctx, object, patch, opts...)
	})
}

func (o productWriter) Apply(
	ctx context.Context, configuration runtime.ApplyConfiguration, opts ...client.ApplyOption,
) error {
	object, _ := configuration.(metav1.Object)
	return o.write(ctx, newObject(exportVersion, object.GetNamespace(), object.GetName()),
		func(ctx context.Context, c client.Client) error {
			return c.Apply(ctx, configuration, opts...)
		})
}

func (o productWriter) Status() client.SubResourceWriter {
	return productStatusWriter{writer: o}
}

// productStatusWriter patches the status subresource. rook-clusterset uses no other method.
type productStatusWriter struct {
	client.SubResourceWriter
	writer productWriter
}

func (p productStatusWriter) Patch(
	ctx context.Context, object client.Object, patch client.Patch, opts ...client.SubResourcePatchOption,
) error {
	return p.writer.write(ctx, object, func(ctx context.Context, c client.Client) error {
		return c.Status().Patch(ctx, object, patch, opts...)
	})
}

// eventRecorder adds events to the log, and records their reasons.
type eventRecorder struct {
	recorder.EventRecorder
	world *world
}

func (e eventRecorder) Eventf(_, related runtime.Object, kind, reason, _, note string, args ...any) {
	if export, ok := related.(client.Object); ok && export != nil {
		key := client.ObjectKeyFromObject(export)
		if e.world.eventReasons[key] == nil {
			e.world.eventReasons[key] = map[string]bool{}
		}
		e.world.eventReasons[key][reason] = true
	}
	e.world.logf("event %s %s: "+note, append([]any{kind, reason}, args...)...)
}

// logResponse logs an admission response, unless it allows a correct object.
func (w *world) logResponse(r *replica, o client.Object, response admission.Response) {
	if w.log == nil {
		return
	}
	reason := response.AuditAnnotations["reason"]
	switch {
	case !response.Allowed:
		w.logf("replica %s denies %s (%s): %s", r.name, describe(o), reason, response.Result.Message)
	case len(response.Patch) > 0:
		w.logf("replica %s patches %s (%s)", r.name, describe(o), reason)
	case reason != "already_right":
		w.logf("replica %s allows %s (%s)", r.name, describe(o), reason)
	}
}
