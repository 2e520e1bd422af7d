package check

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

const maxReviews = 8

const setRanges = "If you have added a range to the flags of the Deployment by hand, set it with the chart's range " +
	"or fallback value instead, which also grants the permission that it needs."

// writeStatus is the only right of install.yaml that the chart can leave out.
var writeStatus = authorizationv1.ResourceAttributes{Verb: "patch", Resource: "services", Subresource: "status"}

// checkRights compares the rights of the manager with those of this release.
func checkRights(ctx context.Context, e *Env) (outcome.Outcome, error) {
	roles, err := managerRoles(manifests.Install)
	if err != nil {
		return outcome.Outcome{}, err
	}
	var mu sync.Mutex
	var missing []string
	reviews, ctx := errgroup.WithContext(ctx)
	reviews.SetLimit(maxReviews)
	total := 0
	for _, role := range roles {
		if role.GetNamespace() != "" {
			role.SetNamespace(e.ManagerNamespace)
		}
		installed := role.DeepCopy()
		if e.Client.Get(ctx, client.ObjectKeyFromObject(role), installed) != nil {
			installed.Object = nil
		}
		granted := rightsOf(installed)
		for _, namespace := range boundIn(ctx, e, role) {
			rights := neededRights(role, e.Settings)
			total += len(rights)
			for i, right := range rights {
				// One review shows that the installed role is bound. Then the manager has all of its rights.
				if i > 0 && slices.Contains(granted, right) {
					continue
				}
				right.Namespace = namespace
				reviews.Go(func() error {
					allowed, err := managerMay(ctx, e, right)
					if err == nil && !allowed {
						mu.Lock()
						defer mu.Unlock()
						missing = append(missing, describeRight(right))
					}
					return err
				})
			}
		}
	}
	if err := reviews.Wait(); err != nil {
		return outcome.Outcome{}, err
	}
	if len(missing) > 0 {
		slices.Sort(missing)
		remedy := e.Installer.Reapply()
		if writesStatus(e.Settings) && e.Installer.HelmRelease == "" {
			remedy += " " + setRanges
		}
		return e.lacking("permissions", outcome.Fail(remedy, "rook-clusterset lacks %d of its %d permissions: %s",
			len(missing), total, strings.Join(missing, ", "))), nil
	}
	return outcome.Pass("rook-clusterset has all %d permissions that it needs", total), nil
}

// boundIn returns the namespaces in which a role of the manager must be bound, or "" for the whole cluster. It omits a
// named namespace that doesn't exist, and those that the user hasn't selected.
func boundIn(ctx context.Context, e *Env, role *unstructured.Unstructured) []string {
	if role.GetName() != v1alpha1.WriterName {
		return []string{role.GetNamespace()}
	}
	return slices.DeleteFunc(slices.Clone(e.Settings.RookNamespaces), func(name string) bool {
		isSelected := e.Namespace == "" || e.Namespace == name
		return !isSelected || apierrors.IsNotFound(e.Client.Get(ctx, client.ObjectKey{Name: name}, &corev1.Namespace{}))
	})
}

func describeRight(right authorizationv1.ResourceAttributes) string {
	text := right.Verb + " " + strings.TrimSuffix(path.Join(right.Resource, right.Subresource)+"."+right.Group, ".")
	if right.Namespace != "" {
		text += " in namespace " + right.Namespace
	}
	return text
}

// neededRights returns the rights in a role of install.yaml that a manager with these settings uses.
func neededRights(role *unstructured.Unstructured, s v1alpha1.ManagerSettings) []authorizationv1.ResourceAttributes {
	return slices.DeleteFunc(rightsOf(role), func(right authorizationv1.ResourceAttributes) bool {
		return right == writeStatus && !writesStatus(s)
	})
}

// writesStatus returns whether the manager serves addresses itself, through routed or fallback Services.
func writesStatus(s v1alpha1.ManagerSettings) bool {
	isRouted := len(s.RangeCIDRs) > 0 && s.RangeMode != v1alpha1.ModeDelegated
	return isRouted || len(s.FallbackCIDRs) > 0
}

func managerMay(ctx context.Context, e *Env, right authorizationv1.ResourceAttributes) (bool, error) {
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: "system:serviceaccount:" + e.ManagerNamespace + ":" + v1alpha1.Name,
		Groups: []string{
			"system:serviceaccounts", "system:serviceaccounts:" + e.ManagerNamespace, "system:authenticated",
		},
		ResourceAttributes: &right,
	}}
	if err := e.Client.Create(ctx, review); err != nil {
		return false, kube.Failed(err, "review the rights of rook-clusterset")
	}
	return review.Status.Allowed, nil
}

func managerRoles(install []byte) ([]*unstructured.Unstructured, error) {
	objects, err := objectsOf(install)
	return slices.DeleteFunc(objects, func(o *unstructured.Unstructured) bool {
		isOfManager := o.GetName() == v1alpha1.Name || o.GetName() == v1alpha1.WriterName
		return !isOfManager || !strings.HasSuffix(o.GetKind(), "Role")
	}), err
}

// objectsOf returns the objects of a manifest.
func objectsOf(manifest []byte) ([]*unstructured.Unstructured, error) {
	const bufferSize = 4096
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifest), bufferSize)
	var objects []*unstructured.Unstructured
	for {
		object := &unstructured.Unstructured{}
		err := decoder.Decode(&object.Object)
		if errors.Is(err, io.EOF) {
			return objects, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read the manifest of this release: %w", err)
		}
		objects = append(objects, object)
	}
}

func rightsOf(object *unstructured.Unstructured) []authorizationv1.ResourceAttributes {
	var role rbacv1.Role
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &role)
	var rights []authorizationv1.ResourceAttributes
	for _, rule := range role.Rules {
		names := rule.ResourceNames
		if len(names) == 0 {
			names = []string{""}
		}
		for _, entry := range rule.Resources {
			resource, subresource, _ := strings.Cut(entry, "/")
			for _, name := range names {
				for _, verb := range rule.Verbs {
					rights = append(rights, authorizationv1.ResourceAttributes{
						Namespace: role.Namespace, Verb: verb, Group: rule.APIGroups[0], Resource: resource,
						Subresource: subresource, Name: name,
					})
				}
			}
		}
	}
	return rights
}
