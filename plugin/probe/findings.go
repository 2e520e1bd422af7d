package probe

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

var podName = regexp.MustCompile(probeName + `-\w+`)

// printFindings prints a row for each connection, and what to do about those that failed.
func printFindings(w io.Writer, findings []cephprobe.Finding, outputFlags *output.Flags) error {
	columns := []string{"Daemon", "Address", "Advertises", "Sees us as", "Verdict", "Protocol", "Answers"}
	hasNodes := slices.ContainsFunc(findings, func(f cephprobe.Finding) bool { return f.Node != "" })
	table := output.NewTable(5, columns...)
	if hasNodes {
		table = output.NewTable(6, slices.Insert(columns, 0, "From node")...)
	}
	var problems []output.Finding
	for _, f := range findings {
		name := cmp.Or(strings.TrimSpace(f.Daemon+" "+f.Address), "the probe")
		cells := []string{f.Daemon, f.Address, f.Advertised, f.SeenAs, string(f.Verdict), f.Protocol, f.Entity}
		if hasNodes {
			cells = slices.Insert(cells, 0, f.Node)
		}
		if f.Node != "" {
			name += " from node " + f.Node
		}
		table.Rows = append(table.Rows, output.NewRow("v1 Daemon", "", f.Address, cells...))
		if isOK(f) {
			continue
		}
		kind := string(f.Verdict)
		if f.Verdict == cephprobe.CouldNotBeProbed {
			// Each node can have its own reason for not running a pod.
			kind += podName.ReplaceAllString(f.Description, "")
		}
		text := advice.Say("(%s): %s", f.Level, f.Description)
		if !f.Do.IsZero() {
			text = advice.Say("%s; %s", text, f.Do)
		}
		problems = append(problems, output.Finding{Kind: kind, Name: name, Text: text})
	}
	if more, err := outputFlags.Print(w, output.NewList("ProbeList", findings), table, false); !more {
		return err
	}
	output.PrintFindings(w, problems)
	if slices.ContainsFunc(findings, func(f cephprobe.Finding) bool { return f.Verdict == cephprobe.Reached }) {
		output.PrintText(w, "", "A daemon with the verdict reached answers, but its address wasn't checked, because "+
			"only msgr1 reveals which one it advertises. Run status in its cluster to see that.")
	}
	return nil
}

func isOK(f cephprobe.Finding) bool { return f.Level == cephprobe.LevelOK }

// verdict returns the error that gives a command the exit code of the findings, or nil if all connections work.
func verdict(findings []cephprobe.Finding) error {
	var faults, unknown int
	for _, f := range findings {
		switch f.Level {
		case cephprobe.LevelOK:
		case cephprobe.LevelFault:
			faults++
		default:
			unknown++
		}
	}
	switch {
	case faults > 0:
		return output.Unhealthy(fmt.Errorf("%d of %d connections failed", faults, len(findings)-unknown))
	case unknown > 0, len(findings) == 0:
		return errIncomplete
	}
	return nil
}

var errIncomplete = errors.New("some connections couldn't be tested")
