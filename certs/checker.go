// Package certs checks the webhook's serving certificate, so that a manager pod only becomes ready once the API server
// can connect to it over TLS. It doesn't issue or renew certificates, which is left to cert-manager or the admin.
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

// The names of the objects that the installation creates.
const (
	WebhookConfigurationName = "rook-clusterset"
	CertificateName          = "rook-clusterset-serving"
	ServiceName              = "rook-clusterset-webhook"
)

// Checker is the webhook's readiness check. It fails until the serving certificate can be loaded and at least one
// webhook in the MutatingWebhookConfiguration trusts the CA that signed it.
type Checker struct {
	cached    client.Reader
	certDir   string
	namespace string
	now       func() time.Time
}

// NewChecker returns a Checker for the certificate in certDir. namespace is where rook-clusterset is installed, and
// cached is used to read the MutatingWebhookConfiguration.
func NewChecker(cached client.Reader, certDir, namespace string) *Checker {
	return &Checker{cached: cached, certDir: certDir, namespace: namespace, now: time.Now}
}

// Check returns an error that explains why this pod can't serve admission requests yet, or nil if it can.
func (c *Checker) Check(req *http.Request) error {
	hooks, err := c.verifyAll(req.Context())
	if err != nil {
		return err
	}
	// One trusting webhook is enough. An upgrade can add a webhook while cert-manager's cainjector is down, and if that
	// made the pods unready, the calls to all the other webhooks would fail too.
	if len(hooks) == 0 || slices.ContainsFunc(hooks, func(h webhookResult) bool { return h.err == nil }) {
		return nil
	}
	return hooks[0].err
}

// CheckPaths is a stricter check than Check. It returns an error if any webhook doesn't trust the certificate, or if
// one of the paths isn't called by any webhook.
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
		if !slices.ContainsFunc(hooks, func(h webhookResult) bool { return h.path == path }) {
			return fmt.Errorf("no webhook of MutatingWebhookConfiguration %s calls %s", WebhookConfigurationName, path)
		}
	}
	return nil
}

// webhookResult is the result of verifying the certificate for one webhook. err is nil if the webhook trusts it.
type webhookResult struct {
	path string
	err  error
}

// verifyAll verifies the serving certificate against each webhook in the MutatingWebhookConfiguration.
func (c *Checker) verifyAll(ctx context.Context) ([]webhookResult, error) {
	pair, err := tls.LoadX509KeyPair(filepath.Join(c.certDir, "tls.crt"), filepath.Join(c.certDir, "tls.key"))
	if err != nil {
		return nil, fmt.Errorf("load the serving certificate: %w", err)
	}
	// The leaf certificate comes first in the chain.
	chain, err := x509.ParseCertificates(slices.Concat(pair.Certificate...))
	if err != nil {
		return nil, fmt.Errorf("parse the serving certificate: %w", err)
	}
	// Verify the chain as the API server does: against each webhook's CA bundle, and for the DNS name of the Service.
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
	hooks := make([]webhookResult, len(configuration.Webhooks))
	for i := range configuration.Webhooks {
		hook := &configuration.Webhooks[i]
		hooks[i].err = verify(chain[0], hook, options)
		if service := hook.ClientConfig.Service; service != nil && service.Path != nil {
			hooks[i].path = *service.Path
		}
	}
	return hooks, nil
}

// verify returns an error if the API server would reject the certificate when it calls this webhook.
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
	"When the serving certificate of the webhook expires; there is none while there is no certificate.", nil, nil)

// Expiry is a Prometheus collector that reports when the serving certificate in CertDir expires. It reads the file on
// every scrape.
type Expiry struct{ CertDir string }

// Describe implements prometheus.Collector.
func (Expiry) Describe(descs chan<- *prometheus.Desc) { descs <- expiryDesc }

// Collect implements prometheus.Collector. It omits the metric if the certificate can't be read. The readiness probe
// reports the reason in that case.
func (e Expiry) Collect(metrics chan<- prometheus.Metric) {
	if chain, err := cert.CertsFromFile(filepath.Join(e.CertDir, "tls.crt")); err == nil {
		metrics <- prometheus.MustNewConstMetric(expiryDesc, prometheus.GaugeValue, float64(chain[0].NotAfter.Unix()))
	}
}
