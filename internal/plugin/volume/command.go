package volume

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
)

// volumeOptions are the flags that the subcommands of volume share.
type volumeOptions struct {
	cluster.TwoContexts

	namespace, selector     string
	all, allNamespaces      bool
	dryRun, yes             bool
	verbose                 bool
	timeout, requestTimeout time.Duration
}

// Command returns the command volume with its subcommands.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "volume COMMAND",
		Short: "Protect RBD volumes by mirroring, and fail them over",
		Long: "These commands take the contexts of two clusters whose pools are connected. Select PVCs by name, by " +
			"label, with --all for a namespace, or with -A for the whole cluster. The commands use your rights and " +
			"Rook's toolbox, and you can repeat each after an interruption. Only one of them can change a volume at " +
			"a time. They never stop or start an application, and only unprotect deletes a PVC.\n" +
			"The exit code is 1 if the state of a volume does not allow the command, and 2 after another error.",
		Args: cmdline.NoArguments,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(protectCommand(), statusCommand(), failoverCommand(), resyncCommand(), unprotectCommand())
	return cmd
}

func protectCommand() *cobra.Command {
	var o volumeOptions
	var protect ProtectOptions
	cmd := &cobra.Command{
		Use:   "protect FROM TO [PVC...]",
		Short: "Mirror volumes, and create their PVCs in the peer",
		Long: "protect enables snapshot mirroring for the image of each PVC, schedules its snapshots, and " +
			"waits until a new snapshot has arrived. It then creates the PersistentVolume and the PVC in the " +
			"peer, so that the application's manifests bind the copy there. Both PersistentVolumes get the reclaim " +
			"policy Retain.",
		Example: "  " + output.Program + " volume protect east west -n shop data",
	}
	cmd.Flags().StringVar(&protect.Interval, "interval", "",
		"time between two snapshots; by default the one that already applies, or "+DefaultInterval)
	cmd.Flags().StringVar(&protect.StorageClass, "storage-class", "",
		"StorageClass of the peer that names its driver and its Secrets, if several have the pool")
	cmd.Flags().BoolVar(&protect.OnlyNew, "only-new", false,
		"leave protected volumes alone, and go on after a refusal; meant for a run on a schedule")
	o.CompleteFlag(cmd, "storage-class", cluster.StorageClassNames)
	return o.changes(cmd, func(ctx context.Context, r Run, contexts []string) error {
		if protect.Interval != "" && !IsInterval(protect.Interval) {
			return fmt.Errorf("--interval is %q: give minutes, hours or days, such as 5m, 2h or 1d", protect.Interval)
		}
		return r.Protect(ctx, o.open(contexts[0]), o.open(contexts[1]), protect)
	})
}

func failoverCommand() *cobra.Command {
	var o volumeOptions
	var force, skipComparison bool
	cmd := &cobra.Command{
		Use:   "failover FROM TO [PVC...]",
		Short: "Make volumes writable in the other cluster",
		Long: "failover checks that no pod, node or client uses the volumes, and that their mirrors work. It then " +
			"compares the data of both clusters, sends what a copy lacks, demotes the volumes, and promotes them in " +
			"the second cluster. No data is lost. To go back, swap the contexts.\n" +
			"After a disaster, add --force. The command then only needs the second cluster. It shows the time of " +
			"the newest complete copy of each volume, and asks for confirmation. All later writes are lost.",
		Example: "  " + output.Program + " volume failover east west -n shop --all\n" +
			"  # East is down.\n" +
			"  " + output.Program + " volume failover east west -A --force",
	}
	cmd.Flags().BoolVar(&force, "force", false, "promote the copies without the first cluster")
	cmd.Flags().BoolVar(&skipComparison, "skip-comparison", false,
		"don't read all data first; this is faster for large volumes, but trusts Ceph that the copies are complete")
	cmd.Flags().BoolVar(&o.yes, "yes", false, "do not ask")
	return o.changes(cmd, func(ctx context.Context, r Run, contexts []string) error {
		from, to := o.open(contexts[0]), o.open(contexts[1])
		r.SkipComparison = skipComparison
		if force {
			return r.ForceFailover(ctx, from, to)
		}
		return r.Failover(ctx, from, to)
	})
}

