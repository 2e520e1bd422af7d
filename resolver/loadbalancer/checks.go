package loadbalancer

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// checkRange reports annotations of this provider that are not followed. It needs no CephCluster.
func checkRange(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	var ranges []string
	for _, namespace := range in.Namespaces {
		provider, err := in.Providers.For(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		isOurs := provider.Properties().Name == v1alpha1.ProviderLoadBalancer
		if isOurs && apierrors.IsForbidden(in.SettingsErr) {
			return outcome.Outcome{}, in.SettingsErr
		}
		problem := provider.Report(ctx)
		switch {
		case problem.Code == reason.SourceUnreadable:
			return outcome.Outcome{}, problem.Cause()
		case problem.Code != "":
			return outcome.Fail("Correct this. Running daemons keep their addresses meanwhile.",
				"%s: %s", problem.Code, problem.Detail), nil
		case isOurs:
			ranges = append(ranges, fmt.Sprintf("%s has %s", namespace, provider.Properties().Range))
		}
	}
	if len(ranges) == 0 {
		return outcome.Pass("no namespace has the annotation %s", v1alpha1.CIDRAnnotation), nil
	}
	return outcome.Pass("namespace %s", strings.Join(ranges, ", ")), nil
}
