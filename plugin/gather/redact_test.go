package gather

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

func TestArchiveHasNoPasswords(t *testing.T) {
	var object any
	require.NoError(t, yaml.Unmarshal([]byte(`
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: hunter2
    banzaicloud.com/last-applied: hunter2
    rook-clusterset.io/asked: kept-1
spec:
  annotations: {all: {team: hunter2}}
  cephConfig: {global: {rgw_keystone_admin_password: hunter2}}
  security: {kms: {connectionDetails: {VAULT_TOKEN: hunter2}}}
  storage: {nodes: [{name: kept-2, config: {anything: hunter2}}]}
  dashboard: {prometheusEndpoint: "https://admin:a/hunter2@kept-3/api?token=hunter2"}
  containers:
    - env: [{name: kept-4, value: hunter2}, {name: KEY, valueFrom: {secretKeyRef: {name: kept-5}}}]
      args: [--public-addr=kept-6, --key=hunter2, --token, hunter2, --keyring=kept-7]
      command: [kept-8, -u, "admin:hunter2", VAULT_TOKEN=hunter2, -c, "curl -H 'Authorization: Bearer hunter2'"]
      volumes: [{csi: {volumeAttributes: {any: hunter2}}}]
      livenessProbe: {httpGet: {httpHeaders: [{name: Authorization, value: hunter2}]}}
`), &object))
	text, err := withoutPasswords(object)
	require.NoError(t, err)
	require.NotContains(t, string(text), "hunter2")
	for _, number := range "12345678" {
		require.Contains(t, string(text), "kept-"+string(number))
	}
}
