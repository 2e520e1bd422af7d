package mcs

import (
	"context"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/network/cilium"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	systemNamespace = "kube-system"
	// maxRead limits how many nodes and kube-proxy pods are read. A sample is enough, because they usually all have the
	// same settings.
	maxRead = 100
	// gateOffMinor is the minor version of Kubernetes that is planned to turn off the AllowServiceExternalIPs feature
	// gate by default (KEP-5707).
	gateOffMinor = 40
	// deniedForAll is the message of the DenyServiceExternalIPs admission plugin, which makes no exceptions. Other
	// policies may exempt Globalnet.
	deniedForAll = "Use of external IPs is denied by admission control"
)

// externalIPs describes how well a cluster supports Service.spec.externalIPs, which Globalnet relies on to route global
// IPs.
type externalIPs struct {
	// denied is the API server's reason for rejecting a Service with an external IP from this user, or empty if it
	// accepts one. Other users may still be allowed, as Globalnet is on OpenShift.
	denied string
	// isUntested is true if this user can't create any Service, so that only Globalnet's existing Services show that
	// external IPs were once allowed.
	isUntested bool
	// waiting names one of our ServiceExports that isn't Valid, or is empty. It is only read after a denial.
	waiting string
	// gate is kube-proxy's AllowServiceExternalIPs feature gate: "true", "false", or empty if it isn't set or can't be
	// read.
	gate                    string
	ciliumReplacesKubeProxy bool
	minor                   int
}

func (e externalIPs) finding() outcome.Outcome {
	const enableGate = "Set featureGates.AllowServiceExternalIPs to true in kube-proxy's configuration, and restart " +
		"kube-proxy."
	switch {
	case e.gate == "false" && !e.ciliumReplacesKubeProxy:
		return outcome.Fail(enableGate,
			"kube-proxy ignores external IPs (feature gate AllowServiceExternalIPs=false), so all global IPs are "+
				"unreachable")
	case e.denied != "":
		return e.denial()
	case e.ciliumReplacesKubeProxy:
		return outcome.Warn(
			"Run the probe command for both clusters. If the peer can't reach any daemon, run kube-proxy in this "+
				"cluster, and set kubeProxyReplacement=false in Cilium.",
			"Cilium replaces kube-proxy (see ConfigMap cilium-config), so peers may be unable to reach Globalnet's "+
				"global IPs")
	case e.gate == "" && e.minor >= gateOffMinor:
		return outcome.Warn(enableGate,
			"in Kubernetes 1.%d, kube-proxy may ignore external IPs by default, which makes all global IPs "+
				"unreachable", e.minor)
	case e.isUntested:
		return outcome.Pass("Globalnet's existing Services have external IPs, but new ones weren't tested, because " +
			"you can't create Services")
	}
	return outcome.Pass("Services can have external IPs, which Globalnet needs")
}

// denial returns the warning for a Service with an external IP that the API server has denied.
func (e externalIPs) denial() outcome.Outcome {
	do := "Look in Globalnet's log to see whether it is denied too. If so, exempt Globalnet or the range of global " +
		"IPs from the policy."
	effect := "New mons and OSDs can't get a global IP unless the policy exempts Globalnet"
	if strings.Contains(e.denied, deniedForAll) {
		do = "To let Globalnet work, remove DenyServiceExternalIPs from the API server's admission plugins."
		effect = "New mons and OSDs can't get a global IP"
	}
	if e.waiting != "" {
		effect += ". This is probably why " + e.waiting + " isn't Valid"
	}
	return outcome.Warn(do, "Globalnet needs Services with external IPs, but the API server doesn't let you create "+
		"one (%s). %s", reason.Foreign(e.denied), effect)
}

// CheckNetwork checks that the cluster supports the external IPs through which Globalnet's global IPs are reached. It
// passes if Globalnet isn't installed, because other MCS implementations don't need external IPs.
func (p *Provider) CheckNetwork(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	c := in.Client
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if m.Submariner.Namespace == "" || len(m.GlobalCIDRs) == 0 {
		return outcome.Pass("not needed, because Submariner's Globalnet is not installed"), nil
	}
	found := externalIPs{minor: in.KubernetesMinor}
	wasAllowed, err := UsesExternalIPs(ctx, c)
	if err != nil {
		return outcome.Outcome{}, err
	}
	// Globalnet's existing Services don't outweigh a denial, because Services that predate a policy keep their external
	// IPs.
	found.denied, err = tryExternalIP(ctx, c, in.Namespace, m.GlobalCIDRs[0].Addr())
	if err != nil && !wasAllowed {
		return outcome.Outcome{}, err
	}
	found.isUntested = err != nil
	if found.denied != "" {
		if found.waiting, err = p.waitingExport(ctx, in.Namespaces); err != nil {
			return outcome.Outcome{}, err
		}
	}
	config, err := cilium.Read(ctx, c)
	if err != nil {
		return outcome.Outcome{}, err
	}
	found.ciliumReplacesKubeProxy = config != nil && config.ReplacesKubeProxy
	if found.gate, err = externalIPsGate(ctx, c); err != nil {
		return outcome.Outcome{}, err
	}
	return found.finding(), nil
}

