package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// mirrored is what the peer mirrors. key is its name in the data of the Secret.
type mirrored struct{ key, name string }

func peerSecretCommand(version string) *cobra.Command {
	var pool, filesystem string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "peer-secret {--pool POOL | --filesystem NAME}",
		Short: "Print the Secret with the peer token of a pool or file system for the peer cluster",
		Long: "peer-secret waits until Rook's peer token contains the global IPs of the mons, and prints it as a " +
			"Secret for the peer cluster. Add the name of the Secret to spec.mirroring.peers.secretNames of the pool " +
			"or file system there. The Secret contains a key of Ceph.",
		Example: "  " + called +
			" peer-secret --context east -n rook-ceph --pool replicapool | \\\n    kubectl --context west -n " +
			"rook-ceph apply -f -",
	}
	output := newOutputFlags(cmd, "yaml")
	cmd.Flags().StringVar(&pool, "pool", "", "name of the pool to mirror, which is the same in both clusters")
	cmd.Flags().StringVar(&filesystem, "filesystem", "", "name of the CephFilesystem that receives the snapshots")
	cmd.Flags().DurationVar(&timeout, "timeout", 2*time.Minute, "how long to wait for the global IPs")
	cmd.MarkFlagsOneRequired("pool", "filesystem")
	cmd.MarkFlagsMutuallyExclusive("pool", "filesystem")
	return onCluster(cmd, version, false, func(cmd *cobra.Command, c connection) error {
		what := mirrored{"pool", pool}
		if filesystem != "" {
			what = mirrored{"fs", filesystem}
		}
		var secret *corev1.Secret
		var err error
		waitFor(cmd, timeout, func(ctx context.Context) string {
			if secret, err = c.peerSecret(ctx, what); err != nil && exitCode(err) == exitUnhealthy {
				return err.Error()
			}
			return ""
		})
		if err != nil {
			return err
		}
		table := newTable(1, "Name")
		table.Rows = append(table.Rows, newRow("v1 Secret", "", secret.Name, secret.Name))
		_, err = output.print(cmd.OutOrStdout(), secret, table, false)
		return err
	})
}

// peerSecret returns the Secret for the peer. The error is an unhealthyError if Rook has to write the token again.
func (c connection) peerSecret(ctx context.Context, what mirrored) (*corev1.Secret, error) {
	input, err := c.planInput(ctx, c.namespace)
	if err != nil {
		return nil, err
	}
	provider, err := c.resolver.In(ctx, c.namespace)
	if err != nil {
		return nil, err
	}
	m, err := provider.Membership(ctx)
	if err != nil {
		return nil, err
	}
	if m.ClusterID == "" {
		// Two peers of a cluster would get the same name.
		return nil,
			errors.New("the name of the Secret needs the ID of this cluster, which is unknown. Set --cluster-id in " +
				"the Deployment rook-clusterset")
	}
	tokenName, prefix, corrected := monlist.PeerTokenName(input.Cluster.Name), monlist.PeerTokenName(m.ClusterID),
		"Rook reconciles"
	if what.key == "fs" {
		// The mgr writes the mon_host of its last start into this token.
		tokenName, prefix, corrected = "fs-peer-token-"+what.name, "fs-peer-token-"+m.ClusterID,
			"you restart the mgrs, and then Rook's operator"
	}
	stored := &corev1.Secret{}
	err = c.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: tokenName}, stored)
	if err != nil {
		err = fmt.Errorf("read the peer token: %w", err)
		if apierrors.IsNotFound(err) {
			// Rook has not written it yet.
			return nil, unhealthyError{err}
		}
		return nil, err
	}
	mons, err := probe.TargetsOfToken(stored.Data["token"])
	if err != nil {
		return nil, err
	}
	var missing []string
	for _, d := range input.Daemons {
		if d.Daemon.Type != rook.Mon {
			continue
		}
		if d.Listed.IsValid() && !slices.Contains(mons, "mon="+d.Listed.String()) {
			missing = append(missing, fmt.Sprintf("%s (%s)", d.Daemon.Name(), d.Listed))
		}
		if d.AtGlobalIP() {
			mons = slices.DeleteFunc(mons, func(mon string) bool { return mon == "mon="+d.Address.String() })
		}
	}
	if len(mons) > 0 {
		return nil, unhealthyError{
			fmt.Errorf("peer token %s has %s, which is not the global IP of a mon, until %s",
				stored.Name, mons[0], corrected),
		}
	}
	if len(missing) > 0 {
		return nil, unhealthyError{
			fmt.Errorf("the mon_host of peer token %s lacks %s until %s",
				stored.Name, strings.Join(missing, ", "), corrected),
		}
	}
	// The name differs from that of the stored Secret, because the peer can have its own token under that name. Rook
	// only notices changes of the Secret of a pool if its name contains "cluster-peer-token".
	name := strings.ReplaceAll(strings.ToLower(prefix+"-"+what.name), "_", "-")
	return &corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: metav1.ObjectMeta{Name: name},
		Type: stored.Type, Data: map[string][]byte{"token": stored.Data["token"], what.key: []byte(what.name)},
	}, nil
}
