package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

// handlerVariable enables the benchmark in the tests of package webhook.
const handlerVariable = "ROOK_CLUSTERSET_BENCH"

// handlerRow is the prefix of the table rows in its log.
const handlerRow = "row: "

func measureHandler(ctx context.Context, r *measure.Report) error {
	root, err := assets.ModuleRoot(ctx)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "test", "-count=1", "-v", "-benchtime=300ms", "-run",
		"^TestHandlerCostsNoMoreThanADecoder$", "./webhook")
	cmd.Dir = root
	cmd.Env = append(os.Environ(), handlerVariable+"=1")
	out, failed := cmd.CombinedOutput()
	rows := [][]string{{"", "", "time", "allocations", "ratio to a handler that does nothing"}}
	for line := range strings.Lines(string(out)) {
		if _, logged, ok := strings.Cut(line, handlerRow); ok {
			rows = append(rows, strings.Split(strings.TrimSpace(logged), "|"))
		}
	}
	if len(rows) == 1 {
		return fmt.Errorf("run the benchmark of the handler: %w: %s", failed, out)
	}
	r.Table("The admission handler, for an OSD with a known address", rows...)
	if failed != nil {
		fmt.Fprintf(r.Out, "%s\n", out)
	}
	r.Check(failed == nil,
		"the handler needs at most 1.15 times the time of a handler that does nothing, and fewer allocations")
	return nil
}
