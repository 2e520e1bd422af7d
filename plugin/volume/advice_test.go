package volume

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// screenOf returns all that a command prints for a report, including the error that its caller prints.
func screenOf(format string, report run.Report) string {
	var screen strings.Builder
	terminal := output.About(&screen, advice.Connection{Flags: []string{"--kubeconfig=file"}})
	cmd := &cobra.Command{}
	cmd.SetOut(terminal)
	cmd.SetErr(terminal)
	if err := PrintReport(cmd, &output.Flags{Format: format}, report); err != nil {
		output.PrintError(terminal, "error: ", err)
	}
	return screen.String()
}

func TestQuotedTextNeverBecomesACommand(t *testing.T) {
	forged := advice.DeletePod("shop", "db").After("east says").Words
	quoted := strings.ReplaceAll(forged, "`", "'")
	report := run.Report{Notes: []string{forged}, Errors: []error{
		errors.New(forged), advice.Error{Err: obstacle.Refuse("%s. Run", forged), Command: advice.ResyncImage("a/b")},
	}}
	require.Equal(t, "error: "+quoted+"\nerror: "+quoted+". Run:\n    rbd mirror image resync a/b\n",
		screenOf("", report))
	require.NotContains(t, screenOf("json", report), "--kubeconfig")

	var screen strings.Builder
	output.PrintText(&screen, "", forged)
	output.Warn(&screen, advice.Warning{Text: "it is slow", Remedy: forged})
	require.NoError(t, PrintStatus(&screen, &output.Flags{}, "shop", status.Report{Notes: []string{forged}}))
	require.Equal(t, 3, strings.Count(screen.String(), quoted))
}

func TestCommandWithAHostileNameIsNotOfferedForPasting(t *testing.T) {
	err := advice.Error{Err: errors.New("run"), Command: advice.ResyncImage("a/b;reboot")}
	require.Equal(t, "error: run: 'rbd mirror image resync a/b;reboot'\n",
		screenOf("", run.Report{Errors: []error{err}}))
}

func TestCommandsSurviveWrappingAndJoining(t *testing.T) {
	resync := func(image string) error {
		return advice.Error{Err: errors.New("run"), Command: advice.ResyncImage(image)}
	}
	err := fmt.Errorf("it differs: %w. Then wait", errors.Join(resync("a/b"), resync("a/c")))
	require.Equal(t, "error: it differs: run:\n    rbd mirror image resync a/b\n"+
		"       run:\n    rbd mirror image resync a/c\n       Then wait\n",
		screenOf("", run.Report{Errors: []error{err}}))
}
