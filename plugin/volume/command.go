package volume

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/prune"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// volumeOptions are the flags that the subcommands of volume share.
type volumeOptions struct {
	cluster.TwoContexts

	namespace, selector     string
	all, allNamespaces      bool
	dryRun, yes             bool
	verbose                 bool
	timeout, requestTimeout time.Duration
	maxRate                 string
}

// Command returns the command volume with its subcommands.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "volume COMMAND",
		Short: "Mirror PVCs to another cluster and fail them over",
		Long: "Disaster recovery for RBD volumes: mirror PVCs to a second cluster, fail them over, and fail them " +
			"back.\n" +
			"Each command takes the kubeconfig contexts of two clusters whose pools are already connected. " +
			"Select PVCs by name, by label with -l, for a whole namespace with --all, or for the whole cluster with " +
			"-A.\n" +
			"The commands run with your own permissions and need Rook's toolbox. If one is interrupted, you can " +
			"safely run it again. Only one command can change a volume at a time. They never stop or start your " +
			"application. Apart from rebind, they only delete the PVCs of copies and rehearsals.\n" +
			"With -o json, each command prints a result for each volume, and shows its progress on the standard " +
			"error. The exit code is 1 if the state of a volume doesn't allow the command, and 2 for any other error.",
		// The flags of a mistyped command would hide the mistake.
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true},
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return cmp.Or(Suggest(cmd, args[0]), fmt.Errorf("there is no command %q: see %s --help", args[0],
				cmd.CommandPath()))
		},
		RunE:                       func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		SuggestionsMinimumDistance: 2,
	}
	cmd.AddCommand(protectCommand(), statusCommand(), verifyCommand(), rehearseCommand(), endRehearsalCommand(),
		failoverCommand(), rebindCommand(), resyncCommand(), unprotectCommand(), pruneCommand())
	return cmd
}

// Suggest returns an error that names the subcommand of volume that the user probably means by a word, or nil if there
// is none.
func Suggest(volume *cobra.Command, word string) error {
	if word == "failback" {
		return fmt.Errorf("a failback is a failover in the other direction: run %s failover, and name the cluster "+
			"that the volumes return to second", volume.CommandPath())
	}
	names := volume.SuggestionsFor(word)
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("there is no command %q. Did you mean %s %s?", word, volume.CommandPath(), names[0])
}

func protectCommand() *cobra.Command {
	var o volumeOptions
	var choices protect.Options
	var interval string
	cmd := &cobra.Command{
		Use:   "protect FROM TO [PVC...]",
		Short: "Start mirroring volumes and create their PVCs in the other cluster",
		Long: "Start mirroring PVCs from the cluster FROM to the cluster TO. For each PVC, the command enables " +
			"snapshot mirroring of its RBD image, schedules the snapshots, and waits until a new snapshot has " +
			"arrived.\n" +
			"It then creates a matching PersistentVolume and PVC in the second cluster, so that your application " +
			"finds its data when you deploy it there. The reclaim policy of both PersistentVolumes is set to " +
			"Retain.\nA PVC that can't be protected doesn't hold up the others. If a volume's PVC has been deleted " +
			"in the cluster where it is primary, the command marks its standby as released. To keep PVCs protected " +
			"without running this command, use the volume agent.",
		Example: "  " + output.Program + " volume protect east west -n shop data",
	}
	cmd.Flags().StringVar(&interval, "interval", "",
		"time between snapshots, which determines the RPO; defaults to the annotation of the PVC or its namespace, "+
			"the volume's current interval, or "+volume.DefaultInterval.String())
	cmd.Flags().StringVar(&choices.StorageClass, "storage-class", "",
		"StorageClass in the second cluster to take the CSI driver and Secrets from, if several use the pool")
	cmd.Flags().BoolVar(&choices.Flatten, "flatten", false,
		"give a PVC that is a clone or was restored from a snapshot its own copy of the data, so that it can be "+
			"mirrored")
	cmd.Flags().BoolVar(&choices.OnlyProtected, "only-protected", false,
		"skip the PVCs that haven't been protected before; use this after you have rebuilt the second cluster")
	o.CompleteFlag(cmd, "storage-class", cluster.StorageClassNames)
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			if choices.Interval = rbd.ParseInterval(interval); interval != "" && choices.Interval == 0 {
				return volume.Report{},
					fmt.Errorf("--interval is %q, but it must be in minutes, hours or days, such as 5m, "+
						"2h or 1d", interval)
			}
			return protect.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1]), choices), nil
		})
}

