package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// surroundings are what plan looks at for the risks that the leader can't see, or can't judge.
type surroundings struct {
	client.Reader
	// in is the input of the migration as it is once the namespace is enabled.
	in method.Input
	// isEnabled is true if the namespace is enabled already.
	isEnabled bool
	// operatorNamespace is that of Rook's operator, and managerNamespace that of rook-clusterset.
	operatorNamespace, managerNamespace string
	// errs has the results of the requests. One that fails doesn't keep the others from being sent.
	errs []error
}

// A risk returns a warning for each thing that it finds.
type risk func(context.Context, *surroundings) []string

// risks has everything that the pages on migration and installation would otherwise have to ask the admin to look up.
var risks = []risk{
	poolRisks, policyRisks, egressRisks, meshRisks, fencingRisks, monClientRisks, rangeRisks, platformRisks,
}

// remaining returns the daemons of a type that still get another address.
func (s *surroundings) remaining(kind rook.Type) []inventory.Daemon {
	return inventory.Filter(s.in.Remaining(), func(d inventory.Daemon) bool { return d.Daemon.Type == kind })
}

// read fills a list, which stays empty if the cluster doesn't have that kind or the request fails.
func (s *surroundings) read(ctx context.Context, what string, list client.ObjectList, options ...client.ListOption) {
	if err := s.List(ctx, list, options...); err != nil && !kube.Absent(err) {
		s.errs = append(s.errs, fmt.Errorf("list the %s: %w", what, err))
	}
}

// list is like read, for any kind.
func (s *surroundings) list(
	ctx context.Context, kind schema.GroupVersionKind, options ...client.ListOption,
) []unstructured.Unstructured {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	s.read(ctx, kind.Kind+" objects", list, options...)
	return list.Items
}

// nameOf returns the kind and the name of an object, for a message.
func nameOf(kind string, object client.Object) string {
	return kind + " " + strings.TrimPrefix(object.GetNamespace()+"/"+object.GetName(), "/")
}

// maxNames is the number of objects that a warning names.
const maxNames = 8

// listed joins names for a warning.
func listed(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) <= maxNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
}

// warnAbout returns a warning whose format has one verb for the names, or none if there are no names.
func warnAbout(names []string, format string) []string {
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf(format, listed(names))}
}
