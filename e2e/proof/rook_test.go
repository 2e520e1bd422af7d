package proof_test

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
)

// These variables have the paths of a release of Rook: its directory deploy/examples, and the archive of its image or
// its program. make e2e-rook checks them.
const (
	examplesVariable    = "ROOK_EXAMPLES"
	rookImageVariable   = "ROOK_IMAGE"
	rookProgramVariable = "ROOK_PROGRAM"
)

// csiVariable has the path of a directory with the images or the programs of the CSI driver.
const csiVariable = "CSI"

// partsVariable selects parts by their names, separated by commas. All run if it is empty.
const partsVariable = "ROOK_CLUSTERSET_PARTS"

// TestRook tests rook-clusterset with the real operator of Rook and Ceph 20. Each part has clusters of its own.
func TestRook(t *testing.T) {
	if os.Getenv(examplesVariable) == "" {
		t.Skip("needs root and a release of Rook: run make e2e-rook")
	}
	parts := map[string]func(*proof) []step{
		"mcs": (*proof).mcsSteps, "tutorial": (*proof).tutorialSteps, "peers": (*proof).peersSteps,
		"migration": (*proof).migrationSteps, "volumes": (*proof).volumesSteps, "consumer": (*proof).consumerSteps,
		"osds": (*proof).osdSteps, "by-hand": (*proof).byHandSteps, "host-network": (*proof).hostNetworkSteps,
		"rollback": (*proof).rollbackSteps, "nodes": (*proof).nodesSteps, "quick-start": (*proof).quickStartSteps,
	}
	all := []string{
		"mcs", "tutorial", "peers", "host-network", "migration", "nodes", "rollback", "osds", "by-hand", "volumes",
		"consumer", "quick-start",
	}
	// rook-inputs.sh has the same list.
	withDriver := []string{"tutorial", "peers", "host-network", "migration", "nodes", "quick-start"}
	selected := all
	if names := os.Getenv(partsVariable); names != "" {
		selected = strings.Split(names, ",")
		require.Subset(t, all, selected, "PARTS has an unknown name. The parts are %s.", strings.Join(all, ", "))
	}
	for _, name := range selected {
		var isInterrupted bool
		t.Run(name, func(t *testing.T) {
			p := newRun(t, "make e2e-rook", name, func(ctx context.Context) (string, error) {
				return assets.CephForRook(ctx, os.Getenv(rookProgramVariable))
			})
			p.paths.rookImage = os.Getenv(rookImageVariable)
			if slices.Contains(withDriver, name) {
				p.paths.csi = need(assets.CSI(t.Context(), os.Getenv(csiVariable), os.Getenv(examplesVariable)))(t)
			}
			isInterrupted = p.run(t, parts[name](p))
		})
		if isInterrupted {
			return
		}
	}
}

// example returns the path of a file in Rook's directory deploy/examples.
func example(name string) string { return filepath.Join(os.Getenv(examplesVariable), name) }

var imageLine = regexp.MustCompile(`(?m)^\s+image: (\S+)$`)

// nameImages gives the image of the test the names that Rook's manifests use, so that those need no change.
func (c *cluster) nameImages(ctx context.Context) error {
	manifests := []string{"toolbox.yaml"}
	if os.Getenv(rookImageVariable) == "" {
		manifests = append(manifests, "operator.yaml")
	}
	for _, name := range manifests {
		manifest, err := os.ReadFile(example(name))
		if err != nil {
			return fmt.Errorf("read a manifest of Rook: %w", err)
		}
		match := imageLine.FindSubmatch(manifest)
		if match == nil {
			return fmt.Errorf("%s names no image", example(name))
		}
		for _, n := range []*node.Node{c.node, c.worker} {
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

// installRook installs Rook's operator and its toolbox in the clusters, with the commands of the tutorial.
func (p *proof) installRook(ctx context.Context, pt point, clusters ...*cluster) {
	for _, c := range clusters {
		require.NoError(pt, c.nameImages(ctx))
	}
	p.terminal(ctx, pt).runPages("install-rook", onlyIn(clusters...),
		edit{`rook=https://\S+`, `rook=$` + examplesVariable})
	for _, c := range clusters {
		for _, args := range [][]string{
			// Rook needs the CRDs of the CSI operator, but not its pod. startDriver starts that.
			{"scale", "deployment/ceph-csi-controller-manager", "--replicas=0"},
			{"patch", "configmap/rook-ceph-operator-config", "-p", `{"data":{"ROOK_CEPH_ALLOW_LOOP_DEVICES":"true"}}`},
		} {
			need(c.node.Kubectl(ctx, nil, slices.Concat([]string{"-n", cephNamespace}, args)...))(pt)
		}
	}
}

// installProduct installs cert-manager, and then rook-clusterset with the provider loadbalancer and the flags. The
// namespace of Rook gets its range, but is not enabled.
func (c *cluster) installProduct(ctx context.Context, pt point, flags ...string) {
	require.NoError(pt, c.installWith(ctx, routedSettings, flags...))
	need(c.node.Kubectl(ctx, nil, "annotate", "namespace", cephNamespace,
		"rook-clusterset.io/cidr="+c.global.String()))(pt)
}

// startEast returns a step that starts only east, with Rook and with rook-clusterset, which gets the flags.
func (p *proof) startEast(flags ...string) func(context.Context, point) {
	return func(ctx context.Context, pt point) {
		p.east = need(p.startSite(ctx, sites[0]))(pt)
		p.installRook(ctx, pt, p.east)
		p.east.installProduct(ctx, pt, flags...)
	}
}