// waitingExport returns the name of one of our ServiceExports that isn't Valid, or "" if there is none.
func (p *Provider) waitingExport(ctx context.Context, namespaces []string) (string, error) {
	var waiting []string
	for _, namespace := range namespaces {
		exports, err := p.List(ctx, resolver.Selection{Namespace: namespace}, resolver.Cached)
		if err != nil {
			return "", err
		}
		for name, export := range exports {
			// The export of a removed mon has lost its Service. Lighthouse's name for that depends on its release.
			lacksService := export.ValidReason == "NoService" || export.ValidReason == "ServiceUnavailable"
			hasOtherCause := lacksService || export.Blocker.Code != ""
			if export.Managed && export.Valid != metav1.ConditionTrue && !hasOtherCause {
				waiting = append(waiting, export.Kind+" "+name.String())
			}
		}
	}
	if len(waiting) == 0 {
		return "", nil
	}
	return slices.Min(waiting), nil
}

// tryExternalIP creates a Service with an external IP in a dry run. It returns the reason if that is denied, and "" if
// it is allowed. It returns an error if a Service without an external IP is denied as well.
func tryExternalIP(ctx context.Context, c client.Client, namespace string, ip netip.Addr) (denied string, err error) {
	create := func(ips ...string) error {
		return client.NewDryRunClient(c).Create(ctx, &corev1.Service{
			Namespace: namespace, GenerateName: "rook-clusterset-check-",
			Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 6789}}, ExternalIPs: ips},
		})
	}
	refused := create(ip.Next().String())
	if refused == nil {
		return "", nil
	}
	if err := create(); err != nil {
		return "", kube.Failed(err, "create a Service in namespace %s as a dry run", namespace)
	}
	return refused.Error(), nil
}

// gateSetting matches the feature gate in flags, YAML and JSON, but not in comments.
var gateSetting = regexp.MustCompile(`(?m)^[^#\n]*\bAllowServiceExternalIPs[^\w\n]+(\w+)`)

// externalIPsGate returns the value of kube-proxy's feature gate: "true", "false", or "" if no kube-proxy sets it. The
// result is "false" if any kube-proxy turns it off.
func externalIPsGate(ctx context.Context, c client.Client) (string, error) {
	var texts []string
	configs := map[string]bool{}
	// kubeadm and the major cloud providers use these labels on kube-proxy's DaemonSets and static pods.
	for _, label := range []string{"k8s-app", "component"} {
		proxies := &corev1.PodList{}
		if err := c.List(ctx, proxies, client.InNamespace(systemNamespace), client.MatchingLabels{label: "kube-proxy"},
			client.Limit(maxRead)); err != nil {
			return "", kube.Failed(err, "list the pods of kube-proxy")
		}
		for i := range proxies.Items {
			for _, container := range proxies.Items[i].Spec.Containers {
				texts = append(texts, slices.Concat(container.Command, container.Args)...)
			}
			for _, volume := range proxies.Items[i].Spec.Volumes {
				if volume.ConfigMap != nil {
					configs[volume.ConfigMap.Name] = true
				}
			}
		}
	}
	for name := range configs {
		config := &corev1.ConfigMap{}
		if err := c.Get(ctx, client.ObjectKey{Namespace: systemNamespace, Name: name}, config); client.IgnoreNotFound(
			err) != nil {
			return "", kube.Failed(err, "read ConfigMap %s of kube-proxy", name)
		}
		texts = slices.AppendSeq(texts, maps.Values(config.Data))
	}
	// In k3s and RKE2, the node's own process runs kube-proxy, and its flags are in annotations on the Node.
	nodes := &corev1.NodeList{}
	if err := c.List(ctx, nodes, client.Limit(maxRead)); err != nil {
		return "", kube.Failed(err, "list the nodes")
	}
	for i := range nodes.Items {
		texts = append(texts, nodes.Items[i].Annotations["k3s.io/node-args"],
			nodes.Items[i].Annotations["rke2.io/node-args"])
	}
	return gateIn(texts), nil
}

func gateIn(texts []string) string {
	gate := ""
	for _, match := range gateSetting.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
		if on, err := strconv.ParseBool(match[1]); err == nil && gate != "false" {
			gate = strconv.FormatBool(on)
		}
	}
	return gate
}
