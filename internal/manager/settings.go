package manager

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

// publishInterval is how often the leader checks that the published settings are still correct.
const publishInterval = time.Minute

// publisher writes the settings of the leader into a ConfigMap of the installation, where the commands read them.
type publisher struct {
	mgr       ctrl.Manager
	namespace string
	settings  v1alpha1.ManagerSettings
}

// Start implements manager.Runnable.
func (p *publisher) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := p.publish(ctx); err != nil && ctx.Err() == nil {
			p.mgr.GetLogger().Error(err, "Failed to publish the settings, so the commands can show a wrong plan")
		}
	}, publishInterval)
	return nil
}

func (p *publisher) publish(ctx context.Context) error {
	text, err := json.MarshalIndent(p.settings, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the settings: %w", err)
	}
	key := client.ObjectKey{Namespace: p.namespace, Name: v1alpha1.SettingsName}
	stored := &corev1.ConfigMap{}
	if err := p.mgr.GetAPIReader().Get(ctx, key, stored); err != nil {
		return fmt.Errorf("read ConfigMap %s, which is part of the installation: %w", key, err)
	}
	if stored.Data[v1alpha1.SettingsKey] == string(text) {
		return nil
	}
	updated := stored.DeepCopy()
	updated.Data = map[string]string{v1alpha1.SettingsKey: string(text)}
	if err := p.mgr.GetClient().
		Patch(ctx, updated, client.MergeFrom(stored), client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("write ConfigMap %s: %w", key, err)
	}
	return nil
}

// PublishedSettings returns the settings that the leader has published in the installation's namespace. If it fails, it
// returns the defaults along with the error.
func PublishedSettings(ctx context.Context, c client.Reader, namespace string) (v1alpha1.ManagerSettings, error) {
	key := client.ObjectKey{Namespace: namespace, Name: v1alpha1.SettingsName}
	stored := &corev1.ConfigMap{}
	if err := c.Get(ctx, key, stored); err != nil {
		return DefaultSettings(), fmt.Errorf("read ConfigMap %s: %w", key, err)
	}
	text, isPublished := stored.Data[v1alpha1.SettingsKey]
	if !isPublished {
		return DefaultSettings(), fmt.Errorf("ConfigMap %s is empty, because the manager has not run yet", key)
	}
	settings := DefaultSettings()
	if err := json.Unmarshal([]byte(text), &settings); err != nil {
		return DefaultSettings(), fmt.Errorf("read the key %s of ConfigMap %s: %w", v1alpha1.SettingsKey, key, err)
	}
	return settings, nil
}

// DefaultSettings returns the settings of a manager without flags.
func DefaultSettings() v1alpha1.ManagerSettings {
	return v1alpha1.ManagerSettings{
		SubmarinerNamespace: defaultSubmarinerNamespace,
		Hold:                metav1.Duration{Duration: 20 * time.Second},
		MaxHeld:             100,
		OrphanGrace:         metav1.Duration{Duration: time.Hour},
		MigrateSettle:       metav1.Duration{Duration: method.DefaultSettings.Settle},
		MigrateSlack:        metav1.Duration{Duration: method.DefaultSettings.Slack},
		MigrateSpread:       metav1.Duration{Duration: method.DefaultSettings.Spread},
		ConnectToDaemons:    true,

		RangeMode:                 v1alpha1.ModeRouted,
		LoadBalancerTrafficPolicy: string(corev1.ServiceExternalTrafficPolicyCluster),
	}
}

// MigrationSettings returns the settings that concern the migration.
func MigrationSettings(s v1alpha1.ManagerSettings) method.Settings {
	return method.Settings{
		Settle: s.MigrateSettle.Duration, Slack: s.MigrateSlack.Duration,
		Spread: s.MigrateSpread.Duration, NoProbes: !s.ConnectToDaemons,
	}
}

// InstalledImage returns the image of the manager container in the Deployment. It finds the container by name, because
// other tools can inject sidecars. If there is no such container, it returns the default image for the version.
func InstalledImage(deployment *appsv1.Deployment, version string) string {
	for _, container := range deployment.Spec.Template.Spec.Containers {
		if container.Name == "manager" {
			return container.Image
		}
	}
	return "ghcr.io/rook-clusterset/rook-clusterset:" + version
}
