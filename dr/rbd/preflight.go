package rbd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// releasesPage is the URL of the page that says what the script needs.
const releasesPage = advice.Docs + "reference/limits.md#ceph-releases"

// minPython is the oldest Python that the script supports. Ceph's images have had it since they moved to CentOS
// Stream 9. `make lint` enforces it.
var minPython = version.MajorMinor(3, 9)

// Preflight is what the script has found in its container and in the Ceph cluster.
type Preflight struct {
	// Daemons has each version that a daemon runs. There are several during an upgrade.
	Daemons []Version `json:"daemons"`
	// Client is the version of the container's librbd, and Python that of its Python, such as "3.9.23".
	Client Version `json:"client"`
	Python string  `json:"python"`
	// Missing names the functions and libraries that the script uses, but that the container lacks.
	Missing []string `json:"missing"`
}

// RunPreflight logs in to Ceph, and looks at the container. If the login fails, the error has the version of the client
// and the type of its key.
func RunPreflight(ctx context.Context, call Caller) (Preflight, error) {
	return ask[Preflight](ctx, Pool{Call: call}, "preflight")
}

// Versions returns the versions of the daemons and of the client, in ascending order and without duplicates.
func (p Preflight) Versions() []Version {
	versions := append(slices.Clone(p.Daemons), p.Client)
	slices.SortFunc(versions, Version.Compare)
	return slices.Compact(versions)
}

// ImageFault says why the container needs another image, in a clause that can follow "its image", or returns "".
func (p Preflight) ImageFault() string {
	python, err := version.ParseGeneric(p.Python)
	switch {
	case err == nil && python.LessThan(minPython):
		return fmt.Sprintf("has Python %s, but needs %s or later", p.Python, minPython)
	case len(p.Missing) > 0:
		return "lacks " + strings.Join(p.Missing, ", ")
	case p.Client.HasKnownFaults() && !slices.Contains(p.Daemons, p.Client):
		return fmt.Sprintf("has Ceph %s, which can crash in a forced failover", p.Client)
	case !p.Client.ReadsAES256K() && slices.ContainsFunc(p.Daemons, Version.ReadsAES256K):
		return fmt.Sprintf("has Ceph %s, which can't log in once its key has been rotated to the type aes256k",
			p.Client)
	}
	return ""
}

// ToolboxWarnings returns the warnings about the named cluster, for a preflight that has run in its toolbox.
func (p Preflight) ToolboxWarnings(cluster string) (warnings []advice.Warning) {
	add := func(text, remedy string) {
		warning := advice.Warning{Subject: cluster, Text: text, Remedy: remedy + " (" + releasesPage + ")."}
		if !slices.ContainsFunc(warnings, func(other advice.Warning) bool { return other.Text == text }) {
			warnings = append(warnings, warning)
		}
	}
	if fault := p.ImageFault(); fault != "" {
		add("the image of Rook's toolbox "+fault, "Give Deployment rook-ceph-tools the image of the CephCluster, or "+
			"the volume commands may fail in a disaster")
	}
	for _, v := range p.Versions() {
		switch {
		case v.HasKnownFaults() && slices.Contains(p.Daemons, v):
			add(fmt.Sprintf("Ceph %s can crash in a forced failover, and can hang when mirroring is disabled", v),
				"Upgrade the CephCluster, the toolbox and the volume agent to 19.2.3 or later")
		case !v.IsTested() && !v.HasKnownFaults():
			add(fmt.Sprintf("the volume commands haven't been tested with Ceph %d", v.Major), "They depend on "+
				"internal objects of RBD, so try a planned and a forced failover with a test volume before you rely "+
				"on them")
		}
	}
	return warnings
}

// DescribeAgentFault returns a message for the ImageFault of a volume agent. agent names it, as in "the volume agent in
// west".
func DescribeAgentFault(agent, fault string) string {
	return fmt.Sprintf("the image of %s %s. Give it the image of the CephCluster (%s)", agent, fault, releasesPage)
}
