package cluster

import (
	"cmp"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/loadbalancer"
)

// helmReleaseAnnotation is on each object that Helm has installed. The output of `helm template` doesn't have it.
const helmReleaseAnnotation = "meta.helm.sh/release-name"

// Installer returns how rook-clusterset was installed, as far as the user may read its Deployment.
func (c Connection) Installer() advice.Installer {
	if c.Manager == nil || c.Manager.Name == "" {
		return advice.Installer{}
	}
	release := c.Manager.Annotations[helmReleaseAnnotation]
	return advice.Installer{HelmRelease: release, IsManifests: release == ""}
}

// Versions are the releases of this plugin and of the installation. Each is empty if it is unknown.
type Versions struct{ Plugin, Installed string }

// Differ returns whether both versions are known releases, and not the same one.
func (v Versions) Differ() bool {
	plugin, err := version.ParseSemantic(v.Plugin)
	if err != nil {
		return false
	}
	order, err := plugin.Compare(v.Installed)
	return err == nil && order != 0
}

// Versions returns the releases of the plugin and of the installed Deployment. If the image has no version as its tag,
// the label with the version of the manifests counts.
func (c Connection) Versions() Versions {
	v := Versions{Plugin: c.PluginVersion}
	if c.Manager == nil {
		return v
	}
	if tag := versionTag.FindStringSubmatch(manager.InstalledImage(c.Manager, "")); tag != nil {
		v.Installed = tag[1]
	}
	v.Installed = cmp.Or(v.Installed, c.Manager.Labels["app.kubernetes.io/version"])
	return v
}

// explain returns the cause and the remedy for those states of a namespace that follow from the installation.
func (c Connection) explain(s inventory.Snapshot) map[reason.Code]outcome.Outcome {
	if s.Cluster == nil || c.SettingsErr != nil {
		return nil
	}
	use := loadbalancer.RangeUse{
		Namespace: s.Namespace, Annotation: s.NamespaceSettings.CIDR, Provider: s.Cluster.Provider,
		Installer: c.Installer(),
	}
	// The leader only publishes valid ranges.
	use.Allowed, _ = resolver.ParseCIDRs(c.Settings.LoadBalancerCIDRs...)
	if found, isMissing := use.Missing(); isMissing {
		return map[reason.Code]outcome.Outcome{reason.NoServiceExportKind: found}
	}
	if found, isDisallowed := use.Disallowed(); isDisallowed {
		return map[reason.Code]outcome.Outcome{reason.RangeInvalid: found}
	}
	return nil
}

// rewrite replaces the general texts of the diagnosis by those that know the installation.
func rewrite(d *health.Diagnosis, explained map[reason.Code]outcome.Outcome) {
	for i := range d.Findings {
		if found, isExplained := explained[d.Findings[i].Code]; isExplained {
			d.Findings[i].Message, d.Findings[i].Remedy = found.Found, found.Do
		}
	}
	for i := range d.Daemons {
		if found, isExplained := explained[d.Daemons[i].Code]; isExplained {
			d.Daemons[i].Message, d.Daemons[i].Remedy = "waits for a usable range of global IPs", found.Do
		}
	}
}
