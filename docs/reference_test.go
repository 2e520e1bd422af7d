package docs_test

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/rook-clusterset/rook-clusterset/internal/cli"
)

var update = flag.Bool("update", false, "write the pages that are made from the code anew")

// TestTheReferenceIsCurrent writes the page with -update, which is what `make docs` does.
func TestTheReferenceIsCurrent(t *testing.T) {
	var page strings.Builder
	page.WriteString("# Reference\n\n<!-- Made from the code by `make docs`. -->\n\n" +
		"All flags, labels, annotations and metrics. [Messages](messages.md) has the reasons and states.\n")
	writeCommands(&page)
	writeNames(t, &page)
	writeMetrics(t, &page)
	isCurrent(t, "reference.md", page.String())
}

func isCurrent(t *testing.T, file, want string) {
	t.Helper()
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(want), 0o644))
	}
	require.Equal(t, want, read(t, file), "docs/%s is stale: run make docs", file)
}

func writeCommands(page *strings.Builder) {
	program := cli.Root("", "rook-clusterset")
	page.WriteString("\n## Commands and flags\n\n" +
		"As a kubectl plugin: `kubectl rook-clusterset COMMAND`. Put the flags after the command. All commands also accept most\n" +
		"connection flags of kubectl, such as `--context`: see `kubectl options`.\n")
	kubectl := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags := genericclioptions.NewConfigFlags(true)
	flags.Namespace = nil
	flags.AddFlags(kubectl)
	for _, command := range program.Commands() {
		if !command.IsAvailableCommand() {
			continue
		}
		fmt.Fprintf(page, "\n### %s\n\n%s\n\n", command.Name(), sentence(command))
		page.WriteString("| flag | default | meaning |\n|---|---|---|\n")
		command.Flags().VisitAll(func(f *pflag.Flag) {
			if kubectl.Lookup(f.Name) == nil {
				writeFlag(page, f)
			}
		})
	}
}

func sentence(command *cobra.Command) string {
	if command.Long != "" {
		return command.Long
	}
	return command.Short + "."
}

func writeFlag(page *strings.Builder, f *pflag.Flag) {
	name := "`--" + f.Name + "`"
	if f.Shorthand != "" {
		name = "`-" + f.Shorthand + "`, " + name
	}
	value := "`" + f.DefValue + "`"
	if slices.Contains([]string{"", "[]", "false", "0s"}, f.DefValue) {
		value = ""
	}
	fmt.Fprintf(page, "| %s | %s | %s |\n", name, value, cell(f.Usage))
}

func cell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(oneLine(text))
}

// ofManifests are the labels that no Go file names.
var ofManifests = []constant{
	{value: domain + "reads-metrics", words: "on a namespace, with the value \"true\", lets its pods reach the metrics through the NetworkPolicy."},
	{value: domain + "image-prefixes", words: "is an annotation of a namespace: registry prefixes, separated by commas, that another admission policy " +
		"may put before the images in a write of rook-clusterset."},
}

func writeNames(t *testing.T, page *strings.Builder) {
	t.Helper()
	page.WriteString("\n## Labels and annotations\n\n| name | meaning |\n|---|---|\n")
	for _, c := range append(constants(t, filepath.Join(root, "rook", "names.go")), ofManifests...) {
		if strings.Contains(c.value, "/") && c.value != domain && c.words != "" && !strings.Contains(c.value, "rook.io/") {
			fmt.Fprintf(page, "| `%s` | %s |\n", c.value, cell(c.words))
		}
	}
}

func writeMetrics(t *testing.T, page *strings.Builder) {
	t.Helper()
	page.WriteString("\n## Events\n\nThe CephCluster has the events. Their action is `Export`, `Migrate`, or for a denied write `Write` and the kind, such as\n" +
		"`WriteService`. Their reason is one of [these](messages.md). `related` is the ServiceExport of the daemon.\n" +
		"\n## Metrics\n\nThe labels `state` and `reason` contain [codes](messages.md). Each replica also has the metrics of controller-runtime and of Go.\n\n" +
		"| metric | type | labels | meaning |\n|---|---|---|---|\n")
	for _, m := range metrics(t) {
		var cells []string
		for _, l := range m.labels {
			if l.name == "namespace" {
				cells = append(cells, "`namespace`")
				continue
			}
			require.NotEmpty(t, l.words, "add a comment behind the label %s of %s", l.name, m.name)
			cells = append(cells, "`"+l.name+"`: "+cell(l.words))
		}
		fmt.Fprintf(page, "| `%s` | %s | %s | %s |\n", m.name, m.kind, strings.Join(cells, "<br>"), cell(m.help))
	}
}

// generated begins what is made from the code in messages.md. What stands above it, and the last column below, are written by hand.
const generated = "<!-- Made from the code by `make docs`, but for the last column. -->\n"

var reasonRow = regexp.MustCompile("(?m)^\\| <a id=\"([a-z_]+)\"></a>.* \\| ([^|]*) \\|$")

// TestEveryReasonIsExplainedAndNoOther writes the page with -update.
func TestEveryReasonIsExplainedAndNoOther(t *testing.T) {
	old := read(t, "messages.md")
	head, _, marked := strings.Cut(old, generated)
	require.True(t, marked)
	explained := map[string]string{}
	for _, match := range reasonRow.FindAllStringSubmatch(old, -1) {
		explained[match[1]] = match[2]
	}
	page := bytes.NewBufferString(head + generated)
	for _, g := range reasons(t) {
		fmt.Fprintf(page, "\n## %s\n\n| code | event | message | cause and remedy |\n|---|---|---|---|\n", g.title)
		for _, code := range g.codes {
			why := explained[string(code)]
			require.NotEmpty(t, strings.TrimSpace(why), "messages.md: add the cause and the remedy in the last column of %s: | <a id=%q></a> | … |", code, code)
			fmt.Fprintf(page, "| <a id=\"%s\"></a>`%s` | `%s` | %s | %s |\n", code, code, code.Event(), cell(code.Sentence()), why)
		}
	}
	isCurrent(t, "messages.md", page.String())
}
