package rookstandin

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

// now returns the time. A Model has virtual time.
func (o *Operator) now() time.Time {
	if o.synchronous {
		return time.Unix(0, 0).Add(o.waited)
	}
	return time.Now()
}

func (o *Operator) sleep(ctx context.Context, d time.Duration) error {
	if o.synchronous {
		o.waited += d
		return ctx.Err()
	}
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}

// Model is an Operator without goroutines, in virtual time, so that a simulation is reproducible. The caller decides
// when it reconciles. It uses the code of the Operator, so its writes are the same.
type Model struct {
	operator *Operator
	// pauses is the backoff after a failed reconcile, or nil.
	pauses *wait.Backoff
}

// NewModel returns a Model. Options.Client and Options.AssumePods are required.
func NewModel(ctx context.Context, options Options) (*Model, error) {
	if options.Ceph == nil {
		options.Ceph = ceph.New()
	}
	daemons := ceph.NewStarter(options.Client, options.Ceph)
	var predicates *triggers
	observe := func(event watch.EventType, o client.Object, err error) error {
		if err == nil {
			daemons.Observe(ctx, event, o)
			predicates.observe(ctx, event, o)
		}
		return err
	}
	options.Client = interceptor.NewClient(options.Client, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			return observe(watch.Added, o, c.Create(ctx, o, options...))
		},
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.UpdateOption) error {
			return observe(watch.Modified, o, c.Update(ctx, o, options...))
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			// The object in a delete request often contains only the name.
			stored, _ := o.DeepCopyObject().(client.Object)
			if c.Get(ctx, client.ObjectKeyFromObject(o), stored) != nil {
				return c.Delete(ctx, o, options...)
			}
			return observe(watch.Deleted, stored, c.Delete(ctx, o, options...))
		},
	})
	o, err := newOperator(options)
	if err != nil {
		return nil, err
	}
	o.synchronous = true
	predicates = &triggers{o, map[string]any{}}
	o.restart(ctx)
	return &Model{operator: o}, nil
}

// Client returns the client for all other writers. The model observes their writes at once.
func (m *Model) Client() client.WithWatch { return m.operator.options.Client }

// Operator returns the operator, for its journal and its memory.
func (m *Model) Operator() *Operator { return m.operator }

// Elapsed returns the total time that the operator has waited.
func (m *Model) Elapsed() time.Duration { return m.operator.waited }

// NeedsReconcile reports whether an event or a failure requires a reconcile.
func (m *Model) NeedsReconcile() bool { return len(m.operator.trigger) > 0 || m.pauses != nil }

// Reconcile runs a reconcile, after the backoff of a failure.
func (m *Model) Reconcile(ctx context.Context) error {
	m.operator.waited += m.pauses.Step()
	select {
	case <-m.operator.trigger:
	default:
	}
	err := m.operator.reconcile(ctx)
	if err == nil {
		m.pauses = nil
	} else if m.pauses == nil {
		m.pauses = m.operator.backoff()
	}
	return err
}

// CheckHealth runs a health check of the mons, after its interval.
func (m *Model) CheckHealth(ctx context.Context) error {
	m.operator.waited += m.operator.options.Timing.HealthInterval
	return m.operator.checkMonHealth(ctx)
}
