package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// maxListed limits the number of objects that a list reads.
const maxListed = 25_000

// PageSize is the number of objects in one response to a Paged reader of the manager. Objects can be large, and each
// page is decoded at once.
const PageSize = 20

// Paged reads lists from the API server one page at a time, because other users can create many large objects.
type Paged struct {
	client.Reader
	// Size is the number of objects in one response.
	Size int
	// Keep returns the part of an object to keep in memory, or nil to leave the object out of a list. If Keep is nil,
	// objects are kept whole.
	Keep func(runtime.Object) runtime.Object
}

// Get implements client.Reader, and reduces the object with Keep.
func (p Paged) Get(ctx context.Context, key client.ObjectKey, object client.Object, opts ...client.GetOption) error {
	if err := p.Reader.Get(ctx, key, object, opts...); err != nil {
		return err
	}
	if p.Keep == nil {
		return nil
	}
	if kept := p.Keep(object); kept != nil {
		reflect.ValueOf(object).Elem().Set(reflect.ValueOf(kept).Elem())
	}
	return nil
}

// List implements client.Reader. It fails if there are more than maxListed objects. After an error, the list holds the
// objects that were read so far. If the caller passes client.Limit, List reads just that page and doesn't apply Keep.
func (p Paged) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if (&client.ListOptions{}).ApplyOptions(opts).Limit > 0 {
		return p.Reader.List(ctx, list, opts...)
	}
	var items []runtime.Object
	keep := func(object runtime.Object) error {
		if p.Keep != nil {
			object = p.Keep(object)
		}
		if object != nil {
			// Copy the object, because the next page is decoded into the same list.
			items = append(items, object.DeepCopyObject())
		}
		return nil
	}
	for range maxListed / p.Size {
		if err := p.Reader.List(ctx, list,
			append(opts, client.Limit(p.Size), client.Continue(list.GetContinue()))...); err != nil {
			_ = meta.SetList(list, items)
			return err
		}
		if err := meta.EachListItem(list, keep); err != nil {
			return err
		}
		if list.GetContinue() == "" {
			return meta.SetList(list, items)
		}
	}
	return errors.Join(fmt.Errorf("there are too many objects: only the first %d were read", maxListed),
		meta.SetList(list, items))
}

// Retrying is a client.Reader that retries a read if the connection to the API server closes in the middle of the
// response. client-go only retries before the response has begun, and a failed read makes the webhook reject a new
// daemon.
type Retrying struct{ client.Reader }

// Get implements client.Reader.
func (r Retrying) Get(ctx context.Context, key client.ObjectKey, object client.Object, opts ...client.GetOption) error {
	return retry.OnError(retry.DefaultRetry, isCutOff, func() error { return r.Reader.Get(ctx, key, object, opts...) })
}

// List implements client.Reader.
func (r Retrying) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return retry.OnError(retry.DefaultRetry, isCutOff, func() error { return r.Reader.List(ctx, list, opts...) })
}

func isCutOff(err error) bool {
	return errors.Is(err, io.ErrUnexpectedEOF) || utilnet.IsProbableEOF(err)
}
