package mcsstandin

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// put creates or updates an object. It keeps fields that wanted does not contain, and removes those that are null. It
// ignores kinds that are not installed.
func (s *Standin) put(ctx context.Context, wanted *unstructured.Unstructured) error {
	current := wanted.DeepCopy()
	err := s.client.Get(ctx, client.ObjectKeyFromObject(wanted), current)
	if apierrors.IsNotFound(err) {
		current = wanted.DeepCopy()
		err = s.client.Create(ctx, current)
	}
	content, status := maps.Clone(wanted.Object), wanted.Object["status"]
	delete(content, "status")
	if err == nil {
		err = change(current, content, func(patch client.Patch) error { return s.client.Patch(ctx, current, patch) })
	}
	if err == nil && status != nil {
		err = change(current, map[string]any{"status": status}, func(patch client.Patch) error {
			return s.client.Status().Patch(ctx, current, patch)
		})
	}
	if err != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("write %s %s/%s: %w", wanted.GetKind(), wanted.GetNamespace(), wanted.GetName(), err)
	}
	return nil
}

// change applies a merge patch if it changes the object.
func change(current *unstructured.Unstructured, wanted map[string]any, apply func(client.Patch) error) error {
	patch, err := json.Marshal(wanted)
	if err != nil {
		return err
	}
	before, err := current.MarshalJSON()
	if err != nil {
		return err
	}
	after, err := jsonpatch.MergePatch(before, patch)
	if err != nil || jsonpatch.Equal(before, after) {
		return err
	}
	return apply(client.RawPatch(types.MergePatchType, patch))
}

// remove deletes an object if it exists, with its finalizers.
func (s *Standin) remove(ctx context.Context, o *unstructured.Unstructured) error {
	err := s.client.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
	if err == nil {
		err = s.client.Delete(ctx, o)
	}
	if client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("delete %s %s/%s: %w", o.GetKind(), o.GetNamespace(), o.GetName(), err)
	}
	return nil
}
