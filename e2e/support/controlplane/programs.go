package controlplane

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"k8s.io/client-go/rest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/audit"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/credentials"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

const (
	// serviceRanges gives a Service an IPv4 address, unless it asks for IPv6.
	serviceRanges       = "10.96.0.0/16,fd00:96::/112"
	kubernetesServiceIP = "10.96.0.1"
	// advertiseAddress is the endpoint of Service kubernetes, to which nothing connects. Without it, kube-apiserver
	// does not start on a machine without a default route. A loopback address is not a valid endpoint.
	advertiseAddress = "192.0.2.254"
)

// startEtcd starts etcd and returns its URL.
func (p *Plane) startEtcd(ctx context.Context) (string, error) {
	var urls [2]string
	for i := range urls {
		port, err := FreePort(ctx)
		if err != nil {
			return "", err
		}
		urls[i] = "http://" + loopback(port)
	}
	var err error
	p.etcd, err = p.run(ctx, "etcd",
		"--data-dir="+filepath.Join(p.dir, "etcd"),
		"--listen-client-urls="+urls[0], "--advertise-client-urls="+urls[0],
		"--listen-peer-urls="+urls[1], "--initial-advertise-peer-urls="+urls[1], "--initial-cluster=default="+urls[1],
		"--unsafe-no-fsync",
	)
	return urls[0], err
}

// startAPIServer starts the API server and returns its URL.
func (p *Plane) startAPIServer(ctx context.Context, pki *credentials.Authority, etcd string) (string, error) {
	selectors := filepath.Join(p.dir, "egress.yaml")
	if err := os.WriteFile(selectors, []byte(p.egress.configuration()), 0o600); err != nil {
		return "", fmt.Errorf("write the egress configuration: %w", err)
	}
	auditFlags, err := audit.Flags(p.dir)
	if err != nil {
		return "", err
	}
	port, err := FreePort(ctx)
	if err != nil {
		return "", err
	}
	p.apiServer, err = p.run(ctx, "kube-apiserver", append(auditFlags,
		"--etcd-servers="+etcd,
		"--bind-address=127.0.0.1", "--secure-port="+strconv.Itoa(port), "--advertise-address="+advertiseAddress,
		"--tls-cert-file="+pki.Path("apiserver.crt"), "--tls-private-key-file="+pki.Path("apiserver.key"),
		"--client-ca-file="+pki.Path("ca.crt"),
		"--authorization-mode=RBAC", "--allow-privileged",
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file="+pki.Path("sa.key"), "--service-account-signing-key-file="+pki.Path("sa.key"),
		"--service-cluster-ip-range="+serviceRanges,
		"--egress-selector-config-file="+selectors,
	)...)
	return "https://" + loopback(port), err
}

// waitForAPIServer uses a short timeout, because a starting server can leave the first request unanswered.
func (p *Plane) waitForAPIServer(ctx context.Context) error {
	httpClient, err := rest.HTTPClientFor(p.Config)
	if err != nil {
		return fmt.Errorf("create a client of the API server: %w", err)
	}
	ended := func() error { return errors.Join(p.etcd.Ended(), p.apiServer.Ended()) }
	return process.Await(ctx, pollInterval, "the API server is ready", ended, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		_, err := get(ctx, httpClient, p.Config.Host+"/readyz?verbose")
		return err
	})
}

func get(ctx context.Context, c *http.Client, url string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", fmt.Errorf("request %s: %w", url, err)
	}
	response, err := c.Do(req)
	if err != nil {
		return "", fmt.Errorf("request %s: %w", url, err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return "", fmt.Errorf("read the response of %s: %w", url, err)
	}
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s returned %s: %s", url, response.Status, body)
	}
	return string(body), nil
}