func verifyCommand() *cobra.Command {
	var o volumeOptions
	var choices verify.Options
	cmd := &cobra.Command{
		Use:   "verify CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Check that the copies have the right data, and repair them",
		Long: "Compare the copy of each volume with its original, while your application keeps running. Ceph can " +
			"report a copy as complete even though part of it is wrong, and after a disaster there is nothing left " +
			"to compare it with.\n" +
			"The OSDs of both clusters read all of the volume's data, so use --max-rate to limit the load. The " +
			"result is recorded in both clusters, where volume status and a forced failover show it.\n" +
			"With --repair, the command writes the ranges that differ to the original again, with the same data, so " +
			"that the next snapshot repairs the copy.\n" +
			"The exit code is 0 if all copies are equal, 1 if one is different or couldn't be checked in time, and 2 " +
			"for any other error.",
		Example: "  " + output.Program + " volume verify east west -A --max-rate 100Mi",
	}
	cmd.Flags().BoolVar(&choices.Repair, "repair", false, "repair the copies that differ from their originals")
	cmd.Flags().BoolVar(&choices.FillZeroed, "fill-zeroed", false,
		"with --repair, also write the ranges that are zero in the original; this allocates trimmed space again")
	o.addMaxRate(cmd)
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			var err error
			if choices.MaxRate, err = o.parseMaxRate(); err != nil {
				return volume.Report{}, err
			}
			if choices.FillZeroed && !choices.Repair {
				return volume.Report{}, errors.New("--fill-zeroed only works together with --repair")
			}
			return verify.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1]), choices), nil
		})
}

func failoverCommand() *cobra.Command {
	var o volumeOptions
	var choices failover.Options
	var force bool
	var released string
	cmd := &cobra.Command{
		Use:   "failover FROM TO [PVC...]",
		Short: "Fail volumes over to the other cluster, or fail them back",
		Long: "Move volumes from the cluster FROM to the cluster TO. For a failback, swap the two contexts.\n" +
			"A planned failover doesn't lose any data. Stop the application first: the command refuses to start " +
			"while a volume is in use or its mirror isn't working. It compares the data in both clusters, sends " +
			"anything that the copy is missing, and then demotes the volumes in the first cluster and promotes them " +
			"in the second.\n" +
			"The comparison can take a long time for large volumes. With --wait-for-stop, you can start the command " +
			"while the application is still running. It tells you when to stop the application, and then only reads " +
			"what has changed.\n" +
			"After a disaster, add --force, which only needs the second cluster. The command shows how old the " +
			"newest complete copy of each volume is, and asks for confirmation. Everything written after that copy " +
			"is lost. The first cluster isn't demoted, so keep the application from running there.\n" +
			"A volume whose PVC has been deleted is released, and stays behind unless you add --released=move. A " +
			"planned failover moves it anyway if the PVC was deleted in the last hour, because stopping an " +
			"application can delete its PVCs.",
		Example: "  " + output.Program + " volume failover east west -n shop --all\n" +
			"  # Fail over all volumes while east is down.\n" +
			"  " + output.Program + " volume failover east west -A --force",
	}
	cmd.Flags().BoolVar(&force, "force", false, "promote the copies even though the first cluster is down; writes "+
		"that haven't been mirrored are lost")
	cmd.Flags().BoolVar(&choices.SkipComparison, "skip-comparison", false,
		"don't compare the data first; this is faster for large volumes, but relies on Ceph's report that the copies "+
			"are complete")
	cmd.Flags().BoolVar(&choices.WaitsForStop, "wait-for-stop", false,
		"compare the data while the application is still running, and then wait for you to stop it")
	cmd.Flags().StringVar(&released, "released", "",
		"what to do with volumes whose PVC has been deleted: move or leave")
	_ = cmd.RegisterFlagCompletionFunc("released",
		cobra.FixedCompletions([]string{string(failover.MoveReleased), string(failover.LeaveReleased)},
			cobra.ShellCompDirectiveNoFileComp))
	o.addMaxRate(cmd)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			var err error
			if choices.MaxRate, err = o.parseMaxRate(); err != nil {
				return volume.Report{}, err
			}
			choices.Released = failover.ReleasedChoice(released)
			known := []failover.ReleasedChoice{failover.DecideByTime, failover.MoveReleased, failover.LeaveReleased}
			switch {
			case !slices.Contains(known, choices.Released):
				return volume.Report{}, fmt.Errorf("--released is %q, but it must be move or leave", released)
			case force && choices.WaitsForStop:
				return volume.Report{},
					errors.New("--wait-for-stop is for a planned failover, so it doesn't work with --force")
			case choices.MaxRate > 0 && !choices.WaitsForStop:
				return volume.Report{}, errors.New("--max-rate only works together with --wait-for-stop")
			}
			from, to := o.open(contexts[0]), o.open(contexts[1])
			if force {
				return failover.Forced(ctx, options, from, to, choices), nil
			}
			return failover.Planned(ctx, options, from, to, choices), nil
		})
}

