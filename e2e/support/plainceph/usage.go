package plainceph

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// CPUTime returns the CPU time that all processes of the site have used, including the programs that run in it now.
func (s *Site) CPUTime(ctx context.Context) (time.Duration, error) { return s.cpuTimeOf(ctx, "") }

// ScriptCPUTime returns the CPU time of the Python programs that run in the site now, and of their former children.
func (s *Site) ScriptCPUTime(ctx context.Context) (time.Duration, error) {
	return s.cpuTimeOf(ctx, "(python3)")
}

// cpuTimeOf only counts the processes whose line in /proc contains the text.
func (s *Site) cpuTimeOf(ctx context.Context, text string) (time.Duration, error) {
	out, err := s.Run(ctx, nil, "sh", "-c", "cat /proc/[0-9]*/stat 2>/dev/null || true")
	var ticks int
	for line := range strings.Lines(string(out)) {
		if !strings.Contains(line, text) {
			continue
		}
		// After the name come the state and ten other fields, and then the times of the process and of its children.
		for _, field := range strings.Fields(line[strings.LastIndex(line, ")")+1:])[11:15] {
			number, _ := strconv.Atoi(field)
			ticks += number
		}
	}
	// Linux reports 100 ticks per second.
	return time.Duration(ticks) * 10 * time.Millisecond, err
}

// MemoryLimit is a cgroup that limits the memory of the programs that run in a site, like the pod of a toolbox.
type MemoryLimit struct{ dir, peakFile string }

// LimitMemory puts all programs that Stream starts from now on under one limit in bytes. Pair.Stop removes it.
func (s *Site) LimitMemory(limit int) (MemoryLimit, error) {
	l, limitFile := MemoryLimit{"/sys/fs/cgroup", "memory.peak"}, "memory.max"
	if _, err := os.Stat(l.dir + "/memory"); err == nil {
		// The machine uses version 1 of cgroups.
		l, limitFile = MemoryLimit{l.dir + "/memory", "memory.max_usage_in_bytes"}, "memory.limit_in_bytes"
	}
	l.dir = filepath.Join(l.dir, "plainceph-"+s.PID())
	err := os.Mkdir(l.dir, 0o755)
	if err == nil {
		err = os.WriteFile(filepath.Join(l.dir, limitFile), []byte(strconv.Itoa(limit)), 0o644)
	}
	if err != nil {
		return l, fmt.Errorf("limit the memory: %w", err)
	}
	s.cgroup = l.dir
	s.prefix = []string{"sh", "-ec", `echo $$ >"$0"; exec "$@"`, filepath.Join(l.dir, "cgroup.procs")}
	return l, nil
}

// Peak returns the most memory that the programs have used together, in bytes.
func (l MemoryLimit) Peak() (int, error) {
	text, err := os.ReadFile(filepath.Join(l.dir, l.peakFile))
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(string(text)))
}
