package advice

import "fmt"

// Installer says how rook-clusterset was installed, so that advice can name what the admin actually has to edit. The
// zero value means that we don't know.
type Installer struct {
	// HelmRelease is the name of the Helm release, or empty.
	HelmRelease string
	// IsManifests is true if the objects were applied without Helm, for example with kubectl or Argo CD.
	IsManifests bool
	// Owner names the Flux or Argo CD object that applies the installation, and that would undo a manual change. It is
	// empty if there is no such object.
	Owner string
}

// Setting is the name of a value in the Helm chart.
type Setting string

// The settings that advice can name.
const (
	Namespaces     Setting = "namespaces"
	AllowedRanges  Setting = "range.cidrs"
	FallbackRanges Setting = "fallback.cidrs"
	GlobalRange    Setting = "flags.global-cidr"
	ClusterID      Setting = "flags.cluster-id"

	MonitoringLabels Setting = "monitoring.labels"
)

// Reapply returns a sentence that tells the admin to restore the installation's objects. It doesn't include a command,
// because one that lacks the admin's own settings would reset the image and the flags.
func (i Installer) Reapply() string {
	switch {
	case i.Owner != "":
		return fmt.Sprintf("Force %s to apply the installation again, which restores its objects.", i.Owner)
	case i.HelmRelease != "":
		return fmt.Sprintf("Upgrade Helm release %s with your values, which restores its objects.", i.HelmRelease)
	case i.IsManifests:
		return "Apply the same manifests again, which restores the objects."
	}
	return "Apply your installation again, with the same tool and the same settings as before."
}

// Set returns a sentence that tells the admin to change a setting. value describes the new value in words.
func (i Installer) Set(s Setting, value string) string {
	const howToRender = Docs + "set-up/install.md#change-the-defaults"
	switch {
	case i.Owner != "" && i.HelmRelease != "":
		return fmt.Sprintf("Set the Helm value %s of %s to %s, and commit the change.", s, i.Owner, value)
	case i.Owner != "":
		return fmt.Sprintf("Set the Helm value %s to %s, and commit the change so that %s applies it. If you "+
			"commit plain manifests, render them with that value (%s).", s, value, i.Owner, howToRender)
	case i.HelmRelease != "":
		return fmt.Sprintf("Set the Helm value %s to %s, and upgrade release %s with all your values.",
			s, value, i.HelmRelease)
	case i.IsManifests:
		return fmt.Sprintf("Set the Helm value %s to %s, render the manifests from the chart, and apply them (%s).",
			s, value, howToRender)
	}
	return fmt.Sprintf("Set the Helm value %s to %s.", s, value)
}

// SetClusterID returns advice to give the cluster an ID. The mcs provider refuses the cluster's own
// addresses if the ID differs from Submariner's.
func (i Installer) SetClusterID() string {
	return i.Set(ClusterID, "a unique ID for this cluster") +
		" If you use Submariner, the ID must match this cluster's ID in Submariner."
}

// OtherMCSPage explains the settings for an MCS implementation other than Submariner.
const OtherMCSPage = Docs + "set-up/other-mcs.md"

// PlainName says when to ask for the DNS name without a cluster ID, and why that isn't the default.
const PlainName = "If the MCS implementation only answers <service>.<namespace>.svc.clusterset.local, set " +
	"--dns-without-cluster-id, which is only safe if no peer exports a Service of the same name and namespace"

// DescribeMCS returns advice to give the manager what it otherwise reads from Submariner.
func (i Installer) DescribeMCS() string {
	return "Without Submariner, the manager needs some flags (" + OtherMCSPage + "). " +
		i.Set(GlobalRange, "this cluster's range of global IPs") + " Also set --cluster-id. " + PlainName + "."
}
