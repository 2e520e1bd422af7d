// Package sites starts Kubernetes clusters with the real Rook, CSI driver and Ceph, and attaches tests to two sites
// that are already running, which can also be somebody's own. e2e/README.md describes both.
package sites

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// These variables have the archive of Rook's image, or its program. inputs.sh checks them.
const (
	rookImageVariable   = "ROOK_IMAGE"
	rookProgramVariable = "ROOK_PROGRAM"
)

// csiVariable has the path of a directory with the images or the programs of the CSI driver.
const csiVariable = "CSI"

// UntilHang is the flag that makes kubectl wait as long as the tests do.
var UntilHang = "--timeout=" + process.HangTimeout.String()

// Builder starts clusters on this machine.
type Builder struct{ *rig.Rig }

// NewBuilder skips the test unless the command runs it. Builders with different names can run at the same time.
func NewBuilder(t *testing.T, command, name string, needsDriver bool) *Builder {
	t.Helper()
	p := &Builder{rig.New(t, command, name, func(ctx context.Context) (string, error) {
		return assets.CephForRook(ctx, os.Getenv(rookProgramVariable))
	})}
	p.Paths.RookImage = os.Getenv(rookImageVariable)
	if needsDriver {
		p.Paths.CSI = rig.Need(assets.CSI(t.Context(), os.Getenv(csiVariable), os.Getenv(rig.ExamplesVariable)))(t)
	}
	return p
}

// Example returns the path of a file in Rook's directory deploy/examples.
func Example(name string) string { return filepath.Join(os.Getenv(rig.ExamplesVariable), name) }

var imageLine = regexp.MustCompile(`(?m)^\s+image: (\S+)$`)

// NameImages gives the image of the test the names that Rook's manifests use, so that those need no change.
func NameImages(ctx context.Context, c *rig.Cluster) error {
	manifests := []string{"toolbox.yaml"}
	if os.Getenv(rookImageVariable) == "" {
		manifests = append(manifests, "operator.yaml")
	}
	for _, name := range manifests {
		manifest, err := os.ReadFile(Example(name))
		if err != nil {
			return fmt.Errorf("read a manifest of Rook: %w", err)
		}
		match := imageLine.FindSubmatch(manifest)
		if match == nil {
			return fmt.Errorf("%s names no image", Example(name))
		}
		for _, n := range []*node.Node{c.Node, c.Worker} {
			if n == nil {
				continue
			}
			if err := n.TagImage(ctx, node.CephImage, string(match[1])); err != nil {
				return err
			}
		}
	}
	return nil
}

// InstallRook installs Rook's operator and its toolbox in the clusters, from Rook's own manifests.
func (p *Builder) InstallRook(ctx context.Context, st rig.T, clusters ...*rig.Cluster) {
	for _, c := range clusters {
		require.NoError(st, NameImages(ctx, c))
		rig.Need(c.API.Kubectl(ctx, nil, "-n", rig.CephNamespace, "create", "-f", Example("crds.yaml"),
			"-f", Example("common.yaml"), "-f", Example("csi-operator.yaml")))(st)
		require.NoError(st, c.API.WaitForCRDs(ctx))
		for _, args := range [][]string{
			{"create", "-f", Example("operator.yaml"), "-f", Example("toolbox.yaml")},
			{"rollout", "status", rig.OperatorDeployment, UntilHang},
			// Rook needs the CRDs of the CSI operator, but not its pod. StartDriver starts that.
			{"scale", "deployment/ceph-csi-controller-manager", "--replicas=0"},
			{"patch", "configmap/rook-ceph-operator-config", "-p", `{"data":{"ROOK_CEPH_ALLOW_LOOP_DEVICES":"true"}}`},
		} {
			rig.Need(c.API.Kubectl(ctx, nil, slices.Concat([]string{"-n", rig.CephNamespace}, args)...))(st)
		}
	}
}

// InstallProduct installs cert-manager, and then rook-clusterset with the range provider and the flags. The
// namespace of Rook gets its range, but is not enabled.
func InstallProduct(ctx context.Context, st rig.T, c *rig.Cluster, flags ...string) {
	require.NoError(st, c.InstallWith(ctx, rig.RoutedSettings, flags...))
	rig.Need(c.API.Kubectl(ctx, nil, "annotate", "namespace", rig.CephNamespace,
		"rook-clusterset.io/cidr="+c.Global.String()))(st)
}

// StartEast returns a step that starts only east, with Rook and with rook-clusterset, which gets the flags.
func (p *Builder) StartEast(flags ...string) func(context.Context, rig.T) {
	return func(ctx context.Context, st rig.T) {
		p.East = rig.Need(p.StartSite(ctx, rig.Sites[0]))(st)
		p.InstallRook(ctx, st, p.East)
		InstallProduct(ctx, st, p.East, flags...)
	}
}

// OnlyIn limits the loops of the quick start to the clusters.
func OnlyIn(clusters ...*rig.Cluster) rig.Edit {
	var ids []string
	for _, c := range clusters {
		ids = append(ids, c.ID)
	}
	return rig.Edit{Pattern: "for c in east west", Text: "for c in " + strings.Join(ids, " ")}
}
