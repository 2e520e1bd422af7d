package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/spf13/cobra"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// requestTimeout is the default of --request-timeout: admission takes up to 30 s.
const requestTimeout = 35 * time.Second

// clusterFlags are the flags of kubectl that select a cluster and a namespace.
type clusterFlags struct {
	cmdline.Kubeconfig
	allNamespaces bool
}

// newNamespaceFlags adds the flags with -n, and -A for a command that can read all namespaces.
func newNamespaceFlags(cmd *cobra.Command, version string, all bool) *clusterFlags {
	c := &clusterFlags{Kubeconfig: cmdline.AddKubeconfigFlags(cmd.Flags())}
	cmd.Flags().StringVarP(&c.Overrides.Context.Namespace, "namespace", "n", "",
		"namespace; by default that of the context")
	if all {
		cmd.Flags().BoolVarP(&c.allNamespaces, "all-namespaces", "A", false, "all namespaces")
	}
	completeFlag(cmd, "context", func() []string {
		config, _ := c.Config.RawConfig()
		return slices.Sorted(maps.Keys(config.Contexts))
	})
	completeFlag(cmd, "namespace", func() (names []string) {
		found := &corev1.NamespaceList{}
		if connected, err := c.connect(cmd.Context(), version, ""); err == nil &&
			connected.List(cmd.Context(), found) == nil {
			for i := range found.Items {
				names = append(names, found.Items[i].Name)
			}
		}
		return names
	})
	return c
}

// onCluster makes a command run with a connection to the selected cluster.
func onCluster(
	cmd *cobra.Command, version string, all bool, run func(*cobra.Command, connection) error,
) *cobra.Command {
	cluster := newNamespaceFlags(cmd, version, all)
	cmd.Args = cmdline.NoArguments
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		c, err := cluster.connect(cmd.Context(), version, "")
		if err != nil {
			return err
		}
		return run(cmd, c)
	}
	return cmd
}

func completeFlag(cmd *cobra.Command, flag string, values func() []string) {
	_ = cmd.RegisterFlagCompletionFunc(flag,
		func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return values(), cobra.ShellCompDirectiveNoFileComp
		})
}

// pageSize is the number of objects in one response of the API server, as in kubectl.
const pageSize = 500

type pagedClient struct{ client.Client }

func (c pagedClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return kube.Paged{Reader: c.Client, Size: pageSize}.List(ctx, list, opts...)
}

// connect returns a connection to the cluster that the flags select, after the API server has answered.
func (c *clusterFlags) connect(ctx context.Context, version, dnsServer string) (connection, error) {
	config, err := c.RESTConfig(version)
	if err != nil {
		return connection{}, err
	}
	config.Timeout = cmp.Or(config.Timeout, requestTimeout)
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return connection{}, fmt.Errorf("reach the cluster: %w", err)
	}
	api, err := client.New(config, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return connection{}, fmt.Errorf("reach the cluster: %w", err)
	}
	server, err := clients.Discovery().ServerVersion()
	if err != nil {
		return connection{}, unreachable(withoutPassword(config.Host), err)
	}
	connected := connect(ctx, api, dnsServer)
	connected.config = config
	connected.clients = clients
	connected.kubernetes = server
	if !c.allNamespaces {
		connected.isDefault = c.Overrides.Context.Namespace == ""
		if connected.namespace, _, err = c.Config.Namespace(); err != nil {
			return connection{}, fmt.Errorf("find the namespace: %w", err)
		}
	}
	return connected, nil
}

// unreachable returns the cause of an error of a client in one line.
func unreachable(host string, err error) error {
	for cause := err; cause != nil; cause = errors.Unwrap(cause) {
		err = cause
	}
	cause := err.Error()
	if lookup, failed := errors.AsType[*net.DNSError](err); failed {
		cause = lookup.Err
	}
	return errors.New(
		reason.Shorten(fmt.Sprintf("cannot use the API server: %s (%s)", cause, host), maxWidth-len("error: ...")))
}

type connection struct {
	client.Client
	config  *rest.Config
	clients kubernetes.Interface
	// kubernetes is the version of the API server.
	kubernetes *apiversion.Info
	// namespace is the selected one, or empty for all.
	namespace string
	// isDefault is true if the user gave neither -n nor -A.
	isDefault bool
	// managerNamespace is the namespace of the installation.
	managerNamespace string
	// manager is the installed Deployment, and missing is true if there is none. The user may not be allowed to read
	// it.
	manager *appsv1.Deployment
	missing bool
	// unread is the error of a failed request for the installation, or nil. The fields about it are then guesses.
	unread error
	// settings are those of the leader. If they cannot be read, they are the defaults, and settingsErr is the reason.
	settings    v1alpha1.ManagerSettings
	settingsErr error
	installed   kube.Installed
	resolver    *resolver.Resolver
	view        *view.View
}

