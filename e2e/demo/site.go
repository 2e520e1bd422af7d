package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// No real cluster has these namespaces, so a command that is pasted into the wrong terminal finds nothing to change.
const (
	existingNamespace = "demo-existing"
	newNamespace      = "demo-new"
)

const pace = 200 * time.Millisecond

// managerFlags shorten the waits of rook-clusterset from minutes to seconds, as those of Rook's stand-in are.
var managerFlags = []string{"--orphan-grace=5s", "--migrate-settle=1s", "--migrate-spread=2s"}

// site is one Kubernetes cluster with rook-clusterset, and the Ceph clusters in it.
type site struct {
	*world.World

	clusters []*world.Cluster
	// operators is the lifetime of Rook's operators.
	operators     context.Context
	stopOperators context.CancelFunc
}

func startSite(ctx context.Context, isPlayground bool) (*site, error) {
	w, err := world.StartWith(ctx, world.Options{
		MCS: &mcsstandin.Options{AllocationDelay: time.Second, FreshAddresses: true},
		Settings: install.Settings{
			Namespaces: []string{existingNamespace, newNamespace},
			Fallback:   install.Fallback{CIDRs: []string{"242.0.0.0/16"}},
			Range:      install.Range{CIDRs: []string{"10.200.0.0/16"}},
		},
		Args: managerFlags,

		Network: isPlayground,
		// The playground suggests the command check, which looks for cert-manager.
		WithoutCertManager: !isPlayground,
	})
	if err != nil {
		return nil, err
	}
	s := &site{World: w}
	s.operators, s.stopOperators = context.WithCancel(ctx)
	return s, nil
}

// stop stops Rook's operators before the API server.
func (s *site) stop() error {
	s.stopOperators()
	for _, cluster := range s.clusters {
		cluster.Operator.Wait()
	}
	return s.Stop()
}

// canMoveMons returns false before Kubernetes 1.36.
func (s *site) canMoveMons() bool {
	_, err := s.Plane.Client.RESTMapper().RESTMapping(
		schema.GroupKind{Group: "admissionregistration.k8s.io", Kind: "MutatingAdmissionPolicy"}, "v1")
	return err == nil
}

// createCluster creates a namespace with a Ceph cluster of 3 mons and 3 OSDs, and returns when Rook has reconciled it.
// onEntry is called for each action of Rook's operator.
func (s *site) createCluster(
	ctx context.Context, namespace string, enabled bool, onEntry func(rookstandin.Entry),
) (*world.Cluster, error) {
	cluster, err := s.NewCluster(s.operators, namespace, enabled)
	if err != nil {
		return nil, err
	}
	if err := s.prepareNamespace(ctx, namespace, enabled); err != nil {
		return nil, err
	}
	// These are the shortest timeouts with which rook-clusterset replaces a mon, and moves one.
	timeout := "90s"
	if s.canMoveMons() {
		timeout = "3m"
	}
	if err := cluster.CreateCephCluster(ctx, func(spec map[string]any) {
		spec["healthCheck"] = map[string]any{"daemonHealth": map[string]any{"mon": map[string]any{"timeout": timeout}}}
	}); err != nil {
		return nil, err
	}
	// A migration needs the health of Ceph in the status. As with real Rook, a reconcile takes longer than a status.
	timing := rookstandin.Timing{StatusInterval: 500 * time.Millisecond, PrepareJob: 3 * time.Second, QuorumTries: 300}
	if err := cluster.StartOperator(s.operators, rookstandin.Options{Timing: timing, OnEntry: onEntry}); err != nil {
		return nil, err
	}
	s.clusters = append(s.clusters, cluster)
	err = await(ctx, "Rook has created the cluster in "+namespace, func() (bool, error) {
		return cluster.Operator.Reconciled() > 0, nil
	})
	return cluster, err
}

// prepareNamespace adds what `check` expects: the Deployment of Rook's operator in an enabled namespace, and the value
// "false" of the label in the other one.
func (s *site) prepareNamespace(ctx context.Context, namespace string, enabled bool) error {
	if enabled {
		if err := s.Plane.Client.Create(ctx, rookstandin.NewOperatorDeployment(namespace, 1)); err != nil {
			return fmt.Errorf("create the Deployment of Rook's operator in %s: %w", namespace, err)
		}
		return nil
	}
	disable := client.RawPatch(types.MergePatchType,
		[]byte(`{"metadata":{"labels":{"rook-clusterset.io/enabled":"false"}}}`))
	if err := s.Plane.Client.Patch(ctx, world.Object("v1", "Namespace", "", namespace), disable); err != nil {
		return fmt.Errorf("label Namespace %s: %w", namespace, err)
	}
	return nil
}

// healthyStatus waits until Rook uses the global IPs of a cluster and the peer token has them, and returns the output
// of `status`.
func (s *site) healthyStatus(ctx context.Context, cluster *world.Cluster) (string, error) {
	var printed string
	err := await(ctx, "the status has no fault", func() (bool, error) {
		if !usesAdvertisedAddresses(cluster) {
			return false, nil
		}
		output, err := s.Run(ctx, "status", "-n", cluster.Namespace)
		printed = output.Out + output.Err
		return output.Code == 0 && strings.Contains(printed, "can be copied to a peer"), err
	})
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, printed)
	}
	if wrong := cluster.Recorder.StaleClusterIPs(); len(wrong) > 0 {
		return "", fmt.Errorf("an object was stored with the ClusterIP of a running mon: %s", wrong[0])
	}
	return printed, nil
}

// usesAdvertisedAddresses reports whether Rook has the advertised address of every mon in memory.
func usesAdvertisedAddresses(cluster *world.Cluster) bool {
	for id, endpoint := range cluster.Operator.Memory() {
		if advertised, ok := cluster.Ceph.Advertised(id); !ok || advertised != endpoint.Addr() {
			return false
		}
	}
	return true
}

func await(ctx context.Context, what string, condition func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, process.HangTimeout)
	defer cancel()
	if err := measure.Until(ctx, pace, condition); err != nil {
		return fmt.Errorf("wait until %s: %w", what, err)
	}
	return nil
}
