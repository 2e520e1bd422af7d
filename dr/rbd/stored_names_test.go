package rbd

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// storedNames has what the script calls the things that it leaves in Ceph, by the constant that holds each
// name today. The model doesn't run the script, so the recordings in dr/records can't notice a change to these.
//
// Users have these names in their clusters. A constant may move, but its value must stay readable.
var storedNames = map[string]string{
	"ops.clones.KEPT_SNAPSHOT":        "kept",
	"ops.clones.TEMPORARY_SNAPSHOT":   "rook-clusterset-temporary",
	"ops.failover.SAVED_KEY":          "rook-clusterset.io/saved-snapshot",
	"ops.peer_keys.EXPOSURE_ENTRY":    "rook-clusterset/exposed-peer-key",
	"ops.peer_keys.WAY_BACK_KEY":      "rook-clusterset-way-back",
	"ops.restore.DIFFERENCES_KEY":     "rook-clusterset.io/differing-sets",
	"ops.set_labels.LABEL_KEY":        "metadata_rook-clusterset.io/set",
	"ops.mapping.EDIT_KEY":            "rook-clusterset.io/map-options",
	"ops.undeletion.TEMPORARY_SUFFIX": "-rook-clusterset-undeleting",
}

func TestScriptKeepsTheNamesThatItHasStored(t *testing.T) {
	expression := "{"
	for constant := range storedNames {
		expression += "'" + constant + "': " + constant + ", "
	}
	found := evaluate[map[string]string](t, expression+"}")
	assert.Equal(t, storedNames, found)
	assert.Equal(t, "metadata_"+v1alpha1.SetMetadataKey, found["ops.set_labels.LABEL_KEY"])
	assert.Equal(t, KeptSnapshot, found["ops.clones.KEPT_SNAPSHOT"])
	assert.Equal(t, v1alpha1.MapOptionsMetadataKey, found["ops.mapping.EDIT_KEY"])
	assert.Equal(t, UndeletingName(""), found["ops.undeletion.TEMPORARY_SUFFIX"])
}

func TestEveryNameThatTheScriptStoresIsListed(t *testing.T) {
	var p program
	require.NoError(t, json.Unmarshal(encodeProgram(), &p))
	ownName := regexp.MustCompile(`["']([^"'\s]*rook-clusterset[^"'\s]*)["']`)
	for module, source := range p.Modules {
		for _, match := range ownName.FindAllStringSubmatch(source, -1) {
			assert.Contains(t, slices.Collect(maps.Values(storedNames)), match[1], "%s has a new stored name", module)
		}
	}
}

func TestScriptReadsTheValuesThatItHasStored(t *testing.T) {
	assert.Equal(t, []int{0, 3, 4, 200}, evaluate[[]int](t, `ops.restore.decode_numbers("eJxjZGBgZGQY+oARAAMeAAU=")`),
		"the object sets that an interrupted forced failover has yet to restore")
	assert.Equal(t, "2c70e12b7a0646f92279f427c7b38e7334d8e5389cff167a1dc30e73f826b683",
		evaluate[string](t, `ops.peer_keys.hash_of_shared_key({"client.rbd-mirror-peer": {"key": "key"}})`),
		"the hash of a key that a peer has seen")
}
