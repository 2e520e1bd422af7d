package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/certwatcher"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	webhookserver "sigs.k8s.io/controller-runtime/pkg/webhook"
)

const (
	// idleTimeout is how long a connection may wait for a request. It exceeds the 90 s for which an API server keeps an
	// unused connection, because a call fails without a retry if we close the connection just as it is sent. The same
	// limit applies to the first request, since a busy API server opens connections that it only uses later. Clients
	// that stall can't exhaust the server in that time, because limitedListener closes their connections to make room.
	idleTimeout = 2 * time.Minute
	// maxHeader limits the memory used by a request whose header never ends. An API server only sends a few hundred
	// bytes, and possibly a token.
	maxHeader = 8 << 10
	// stopTimeout is how long requests in flight may take to finish after the manager has stopped.
	stopTimeout = time.Minute
)

// ServerOptions configures the HTTPS server.
type ServerOptions struct {
	Port int
	// CertDir is the directory with tls.crt and tls.key. The files are reloaded when they change.
	CertDir string
	TLSOpts []func(*tls.Config)
	// MaxHeld must equal Options.MaxHeld. It determines the connection limits, because each held request occupies a
	// connection.
	MaxHeld int
}

// limitedServer replaces controller-runtime's webhook server, which offers no way to limit connections.
type limitedServer struct {
	// Server is only used to register the paths and their metrics. It is never started.
	webhookserver.Server
	options   ServerOptions
	listening atomic.Bool
}

// NewServer returns a webhook server to pass to a controller-runtime manager.
func NewServer(options ServerOptions) webhookserver.Server {
	return &limitedServer{
		Server: webhookserver.NewServer(webhookserver.Options{WebhookMux: http.NewServeMux()}), options: options,
	}
}

// StartedChecker implements webhookserver.Server.
func (s *limitedServer) StartedChecker() healthz.Checker {
	return func(*http.Request) error {
		if !s.listening.Load() {
			return errors.New("the webhook server does not listen yet")
		}
		return nil
	}
}

// Start implements webhookserver.Server. It returns once the context is done and the requests in flight have been
// answered, or stopTimeout has passed.
func (s *limitedServer) Start(ctx context.Context) error {
	log := logf.Log.WithName("webhook")
	config, err := s.tlsConfig(ctx)
	if err != nil {
		return err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", ":"+strconv.Itoa(s.options.Port))
	if err != nil {
		return fmt.Errorf("listen for admission requests: %w", err)
	}
	httpServer := newHTTPServer(s.WebhookMux(), config, log)
	limited := limitConnections(listener, connectionLimitsFor(s.options.MaxHeld))
	s.listening.Store(true)
	log.Info("Serving admission requests", "port", s.options.Port)

	served := make(chan error, 1)
	go func() { served <- httpServer.ServeTLS(limited, "", "") }()
	select {
	case err := <-served:
		return fmt.Errorf("serve admission requests: %w", err)
	case <-ctx.Done():
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if err := httpServer.Shutdown(ctx); err != nil {
		log.Error(err, "Failed to answer all requests before the stop")
	}
	return nil
}

func newHTTPServer(handler http.Handler, config *tls.Config, log logr.Logger) *http.Server {
	httpServer := &http.Server{
		Handler:           handler,
		TLSConfig:         config,
		ReadHeaderTimeout: idleTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		// Only allow HTTP/1.1, which is what API servers use to call a webhook's Service. With HTTP/2, a single
		// connection could carry any number of requests.
		Protocols: new(http.Protocols),
		// Log at debug level, because any client on the network could flood the log with failed handshakes.
		ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelDebug),
	}
	httpServer.Protocols.SetHTTP1(true)
	httpServer.ConnContext = withConnection
	httpServer.ConnState = trackState
	return httpServer
}

// tlsConfig returns a TLS configuration that reloads the certificate from disk until the context is done.
func (s *limitedServer) tlsConfig(ctx context.Context) (*tls.Config, error) {
	watcher, err := certwatcher.New(filepath.Join(s.options.CertDir, "tls.crt"),
		filepath.Join(s.options.CertDir, "tls.key"))
	if err != nil {
		return nil, fmt.Errorf("read the serving certificate: %w", err)
	}
	go func() {
		if err := watcher.Start(ctx); err != nil {
			logf.Log.Error(err, "Failed to watch the serving certificate")
		}
	}()
	config := &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: watcher.GetCertificate}
	for _, option := range s.options.TLSOpts {
		option(config)
	}
	return config, nil
}
