package advice

import "fmt"

// Installer says how rook-clusterset was installed, so that advice can name what the admin really edits. The zero value
// means that this is unknown.
type Installer struct {
	// HelmRelease is the name of the Helm release, or empty.
	HelmRelease string
	// IsManifests is true if the objects were applied without Helm, for example with kubectl, kustomize or Argo CD.
	IsManifests bool
	// Owner is the object of Flux or Argo CD that applies the installation, or empty. It would undo a change by hand.
	Owner string
}

// Setting is a setting of the installation, which has one name in the chart and another one in the manifests.
type Setting struct {
	helmValue, inManifests string
}

// The settings that advice can name.
var (
	Namespaces     = Setting{"namespaces", "the Rook namespaces in your kustomization"}
	AllowedRanges  = Setting{"range.cidrs", "the ranges of the load-balancer kustomize component"}
	FallbackRanges = Setting{"fallback.cidrs", "the ranges of the fallback kustomize component"}
	GlobalRange    = Setting{"flags.global-cidr", "the --global-cidr flag of the rook-clusterset Deployment"}
	ClusterID      = Setting{"flags.cluster-id", "the --cluster-id flag of the rook-clusterset Deployment"}
)

// Reapply returns a sentence that asks to restore the objects of the installation. It has no command, because one
// without the admin's own settings would reset the image and the flags.
func (i Installer) Reapply() string {
	switch {
	case i.Owner != "":
		return fmt.Sprintf("Force %s to apply the installation again, which restores its objects.", i.Owner)
	case i.HelmRelease != "":
		return fmt.Sprintf("Upgrade Helm release %s with your values, which restores its objects.", i.HelmRelease)
	case i.IsManifests:
		return "Apply your manifests again, including your own changes to them, which restores the objects."
	}
	return "Apply your installation again, with the same tool and the same settings as before."
}

// Set returns a sentence that asks to change a setting. The value describes what to set it to.
func (i Installer) Set(s Setting, value string) string {
	switch {
	case i.Owner != "" && i.HelmRelease != "":
		return fmt.Sprintf("Set the Helm value %s of %s to %s, and commit the change.", s.helmValue, i.Owner, value)
	case i.Owner != "":
		return fmt.Sprintf("Set %s to %s, and commit the change so that %s applies it. If the manifests are rendered "+
			"from the chart, set its %s value instead.", s.inManifests, value, i.Owner, s.helmValue)
	case i.HelmRelease != "":
		return fmt.Sprintf("Set the Helm value %s to %s, and upgrade release %s with all your values.",
			s.helmValue, value, i.HelmRelease)
	case i.IsManifests:
		return fmt.Sprintf("Set %s to %s, and apply your manifests again. If they are rendered from the chart, "+
			"set its %s value instead.", s.inManifests, value, s.helmValue)
	}
	return fmt.Sprintf("Set the Helm value %s to %s. Without Helm, set %s.", s.helmValue, value, s.inManifests)
}

// SetClusterID returns advice to give the cluster an ID. The mcs provider refuses the cluster's own
// addresses if the ID differs from Submariner's.
func (i Installer) SetClusterID() string {
	return i.Set(ClusterID, "a unique ID for this cluster") +
		" If you use Submariner, the ID must match this cluster's ID in Submariner."
}
