package agent

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
)

const (
	// maxPeriod leaves room for a slow round within the five minutes after which the other agent ignores this one.
	maxPeriod = 2 * time.Minute
	// requestTimeout limits each request to the API server.
	requestTimeout = time.Minute
)

type options struct {
	Options

	period             time.Duration
	verifyRate, copyTo string
	keysDir, address   string
}

// Command returns the command agent, which the Deployment of the volume agent runs.
func Command(version string) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "agent",
		Short: "Run the volume agent, which keeps labeled PVCs protected",
		Args:  cmdline.NoArguments,
	}
	f := cmd.Flags()
	kubeconfig := cmdline.AddKubeconfigFlags(f)
	f.StringVar(&o.Namespace, "namespace", "rook-ceph", "namespace of the CephCluster")
	f.StringArrayVar(&o.Pools, "pool", nil,
		"name of a mirrored pool; repeat it for several pools (default: those of the agent's CephClient)")
	f.DurationVar(&o.period, "period", 30*time.Second, "time between two rounds, up to 2m")
	f.IntVar(&o.MaxFirstCopies, "max-first-copies", 3, "number of first copies that may be under way at the same time")
	f.DurationVar(&o.VerifyInterval, "verify-interval", 7*24*time.Hour, "time after which a copy is verified again")
	f.StringVar(&o.verifyRate, "verify-rate", "20Mi", "bytes per second that each cluster may read for a verification")
	f.BoolVar(&o.Repair, "repair", true, "repair the copies that differ from their originals")
	f.StringVar(&o.keysDir, "keys-dir", "/etc/agent",
		"directory whose subdirectories local and peer have the Ceph keys")
	f.StringVar(&o.address, "metrics-bind-address", ":8080", "address on which /metrics and /healthz are served")
	f.StringVar(&o.copyTo, "copy-to", "", "only copy this program to the given file, so that another image can run it")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if o.copyTo != "" {
			return copyProgram(o.copyTo)
		}
		if err := o.complete(); err != nil {
			return err
		}
		config, err := kubeconfig.RESTConfig(version)
		if err != nil {
			return err
		}
		config.Timeout = requestTimeout
		scheme := kube.Scheme()
		if err := v1alpha1.AddToScheme(scheme); err != nil {
			return fmt.Errorf("register the API types: %w", err)
		}
		objects, err := client.New(config, client.Options{Scheme: scheme})
		if err != nil {
			return fmt.Errorf("create the client: %w", err)
		}
		log := slog.New(slog.NewJSONHandler(cmd.ErrOrStderr(), nil))
		log.Info("starting the volume agent", "version", version, "pools", o.Pools)
		return o.run(cmd.Context(), objects, log)
	}
	return cmd
}

// complete checks the flags, and parses those that Options has in another form.
func (o *options) complete() error {
	rate, err := resource.ParseQuantity(o.verifyRate)
	switch {
	case slices.Contains(o.Pools, ""):
		return errors.New("--pool is empty: name a mirrored pool, or leave the flag out")
	case err != nil || rate.CmpInt64(1<<20) < 0:
		return fmt.Errorf("--verify-rate is %q, but it must be at least 1Mi bytes per second", o.verifyRate)
	case o.period < time.Second || o.period > maxPeriod:
		return fmt.Errorf("--period is %s, but it must be between 1s and %s", o.period, maxPeriod)
	case o.MaxFirstCopies < 1:
		return fmt.Errorf("--max-first-copies is %d, but it must be at least 1", o.MaxFirstCopies)
	case o.VerifyInterval < time.Minute:
		return fmt.Errorf("--verify-interval is %s, but it must be at least 1m", o.VerifyInterval)
	}
	o.Pools = slices.Compact(slices.Sorted(slices.Values(o.Pools)))
	o.VerifyRate = rate.Value()
	return nil
}

// copyProgram copies the running program. Our image has no other program that could do so.
func copyProgram(path string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find the program: %w", err)
	}
	source, err := os.Open(self)
	if err != nil {
		return fmt.Errorf("read the program: %w", err)
	}
	defer func() { _ = source.Close() }()
	//nolint:gosec // The file has to be executable.
	target, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755)
	if err != nil {
		return fmt.Errorf("copy the program: %w", err)
	}
	_, err = io.Copy(target, source)
	if err = errors.Join(err, target.Close()); err != nil {
		return fmt.Errorf("copy the program: %w", err)
	}
	return nil
}
