//go:build linux

package volumes

import (
	"fmt"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	// goal is the ratio to the work by hand that the project aims for. Missing it doesn't fail the benchmark.
	goal = 1.5
	// noLimit makes the benchmark report a ratio without checking it.
	noLimit = 0
)

// comparison is a row of the results.
type comparison struct {
	what             string
	measured, byHand []time.Duration
	limit            float64
}

func (c comparison) ratio() float64 {
	return measure.Percentile(c.measured, 50).Seconds() / measure.Percentile(c.byHand, 50).Seconds()
}

type downtimeResults struct {
	measure.Report

	comparisons []comparison
	notes       []string
}

// add enters a comparison of two single runs.
func (r *downtimeResults) add(what string, measured, byHand time.Duration, limit float64) {
	r.comparisons = append(r.comparisons, comparison{what, []time.Duration{measured}, []time.Duration{byHand}, limit})
}

func (r *downtimeResults) notef(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
}

func (r *downtimeResults) addFailovers(c downtimeCase, runs []timedFailover, byHand []time.Duration) {
	r.comparisons = append(r.comparisons, comparison{c.name + ": downtime", downtimesOf(runs), byHand, c.limit})
	for _, run := range runs {
		for _, line := range run.output {
			if strings.Contains(line.text, "downtime") {
				r.notef("%s, measured %.2f s: %s", c.name, run.downtime.Seconds(), line.text)
			}
		}
	}
}

func (r *downtimeResults) print() {
	rows := [][]string{{"measurement", "measured", "reference", "ratio", fmt.Sprint("goal of ", goal), "limit"}}
	for _, c := range r.comparisons {
		verdict, limit := "met", "none"
		if c.ratio() > goal {
			verdict = "missed"
		}
		if c.limit != noLimit {
			limit = fmt.Sprint(c.limit)
		}
		rows = append(rows, []string{
			c.what,
			describeSamples(c.measured),
			describeSamples(c.byHand),
			fmt.Sprintf("%.2f", c.ratio()),
			verdict,
			limit,
		})
	}
	r.Table("Medians, with the range of the runs", rows...)
	for _, note := range r.notes {
		fmt.Fprintln(r.Out, "  ", note)
	}
	fmt.Fprintln(r.Out)
	for _, c := range r.comparisons {
		if c.limit != noLimit {
			r.CheckLimit(c.what, c.ratio(), c.limit, "")
		}
	}
}

func describeSamples(samples []time.Duration) string {
	percentile := func(p int) float64 { return measure.Percentile(samples, p).Seconds() }
	if len(samples) == 0 {
		return "none"
	}
	if len(samples) == 1 {
		return fmt.Sprintf("%.2f s", percentile(50))
	}
	return fmt.Sprintf("%.2f s (%.2f to %.2f, %d runs)", percentile(50), percentile(0), percentile(100), len(samples))
}
