package output

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// CompleteFlag lets the shell complete the flag with the values, instead of the names of files.
func CompleteFlag(cmd *cobra.Command, flag string, values func() []string) {
	_ = cmd.RegisterFlagCompletionFunc(flag,
		func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return values(), cobra.ShellCompDirectiveNoFileComp
		})
}

// Program is the placeholder in examples for the name of the program.
const Program = "PROGRAM"

// SetHelp changes the help of a command: it has only its own flags, and its examples contain the name of the program.
func SetHelp(cmd *cobra.Command, name string) {
	cmd.Example = strings.ReplaceAll(cmd.Example, Program, name)
	for _, child := range cmd.Commands() {
		SetHelp(child, name)
	}
	cmd.SetUsageFunc(Usage)
	cmd.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		for paragraph := range strings.Lines(cmp.Or(cmd.Long, cmd.Short)) {
			if strings.TrimSpace(paragraph) != "" {
				printIndented(cmd.OutOrStdout(), "", paragraph, 0)
				fmt.Fprintln(cmd.OutOrStdout())
			}
		}
		_ = Usage(cmd)
	})
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w: see %s --help", err, cmd.CommandPath())
	})
}

// Usage prints how a command is called, with its subcommands, its examples and its flags.
func Usage(cmd *cobra.Command) error {
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.HasSubCommands() {
		fmt.Fprintln(out, "\nCommands:")
	}
	for _, child := range cmd.Commands() {
		if child.IsAvailableCommand() {
			fmt.Fprintf(out, "  %-*s %s\n", child.NamePadding(), child.Name(), child.Short)
		}
	}
	if cmd.HasExample() {
		fmt.Fprintf(out, "\nExamples:\n%s\n", cmd.Example)
	}
	fmt.Fprintf(out, "\nFlags:\n%s", withoutBoolValues(cmd.LocalFlags()).FlagUsagesWrapped(widthOf(out)))
	if cmd.Flags().Lookup("context") != nil {
		fmt.Fprintln(out, "\nMost connection flags of kubectl, such as --as, also work: see kubectl options.")
	}
	return nil
}

// plainValue hides the method IsBoolFlag, for which pflag prints "[=true|false]" after the name of a flag.
type plainValue struct{ pflag.Value }

func withoutBoolValues(flags *pflag.FlagSet) *pflag.FlagSet {
	plain := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(flag *pflag.Flag) {
		shown := *flag
		if flag.Value.Type() == "bool" {
			shown.Value = plainValue{flag.Value}
		}
		plain.AddFlag(&shown)
	})
	return plain
}
