// Package plugin is the kubectl plugin: it has the root command and the version command, and each other command has a
// package below this one. Disaster recovery itself belongs in dr, and anything that the manager needs belongs in
// internal, because neither of them may import the plugin.
//
// All of the plugin's commands run with the user's permissions.
package plugin

import (
	"context"
	"errors"
	"io"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	klog "k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/plugin/gather"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// Main runs the subcommand of root that args name, and returns the exit code. args start with the name of the program.
// An error is printed to errOut.
func Main(ctx context.Context, root *cobra.Command, args []string, in io.Reader, out, errOut io.Writer) int {
	out, errOut = output.NewTerminals(out, errOut)
	if err := run(ctx, root, args, in, out, errOut); err != nil {
		code, label := output.ExitCode(err), "error: "
		if code == output.ExitInProgress {
			label = "not finished: "
		}
		if !errors.Is(err, output.ErrStillInProgress) && !errors.Is(err, output.ErrShownUnhealthy) {
			output.PrintError(errOut, label, err)
		}
		return code
	}
	return 0
}

func run(ctx context.Context, root *cobra.Command, args []string, in io.Reader, out, errOut io.Writer) error {
	root.SetArgs(args[1:])
	if strings.HasPrefix(filepath.Base(args[0]), completionPrefix) {
		// kubectl runs a link with this name to complete the arguments of the plugin.
		root.SetArgs(append([]string{cobra.ShellCompRequestCmd}, args[1:]...))
	}
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errOut)
	cmd, err := root.ExecuteContextC(ctx)
	output.FlushWarnings(errOut)
	if err != nil && cmd == root && len(args) > 1 && len(root.SuggestionsFor(args[1])) == 0 {
		// The user may have left out the word volume.
		volumeCommand, _, _ := root.Find([]string{"volume"})
		if suggestion := volume.Suggest(volumeCommand, args[1]); suggestion != nil {
			return suggestion
		}
	}
	return output.ErrorAbout(err, output.ConnectionFlags(cmd))
}

// Root returns the root command with all of the plugin's commands. program is the name by which the user called it.
//
// others are commands that aren't part of the plugin, but that appear in its help and get the same form of help. Unless
// they have a PersistentPreRun of their own, they also get the plugin's, which discards the logs of libraries.
func Root(version, program string, others ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:   "rook-clusterset COMMAND",
		Short: "Connect Rook Ceph clusters for mirroring and disaster recovery",
		Long: "rook-clusterset gives Rook's mons and OSDs global IPs that other Kubernetes\n" +
			"clusters can reach, even if their pod and service networks overlap. Use these\n" +
			"commands to check a cluster, connect it to a peer, and protect and fail over\n" +
			"PVCs for disaster recovery.\n\n" +
			"If a site is down, this shows what the other one has, and how to fail over:\n" +
			"  " + displayName(program) + " volume status LOST SURVIVOR -A",
		Version:          version,
		Annotations:      map[string]string{cobra.CommandDisplayNameAnnotation: displayName(program)},
		SilenceUsage:     true,
		SilenceErrors:    true,
		PersistentPreRun: prepareOutput,
	}
	root.SetUsageFunc(output.Usage)
	commands := []*cobra.Command{
		status.Command(version),
		check.Command(version),
		status.PlanCommand(version),
		probe.Command(version),
		versionCommand(version),
		connect.Command(version),
		connect.DisconnectCommand(version),
		volume.Command(),
		gather.Command(version),
	}
	for _, cmd := range append(commands, others...) {
		output.SetHelp(cmd, displayName(program))
		root.AddCommand(cmd)
	}
	return root
}

// prepareOutput runs before each of the plugin's commands. It silences the logs of libraries, and makes the commands
// that the plugin suggests repeat the user's connection flags.
func prepareOutput(cmd *cobra.Command, _ []string) {
	// Without a logger, controller-runtime prints a stack trace after 30 seconds.
	ctrl.SetLogger(logr.Discard())
	// client-go logs broken connections, which the commands report as errors themselves. It would also repeat a warning
	// of the API server for each request.
	klog.SetLogger(logr.Discard())
	cmd.SetOut(output.About(cmd.OutOrStdout(), output.ConnectionFlags(cmd)))
	cmd.SetErr(output.About(cmd.ErrOrStderr(), output.ConnectionFlags(cmd)))
}

// kubectl finds a plugin, and the link that completes its arguments, by these prefixes of their names.
const (
	pluginPrefix     = "kubectl-"
	completionPrefix = "kubectl_complete-"
)

// IsCalledByKubectl returns whether the program has the name of the plugin, or of the link that completes its
// arguments.
func IsCalledByKubectl(program string) bool {
	name := filepath.Base(program)
	return strings.HasPrefix(name, pluginPrefix) || strings.HasPrefix(name, completionPrefix)
}

// displayName returns how the user called the program. kubectl runs kubectl-rook_clusterset as its own subcommand.
func displayName(program string) string {
	name := strings.TrimSuffix(filepath.Base(program), ".exe")
	if plugin, ok := strings.CutPrefix(name, pluginPrefix); ok {
		return "kubectl " + strings.ReplaceAll(plugin, "_", "-")
	}
	return "rook-clusterset"
}
