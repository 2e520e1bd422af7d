package resolver

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

// Check is a requirement of one provider. The command check runs it if a namespace needs this provider.
type Check struct {
	// Name is also the anchor of its section in docs/troubleshooting.md.
	Name string
	// Before is true if the check also applies before the installation.
	Before bool
	// Always is true if the check also runs while no namespace uses the provider, because one can ask for it in vain.
	Always bool
	// Run writes only dry runs. An error means that the result is unknown.
	Run func(context.Context, CheckInput) (outcome.Outcome, error)
}

// CheckInput is the cluster to check, with the rights of the user.
type CheckInput struct {
	Client client.Client
	// Providers selects the provider of a namespace.
	Providers *Resolver
	// Namespaces are those to check.
	Namespaces []string
	// SettingsErr is why the providers only have the default settings, or nil.
	SettingsErr error
	// Installer says how the admin changes the settings.
	Installer advice.Installer
	// Namespace is for dry runs.
	Namespace string
	// KubernetesMinor is x of the version 1.x, or zero.
	KubernetesMinor int
}