func resyncCommand() *cobra.Command {
	var o volumeOptions
	var discard string
	var isPermanent bool
	cmd := &cobra.Command{
		Use:   "resync CONTEXT1 CONTEXT2 [PVC...] --discard CONTEXT",
		Short: "Resolve a split-brain by discarding one cluster's version of the volumes",
		Long: "Resolve a split-brain, for example when a cluster comes back after a forced failover. The cluster " +
			"that you name with --discard drops its version of each volume and copies the other cluster's version.\n" +
			"The command lists the images that it will discard, asks for confirmation, and waits until the new " +
			"copies are complete. It refuses to discard a volume that is in use, or that isn't primary in the other " +
			"cluster.\n" +
			"Ceph keeps the discarded images in the trash until rbd_mirroring_delete_delay has passed, so the pool " +
			"needs room for both versions.",
		Example: "  " + output.Program + " volume resync east west -n shop --all --discard east",
	}
	cmd.Flags().StringVar(&discard, "discard", "", "context of the cluster whose version is discarded")
	cluster.CompleteWithContexts(cmd, "discard")
	cmd.Flags().BoolVar(&isPermanent, "permanently", false, "discard images even if Ceph won't keep them in the trash")
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			i := slices.Index(contexts, discard)
			if i < 0 {
				return volume.Report{}, fmt.Errorf("choose which version to discard with --discard %s "+
					"or --discard %s", contexts[0], contexts[1])
			}
			return resync.Run(ctx, options, o.open(contexts[1-i]), o.open(discard), isPermanent), nil
		})
}

func unprotectCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "unprotect CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Stop mirroring volumes and delete their copies",
		Long: "Stop mirroring PVCs. Each volume stays in the cluster where it is primary. After asking for " +
			"confirmation, the command deletes the PVC and the PersistentVolume in the other cluster, and Ceph " +
			"deletes the copy once rbd_mirroring_delete_delay has passed.\n" +
			"If the remaining PersistentVolume is bound to its PVC, it gets its original reclaim policy back. The " +
			"command refuses a PVC that still asks the volume agent for protection.",
		Example: "  " + output.Program + " volume unprotect east west -n shop data",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			return unprotect.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1])), nil
		})
}

func pruneCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "prune CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Delete the volumes whose PVCs have been deleted, in both clusters",
		Long: "Delete released volumes. A protected volume keeps its data in both clusters when its PVC is deleted, " +
			"so it takes up space until you run this command.\n" +
			"The command lists the selected volumes that are released, and asks for confirmation. It then deletes " +
			"their PersistentVolumes and images. Ceph keeps each copy in the trash until rbd_mirroring_delete_delay " +
			"has passed. The command needs both clusters, and refuses a volume that is in a split-brain, that a " +
			"client has open, or that still has VolumeSnapshots.",
		Example: "  " + output.Program + " volume prune east west -n shop --all",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			return prune.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1])), nil
		})
}

