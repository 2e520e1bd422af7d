// Package docs_test compares the documentation with the code.
package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/hack/reference"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

const (
	root   = ".."
	domain = "rook-clusterset.io/"
)

var (
	directoryRow = regexp.MustCompile("(?m)^\\| `([a-z0-9./-]+/|main\\.go)` \\|")
	nameRow      = regexp.MustCompile("(?m)^\\| `(" + regexp.QuoteMeta(domain) + "[a-z-]+)` \\|")
)

func TestTheDesignNamesEachDirectoryAndNoOther(t *testing.T) {
	named := firstColumn(read(t, "design.md"), directoryRow)
	require.ElementsMatch(t, goDirectories(t), named)
}

func TestTheDesignNamesEachAnnotationAndLabelAndNoOther(t *testing.T) {
	named := firstColumn(read(t, "design.md"), nameRow)
	// The reference has these.
	for _, key := range settings.Keys() {
		// The design has some of them too, because other kinds of objects also have them.
		if !slices.Contains(named, key.Name) {
			named = append(named, key.Name)
		}
	}
	require.ElementsMatch(t, namesOfOurDomain(t), named)
}

func TestTheDesignNamesEachSupportPackageOfTheEndToEndTests(t *testing.T) {
	page := read(t, "design.md")
	for _, directory := range directories(t, filepath.Join(root, "e2e", "support")) {
		require.Contains(t, page, "`"+directory+"`")
	}
}

func TestTheReadmeOfTheEndToEndTestsNamesEachSuite(t *testing.T) {
	page := read(t, filepath.Join(root, "e2e", "README.md"))
	for _, directory := range directories(t, filepath.Join(root, "e2e")) {
		require.Contains(t, page, "`"+directory+"`")
	}
}

// developerPages are not for users. They can name tests.
var developerPages = []string{"design.md"}

func TestPagesForUsersAreWrittenForUsers(t *testing.T) {
	unclear := regexp.MustCompile(
		`(?i)switched (on|off)|stands? aside|left alone|whoever|nobody|(is|are) born|for want of|(is|are) told of`)
	for _, page := range userPages(t) {
		text := read(t, filepath.Join(root, page))
		require.Empty(t, unclear.FindAllString(text, -1),
			"%s: use subject, verb, object, and the terms of Kubernetes", page)
		require.NotRegexp(t, `\bTest[A-Z]\w+`, text, "%s names a test", page)
	}
}

func TestExamplesAreYAML(t *testing.T) {
	block := regexp.MustCompile("(?ms)(?:^```yaml[^\n]*|<<'?YAML'?)\n(.*?)^( *)(?:```|YAML)$")
	found := 0
	for _, page := range userPages(t) {
		for _, match := range block.FindAllStringSubmatch(read(t, filepath.Join(root, page)), -1) {
			found++
			// A block in a list is indented.
			example := strings.ReplaceAll("\n"+match[1], "\n"+match[2], "\n")
			for document := range strings.SplitSeq(example, "\n---\n") {
				var object any
				require.NoError(t, yaml.UnmarshalStrict([]byte(document), &object), "%s: %s", page, document)
			}
		}
	}
	require.NotZero(t, found)
}

// TestPagesNameTheTestedVersions keeps the images and manifests in the pages at the versions that the tests use.
func TestPagesNameTheTestedVersions(t *testing.T) {
	certManager := regexp.MustCompile(`cert-manager/cert-manager (v[\d.]+)`).FindStringSubmatch(
		read(t, filepath.Join(root, "go.mod")))[1]
	own := strings.TrimSpace(read(t, filepath.Join(root, "VERSION")))
	named := regexp.MustCompile(
		`(?:cert-manager-[a-z]+:|cert-manager/releases/download/|(rook-clusterset):)(v[\d.]+\d)`)
	for _, page := range userPages(t) {
		for _, match := range named.FindAllStringSubmatch(read(t, filepath.Join(root, page)), -1) {
			want := certManager
			if match[1] != "" {
				want = own
			}
			require.Equal(t, want, match[2], "%s: %s", page, match[0])
		}
	}
}

// userPages returns the paths of the pages for users, relative to the root.
func userPages(t *testing.T) []string {
	t.Helper()
	paths := []string{"README.md", "SECURITY.md"}
	for _, page := range allPages(t) {
		if name, ok := strings.CutPrefix(page.Path, "docs/"); ok && !isDecision(name) &&
			!slices.Contains(developerPages, name) {
			paths = append(paths, page.Path)
		}
	}
	return paths
}

func isDecision(name string) bool { return path.Dir(name) == "decisions" }

func TestTheDesignLeadsToEachDecision(t *testing.T) {
	page := read(t, "design.md")
	decisions, err := filepath.Glob("decisions/*.md")
	require.NoError(t, err)
	require.NotEmpty(t, decisions)
	for _, decision := range decisions {
		require.Contains(t, page, "]("+filepath.ToSlash(decision)+")")
	}
}

func TestEveryLinkLeadsSomewhere(t *testing.T) {
	all := allPages(t)
	anchors := map[string][]string{}
	for _, page := range all {
		anchors[page.Path] = page.Anchors
	}
	for _, page := range all {
		for _, link := range page.Links {
			to := page.Path
			if link.Path != "" {
				to = path.Join(path.Dir(page.Path), link.Path)
				_, err := os.Stat(filepath.Join(root, to))
				require.NoError(t, err, "%s links to %s", page.Path, link.Path)
			}
			if link.Anchor != "" {
				require.Contains(t, anchors[to], link.Anchor, "%s links to #%s in %s", page.Path, link.Anchor, to)
			}
		}
	}
}

