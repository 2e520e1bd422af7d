package docs_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/hack/reference"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/plugin"
)

var (
	flagRow     = regexp.MustCompile("(?m)^\\| (?:`-\\w`, )?`--([\\w-]+)` \\|")
	sharedFlags = regexp.MustCompile(`(?m)^\[Shared flags\].*`)
)

func TestTheReferenceHasEachCommandAndFlag(t *testing.T) {
	program := plugin.Root("", "rook-clusterset", manager.Command(""), agent.Command(""))
	requireSubcommands(t, read(t, "reference/commands.md"), program)
}

func TestTheReferenceHasTheFlagsOfACommandWithSubcommands(t *testing.T) {
	run := func(*cobra.Command, []string) {}
	parent := &cobra.Command{Use: "parent", Run: run}
	parent.Flags().Bool("local", false, "only for the parent")
	parent.Flags().String("cluster", "", "has the name of a flag of kubectl")
	parent.PersistentFlags().Bool("persistent", false, "also for the subcommands")
	parent.AddCommand(&cobra.Command{Use: "first", Run: run}, &cobra.Command{Use: "second", Run: run})
	program := &cobra.Command{Use: "program"}
	program.AddCommand(parent)
	requireSubcommands(t, reference.Commands(program), program)
}

// requireSubcommands asserts that the page describes each visible command below the parent, with its visible flags.
func requireSubcommands(t *testing.T, page string, parent *cobra.Command) {
	t.Helper()
	for _, command := range parent.Commands() {
		if command.Hidden {
			continue
		}
		section := sectionOf(t, page, command)
		requireFlag := func(f *pflag.Flag) {
			name := "`--" + f.Name + "`"
			switch {
			case f.Hidden:
			case f.Name == "kubeconfig" || f.Name == "context":
				require.Contains(t, sectionOf(t, page, command.Root()), name)
			case strings.Contains(sharedFlags.FindString(section), name):
				require.Contains(t, firstColumn(sectionOf(t, page, parent), flagRow), f.Name, command.CommandPath())
			default:
				require.Contains(t, firstColumn(section, flagRow), f.Name, command.CommandPath())
			}
		}
		command.LocalFlags().VisitAll(requireFlag)
		command.InheritedFlags().VisitAll(requireFlag)
		requireSubcommands(t, page, command)
	}
}

// sectionOf returns the text from the heading of a command to the next heading. For the root, that is the introduction.
func sectionOf(t *testing.T, page string, command *cobra.Command) string {
	t.Helper()
	heading := "## Commands and flags"
	if _, name, isSubcommand := strings.Cut(command.CommandPath(), " "); isSubcommand {
		heading = "### " + name
	}
	_, rest, found := strings.Cut(page, "\n"+heading+"\n")
	require.True(t, found, "the reference lacks the heading %q", heading)
	section, _, _ := strings.Cut(rest, "\n#")
	return section
}
