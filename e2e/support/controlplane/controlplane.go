// Package controlplane starts a real etcd and kube-apiserver, the controllers of Kubernetes and cert-manager that the
// tests need, and replicas of rook-clusterset. All are processes on loopback, without root.
//
// It simulates the kubelet and kube-proxy: Secrets are written to directories, and Services forward connections to
// processes.
package controlplane

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/credentials"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

const pollInterval = 50 * time.Millisecond

// keepVariable keeps the files of the control plane if it is set.
const keepVariable = "ROOK_CLUSTERSET_KEEP"

// Plane is a running control plane.
type Plane struct {
	// Config and Kubeconfig have administrator permissions.
	Config     *rest.Config
	Kubeconfig string
	Client     client.WithWatch

	dir    string
	egress *egress
	pki    *credentials.Authority
	// certManager is nil after StartWithoutCertManager.
	certManager *process.Process
	etcd        *process.Process
	apiServer   *process.Process
	processes   process.Group

	// lifetime ends with Stop, which waits for background.
	lifetime   context.Context
	end        context.CancelFunc
	background sync.WaitGroup

	mu sync.Mutex
	// replicas has all replicas that were started.
	replicas []*Replica

	endpointsOfPods atomic.Bool
}

// Start builds missing programs, and starts everything except rook-clusterset. The caller must call Stop. After an
// error, the logs remain.
func Start(ctx context.Context) (*Plane, error) {
	p, err := StartWithoutCertManager(ctx)
	if err != nil {
		return nil, err
	}
	if err := p.startCertManager(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start cert-manager (the logs are in %s): %w", p.dir, err), p.stop())
	}
	return p, nil
}

// StartWithoutCertManager is like Start, but need not compile cert-manager. Replicas then need IssueCertificate.
func StartWithoutCertManager(ctx context.Context) (*Plane, error) {
	dir, err := os.MkdirTemp("", "clusterset")
	if err != nil {
		return nil, fmt.Errorf("create a directory for the control plane: %w", err)
	}
	p := &Plane{dir: dir, Kubeconfig: filepath.Join(dir, "kubeconfig")}
	p.lifetime, p.end = context.WithCancel(context.Background())
	if err := p.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start the control plane (its logs are in %s): %w", dir, err), p.stop())
	}
	return p, nil
}

func (p *Plane) start(ctx context.Context) error {
	pki, err := credentials.NewAuthority(p.dir)
	if err != nil {
		return err
	}
	p.pki = pki
	addresses := []net.IP{net.IPv4(127, 0, 0, 1), net.ParseIP(kubernetesServiceIP)}
	if err := pki.Server("apiserver", []string{"localhost", "kubernetes.default.svc"}, addresses...); err != nil {
		return err
	}
	if p.egress, err = startEgress(filepath.Join(p.dir, "egress.sock")); err != nil {
		return err
	}
	etcd, err := p.startEtcd(ctx)
	if err != nil {
		return err
	}
	host, err := p.startAPIServer(ctx, pki, etcd)
	if err != nil {
		return err
	}
	if p.Config, err = pki.Admin(host); err != nil {
		return err
	}
	if err := credentials.WriteKubeconfig(p.Kubeconfig, p.Config); err != nil {
		return err
	}
	if err := p.waitForAPIServer(ctx); err != nil {
		return err
	}
	if p.Client, err = client.NewWithWatch(p.Config, client.Options{Scheme: scheme.Scheme}); err != nil {
		return fmt.Errorf("create a client: %w", err)
	}
	p.egress.services.Store(&p.Client)
	_, err = p.run(ctx, "controllers", "--kubeconfig="+p.Kubeconfig)
	return err
}

// run starts a program of package assets until Stop.
func (p *Plane) run(ctx context.Context, name string, args ...string) (*process.Process, error) {
	program, err := assets.Program(ctx, name)
	if err != nil {
		return nil, err
	}
	var env []string
	if name != "kube-apiserver" {
		// The other programs mostly wait. More threads would use CPU time to look for work.
		env = []string{"GOMAXPROCS=1"}
	}
	return p.processes.Start(p.dir, name, program, env, args...)
}

// Stop ends all processes, and removes their files.
func (p *Plane) Stop() error {
	err := p.stop()
	if os.Getenv(keepVariable) != "" {
		fmt.Fprintln(os.Stderr, "the files of the control plane are kept in", p.dir)
		return err
	}
	return errors.Join(err, os.RemoveAll(p.dir))
}

// stop kills the processes, because the API server would otherwise wait for open watches.
func (p *Plane) stop() error {
	p.end()
	err := p.processes.Kill()
	if p.egress != nil {
		err = errors.Join(err, p.egress.server.Close())
	}
	p.background.Wait()
	return err
}

// NewEnvironment returns an environment with only etcd and kube-apiserver.
func NewEnvironment(ctx context.Context) (*envtest.Environment, error) {
	etcd, err := assets.Program(ctx, "etcd")
	if err != nil {
		return nil, err
	}
	apiServer, err := assets.Program(ctx, "kube-apiserver")
	if err != nil {
		return nil, err
	}
	environment := &envtest.Environment{
		ControlPlaneStartTimeout: process.HangTimeout, ControlPlaneStopTimeout: process.HangTimeout,
	}
	environment.CRDInstallOptions.MaxTime = process.HangTimeout
	environment.ControlPlane.Etcd = &envtest.Etcd{Path: etcd}
	environment.ControlPlane.GetAPIServer().Path = apiServer
	environment.ControlPlane.GetAPIServer().Configure().Set("advertise-address", advertiseAddress)
	return environment, nil
}
