package manager

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
)

// clientCAOption returns a TLS option that requires a client certificate signed by the CA in the file. If file is
// empty, the option does nothing. The file is only read once, so changing the CA requires a restart.
func clientCAOption(file string) (func(*tls.Config), error) {
	if file == "" {
		return func(*tls.Config) {}, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read --webhook-client-ca: %w", err)
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("--webhook-client-ca %s has no certificate. The file must contain the CA in "+
			"PEM format", file)
	}
	return func(c *tls.Config) {
		c.ClientCAs = authorities
		c.ClientAuth = tls.RequireAndVerifyClientCert
	}, nil
}

var tlsVersions = map[string]uint16{"1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}

func (o *Options) requireTLSVersion(c *tls.Config) { c.MinVersion = tlsVersions[o.tlsMinVersion] }