func (o *volumeOptions) addSelection(cmd *cobra.Command) {
	o.AddTo(cmd)
	f := cmd.Flags()
	f.StringVarP(&o.namespace, "namespace", "n", "", "namespace of the PVCs (default: the namespace of the contexts)")
	f.StringVarP(&o.selector, "selector", "l", "", "select PVCs by label")
	f.BoolVar(&o.all, "all", false, "select all PVCs in the namespace")
	f.BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "select PVCs in all namespaces")
	o.addRequestTimeout(cmd)
	o.CompletePVCs(cmd)
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
}

func (o *volumeOptions) addRequestTimeout(cmd *cobra.Command) {
	cmd.Flags().DurationVar(&o.requestTimeout, "request-timeout", time.Minute,
		"how long to wait for each response from an API server or from Ceph")
}

func (o *volumeOptions) addMaxRate(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.maxRate, "max-rate", "", "bytes per second that each cluster may read while the "+
		"application runs, such as 100Mi (default: no limit)")
}

// parseMaxRate returns bytes per second, or zero if there is no limit.
func (o *volumeOptions) parseMaxRate() (int64, error) {
	if o.maxRate == "" {
		return 0, nil
	}
	// A smaller value is almost certainly a mistake, such as 100 or 100m instead of 100Mi.
	rate, err := resource.ParseQuantity(o.maxRate)
	if err != nil || rate.CmpInt64(1<<20) < 0 {
		return 0, fmt.Errorf("--max-rate is %q, but it must be at least 1Mi bytes per second, such as 100Mi", o.maxRate)
	}
	return rate.Value(), nil
}

// selection returns the PVCs that follow the two contexts in the arguments, or that the flags select.
func (o *volumeOptions) selection(args []string) (pvc.Selection, error) {
	if !cluster.AreTwoContexts(args[:min(len(args), 2)]) {
		return pvc.Selection{}, cluster.ErrContexts
	}
	return o.selectionIn(args[:2], args[2:])
}

// selectionIn returns the PVCs with these names in the clusters of the contexts, or those that the flags select.
func (o *volumeOptions) selectionIn(contexts, names []string) (s pvc.Selection, err error) {
	if o.requestTimeout <= 0 {
		return s, fmt.Errorf("--request-timeout is %s, but it must be a positive duration, "+
			"such as 2m", o.requestTimeout)
	}
	s.Names = names
	selectsAll := o.all || o.allNamespaces && o.selector == ""
	ways := slices.DeleteFunc([]bool{len(s.Names) > 0, o.selector != "", selectsAll},
		func(isUsed bool) bool { return !isUsed })
	if len(ways) != 1 {
		return s, errors.New("select the volumes with exactly one of: PVC names, -l, --all or -A")
	}
	if s.Labels, err = labels.Parse(o.selector); err != nil {
		return s, fmt.Errorf("parse --selector: %w", err)
	}
	if o.allNamespaces {
		if o.namespace != "" {
			return s, errors.New("use either -n or -A, not both")
		}
		return s, nil
	}
	for _, name := range contexts {
		// The context of a lost cluster can be gone too.
		namespace, _, err := o.Select(name, o.namespace).Config.Namespace()
		if err == nil && s.Namespace != "" && namespace != s.Namespace {
			return s, fmt.Errorf("the contexts have different namespaces, %s and %s. Choose "+
				"one with -n", s.Namespace, namespace)
		}
		s.Namespace = cmp.Or(s.Namespace, namespace)
	}
	s.Namespace = cmp.Or(s.Namespace, metav1.NamespaceDefault)
	return s, nil
}

// withPVCSelection adds the flags and the output that all commands share that change volumes. do only returns an error
// for a wrong flag.
func (o *volumeOptions) withPVCSelection(
	cmd *cobra.Command, do func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error),
) *cobra.Command {
	o.addSelection(cmd)
	return o.withRunFlags(cmd, o.selection, do)
}

