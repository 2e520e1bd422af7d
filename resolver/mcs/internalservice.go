package mcs

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// exportedServiceLabel is set on the internal Service that Globalnet creates for each export. Its value is the name of
// the exported Service.
const exportedServiceLabel = "submariner.io/exportedServiceRef"

// internalServiceName returns the name of the internal Service for an exported Service (submariner 0.19
// pkg/globalnet/controllers).
func internalServiceName(exported string) string {
	const hashLength = 32
	hash := sha256.Sum256([]byte(exported))
	return "submariner-" + strings.ToLower(base32.StdEncoding.EncodeToString(hash[:])[:hashLength])
}

// InternalOptions returns the options for a cache of Globalnet's internal Services in the given namespaces.
func InternalOptions(namespaces []string) cache.Options {
	isInternal, err := labels.Parse(exportedServiceLabel)
	utilruntime.Must(err)
	in := map[string]cache.Config{}
	for _, name := range namespaces {
		in[name] = cache.Config{}
	}
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 kube.NewInformer,
		ByObject: map[client.Object]cache.ByObject{
			&corev1.Service{}: {Namespaces: in, Label: isInternal, Transform: trimInternal},
		},
	}
}

func trimInternal(object any) (any, error) {
	service, isService := object.(*corev1.Service)
	if !isService {
		return object, nil
	}
	trimmed := inventory.TrimService(service)
	trimmed.Labels = map[string]string{exportedServiceLabel: service.Labels[exportedServiceLabel]}
	ips := service.Spec.ExternalIPs
	trimmed.Spec.ExternalIPs = slices.Clone(ips[:min(len(ips), maxExternalIPs)])
	return trimmed, nil
}

// externalIPs returns the external IPs of Globalnet's internal Service for an exported Service. These are the addresses
// that the network actually routes. It reads them from the API server, because a daemon's address depends on the
// result.
func (p *Provider) externalIPs(ctx context.Context, req resolver.Request) ([]netip.Addr, *reason.Reason) {
	internal := &corev1.ServiceList{}
	err := p.live.List(ctx, internal, client.InNamespace(req.Namespace),
		client.MatchingLabels{exportedServiceLabel: req.Name}, client.Limit(maxInternalServices))
	if err != nil {
		return nil, reason.Unreadable(kube.Failed(err, "list the internal Services of Globalnet"))
	}
	if internal.Continue != "" {
		return nil, reason.Errorf(reason.SourceUnreadable,
			"too many Services have the label %s=%s: delete the ones that don't belong to Globalnet",
			exportedServiceLabel, req.Name)
	}
	var ips []netip.Addr
	for i := range internal.Items {
		for _, text := range internal.Items[i].Spec.ExternalIPs {
			ip, err := parseAddress(text, "Service "+internal.Items[i].Name)
			if err != nil {
				return nil, reason.OfSource(err)
			}
			if len(ips) < maxExternalIPs && !slices.Contains(ips, ip) {
				ips = append(ips, ip)
			}
		}
	}
	return ips, nil
}

const (
	// maxInternalServices limits how many internal Services are read at once, because any user of a namespace can
	// create Services with that label. A few are enough, as Globalnet creates one per export and treats them all alike.
	maxInternalServices = 16
	// maxExternalIPs limits how many addresses appear in a message. Having more than one is already an error.
	maxExternalIPs = 4
)

// UsesExternalIPs returns whether Globalnet sets external IPs on its internal Services, judging by the first few.
func UsesExternalIPs(ctx context.Context, c client.Reader, in ...client.ListOption) (bool, error) {
	internal := &corev1.ServiceList{}
	if err := c.List(ctx, internal,
		append(in, client.HasLabels{exportedServiceLabel}, client.Limit(maxInternalServices))...); err != nil {
		return false, kube.Failed(err, "list the internal Services of Globalnet")
	}
	return slices.ContainsFunc(internal.Items, hasExternalIP), nil
}

func hasExternalIP(service corev1.Service) bool { return len(service.Spec.ExternalIPs) > 0 }

// breakTie chooses between sources that disagree, by taking the answer that matches Globalnet's internal Service. They
// can disagree for a long time, because Lighthouse may lag half an hour behind a new allocation.
func (p *Provider) breakTie(
	ctx context.Context, req resolver.Request, answers []resolver.Answer,
) (resolver.Answer, *reason.Reason) {
	ips, refusal := p.externalIPs(ctx, req)
	if refusal != nil {
		return resolver.Answer{}, refusal
	}
	if len(ips) == 1 {
		i := slices.IndexFunc(answers, func(a resolver.Answer) bool { return a.IP == ips[0] })
		// Never give a mon a new address that differs from the GlobalIngressIP, which is the first answer.
		mayUseLater := !req.Permanent || ips[0] == req.Known
		isAcceptableLater := i > 0 && mayUseLater
		if i == 0 || isAcceptableLater {
			return answers[i], nil
		}
	}
	first := answers[0]
	other := answers[slices.IndexFunc(answers, func(a resolver.Answer) bool { return a.IP != first.IP })]
	return resolver.Answer{}, reason.Errorf(reason.SourcesDisagree,
		"%s says %s, %s says %s, and Globalnet's internal Service has %s",
		first.Source, first.IP, other.Source, other.IP, cmp.Or(resolver.Joined(ips), "no address"))
}

// verifyAllocation refuses an address from Globalnet until the internal Service has it too. It guards against two
// things. As long as the GlobalIngressIP and the internal Service differ, Globalnet may still allocate a second
// address, which a mon couldn't switch to. And a ServiceImport can outlive its GlobalIngressIP, by which time another
// Service may have the address.
func (p *Provider) verifyAllocation(ctx context.Context, answer resolver.Answer, req resolver.Request) *reason.Reason {
	// +guard=address-is-routed
	isNewFromImport := req.New && answer.Source == SourceClusterImport
	needed := req.Permanent || isNewFromImport
	if !needed || isLocal(answer.Source) || answer.IP == req.Known {
		return nil
	}
	ips, refusal := p.externalIPs(ctx, req)
	if refusal != nil {
		return refusal
	}
	// If Globalnet routes without external IPs, none of its Services has one, and the GlobalIngressIP is enough.
	if len(ips) == 0 && answer.Source == SourceGlobalIngressIP {
		used, err := UsesExternalIPs(ctx, p.live, client.InNamespace(req.Namespace))
		if err != nil {
			return reason.Unreadable(err)
		}
		if !used {
			return nil
		}
	}
	if !slices.Equal(ips, []netip.Addr{answer.IP}) {
		return reason.Errorf(reason.GlobalIPNotAllocated, "%s says %s, but Globalnet's internal Service has %s",
			answer.Source, answer.IP, cmp.Or(resolver.Joined(ips), "no address"))
	}
	return nil
}
