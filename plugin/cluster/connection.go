// Package cluster connects the plugin's commands to the cluster that kubectl's flags select, and reads what several of
// them need, such as the installation of rook-clusterset and the state of its namespaces. Code that only one command
// uses belongs in that command's package, and formatting belongs in plugin/output.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // A kubeconfig can name an auth-provider, such as oidc.
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// requestTimeout is the default of --request-timeout: admission takes up to 30 s.
const requestTimeout = 35 * time.Second

// pageSize is the number of objects in one response of the API server, as in kubectl.
const pageSize = 500

type pagedClient struct{ client.Client }

func (c pagedClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return kube.Paged{Reader: c.Client, Size: pageSize}.List(ctx, list, opts...)
}

// Connect returns a connection to the cluster that the flags select, after the API server has answered.
func (c *Flags) Connect(ctx context.Context, version, dnsServer string) (Connection, error) {
	config, err := c.RESTConfig(version)
	if err != nil {
		return Connection{}, err
	}
	config.Timeout = cmp.Or(config.Timeout, requestTimeout)
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return Connection{}, fmt.Errorf("reach the cluster: %w", err)
	}
	api, err := client.New(config, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return Connection{}, fmt.Errorf("reach the cluster: %w", err)
	}
	server, err := clients.Discovery().ServerVersion()
	if err != nil {
		return Connection{}, unreachable(output.WithoutPassword(config.Host), err)
	}
	connected := NewConnection(ctx, api, dnsServer)
	connected.Config = config
	connected.Core = clients.CoreV1()
	connected.Kubernetes = server
	connected.PluginVersion = version
	if !c.AllNamespaces {
		connected.IsDefault = c.Overrides.Context.Namespace == ""
		if connected.Namespace, _, err = c.Config.Namespace(); err != nil {
			return Connection{}, fmt.Errorf("find the namespace: %w", err)
		}
	}
	return connected, nil
}

// maxCause limits the cause of an error, which can be a whole page from a proxy.
const maxCause = 200

// unreachable returns the cause of an error of a client in one line.
func unreachable(host string, err error) error {
	var requests []string
	for cause := err; cause != nil; cause = errors.Unwrap(cause) {
		err = cause
		if request, isRequest := cause.(*url.Error); isRequest { //nolint:errorlint // The loop unwraps.
			requests = append(requests, request.URL)
		}
	}
	cause := reason.Shorten(err.Error(), maxCause)
	if lookup, failed := errors.AsType[*net.DNSError](err); failed {
		cause = lookup.Err
	}
	// A nested request is the client's attempt to get credentials, for example from an OIDC issuer.
	if len(requests) > 1 {
		return fmt.Errorf("cannot log in to the API server, because the request to %s failed: %s", requests[1], cause)
	}
	return fmt.Errorf("cannot use the API server: %s (%s)", cause, host)
}

// Connection is a client for one cluster with the rights of the user, and what is known about the installation of
// rook-clusterset there.
type Connection struct {
	client.Client
	Config *rest.Config
	// Core is for what Client lacks, such as the logs of a pod.
	Core typedcorev1.CoreV1Interface
	// Kubernetes is the version of the API server.
	Kubernetes *apiversion.Info
	// PluginVersion is the version of this program.
	PluginVersion string
	// Namespace is the selected one, or empty for all.
	Namespace string
	// IsDefault is true if the user gave neither -n nor -A.
	IsDefault bool
	// ManagerNamespace is the namespace of the installation.
	ManagerNamespace string
	// Manager is the installed Deployment, and missing is true if there is none. The user may not be allowed to read
	// it.
	Manager *appsv1.Deployment
	missing bool
	// unread is the error of a failed request for the installation, or nil. The fields about it are then guesses.
	unread error
	// Settings are those of the leader. If they cannot be read, they are the defaults, and SettingsErr is the reason.
	Settings    v1alpha1.ManagerSettings
	SettingsErr error
	Installed   kube.Installed
	Resolver    *resolver.Resolver
	View        *view.View
}

// NewConnection returns a connection that has the settings of the installed manager, as far as the user may read them.
func NewConnection(ctx context.Context, api client.Client, dnsServer string) Connection {
	api = trackedClient{Client: api}
	ctx, failure := TrackRequests(ctx)
	c := Connection{
		Client:           pagedClient{api},
		ManagerNamespace: findManager(ctx, api),
		Manager:          &appsv1.Deployment{},
		Installed:        kube.Discovered{Mapper: api.RESTMapper()},
	}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.ManagerNamespace, Name: v1alpha1.Name}, c.Manager)
	c.missing = apierrors.IsNotFound(err)
	c.Settings, c.SettingsErr = manager.PublishedSettings(ctx, c, c.ManagerNamespace)
	c.unread = failure()
	c.Settings.DNSServer = cmp.Or(dnsServer, c.Settings.DNSServer)
	c.Resolver = manager.NewResolver(manager.Providers(), c.Settings,
		resolver.Clients{Cached: c.Client, Live: c.Client, Installed: c.Installed})
	c.View = view.New(view.Options{
		Cached: c.Client, Live: c.Client, Operators: c.Client, Overrides: c.Client, PeerTokens: c.Client,
		Installed:  c.Installed,
		Store:      store.New(store.Options{Cached: c.Client, Live: c.Client, Installed: c.Installed}),
		Resolver:   c.Resolver,
		Namespaces: c.Settings.RookNamespaces,
	})
	return c
}
