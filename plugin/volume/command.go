// Package volume has the plugin's volume commands, one in each file, with their flags, questions and output. What a
// command does to the clusters belongs in its package under dr, which the volume agent can use too.
package volume

import (
	"fmt"

	"github.com/spf13/cobra"
)

// Command returns the volume command with its subcommands.
func Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "volume COMMAND",
		Short: "Mirror PVCs to another cluster and fail them over",
		Long: "Disaster recovery for RBD volumes: mirror PVCs to a second cluster, fail them over, and fail them " +
			"back.\n" +
			"Each command takes the kubeconfig contexts of two clusters whose pools are already connected. " +
			"Select PVCs by name, by label with -l, for a whole namespace with --all, or for the whole cluster with " +
			"-A. You can also write a PVC as NAMESPACE/PVC, or name its PersistentVolume as pv/NAME. Names " +
			"such as persistentvolumeclaim/NAME, which kubectl prints, work too. A command " +
			"fails if it has to skip a volume that you have named.\n" +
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
			if suggestion := Suggest(cmd, args[0]); suggestion != nil {
				return suggestion
			}
			return fmt.Errorf("there is no command %q: see %s --help", args[0], cmd.CommandPath())
		},
		RunE:                       func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		SuggestionsMinimumDistance: 2,
	}
	cmd.AddCommand(protectCommand(), statusCommand(), verifyCommand(), rehearseCommand(), endRehearsalCommand(),
		restoreCommand(), failoverCommand(), failbackCommand(), rebindCommand(), resyncCommand(), unprotectCommand(),
		pruneCommand())
	return cmd
}

// Suggest returns an error that names the subcommand of volume that the user probably means by a word, or nil if there
// is none.
func Suggest(volume *cobra.Command, word string) error {
	names := volume.SuggestionsFor(word)
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("there is no command %q. Did you mean %s %s?", word, volume.CommandPath(), names[0])
}
