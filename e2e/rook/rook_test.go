// Package rook_test tests rook-clusterset with the real Rook operator, the CSI driver and Ceph 20.
// e2e/README.md describes its parts and the inputs that they need.
package rook_test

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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// These variables have the paths of a release of Rook: its directory deploy/examples, and the archive of its image or
// its program. make e2e-rook checks them.
const (
	rookImageVariable   = "ROOK_IMAGE"
	rookProgramVariable = "ROOK_PROGRAM"
)

// csiVariable has the path of a directory with the images or the programs of the CSI driver.
const csiVariable = "CSI"

// partsVariable selects parts by their names, separated by commas. All run if it is empty.
const partsVariable = "ROOK_CLUSTERSET_PARTS"

// anyWarning matches a warning of the plugin, which either starts a line or follows the name of a PVC.
const anyWarning = "[Ww]arning:"

// part is the state of one part of the test. Its methods are the points.
type part struct{ *rig.Rig }

// TestRook tests rook-clusterset with the real operator of Rook and Ceph 20. Each part has clusters of its own.
func TestRook(t *testing.T) {
	if os.Getenv(rig.ExamplesVariable) == "" {
		t.Skip("needs root and a release of Rook: run make e2e-rook")
	}
	parts := map[string]func(*part) []rig.Step{
		"mcs": (*part).mcsSteps, "failover": (*part).failoverSteps, "peers": (*part).peersSteps,
		"migration": (*part).migrationSteps, "volumes": (*part).volumesSteps, "consumer": (*part).consumerSteps,
		"osds": (*part).osdSteps, "by-hand": (*part).byHandSteps, "host-network": (*part).hostNetworkSteps,
		"rollback": (*part).rollbackSteps, "nodes": (*part).nodesSteps, "quick-start": (*part).quickStartSteps,
		"verify": (*part).verifySteps, "agent": (*part).agentSteps, "rehearsal": (*part).rehearsalSteps,
		"submariner": (*part).submarinerSteps, "flux": flux.steps, "argocd": argoCD.steps,
		"takeover": (*part).takeoverSteps, "points": (*part).pointsSteps, "cephfs": (*part).cephFSSteps,
		"group": (*part).groupSteps, "operators": (*part).operatorsSteps,
	}
	all := []string{
		"mcs", "failover", "peers", "host-network", "migration", "nodes", "rollback", "osds", "by-hand", "volumes",
		"consumer", "quick-start", "verify", "agent", "rehearsal", "submariner", "flux", "argocd", "takeover",
		"points", "cephfs", "group", "operators",
	}
	// inputs.sh has the same list.
	withDriver := []string{
		"failover", "peers", "host-network", "migration", "nodes", "quick-start", "verify", "agent", "rehearsal",
		"submariner", "flux", "argocd", "points", "group", "operators",
	}
	selected := all
	if names := os.Getenv(partsVariable); names != "" {
		selected = strings.Split(names, ",")
		require.Subset(t, all, selected, "PARTS has an unknown name. The parts are %s.", strings.Join(all, ", "))
	}
	for _, name := range selected {
		var isInterrupted bool
		t.Run(name, func(t *testing.T) {
			ceph := func(ctx context.Context) (string, error) {
				return assets.CephForRook(ctx, os.Getenv(rookProgramVariable))
			}
			p := &part{rig.New(t, "make e2e-rook", name, ceph)}
			p.Paths.RookImage = os.Getenv(rookImageVariable)
			if slices.Contains(withDriver, name) {
				p.Paths.CSI = rig.Need(assets.CSI(t.Context(), os.Getenv(csiVariable),
					os.Getenv(rig.ExamplesVariable)))(t)
			}
			isInterrupted = p.Run(t, parts[name](p))
		})
		if isInterrupted {
			return
		}
	}
}

// example returns the path of a file in Rook's directory deploy/examples.
func example(name string) string { return filepath.Join(os.Getenv(rig.ExamplesVariable), name) }

var imageLine = regexp.MustCompile(`(?m)^\s+image: (\S+)$`)

// nameImages gives the image of the test the names that Rook's manifests use, so that those need no change.
func nameImages(ctx context.Context, c *rig.Cluster) error {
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

// installRook installs Rook's operator and its toolbox in the clusters, from Rook's own manifests.
func (p *part) installRook(ctx context.Context, pt rig.Point, clusters ...*rig.Cluster) {
	for _, c := range clusters {
		require.NoError(pt, nameImages(ctx, c))
		rig.Need(c.Node.Kubectl(ctx, nil, "-n", rig.CephNamespace, "create", "-f", example("crds.yaml"),
			"-f", example("common.yaml"), "-f", example("csi-operator.yaml")))(pt)
		require.NoError(pt, c.Node.WaitForCRDs(ctx))
		for _, args := range [][]string{
			{"create", "-f", example("operator.yaml"), "-f", example("toolbox.yaml")},
			{"rollout", "status", rig.OperatorDeployment, untilHang},
			// Rook needs the CRDs of the CSI operator, but not its pod. startDriver starts that.
			{"scale", "deployment/ceph-csi-controller-manager", "--replicas=0"},
			{"patch", "configmap/rook-ceph-operator-config", "-p", `{"data":{"ROOK_CEPH_ALLOW_LOOP_DEVICES":"true"}}`},
		} {
			rig.Need(c.Node.Kubectl(ctx, nil, slices.Concat([]string{"-n", rig.CephNamespace}, args)...))(pt)
		}
	}
}

// installProduct installs cert-manager, and then rook-clusterset with the range provider and the flags. The
// namespace of Rook gets its range, but is not enabled.
func installProduct(ctx context.Context, pt rig.Point, c *rig.Cluster, flags ...string) {
	require.NoError(pt, c.InstallWith(ctx, rig.RoutedSettings, flags...))
	rig.Need(c.Node.Kubectl(ctx, nil, "annotate", "namespace", rig.CephNamespace,
		"rook-clusterset.io/cidr="+c.Global.String()))(pt)
}

// startEast returns a step that starts only east, with Rook and with rook-clusterset, which gets the flags.
func (p *part) startEast(flags ...string) func(context.Context, rig.Point) {
	return func(ctx context.Context, pt rig.Point) {
		p.East = rig.Need(p.StartSite(ctx, rig.Sites[0]))(pt)
		p.installRook(ctx, pt, p.East)
		installProduct(ctx, pt, p.East, flags...)
	}
}

// onlyIn limits the loops of the quick start to the clusters.
func onlyIn(clusters ...*rig.Cluster) rig.Edit {
	var ids []string
	for _, c := range clusters {
		ids = append(ids, c.ID)
	}
	return rig.Edit{Pattern: "for c in east west", Text: "for c in " + strings.Join(ids, " ")}
}
