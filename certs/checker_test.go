package certs

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

const namespace = "rook-clusterset"

func builder(t *testing.T, objects ...client.Object) *fake.ClientBuilder {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, admissionregistrationv1.AddToScheme(scheme))
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
}

var paths = []string{"/mutate-deployment", "/mutate-mon-endpoints"}

// configuration has one webhook for each bundle.
func configuration(bundles ...[]byte) *admissionregistrationv1.MutatingWebhookConfiguration {
	c := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: WebhookConfigurationName,
	}
	for i, bundle := range bundles {
		c.Webhooks = append(c.Webhooks, admissionregistrationv1.MutatingWebhook{
			Name: []string{"deployments.rook-clusterset.io", "mon-endpoints.rook-clusterset.io"}[i],
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				CABundle: bundle, Service: &admissionregistrationv1.ServiceReference{Path: &paths[i]},
			},
		})
	}
	return c
}

func TestReadiness(t *testing.T) {
	now := time.Now()
	hourAgo, inAnHour := now.Add(-time.Hour), now.Add(time.Hour)
	own, other := newAuthority(t, newKey(t)), newAuthority(t, newKey(t))
	renewed := newAuthority(t, own.key)
	good := own.issue(t, servingName, hourAgo, inAnHour)
	otherKey, err := os.ReadFile(filepath.Join(other.issue(t, servingName, hourAgo, inAnHour), "tls.key"))
	require.NoError(t, err)
	goodCertificate, err := os.ReadFile(filepath.Join(good, "tls.crt"))
	require.NoError(t, err)

	for name, test := range map[string]struct {
		dir     string
		objects []client.Object
		want    []string
	}{
		"ready with the CA that signed the certificate": {
			dir: good, objects: []client.Object{configuration(own.bundle(), own.bundle())},
		},
		"ready while the bundle carries the CA before and the CA after a rotation": {
			dir: good, objects: []client.Object{configuration(slices.Concat(other.bundle(), own.bundle()))},
		},
		"ready with a renewed CA that kept its key": {
			dir: good, objects: []client.Object{configuration(renewed.bundle())},
		},
		"ready while a new webhook has no CA yet": {
			dir: good, objects: []client.Object{configuration(nil, own.bundle())},
		},
		"not ready without a certificate": {
			dir: t.TempDir(), objects: []client.Object{configuration(own.bundle())},
			want: []string{"load the serving certificate", "no such file"},
		},
		"not ready with a file that is no certificate": {
			dir: writePair(t, []byte("nonsense"), otherKey), objects: []client.Object{configuration(own.bundle())},
			want: []string{"load the serving certificate", "failed to find any PEM data"},
		},
		"not ready with the key of another certificate": {
			dir: writePair(t, goodCertificate, otherKey), objects: []client.Object{configuration(own.bundle())},
			want: []string{"load the serving certificate", "private key does not match public key"},
		},
		"not ready with an expired certificate": {
			dir:     own.issue(t, servingName, hourAgo, now.Add(-time.Minute)),
			objects: []client.Object{configuration(own.bundle())},
			want:    []string{"does not trust the serving certificate", "has expired"},
		},
		"not ready with a certificate of the future": {
			dir:     own.issue(t, servingName, inAnHour, now.Add(2*time.Hour)),
			objects: []client.Object{configuration(own.bundle())},
			want:    []string{"does not trust the serving certificate", "is not yet valid"},
		},
		"not ready without a webhook configuration": {
			dir: good,
			want: []string{
				"there is no MutatingWebhookConfiguration rook-clusterset, so the API server does not call the webhook",
			},
		},
		"not ready before a CA is injected": {
			dir: good, objects: []client.Object{configuration(nil, nil)},
			want: []string{
				"webhook deployments.rook-clusterset.io of MutatingWebhookConfiguration rook-clusterset has no CA yet",
			},
		},
		"not ready with another CA": {
			dir: good, objects: []client.Object{configuration(other.bundle(), other.bundle())},
			want: []string{
				"webhook deployments.rook-clusterset.io of MutatingWebhookConfiguration rook-clusterset does not " +
					"trust the serving certificate",
			},
		},
		"not ready with a certificate for another Service": {
			dir:     own.issue(t, "other.rook-clusterset.svc", hourAgo, inAnHour),
			objects: []client.Object{configuration(own.bundle())},
			want:    []string{"does not trust the serving certificate", "not " + servingName},
		},
	} {
		t.Run(name, func(t *testing.T) {
			reader := builder(t, test.objects...).Build()
			checker := NewChecker(reader, test.dir, namespace)
			err := checker.Check(httptest.NewRequestWithContext(t.Context(), "GET", "/readyz", nil))
			if test.want == nil {
				require.NoError(t, err)
			}
			for _, want := range test.want {
				require.ErrorContains(t, err, want)
			}
		})
	}
}

func TestRenewedCertificateIsLoaded(t *testing.T) {
	ca := newAuthority(t, newKey(t))
	dir := ca.issue(t, servingName, time.Now().Add(-time.Hour), time.Now().Add(time.Minute))
	reader := builder(t, configuration(ca.bundle())).Build()
	checker := NewChecker(reader, dir, namespace)
	checker.now = func() time.Time { return time.Now().Add(2 * time.Minute) }
	request := httptest.NewRequestWithContext(t.Context(), "GET", "/readyz", nil)
	require.ErrorContains(t, checker.Check(request), "expired")

	renewed := ca.issue(t, servingName, time.Now().Add(-time.Hour), time.Now().Add(time.Hour))
	for _, file := range []string{"tls.crt", "tls.key"} {
		require.NoError(t, os.Rename(filepath.Join(renewed, file), filepath.Join(dir, file)))
	}
	require.NoError(t, checker.Check(request))
}

func TestEachPathNeedsAWebhookThatTrustsTheCertificate(t *testing.T) {
	own, other := newAuthority(t, newKey(t)), newAuthority(t, newKey(t))
	dir := own.issue(t, servingName, time.Now().Add(-time.Hour), time.Now().Add(time.Hour))
	check := func(bundles ...[]byte) error {
		return NewChecker(builder(t, configuration(bundles...)).Build(), dir, namespace).CheckPaths(t.Context(), paths)
	}
	require.NoError(t, check(own.bundle(), own.bundle()))
	require.ErrorContains(t, check(own.bundle(), other.bundle()), "webhook mon-endpoints.rook-clusterset.io of")
	require.ErrorContains(t, check(own.bundle()), "calls /mutate-mon-endpoints")
}
