// Package plugin contains the commands: their flags, their setup and their output.
package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

// Main runs the subcommand of root that args name, and returns the exit code. args start with the name of the program.
// An error is printed to errOut.
func Main(ctx context.Context, root *cobra.Command, args []string, in io.Reader, out, errOut io.Writer) int {
	out, errOut = newTerminal(out), newTerminal(errOut)
	if err := run(ctx, root, args, in, out, errOut); err != nil {
		code, label := exitCode(err), "error: "
		if code == exitInProgress {
			label = "not finished: "
		}
		printError(errOut, label, err)
		return code
	}
	return 0
}

func run(ctx context.Context, root *cobra.Command, args []string, in io.Reader, out, errOut io.Writer) error {
	root.SetArgs(args[1:])
	if strings.HasPrefix(filepath.Base(args[0]), "kubectl_complete-") {
		// kubectl runs a link with this name to complete the arguments of the plugin.
		root.SetArgs(append([]string{cobra.ShellCompRequestCmd}, args[1:]...))
	}
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errOut)
	cmd, err := root.ExecuteContextC(ctx)
	return errorAbout(err, connectionFlags(cmd))
}

// Root returns the root command. program is the name by which the user called it. The other commands
// aren't part of the plugin, but get the same form of help.
func Root(version, program string, others ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:   "rook-clusterset",
		Short: "Clusterset IPs for the mons and OSDs of Rook",
		Long: "rook-clusterset makes each mon and OSD of Rook advertise the global IP of its\n" +
			"exported Service, so that Kubernetes clusters whose pod and service networks\n" +
			"overlap can mirror Ceph data.",
		Version:       version,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: displayName(program)},
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRun: func(cmd *cobra.Command, _ []string) {
			// Without a logger controller-runtime prints a stack trace after 30 s. It accepts only the first logger,
			// and the manager sets its own.
			if cmd.Name() != "manager" {
				ctrl.SetLogger(logr.Discard())
				// client-go logs broken connections, which the commands report as errors themselves.
				klog.SetLogger(logr.Discard())
				cmd.SetOut(about(cmd.OutOrStdout(), connectionFlags(cmd)))
				cmd.SetErr(about(cmd.ErrOrStderr(), connectionFlags(cmd)))
			}
		},
	}
	commands := []*cobra.Command{
		statusCommand(version),
		checkCommand(version),
		planCommand(version),
		probeCommand(version),
		versionCommand(version),
		connectCommand(version),
		disconnectCommand(version),
		volumeCommand(),
		peerSecretCommand(version),
		gatherCommand(version),
	}
	for _, cmd := range append(commands, others...) {
		helped(cmd, displayName(program))
		root.AddCommand(cmd)
	}
	return root
}

// displayName returns how the user called the program. kubectl runs kubectl-rook_clusterset as its own subcommand.
func displayName(program string) string {
	name := strings.TrimSuffix(filepath.Base(program), ".exe")
	if plugin, ok := strings.CutPrefix(name, "kubectl-"); ok {
		return "kubectl " + strings.ReplaceAll(plugin, "_", "-")
	}
	return "rook-clusterset"
}

// The exit codes of a failed command. A script can distinguish an unhealthy cluster from an unknown state, such as
// after a wrong flag.
const (
	exitUnhealthy  = 1
	exitUnknown    = 2
	exitInProgress = 3
)

// unhealthyError is the error of a command that found a problem in the cluster.
type unhealthyError struct{ error }

// inProgressError is the error of a command that found no problem, but a state that has not ended yet.
type inProgressError struct{ error }

func exitCode(err error) int {
	if _, found := errors.AsType[inProgressError](err); found {
		return exitInProgress
	}
	if _, found := errors.AsType[unhealthyError](err); found {
		return exitUnhealthy
	}
	return exitUnknown
}

// called is the placeholder in examples for the name of the program.
const called = "PROGRAM"

// helped changes the help of a command: it has only its own flags, and its examples contain the name of the program.
func helped(cmd *cobra.Command, name string) {
	cmd.Example = strings.ReplaceAll(cmd.Example, called, name)
	for _, child := range cmd.Commands() {
		helped(child, name)
	}
	cmd.SetUsageFunc(usage)
	cmd.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		for line := range strings.Lines(cmp.Or(cmd.Long, cmd.Short)) {
			printText(cmd.OutOrStdout(), "", line)
		}
		fmt.Fprintln(cmd.OutOrStdout())
		_ = usage(cmd)
	})
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w: see %s --help", err, cmd.CommandPath())
	})
}

func usage(cmd *cobra.Command) error {
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.HasSubCommands() {
		fmt.Fprintln(out, "\nCommands:")
	}
	for _, child := range cmd.Commands() {
		fmt.Fprintf(out, "  %-10s %s\n", child.Name(), child.Short)
	}
	if cmd.HasExample() {
		fmt.Fprintf(out, "\nExamples:\n%s\n", cmd.Example)
	}
	fmt.Fprintf(out, "\nFlags:\n%s", cmd.LocalFlags().FlagUsagesWrapped(widthOf(out)))
	if cmd.Flags().Lookup("context") != nil {
		fmt.Fprintln(out, "\nMost connection flags of kubectl, such as --as, also work: see kubectl options.")
	}
	return nil
}
