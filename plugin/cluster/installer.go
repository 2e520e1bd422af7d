package cluster

import (
	"cmp"
	"regexp"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube/gitops"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/iprange"
)

// helmReleaseAnnotation is on each object that Helm has installed. The output of `helm template` doesn't have it.
const helmReleaseAnnotation = "meta.helm.sh/release-name"

// Installer returns how rook-clusterset was installed, as far as the user may read its Deployment.
func (c Connection) Installer() advice.Installer {
	if c.Manager == nil || c.Manager.Name == "" {
		return advice.Installer{}
	}
	release := c.Manager.Annotations[helmReleaseAnnotation]
	installer := advice.Installer{HelmRelease: release, IsManifests: release == ""}
	if owner, isOwned := gitops.OwnerOf(c.Manager); isOwned {
		installer.Owner = owner.String()
	}
	return installer
}

// Versions are the releases of this plugin and of the installation. Each is empty if it is unknown.
type Versions struct{ Plugin, Installed string }

// pseudoVersion matches the time and the hash in the version that Go gives a commit between releases.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-[0-9a-f]{12}`)

// Differ returns whether both versions are known releases, and not the same one.
func (v Versions) Differ() bool {
	plugin, err := version.ParseSemantic(v.Plugin)
	if err != nil || pseudoVersion.MatchString(v.Plugin) {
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

// explain returns the remedy for those states of a namespace that follow from the installation. If the general message
// doesn't name the cause either, Found has a better one.
func (c Connection) explain(s inventory.Snapshot) map[reason.Code]outcome.Outcome {
	installer := c.Installer()
	explained := map[reason.Code]outcome.Outcome{
		reason.ClusterIDUnknown:   {Do: advice.Text{Words: installer.SetClusterID()}},
		reason.LookupUnconfigured: {Do: advice.Text{Words: installer.DescribeMCS()}},
	}
	if s.IsUnnamed {
		explained[reason.NoRights] = outcome.Outcome{
			Do: advice.Say("%s See %sset-up/install.md#name-rooks-namespaces.",
				installer.Set(advice.Namespaces, "a list that also includes "+s.Namespace), advice.Docs),
		}
	}
	areRangesKnown := c.SettingsErr == nil || c.missing
	if s.Cluster == nil || !areRangesKnown {
		return explained
	}
	use := iprange.RangeUse{
		Namespace: s.Namespace, Annotation: s.NamespaceSettings.CIDR, Provider: s.Cluster.Provider,
		Installer: installer,
	}
	// The leader only publishes valid ranges.
	use.Allowed, _ = resolver.ParseCIDRs(c.Settings.RangeCIDRs...)
	if found, isMissing := use.Missing(); isMissing {
		explained[reason.NoServiceExportKind] = found
	}
	if found, isDisallowed := use.Disallowed(); isDisallowed {
		if c.missing {
			found = outcome.Fail(installer.Set(advice.AllowedRanges, "a list that covers "+use.Annotation),
				"namespace %s has the range %s, which the installation will have to allow", s.Namespace, use.Annotation)
		}
		explained[reason.RangeInvalid] = found
	}
	return explained
}

// rewrite replaces the general texts of the diagnosis by those that know the installation.
func rewrite(d *health.Diagnosis, explained map[reason.Code]outcome.Outcome) {
	for i := range d.Findings {
		f := &d.Findings[i]
		if found, isExplained := explained[f.Code]; isExplained {
			f.Message, f.Remedy = cmp.Or(found.Found, f.Message), found.Do
		}
	}
	for i := range d.Daemons {
		daemon := &d.Daemons[i]
		if found, isExplained := explained[daemon.Code]; isExplained {
			daemon.Remedy = found.Do
			if found.Found != "" {
				daemon.Message = "waits for a usable range of global IPs"
			}
		}
	}
}
