package controlplane

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"path/filepath"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/credentials"
)

// scraperAccount is the ServiceAccount of the simulated Prometheus.
const scraperAccount = "scraper"

// scraper returns a client that reads metrics like Prometheus, with the shipped ClusterRole and the CA of the shipped
// Certificate.
func (p *Plane) scraper(ctx context.Context) (*http.Client, error) {
	reader, err := p.MetricsReader(ctx)
	if err != nil {
		return nil, err
	}
	return rest.HTTPClientFor(&rest.Config{
		BearerToken:     reader.Token,
		TLSClientConfig: rest.TLSClientConfig{CAData: reader.CA, ServerName: reader.ServerName},
	})
}

// MetricsReader has the credentials for the metrics.
type MetricsReader struct {
	Token      string
	CA         []byte
	ServerName string
}

// MetricsReader returns the credentials of a ServiceAccount with the shipped ClusterRole.
func (p *Plane) MetricsReader(ctx context.Context) (MetricsReader, error) {
	p.scraperLock.Lock()
	defer p.scraperLock.Unlock()
	secret := &corev1.Secret{}
	if err := p.Client.Get(ctx, types.NamespacedName{Namespace: Namespace, Name: servingSecret}, secret); err != nil {
		return MetricsReader{}, fmt.Errorf("read the CA of the metrics: %w", err)
	}
	if p.scraperToken == "" {
		var err error
		if p.scraperToken, err = p.newScraper(ctx); err != nil {
			return MetricsReader{}, err
		}
	}
	return MetricsReader{
		Token: p.scraperToken, CA: secret.Data["ca.crt"], ServerName: "rook-clusterset-metrics." + Namespace + ".svc",
	}, nil
}

func (p *Plane) newScraper(ctx context.Context) (string, error) {
	meta := metav1.ObjectMeta{Namespace: Namespace, Name: scraperAccount}
	for _, o := range []client.Object{
		&corev1.ServiceAccount{ObjectMeta: meta},
		&rbacv1.ClusterRoleBinding{
			ObjectMeta: metav1.ObjectMeta{Name: scraperAccount},
			RoleRef: rbacv1.RoleRef{
				APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "rook-clusterset-metrics-reader",
			},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: Namespace, Name: scraperAccount}},
		},
	} {
		if err := client.IgnoreAlreadyExists(p.Client.Create(ctx, o)); err != nil {
			return "", fmt.Errorf("create the ServiceAccount for the metrics: %w", err)
		}
	}
	return p.token(ctx, Namespace, scraperAccount)
}

const tokenSeconds = int64(24 * 60 * 60)

// ServiceAccountKubeconfig writes a kubeconfig with a token of the ServiceAccount and returns its path.
func (p *Plane) ServiceAccountKubeconfig(ctx context.Context, namespace, name string) (string, error) {
	token, err := p.token(ctx, namespace, name)
	if err != nil {
		return "", err
	}
	path := filepath.Join(p.dir, namespace+"-"+name+"-"+rand.Text()+".kubeconfig")
	config := &rest.Config{
		Host: p.Config.Host, TLSClientConfig: rest.TLSClientConfig{CAData: p.Config.CAData}, BearerToken: token,
	}
	return path, credentials.WriteKubeconfig(path, config)
}

func (p *Plane) token(ctx context.Context, namespace, name string) (string, error) {
	account := &corev1.ServiceAccount{}
	account.Namespace, account.Name = namespace, name
	token := &authenticationv1.TokenRequest{
		Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(tokenSeconds)},
	}
	if err := p.Client.SubResource("token").Create(ctx, account, token); err != nil {
		return "", fmt.Errorf("create a token of ServiceAccount %s/%s: %w", namespace, name, err)
	}
	return token.Status.Token, nil
}
