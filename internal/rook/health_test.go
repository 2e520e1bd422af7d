package rook_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func written(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	// Like a client, this reads whole numbers as int64.
	content, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(content, &u.Object))
	return u
}

func TestHealthIsReadFromTheCephCluster(t *testing.T) {
	require.Equal(t, rook.Health{
		Status: "HEALTH_WARN", Checks: []string{"MON_DOWN", "PG_DEGRADED"}, Mons: 3, Quorum: []string{"a", "c"},
		Checked: time.Date(2026, 11, 25, 19, 0, 0, 0, time.UTC),
	}, rook.ReadHealth(written(t, `
status:
  ceph:
    health: HEALTH_WARN
    lastChecked: "2026-11-25T19:00:00Z"
    details:
      PG_DEGRADED: {severity: HEALTH_WARN, message: Degraded data redundancy}
      MON_DOWN: {severity: HEALTH_WARN, message: "1/3 mons down, quorum a,c"}
    versions: {mon: {ceph version 20.2.3: 1, ceph version 20.2.4: 2}, osd: {ceph version 20.2.4: 6}}`)))
	require.Equal(t, rook.Health{}, rook.ReadHealth(written(t, `{status: {phase: Progressing}}`)))
	require.Equal(t, rook.Health{}, rook.ReadHealth(written(t, `{status: {ceph: nothing}}`)))
}

func TestPublicNetworkMustContainTheGlobalIP(t *testing.T) {
	for name, c := range map[string]struct {
		config   string
		accepted bool
	}{
		"without the setting":          {`{}`, true},
		"with another network":         {`{global: {public_network: 10.244.0.0/16}}`, false},
		"with the range of global IPs": {`{global: {public_network: "10.244.0.0/16, 242.0.0.0/16"}}`, true},
		"with a network of the mons": {
			`{global: {public_network: 242.0.0.0/8}, mon: {public_network: 10.244.0.0/16}}`, false,
		},
		"with an empty network of the mons": {
			`{global: {public_network: 10.244.0.0/16}, mon: {public_network: ""}}`, true,
		},
		"with spaces in the name":            {`{global: {public network: 10.244.0.0/16}}`, false},
		"with dashes in the name":            {`{mon: {public-network: 10.244.0.0/16}}`, false},
		"with a value that is not a network": {`{global: {public_network: eth0}}`, true},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := inventory.ReadCluster(written(t, `{spec: {cephConfig: `+c.config+`}}`))
			require.Equal(t, c.accepted, cluster.Accepts(netip.MustParseAddr("242.0.0.1")))
		})
	}
}

func TestPublicNetworkInCephConfHasPriority(t *testing.T) {
	cluster := inventory.ReadCluster(written(t, `{spec: {cephConfig: {mon: {public_network: 242.0.0.0/8}}}}`))
	cluster.Add(rook.Settings{
		Override: &corev1.ConfigMap{
			Data: map[string]string{
				"config": "[mon]\npublic network = 10.244.0.0/16\n[global]\npublic_network = 242.0.0.0/8",
			},
		},
	})
	require.Equal(t, "10.244.0.0/16", cluster.PublicNetwork)
}

func TestReadFailover(t *testing.T) {
	rooks := inventory.Failover{Timeout: 10 * time.Minute, Interval: 45 * time.Second}
	with := func(edit func(*inventory.Failover)) inventory.Failover { f := rooks; edit(&f); return f }
	for name, c := range map[string]struct {
		text string
		want inventory.Failover
	}{
		"the defaults of Rook": {`{spec: {mon: {count: 3}}}`, rooks},
		"custom values": {
			`{spec: {mon: {count: 5}, healthCheck: {daemonHealth: {mon: {interval: 30s, timeout: 600s}}}}}`,
			with(func(f *inventory.Failover) { f.Interval = 30 * time.Second }),
		},
		"never": {
			`{spec: {mon: {count: 3}, healthCheck: {daemonHealth: {mon: {timeout: "0"}}}}}`,
			with(func(f *inventory.Failover) { f.Timeout = 0 }),
		},
		"a malformed timeout": {
			`{spec: {mon: {count: 3}, healthCheck: {daemonHealth: {mon: {timeout: soon}}}}}`, rooks,
		},
		"disabled": {
			`{spec: {mon: {count: 3}, healthCheck: {daemonHealth: {mon: {disabled: true}}}}}`,
			with(func(f *inventory.Failover) { f.Off = true }),
		},
		"with external mons": {
			`{spec: {mon: {count: 3, externalMonIDs: [x]}}}`, with(func(f *inventory.Failover) { f.External = true }),
		},
		"skipped": {
			`{metadata: {labels: {ceph.rook.io/do-not-reconcile: ""}}, spec: {mon: {count: 3}}}`,
			with(func(f *inventory.Failover) { f.Skipped = true }),
		},
		"nothing": {`{}`, rooks},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, inventory.ReadFailover(written(t, c.text))) })
	}
}

func TestNumberOfWantedMonsIsRead(t *testing.T) {
	require.Equal(t, 5, inventory.ReadCluster(written(t, `{spec: {mon: {count: 5}}}`)).MonCount)
}

func TestOtherKeysOfTheMonEndpointsAreRead(t *testing.T) {
	require.Equal(t, inventory.MonList{}, monlist.Summarize(nil))
	require.Equal(t, inventory.MonList{Mons: 2, OutOfQuorum: []string{"a", "b"}, External: true},
		monlist.Summarize(&corev1.ConfigMap{
			Data: map[string]string{
				"data": "a=242.0.0.1:6789,b=242.0.0.2:6789", "outOfQuorum": "a,b", "externalMons": "x",
			},
		}))
}

func TestOldKeysAloneAreNoError(t *testing.T) {
	const keys = "AUTH_INSECURE_SERVICE_KEY_TYPE: {severity: HEALTH_ERR}, " +
		"AUTH_INSECURE_SERVICE_TICKETS: {severity: HEALTH_ERR}"
	for details, want := range map[string]string{
		keys: "HEALTH_WARN",
		keys + ", MON_DOWN: {severity: HEALTH_WARN}":                      "HEALTH_WARN",
		"AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE: {severity: HEALTH_ERR}": "HEALTH_WARN",
		keys + ", OSD_FULL: {severity: HEALTH_ERR}":                       rook.HealthError,
		keys + ", error: {severity: Urgent}":                              rook.HealthError,
		"AUTH_INSECURE_SERVICE_TICKETS: {severity: HEALTH_WARN}":          rook.HealthError,
		"": rook.HealthError,
	} {
		health := rook.ReadHealth(written(t, "status: {ceph: {health: HEALTH_ERR, details: {"+details+"}}}"))
		require.Equal(t, want, health.Status, details)
		require.Len(t, health.Checks, strings.Count(details, "severity"), "the other checks still count")
	}
}
