// Package credentials creates the keys, certificates and kubeconfigs of a cluster.
package credentials

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// Authority is the CA of a cluster.
type Authority struct {
	dir         string
	certificate *x509.Certificate
	key         crypto.Signer
}

// NewAuthority writes ca.crt, ca.key and sa.key, the signing key of ServiceAccounts, into the directory.
func NewAuthority(dir string) (*Authority, error) {
	a := &Authority{dir: dir}
	var err error
	if a.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		return nil, fmt.Errorf("create the key of the CA: %w", err)
	}
	if a.certificate, err = cert.NewSelfSignedCACert(cert.Config{CommonName: "control plane"}, a.key); err != nil {
		return nil, fmt.Errorf("create the certificate of the CA: %w", err)
	}
	if err := a.write("ca", a.certificate.Raw, a.key); err != nil {
		return nil, err
	}
	accountKey, err := keyutil.MakeEllipticPrivateKeyPEM()
	if err != nil {
		return nil, fmt.Errorf("create the key of ServiceAccounts: %w", err)
	}
	if err := keyutil.WriteKey(a.Path("sa.key"), accountKey); err != nil {
		return nil, fmt.Errorf("write the key of ServiceAccounts: %w", err)
	}
	return a, nil
}

// Server writes the certificate and the key of a server with these names and addresses.
func (a *Authority) Server(name string, names []string, addresses ...net.IP) error {
	certificate, key, err := a.issue(x509.Certificate{
		Subject:     pkix.Name{CommonName: name},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		DNSNames:    names,
		IPAddresses: addresses,
	})
	if err != nil {
		return err
	}
	return a.write(name, certificate, key)
}

// Client writes the certificate and the key of a user with these groups.
func (a *Authority) Client(name, user string, groups ...string) error {
	certificate, key, err := a.issueClient(user, groups)
	if err != nil {
		return err
	}
	return a.write(name, certificate, key)
}

// Admin returns the configuration of an administrator.
func (a *Authority) Admin(host string) (*rest.Config, error) {
	return a.Config(host, "admin", "system:masters")
}

// Config returns the configuration of a user with these groups.
func (a *Authority) Config(host, user string, groups ...string) (*rest.Config, error) {
	certificate, key, err := a.issueClient(user, groups)
	if err != nil {
		return nil, err
	}
	config := &rest.Config{Host: host, QPS: -1, DisableCompression: true}
	config.CAData, config.CertData = encode(a.certificate.Raw), encode(certificate)
	if config.KeyData, err = keyutil.MarshalPrivateKeyToPEM(key); err != nil {
		return nil, fmt.Errorf("encode the key of %s: %w", user, err)
	}
	return config, nil
}

func (a *Authority) issueClient(user string, groups []string) ([]byte, crypto.Signer, error) {
	return a.issue(x509.Certificate{
		Subject:     pkix.Name{CommonName: user, Organization: groups},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
}

func (a *Authority) issue(template x509.Certificate) ([]byte, crypto.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("create the key of %s: %w", template.Subject.CommonName, err)
	}
	template.NotBefore = a.certificate.NotBefore
	template.NotAfter = time.Now().Add(24 * time.Hour)
	template.KeyUsage = x509.KeyUsageDigitalSignature
	der, err := x509.CreateCertificate(rand.Reader, &template, a.certificate, key.Public(), a.key)
	if err != nil {
		return nil, nil, fmt.Errorf("issue the certificate of %s: %w", template.Subject.CommonName, err)
	}
	return der, key, nil
}

func encode(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: cert.CertificateBlockType, Bytes: der})
}

func (a *Authority) write(name string, der []byte, key crypto.Signer) error {
	if err := cert.WriteCert(a.Path(name+".crt"), encode(der)); err != nil {
		return fmt.Errorf("write certificate %s: %w", name, err)
	}
	keyPEM, err := keyutil.MarshalPrivateKeyToPEM(key)
	if err != nil {
		return fmt.Errorf("encode key %s: %w", name, err)
	}
	if err := keyutil.WriteKey(a.Path(name+".key"), keyPEM); err != nil {
		return fmt.Errorf("write key %s: %w", name, err)
	}
	return nil
}

// Path returns the path of a file of the authority.
func (a *Authority) Path(name string) string { return filepath.Join(a.dir, name) }

// WriteKubeconfig writes the configuration to a file.
func WriteKubeconfig(path string, config *rest.Config) error {
	const name = "plane"
	file := clientcmdapi.NewConfig()
	file.Clusters[name] = &clientcmdapi.Cluster{
		Server: config.Host, CertificateAuthorityData: config.CAData, DisableCompression: true,
	}
	file.AuthInfos[name] = &clientcmdapi.AuthInfo{
		ClientCertificateData: config.CertData, ClientKeyData: config.KeyData, Token: config.BearerToken,
	}
	file.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	file.CurrentContext = name
	if err := clientcmd.WriteToFile(*file, path); err != nil {
		return fmt.Errorf("write kubeconfig %s: %w", path, err)
	}
	return nil
}