// withRunFlags is changes for a command that selects its volumes in its own way.
func (o *volumeOptions) withRunFlags(
	cmd *cobra.Command, selectionOf func(args []string) (pvc.Selection, error),
	do func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error),
) *cobra.Command {
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "check the volumes and print what would change, without "+
		"changing anything")
	cmd.Flags().DurationVar(&o.timeout, "timeout", time.Hour, "how long to wait for each step")
	cmd.Flags().BoolVar(&o.verbose, "verbose", false, "show the progress of each volume, even if there are many")
	format := output.AddFlagsWithoutTable(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		selection, err := selectionOf(args)
		if err != nil {
			return err
		}
		contexts := args[:min(2, len(args))]
		// A format for programs has the standard output to itself.
		terminal := cmd.OutOrStdout()
		if !format.ForPeople() {
			terminal = cmd.ErrOrStderr()
		}
		var printing sync.Mutex
		report, err := do(toolbox.WithRequestTimeout(cmd.Context(), o.requestTimeout), volume.Options{
			Selection: selection, DryRun: o.dryRun, Timeout: o.timeout, Interval: 2 * time.Second,
			Verbose: o.verbose, Holder: holder(cmd, contexts),
			Confirm: func(question string) error { return o.confirm(cmd, terminal, question) },
			Ask:     func(question string) (bool, error) { return o.ask(cmd, terminal, question) },
			Print: func(line string) {
				printing.Lock()
				defer printing.Unlock()
				output.PrintText(terminal, "", line)
			},
			PrintWarning: func(warning advice.Warning) {
				printing.Lock()
				defer printing.Unlock()
				output.Warn(terminal, warning)
			},
		}, contexts)
		output.FlushWarnings(terminal)
		if err != nil {
			return err
		}
		return PrintReport(cmd, format, report)
	}
	return cmd
}

// holder describes this command to somebody else who finds its lock.
func holder(cmd *cobra.Command, contexts []string) string {
	host, _ := os.Hostname()
	name := cmp.Or(os.Getenv("USER"), os.Getenv("USERNAME"), "somebody")
	return fmt.Sprintf("volume %s %s, run by %s on %s", cmd.Name(), strings.Join(contexts, " "), name, host)
}

func (o *volumeOptions) confirm(cmd *cobra.Command, terminal io.Writer, question string) error {
	output.FlushWarnings(terminal)
	if o.yes {
		return nil
	}
	output.PrintText(terminal, "", question)
	switch answer, err := prompt(cmd, terminal, "Type yes to continue: "); {
	case errors.Is(err, errNoTerminal):
		return errors.New("nothing was changed, because there is no terminal to ask for confirmation. Add --yes to " +
			"confirm")
	case answer != "yes":
		return errors.New("nothing was changed")
	}
	return nil
}

// ask implements Options.Ask. Somebody who has added --yes doesn't expect a question, so it fails then.
func (o *volumeOptions) ask(cmd *cobra.Command, terminal io.Writer, question string) (bool, error) {
	output.FlushWarnings(terminal)
	if o.yes {
		return false, errNoTerminal
	}
	output.PrintText(terminal, "", question)
	answer, err := prompt(cmd, terminal, "Type yes or no: ")
	if err == nil && answer != "yes" && answer != "no" {
		err = errors.New("the answer is neither yes nor no")
	}
	return answer == "yes", err
}

var errNoTerminal = errors.New("there is nobody to ask")

// prompt reads one line from the user.
func prompt(cmd *cobra.Command, terminal io.Writer, text string) (string, error) {
	in, isFile := cmd.InOrStdin().(*os.File)
	if !isFile || !term.IsTerminal(int(in.Fd())) {
		return "", errNoTerminal
	}
	fmt.Fprint(terminal, text)
	answers := make(chan string, 1)
	go func() {
		answer, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.TrimSpace(answer)
	}()
	select {
	case <-cmd.Context().Done():
		return "", cmd.Context().Err()
	case answer := <-answers:
		return answer, nil
	}
}

// open returns a cluster that counts as down if the kubeconfig lacks its context.
func (o *volumeOptions) open(name string) (c volume.Cluster) {
	c.Name = name
	c.Client, c.RBD, c.Err = plainClients(o.TwoContexts, name, o.requestTimeout)
	return c
}
