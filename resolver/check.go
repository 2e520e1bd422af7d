package resolver

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

// Check verifies one requirement of a provider. The check command runs it if a namespace uses that provider.
type Check struct {
	// Name identifies the check, and is also the anchor of its section in docs/operate/troubleshooting.md.
	Name string
	// Before is true if the check can also run before rook-clusterset is installed.
	Before bool
	// Always is true if the check should run even when no namespace uses the provider, because a namespace may be
	// asking for the provider without getting it.
	Always bool
	// Run performs the check. Any write that it makes must be a dry run. An error means that the result is unknown.
	Run func(context.Context, CheckInput) (outcome.Outcome, error)
}

// CheckInput gives a Check access to the cluster, with the permissions of the user who runs the command.
type CheckInput struct {
	Client client.Client
	// Providers selects the provider for a namespace.
	Providers *Resolver
	// Namespaces are the namespaces to check.
	Namespaces []string
	// SettingsErr is set if the installation's settings couldn't be read. The providers then use their defaults.
	SettingsErr error
	// Installer describes how the admin changes a setting, so that a remedy can name the right way.
	Installer advice.Installer
	// Namespace is the namespace in which to make dry runs.
	Namespace string
	// KubernetesMinor is the minor version of Kubernetes, such as 33 for 1.33, or zero if it is unknown.
	KubernetesMinor int
	Now             time.Time
}

// FallbackCheck is the name of the check with which a provider recommends fallback Services. The status command shows
// its warning too.
const FallbackCheck = "fallback"

// The names of the other checks of providers whose findings the status or plan command shows too.
const (
	ClustersetCheck  = "clusterset"
	ExternalIPsCheck = "external-ips"
	GatewayCheck     = "gateway"
)
