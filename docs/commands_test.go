package docs_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/plugin"
)

// ofCI is the name of the blocks that .ci/run runs.
const ofCI = "ci"

// ofPlayground is the name of the blocks that the playground prints. Its test runs them.
const ofPlayground = "playground"

func TestWhatCIIsSaidToRunItRuns(t *testing.T) {
	script := read(t, filepath.Join(root, ".ci", "run"))
	blocks, err := pages.ToRun(root, ofCI)
	require.NoError(t, err)
	for _, block := range blocks {
		for line := range strings.Lines(block.Script) {
			command, _, _ := strings.Cut(strings.TrimSpace(line), " #")
			require.Regexp(t, `(?m)^\s*`+regexp.QuoteMeta(strings.TrimSpace(command))+`\b`, script, "%s", block)
		}
	}
}

func TestThePageOfThePlaygroundHasItsSuggestions(t *testing.T) {
	var suggested, documented string
	for line := range strings.Lines(read(t, filepath.Join(root, "e2e", "demo", "suggestions.txt"))) {
		if command, ok := strings.CutPrefix(line, "    "); ok {
			suggested += command
		}
	}
	blocks, err := pages.ToRun(root, ofPlayground)
	require.NoError(t, err)
	for _, block := range blocks {
		documented += block.Script
	}
	require.Equal(t, suggested, documented)
}

var ourCommand = regexp.MustCompile(
	`\brook-clusterset (check|connect|disconnect|gather|manager|plan|probe|status|version|` +
		`volume (?:protect|status|failover|resync|unprotect))\b([^|\n#]*)`)

func TestDocumentedCommandsUseExistingFlags(t *testing.T) {
	commands := map[string]*cobra.Command{}
	for _, command := range plugin.Root("", "rook-clusterset", manager.Command(""), agent.Command("")).Commands() {
		commands[command.Name()] = command
		for _, sub := range command.Commands() {
			commands[command.Name()+" "+sub.Name()] = sub
		}
	}
	called := 0
	for _, page := range allPages(t) {
		texts := page.Spans
		for _, block := range page.Blocks {
			texts = append(texts, strings.ReplaceAll(block.Script, "\\\n", " "))
		}
		for _, text := range texts {
			for _, match := range ourCommand.FindAllStringSubmatch(text, -1) {
				called++
				for word := range strings.FieldsSeq(match[2]) {
					require.True(t, has(commands[match[1]].Flags(), word),
						"%s: %s has no flag %s", page.Path, match[1], word)
				}
			}
		}
	}
	require.NotZero(t, called)
}

// has returns false if the word is a flag that does not exist.
func has(flags *pflag.FlagSet, word string) bool {
	name, _, _ := strings.Cut(word, "=")
	if long, ok := strings.CutPrefix(name, "--"); ok {
		return long == "" || flags.Lookup(long) != nil
	}
	if short, ok := strings.CutPrefix(name, "-"); ok && short != "" {
		return flags.ShorthandLookup(short[:1]) != nil
	}
	return true
}

// unsafeAdvice has commands that do harm in some clusters, and the pages whose text makes sure that they do not.
var unsafeAdvice = map[string]struct {
	pattern *regexp.Regexp
	pages   []string
}{
	"the stock manifest resets the image and the flags of another installation": {
		regexp.MustCompile(`kubectl[^\n]* apply -f manifests/install\.yaml`),
		[]string{"README.md", "install.md"},
	},
	"the label starts a migration": {
		regexp.MustCompile(`label (ns|namespace) [^\n]*rook-clusterset\.io/enabled=true`),
		[]string{
			"quick-start.md", "install.md", "migration.md", "how-it-works.md", "recovery.md", "README.md",
			"submariner.md",
		},
	},
	"another group can have a kind with this name, and kubectl then shows nothing": {
		regexp.MustCompile(`(get|delete|describe) (\S+,)?service(ex|im)ports?[^.\w]`), nil,
	},
}

func TestAdviceIsSafeToPaste(t *testing.T) {
	for _, file := range append(userPages(t), "manifests/chart/templates/NOTES.txt") {
		for why, advice := range unsafeAdvice {
			if !slices.Contains(advice.pages, filepath.Base(file)) {
				require.Empty(t, advice.pattern.FindString(read(t, filepath.Join(root, file))), "%s: %s", file, why)
			}
		}
	}
}

var (
	hereDocument = regexp.MustCompile(`(?ms)<<'?[A-Z]+'?.*?^\s*[A-Z]+$`)
	shellComment = regexp.MustCompile(`(?m)(^|\s)# .*`)
)

// By default, an interactive zsh doesn't recognize comments, and passes their words to the command as arguments.
func TestCommandsHaveNoComments(t *testing.T) {
	for _, page := range allPages(t) {
		for _, block := range page.Blocks {
			commands := hereDocument.ReplaceAllString(block.Script, "")
			require.Empty(t, shellComment.FindString(commands), "%s: move the comment into the text", block)
		}
	}
}
