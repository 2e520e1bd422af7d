package controlplane

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"syscall"

	appsv1 "k8s.io/api/apps/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Names in the shipped manifests.
const (
	Namespace      = "rook-clusterset"
	deployment     = "rook-clusterset"
	serviceAccount = "rook-clusterset"
	webhooks       = "rook-clusterset"
	webhookService = "rook-clusterset-webhook"
	servingSecret  = "rook-clusterset-serving-cert"
)

// programVariable is the path of a rook-clusterset program that is already built.
const programVariable = "ROOK_CLUSTERSET_PROGRAM"

// Replica is a process of rook-clusterset with the permissions and the certificate of a pod of the shipped Deployment.
type Replica struct {
	plane   *Plane
	process *process.Process
	name    string
	ports   struct{ webhook, health, metrics, pprof int }
	// reported is set after EndedReplicas has returned the replica.
	reported bool
}

// StartReplica starts a replica and waits until it is ready. The shipped manifests must be applied before.
func (p *Plane) StartReplica(ctx context.Context, name string, args ...string) (*Replica, error) {
	binary, err := p.Program(ctx)
	if err != nil {
		return nil, err
	}
	kubeconfig, err := p.ServiceAccountKubeconfig(ctx, Namespace, serviceAccount)
	if err != nil {
		return nil, err
	}
	certs, err := os.MkdirTemp(p.dir, name+"-certs-")
	if err != nil {
		return nil, fmt.Errorf("create the certificate directory of %s: %w", name, err)
	}
	if err := p.MountSecret(ctx, types.NamespacedName{Namespace: Namespace, Name: servingSecret}, certs); err != nil {
		return nil, err
	}
	r := &Replica{plane: p, name: name}
	for _, port := range []*int{&r.ports.webhook, &r.ports.health, &r.ports.metrics, &r.ports.pprof} {
		if *port, err = FreePort(ctx); err != nil {
			return nil, err
		}
	}
	env, err := p.environment(ctx)
	if err != nil {
		return nil, err
	}
	// A program that is already built can be an earlier version without this flag. The benchmarks build their own.
	if os.Getenv(programVariable) == "" {
		args = append([]string{"--pprof-bind-address=" + loopback(r.ports.pprof)}, args...)
	}
	r.process, err = p.processes.Start(p.dir, name, binary, env, append([]string{
		"manager", "--kubeconfig=" + kubeconfig, "--cert-dir=" + certs, "--log-format=text",
		"--webhook-port=" + strconv.Itoa(r.ports.webhook),
		"--health-probe-bind-address=" + loopback(r.ports.health),
		"--metrics-bind-address=" + loopback(r.ports.metrics),
		// No network serves the global IPs here.
		"--connect-to-daemons=false",
	}, args...)...)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	p.replicas = append(p.replicas, r)
	p.mu.Unlock()
	if err := process.Await(ctx, pollInterval, "replica "+name+" is ready", r.Ended, r.Ready); err != nil {
		return r, fmt.Errorf("%w\n%s", err, r.process.Tail())
	}
	return r, nil
}

// environment returns the environment of the container in the shipped Deployment.
func (p *Plane) environment(ctx context.Context) ([]string, error) {
	d := &appsv1.Deployment{}
	if err := p.Client.Get(ctx, types.NamespacedName{Namespace: Namespace, Name: deployment}, d); err != nil {
		return nil, fmt.Errorf("read the shipped Deployment: %w", err)
	}
	container := d.Spec.Template.Spec.Containers[0]
	var env []string
	for _, v := range container.Env {
		switch from := v.ValueFrom; {
		case from == nil:
			env = append(env, v.Name+"="+v.Value)
		case from.FieldRef != nil && from.FieldRef.FieldPath == "metadata.namespace":
			env = append(env, v.Name+"="+d.Namespace)
		case from.FieldRef != nil && from.FieldRef.FieldPath == "spec.nodeName":
			env = append(env, v.Name+"=node-1")
		case from.ResourceFieldRef != nil && from.ResourceFieldRef.Resource == "limits.memory":
			env = append(env, v.Name+"="+strconv.FormatInt(container.Resources.Limits.Memory().Value(), 10))
		default:
			return nil, fmt.Errorf("the source of variable %s in the shipped Deployment is not supported", v.Name)
		}
	}
	return env, nil
}

