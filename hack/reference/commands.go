package reference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
)

// Commands returns the part of the reference that has a section for each command of the program.
func Commands(program *cobra.Command) string {
	var page strings.Builder
	page.WriteString("\n## Commands and flags\n\n" +
		"Run a command as `kubectl rook-clusterset COMMAND`, and put any flags after the command name. Commands " +
		"that don't take contexts\nas arguments also accept most of kubectl's connection flags, such as " +
		"`--kubeconfig` and `--context`. Run `kubectl options` to list them.\n")
	for _, command := range subcommands(program) {
		writeCommand(&page, command, nil)
	}
	return page.String()
}

// writeCommand writes the sections of a command and its subcommands. The flags in explained are only named, because
// the section of the parent describes them.
func writeCommand(page *strings.Builder, command *cobra.Command, explained []flagRow) {
	fmt.Fprintf(page, "\n### %s\n\n%s\n", heading(command), sentence(command))
	var own []flagRow
	var names []string
	for _, row := range flagRows(command) {
		if slices.Contains(explained, row) {
			names = append(names, "`--"+row.name+"`")
		} else {
			own = append(own, row)
		}
	}
	writeFlags(page, own)
	if len(names) > 0 {
		anchor := strings.ReplaceAll(heading(command.Parent()), " ", "-")
		fmt.Fprintf(page, "\n[Shared flags](#%s): %s.\n", anchor, strings.Join(names, ", "))
	}

	children := subcommands(command)
	shared := sharedFlags(children)
	if len(shared) > 0 {
		page.WriteString("\nMost subcommands share these flags. The section of each one names those that it takes.\n")
		writeFlags(page, shared)
	}
	for _, child := range children {
		writeCommand(page, child, shared)
	}
}

func subcommands(parent *cobra.Command) []*cobra.Command {
	isUnavailable := func(command *cobra.Command) bool { return !command.IsAvailableCommand() }
	return slices.DeleteFunc(slices.Clone(parent.Commands()), isUnavailable)
}

func heading(command *cobra.Command) string {
	_, name, _ := strings.Cut(command.CommandPath(), " ")
	return name
}

func sentence(command *cobra.Command) string {
	if command.Long != "" {
		return command.Long
	}
	return command.Short + "."
}

// flagRow is what the reference says about a flag. Commands only share a flag if all of it is the same.
type flagRow struct{ name, shorthand, defaultValue, usage string }

// flagRows returns the visible flags of a command, including inherited ones, but without kubectl's connection flags.
func flagRows(command *cobra.Command) []flagRow {
	kubectl := pflag.NewFlagSet("", pflag.ContinueOnError)
	cmdline.AddKubeconfigFlags(kubectl)
	var rows []flagRow
	add := func(f *pflag.Flag) {
		same := kubectl.Lookup(f.Name)
		isOfKubectl := same != nil && same.Usage == f.Usage
		if !isOfKubectl && !f.Hidden {
			rows = append(rows, flagRow{f.Name, f.Shorthand, f.DefValue, f.Usage})
		}
	}
	command.LocalFlags().VisitAll(add)
	command.InheritedFlags().VisitAll(add)
	return rows
}

// sharedFlags returns the flags that more than half of the commands have, so no two of them have the same name.
func sharedFlags(commands []*cobra.Command) []flagRow {
	counts := map[flagRow]int{}
	for _, command := range commands {
		for _, row := range flagRows(command) {
			counts[row]++
		}
	}
	var shared []flagRow
	for row, count := range counts {
		if count > 1 && count > len(commands)/2 {
			shared = append(shared, row)
		}
	}
	slices.SortFunc(shared, func(a, b flagRow) int { return strings.Compare(a.name, b.name) })
	return shared
}

func writeFlags(page *strings.Builder, rows []flagRow) {
	if len(rows) == 0 {
		return
	}
	page.WriteString("\n| flag | default | meaning |\n|---|---|---|\n")
	for _, row := range rows {
		name := "`--" + row.name + "`"
		if row.shorthand != "" {
			name = "`-" + row.shorthand + "`, " + name
		}
		value := "`" + row.defaultValue + "`"
		if slices.Contains([]string{"", "[]", "false", "0s"}, row.defaultValue) {
			value = ""
		}
		fmt.Fprintf(page, "| %s | %s | %s |\n", name, value, cell(row.usage))
	}
}
