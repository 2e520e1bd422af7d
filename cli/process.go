package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/util/wait"
)

func newLogger(w io.Writer, format, level string) (logr.Logger, error) {
	var minLevel slog.Level
	if err := minLevel.UnmarshalText([]byte(level)); err != nil {
		return logr.Logger{}, fmt.Errorf("--log-level is %q: give debug, info, warn or error", level)
	}
	options := &slog.HandlerOptions{Level: minLevel}
	switch format {
	case "json":
		return logr.FromSlogHandler(slog.NewJSONHandler(w, options)), nil
	case "text":
		return logr.FromSlogHandler(slog.NewTextHandler(w, options)), nil
	}
	return logr.Logger{}, fmt.Errorf("--log-format is %q: give json or text", format)
}

// clientsOf returns a TLS option that requires a client certificate from the CA in the file. Without a file, none is required. The file
// is read once, so another CA needs a restart.
func clientsOf(file string) (func(*tls.Config), error) {
	if file == "" {
		return func(*tls.Config) {}, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read --webhook-client-ca: %w", err)
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("--webhook-client-ca %s has no certificate: give a file with the CA in PEM", file)
	}
	return func(c *tls.Config) { c.ClientCAs, c.ClientAuth = authorities, tls.RequireAndVerifyClientCert }, nil
}

const (
	// garbagePercent is GOGC: how much the heap grows before the next collection.
	garbagePercent = 40
	// reservedHeap is the size of unused memory, in bytes, that counts as part of the heap. Nothing writes to it, so it is not resident.
	// Without it, the collection of garbage takes a third of the CPU time.
	reservedHeap = 12 << 20
	// The process is idle if it allocates fewer than idleBytes in idlePeriod.
	idleBytes  = 1 << 20
	idlePeriod = 2 * time.Second
)

// limitMemory sets GOGC, and returns garbage to the system each time the process becomes idle, until the context ends. Go would keep that
// memory for the next peak, but daemons rarely change.
func limitMemory(ctx context.Context) {
	debug.SetGCPercent(garbagePercent)
	defer runtime.KeepAlive(make([]byte, reservedHeap))
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	var before, released uint64
	wait.UntilWithContext(ctx, func(context.Context) {
		metrics.Read(allocated)
		now := allocated[0].Value.Uint64()
		if now-before < idleBytes && now-released > idleBytes {
			runtime.GC() // It takes two collections to empty a sync.Pool.
			debug.FreeOSMemory()
			released = now
		}
		before = now
	}, idlePeriod)
}
