package check

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// pageSize is the number of objects in one response of the API server, as in kubectl. maxPages limits the responses.
	pageSize = 500
	maxPages = 50
)

// ListPaged reads objects that other users can create, one page at a time. If there are too many, it returns an error, and the list has
// the first ones.
func ListPaged(ctx context.Context, c client.Reader, list client.ObjectList, opts ...client.ListOption) error {
	var items []runtime.Object
	for range maxPages {
		if err := c.List(ctx, list, append(opts, client.Limit(pageSize), client.Continue(list.GetContinue()))...); err != nil {
			return err
		}
		// The next page overwrites the list.
		page, err := meta.ExtractList(list.DeepCopyObject())
		if err != nil {
			return err
		}
		items = append(items, page...)
		if list.GetContinue() == "" {
			return meta.SetList(list, items)
		}
	}
	return errors.Join(fmt.Errorf("there are too many objects: only the first %d were read", len(items)), meta.SetList(list, items))
}