// connect returns a connection that has the settings of the installed manager, as far as the user may read them.
func connect(ctx context.Context, api client.Client, dnsServer string) connection {
	api = check.TrackedClient{Client: api}
	ctx, failure := check.TrackRequests(ctx)
	c := connection{
		Client:           pagedClient{api},
		managerNamespace: findManager(ctx, api),
		manager:          &appsv1.Deployment{},
		installed:        kube.Discovered{Mapper: api.RESTMapper()},
	}
	err := c.Get(ctx, client.ObjectKey{Namespace: c.managerNamespace, Name: v1alpha1.Name}, c.manager)
	c.missing = apierrors.IsNotFound(err)
	c.settings, c.settingsErr = manager.PublishedSettings(ctx, c, c.managerNamespace)
	c.unread = failure()
	c.settings.DNSServer = cmp.Or(dnsServer, c.settings.DNSServer)
	c.resolver = manager.NewResolver(manager.Providers(), c.settings,
		resolver.Clients{Cached: c.Client, Live: c.Client, Installed: c.installed})
	c.view = view.New(view.Options{
		Readers: view.Readers{
			Cached: c.Client, Live: c.Client, Operators: c.Client, Overrides: c.Client, PeerTokens: c.Client,
		},
		Installed:  c.installed,
		Store:      store.New(store.Options{Cached: c.Client, Live: c.Client, Installed: c.installed}),
		Resolver:   c.resolver,
		Namespaces: c.settings.RookNamespaces,
	})
	return c
}

// findManager returns the namespace of the installation, which the webhook configuration names. If the user cannot read
// that, it returns the default.
func findManager(ctx context.Context, c client.Reader) string {
	configurations := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	if c.List(ctx, configurations, client.MatchingFields{"metadata.name": certs.WebhookConfigurationName}) != nil {
		return v1alpha1.Name
	}
	for i := range configurations.Items {
		for _, hook := range configurations.Items[i].Webhooks {
			if service := hook.ClientConfig.Service; service != nil {
				return cmp.Or(service.Namespace, v1alpha1.Name)
			}
		}
	}
	return v1alpha1.Name
}

// settingsNote returns a warning if the commands have to assume the default settings, or "".
func (c connection) settingsNote() string {
	if c.settingsErr == nil || c.missing {
		return ""
	}
	return fmt.Sprintf("the default settings of the manager are assumed: %v", c.settingsErr)
}

// requireNamespace returns an error if the namespace does not exist. It ignores other errors, such as a missing
// permission.
func requireNamespace(ctx context.Context, c client.Reader, name string) error {
	if err := c.Get(ctx, client.ObjectKey{Name: name}, &corev1.Namespace{}); apierrors.IsNotFound(err) {
		return fmt.Errorf("namespace %q not found", name)
	}
	return nil
}

// installation returns which parts of the installation exist, or an error if that is unknown.
func (c connection) installation(ctx context.Context) (check.UninstallOptions, error) {
	if c.unread != nil {
		return check.UninstallOptions{}, fmt.Errorf("read the installation: %w", c.unread)
	}
	if !c.missing {
		return check.UninstallOptions{}, nil
	}
	configurations := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	err := c.List(ctx, configurations, client.MatchingFields{"metadata.name": certs.WebhookConfigurationName})
	if err != nil {
		return check.UninstallOptions{}, withRightsAdvice(fmt.Errorf("find the installation: %w", err))
	}
	return check.UninstallOptions{IsUninstalled: true, HasWebhooks: len(configurations.Items) > 0}, nil
}

// orAllNamespaces returns a connection for all namespaces if the user has named none, and that of the context has no
// CephCluster.
func (c connection) orAllNamespaces(ctx context.Context) connection {
	if !c.isDefault {
		return c
	}
	found, err := c.view.ClusterNamespaces(ctx)
	// The rights of the user can be limited to the namespace of the context.
	if !apierrors.IsForbidden(err) && !slices.Contains(found, c.namespace) {
		c.namespace = ""
	}
	return c
}

// requireInstall returns an error if the selected namespace does not exist or rook-clusterset is not installed.
// A webhook configuration without the Deployment is no such error: it blocks Rook, so the user needs the details.
func requireInstall(ctx context.Context, c connection) error {
	if c.namespace != "" {
		if err := requireNamespace(ctx, c, c.namespace); err != nil {
			return err
		}
	}
	state, err := c.installation(ctx)
	if err != nil {
		return err
	}
	if !state.IsUninstalled || state.HasWebhooks {
		return nil
	}
	return unhealthyError{
		errors.New(advice.Install().After("rook-clusterset is not installed. To install it")),
	}
}
