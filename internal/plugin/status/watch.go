package status

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
)

const (
	// watchInterval is the shortest pause between two reads. status polls, because a state also changes with the time,
	// and so that it needs no right to watch.
	watchInterval = 2 * time.Second
	// pausePerRead makes the pause longer for a large cluster, as a multiple of the duration of a read.
	pausePerRead = 4
)

// watcher prints the status after each change.
type watcher struct {
	read     func(context.Context) (Form, error)
	show     func(Form) error
	errOut   io.Writer
	interval time.Duration
}

// run returns when the context ends, with the verdict on the last status. Only a failure of the first read ends it
// earlier, because the API server can be away for a moment.
func (w watcher) run(ctx context.Context) error {
	var shown string
	verdict := context.Canceled
	for {
		began := time.Now()
		form, err := w.read(ctx)
		switch {
		case ctx.Err() != nil:
			return verdict
		case err != nil && shown == "":
			return err
		case err != nil:
			if shown != err.Error() {
				output.PrintText(w.errOut, "error: ", err.Error())
			}
			shown = err.Error()
			verdict = err
		case form.content() != shown:
			fmt.Fprintf(w.errOut, "--- %s\n", form.Time.UTC().Format(time.RFC3339))
			if err := w.show(form); err != nil {
				return err
			}
			shown = form.content()
			verdict = form.verdict()
		}
		select {
		case <-ctx.Done():
			return verdict
		case <-time.After(max(w.interval, pausePerRead*time.Since(began))):
		}
	}
}

// content returns the status without the parts that only show the current time.
func (f Form) content() string {
	f.Time = metav1.Time{}
	text, _ := json.Marshal(f)
	return string(text)
}
