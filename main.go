// Command rook-clusterset gives the mons and OSDs of a Rook Ceph cluster addresses that its peer clusters can dial.
package main

import (
	"os"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin"
)

// version is set by the linker when a release is built.
var version = "devel"

//go:generate go tool -modfile=hack/tools/go.mod controller-gen object crd paths=./api/v1alpha1 output:crd:dir=manifests/chart/files
//go:generate go run ./hack/generate

func main() {
	os.Exit(plugin.Main(ctrl.SetupSignalHandler(), version, os.Args, os.Stdin, os.Stdout, os.Stderr))
}