func TestTheIndexLeadsToEachPage(t *testing.T) {
	led, named := map[string]bool{}, []string{}
	for _, page := range allPages(t) {
		if page.Path == "docs/README.md" {
			for _, link := range page.Links {
				led[link.Path] = true
			}
		} else if name, ok := strings.CutPrefix(page.Path, "docs/"); ok && !isDecision(name) {
			named = append(named, name)
		}
	}
	for _, name := range named {
		require.True(t, led[name], "docs/README.md does not lead to %s", name)
	}
}

func TestEachTestThatAPageNamesIsThere(t *testing.T) {
	tests := map[string]bool{}
	declared := regexp.MustCompile(`(?m)^func (Test\w+)\(t \*testing\.T\)`)
	require.NoError(t, filepath.WalkDir(root, func(file string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(file, "_test.go") {
			for _, match := range declared.FindAllStringSubmatch(read(t, file), -1) {
				tests[match[1]] = true
			}
		}
		return err
	}))
	for _, page := range allPages(t) {
		for _, name := range regexp.MustCompile(`\bTest[A-Z]\w+`).FindAllString(read(t, filepath.Join(root, page.Path)),
			-1) {
			require.True(t, tests[name], "%s names %s, which is no test", page.Path, name)
		}
	}
}

var (
	ownMetric = regexp.MustCompile(`\brook_clusterset_[a-z_]*[a-z]\b`)
	ownName   = regexp.MustCompile(`(?:^|[^.a-z-])(rook-clusterset\.io/[a-z0-9-]+)`)
)

var metricRow = regexp.MustCompile("(?m)^\\| `(rook_clusterset_\\w+)`<br>(\\w+) ")

func TestPagesNameMetricsThatThereAre(t *testing.T) {
	var names []string
	for _, row := range metricRow.FindAllStringSubmatch(read(t, "reference/commands.md"), -1) {
		names = append(names, row[1])
		if row[2] == "histogram" {
			names = append(names, row[1]+"_bucket", row[1]+"_sum", row[1]+"_count")
		}
	}
	for _, page := range allPages(t) {
		for _, name := range ownMetric.FindAllString(read(t, filepath.Join(root, page.Path)), -1) {
			require.Contains(t, names, name, "%s names it", page.Path)
		}
	}
}

func TestTheReferenceHasEachLabelAndAnnotation(t *testing.T) {
	files, err := reference.ProductFiles(root)
	require.NoError(t, err)
	for _, pattern := range []string{"*.yaml", "*/*.yaml", "*/*/*.yaml"} {
		found, err := filepath.Glob(filepath.Join(root, "manifests", pattern))
		require.NoError(t, err)
		files = append(files, found...)
	}
	// The class of a Service and the API version have the form of a label.
	listed := append(firstColumn(read(t, "reference/commands.md"), nameRow), v1alpha1.RoutedClass,
		v1alpha1.GroupVersion.String())
	for _, file := range files {
		for _, match := range ownName.FindAllStringSubmatch(read(t, file), -1) {
			require.Contains(t, listed, match[1], "%s names it", file)
		}
	}
}

func allPages(t *testing.T) []pages.Page {
	t.Helper()
	all, err := pages.Read(root)
	require.NoError(t, err)
	require.NotEmpty(t, all)
	return all
}

func read(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	return string(text)
}

func firstColumn(page string, row *regexp.Regexp) []string {
	var cells []string
	for _, match := range row.FindAllStringSubmatch(page, -1) {
		cells = append(cells, match[1])
	}
	return cells
}

// goDirectories returns main.go and the directories with Go files, as the design lists them: e2e and .ci have one row.
func goDirectories(t *testing.T) []string {
	t.Helper()
	found := []string{"main.go"}
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".go" {
			return err
		}
		directory := path.Dir(file)
		if top, _, _ := strings.Cut(directory, "/"); top == "e2e" || top == ".ci" {
			directory = top
		}
		if directory != "." && !slices.Contains(found, directory+"/") {
			found = append(found, directory+"/")
		}
		return nil
	}))
	return found
}

// directories returns the subdirectories that contain Go files at any depth.
func directories(t *testing.T, parent string) []string {
	t.Helper()
	var found []string
	require.NoError(t, filepath.WalkDir(parent, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".go" {
			return err
		}
		relative, err := filepath.Rel(parent, path)
		if top, _, below := strings.Cut(filepath.ToSlash(relative), "/"); below && !slices.Contains(found, top) {
			found = append(found, top)
		}
		return err
	}))
	require.NotEmpty(t, found)
	return found
}

// namesOfOurDomain returns the labels and annotations of rook-clusterset in package v1alpha1.
func namesOfOurDomain(t *testing.T) []string {
	t.Helper()
	return slices.Concat(namesIn(t, "labels.go"), namesIn(t, "agent.go"))
}

// namesIn returns the labels and annotations of rook-clusterset in one file of package v1alpha1.
func namesIn(t *testing.T, name string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, "api", "v1alpha1", name), nil, 0)
	require.NoError(t, err)
	var names []string
	ast.Inspect(file, func(node ast.Node) bool {
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			value, err := strconv.Unquote(literal.Value)
			require.NoError(t, err)
			if strings.HasPrefix(value, domain) && value != domain {
				names = append(names, value)
			}
		}
		return true
	})
	require.NotEmpty(t, names)
	return names
}