func resyncCommand() *cobra.Command {
	var o volumeOptions
	var discard string
	var isPermanent bool
	cmd := &cobra.Command{
		Use:   "resync CONTEXT1 CONTEXT2 [PVC...] --discard CONTEXT",
		Short: "Discard one version of volumes after a split-brain",
		Long: "resync shows which images it discards, and asks. It then waits until that cluster has copied the " +
			"images of the other one. It refuses a volume that is in use where it would be discarded, or that is " +
			"not primary in the other cluster. Ceph keeps the discarded images in the trash until " +
			"rbd_mirroring_delete_delay has passed, so the pool needs room for both versions.",
		Example: "  " + output.Program + " volume resync east west -n shop --all --discard east",
	}
	cmd.Flags().StringVar(&discard, "discard", "", "context whose images are discarded")
	cluster.CompleteWithContexts(cmd, "discard")
	cmd.Flags().BoolVar(&isPermanent, "permanently", false, "also discard images that Ceph won't keep in the trash")
	cmd.Flags().BoolVar(&o.yes, "yes", false, "do not ask")
	return o.changes(cmd, func(ctx context.Context, r Run, contexts []string) error {
		i := slices.Index(contexts, discard)
		if i < 0 {
			return fmt.Errorf("give --discard %s or --discard %s", contexts[0], contexts[1])
		}
		return r.Resync(ctx, o.open(contexts[1-i]), o.open(discard), isPermanent)
	})
}

func unprotectCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "unprotect CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Stop mirroring volumes, and remove their copies",
		Long: "unprotect keeps each volume in the cluster where it is primary. After you have confirmed, it deletes " +
			"the PVC and the PersistentVolume in the other cluster, and Ceph deletes the copy after its delete " +
			"delay. The remaining PersistentVolume gets its original reclaim policy back if it is bound to its PVC.",
		Example: "  " + output.Program + " volume unprotect east west -n shop data",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "do not ask")
	return o.changes(cmd, func(ctx context.Context, r Run, contexts []string) error {
		return r.Unprotect(ctx, o.open(contexts[0]), o.open(contexts[1]))
	})
}

func (o *volumeOptions) addSelection(cmd *cobra.Command) {
	o.AddTo(cmd)
	f := cmd.Flags()
	f.StringVarP(&o.namespace, "namespace", "n", "", "namespace of the PVCs; by default that of the contexts")
	f.StringVarP(&o.selector, "selector", "l", "", "select the PVCs by their labels")
	f.BoolVar(&o.all, "all", false, "select all PVCs of the namespace")
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "select the PVCs of all namespaces")
	f.DurationVar(&o.requestTimeout, "request-timeout", time.Minute,
		"how long to wait for a single answer of an API server or of Ceph")
	o.CompletePVCs(cmd)
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
}

// selection returns the PVCs that follow the two contexts in the arguments, or that the flags select.
func (o *volumeOptions) selection(args []string) (s Selection, err error) {
	if !cluster.AreTwoContexts(args[:min(len(args), 2)]) {
		return s, cluster.ErrContexts
	}
	if o.requestTimeout <= 0 {
		return s, fmt.Errorf("--request-timeout is %s: give a positive duration, such as 2m", o.requestTimeout)
	}
	s.Names = args[2:]
	selectsAll := o.all || o.allNamespaces && o.selector == ""
	ways := slices.DeleteFunc([]bool{len(s.Names) > 0, o.selector != "", selectsAll},
		func(isUsed bool) bool { return !isUsed })
	if len(ways) != 1 {
		return s, errors.New("give either the names of PVCs, -l, --all or -A")
	}
	if s.Labels, err = labels.Parse(o.selector); err != nil {
		return s, fmt.Errorf("parse --selector: %w", err)
	}
	if o.allNamespaces {
		if o.namespace != "" {
			return s, errors.New("give either -n or -A")
		}
		return s, nil
	}
	for _, name := range args[:2] {
		// The context of a lost cluster can be gone too.
		namespace, _, err := o.Select(name, o.namespace).Config.Namespace()
		if err == nil && s.Namespace != "" && namespace != s.Namespace {
			return s, fmt.Errorf("the contexts have the namespaces %s and %s: give -n", s.Namespace, namespace)
		}
		s.Namespace = cmp.Or(s.Namespace, namespace)
	}
	s.Namespace = cmp.Or(s.Namespace, metav1.NamespaceDefault)
	return s, nil
}

