package check

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

func ignoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// checkRange reports annotations of the provider loadbalancer that are not followed. It needs no CephCluster.
func checkRange(ctx context.Context, e *Env) (outcome.Outcome, error) {
	namespaces, err := Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	var ranges []string
	for _, namespace := range namespaces {
		provider, err := e.Resolver.For(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if provider.Properties().ChoosesAddresses && apierrors.IsForbidden(e.SettingsErr) {
			return outcome.Outcome{}, e.SettingsErr
		}
		problem := provider.Report(ctx)
		switch {
		case problem.Code == reason.SourceUnreadable:
			return outcome.Outcome{}, errors.New(problem.Detail)
		case problem.Code != "":
			return outcome.Fail("Correct this. Running daemons keep their addresses meanwhile.",
				"%s: %s", problem.Code, problem.Detail), nil
		case provider.Properties().ChoosesAddresses:
			ranges = append(ranges, fmt.Sprintf("%s has %s", namespace, provider.Properties().Range))
		}
	}
	if len(ranges) == 0 {
		return outcome.Pass("no namespace has the annotation %s", v1alpha1.CIDRAnnotation), nil
	}
	return outcome.Pass("namespace %s", strings.Join(ranges, ", ")), nil
}

// checkEncryption warns of a CephCluster whose traffic leaves the cluster in clear text. Submariner has a tunnel, but a
// LoadBalancer Service brings none.
func checkEncryption(_ context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	return encryptionOutcome(supported), nil
}

func encryptionOutcome(supported []inventory.Snapshot) outcome.Outcome {
	var unencrypted []string
	for _, s := range supported {
		if s.Cluster.Provider.LacksTunnel && !s.Cluster.Encrypted {
			unencrypted = append(unencrypted, s.Namespace+"/"+s.Cluster.Name)
		}
	}
	if len(unencrypted) == 0 {
		return outcome.Pass("no CephCluster sends clear text through LoadBalancer Services")
	}
	return outcome.Warn(
		"Set spec.network.connections.encryption.enabled to true, unless a VPN protects the route. Rook then restarts "+
			"the daemons, and kernel clients need Linux 5.11.",
		"everybody on the route can read the data of CephCluster %s, because its traffic is not encrypted",
		strings.Join(unencrypted, ", "))
}
