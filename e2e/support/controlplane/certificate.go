package controlplane

import (
	"context"
	"fmt"
	"os"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

func (p *Plane) startCertManager(ctx context.Context) error {
	crds, err := assets.CertManagerCRDs(ctx)
	if err != nil {
		return err
	}
	if _, err := envtest.InstallCRDs(p.Config, envtest.CRDInstallOptions{
		Paths: []string{crds}, ErrorIfPathMissing: true, MaxTime: process.HangTimeout,
	}); err != nil {
		return fmt.Errorf("install the CRDs of cert-manager: %w", err)
	}
	p.certManager, err = p.run(ctx, "cert-manager", "--kubeconfig="+p.Kubeconfig)
	return err
}

// IssueCertificate does the work of cert-manager once, in a control plane without it. It creates the Secret with the
// certificate of the webhook, and makes the API server trust it. The shipped manifests must be applied before.
func (p *Plane) IssueCertificate(ctx context.Context) error {
	if err := p.pki.Server("tls", []string{webhookService + "." + Namespace + ".svc"}); err != nil {
		return err
	}
	files := map[string][]byte{}
	for _, name := range []string{"ca.crt", corev1.TLSCertKey, corev1.TLSPrivateKeyKey} {
		content, err := os.ReadFile(p.pki.Path(name))
		if err != nil {
			return fmt.Errorf("read the certificate of the webhook: %w", err)
		}
		files[name] = content
	}
	secret := &corev1.Secret{Namespace: Namespace, Name: servingSecret, Data: files}
	if err := p.Client.Create(ctx, secret); err != nil {
		return fmt.Errorf("create Secret %s: %w", servingSecret, err)
	}
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
	if err := p.Client.Get(ctx, client.ObjectKey{Name: webhooks}, configuration); err != nil {
		return fmt.Errorf("read the webhook configuration: %w", err)
	}
	for i := range configuration.Webhooks {
		configuration.Webhooks[i].ClientConfig.CABundle = files["ca.crt"]
	}
	if err := p.Client.Update(ctx, configuration); err != nil {
		return fmt.Errorf("add the CA to the webhook configuration: %w", err)
	}
	return nil
}
