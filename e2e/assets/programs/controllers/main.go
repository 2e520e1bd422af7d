// Command controllers runs controllers of cert-manager and of Kubernetes in one process. Tests start it next to etcd
// and kube-apiserver. The arguments select the sets: cert-manager, kubernetes.
//
// cert-manager's own commands are modules that no proxy serves, and kube-controller-manager compiles several hundred
// packages that no test needs.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

// sets are the groups of controllers by name. Each function returns after the controllers have started in the group.
var sets = map[string]func(ctx context.Context, group *errgroup.Group, kubeconfig string) error{
	"cert-manager": startCertManager,
	"kubernetes":   startKubernetes,
}

func main() {
	// controller-runtime defines a flag of the same name in the default flag set.
	flags := flag.NewFlagSet("controllers", flag.ExitOnError)
	kubeconfig := flags.String("kubeconfig", "",
		"path of the kubeconfig file; without it the configuration of the pod is used")
	_ = flags.Parse(os.Args[1:])
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *kubeconfig, flags.Args()); err != nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "error: %v\n", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, kubeconfig string, names []string) error {
	ctrl.SetLogger(klog.Background())
	group, ctx := errgroup.WithContext(ctx)
	for _, name := range names {
		start, ok := sets[name]
		if !ok {
			return fmt.Errorf("there is no set of controllers %q", name)
		}
		if err := start(ctx, group, kubeconfig); err != nil {
			return fmt.Errorf("start the controllers of %s: %w", name, err)
		}
	}
	return group.Wait()
}
