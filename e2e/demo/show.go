package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// shownDaemons are the daemons to which the peer cluster connects.
var shownDaemons = []string{"rook-ceph-mon-a", "rook-ceph-osd-0"}

// show prints the problem and then the solution. It prints each step when the step is done.
func show(ctx context.Context, s *site) error {
	if err := showProblem(ctx, s); err != nil {
		return err
	}
	if err := showSolution(ctx, s); err != nil {
		return err
	}
	fmt.Println("\nTo try it yourself, run: make playground")
	return nil
}

func showProblem(ctx context.Context, s *site) error {
	cluster, err := s.createCluster(ctx, existingNamespace, false, nil)
	if err != nil {
		return err
	}
	fmt.Println("\n== The problem: a peer cannot reach the addresses that Ceph hands out")
	fmt.Printf("Rook has created 3 mons and 3 OSDs in namespace %s, without rook-clusterset.\n", existingNamespace)
	client, err := newPeer(ctx, cluster)
	if err != nil {
		return err
	}
	const mon = "rook-ceph-mon-a"
	if _, err := client.connect(ctx, mon); !errors.Is(err, errNoRoute) {
		return errors.Join(fmt.Errorf("the peer cluster has a route to %s without a global IP", mon), err)
	}
	fmt.Printf("peer cluster: cannot connect to %s at %s: %v\n", mon, client.addresses[mon], errNoRoute)
	fmt.Println("This is a ClusterIP. The peer uses the same network for its own Services.")
	return nil
}

func showSolution(ctx context.Context, s *site) error {
	fmt.Println("\n== The solution: the label rook-clusterset.io/enabled=true on the namespace")
	cluster, err := s.createCluster(ctx, newNamespace, true, (&progress{}).print)
	if err != nil {
		return err
	}
	status, err := s.healthyStatus(ctx, cluster)
	if err != nil {
		return err
	}
	fmt.Printf("\n$ kubectl rook-clusterset status -n %s\n%s\n", newNamespace, status)
	client, err := newPeer(ctx, cluster)
	if err != nil {
		return err
	}
	for _, daemon := range shownDaemons {
		greeting, err := client.connect(ctx, daemon)
		if err != nil {
			return fmt.Errorf("connect to %s from the peer cluster: %w", daemon, err)
		}
		fmt.Printf("peer cluster: connected to %s at %s, which advertises %s\n",
			daemon, client.addresses[daemon], greeting.Advertised)
	}
	return nil
}

// progress has the names of the Deployments that were printed. Rook writes them again in each reconcile.
type progress struct{ printed sync.Map }

// print prints what the webhook has rejected, and the progress of Rook's operator.
func (p *progress) print(e rookstandin.Entry) {
	name := e.Object[strings.LastIndex(e.Object, "/")+1:]
	switch {
	case e.Event == rookstandin.Refused && name == rookstandin.EndpointsConfigMap:
		fmt.Println("The webhook has rejected Rook's first list of mons, and stored it with the global IP of mon a.")
	case e.Event == rookstandin.Refused:
		fmt.Printf("The webhook has rejected %s %s: %s\n", e.Kind, name, e.Message)
	case e.Event == rookstandin.Wrote && e.Kind == "Deployment" && slices.Contains(shownDaemons, name):
		if _, isRepeated := p.printed.LoadOrStore(name, true); !isRepeated {
			fmt.Printf("Rook has written Deployment %s, and the webhook has added its global IP.\n", name)
		}
	}
}
