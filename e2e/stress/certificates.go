package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

const (
	webhookName     = "rook-clusterset-webhook." + controlplane.Namespace + ".svc"
	connectInterval = 100 * time.Millisecond
	// settled is longer than a replica and the API server need to load a new certificate.
	settled = 5 * time.Second
)

// renew lets cert-manager renew the Certificates one after the other.
func renew(certificates ...string) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, counts *callCounts) error {
		dialCtx, end := context.WithCancel(ctx)
		var group sync.WaitGroup
		group.Go(func() { every(dialCtx, 0, connectInterval, func() { e.connectToAll(dialCtx, counts) }) })
		defer group.Wait()
		defer end()
		for _, name := range certificates {
			if err := e.renewOne(ctx, name); err != nil {
				return fmt.Errorf("renew Certificate %s: %w", name, err)
			}
			if err := measure.Pause(ctx, settled); err != nil {
				return err
			}
		}
		return nil
	}
}

func (e *environment) renewOne(ctx context.Context, name string) error {
	c := e.plane.Client
	certificate := world.Object("cert-manager.io/v1", "Certificate", controlplane.Namespace, name)
	if err := c.Get(ctx, client.ObjectKeyFromObject(certificate), certificate); err != nil {
		return err
	}
	secret := &corev1.Secret{}
	secretName, _, _ := unstructured.NestedString(certificate.Object, "spec", "secretName")
	secretKey := client.ObjectKey{Namespace: controlplane.Namespace, Name: secretName}
	if err := c.Get(ctx, secretKey, secret); err != nil {
		return err
	}
	old := secret.Data[corev1.TLSCertKey]
	conditions, _, _ := unstructured.NestedSlice(certificate.Object, "status", "conditions")
	conditions = append(conditions, map[string]any{
		"type": "Issuing", "status": "True", "reason": "ManuallyTriggered", "message": "renewed by the stress test",
		"lastTransitionTime": time.Now().UTC().Format(time.RFC3339), "observedGeneration": certificate.GetGeneration(),
	})
	if err := unstructured.SetNestedSlice(certificate.Object, conditions, "status", "conditions"); err != nil {
		return err
	}
	if err := c.Status().Update(ctx, certificate); err != nil {
		return err
	}
	return measure.Until(ctx, pollInterval, func() (bool, error) {
		now := &corev1.Secret{}
		err := c.Get(ctx, secretKey, now)
		return err == nil && !bytes.Equal(now.Data[corev1.TLSCertKey], old), nil
	})
}

// connectToAll connects to each replica, and verifies its certificate like the API server.
func (e *environment) connectToAll(ctx context.Context, counts *callCounts) {
	config := &admissionregistrationv1.MutatingWebhookConfiguration{}
	if err := e.plane.Client.Get(ctx, client.ObjectKey{Name: "rook-clusterset"}, config); err != nil {
		return
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(config.Webhooks[0].ClientConfig.CABundle)
	dialer := &tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: webhookName}}
	for _, pod := range e.pods.active() {
		conn, err := dialer.DialContext(ctx, "tcp", pod.address())
		if ctx.Err() != nil {
			return
		}
		counts.addConnection(err)
		if err == nil {
			_ = conn.Close()
		}
	}
}