// Serve sets the endpoints of the webhook Service. Without replicas, the webhook is down.
func (p *Plane) Serve(replicas ...*Replica) {
	var backends []string
	for _, r := range replicas {
		backends = append(backends, loopback(r.ports.webhook))
	}
	p.Route(types.NamespacedName{Namespace: Namespace, Name: webhookService}, backends...)
	if p.endpointsOfPods.Load() {
		backends = nil
	}
	// The replicas are not pods, so the EndpointSlice controller does not know them.
	slice := &discoveryv1.EndpointSlice{
		Namespace: Namespace, Name: webhookService + "-replicas",
	}
	_, err := controllerutil.CreateOrUpdate(p.lifetime, p.Client, slice, func() error {
		slice.Labels = map[string]string{
			discoveryv1.LabelServiceName: webhookService, discoveryv1.LabelManagedBy: "e2e",
		}
		slice.AddressType = discoveryv1.AddressTypeIPv4
		slice.Endpoints = nil
		for i := range backends {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				// EndpointSlices cannot contain loopback addresses.
				Addresses:  []string{fmt.Sprintf("192.0.2.%d", i+1)},
				Conditions: discoveryv1.EndpointConditions{Ready: new(true)},
			})
		}
		return nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, "write the endpoints of the webhook:", err)
	}
}

// UseEndpointsOfPods makes the next calls of Serve publish no endpoints, for a caller that keeps one pod ready for each
// replica. The Service would otherwise have each replica twice.
func (p *Plane) UseEndpointsOfPods() { p.endpointsOfPods.Store(true) }

// Stop ends the replica like the kubelet, with SIGTERM.
func (r *Replica) Stop() error { return r.process.Stop(syscall.SIGTERM) }

// Kill ends the replica with SIGKILL.
func (r *Replica) Kill() error { return r.process.Stop(syscall.SIGKILL) }

// Ended returns an error with the end of the log if the replica has ended.
func (r *Replica) Ended() error { return r.process.Ended() }

// Ready returns an error if the readiness probe fails.
func (r *Replica) Ready(ctx context.Context) error {
	_, err := get(ctx, http.DefaultClient, "http://"+loopback(r.ports.health)+"/readyz?verbose")
	return err
}

// WebhookURL returns the URL of a path of the webhook.
func (r *Replica) WebhookURL(path string) string {
	return "https://" + loopback(r.ports.webhook) + path
}

// PID returns the ID of the process.
func (r *Replica) PID() int { return r.process.PID() }

// Metrics returns the metrics of the replica in the text format.
func (r *Replica) Metrics(ctx context.Context) (string, error) {
	return get(ctx, http.DefaultClient, "http://"+r.MetricsAddress()+"/metrics")
}

// MetricsAddress returns the host and port of the metrics.
func (r *Replica) MetricsAddress() string { return loopback(r.ports.metrics) }

var heapAlloc = regexp.MustCompile(`(?m)^# HeapAlloc = (\d+)$`)

// CollectGarbage makes the replica run a garbage collection, and returns the bytes on its heap afterwards.
func (r *Replica) CollectGarbage(ctx context.Context) (int64, error) {
	profile, err := get(ctx, http.DefaultClient, "http://"+loopback(r.ports.pprof)+"/debug/pprof/heap?gc=1&debug=1")
	if err != nil {
		return 0, fmt.Errorf("read the heap profile of replica %s: %w", r.name, err)
	}
	found := heapAlloc.FindStringSubmatch(profile)
	if found == nil {
		return 0, fmt.Errorf("the heap profile of replica %s has no line that matches %s", r.name, heapAlloc)
	}
	return strconv.ParseInt(found[1], 10, 64)
}

var building sync.Mutex

// Program returns the path of the rook-clusterset program, built from the tree.
func (p *Plane) Program(ctx context.Context) (string, error) {
	if built := os.Getenv(programVariable); built != "" {
		return built, nil
	}
	building.Lock()
	defer building.Unlock()
	binary := filepath.Join(p.dir, "rook-clusterset")
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	root, err := assets.ModuleRoot(ctx)
	if err != nil {
		return "", err
	}
	// Use the same options as the shipped image, because the memory is measured.
	built := filepath.Join(root, "bin", "e2e", "rook-clusterset")
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-trimpath", "-ldflags", "-s -w", "-o", built,
		".")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build rook-clusterset: %w: %s", err, out)
	}
	// Linux can keep a file in memory in the blocks in which it was written, and maps whole blocks. containerd writes
	// 32 KiB at a time.
	if out, err := exec.CommandContext(ctx, "dd", "bs=32k", "if="+built, "of="+binary).CombinedOutput(); err != nil {
		return "", fmt.Errorf("copy rook-clusterset: %w: %s", err, out)
	}
	return binary, os.Chmod(binary, 0o755)
}
