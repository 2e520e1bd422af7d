// Package cmdline holds the command-line handling that the manager and the kubectl plugin share, above all the
// kubeconfig flags. The commands themselves and their own flags belong in the packages that implement them.
package cmdline

import (
	"fmt"

	"github.com/spf13/cobra"
)

// NoArguments rejects arguments, because the command only has flags.
func NoArguments(cmd *cobra.Command, arguments []string) error {
	if len(arguments) > 0 {
		return fmt.Errorf("unexpected argument %q: see %s --help", arguments[0], cmd.CommandPath())
	}
	return nil
}
