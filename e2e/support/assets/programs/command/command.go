// Package command is the main function of the programs that run controllers.
package command

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
)

// Run calls start, which starts controllers in the group, and waits until one of them fails or a signal arrives.
func Run(start func(ctx context.Context, group *errgroup.Group, kubeconfig string) error) {
	// controller-runtime defines a flag of the same name in the default flag set.
	flags := flag.NewFlagSet(os.Args[0], flag.ExitOnError)
	kubeconfig := flags.String("kubeconfig", "",
		"path of the kubeconfig file; without it the configuration of the pod is used")
	_ = flags.Parse(os.Args[1:])
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return start(groupCtx, group, *kubeconfig) })
	if err := group.Wait(); err != nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "error: %v\n", err)
		os.Exit(1)
	}
}
