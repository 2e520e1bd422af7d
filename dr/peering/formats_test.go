package peering

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// storedSite is what connect has left in one cluster. dr/records/testdata/README.md says how it was recorded.
type storedSite struct {
	Objects []map[string]any `json:"kubernetes"`
	// The other fields are those of testSite.
	KeyGeneration   int64             `json:"keyGeneration"`
	Users           map[string]string `json:"users"`
	Issued          int               `json:"issuedKeys"`
	Peers           string            `json:"peers"`
	Delay           string            `json:"deleteDelay"`
	Config          []rbd.ConfigEntry `json:"config"`
	IsSharedKeySeen bool              `json:"sharedKeyWasSeen"`
	IsClosed        bool              `json:"wayBackIsClosed"`
}

// load gives two new sites the state of a file in testdata/format-2. The files never change, so fix the code if a test
// fails with them.
func load(t *testing.T, name string, sites ...*testSite) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "format-2", name+".yaml"))
	require.NoError(t, err)
	var byName map[string]storedSite
	require.NoError(t, yaml.UnmarshalStrict(text, &byName))
	for _, s := range sites {
		stored, api := byName[s.Issuer.Name], s.Issuer.Client
		s.KeyGeneration, s.globalMons = stored.KeyGeneration, s.Token.mons()
		s.users, s.issued, s.peers, s.delay = stored.Users, stored.Issued, stored.Peers, stored.Delay
		s.transport.Config, s.isSharedKeySeen, s.isClosed = stored.Config, stored.IsSharedKeySeen, stored.IsClosed
		for _, fields := range stored.Objects {
			object := &unstructured.Unstructured{Object: fields}
			require.NoError(t, client.IgnoreNotFound(api.Delete(t.Context(), object.DeepCopy())))
			// The first manager has created the object. disconnect only deletes the Secrets that connect has created.
			var creator client.FieldOwner
			if managers := object.GetManagedFields(); len(managers) > 0 {
				creator = client.FieldOwner(managers[0].Manager)
			}
			object.SetManagedFields(nil)
			require.NoError(t, api.Create(t.Context(), object, creator))
		}
	}
}

func loadSites(t *testing.T, name string) (east, west *testSite) {
	t.Helper()
	east, west = newTestSite(t, "east"), newTestSite(t, "west")
	load(t, name, east, west)
	return east, west
}

func keyInUse(s *testSite) string { return string(s.peer().Key) }

func TestConnectKeepsTheKeysOfFormat2(t *testing.T) {
	east, west := loadSites(t, "connected")
	secrets, records := east.secrets(), east.tokenRecords()
	east.connect(west, Choices{})
	require.Equal(t, []string{"key-west-1", "key-east-1"}, []string{keyInUse(east), keyInUse(west)})
	require.Equal(t, secrets, east.secrets())
	require.Equal(t, records, east.tokenRecords())
	requireMirrored(t, east, west)
	requireMirrored(t, west, east)
	requireCurrent(t, east, west)
}

// tokenRecords returns the data of all ConfigMaps by their names.
func (s *testSite) tokenRecords() map[string]any {
	list, found := &unstructured.UnstructuredList{}, map[string]any{}
	list.SetAPIVersion("v1")
	list.SetKind("ConfigMapList")
	require.NoError(s.t, s.Issuer.Client.List(s.t.Context(), list))
	require.NotEmpty(s.t, list.Items)
	for _, configMap := range list.Items {
		found[configMap.GetName()] = configMap.Object["data"]
	}
	return found
}

func TestKeyOfFormat2IsRotated(t *testing.T) {
	east, west := loadSites(t, "connected")
	east.KeyGeneration++
	east.connect(west, Choices{})
	require.Equal(t, []string{"key-west-1", "key-east-2"}, []string{keyInUse(east), keyInUse(west)})
	requireMirrored(t, east, west)
}

func TestInterruptedRotationOfFormat2IsFinished(t *testing.T) {
	east, west := loadSites(t, "rotation")
	require.False(t, west.canLogInTo(east))
	// Once Rook has imported the new token, only the Secret shows that rbd-mirror still runs with the old key.
	west.importTokens(east)
	// Encryption would be another reason for the restart.
	plan := east.connect(west, Choices{Encryption: DoNotEncrypt})
	require.Contains(t, changesOf(plan), "restart rbd-mirror")
	require.Equal(t, []string{"key-west-1", "key-east-2"}, []string{keyInUse(east), keyInUse(west)})
	requireMirrored(t, east, west)
	requireMirrored(t, west, east)
}

func TestClosedWayBackOfFormat2StaysClosedUntilItIsOpened(t *testing.T) {
	east, west := loadSites(t, "way-back-closed")
	east.connect(west, Choices{})
	require.False(t, east.canLogInTo(west))
	requireMirrored(t, east, west)

	east.connect(west, Choices{OpensWayBack: true})
	require.Equal(t, []string{"key-west-2", "key-east-1"}, []string{keyInUse(east), keyInUse(west)})
	requireMirrored(t, west, east)
	requireCurrent(t, east, west)
}

func TestDisconnectRevokesTheKeyOfFormat2(t *testing.T) {
	east, west := loadSites(t, "connected")
	require.NoError(t, west.Issuer.rbdMirror().Kill(t.Context()))
	removal, err := newRemoval(t.Context(), west.Issuer, &east.Issuer, "data")
	require.NoError(t, err)
	require.NoError(t, applyRemovals(t.Context(), []*Removal{removal}, west.withClientController))
	require.False(t, east.canLogInTo(west))
	require.Empty(t, west.secrets())
}

func TestAgentsKeepTheKeysOfFormat2(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	load(t, "agents", east.testSite, west.testSite)
	keyOfWestsAgent := func() string { return string(west.objects().secret.Data["userKey"]) }
	require.Equal(t, "key-east-1", keyOfWestsAgent())
	require.Equal(t, []string{"data", "ec"}, rook.ClientPools(east.objects().reader, "osd"))

	east.writes, west.writes = 0, 0
	described := east.exchange(west, "data")
	require.Zero(t, east.writes+west.writes, described)

	east.KeyGeneration++
	east.exchange(west, "data")
	require.Equal(t, "key-east-2", keyOfWestsAgent())

	require.NoError(t, west.revoke(&east.Issuer, withRook(west), "data"))
	west.requireRevoked()
}
