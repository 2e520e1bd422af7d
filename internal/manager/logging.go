package manager

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/go-logr/logr"
)

func newLogger(w io.Writer, format, level string) (logr.Logger, error) {
	var minLevel slog.Level
	if err := minLevel.UnmarshalText([]byte(level)); err != nil {
		return logr.Logger{}, fmt.Errorf("--log-level is %q, but it must be debug, info, warn or error", level)
	}
	options := &slog.HandlerOptions{Level: minLevel, ReplaceAttr: describeEventSource}
	switch format {
	case "json":
		return logr.FromSlogHandler(slog.NewJSONHandler(w, options)), nil
	case "text":
		return logr.FromSlogHandler(slog.NewTextHandler(w, options)), nil
	}
	return logr.Logger{}, fmt.Errorf("--log-format is %q, but it must be json or text", format)
}

// describeEventSource replaces the value of the key "source" with its description. When a watch is added to a running
// controller, controller-runtime logs the event source itself, which holds functions and so can't be encoded as JSON.
func describeEventSource(_ []string, attr slog.Attr) slog.Attr {
	if attr.Key == "source" {
		return slog.String(attr.Key, attr.Value.String())
	}
	return attr
}
