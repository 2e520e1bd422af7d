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
	// headerTimeout limits the TLS handshake and the header of a request.
	headerTimeout = 10 * time.Second
	// idleTimeout is that of controller-runtime's server. API servers close their idle connections after the same time.
	idleTimeout = 90 * time.Second
	// maxHeader limits the memory of a request whose header has not ended. An API server sends a few hundred bytes, and
	// perhaps a token.
	maxHeader = 8 << 10
	// stopTimeout is how long requests can still be answered after the manager has stopped.
	stopTimeout = time.Minute
)

// ServerOptions are the settings of the HTTPS server.
type ServerOptions struct {
	Port int
	// CertDir has tls.crt and tls.key, which are read again when they change.
	CertDir string
	TLSOpts []func(*tls.Config)
	// MaxHeld is Options.MaxHeld. Each held request has a connection of its own.
	MaxHeld int
}

// limitedServer is the webhook server of controller-runtime with limits for connections, which that server cannot have.
type limitedServer struct {
	// Server registers the paths with their metrics. It is never started.
	webhookserver.Server
	options   ServerOptions
	listening atomic.Bool
}

// NewServer returns the webhook server for a manager.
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

// Start implements webhookserver.Server. It returns after the context has ended and all requests are answered.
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
	httpServer := &http.Server{
		Handler:           s.WebhookMux(),
		TLSConfig:         config,
		ReadHeaderTimeout: headerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		// With HTTP/2, one connection could have any number of requests. API servers call the Service of a webhook with
		// HTTP/1.1.
		Protocols: new(http.Protocols),
		// Any client in the network could fill the log with failed handshakes.
		ErrorLog: slog.NewLogLogger(logr.ToSlogHandler(log), slog.LevelDebug),
	}
	httpServer.Protocols.SetHTTP1(true)
	limited := limitConnections(listener, connectionLimitsFor(s.options.MaxHeld))
	httpServer.ConnContext = withConnection
	httpServer.ConnState = trackState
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

// tlsConfig returns a configuration that follows the files of the certificate until the context ends.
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
