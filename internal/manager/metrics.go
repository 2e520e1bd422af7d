package manager

import (
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func (o *Options) metricsOptions() server.Options {
	if !o.metricsSecure {
		return server.Options{BindAddress: o.metricsAddress}
	}
	return server.Options{
		BindAddress:    o.metricsAddress,
		SecureServing:  true,
		CertDir:        o.certDir,
		TLSOpts:        o.tlsOptions(),
		FilterProvider: filters.WithAuthenticationAndAuthorization,
	}
}
