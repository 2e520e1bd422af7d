// Package assets finds, downloads or builds the programs that the tests start, by the scripts beside it.
package assets

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// Program returns the path of a program: etcd, kube-apiserver, kubectl, cert-manager, controllers (of Kubernetes), or
// another program of Kubernetes. Compiling one for the first time takes minutes; the progress goes to the standard
// error.
func Program(ctx context.Context, name string) (string, error) {
	if path, ok := programs.Load(name); ok {
		return path.(string), nil
	}
	path, err := run(ctx, "program.sh", name)
	if err != nil {
		return "", err
	}
	programs.Store(name, path)
	return path, nil
}

// programs are the paths that the script has returned to this process, by name.
var programs sync.Map

// Nodes returns the directory with the programs and images of a node.
func Nodes(ctx context.Context) (string, error) { return run(ctx, "nodes.sh") }

// Ceph returns the directory that has Ceph 18: its root file system in ceph-root, and its image in ceph.tar. Only root
// can create it.
func Ceph(ctx context.Context) (string, error) { return run(ctx, "ceph.sh") }

// NewestCeph is the name of the newest release of Ceph that Debian has.
const NewestCeph = "newest"

// CephRelease is Ceph for the release 18, for NewestCeph, or for the number of that release. For the release "image",
// the directory only has ceph-root, which comes from the archive that the variable ROOK_CLUSTERSET_CEPH_IMAGE names.
func CephRelease(ctx context.Context, release string) (string, error) {
	if release == "image" {
		return run(ctx, "ceph-image.sh", os.Getenv("ROOK_CLUSTERSET_CEPH_IMAGE"))
	}
	return run(ctx, "ceph.sh", release)
}

// CephForRook returns a directory like that of Ceph, with Ceph 20. If the path of Rook's program is not empty, the
// image can also run Rook's operator.
func CephForRook(ctx context.Context, rook string) (string, error) { return run(ctx, "rook.sh", rook) }

// Guest returns the directory with the kernel, the initramfs and the disk of a guest. The disk has the programs of a
// node, BusyboxImage and the images of these archives.
func Guest(ctx context.Context, archives ...string) (string, error) {
	return run(ctx, "guest.sh", archives...)
}

// GuestWithoutKubernetes is like Guest for a test that only needs the kernel, and saves compiling the node's programs.
func GuestWithoutKubernetes(ctx context.Context) (string, error) {
	return run(ctx, "guest.sh", "--without-kubernetes")
}

// BusyboxImage is the name under which a guest has Debian's busybox.
const BusyboxImage = "busybox:stable"

// CSI returns a directory with an archive NAME.tar for each image of the CSI driver. inputs has their archives or
// their programs, and examples is the directory deploy/examples of Rook, which gives the images their names.
func CSI(ctx context.Context, inputs, examples string) (string, error) {
	return run(ctx, "csi.sh", inputs, examples)
}

// PostgreSQL returns the path of an archive with the image postgres:15.
func PostgreSQL(ctx context.Context) (string, error) { return run(ctx, "postgresql.sh") }

// CloudNativePG returns the path of an archive with the image of that operator. inputs is a directory with its release
// manifest, and with its image or its program.
func CloudNativePG(ctx context.Context, inputs string) (string, error) {
	return run(ctx, "cnpg.sh", inputs)
}

// Prometheus returns the directory with prometheus and promtool.
func Prometheus(ctx context.Context) (string, error) { return run(ctx, "prometheus.sh") }

// Helm returns the directory with helm.
func Helm(ctx context.Context) (string, error) { return run(ctx, "helm.sh") }

// CertManagerCRDs returns the directory with the CustomResourceDefinitions of cert-manager, in its Go module.
func CertManagerCRDs(ctx context.Context) (string, error) {
	// Unlike `go list -m`, listing a package downloads its module.
	dir, err := goList(ctx, "-find", "-f", "{{.Module.Dir}}", "github.com/cert-manager/cert-manager/pkg/apis/meta/v1")
	return filepath.Join(dir, "deploy", "crds"), err
}

// ModuleRoot returns the directory of the module that the process runs in.
func ModuleRoot(ctx context.Context) (string, error) { return goList(ctx, "-m", "-f", "{{.Dir}}") }

func goList(ctx context.Context, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, "go", append([]string{"list"}, args...)...).Output()
	if err != nil {
		return "", fmt.Errorf("find a Go module with go list %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}

func run(ctx context.Context, script string, args ...string) (string, error) {
	root, err := ModuleRoot(ctx)
	if err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(root, "e2e", "support", "assets", script), args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("provide programs by e2e/support/assets/%s: %w", script, err)
	}
	return strings.TrimSpace(string(out)), nil
}
