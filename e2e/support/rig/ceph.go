package rig

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
)

// CephCluster is a Ceph cluster in one of the Kubernetes clusters.
type CephCluster struct {
	*Cluster
	Name, Namespace string
	OSDs            int
	// Operator is the simulated operator. It is nil with the real Rook.
	Operator *rookstandin.Operator
	Recorder *recorder.Recorder
	// Shell is a pod in the namespace with access to this Ceph cluster.
	Shell Shell
	// FirstMonHost has the addresses of the mons with which the cluster was created.
	FirstMonHost string
}

// WaitForMemory waits until Rook has the address of each mon in memory that the monmap has.
func (c *CephCluster) WaitForMemory(ctx context.Context) error {
	return Until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.Shell)
		if err != nil {
			return err
		}
		if c.Operator == nil {
			// Rook writes this object from its memory.
			return c.CheckConnection(ctx, mons)
		}
		memory := c.Operator.Memory()
		for id, addresses := range mons {
			if memory[id].Addr() != addresses.Addr() {
				return fmt.Errorf("mon %s of %s is at %s for Rook, but the monmap has %s",
					id, c.Name, memory[id], addresses.Addr())
			}
		}
		return nil
	})
}

// FailOver returns when Rook has replaced the mon.
func (c *CephCluster) FailOver(ctx context.Context, id string) error {
	if c.Operator == nil {
		return c.stopMonUntilReplaced(ctx, id)
	}
	return c.Operator.FailOver(ctx, id)
}

// rejectedMonLists returns how often admission has rejected Rook's write of the mon endpoints.
func (c *CephCluster) rejectedMonLists(ctx context.Context, st T) int {
	if c.Operator == nil {
		log := c.Kubectl(ctx, st, "logs", OperatorDeployment)
		return len(regexp.MustCompile(`E \| .*failed to reconcile .*this write is refused once`).FindAllString(log, -1))
	}
	return c.Operator.Journal().Refusals()["ConfigMap"]
}

// journal returns the log of Rook's operator, the state of its pods, and the last logs of rook-clusterset and of
// the containers that have failed.
func (c *CephCluster) journal() string {
	var text strings.Builder
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if c.Operator == nil {
		log, _ := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "logs", OperatorDeployment, "--tail=100")
		text.WriteString(log)
	} else {
		for _, e := range c.Operator.Journal().Entries() {
			fmt.Fprintln(&text, e)
		}
	}
	kinds := "pods,services,events,monmoves"
	if c.MCS != nil {
		kinds += ",serviceexports"
	}
	objects, _ := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "get", kinds, "-o", "wide")
	logs, _ := c.API.Kubectl(ctx, nil, "-n", "rook-clusterset", "logs", "deployment/rook-clusterset", "--tail=50",
		"--all-pods=true")
	// These explain why a volume isn't provisioned or mounted.
	events, _ := c.API.Kubectl(ctx, nil, "-n", "default", "events")
	return text.String() + objects + logs + events + c.failedContainerLogs(ctx)
}

// failedContainerLogs returns the last lines of each container that has exited with an error and doesn't run now.
func (c *CephCluster) failedContainerLogs(ctx context.Context) string {
	pods := &corev1.PodList{}
	if err := c.API.Client.List(ctx, pods, client.InNamespace(c.Namespace)); err != nil {
		return fmt.Sprintf("list the pods of %s: %v\n", c.Name, err)
	}
	var text strings.Builder
	for _, pod := range pods.Items {
		for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			exit := status.State.Terminated
			if status.State.Waiting != nil {
				exit = status.LastTerminationState.Terminated
			}
			if exit == nil || exit.ExitCode == 0 {
				continue
			}
			log, _ := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "logs", pod.Name, "-c", status.Name, "--tail=10")
			fmt.Fprintf(&text, "Container %s of pod %s exited with status %d:\n%s", status.Name, pod.Name,
				exit.ExitCode, log)
		}
	}
	return text.String()
}

// PodOf returns the pod of a daemon that is not being deleted.
func (c *CephCluster) PodOf(ctx context.Context, labels map[string]string) (*corev1.Pod, error) {
	list := &corev1.PodList{}
	if err := c.API.Client.List(ctx, list, client.InNamespace(c.Namespace),
		client.MatchingLabels(labels)); err != nil {
		return nil, fmt.Errorf("list the pods %v of %s: %w", labels, c.Name, err)
	}
	for i := range list.Items {
		if list.Items[i].DeletionTimestamp == nil {
			return &list.Items[i], nil
		}
	}
	return nil, fmt.Errorf("%s has no pod %v", c.Name, labels)
}

// Until calls try until it succeeds, and returns its last error if it hangs.
func Until(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	return realceph.Await(ctx, try)
}

// OperatorDeployment names Rook's operator for kubectl.
const OperatorDeployment = "deployment/rook-ceph-operator"

// Kubectl runs kubectl in the namespace of the Ceph cluster, asserts that it succeeds, and returns its output.
func (c *CephCluster) Kubectl(ctx context.Context, st T, args ...string) string {
	return Need(c.API.Kubectl(ctx, nil, append([]string{"-n", c.Namespace}, args...)...))(st)
}

// CheckConnection returns an error unless the CephConnection, which the CSI driver reads, has exactly these mons.
func (c *Cluster) CheckConnection(ctx context.Context, mons map[string]realceph.Addresses) error {
	out, err := c.API.Kubectl(ctx, nil, "-n", CephNamespace, "get", "cephconnection", CephNamespace,
		"-o", "jsonpath={.spec.monitors}")
	if err != nil {
		return err
	}
	var listed []netip.AddrPort
	if err := json.Unmarshal([]byte(out), &listed); err != nil {
		return fmt.Errorf("decode the mons in the CephConnection of %s: %w", c.ID, err)
	}
	for _, mon := range mons {
		isListed := slices.Contains(listed, mon.V1) || slices.Contains(listed, mon.V2)
		if !isListed || len(listed) != len(mons) {
			return fmt.Errorf("the CephConnection of %s has %v, but the monmap has %v", c.ID, listed, mons)
		}
	}
	return nil
}

// stopMonUntilReplaced scales a mon to 0, and waits until Rook has removed it from the monmap.
func (c *CephCluster) stopMonUntilReplaced(ctx context.Context, id string) error {
	return Until(ctx, func() error {
		mons, err := realceph.MonDump(ctx, c.Shell)
		if err != nil {
			return err
		}
		if _, exists := mons[id]; !exists {
			return nil
		}
		// Each reconcile of Rook starts the mon again.
		if _, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "scale", "deployment/rook-ceph-mon-"+id,
			"--replicas=0"); err != nil {
			return err
		}
		time.Sleep(3 * time.Second)
		return fmt.Errorf("%s still has the mons %v", c.Name, slices.Sorted(maps.Keys(mons)))
	})
}
