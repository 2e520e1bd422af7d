package rookstandin

import (
	"context"
	"fmt"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Install installs the objects of Rook's own manifests: CRDs, the namespace, ServiceAccounts and permissions.
func Install(ctx context.Context, cfg *rest.Config, namespace string) error {
	if err := InstallKinds(cfg); err != nil {
		return err
	}
	c, err := client.New(cfg, client.Options{Scheme: scheme.Scheme})
	if err != nil {
		return fmt.Errorf("create the client for the simulated Rook: %w", err)
	}
	list := shapes.Make[unstructured.UnstructuredList](nil, "install", shapes.Values{"namespace": namespace})
	for i := range list.Items {
		o := &list.Items[i]
		if err := c.Create(ctx, o); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create %s %s: %w", o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}

// InstallKinds installs the CRDs of Rook and of the CSI operator that the tests use.
func InstallKinds(cfg *rest.Config) error {
	options := envtest.CRDInstallOptions{MaxTime: process.HangTimeout}
	list := shapes.Make[apiextensionsv1.CustomResourceDefinitionList](nil, "kinds", nil)
	for i := range list.Items {
		options.CRDs = append(options.CRDs, &list.Items[i])
	}
	if _, err := envtest.InstallCRDs(cfg, options); err != nil {
		return fmt.Errorf("install the CRDs of Rook: %w", err)
	}
	return nil
}

// NewCephCluster returns a CephCluster with three mons. Each edit can change its spec.
func NewCephCluster(namespace, name string, edits ...func(spec map[string]any)) *unstructured.Unstructured {
	u := shapes.Make[unstructured.Unstructured](nil, "cephCluster", shapes.Values{"namespace": namespace, "name": name})
	for _, edit := range edits {
		edit(u.Object["spec"].(map[string]any))
	}
	return u
}
