// Command rook-clusterset connects Rook Ceph clusters for mirroring and disaster recovery. It gives their mons and OSDs
// addresses that peer clusters can reach, and it protects, verifies and fails over PVCs between those clusters.
//
// The same program is the manager (internal/manager), the volume agent (dr/agent) and the kubectl plugin (plugin). Its
// first argument selects which of them runs.
package main

import (
	"os"
	"runtime/debug"

	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/plugin"
	"github.com/rook-clusterset/rook-clusterset/webhook/addaddress"
)

// version is set by the linker in the builds of make and of a release.
var version string

//go:generate go tool -modfile=hack/tools/go.mod controller-gen object crd paths=./api/v1alpha1 output:crd:dir=manifests/chart/files
//go:generate go run ./hack/generate

func main() {
	os.Exit(plugin.Main(ctrl.SetupSignalHandler(), rootCommand(os.Args[0]), os.Args, os.Stdin, os.Stdout, os.Stderr))
}

// rootCommand returns the commands of the kubectl plugin and those of the container image. program is the name by which
// the user called the binary.
func rootCommand(program string) *cobra.Command {
	build, _ := debug.ReadBuildInfo()
	version := versionOf(version, build)
	servers := []*cobra.Command{manager.Command(version), agent.Command(version)}
	for _, server := range servers {
		// These run in pods, so a user of the plugin has no reason to see them.
		server.Hidden = plugin.IsCalledByKubectl(program)
	}
	root := plugin.Root(version, program, servers...)
	addaddress.AddCommand(root)
	return root
}

// versionOf returns the version that the linker has set, or else the version of the module, which go install records.
func versionOf(linked string, build *debug.BuildInfo) string {
	switch {
	case linked != "":
		return linked
	case build == nil || build.Main.Version == "" || build.Main.Version == "(devel)":
		return "devel"
	}
	return build.Main.Version
}
