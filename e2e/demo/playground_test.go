package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

var asciicast = flag.String("asciicast", "", "record the commands and their output in this file")

// suggestion is one thing to try, as the playground has printed it.
type suggestion struct {
	title    string
	commands []string
}

func TestSuggestionsOfThePlayground(t *testing.T) {
	p := startPlayground(t)
	intro := p.readUntil(t, "Press Ctrl-C")
	export, all := parseSuggestions(intro)
	cast := &recording{}
	cast.command("make playground")
	cast.output(intro[strings.Index(intro, "Started "):strings.Index(intro, "\nIn another")])

	const atGlobalIP = ` +242\.0\.\S+ +242\.0\.\S+ +\S+ +ok\n`
	const inRange = ` +10\.200\.1\.\d+ +10\.200\.1\.\d+ +\S+ +ok\n`
	cases := []struct {
		name string
		// printed has patterns in the output of the commands, and logged has texts in that of the playground.
		printed, logged []string
		// reports is the command that can exit with 1 for a fault, or with 3 for a change that has not ended.
		reports string
	}{
		{name: "check", printed: []string{`ok +webhook-endpoints: 2 endpoints`, `namespace demo-new is healthy`}},
		{
			name: "migration",
			printed: []string{
				`mon-a .* move `, `of 6 daemons migrated`, `rook-ceph-mon-c` + inRange, `rook-ceph-osd-2` + inRange,
			},
		},
		{name: "rollback", printed: []string{`3 at_cluster_ip`}},
		{
			name:    "lost export",
			printed: []string{`service/rook-clusterset-mon-b condition met`, `rook-ceph-mon-b` + atGlobalIP},
		},
		{
			name: "stopped replica", reports: "check",
			printed: []string{`ok +admission`},
			logged:  []string{"has stopped", "has started"},
		},
	}
	require.Len(t, all, len(cases))
	for i, c := range cases {
		passed := t.Run(c.name, func(t *testing.T) {
			cast.screen(all[i].title)
			var printed strings.Builder
			for _, command := range all[i].commands {
				shell := exec.CommandContext(t.Context(), "bash", "-c", export+"\n"+command)
				shell.Dir = p.root
				output, err := shell.CombinedOutput()
				t.Logf("$ %s\n%s", command, output)
				reports := strings.HasPrefix(command, "kubectl rook-clusterset "+c.reports+" ")
				if !reports || !slices.Contains([]int{1, 3}, shell.ProcessState.ExitCode()) {
					require.NoError(t, err)
				}
				cast.command(command)
				cast.output(string(output))
				printed.Write(output)
			}
			for _, pattern := range c.printed {
				require.Regexp(t, pattern, printed.String())
			}
			for _, text := range c.logged {
				p.readUntil(t, text)
			}
		})
		require.True(t, passed, "the next suggestions depend on this one")
	}

	kubeconfig, err := os.Readlink(filepath.Join(p.directory, "kubeconfig"))
	require.NoError(t, err)
	require.NotContains(t, p.interrupt(), "error:")
	require.NoDirExists(t, filepath.Dir(kubeconfig), "Ctrl-C removes the files of the control plane")
	links, err := os.ReadDir(p.directory)
	require.NoError(t, err)
	require.Empty(t, links)
	if *asciicast != "" {
		cast.save(t, *asciicast)
	}
}

func TestLinksReplaceOnlyLinks(t *testing.T) {
	directory := t.TempDir()
	for _, target := range []string{"earlier", "later"} {
		_, err := link(directory, map[string]string{"kubeconfig": target})
		require.NoError(t, err)
	}
	own := filepath.Join(directory, "kubectl")
	require.NoError(t, os.WriteFile(own, nil, 0o600))
	_, err := link(directory, map[string]string{"kubectl": "other"})
	require.ErrorContains(t, err, "choose an empty directory")
	require.FileExists(t, own)
}

// playground is a running `make playground`.
type playground struct {
	root, directory string
	make            *exec.Cmd
	lines           *bufio.Scanner
}

func startPlayground(t *testing.T) *playground {
	t.Helper()
	root, err := assets.ModuleRoot(t.Context())
	require.NoError(t, err)
	p := &playground{root: root, directory: t.TempDir()}
	// The mons only move on the current Kubernetes. On that of conda-forge, Rook replaces them.
	p.make = exec.CommandContext(t.Context(), "make", "playground", "PLAYGROUND="+p.directory, "CONDA=")
	p.make.Dir = root
	// A terminal sends Ctrl-C to the process group. If this test is killed, make passes SIGTERM on.
	p.make.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	p.make.Cancel = func() error { return syscall.Kill(-p.make.Process.Pid, syscall.SIGINT) }
	output, err := p.make.StdoutPipe()
	require.NoError(t, err)
	p.make.Stderr = p.make.Stdout
	p.lines = bufio.NewScanner(output)
	require.NoError(t, p.make.Start())
	t.Cleanup(func() {
		if p.make.ProcessState == nil {
			t.Log(p.interrupt())
		}
	})
	return p
}

// readUntil returns the output of the playground up to the line with the text.
func (p *playground) readUntil(t *testing.T, text string) string {
	t.Helper()
	var read strings.Builder
	for p.lines.Scan() {
		read.WriteString(p.lines.Text() + "\n")
		if strings.Contains(p.lines.Text(), text) {
			return read.String()
		}
	}
	require.FailNow(t, "the playground has ended", "before it printed %q:\n%s", text, &read)
	return ""
}

// interrupt presses Ctrl-C, and returns the rest of the output.
func (p *playground) interrupt() string {
	_ = p.make.Cancel()
	var rest strings.Builder
	for p.lines.Scan() {
		rest.WriteString(p.lines.Text() + "\n")
	}
	// make reports the signal as its own failure.
	_ = p.make.Wait()
	return rest.String()
}

var numbered = regexp.MustCompile(`^\d\. `)

// parseSuggestions returns the command that selects the playground, and the suggestions.
func parseSuggestions(printed string) (export string, all []suggestion) {
	for line := range strings.SplitSeq(printed, "\n") {
		command, isCommand := strings.CutPrefix(line, "    ")
		switch {
		case numbered.MatchString(line):
			all = append(all, suggestion{title: line})
		case isCommand && len(all) == 0:
			export = command
		case isCommand:
			last := &all[len(all)-1]
			last.commands = append(last.commands, command)
		}
	}
	return export, all
}

// recording is a terminal session in the format asciicast v2. Its pauses are the time to read, not the time that the
// commands took.
type recording struct {
	now    time.Duration
	events [][]any
}

func (r *recording) write(text string, pause time.Duration) {
	r.events = append(r.events, []any{r.now.Seconds(), "o", strings.ReplaceAll(text, "\n", "\r\n")})
	r.now += pause
}

// screen clears the screen, and shows a title in green.
func (r *recording) screen(title string) {
	r.write("\x1b[2J\x1b[H\x1b[32m# "+title+"\x1b[0m\n", 2*time.Second)
}

func (r *recording) command(text string) { r.write("\x1b[1m$ "+text+"\x1b[0m\n", time.Second) }

func (r *recording) output(text string) {
	r.write(text, min(time.Duration(strings.Count(text, "\n"))*500*time.Millisecond, 6*time.Second))
}

func (r *recording) save(t *testing.T, path string) {
	t.Helper()
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	require.NoError(t, encoder.Encode(map[string]int{"version": 2, "width": 126, "height": 34}))
	for _, event := range r.events {
		require.NoError(t, encoder.Encode(event))
	}
	require.NoError(t, os.WriteFile(path, []byte(text.String()), 0o600))
}
