package status

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// addWrites adds what would deny the writes of rook-clusterset. It returns the error of reading the quotas.
func (p *planned) addWrites(ctx context.Context, c cluster.Connection, provider resolver.Provider) error {
	if p.ahead().SkipReason().Code != "" {
		return nil
	}
	// Without a working installation, every write would be denied for a cause that plan already fails for.
	lacksRights := p.IsUnnamed || (p.Enabled && p.LacksRoleBinding)
	isInstalled := len(p.outside) == 0 && !lacksRights
	err := p.addQuotas(ctx, c)
	if isInstalled {
		p.addDeniedWrites(ctx, c, provider)
	}
	return err
}

// demand returns the objects that the namespace gets once it is enabled.
func (p *planned) demand() inventory.Demand {
	in := p.Input
	in.Enabled = true
	return migration.Demand(in)
}

// addQuotas adds a blocker for each limit of a ResourceQuota that the migration would exceed. A dry run only shows
// that there is room for one more object.
func (p *planned) addQuotas(ctx context.Context, c client.Reader) error {
	quotas := &corev1.ResourceQuotaList{}
	if err := c.List(ctx, quotas, client.InNamespace(p.Namespace)); err != nil {
		return fmt.Errorf("list the ResourceQuotas of namespace %s: %w", p.Namespace, err)
	}
	demand := p.demand()
	for i := range quotas.Items {
		for _, l := range demand.Exceeds(&quotas.Items[i]) {
			p.tooLow = append(p.tooLow, l)
			p.outside = append(p.outside, blocker{
				Code: reason.WriteDenied,
				Message: fmt.Sprintf("ResourceQuota %s/%s limits %s to %s, and %s are in use. The global IPs need "+
					"%s more, which includes room for Rook to replace a mon.",
					p.Namespace, l.Quota, l.Resource, &l.Hard, &l.Used, &l.Requested),
				Remedy: advice.Say("%s.", inventory.Raise(l)),
			})
		}
	}
	return nil
}

// addDeniedWrites sends the manager's writes as dry runs, and adds a blocker for each that the API server denies.
func (p *planned) addDeniedWrites(ctx context.Context, c cluster.Connection, provider resolver.Provider) {
	api, err := c.DryRunAsManager(ctx)
	if err != nil {
		p.unread = append(p.unread, fmt.Sprintf("The writes of rook-clusterset weren't tried, because %v. An "+
			"admission policy could still block the migration, so ask a cluster admin to run plan too.", err))
		return
	}
	for _, err := range slices.Concat(p.tryExports(ctx, api, provider), migration.TryWrites(ctx, api, p.ahead())) {
		if denial, isDenied := errors.AsType[*inventory.Denial](err); isDenied {
			p.addDenial(*denial)
		} else if err != nil {
			p.unread = append(p.unread, "A write of rook-clusterset couldn't be tried: "+reason.Foreign(err.Error()))
		}
	}
}

// tryExports creates what enabling the namespace would create for the first daemon of each type.
func (p *planned) tryExports(ctx context.Context, api client.Client, provider resolver.Provider) (errs []error) {
	var objects []client.Object
	if !p.Enabled {
		objects = append(objects, store.NewObject(*p.Cluster))
	}
	previewer, canPreview := provider.(resolver.Previewer)
	isTried := map[rook.Type]bool{}
	for _, d := range p.Daemons {
		needsExport := d.Deployed && !d.Export.Exists && p.TargetOf(d).Kind == inventory.GlobalIP
		if !canPreview || !needsExport || isTried[d.Daemon.Type] {
			continue
		}
		isTried[d.Daemon.Type] = true
		wanted, err := previewer.Preview(ctx, *p.Cluster, d.Daemon)
		objects, errs = append(objects, wanted...), append(errs, err)
	}
	for _, object := range objects {
		kind := object.GetObjectKind().GroupVersionKind().Kind
		err := client.IgnoreAlreadyExists(api.Create(ctx, object, client.FieldOwner(v1alpha1.Manager)))
		errs = append(errs, inventory.DeniedWrite(kind, object.GetName(), err))
	}
	return errs
}

// addDenial adds the blocker for a denied write, unless a blocker already names its cause.
func (p *planned) addDenial(denial inventory.Denial) {
	limits := denial.ExceededLimits()
	isNew := func(l inventory.Limit) bool {
		return !slices.ContainsFunc(p.tooLow, func(known inventory.Limit) bool {
			return known.Quota == l.Quota && known.Resource == l.Resource
		})
	}
	if len(limits) > 0 && !slices.ContainsFunc(limits, isNew) {
		return
	}
	denial.Demand = p.demand()
	found := blocker{
		Code: reason.WriteDenied,
		Message: fmt.Sprintf("The API server wouldn't let rook-clusterset write %s %s/%s: %s",
			denial.Kind, p.Namespace, denial.Name, denial.Message),
		Remedy: advice.Say("%s.", denial.Remedy(p.Namespace)),
	}
	if !slices.ContainsFunc(p.outside, func(b blocker) bool { return b.Message == found.Message }) {
		p.outside = append(p.outside, found)
	}
}
