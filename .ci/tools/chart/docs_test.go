package chart

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/cli/values"
	"sigs.k8s.io/yaml"
)

var (
	// yamlBlock matches the indentation of a block, the words behind its language, and its text.
	yamlBlock = regexp.MustCompile("(?ms)^( *)```ya?ml([^\n]*)\n(.*?)^ *```$")
	// valuesFile matches the same in a here-document that a page writes to a file of values.
	valuesFile = regexp.MustCompile(`(?ms)^( *)([^\n]*values[^\n]*<<[^\n]*)\n(.*?)^ *[A-Z]+$`)
	isObject   = regexp.MustCompile(`(?m)^apiVersion:`)
	setFlag    = regexp.MustCompile(`--set(-[a-z]+)?[ =]+('[^']*'|"[^"]*"|[^\s;)|]+)`)
	// placeholder matches a value that the reader or the shell replaces, such as NAME or $image.
	placeholder = regexp.MustCompile(`=([A-Z]+|\$\w+)$`)
)

// pages returns the text of each Markdown file of the repository, by its path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	root, found := os.DirFS("../../.."), map[string]string{}
	require.NoError(t, fs.WalkDir(root, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (path == "bin" || path == ".git" || entry.Name() == "testdata"):
			return fs.SkipDir
		case strings.HasSuffix(path, ".md"):
			text, err := fs.ReadFile(root, path)
			found[path] = string(text)
			return err
		}
		return nil
	}))
	return found
}

// A block of YAML counts as values unless it is a whole Kubernetes object or says otherwise, so a new one is covered.
func TestEachBlockOfValuesInThePagesRenders(t *testing.T) {
	count := 0
	for path, text := range pages(t) {
		for _, block := range append(yamlBlock.FindAllStringSubmatch(text, -1),
			valuesFile.FindAllStringSubmatch(text, -1)...) {
			given := strings.ReplaceAll("\n"+block[3], "\n"+block[1], "\n")
			if isObject.MatchString(given) || strings.HasPrefix(block[2], " not values: ") {
				continue
			}
			count++
			_, err := install(t, chartDir, namespace, given)
			assert.NoError(t, err, "%s:%s\nIf these aren't values of the chart, say «not values: WHY» behind ```yaml",
				path, given)
		}
	}
	require.NotZero(t, count)
}

// The flags of one command, or of one span of code in the text, go through the chart together.
func TestEachSetFlagInThePagesRenders(t *testing.T) {
	count := 0
	for path, text := range pages(t) {
		text = strings.ReplaceAll(text, "\\\n", " ")
		for command := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '`' }) {
			if flags := setFlag.FindAllStringSubmatch(command, -1); flags != nil {
				count++
				_, err := install(t, chartDir, namespace, valuesOfFlags(t, flags))
				assert.NoError(t, err, "%s: %s", path, command)
			}
		}
	}
	require.NotZero(t, count)
}

// valuesOfFlags returns the values that Helm makes of the matches of setFlag.
func valuesOfFlags(t *testing.T, flags [][]string) string {
	t.Helper()
	var options values.Options
	lists := map[string]*[]string{
		"": &options.Values, "-string": &options.StringValues, "-json": &options.JSONValues,
		"-literal": &options.LiteralValues,
	}
	for _, flag := range flags {
		list := lists[flag[1]]
		require.NotNil(t, list, "this test doesn't know the flag in %s", flag[0])
		*list = append(*list, placeholder.ReplaceAllString(strings.Trim(flag[2], `'"`), "=example"))
	}
	merged, err := options.MergeValues(nil)
	require.NoError(t, err, flags)
	text, err := yaml.Marshal(merged)
	require.NoError(t, err)
	return string(text)
}
