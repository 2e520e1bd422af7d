// Package certs checks the serving certificate of the webhook, so that a replica is only ready if the API server can
// reach it over TLS.
package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The names of the installed objects.
const (
	WebhookConfigurationName = "rook-clusterset"
	CertificateName          = "rook-clusterset-serving"
	ServiceName              = "rook-clusterset-webhook"
)

// Checker is the readiness check of the webhook. It fails until the serving certificate is loaded and a webhook of the
// configuration has the CA that signed it.
type Checker struct {
	cached    client.Reader
	certDir   string
	namespace string
	now       func() time.Time
}

// NewChecker returns a Checker of the certificate in certDir, for an installation in the namespace. The webhook
// configuration is read from the cache.
func NewChecker(cached client.Reader, certDir, namespace string) *Checker {
	return &Checker{cached: cached, certDir: certDir, namespace: namespace, now: time.Now}
}

// Check returns why this replica cannot serve yet, or nil.
func (c *Checker) Check(req *http.Request) error {
	hooks, err := c.verifyAll(req.Context())
	if err != nil {
		return err
	}
	// One webhook is enough. A release can add one while cert-manager's cainjector is down, and a replica that is not
	// ready would fail the calls of all others too.
	if len(hooks) == 0 || slices.ContainsFunc(hooks, func(h verified) bool { return h.err == nil }) {
		return nil
	}
	return hooks[0].err
}

// CheckPaths returns an error if one of the paths has no webhook, or if any webhook does not trust the certificate.
func (c *Checker) CheckPaths(ctx context.Context, paths []string) error {
	hooks, err := c.verifyAll(ctx)
	if err != nil {
		return err
	}
	for _, hook := range hooks {
		if hook.err != nil {
			return hook.err
		}
	}
	for _, path := range paths {
		if !slices.ContainsFunc(hooks, func(h verified) bool { return h.path == path }) {
			return fmt.Errorf("no webhook of MutatingWebhookConfiguration %s calls %s", WebhookConfigurationName, path)
		}
	}
	return nil
}

// verified is the path of a webhook, and why that webhook does not trust the certificate.
type verified struct {
	path string
	err  error
}

// verifyAll returns the result for each webhook of the configuration.
func (c *Checker) verifyAll(ctx context.Context) ([]verified, error) {
	pair, err := tls.LoadX509KeyPair(filepath.Join(c.certDir, "tls.crt"), filepath.Join(c.certDir, "tls.key"))
	if err != nil {
		return nil, fmt.Errorf("load the serving certificate: %w", err)
	}
	// The leaf is the first of the chain.
	chain, err := x509.ParseCertificates(slices.Concat(pair.Certificate...))
	if err != nil {
		return nil, fmt.Errorf("parse the serving certificate: %w", err)
	}
	// Verify the chain like the API server: with the CA bundle of each webhook, for the name of the Service.
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
	switch err := c.cached.Get(ctx, client.ObjectKey{Name: WebhookConfigurationName}, configuration); {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf(
			"there is no MutatingWebhookConfiguration %s, so the API server does not call the webhook",
			WebhookConfigurationName)
	case err != nil:
		return nil, fmt.Errorf("read MutatingWebhookConfiguration %s: %w", WebhookConfigurationName, err)
	}
	intermediates := x509.NewCertPool()
	for _, certificate := range chain[1:] {
		intermediates.AddCert(certificate)
	}
	options := x509.VerifyOptions{
		DNSName: ServiceName + "." + c.namespace + ".svc", Intermediates: intermediates, CurrentTime: c.now(),
	}
	hooks := make([]verified, len(configuration.Webhooks))
	for i := range configuration.Webhooks {
		hook := &configuration.Webhooks[i]
		hooks[i].err = verify(chain[0], hook, options)
		if service := hook.ClientConfig.Service; service != nil && service.Path != nil {
			hooks[i].path = *service.Path
		}
	}
	return hooks, nil
}

// verify returns why the API server does not trust the certificate when it calls the webhook, or nil.
func verify(
	certificate *x509.Certificate, hook *admissionregistrationv1.MutatingWebhook, options x509.VerifyOptions,
) error {
	options.Roots = x509.NewCertPool()
	if !options.Roots.AppendCertsFromPEM(hook.ClientConfig.CABundle) {
		return fmt.Errorf(
			"webhook %s of MutatingWebhookConfiguration %s has no CA yet: cert-manager's cainjector puts it there",
			hook.Name, WebhookConfigurationName)
	}
	if _, err := certificate.Verify(options); err != nil {
		return fmt.Errorf("webhook %s of MutatingWebhookConfiguration %s does not trust the serving certificate: %w",
			hook.Name, WebhookConfigurationName, err)
	}
	return nil
}

var expiryDesc = prometheus.NewDesc("rook_clusterset_certificate_expiry_timestamp_seconds",
	"When the serving certificate of the webhook and of the metrics expires; there is none while there is no "+
		"certificate.", nil, nil)

// Expiry reports when the serving certificate in CertDir expires. It reads the file at each scrape.
type Expiry struct{ CertDir string }

// Describe implements prometheus.Collector.
func (Expiry) Describe(descs chan<- *prometheus.Desc) { descs <- expiryDesc }

// Collect implements prometheus.Collector. If the certificate cannot be read, there is no metric, and the readiness
// probe reports the reason.
func (e Expiry) Collect(metrics chan<- prometheus.Metric) {
	if chain, err := cert.CertsFromFile(filepath.Join(e.CertDir, "tls.crt")); err == nil {
		metrics <- prometheus.MustNewConstMetric(expiryDesc, prometheus.GaugeValue, float64(chain[0].NotAfter.Unix()))
	}
}
