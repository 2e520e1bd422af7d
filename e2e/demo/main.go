// Command demo shows on a real API server why Ceph daemons need global IPs, and how they get them. With -playground, it
// keeps the same clusters running for experiments. Rook's operator, Ceph and Submariner Globalnet are stand-ins. etcd,
// kube-apiserver and rook-clusterset are real.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

func main() {
	directory := flag.String("playground", "", "keep running, and put a kubeconfig and programs into this directory")
	isInside := flag.Bool(insideFlag, false, "set by the playground when it starts itself again")
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	if err := run(*directory, *isInside); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func run(playgroundDirectory string, isInside bool) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	isPlayground := playgroundDirectory != ""
	var outside net.Listener
	if isPlayground {
		if !isInside {
			return runInNetworkNamespace(ctx)
		}
		if outside, err = enterNetwork(); err != nil {
			return err
		}
	}
	s, err := startSite(ctx, isPlayground)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop()) }()
	fmt.Println("Started etcd, kube-apiserver and the manager's two pods.")
	fmt.Println("Rook's operator, Ceph and Submariner Globalnet are stand-ins.")
	if isPlayground {
		return play(ctx, s, playgroundDirectory, outside)
	}
	return show(ctx, s)
}
