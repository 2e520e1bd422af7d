package controlplane

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Apply applies the objects of a YAML stream in order, like `kubectl apply --server-side`. If cert-manager does not
// run, it skips the objects of cert-manager. It also skips a RoleBinding whose namespace doesn't exist yet.
func (p *Plane) Apply(ctx context.Context, manifest []byte) error {
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifest), len(manifest))
	for {
		object := &unstructured.Unstructured{}
		if err := documents.Decode(object); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read the manifest: %w", err)
		}
		if len(object.Object) == 0 {
			continue
		}
		if p.certManager == nil && object.GroupVersionKind().Group == "cert-manager.io" {
			continue
		}
		err := p.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("e2e"),
			client.ForceOwnership)
		if object.GetKind() == "RoleBinding" && apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return fmt.Errorf("apply %s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
}
