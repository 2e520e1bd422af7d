//go:build !linux

package addaddress

import "github.com/spf13/cobra"

// AddCommand does nothing, because the init container only runs on Linux.
func AddCommand(*cobra.Command) {}