// changes completes a command that changes volumes.
func (o *volumeOptions) changes(
	cmd *cobra.Command, do func(ctx context.Context, r Run, contexts []string) error,
) *cobra.Command {
	o.addSelection(cmd)
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "only check the volumes, and print what would change")
	cmd.Flags().DurationVar(&o.timeout, "timeout", time.Hour, "how long to wait for each step")
	cmd.Flags().BoolVar(&o.verbose, "verbose", false, "show the progress of each volume, even if there are many")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		selection, err := o.selection(args)
		if err != nil {
			return err
		}
		var printing sync.Mutex
		err = do(connect.WithTimeout(cmd.Context(), o.requestTimeout), Run{
			Selection: selection, DryRun: o.dryRun, Timeout: o.timeout, Interval: 2 * time.Second,
			Verbose: o.verbose, Holder: holder(cmd, args[:2]),
			Confirm: func(question string) error { return o.confirm(cmd, question) },
			Print: func(line string) {
				printing.Lock()
				defer printing.Unlock()
				output.PrintText(cmd.OutOrStdout(), "", line)
			},
		}, args[:2])
		return summarize(cmd, err)
	}
	return cmd
}

// holder describes this command to somebody else who finds its lock.
func holder(cmd *cobra.Command, contexts []string) string {
	host, _ := os.Hostname()
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"), "somebody")
	return fmt.Sprintf("volume %s %s, run by %s on %s", cmd.Name(), strings.Join(contexts, " "), name, host)
}

// summarize prints the errors of a command, and returns the last one with the exit code.
func summarize(cmd *cobra.Command, err error) error {
	if err == nil {
		return nil
	}
	last := printAllButLast(cmd, err)
	if _, isRefused := errors.AsType[RefusedError](err); isRefused {
		return output.Unhealthy(last)
	}
	return last
}

// printAllButLast prints each line of the error as an error of its own, and returns the last line for the caller.
func printAllButLast(cmd *cobra.Command, err error) error {
	lines := strings.Split(err.Error(), "\n")
	for _, line := range lines[:len(lines)-1] {
		output.PrintText(cmd.ErrOrStderr(), "error: ", line)
	}
	return errors.New(lines[len(lines)-1])
}

func (o *volumeOptions) confirm(cmd *cobra.Command, question string) error {
	if o.yes {
		return nil
	}
	output.PrintText(cmd.OutOrStdout(), "", question)
	in, isFile := cmd.InOrStdin().(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) {
		return errors.New("nothing was changed, because there is no terminal to ask: give --yes")
	}
	fmt.Fprint(cmd.OutOrStdout(), "Type yes to go on: ")
	answers := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.TrimSpace(answer)
	}()
	select {
	case <-cmd.Context().Done():
	case answer := <-answers:
		if answer == "yes" {
			return nil
		}
	}
	return errors.New("nothing was changed")
}

// open returns a cluster that counts as down if the kubeconfig lacks its context.
func (o *volumeOptions) open(name string) (c Cluster) {
	c.Name = name
	c.Client, c.RBD, c.Err = plainClients(o.TwoContexts, name, o.requestTimeout)
	return c
}
