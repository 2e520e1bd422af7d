package iprange

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// RangeUse compares the range that a namespace requests with the ranges that the installation allows.
type RangeUse struct {
	Namespace string
	// Annotation is the value of the namespace's v1alpha1.CIDRAnnotation.
	Annotation string
	// Provider is the provider that the namespace currently uses.
	Provider  inventory.Provider
	Allowed   []netip.Prefix
	Installer advice.Installer
}

// Missing returns a failure if the namespace has no range although this is the only provider that works in the cluster.
// The remedy doesn't include a command, because only the admin knows which ranges the other clusters use.
func (u RangeUse) Missing() (_ outcome.Outcome, isMissing bool) {
	if u.Annotation != "" || len(u.Allowed) == 0 || !u.Provider.LacksExportKind {
		return outcome.Outcome{}, false
	}
	return outcome.Fail(
		fmt.Sprintf("Annotate the namespace with %s, and give it a range inside %s that no other cluster uses ("+
			advice.Docs+"set-up/range.md#enable-the-provider). If Ceph already runs in an enabled namespace, this "+
			"starts the migration, which restarts its mons and OSDs.",
			v1alpha1.CIDRAnnotation, resolver.Joined(u.Allowed)),
		"namespace %s has no range of global IPs yet", u.Namespace), true
}

// Disallowed returns a failure if the namespace requests a range that the installation doesn't allow.
func (u RangeUse) Disallowed() (_ outcome.Outcome, isDisallowed bool) {
	asked, err := netip.ParsePrefix(u.Annotation)
	if err != nil || u.Provider.Name != v1alpha1.ProviderRange {
		return outcome.Outcome{}, false
	}
	isInUse := u.Provider.Range.IsValid()
	usesAnotherRange := isInUse && u.Provider.Range != asked
	isAllowed := slices.ContainsFunc(u.Allowed, func(outer netip.Prefix) bool { return covers(outer, asked) })
	if usesAnotherRange || isAllowed {
		return outcome.Outcome{}, false
	}
	do := u.Installer.Set(advice.AllowedRanges, "a list that covers "+asked.String())
	if len(u.Allowed) == 0 {
		if isInUse {
			do += " An upgrade has probably dropped this setting. Keep the annotation of the namespace as it is. " +
				"Running daemons keep their addresses in the meantime."
		}
		return outcome.Fail(do, "namespace %s has the range %s, but the installation doesn't allow any range",
			u.Namespace, asked), true
	}
	if isInUse {
		do += " If you have widened the range by mistake, restore the annotation instead. Running daemons keep " +
			"their addresses in the meantime."
	} else {
		do = "Change the " + v1alpha1.CIDRAnnotation + " annotation of the namespace to a range inside the " +
			"allowed ones, or allow this range. " + do
	}
	return outcome.Fail(do, "the range %s on namespace %s is outside the allowed ranges (%s)",
		asked, u.Namespace, resolver.Joined(u.Allowed)), true
}

// checkRange reports namespaces whose annotations for this provider can't be applied. It works without a CephCluster.
func (s *Selector) checkRange(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	var ranges []string
	withoutRanges := outcome.Pass("not needed, because no namespace has the %s annotation", v1alpha1.CIDRAnnotation)
	for _, namespace := range in.Namespaces {
		provider, err := in.Providers.For(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		use := RangeUse{
			Namespace: namespace, Provider: provider.Properties(), Allowed: s.options.Allowed, Installer: in.Installer,
		}
		isOurs := use.Provider.Name == v1alpha1.ProviderRange
		if isOurs && apierrors.IsForbidden(in.SettingsErr) {
			return outcome.Outcome{}, in.SettingsErr
		}
		if problem := provider.Report(ctx); problem.Code != "" {
			return explainProblem(ctx, in, use, problem)
		}
		if isOurs {
			ranges = append(ranges, fmt.Sprintf("namespace %s has the range %s", namespace, use.Provider.Range))
		}
		if missing, isMissing := use.Missing(); isMissing && withoutRanges.Verdict == outcome.OK {
			// Only warn, because this may be the namespace of Rook's operator, which doesn't need a range. If the
			// namespace has a CephCluster, the health check fails.
			withoutRanges = outcome.Warn(missing.Do, "%s", missing.Found)
		}
	}
	if len(ranges) == 0 {
		return withoutRanges, nil
	}
	return outcome.Pass("%s", strings.Join(ranges, ", ")), nil
}

func explainProblem(
	ctx context.Context, in resolver.CheckInput, use RangeUse, problem reason.Reason,
) (outcome.Outcome, error) {
	if problem.Code == reason.SourceUnreadable {
		return outcome.Outcome{}, problem.Cause()
	}
	namespace := &corev1.Namespace{}
	if err := in.Client.Get(ctx, client.ObjectKey{Name: use.Namespace}, namespace); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "read namespace %s", use.Namespace)
	}
	use.Annotation = settings.Read(namespace).CIDR
	if found, isDisallowed := use.Disallowed(); isDisallowed && in.SettingsErr == nil {
		return found, nil
	}
	return outcome.Fail("Running daemons keep their addresses until you have corrected this.", "%s", problem.Detail),
		nil
}
