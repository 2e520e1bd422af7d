package scenarios_test

import (
	"crypto/tls"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWebhookRequiresTLS13ByDefault(t *testing.T) {
	shared.enter(t, 1)
	webhook, err := url.Parse(shared.Replicas[0].WebhookURL("/"))
	require.NoError(t, err)
	connect := func(version uint16) error {
		dialer := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, MaxVersion: version}}
		connection, err := dialer.DialContext(t.Context(), "tcp", webhook.Host)
		if err != nil {
			return err
		}
		return connection.Close()
	}
	require.NoError(t, connect(tls.VersionTLS13))
	require.ErrorContains(t, connect(tls.VersionTLS12), "protocol version")
}
