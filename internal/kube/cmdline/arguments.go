// Package cmdline has the parts of the command line that the manager and the kubectl plugin share.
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
