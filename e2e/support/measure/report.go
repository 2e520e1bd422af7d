package measure

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// Report prints tables, and records exceeded limits.
type Report struct {
	// Name is the name of the program.
	Name   string
	Out    io.Writer
	failed []string
}

// Machine prints the time, the machine and the version of Go.
func (r *Report) Machine() {
	fmt.Fprintf(r.Out, "%s, %d CPUs (%s), %s/%s, %s\n",
		time.Now().UTC().Format("2006-01-02 15:04 UTC"), runtime.NumCPU(), processor(), runtime.GOOS, runtime.GOARCH,
		runtime.Version())
}

func processor() string {
	text, _ := os.ReadFile("/proc/cpuinfo")
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(key) == "model name" {
			return strings.TrimSpace(value)
		}
	}
	return "unknown model"
}

// Table prints a table. The first row is the header.
func (r *Report) Table(title string, rows ...[]string) {
	fmt.Fprintf(r.Out, "\n== %s\n\n", title)
	w := tabwriter.NewWriter(r.Out, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(w, "   "+strings.Join(row, "\t"))
	}
	_ = w.Flush()
	fmt.Fprintln(r.Out)
}

// CheckLimit compares a value with its limit. NaN exceeds every limit.
func (r *Report) CheckLimit(what string, value, limit float64, unit string) {
	r.Check(value <= limit, fmt.Sprintf("%s: %.3g%s, limit %.3g%s", what, value, unit, limit, unit))
}

// Check prints whether a requirement is met.
func (r *Report) Check(ok bool, text string) {
	result := "ok"
	if !ok {
		result = "FAILED"
		r.failed = append(r.failed, text)
	}
	fmt.Fprintf(r.Out, "   %-6s  %s\n", result, text)
}

// Conclude prints the summary, and reports whether all requirements are met.
func (r *Report) Conclude() bool {
	if len(r.failed) == 0 {
		fmt.Fprintf(r.Out, "\n%s: all limits are met\n", r.Name)
		return true
	}
	fmt.Fprintf(r.Out, "\n%s: failed limits: %d\n", r.Name, len(r.failed))
	for _, text := range r.failed {
		fmt.Fprintln(r.Out, "  ", text)
	}
	return false
}

// Percentile returns the smallest sample that at least p percent of the samples do not exceed.
func Percentile(samples []time.Duration, p int) time.Duration {
	sorted := slices.Sorted(slices.Values(samples))
	return sorted[max(0, (len(sorted)*p+99)/100-1)]
}

// Milliseconds formats a duration.
func Milliseconds(d time.Duration) string {
	return fmt.Sprintf("%.1f ms", float64(d.Microseconds())/1000)
}

// Seconds formats a duration.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

// Mebibytes formats a size.
func Mebibytes(bytes int64) string { return fmt.Sprintf("%.1f MiB", InMebibytes(bytes)) }

// InMebibytes converts a size to MiB.
func InMebibytes(bytes int64) float64 { return float64(bytes) / (1 << 20) }
