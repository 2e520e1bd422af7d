package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// suggestions are the things to try. Their commands begin with four spaces.
//
//go:embed suggestions.txt
var suggestions string

// withoutMoves follows the suggestions on the Kubernetes of conda-forge.
const withoutMoves = `
This version of Kubernetes can't move mons. In 2 and 3, Rook replaces them instead, which takes about two minutes each.
Leave out 4, or start again with the current Kubernetes: make playground CONDA=
`

// contextName is the context in the kubeconfig. A command that could change a real cluster names it, and so fails in
// another terminal.
const contextName = "playground"

// play creates the clusters of the demo, prints what to try, and reports what happens until ctx ends.
func play(ctx context.Context, s *site, directory string, outside net.Listener) (err error) {
	remove, err := provideClients(ctx, s, directory, outside)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	pods, err := runReplicasInPods(ctx, s)
	if err != nil {
		return err
	}
	var playing atomic.Bool
	for _, c := range []struct {
		namespace, addresses string
		enabled              bool
	}{{existingNamespace, "without global IPs", false}, {newNamespace, "with global IPs", true}} {
		cluster, err := s.createCluster(ctx, c.namespace, c.enabled, func(e rookstandin.Entry) {
			if playing.Load() {
				printRook(c.namespace, e)
			}
		})
		if err != nil {
			return err
		}
		if c.enabled {
			if _, err := s.healthyStatus(ctx, cluster); err != nil {
				return err
			}
		}
		fmt.Printf("Rook has created 3 mons and 3 OSDs in namespace %s, %s.\n", c.namespace, c.addresses)
	}
	fmt.Printf("\nIn another terminal, in this directory, run:\n    %s\n\n%s", exportCommand(directory), suggestions)
	if !s.canMoveMons() {
		fmt.Print(withoutMoves)
	}
	fmt.Println("\nThis terminal shows what Rook does. Press Ctrl-C to stop and remove everything.")
	playing.Store(true)
	for {
		if err := pods.sync(ctx); err != nil && ctx.Err() == nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pace):
		}
	}
}

// provideClients creates the directory with a kubeconfig, kubectl and our plugin. It returns a function that removes
// these files.
func provideClients(
	ctx context.Context, s *site, directory string, outside net.Listener,
) (remove func() error, err error) {
	kubectl, err := assets.Program(ctx, "kubectl")
	if err != nil {
		return nil, err
	}
	plugin, err := s.Plane.Program(ctx)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.LoadFromFile(s.Plane.Kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig of the API server: %w", err)
	}
	config.Contexts[contextName] = config.Contexts[config.CurrentContext]
	delete(config.Contexts, config.CurrentContext)
	config.CurrentContext = contextName
	cluster := config.Clusters[config.Contexts[contextName].Cluster]
	go forward(ctx, outside, strings.Trim(strings.TrimPrefix(cluster.Server, "https:"), "/"))
	cluster.Server = "https://" + outside.Addr().String()
	kubeconfig := s.Plane.Kubeconfig + "-" + contextName
	if err := clientcmd.WriteToFile(*config, kubeconfig); err != nil {
		return nil, fmt.Errorf("write the kubeconfig of the playground: %w", err)
	}
	return link(directory, map[string]string{
		"kubeconfig": kubeconfig, "kubectl": kubectl, "kubectl-rook_clusterset": plugin,
	})
}

// link creates a symbolic link in the directory for each name, and returns a function that removes them. It replaces
// the links of an earlier playground, and no other file.
func link(directory string, targets map[string]string) (remove func() error, err error) {
	if err := os.MkdirAll(directory, 0o750); err != nil {
		return nil, fmt.Errorf("create the directory of the playground: %w", err)
	}
	remove = func() error {
		var all []error
		for name := range targets {
			path := filepath.Join(directory, name)
			if _, err := os.Readlink(path); err == nil {
				all = append(all, os.Remove(path))
			}
		}
		return errors.Join(all...)
	}
	if err := remove(); err != nil {
		return nil, fmt.Errorf("remove the links of an earlier playground: %w", err)
	}
	for name, target := range targets {
		if err := os.Symlink(target, filepath.Join(directory, name)); err != nil {
			return nil, fmt.Errorf("provide %s (choose an empty directory with PLAYGROUND=): %w", name, err)
		}
	}
	return remove, nil
}

// exportCommand returns the shell command that selects the playground.
func exportCommand(directory string) string {
	if !filepath.IsAbs(directory) {
		directory = "$PWD/" + directory
	}
	return fmt.Sprintf(`export KUBECONFIG="%[1]s/kubeconfig" PATH="%[1]s:$PATH"`, directory)
}

// printRook prints the actions of Rook's operator that change a daemon, and the writes that were rejected.
func printRook(namespace string, e rookstandin.Entry) {
	name := e.Object[strings.LastIndex(e.Object, "/")+1:]
	switch e.Event {
	case rookstandin.FailoverStarted, rookstandin.FailoverSucceeded, rookstandin.FailoverReverted:
		logf("Rook in %s: %s: %s", namespace, e.Event, e.Message)
	case rookstandin.Refused:
		logf("Rook in %s: %s %s was rejected: %s", namespace, e.Kind, name, e.Message)
	case rookstandin.ReconcileSucceeded, rookstandin.ReconcileFailed:
		logf("Rook in %s: %s", namespace, e.Event)
	}
}

func logf(format string, args ...any) {
	fmt.Printf("%s  %s\n", time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}
