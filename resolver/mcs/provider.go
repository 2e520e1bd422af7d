// Package mcs is the provider for the Multi-Cluster Services API (KEP-1645). It asks for an address with a
// ServiceExport. It reads the address from the objects of Submariner's Globalnet and Lighthouse, from a ServiceImport,
// or from DNS.
package mcs

import (
	"cmp"
	"net"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// DefaultSubmarinerNamespace is where subctl installs Submariner.
const DefaultSubmarinerNamespace = "submariner-operator"

// Provider implements resolver.Provider and all its optional interfaces. It has no state and is safe for concurrent
// use.
type Provider struct {
	// cached reads objects from the caches, and latest from the API server.
	cached, latest kube.Reader
	live           client.Reader
	writer         kube.Writer
	options        Options
}

var _ interface {
	resolver.Provider
	resolver.Verifier
	resolver.Adopter
	resolver.Diagnoser
	resolver.Checker
} = (*Provider)(nil)

// New returns a Provider.
func New(clients resolver.Clients, options Options) *Provider {
	options.SubmarinerNamespace = cmp.Or(options.SubmarinerNamespace, DefaultSubmarinerNamespace)
	if options.LookupDNS == nil {
		options.LookupDNS = lookupAt(options.DNSServer, (&net.Dialer{}).DialContext)
	}
	return &Provider{
		cached:  kube.Reader{Objects: clients.Cached, Installed: clients.Installed},
		latest:  kube.Reader{Objects: clients.Live, Installed: clients.Installed},
		live:    clients.Live,
		writer:  clients.Writer,
		options: options,
	}
}

// Kinds implements resolver.Provider.
func (p *Provider) Kinds() []kube.Kind { return Kinds(p.options.SubmarinerNamespace) }

// Kinds returns the kinds that a Provider reads, given the namespace of Submariner.
func Kinds(submarinerNamespace string) []kube.Kind {
	submariners, clusters, imports := submarinerKind, submarinerClusterKind, importKind
	submariners.Home = submarinerNamespace
	clusters.Home = submarinerNamespace
	imports.Home = submarinerNamespace
	imports.About = func(o metav1.Object) types.NamespacedName { return importedService(o, submarinerNamespace) }
	return []kube.Kind{exportKind, submariners, clusters, clusterPropertyKind, ingressIPKind, imports}
}
