// Package reference builds the documentation's reference pages from the code. It only produces their text:
// hack/generate writes the files, and hand-written pages belong in docs.
package reference

import (
	"bytes"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/plugin"
)

const domain = "rook-clusterset.io/"

// Page returns docs/reference/commands.md, given the root of the repository.
func Page(root string) (string, error) {
	s := &source{root: root}
	var page strings.Builder
	page.WriteString("# Reference\n\n<!-- Made from the code by `go generate`. -->\n\n" +
		"This page lists the commands, flags, labels, annotations and metrics of rook-clusterset. To look up an " +
		"error, an event or\na state, see [Messages](messages.md).\n")
	page.WriteString(Commands(plugin.Root("", "rook-clusterset", manager.Command(""), agent.Command(""))))
	writeSettings(&page)
	s.writeNames(&page)
	s.writeMetrics(&page)
	return page.String(), s.err
}

func cell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(oneLine(text))
}

func writeSettings(page *strings.Builder) {
	page.WriteString("\n## Settings of a namespace\n\n" +
		"You configure rook-clusterset with these labels and annotations on the CephCluster's namespace. The API " +
		"server rejects\nunknown keys, invalid values, and a label that should be an annotation or vice versa. " +
		"Mistakes that were made before you\ninstalled rook-clusterset are reported as " +
		"[`setting_invalid`](messages.md#setting_invalid).\n\n" +
		"Some settings [can't simply be removed](../set-up/gitops.md#what-belongs-in-git), unless the namespace has " +
		"`enabled=false`.\nTo turn one of them off, give it the value in the last column.\n\n" +
		"| name | type and values | meaning | instead of removing it |\n|---|---|---|---|\n")
	for _, key := range settings.Keys() {
		instead := ""
		if key.Removal != nil {
			instead = fmt.Sprintf("`%q`", key.Removal.Default)
		}
		fmt.Fprintf(page, "| `%s` | %s: %s | %s | %s |\n",
			key.Name, key.Place, cell(key.Allowed), cell(key.Meaning), instead)
	}
}

func (s *source) writeNames(page *strings.Builder) {
	page.WriteString("\n## Labels and annotations\n\n" +
		"rook-clusterset uses these labels and annotations on the objects that it manages.\n\n" +
		"| name | meaning |\n|---|---|\n")
	for _, c := range s.constants(filepath.Join(s.root, "api", "v1alpha1", "labels.go")) {
		if strings.Contains(c.value, "/") && c.value != domain && c.words != "" &&
			!strings.Contains(c.value, "rook.io/") {
			fmt.Fprintf(page, "| `%s` | %s |\n", c.value, cell(c.words))
		}
	}
}

func (s *source) writeMetrics(page *strings.Builder) {
	page.WriteString("\n## Events\n\n" +
		"Events are recorded on the CephCluster, and [Messages](messages.md) explains their reasons. The `action` " +
		"field is `Export`\nor `Migrate`. If the API server denied a write, it is `Write` followed by the kind, " +
		"such as `WriteService`. The `related`\nfield refers to the daemon's ServiceExport.\n\n## Metrics\n\n" +
		"In addition to the metrics below, each manager pod exposes the standard controller-runtime and Go " +
		"metrics.\n[Messages](messages.md) explains the values of the `state` and `reason` labels.\n\n" +
		"| metric and type | meaning and labels |\n|---|---|\n")
	for _, m := range s.metrics() {
		lines := []string{cell(m.help)}
		for _, l := range m.labels {
			if l.name == "namespace" {
				lines = append(lines, "`namespace`")
				continue
			}
			s.require(l.words != "", "add a comment behind the label %s of %s", l.name, m.name)
			lines = append(lines, "`"+l.name+"`: "+cell(l.words))
		}
		fmt.Fprintf(page, "| `%s`<br>%s | %s |\n", m.name, m.kind, strings.Join(lines, "<br>"))
	}
}

// generated begins what is made from the code in messages.md. What stands above it, and the last column below, are
// written by hand.
const generated = "<!-- Made from the code by `go generate`, but for the last column. -->\n"

var reasonRow = regexp.MustCompile("(?m)^\\| <a id=\"([a-z_]+)\"></a>.* \\| ([^|]*) \\|$")

// pageURL matches the URL of a page in a message. The table shows a relative link instead, because a URL can't wrap.
var pageURL = regexp.MustCompile(regexp.QuoteMeta(advice.Docs) + `([a-z/-]+\.md(?:#[\w-]+)?)`)

// Messages returns docs/reference/messages.md, given the root of the repository and the current page.
func Messages(root, old string) (string, error) {
	s := &source{root: root}
	head, _, marked := strings.Cut(old, generated)
	s.require(marked, "messages.md lacks the line %s", generated)
	explained := map[string]string{}
	for _, match := range reasonRow.FindAllStringSubmatch(old, -1) {
		explained[match[1]] = match[2]
	}
	page := bytes.NewBufferString(head + generated)
	for _, g := range s.reasons() {
		fmt.Fprintf(page, "\n## %s\n\n", g.title)
		hasClasses := slices.ContainsFunc(g.codes, func(code reason.Code) bool { return code.Class() != "" })
		// The names share a column, because they cannot wrap and would leave no room for the explanation.
		names := "code and event"
		if hasClasses {
			names = "code, event and [class](../operate/troubleshooting.md#classes)"
		}
		fmt.Fprintf(page, "| %s | message | explanation |\n|---|---|---|\n", names)
		for _, code := range g.codes {
			why := explained[string(code)]
			s.require(strings.TrimSpace(why) != "",
				"messages.md: add an explanation in the last column of %s: | <a id=%q></a> | … |",
				code, code)
			fmt.Fprintf(page, "| <a id=\"%s\"></a>`%s`<br>`%s`", code, code, code.Event())
			if code.Class() != "" {
				fmt.Fprintf(page, "<br>%s", code.Class().Words())
			}
			sentence := pageURL.ReplaceAllString(cell(code.Sentence()), "[$1](../$1)")
			fmt.Fprintf(page, " | %s | %s |\n", sentence, why)
		}
	}
	return page.String(), s.err
}
